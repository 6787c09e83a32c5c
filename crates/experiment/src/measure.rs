//! Runs experiments point by point, with the seeds of each point in parallel.

use crate::Metric;
use crate::chosen::for_seed;
use crate::estimate::{Estimate, estimate, is_lower_bound};
use crate::file::ExperimentFile;
use crate::load::{Experiment, Point};
use crate::pooled;
use crate::resume::Checkpoint;
use crate::unmeasured::{Unmeasured, check};
use crate::workers::workers;
use serde::{Deserialize, Serialize};
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::observe::requests::{Latencies, Requests};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::interrupt;
use splitbrain_results::{Journal, Record};
use splitbrain_scenario::{Finished, RunOptions, VerdictKind};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

/// The number of seeds that are run at a time.
const CHUNK: usize = 4096;

/// The measurements of an experiment.
#[derive(Clone, Debug, PartialEq)]
pub struct Measured {
    /// For each point, one sample per seed.
    pub samples: Vec<Vec<Sample>>,
    /// For each point, the latencies of each seed. They are kept only if the plot [pools](ExperimentFile::pools) them.
    pub latencies: Vec<Vec<Latencies>>,
    /// For each point, the check of each run whose violation no plot shows.
    pub violated: Vec<Vec<String>>,
    /// The measurements of the second plot.
    pub below: Option<Box<Measured>>,
}

impl Measured {
    /// Returns the measurements of all plots, from top to bottom.
    pub fn plots(&self) -> impl Iterator<Item = &Measured> {
        std::iter::successors(Some(self), |plot| plot.below.as_deref())
    }

    /// Returns the value of a point, before it is converted to the unit of the chart.
    pub fn estimate(&self, file: &ExperimentFile, point: usize) -> Option<Estimate> {
        match self.pooled(file, point) {
            Some((found, _)) => Some(found),
            None => estimate(&self.samples[point], file.statistic()),
        }
    }

    /// Returns whether that value is only a lower bound.
    pub fn is_lower_bound(&self, file: &ExperimentFile, point: usize) -> bool {
        match self.pooled(file, point) {
            Some((_, is_beyond)) => is_beyond,
            None => is_lower_bound(&self.samples[point], file.statistic()),
        }
    }

    fn pooled(&self, file: &ExperimentFile, point: usize) -> Option<(Estimate, bool)> {
        pooled::percentile(self.latencies.get(point)?, file.pools()?)
    }
}

/// What one run contributes to one plot.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
pub(crate) enum Reading {
    Alone(Sample),
    Pooled {
        sample: Sample,
        latencies: Latencies,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        violated: Option<String>,
    },
    /// This check is violated, and no plot of the run shows that.
    Unsafe {
        sample: Sample,
        violated: String,
    },
}

impl Reading {
    pub fn sample(&self) -> Sample {
        match self {
            Reading::Alone(sample) | Reading::Pooled { sample, .. } | Reading::Unsafe { sample, .. } => *sample,
        }
    }
}

/// What a folder of results keeps of one run.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum RunResult {
    /// One per plot. Earlier releases wrote none for a run that stops the experiment.
    Readings(Vec<Reading>),
    Stopped {
        verdict: VerdictKind,
    },
}

/// Runs every point from every seed on `jobs` workers. Calls `progress` with the numbers of finished and of all runs.
///
/// # Errors
/// Returns an error after an interrupt. Also returns an error if a run violates an invariant, unless the metric
/// measures violations.
pub fn measure(
    experiment: &Experiment,
    kept: &mut Checkpoint,
    jobs: usize,
    mut progress: impl FnMut(u64, u64),
) -> Result<Measured, Unmeasured> {
    let pool = workers(jobs)?;
    let each = u64::try_from(experiment.file.seeds.count()).unwrap_or(u64::MAX);
    let all = each.saturating_mul(experiment.points.len() as u64);
    let mut points = Vec::new();
    for (done, point) in experiment.points.iter().enumerate() {
        progress(each * done as u64, all);
        let own = experiment.points_at(point);
        let plots = || experiment.plots().zip(&own);
        points.push(match plots().map(|(plot, point)| kept.readings(plot, point)).collect::<Option<Vec<_>>>() {
            Some(found) => found,
            None => {
                let stopped = || Unmeasured::Interrupted(done, experiment.points.len());
                let found = pool.install(|| at_point(experiment, &own))?.ok_or_else(stopped)?;
                for ((plot, point), samples) in plots().zip(&found) {
                    kept.keep_readings(plot, point, samples).map_err(Unmeasured::Failed)?;
                }
                found
            }
        });
    }
    progress(all, all);
    Ok(stacked(experiment, points))
}

/// The samples of a point for each plot, in the order of the seeds.
pub(crate) type Samples = Vec<Vec<Reading>>;

/// Returns the samples of a point. If a request fails, there is no mean latency: any time in its place would decide
/// the result, and leaving it out would make a cluster that refuses requests look fast.
fn samples_of(readings: &[Reading], metric: &Metric) -> Vec<Sample> {
    let samples = readings.iter().map(Reading::sample);
    let has_failure = samples.clone().any(|sample| matches!(sample, Sample::AtLeast(_)));
    let lacks_mean = has_failure && matches!(metric, Metric::MeanLatency { .. });
    samples.map(|sample| if lacks_mean { Sample::Nothing } else { sample }).collect()
}

/// Sorts the samples of all points by their plot.
pub(crate) fn stacked(experiment: &Experiment, points: Vec<Samples>) -> Measured {
    let empty = || Measured { samples: Vec::new(), latencies: Vec::new(), violated: Vec::new(), below: None };
    let mut plots: Vec<Measured> = experiment.plots().map(|_| empty()).collect();
    for point in points {
        for ((plot, readings), asked) in plots.iter_mut().zip(point).zip(experiment.plots()) {
            plot.samples.push(samples_of(&readings, &asked.file.metric));
            let (mut all_latencies, mut all_violated) = (Vec::new(), Vec::new());
            for reading in readings {
                match reading {
                    Reading::Alone(_) => {}
                    Reading::Pooled { latencies, violated, .. } => {
                        all_latencies.push(latencies);
                        all_violated.extend(violated);
                    }
                    Reading::Unsafe { violated, .. } => all_violated.push(violated),
                }
            }
            plot.latencies.push(all_latencies);
            plot.violated.push(all_violated);
        }
    }
    let stacked = plots.into_iter().rfold(None, |below, plot| Some(Box::new(Measured { below, ..plot })));
    *stacked.expect("an experiment has a plot")
}

/// Returns the samples at one position, for which each plot has a point; `None` after an interrupt.
pub(crate) fn at_point(experiment: &Experiment, points: &[&Point]) -> Result<Option<Samples>, Unmeasured> {
    from_journal(experiment, points, &mut Journal::none()).map_err(|(_, why)| why)
}

/// Returns the samples at one position for the seeds of a journal. Of several failures, returns the one with the lowest
/// seed, and this seed. The result thus does not depend on the timing of the workers.
pub(crate) fn from_journal(
    experiment: &Experiment,
    points: &[&Point],
    journal: &mut Journal,
) -> Result<Option<Samples>, (u64, Unmeasured)> {
    let mut plots: Samples = experiment.plots().map(|_| Vec::new()).collect();
    let own: Vec<u64> = journal.own(experiment.file.seeds).collect();
    for seeds in own.chunks(CHUNK) {
        let (lowest, broken) = (AtomicU64::new(u64::MAX), OnceLock::new());
        let one = |seed: u64| {
            // Seeds after a failure are not needed.
            if interrupt::is_set() || seed > lowest.load(Ordering::Relaxed) {
                return None;
            }
            let record =
                run(experiment, points, seed).map_err(|why| broken.set((seed, Unmeasured::Failed(why)))).ok()?;
            if record.failure.is_some() {
                lowest.fetch_min(seed, Ordering::Relaxed);
            }
            // An interrupt may have ended the run early.
            (!interrupt::is_set()).then_some(record)
        };

        let records = journal.results_until_failure(seeds, &one);
        let is_complete = records.len() == seeds.len() && journal.trouble().is_none();
        for (seed, Record { failure, result, .. }) in seeds.iter().zip(records) {
            match (result, failure) {
                (RunResult::Readings(readings), None) => {
                    plots.iter_mut().zip(readings).for_each(|(plot, sample)| plot.push(sample));
                }
                (RunResult::Readings(_), Some(why)) => return Err((*seed, Unmeasured::Wrong(why))),
                (RunResult::Stopped { verdict }, why) => {
                    return Err((*seed, Unmeasured::stopped_by(verdict, why.unwrap_or_default())));
                }
            }
        }
        if !is_complete {
            return broken.into_inner().map_or(Ok(None), Err);
        }
    }
    Ok(Some(plots))
}

/// Returns the scenario and the seed of the run that has stopped [`measure`]; `None` if no run has.
pub fn failed_run(experiment: &Experiment, kept: &Checkpoint) -> Option<(String, u64)> {
    let point = experiment.points.iter().find(|point| kept.get(experiment, point).is_none())?;
    experiment.file.seeds.all().find_map(|seed| failed_at(experiment, &experiment.points_at(point), seed))
}

/// Returns the scenario and the seed if that seed fails at one of these points.
pub(crate) fn failed_at(experiment: &Experiment, points: &[&Point], seed: u64) -> Option<(String, u64)> {
    let fails = |point: &&&Point| {
        run_for(experiment, &plots_of(experiment, points, point), point, seed)
            .map_or(true, |record| record.failure.is_some())
    };
    let point = points.iter().find(fails)?;
    scenario_of(experiment, point, seed)
}

/// Returns the scenario that a seed runs at a point, and the seed.
pub(crate) fn scenario_of(experiment: &Experiment, point: &Point, seed: u64) -> Option<(String, u64)> {
    let drawn = for_seed(&point.text, &experiment.file, point.series, seed).ok()?;
    Some((drawn.unwrap_or_else(|| point.text.clone()), seed))
}

/// Runs the first seed for a timeline.
///
/// # Errors
/// Returns an error after an interrupt, or if the run violates an invariant.
pub fn timeline(experiment: &Experiment) -> Result<Finished, Unmeasured> {
    let point =
        experiment.points.first().ok_or_else(|| Unmeasured::Failed("the experiment has no points".to_owned()))?;
    let seed = experiment.file.seeds.first;
    let drawn = experiment.with_drawn(point, seed).map_err(Unmeasured::Failed)?;
    let finished = drawn
        .as_ref()
        .unwrap_or(&point.ready)
        .run(seed, RunOptions { operations: true, ..RunOptions::recording(true) });
    if interrupt::is_set() {
        return Err(Unmeasured::Interrupted(0, 1));
    }
    check(experiment, point, &finished, &format!("seed {seed}"))?;
    Ok(finished)
}

/// Runs one seed, and returns its sample for each plot, or the reason why a run cannot be measured.
fn run(experiment: &Experiment, points: &[&Point], seed: u64) -> Result<Record<RunResult>, String> {
    let mut readings: Vec<Option<Reading>> = vec![None; points.len()];
    let mut first_digest = None;
    while let Some(place) = readings.iter().position(Option::is_none) {
        let point = points[place];
        let record = run_for(experiment, &plots_of(experiment, points, point), point, seed)?;
        let RunResult::Readings(found) = record.result else { return Ok(record) };

        let sharing = readings.iter_mut().zip(points).filter(|(_, other)| other.text == point.text);
        sharing.zip(found).for_each(|((reading, _), found)| *reading = Some(found));
        first_digest.get_or_insert(record.digest);
    }

    let result = RunResult::Readings(readings.into_iter().flatten().collect());
    Ok(Record { digest: first_digest.expect("an experiment has a plot"), failure: None, result })
}

/// Returns the plots that have the same scenario as a point, and so share its runs.
fn plots_of<'e>(experiment: &'e Experiment, points: &[&Point], point: &Point) -> Vec<&'e Experiment> {
    experiment.plots().zip(points).filter(|(_, other)| other.text == point.text).map(|(plot, _)| plot).collect()
}

/// Runs one scenario for the plots that share it.
fn run_for(
    experiment: &Experiment,
    plots: &[&Experiment],
    point: &Point,
    seed: u64,
) -> Result<Record<RunResult>, String> {
    let drawn = experiment.with_drawn(point, seed)?;
    let ready = drawn.as_ref().unwrap_or(&point.ready);
    let scenario = &point.ready.scenario().file;
    // Such a run continues after a violation, so that its requests count too.
    let any = |has: fn(&Metric) -> bool| plots.iter().any(|plot| has(&plot.file.metric));
    let survives =
        experiment.plots().any(|plot| plot.file.metric.counts_violations() || plot.file.metric.counts_losses());
    let counts_losses = any(Metric::counts_losses) || survives && any(Metric::is_about_clients);
    let run_with = |metric: &Metric| {
        let measure = match metric {
            Metric::OfFamily(family) => Some((family.name().to_owned(), family.arguments(scenario.nodes))),
            _ => None,
        };
        ready.run(seed, RunOptions { counts_losses, operations: true, measure, ..RunOptions::default() })
    };

    // One run serves all plots, but it can take only one measure of the family.
    let mut metrics = plots.iter().map(|plot| &plot.file.metric);
    let first = metrics.find(|metric| matches!(metric, Metric::OfFamily(_))).unwrap_or(&plots[0].file.metric);
    let finished = run_with(first);
    let (series, x) = (&experiment.file.series[point.series].name, &experiment.xs[point.x].1);
    let position = if x.is_empty() { String::new() } else { format!("x = {x}, ") };
    let failure = check(experiment, point, &finished, &format!("series `{series}`, {position}seed {seed}")).err();

    let requests = counted_requests(&experiment.file, &finished);
    let read = |plot: &&Experiment| match &plot.file.metric {
        metric if !metric.can_measure(&finished, scenario) => Reading::Alone(Sample::Nothing),
        metric @ Metric::OfFamily(_) if metric != first => {
            Reading::Alone(metric.sample_from(&run_with(metric), scenario, plot.file.from))
        }
        metric => {
            let sample = metric.sample_of(&finished, &requests, scenario, plot.file.from);
            let loses_nothing = metric.counts_losses() && matches!(sample, Sample::Amount(0) | Sample::Outcome(false));
            let is_unseen = !any(Metric::counts_violations) && (loses_nothing || !any(Metric::counts_losses));
            let violated = match &finished.summary.ending {
                Ending::Violated(violation) if is_unseen => Some(violation.invariant.to_owned()),
                _ => None,
            };
            match violated {
                _ if plot.file.pools().is_some() => {
                    Reading::Pooled { sample, latencies: requests.latencies(), violated }
                }
                Some(violated) => Reading::Unsafe { sample, violated },
                None => Reading::Alone(sample),
            }
        }
    };
    let (result, failure) = match failure.as_ref().and_then(Unmeasured::of_run) {
        Some((verdict, why)) => (RunResult::Stopped { verdict }, Some(why.to_owned())),
        None => (RunResult::Readings(plots.iter().map(read).collect()), None),
    };
    Ok(Record { digest: finished.summary.digest, failure, result })
}

/// Returns the requests of a run that an experiment counts.
pub fn counted_requests(file: &ExperimentFile, finished: &Finished) -> Requests {
    let requests = finished.observations.requests.clone().since(file.from);
    match &file.operation {
        Some(kind) => requests.of_kind(kind),
        None => requests,
    }
}

//! Runs experiments point by point, with the seeds of each point in parallel.

use crate::load::{Experiment, Point};
use crate::metric::Metric;
use crate::resume::Checkpoint;
use rayon::prelude::*;
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::run::interrupt;
use splitbrain_scenario::Finished;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// The measurements of an experiment.
#[derive(Clone, Debug, PartialEq)]
pub struct Measured {
    /// For each point, one sample per seed.
    pub samples: Vec<Vec<Sample>>,
    /// The measurements of the second plot.
    pub below: Option<Box<Measured>>,
}

/// The reason why an experiment ended without a result.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unmeasured {
    /// The user interrupted it after some of all points. Contains both numbers.
    Interrupted(usize, usize),
    /// A run failed although the protocol should be correct. Of all failures at its point, this is the one with the
    /// lowest seed.
    Wrong(String),
    /// A file could not be written, or another operation of the system failed.
    Failed(String),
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
    interrupted: &AtomicBool,
    mut progress: impl FnMut(u64, u64),
) -> Result<Measured, Unmeasured> {
    let pool = rayon::ThreadPoolBuilder::new().num_threads(jobs).build();
    let pool = pool.map_err(|error| Unmeasured::Failed(error.to_string()))?;
    let each = u64::try_from(experiment.file.seeds.count()).unwrap_or(u64::MAX);
    let all = each.saturating_mul(experiment.points.len() as u64);
    let mut samples = Vec::new();
    for point in &experiment.points {
        progress(each * samples.len() as u64, all);
        if let Some(found) = kept.get(experiment, point) {
            samples.push(found);
            continue;
        }
        let stopped = || Unmeasured::Interrupted(samples.len(), experiment.points.len());
        let found = pool.install(|| at_point(experiment, point, interrupted))?.ok_or_else(stopped)?;
        kept.keep(experiment, point, &found).map_err(Unmeasured::Failed)?;
        samples.push(found);
    }
    progress(all, all);
    let progress: &mut dyn FnMut(u64, u64) = &mut progress;
    let below = experiment.below.as_ref().map(|below| measure(below, kept, jobs, interrupted, progress));
    Ok(Measured { samples, below: below.transpose()?.map(Box::new) })
}

/// Returns the samples of a point in the order of the seeds; `None` after an interrupt. Of several failures, returns
/// the one with the lowest seed, so that the result does not depend on the timing of the workers.
fn at_point(
    experiment: &Experiment,
    point: &Point,
    interrupted: &AtomicBool,
) -> Result<Option<Vec<Sample>>, Unmeasured> {
    let is_over = || interrupted.load(Ordering::Relaxed);
    let lowest = AtomicU64::new(u64::MAX);
    let one = |seed: u64| {
        // Seeds after a failure are not needed.
        if is_over() || seed > lowest.load(Ordering::Relaxed) {
            return None;
        }
        let found = run(experiment, point, seed);
        // An interrupt may have ended the run early.
        if is_over() {
            return None;
        }
        if found.is_err() {
            lowest.fetch_min(seed, Ordering::Relaxed);
        }
        Some(found)
    };
    let all: Vec<_> = experiment.file.seeds.all().into_par_iter().map(one).collect();
    let failed = all.iter().flatten().find_map(|found| found.as_ref().err());
    match failed {
        Some(failed) => Err(failed.clone()),
        None => Ok(all.into_iter().map(|found| found.and_then(Result::ok)).collect()),
    }
}

/// Runs the first seed for a timeline.
///
/// # Errors
/// Returns an error after an interrupt, or if the run violates an invariant.
pub fn timeline(experiment: &Experiment) -> Result<Finished, Unmeasured> {
    let point =
        experiment.points.first().ok_or_else(|| Unmeasured::Failed("the experiment has no points".to_owned()))?;
    let seed = experiment.file.seeds.first;
    let finished = point.ready.measure(seed, true, None);
    if interrupt::is_set() {
        return Err(Unmeasured::Interrupted(0, 1));
    }
    check(experiment, &finished, &format!("seed {seed}"))?;
    Ok(finished)
}

fn run(experiment: &Experiment, point: &Point, seed: u64) -> Result<Sample, Unmeasured> {
    let metric = &experiment.file.metric;
    let name = &experiment.file.series[point.series].name;
    let drawn = experiment.with_drawn(point, seed).map_err(Unmeasured::Failed)?;
    let ready = drawn.as_ref().unwrap_or(&point.ready);
    let file = &point.ready.scenario().file;
    let finished = match metric {
        Metric::OfFamily(family) => ready.measure(seed, false, Some((family.name(), &family.arguments(file.nodes)))),
        _ => ready.measure(seed, false, None),
    };
    let spot = format!("series `{name}`, x = {}, seed {seed}", experiment.xs[point.x].1);
    check(experiment, &finished, &spot)?;
    Ok(metric.sample(&finished, file.run.length))
}

/// Returns an error if a run cannot be measured.
fn check(experiment: &Experiment, finished: &Finished, spot: &str) -> Result<(), Unmeasured> {
    match &finished.summary.ending {
        Ending::Violated(violation) if !experiment.file.metric.counts_violations() => {
            let (invariant, evidence) = (violation.invariant, &violation.evidence);
            Err(Unmeasured::Wrong(format!("{spot}: {invariant} is violated: {evidence}")))
        }
        // The run ended before the violation to measure could occur.
        Ending::Violated(violation) if is_another(&experiment.file.metric, violation.invariant) => {
            let (invariant, evidence) = (violation.invariant, &violation.evidence);
            let why = "is violated first, which ends the run: leave it out with `except`";
            Err(Unmeasured::Wrong(format!("{spot}: {invariant} {why}: {evidence}")))
        }
        Ending::Completed if finished.summary.clients.dropped > 0 => {
            let why = "arrivals were dropped, so the load was lower than stated: raise `workload.clients`";
            Err(Unmeasured::Wrong(format!("{spot}: {why}")))
        }
        Ending::Undecided(why) => Err(Unmeasured::Wrong(format!("{spot}: {why}"))),
        Ending::Unplayable(why) => Err(Unmeasured::Wrong(format!("{spot}: {why}"))),
        Ending::Violated(_) | Ending::Completed | Ending::Stalled(_) => Ok(()),
    }
}

/// Returns whether the metric measures violations of one invariant, and this is a different one.
fn is_another(metric: &Metric, violated: &str) -> bool {
    matches!(metric, Metric::Violations { invariant: Some(name) } if name != violated)
}

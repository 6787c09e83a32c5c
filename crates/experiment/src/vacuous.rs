//! Finds the reasons why a chart shows nothing, and says what it needs.
//!
//! Samples do not say whether a run had a leader, a fault or an active bug, so runs are repeated until one has. For a
//! chart that shows something, this is usually the first one of each series.

use crate::Metric;
use crate::load::{Experiment, Point};
use crate::measure::Measured;
use splitbrain_core::node::{Nanos, SortedMap};
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::interrupt;
use splitbrain_scenario::{BugTally, RunOptions};

/// A reason why a series says nothing about its question.
#[derive(Clone, Debug)]
pub struct Vacuity {
    /// The index of the series.
    pub series: usize,
    /// The reason, after the name of the series.
    pub sentence: String,
    /// The index of the plot, or `None` if it is about the runs, and so about every plot.
    pub plot: Option<usize>,
}

/// Returns the reasons of all series.
pub fn vacuities(experiment: &Experiment, measured: &Measured) -> Vec<Vacuity> {
    let mut found = Vec::new();
    for (series, each) in experiment.file.series.iter().enumerate() {
        let mut add = |reason: String, plot| {
            found.push(Vacuity { series, sentence: format!("{}: {reason}", each.name), plot });
        };

        for (index, (plot, measured)) in experiment.plots().zip(measured.plots()).enumerate() {
            let reason = without_data(plot, measured, series).filter(|_| !may_end_early(experiment));
            reason
                .or_else(|| without_failover(plot, measured, series))
                .into_iter()
                .for_each(|reason| add(reason, Some(index)));
        }

        // A control is better evidence, and lets a chart show on purpose that a fault does not matter.
        if experiment.file.controls.is_empty() {
            Seen::in_series(experiment, series).lacks().into_iter().for_each(|reason| add(reason, None));
        }
    }
    found
}

/// A violation ends a run before its measurements, and another plot then shows that.
fn may_end_early(experiment: &Experiment) -> bool {
    experiment.plots().any(|plot| plot.file.metric.counts_violations())
}

fn without_data(plot: &Experiment, measured: &Measured, series: usize) -> Option<String> {
    let of_series = || plot.points.iter().zip(&measured.samples).filter(|(point, _)| point.series == series);
    of_series().next()?;

    let metric = &plot.file.metric;
    let is_empty = of_series().flat_map(|(_, samples)| samples).all(|sample| *sample == Sample::Nothing);
    let lacks_clients = metric.is_about_clients() && of_series().all(|(point, _)| point.ready.harness().has_no_clients);
    let why = if lacks_clients { "It needs requests, and these nodes take none" } else { metric.needs() };
    is_empty.then(|| format!("no run had anything to measure for “{}”. {why}", metric.title()))
}

/// A failover that never happens has no time. For other metrics, zero is an answer.
fn without_failover(plot: &Experiment, measured: &Measured, series: usize) -> Option<String> {
    plot.points.iter().find(|point| point.series == series)?;

    let is_calm = plot.points.iter().all(Point::is_calm);
    let is_zero =
        measured.samples.iter().flatten().all(|sample| matches!(sample, Sample::Amount(0) | Sample::AtLeast(_)));
    (is_calm && is_zero && matches!(plot.file.metric, Metric::Leaderless { .. }))
        .then(|| format!("no run loses its leader: add a fault, such as {CRASH_OF_LEADER}"))
}

const CRASH_OF_LEADER: &str = r#"--set 'faults=[{"crash":{"at":"5s","target":"leader"}}]'"#;

/// What the runs of a series have shown so far.
#[derive(Default)]
struct Seen {
    has_run: bool,
    /// Whether a leader was elected, or none is needed.
    has_leader: bool,
    /// The faults by their index in the scenario.
    faults: SortedMap<usize, SeenFault>,
    bugs: BugTally,
}

#[derive(Default)]
struct SeenFault {
    headline: String,
    is_optional: bool,
    was_applied: bool,
    was_effective: bool,
}

impl Seen {
    fn in_series(experiment: &Experiment, series: usize) -> Seen {
        let points: Vec<&Point> = experiment.points.iter().rev().filter(|point| point.series == series).collect();
        // No seed crashes more nodes than the first.
        let faults_of = |point: &&Point| {
            let drawn = experiment.with_drawn(point, experiment.file.seeds.first).ok().flatten();
            drawn.as_ref().unwrap_or(&point.ready).scenario().file.faults.len()
        };
        let most_faults = points.iter().map(faults_of).max().unwrap_or(0);

        let mut seen = Seen::default();
        for (seed, point) in experiment.file.seeds.all().flat_map(|seed| points.iter().map(move |point| (seed, point)))
        {
            let drawn = experiment.with_drawn(point, seed).ok().flatten();
            seen.add(&drawn.as_ref().unwrap_or(&point.ready).run(seed, RunOptions::default()).summary);
            if interrupt::is_set() {
                return Seen::default();
            }
            if seen.faults.len() == most_faults && seen.lacks().is_empty() {
                break;
            }
        }
        seen
    }

    fn add(&mut self, summary: &Summary) {
        // A violation can end a run before its first election and its faults.
        let is_cut_short = matches!(summary.ending, Ending::Violated(_));
        self.has_run = true;
        self.has_leader |= is_cut_short || summary.leaderless_since != Some(Nanos::ZERO);
        self.bugs.add(&summary.bugs);

        for (place, count) in summary.faults.iter().enumerate() {
            let fault = self.faults.entry(place).or_default();
            (fault.headline, fault.is_optional) = (count.fault.clone(), count.may_be_missing);
            fault.was_applied |= count.applied > 0;
            fault.was_effective |= count.effective > 0 || is_cut_short;
        }
    }

    fn lacks(&self) -> Vec<String> {
        if self.has_run && !self.has_leader {
            let needs = "the election timeout must be a range such as 150ms..300ms, well above a round trip and well \
                         below `run.for`";
            return vec![format!("no run elects a leader: {needs}")];
        }

        // One fault of a plan may be idle, but not all of them.
        let any_acts = self.faults.values().any(|fault| fault.was_effective);
        let idle = self.faults.values().filter(|fault| !(fault.was_effective || fault.is_optional && any_acts));
        let reason = |SeenFault { headline, was_applied, .. }: &SeenFault| match was_applied {
            true => format!(
                "the fault `{headline}` never has an effect: it needs traffic or writes to disturb, so move it or \
                 raise `workload.operations`"
            ),
            false => {
                format!("the fault `{headline}` never occurs: its trigger and its target must exist before `run.for`")
            }
        };
        idle.map(reason).chain(self.bugs.idle_bug()).collect()
    }
}

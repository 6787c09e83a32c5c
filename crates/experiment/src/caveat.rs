//! What a reader must know about the samples behind a chart: missing intervals, and runs without a full result.

use crate::estimate::{estimate, is_amount};
use crate::file::{ChartKind, Statistic};
use crate::interval::{RUNS_FOR_A_MEAN, RUNS_FOR_A_MEDIAN};
use crate::load::Experiment;
use crate::measure::Measured;
use splitbrain_core::spec::measure::Sample;

/// Returns a sentence for each limit of the samples, for all plots.
pub fn caveats(experiment: &Experiment, measured: &Measured) -> Vec<String> {
    let mut sentences = Vec::new();
    for (plot, measured) in experiment.plots().zip(measured.plots()) {
        let title = plot.file.measured.clone().unwrap_or_else(|| plot.file.metric.title());
        let has_intervals = matches!(plot.file.chart, ChartKind::Line | ChartKind::Step | ChartKind::Bars);
        let needs_intervals = has_intervals && !plot.file.metric.finds_maximum();
        let found = caveats_of(&measured.samples, plot.file.statistic, needs_intervals);
        let prefix = if experiment.below.is_some() { format!("{title}: ") } else { String::new() };
        sentences.extend(found.into_iter().map(|sentence| format!("{prefix}{sentence}")));
    }
    sentences.extend(idle_series(experiment));
    sentences
}

/// Names the series whose clients have finished before the faults or the measurement begin. Such a series looks
/// healthy whatever happens. One run at its last point shows this.
fn idle_series(experiment: &Experiment) -> Option<String> {
    let mut idle = Vec::new();
    for (series, each) in experiment.file.series.iter().enumerate() {
        let Some(point) = experiment.points.iter().rfind(|point| point.series == series) else { continue };
        if !experiment.plots().any(|plot| plot.file.metric.needs_demand(point.ready.has_probes())) {
            continue;
        }
        let service = point.ready.run(experiment.file.seeds.first, false).summary.clients.service;
        let begins = service.first_fault.unwrap_or_default().max(experiment.file.from);
        idle.extend((service.end <= begins && service.demand_until < begins).then_some(each.name.as_str()));
    }
    let why = "have finished before the faults or the measurement begin: raise `workload.operations`";
    (!idle.is_empty()).then(|| format!("the clients of {} {why}", idle.join(", ")))
}

/// Returns these sentences for the samples of some points.
pub fn caveats_of(points: &[Vec<Sample>], statistic: Statistic, needs_intervals: bool) -> Vec<String> {
    let mut sentences = Vec::new();
    let runs = || points.iter().flatten();

    let are_amounts = runs().any(is_amount);
    let needed = if are_amounts && statistic == Statistic::Median { RUNS_FOR_A_MEDIAN } else { RUNS_FOR_A_MEAN };
    let has_too_few = |samples: &&Vec<Sample>| {
        estimate(samples, statistic).is_some_and(|found| !found.sure && found.samples < needed)
    };
    let few = points.iter().filter(has_too_few).count();
    if few > 0 && needs_intervals && !(are_amounts && statistic == Statistic::Max) {
        let place = if few == points.len() { String::new() } else { format!(" at {few} of {} points", points.len()) };
        sentences.push(format!("too few seeds for a confidence interval{place}: it needs {needed}"));
    }

    let all = runs().count();
    let unfinished = runs().filter(|sample| matches!(sample, Sample::AtLeast(_))).count();
    if unfinished > 0 {
        sentences
            .push(format!("{unfinished} of {all} runs ended before the value was known, and count with a lower bound"));
    }
    let empty = runs().filter(|sample| **sample == Sample::Nothing).count();
    if empty > 0 {
        sentences.push(format!("{empty} of {all} runs had nothing to measure"));
    }
    sentences
}

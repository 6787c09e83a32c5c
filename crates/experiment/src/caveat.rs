//! What a reader must know about the samples behind a chart: missing intervals, and runs without a full result.

use crate::Metric;
use crate::estimate::{estimate, is_amount, value_of};
use crate::file::{ChartKind, Statistic};
use crate::healthy;
use crate::interval::{RUNS_FOR_A_MEAN, RUNS_FOR_A_MEDIAN};
use crate::judge::amount;
use crate::load::{Experiment, Point};
use crate::measure::Measured;
use crate::readings::leaves_transport_open;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::{Sample, Unit};
use splitbrain_engine::config::WorkloadConfig;
use splitbrain_engine::faults::declared::{Fault, Length, Timing};
use splitbrain_engine::observe::requests::Needs;
use splitbrain_scenario::RunOptions;

/// Returns a sentence for each limit of the samples, for all plots.
pub fn caveats(experiment: &Experiment, measured: &Measured) -> Vec<String> {
    let mut sentences = Vec::new();
    for (plot, measured) in experiment.plots().zip(measured.plots()) {
        let title = plot.file.measured.clone().unwrap_or_else(|| plot.file.metric.title());
        let has_intervals = matches!(plot.file.chart, ChartKind::Line | ChartKind::Step | ChartKind::Bars);
        let needs_intervals = has_intervals && !plot.file.metric.finds_maximum();
        let mut found = caveats_of_plot(plot, measured, needs_intervals);
        found.extend(second_peak(plot, measured).filter(|_| has_intervals));
        found.extend(idle_axis(plot, measured));
        found.extend(failures_as_latency(plot, measured).filter(|_| has_intervals));
        let prefix = if experiment.below.is_some() { format!("{title}: ") } else { String::new() };
        sentences.extend(found.into_iter().map(|sentence| format!("{prefix}{sentence}")));
    }
    sentences.extend(unseen_violations(experiment, measured));
    sentences.extend(one_reading_of_loss(experiment));
    for (plot, measured) in experiment.plots().zip(measured.plots()) {
        for sentence in caveats_of_load(plot, measured, experiment.file.controls.is_empty()) {
            if !sentences.contains(&sentence) {
                sentences.push(sentence);
            }
        }
    }
    sentences
}

/// Returns the sentences about the scenarios of one plot. A chart with controls has an author, who has chosen them.
fn caveats_of_load(plot: &Experiment, measured: &Measured, lacks_controls: bool) -> Vec<String> {
    let slow = healthy::slow_series(plot, measured);
    let mut sentences = if slow.is_empty() { flat_availability(plot) } else { slow };
    sentences.extend(idle_series(plot, lacks_controls));

    for points in plot.by_series().filter(|_| lacks_controls) {
        let name = &plot.file.series[points[0].series].name;
        sentences.extend(local_answers(plot, points).map(|note| format!("{name}: {note}")));
        sentences.extend(empty_reads(plot, points).map(|note| format!("{name}: {note}")));
        sentences.extend(short_timeout(plot, points));
        sentences.extend(early_recovery(plot, points).map(|note| format!("{name}: {note}")));
    }
    sentences
}

fn caveats_of_plot(plot: &Experiment, measured: &Measured, needs_intervals: bool) -> Vec<String> {
    if let Metric::MeanLatency { .. } = plot.file.metric {
        return caveats_of_means(plot, measured, needs_intervals);
    }
    if measured.latencies.iter().all(Vec::is_empty) {
        return caveats_of(&measured.samples, plot.file.statistic(), needs_intervals);
    }

    // The percentile of a single run may lie beyond the deadline although that of all runs does not. Like a mean, it
    // has an interval only with enough runs.
    let count = |sample: &Sample| if *sample == Sample::Nothing { *sample } else { Sample::Ratio(1, 1) };
    let counts: Vec<Vec<Sample>> = measured.samples.iter().map(|runs| runs.iter().map(count).collect()).collect();
    caveats_of(&counts, Statistic::Mean, needs_intervals)
}

/// Names the points that have no mean latency.
fn caveats_of_means(plot: &Experiment, measured: &Measured, needs_intervals: bool) -> Vec<String> {
    let (mut with_mean, mut without) = (Vec::new(), Vec::new());
    for (point, samples) in plot.points.iter().zip(&measured.samples) {
        match samples.iter().all(|sample| *sample == Sample::Nothing) {
            true => without.push(plot.place_of(point)),
            false => with_mean.push(samples.clone()),
        }
    }

    let mut sentences = caveats_of(&with_mean, plot.file.statistic(), needs_intervals);
    if let [first, others @ ..] = without.as_slice() {
        let others = if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
        sentences.push(format!("{first}{others}: some requests fail, so there is no mean: measure a percentile"));
    }
    sentences
}

/// Explains a percentile beyond the deadline. Its requests may have failed at once.
fn failures_as_latency(plot: &Experiment, measured: &Measured) -> Option<String> {
    let rest = 100 - plot.file.pools()?;
    let has_any = (0..plot.points.len()).any(|point| measured.is_lower_bound(&plot.file, point));
    has_any.then(|| format!("an arrow is no measured latency: there, over {rest} % of the requests fail or time out"))
}

/// Says if the seeds give different values, but each has the same one at all points.
fn idle_axis(plot: &Experiment, measured: &Measured) -> Option<String> {
    let axis = plot.file.x.as_ref().filter(|_| plot.xs.len() > 1)?;
    let first = measured.samples.first()?;
    let varies = first.iter().any(|sample| value_of(*sample) != value_of(first[0]));
    let is_idle = varies && measured.samples.iter().all(|samples| samples == first);
    is_idle.then(|| format!("in no run does this figure depend on the {}, so it has another cause", axis.name))
}

/// Names the point at which most runs look safe, although they violate a check.
fn unseen_violations(experiment: &Experiment, measured: &Measured) -> Option<String> {
    let plots = experiment.plots().zip(measured.plots());
    let points = plots.flat_map(|(plot, found)| plot.points.iter().zip(&found.violated).map(move |it| (plot, it)));
    let (plot, (point, violated)) = points.max_by_key(|(_, (_, violated))| violated.len())?;
    let (check, place, all) = (violated.first()?, experiment.place_of(point), experiment.file.seeds.count());
    let count = violated.len();
    Some(if experiment.plots().any(|plot| plot.file.metric.counts_violations()) {
        format!("{place}: under the load of another plot, {count} of {all} runs violate a check, such as `{check}`")
    } else if !plot.file.metric.counts_losses() {
        format!(
            "{place}: {count} of {all} runs violate a check, such as `{check}`: repair that, or use `expect.except`"
        )
    } else {
        format!(
            "{place}: {count} of {all} runs lose no write but violate a check, such as `{check}`: measure `violations`"
        )
    })
}

/// Says that a timeline, which is one run, has only one reading of its loss.
fn one_reading_of_loss(experiment: &Experiment) -> Option<String> {
    let ready = &experiment.points.first().filter(|_| experiment.file.chart == ChartKind::Timeline)?.ready;
    let has_two = leaves_transport_open(ready) && ready.can_lose_messages() && !experiment.file.has_one_reading;
    has_two.then(|| "this run loses whole messages: `--set transport=tcp` shows lost packets".to_owned())
}

/// Names the first point at which the runs form two groups, unless the user has chosen how to combine them.
fn second_peak(plot: &Experiment, measured: &Measured) -> Option<String> {
    /// The factor between two neighbouring runs that separates two groups.
    const GAP: f64 = 3.0;

    let file = &plot.file;
    if file.statistic.is_some() || file.statistic() != Statistic::Mean || file.metric.unit() != Unit::Time {
        return None;
    }
    for (point, samples) in plot.points.iter().zip(&measured.samples) {
        let mut values: Vec<f64> = samples.iter().filter_map(|sample| value_of(*sample)).collect();
        values.sort_by(f64::total_cmp);
        let Some(last) = values.windows(2).rposition(|pair| pair[1] > GAP * pair[0]) else { continue };

        let (low, high) = (amount(file, file.shown(values[last])), amount(file, file.shown(values[last + 1])));
        let (place, others) = (plot.place_of(point), values.len() - last - 1);
        return Some(format!(
            "{place}: this is the mean of two groups: {} of the runs have up to {low}, and {others} at least {high}",
            last + 1
        ));
    }
    None
}

/// Names the series whose clients have finished before the measurement begins, or before the faults end. Such a series
/// misses what happens later. One run at its last point shows this.
fn idle_series(experiment: &Experiment, lacks_controls: bool) -> Vec<String> {
    let (mut idle, mut early) = (Vec::new(), Vec::new());
    for (series, each) in experiment.file.series.iter().enumerate() {
        let Some(point) = experiment.points.iter().rfind(|point| point.series == series) else { continue };
        let (scenario, metric) = (&point.ready.scenario().file, &experiment.file.metric);
        let needs_demand = metric.has_window() || matches!(metric, Metric::SuccessRate { .. });
        if !needs_demand || scenario.workload.operations >= WorkloadConfig::default().operations {
            continue;
        }

        let finished =
            point.ready.run(experiment.file.seeds.first, RunOptions { story: true, ..RunOptions::default() });
        let story = &finished.observations.story;
        let begins = finished.summary.clients.first_fault.unwrap_or_default().max(experiment.file.from);
        if finished.observations.requests.window.end <= begins {
            idle.push(each.name.as_str());
        } else if lacks_controls
            && begins > Nanos::ZERO
            && finished.summary.ran_out(story, scenario.run.length).is_some()
        {
            early.push(each.name.as_str());
        }
    }

    let reasons = [
        (idle, "have finished before the faults or the measurement begin"),
        (early, "run out of operations before the faults end, and the rest is not measured"),
    ];
    let sentence = |(names, why): (Vec<&str>, _)| {
        format!("the clients of {} {why}: raise `workload.operations`", names.join(", "))
    };
    reasons.into_iter().filter(|(names, _)| !names.is_empty()).map(sentence).collect()
}

/// Says if one node answers some requests alone. They make a protocol look cheap, and hide blocked writes.
fn local_answers(experiment: &Experiment, points: &[Point]) -> Option<String> {
    Some(&experiment.file.metric).filter(|metric| metric.is_cost() || metric.has_deadline())?;
    let point = points.last().filter(|_| experiment.file.operation.is_none())?;
    let workload = &point.ready.scenario().file.workload;
    if workload.rate.is_some() && workload.mix.is_empty() {
        return None;
    }

    let requests = point.ready.run(experiment.file.seeds.first, Default::default()).observations.requests;
    let local = requests.measured().find(|request| request.needs == Needs::Node)?;
    let other = requests.measured().find(|request| request.needs == Needs::Cluster)?;
    Some(format!("one node may answer `{}` alone: `--operation {}` leaves that out", local.kind, other.kind))
}

/// Says if most reads find nothing. They need no node that has data, so they make a cluster look fast and available.
fn empty_reads(experiment: &Experiment, points: &[Point]) -> Option<String> {
    Some(&experiment.file.metric).filter(|metric| metric.is_cost() || metric.has_deadline())?;
    let point = points.first().filter(|point| point.ready.kind().is_cheap_to_repeat)?;
    let workload = &point.ready.scenario().file.workload;
    if workload.rate.is_some() && workload.mix.is_empty() {
        return None;
    }

    let requests = point.ready.run(experiment.file.seeds.first, Default::default()).observations.requests;
    let is_counted = |kind| experiment.file.operation.as_ref().is_none_or(|counted| counted == kind);
    let kind = requests.measured().find(|request| request.finds_nothing && is_counted(request.kind))?.kind;

    let answered = || requests.measured().filter(|request| request.kind == kind && request.outcome.is_success());
    let (empty, all) = (answered().filter(|request| request.finds_nothing).count(), answered().count());
    (empty * 3 > all * 2).then(|| {
        let percent = empty * 100 / all;
        format!("{percent} % of the answers to `{kind}` have no data: use fewer `keys`, or more writes in the `mix`")
    })
}

/// Says if the cluster has recovered from its faults before `recovery` begins to count.
fn early_recovery(experiment: &Experiment, points: &[Point]) -> Option<String> {
    Some(&experiment.file.metric).filter(|metric| matches!(metric, Metric::Recovery {}))?;

    let end_of = |fault: &Fault| match fault.timing {
        Timing { at: Some(at), every: None, whenever: None, length: Some(Length::For(length)), .. } => {
            Some(at.max + length.max)
        }
        _ => None,
    };
    points.iter().map(|point| &point.ready.scenario().file).find_map(|file| {
        let last = file.faults.iter().map(end_of).collect::<Option<Vec<_>>>()?.into_iter().max()?;
        (last < file.run.length).then(|| {
            format!(
                "this is not the recovery from the faults: they are over at {last}, and it counts from {}. Leave out \
                 their `for`, or measure `unavailable`",
                file.run.length
            )
        })
    })
}

/// Names the first point at which a timeout decides the result, and not the protocol.
fn short_timeout(experiment: &Experiment, points: &[Point]) -> Option<String> {
    let (point, why) = points.iter().find_map(|point| Some((point, point.ready.short_timeout()?)))?;
    let others = points.iter().filter(|point| point.ready.short_timeout().is_some()).count() - 1;
    let others = if others > 0 { format!("; likewise at {others} more of the points") } else { String::new() };
    Some(format!("{}: {why}{others}", experiment.place_of(point)))
}

/// Says why the availability is the same everywhere, if the scenarios leave no other result.
fn flat_availability(experiment: &Experiment) -> Vec<String> {
    let is_availability = matches!(experiment.file.metric, Metric::Availability { .. });
    if !is_availability || !experiment.points.iter().all(|point| point.ready.takes_open_load()) {
        return Vec::new();
    }

    let mut sentences = Vec::new();
    if experiment.points.iter().all(Point::is_calm) {
        sentences.push("nothing fails in these runs: add a fault, such as `--set loss=0.2` or `--set crashed=1`");
    }
    let clients = |point: &Point| {
        let workload = &point.ready.scenario().file.workload;
        workload.clients
    };
    if experiment
        .points
        .windows(2)
        .any(|pair| pair[0].series == pair[1].series && clients(&pair[0]) != clients(&pair[1]))
    {
        sentences.push("an open load replaces the clients: vary `rate`, or measure `latency` or `throughput`");
    }
    sentences.into_iter().map(str::to_owned).collect()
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

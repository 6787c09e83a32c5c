//! Tells a cluster that is slow from one that is down: it misses the deadline even without faults.
//!
//! These runs only decide about a warning. No figure of a chart comes from them.

use crate::chosen::{CRASHED, DOWN};
use crate::load::{Experiment, Point};
use crate::measure::{Measured, counted_requests};
use serde_json::{Map, Value, json};
use splitbrain_core::node::Chance;
use splitbrain_core::spec::measure::Sample;
use splitbrain_engine::observe::summary::Ending;
use std::collections::BTreeSet;

/// The number of seeds to try. The latency may depend on which node leads.
const SEEDS: usize = 3;

/// Returns a sentence for each series that is slow or overloaded at some point.
pub(crate) fn slow_series(experiment: &Experiment, measured: &Measured) -> Vec<String> {
    let mut tried = BTreeSet::new();
    let mut slow_series = BTreeSet::new();
    let mut sentences = Vec::new();

    for (place, point) in experiment.points.iter().enumerate() {
        let workload = &point.ready.scenario().file.workload;
        if workload.rate.is_none() || slow_series.contains(&point.series) || !may_miss(experiment, measured, place) {
            continue;
        }
        // Many points differ only in their faults.
        let Ok(healthy) = experiment.changed(point, &without_faults(point)) else { continue };
        if !tried.insert(healthy.text.clone()) {
            continue;
        }

        let (mut missed, mut missed_later, mut all) = (0, 0, 0);
        let mut stalls = false;
        for seed in experiment.file.seeds.all().take(SEEDS) {
            let finished = healthy.ready.run(seed, Default::default());
            stalls |= matches!(finished.summary.ending, Ending::Stalled(_));
            let requests = counted_requests(&experiment.file, &finished);
            let first = requests.counted().find(|request| request.outcome.is_success()).map(|request| request.end);
            let first = first.filter(|first| *first < requests.window.end);
            let good = requests.availability();
            let later = requests.since(first.unwrap_or_default()).availability();
            missed += good.whole - good.part;
            missed_later += later.whole - later.part;
            all += good.whole;
        }
        if missed > 0 {
            slow_series.insert(point.series);
            let (place, deadline) = (experiment.place_of(point), workload.deadline);
            let state = match missed_later {
                _ if stalls && point.ready.short_timeout().is_some() => "its own timeouts stop all progress",
                0 => "the cluster is still starting when the measurement begins",
                _ => "the cluster is slow or overloaded, not down",
            };
            sentences.push(format!(
                "{place}: {state}: even without faults, {missed} of {all} requests miss the \
                 deadline of {deadline}"
            ));
        }
    }
    sentences
}

/// Returns whether the samples of a point allow that a request has missed its deadline.
fn may_miss(experiment: &Experiment, measured: &Measured, point: usize) -> bool {
    let deadline = experiment.points[point].ready.scenario().file.workload.deadline;
    let mut samples = measured.samples[point].iter().filter(|_| experiment.file.metric.is_about_waiting());
    samples.any(|sample| match *sample {
        Sample::Share(part, whole) => part < whole,
        Sample::Amount(time) => time > deadline.0,
        Sample::AtLeast(_) => true,
        Sample::Outcome(_) | Sample::Ratio(..) | Sample::Nothing => false,
    })
}

/// Returns the changes that remove all faults and losses from a point.
fn without_faults(point: &Point) -> Map<String, Value> {
    let file = &point.ready.scenario().file;
    let mut network = file.network.clone();
    network.loss = Chance::NEVER;
    network.corruption = Chance::NEVER;
    for links in &mut network.overrides {
        links.network.loss = None;
        links.network.corruption = None;
    }
    network.overrides.retain(|links| !links.network.is_empty());

    let changes = [
        ("network", json!(network)),
        ("loss", json!(0)),
        ("faults", json!([])),
        ("failures", json!({})),
        ("plan", Value::Null),
        ("expect", json!(file.expect.of_measurements())),
        (CRASHED, json!(0)),
        (DOWN, json!(0)),
    ];
    changes.into_iter().map(|(path, value)| (path.to_owned(), value)).collect()
}

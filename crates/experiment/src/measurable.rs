//! Checks whether a metric can measure anything at the points of its experiment. A metric that measures nothing, or the
//! same in every run, is rejected before the first run.

use crate::Metric;
use crate::file::ExperimentFile;
use crate::load::Point;
use splitbrain_core::node::Nanos;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::observe::checks::of_every_family;
use splitbrain_registry::{Entry, FamilyInfo};
use splitbrain_scenario::Problem;

/// Returns the errors in the metric and in the unit of times.
pub(super) fn problems(file: &ExperimentFile, points: &[Point], entries: &[Entry]) -> Vec<Problem> {
    let mut found = Vec::new();
    if file.times.as_ref().is_some_and(|times| times.of == Nanos::ZERO) {
        found.push(Problem::at("times.of", "0s is not allowed: expected more than 0s"));
    }
    let families: Vec<(&Point, FamilyInfo)> = points.iter().filter_map(|point| family_of(point, entries)).collect();
    let longest = points.iter().map(|point| point.ready.scenario().file.run.length).max().unwrap_or_default();
    let too_late = |from: Nanos| {
        (from >= longest).then(|| ("", format!("{from} is after the end of the runs, which last {longest}")))
    };
    found.extend(too_late(file.from).filter(|_| file.from > Nanos::ZERO).map(|(_, why)| Problem::at("from", why)));
    let wrong = match &file.metric {
        Metric::Windows { length } if *length == Nanos::ZERO || *length > longest => {
            Some((".length", format!("found {length}, expected more than 0s and at most {longest}")))
        }
        Metric::Latency { percentile } if !(1..=100).contains(percentile) => {
            Some((".percentile", format!("found {percentile}, expected 1 to 100")))
        }
        Metric::Facts { fact } => {
            let mut known: Vec<&str> =
                families.iter().flat_map(|(_, family)| family.facts).map(|shape| shape.name).collect();
            known.sort();
            known.dedup();
            (!known.contains(&fact.as_str())).then(|| (".fact", unknown("fact", fact, &known)))
        }
        Metric::Violations { invariant: Some(name) } => families
            .iter()
            .find_map(|(point, family)| never_violated(file, point, family, name))
            .map(|why| (".invariant", why)),
        other => other.time_needed().and_then(too_late),
    };
    found.extend(wrong.map(|(key, why)| Problem::at(format!("metric.{}{key}", file.metric.name()), why)));
    found
}

fn family_of<'p>(point: &'p Point, entries: &[Entry]) -> Option<(&'p Point, FamilyInfo)> {
    let protocol = &point.ready.scenario().file.protocol;
    entries.iter().find(|entry| entry.name == protocol).map(|entry| (point, entry.family.clone()))
}

/// Returns the reason why no run of a point can violate a check: it does not exist, or it does not count.
fn never_violated(file: &ExperimentFile, point: &Point, family: &FamilyInfo, name: &str) -> Option<String> {
    let known: Vec<&str> = family.checks().chain(of_every_family()).map(|invariant| invariant.name).collect();
    if !known.contains(&name) {
        return Some(unknown("invariant", name, &known));
    }
    let expect = &point.ready.scenario().file.expect;
    let is_named = expect.holds.iter().any(|held| held == name);
    let by_name_only = family.not_guaranteed.contains(&name);
    let counts = is_named || !by_name_only && expect.left_out(&known).iter().all(|left_out| left_out != name);
    let series = &file.series[point.series].name;
    (!counts).then(|| format!("`{name}` is excluded in the series `{series}`, so no run can violate it"))
}

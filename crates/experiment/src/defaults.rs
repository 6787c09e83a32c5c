//! The values of the keys that an experiment may leave out.

use crate::Metric;
use crate::file::{Axis, ChartKind, ExperimentFile, PointAt, Series};
use crate::values::{ValueKind, positions};
use crate::wording::{name_of_path, setting};
use serde_json::{Map, Value};
use splitbrain_scenario::SeedRange;
use std::collections::BTreeMap;

/// The usual seeds: just enough for every kind of confidence interval.
pub const USUAL_SEEDS: SeedRange = SeedRange { first: 0, last: 29 };

pub(crate) fn seeds() -> SeedRange {
    USUAL_SEEDS
}

pub(crate) fn metric() -> Metric {
    Metric::read(Value::from("availability")).expect("availability needs no arguments")
}

pub(crate) fn series() -> Vec<Series> {
    vec![Series { name: String::new(), set: Map::new(), from: None, draw: None }]
}

pub(crate) fn chart() -> ChartKind {
    ChartKind::Line
}

/// Returns the experiment that has only a scenario.
pub(crate) fn file(scenario: Map<String, Value>) -> ExperimentFile {
    let empty = serde_json::from_value(serde_json::json!({ "scenario": {} }));
    ExperimentFile { scenario, ..empty.expect("every other key has a default") }
}

/// Fills in the defaults that depend on other keys. The title follows later, because it needs the family's metrics.
pub(crate) fn fill_in(file: &mut ExperimentFile) {
    file.chart = file.named_chart.unwrap_or_else(|| suitable_chart(file));
    if file.x.is_none() && file.chart == ChartKind::Bars {
        file.x = Some(single_position());
    }
    for axis in [&mut file.x, &mut file.y].into_iter().flatten() {
        if axis.name.is_empty() {
            axis.name = varied_path(axis).map(|path| name_of_path(path, &file.scenario)).unwrap_or_default();
        }
    }

    let varies_protocol = [&file.x, &file.y].into_iter().flatten().any(|axis| varied_path(axis) == Some("protocol"));
    let protocol = file.scenario.get("protocol").and_then(Value::as_str).filter(|_| !varies_protocol);
    for series in file.series.iter_mut().filter(|series| series.name.is_empty()) {
        let settings: Vec<String> = series.set.iter().map(|(path, value)| setting(path, value)).collect();
        series.name = if settings.is_empty() { protocol.unwrap_or("measured").to_owned() } else { settings.join(", ") };
    }
}

fn suitable_chart(file: &ExperimentFile) -> ChartKind {
    if file.y.is_some() && !file.metric.finds_maximum() {
        ChartKind::Heat
    } else if file.x.as_ref().is_some_and(has_order) {
        ChartKind::Line
    } else {
        ChartKind::Bars
    }
}

/// Returns whether an axis has quantities, as opposed to names.
pub fn has_order(axis: &Axis) -> bool {
    positions(&axis.values).0 != ValueKind::Words && axis.points.iter().all(|point| point.label.is_none())
}

/// Returns the axis of a chart that only compares its series.
fn single_position() -> Axis {
    let only = PointAt { at: 0.0, label: Some(String::new()), set: Map::new(), only: BTreeMap::new() };
    let (name, values, points) = (String::new(), Vec::new(), vec![only]);
    Axis { name, unit: None, log: false, path: None, crashes: None, down: None, values, points }
}

fn varied_path(axis: &Axis) -> Option<&str> {
    if axis.crashes.is_some() {
        Some("crashed")
    } else if axis.down.is_some() {
        Some("down")
    } else {
        axis.path.as_ref().or_else(|| axis.points.first()?.set.keys().next()).map(String::as_str)
    }
}

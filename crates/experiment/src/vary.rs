//! The positions on an axis, and what each changes in the scenario.

use crate::chosen::{CRASHED, DOWN};
use crate::file::ExperimentFile;
use crate::file::{Axis, PointAt};
use crate::load::Point;
use crate::short::text_of_value;
use crate::values::{ValueKind, positions};
use serde_json::{Value, json};
use splitbrain_core::node::{Chance, Nanos};
use splitbrain_scenario::{Problem, count_of_nodes, own_options, second_meaning, set_value};

/// A position on an axis, with its label and its changes to the scenario.
#[derive(Clone, Debug, PartialEq)]
pub struct Place {
    /// The position.
    pub at: f64,
    /// The label on the axis.
    pub label: String,
    change: Change,
}

#[derive(Clone, Debug, PartialEq)]
enum Change {
    Set(PointAt),
    Path(String, Value),
    Crash(u64, Nanos),
    Down(Value, Nanos),
}

impl Place {
    /// Returns the only position of an axis that the experiment does not have. It changes nothing.
    pub fn only() -> Self {
        Place { at: 0.0, label: String::new(), change: Change::Crash(0, Nanos::ZERO) }
    }

    /// Changes the scenario of a series. Returns false if the scenario has no such point.
    ///
    /// # Errors
    /// Returns an error if a path does not exist in the scenario.
    pub fn apply(&self, scenario: &mut Value, series: &str) -> Result<bool, Problem> {
        let mut set =
            |path: &str, value: &Value| set_value(scenario, path, value.clone()).map_err(|why| Problem::at("", why));
        match &self.change {
            Change::Path(path, value) => set(path, value)?,
            Change::Set(point) => {
                let only = point.only.get(series).into_iter().flatten();
                point.set.iter().chain(only).try_for_each(|(path, value)| set(path, value))?;
            }
            Change::Crash(count, at) => {
                let nodes = nodes_in(scenario).unwrap_or(0);
                if *count > nodes {
                    return Ok(false);
                }
                let crash = |node| json!({ "crash": { "at": at, "target": format!("n{node}"), "for": "forever" } });
                add_faults(scenario, (nodes - count + 1..=nodes).map(crash))?;
            }
            Change::Down(share, at) => crash_independently(scenario, share, *at)?,
        }
        Ok(true)
    }
}

/// Lets each node crash with a probability, whatever the others do.
pub(crate) fn crash_independently(scenario: &mut Value, share: &Value, at: Nanos) -> Result<(), Problem> {
    if chance(share).is_none_or(|chance| chance.is_never()) {
        return Ok(());
    }
    let crash = |node| json!({ "crash": { "at": at, "target": format!("n{node}"), "for": "forever", "seeds": share } });
    add_faults(scenario, (1..=nodes_in(scenario).unwrap_or(0)).map(crash))
}

/// Checks the keys `crashed` and `down` of a point. Returns false if the scenario has fewer nodes than are to crash.
///
/// # Errors
/// Returns an error if `crashed` is not a whole number, or if `down` is not a probability.
pub fn check_crashes(scenario: &Value) -> Result<bool, Problem> {
    let wrong = |key, value: &Value, what| Problem::at("", format!("found {value} for `{key}`, expected {what}"));
    if let Some(value) = scenario.get(DOWN).filter(|value| chance(value).is_none()) {
        return Err(wrong(DOWN, value, "a probability"));
    }

    let Some(value) = scenario.get(CRASHED) else { return Ok(true) };
    let count = value.as_u64().ok_or_else(|| wrong(CRASHED, value, "a whole number"))?;
    Ok(nodes_in(scenario).is_none_or(|nodes| count <= nodes))
}

/// Returns the number of nodes as it is written. Nodes that join later do not count.
pub(crate) fn nodes_in(scenario: &Value) -> Option<u64> {
    count_of_nodes(scenario.as_object()?)
}

pub fn add_faults(scenario: &mut Value, mut more: impl Iterator<Item = Value>) -> Result<(), Problem> {
    more.try_for_each(|fault| set_value(scenario, "faults+", fault)).map_err(|why| Problem::at("scenario.faults", why))
}

/// Returns the positions of an axis, in the order of the file.
///
/// # Errors
/// Returns an error unless the axis has exactly one way to vary the scenario, and valid values.
pub fn places(key: &str, axis: &Axis) -> Result<Vec<Place>, Problem> {
    let wrong = |inner: &str, why: &str| Err(Problem::at(format!("{key}{inner}"), why));
    let ways = [axis.path.is_some(), axis.crashes.is_some(), axis.down.is_some(), !axis.points.is_empty()];
    if ways.iter().filter(|way| **way).count() != 1 {
        return wrong("", "expected exactly one of `path`, `crashes`, `down` and `points`");
    }
    if !axis.points.is_empty() {
        if !axis.values.is_empty() {
            return wrong(".values", "cannot be combined with `points`");
        }
        return Ok(axis.points.iter().map(of_point).collect());
    }
    if axis.values.is_empty() {
        return wrong("", "expected `values` with at least one value");
    }

    let (kind, positions) = positions(&axis.values);
    let mut places = Vec::new();
    for (place, (value, at)) in axis.values.iter().zip(positions).enumerate() {
        let wrong = |what| Problem::at(format!("{key}.values[{place}]"), format!("found {value}, expected {what}"));
        let label = if kind == ValueKind::Words { text_of_value(value) } else { at.to_string() };
        places.push(Place { at, label, change: change_of(axis, value).map_err(wrong)? });
    }
    Ok(places)
}

fn of_point(point: &PointAt) -> Place {
    let label = point.label.clone().unwrap_or_else(|| point.at.to_string());
    Place { at: point.at, label, change: Change::Set(point.clone()) }
}

/// Returns what a value of an axis changes, or what the axis expects instead.
fn change_of(axis: &Axis, value: &Value) -> Result<Change, &'static str> {
    if let Some(time) = axis.crashes {
        value.as_u64().map(|count| Change::Crash(count, time)).ok_or("a whole number")
    } else if let Some(time) = axis.down {
        chance(value).map(|_| Change::Down(value.clone(), time)).ok_or("a probability")
    } else {
        Ok(Change::Path(axis.path.clone().unwrap_or_default(), value.clone()))
    }
}

pub(crate) fn chance(value: &Value) -> Option<Chance> {
    serde_json::from_value(value.clone()).ok()
}

/// Says that an axis or a series sets a short name which is also a key of the protocol.
pub(crate) fn ambiguous_name(file: &ExperimentFile, points: &[Point]) -> Option<Problem> {
    let of_axes = file.x.iter().chain(&file.y).filter_map(|axis| axis.path.as_ref().zip(axis.values.first()));
    let mut changes = of_axes.chain(file.series.iter().flat_map(|series| &series.set));
    changes.find_map(|(path, value)| Some(Problem::at("", second_meaning_at(points, path, value)?)))
}

/// Says that a short name is also a key of the protocol in one of the series.
pub fn second_meaning_at(points: &[Point], name: &str, value: &Value) -> Option<String> {
    if name.contains('.') {
        return None;
    }
    let mut firsts = points.chunk_by(|one, next| one.series == next.series).map(|series| &series[0].ready);
    firsts.find_map(|ready| second_meaning(name, value, &own_options(ready.config(), &ready.harness())))
}

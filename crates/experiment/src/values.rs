//! The types of values on an axis, and their positions.

use serde_json::Value;
use splitbrain_core::node::{Nanos, Span};

const NANOS_PER_MILLI: f64 = 1e6;

/// What the values of an axis are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ValueKind {
    /// Plain numbers.
    Numbers,
    /// Times such as `150ms`. Their positions are in milliseconds.
    Times,
    /// Ranges of time such as `150ms..300ms`. They stand at their lower ends, or at their upper ends if only those all
    /// differ.
    Ranges,
    /// Shares such as `5%`. Their positions are in per cent.
    Percentages,
    /// Anything else. These values have no order, and stand at 0, 1, 2 and so on.
    Words,
}

/// Returns the type of some values, and the position of each.
pub fn positions(values: &[Value]) -> (ValueKind, Vec<f64>) {
    let of_all = |position: fn(&Value) -> Option<f64>| values.iter().map(position).collect::<Option<Vec<f64>>>();
    let are_distinct = |all: &Vec<f64>| all.iter().enumerate().all(|(place, at)| !all[..place].contains(at));

    if let Some(numbers) = of_all(number) {
        return (ValueKind::Numbers, numbers);
    }
    if let Some(times) = of_all(milliseconds) {
        return (ValueKind::Times, times);
    }
    let ends = [of_all(|value| Some(range_in_millis(value)?.0)), of_all(|value| Some(range_in_millis(value)?.1))];
    if let Some(ends) = ends.into_iter().flatten().find(are_distinct) {
        return (ValueKind::Ranges, ends);
    }
    if let Some(percentages) = of_all(per_cent) {
        return (ValueKind::Percentages, percentages);
    }
    (ValueKind::Words, (0..values.len()).map(|place| place as f64).collect())
}

/// Returns both ends of a range of time, or of a latency that is uniform or constant.
pub fn range_in_millis(value: &Value) -> Option<(f64, f64)> {
    let inner = value.get("uniform").or(value.get("constant")).unwrap_or(value);
    let Span { min, max } = serde_json::from_value(inner.clone()).ok()?;
    Some((min.0 as f64 / NANOS_PER_MILLI, max.0 as f64 / NANOS_PER_MILLI))
}

/// Reads a number, also in quotes.
fn number(value: &Value) -> Option<f64> {
    value.as_f64().or_else(|| value.as_str()?.parse::<serde_json::Number>().ok()?.as_f64())
}

fn milliseconds(value: &Value) -> Option<f64> {
    match value {
        Value::String(text) => Some(text.parse::<Nanos>().ok()?.0 as f64 / NANOS_PER_MILLI),
        other => other.as_f64(),
    }
}

/// Reads `"5%"` and 0.05 as 5.
pub(crate) fn per_cent(value: &Value) -> Option<f64> {
    match value {
        Value::String(text) => {
            text.strip_suffix('%')?.trim_end().parse().ok().filter(|number: &f64| number.is_finite())
        }
        // Without the rounding, 0.07 would become 7.000000000000001.
        other => Some((other.as_f64()? * 1e12).round() / 1e10),
    }
}

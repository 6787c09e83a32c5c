//! Numbers that only grow: `inc` returns the new value, and `read` the current one. A result is an integer, or a map
//! from keys to integers.
//!
//! No operation may return less than one that ended before its call. An increment must return more, and no two
//! increments may return the same value.

use super::report::{Operations, Report, expected, moments};
use super::workload::is_read;
use crate::history::{BadLine, Operation, Value};
use splitbrain_core::compact::Lookup;

pub(super) fn check(all: &Operations, report: &mut Report) -> Result<(), BadLine> {
    let mut highest: Lookup<Option<&Value>, (Option<i64>, usize)> = Lookup::new();
    let mut increments = Lookup::new();
    for (place, is_return) in moments(all) {
        let (index, operation) = all[place];
        for (key, value) in values(operation)? {
            let name = || key.map_or("the value".to_owned(), |key| format!("the value of {key}"));
            let shown = |value: Option<i64>| value.map_or(Value::Nil, Value::Int);
            let (high, by) = *highest.entry(key).or_insert((None, index));
            if is_return {
                highest.insert(key, if value > high { (value, index) } else { (high, by) });
                continue;
            }
            report.checked += 1;
            if value < high {
                let sentence = || format!("{} went back from {} to {}", name(), shown(high), shown(value));
                report.note("decrease", &[by, index], sentence);
            } else if !is_read(operation)
                && let Some(other) = increments.insert((key, value), index).or((value == high).then_some(by))
            {
                let sentence = || format!("an increment has left {} at {}", name(), shown(value));
                report.note("lost-increment", &[other, index], sentence);
            }
        }
    }
    Ok(())
}

/// A key, if there are several, and its value, unless it has none yet.
type Returned<'h> = (Option<&'h Value>, Option<i64>);

fn values(operation: &Operation) -> Result<Vec<Returned<'_>>, BadLine> {
    let pairs = match operation.result() {
        None => Vec::new(),
        Some(Value::Map(pairs)) => pairs.iter().map(|(key, value)| (Some(key), value)).collect(),
        Some(value) => vec![(None, value)],
    };
    let known = pairs.into_iter().filter(|(_, value)| is_read(operation) || **value != Value::Nil);
    known
        .map(|(key, value)| match value {
            Value::Int(_) | Value::Nil => Ok((key, value.int())),
            other => Err(expected(operation, other, "an integer, or a map from keys to integers")),
        })
        .collect()
}

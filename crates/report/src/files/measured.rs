//! Formats the measurements of single runs as CSV and JSON lines.

use crate::files::csv::Csv;
use serde_json::{Value, json};
use splitbrain_search::measured::Measured;

/// The columns of each run, after the scenario and its varied settings. Times are in nanoseconds.
const COLUMNS: [&str; 12] = [
    "seed",
    "verdict",
    "cause",
    "steps",
    "begun",
    "done",
    "median_latency_ns",
    "latency_99_ns",
    "unavailable_ns",
    "recovery_ns",
    "messages",
    "leader_changes",
];

fn cells(run: &Measured) -> [Value; COLUMNS.len()] {
    [
        json!(run.seed),
        json!(run.verdict),
        json!(run.cause),
        json!(run.steps),
        json!(run.begun),
        json!(run.done),
        json!(run.median_latency),
        json!(run.latency_99),
        json!(run.unavailable),
        json!(run.recovery),
        json!(run.messages),
        json!(run.leader_changes),
    ]
}

/// Returns the names of the columns as CSV. `set` contains the overrides that vary, as `path=value`.
pub fn csv_head(set: &[String]) -> String {
    let paths = set.iter().map(|change| change.split('=').next().unwrap_or_default());
    Csv::new(["scenario"].into_iter().chain(paths).chain(COLUMNS)).finish()
}

/// Formats a run as CSV. A missing value is an empty field.
pub fn csv_row(scenario: &str, set: &[String], run: &Measured) -> String {
    let values = set.iter().map(|change| change.split_once('=').map_or("", |(_, value)| value).to_owned());
    let text = |cell: Value| match cell {
        Value::Null => String::new(),
        Value::String(text) => text,
        other => other.to_string(),
    };
    Csv::new([scenario.to_owned()].into_iter().chain(values).chain(cells(run).map(text))).finish()
}

/// Formats a run as a line of JSON.
pub fn json_line(scenario: &str, set: &[String], run: &Measured) -> String {
    let mut line = json!({ "scenario": scenario });
    let varied = set.iter().filter_map(|change| change.split_once('=')).map(|(path, value)| {
        (path.to_owned(), serde_json::from_str(value).unwrap_or_else(|_| Value::String(value.to_owned())))
    });
    line["varied"] = Value::Object(varied.collect());
    for (name, value) in COLUMNS.into_iter().zip(cells(run)) {
        line[name] = value;
    }
    format!("{line}\n")
}

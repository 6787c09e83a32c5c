//! The text below a chart: what it shows, the verdicts, the set-up and the source.

use crate::chart::picture::{CLAIM, Colour, FAINT, LAW};
use crate::charted::of_law;
use crate::json::ENGINE;
use crate::table::{count, number};
use serde_json::{Value, json};
use splitbrain_experiment::{ChartKind, Expectation, Experiment, Finding, Measured, Sample, Statistic};

/// Returns the paragraphs with their colours. A chart of a single run has no `measured` samples.
pub fn caption(experiment: &Experiment, measured: Option<&Measured>, findings: &[Finding]) -> Vec<(String, Colour)> {
    let file = &experiment.file;
    let mut lines = vec![(file.about.clone(), LAW)];
    // For a law that agrees, the legend says enough.
    let differs = |finding: &&Finding| !finding.kept || finding.expectation == Expectation::Refuted;
    lines.extend(findings.iter().filter(differs).map(|finding| (of_law(finding), CLAIM)));
    let mut parts = set_up(experiment);
    parts.extend(file.x.iter().chain(&file.y).map(|axis| format!("varied: {}", axis.name)));
    parts.push(measured.map_or_else(|| format!("one run, seed {}", file.seeds.first), |all| sample(experiment, all)));
    lines.push((parts.join(" · "), FAINT));
    lines.push((format!("{} · {} · {ENGINE}", file.source, experiment.id), FAINT));
    lines
}

fn sample(experiment: &Experiment, measured: &Measured) -> String {
    let file = &experiment.file;
    let seeds = format!("{} ({})", count(u64::try_from(file.seeds.count()).unwrap_or(u64::MAX), "seed"), file.seeds);
    let statistic = match file.statistic {
        _ if !measured.samples.iter().flatten().any(|sample| matches!(sample, Sample::Amount(_))) => "",
        Statistic::Median => "median of ",
        Statistic::Mean => "mean of ",
    };
    let has_interval = !file.metric.finds_maximum() && file.chart != ChartKind::Heat;
    let interval = if has_interval { " · intervals and verdicts at 99.9 % confidence" } else { "" };
    match file.chart {
        ChartKind::Cumulative | ChartKind::Histogram => format!("{seeds} per series"),
        _ => format!("{statistic}{seeds} per point{interval}"),
    }
}

/// Describes the scenarios that ran. This comes from the points, so no author can forget a planted bug.
fn set_up(experiment: &Experiment) -> Vec<String> {
    let files: Vec<Value> = experiment.points.iter().map(|point| json!(point.ready.scenario().file)).collect();
    let values = |path: &str| {
        let mut found: Vec<String> = Vec::new();
        for text in files.iter().filter_map(|file| file.pointer(path)).map(words) {
            if !text.is_empty() && !found.contains(&text) {
                found.push(text);
            }
        }
        found
    };
    let sizes = || experiment.points.iter().map(|point| u64::from(experiment.nodes(point)));
    let (fewest, most) = (sizes().min().unwrap_or(0), sizes().max().unwrap_or(0));
    let from = if fewest < most { format!("{} to ", number(fewest)) } else { String::new() };
    let mut parts = vec![values("/protocol").join(", "), format!("{from}{}", count(most, "node"))];
    for key in ["latency", "loss"] {
        match values(&format!("/network/{key}")).as_slice() {
            [] => {}
            [only] if only.parse() == Ok(0.0) => {}
            [only] => parts.push(format!("{key} {only}")),
            _ => parts.push(format!("{key} varies")),
        }
    }
    parts.extend(values("/network/overrides").first().map(|_| "some links have their own settings".to_owned()));
    parts.extend(values("/config/bugs").iter().map(|bugs| format!("planted bug: {bugs}")));
    parts
}

/// Writes a setting without quotes and braces: `uniform 1ms to 10ms`.
fn words(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.clone(),
        Value::Array(all) => {
            let all: Vec<String> = all.iter().map(words).collect();
            all.join(if all.len() == 2 && all[0].starts_with(char::is_numeric) { " to " } else { ", " })
        }
        Value::Object(all) => {
            all.iter().map(|(key, one)| format!("{key} {}", words(one))).collect::<Vec<_>>().join(", ")
        }
        Value::Bool(_) | Value::Number(_) => value.to_string(),
    }
}

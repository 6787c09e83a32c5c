//! The text below a chart: what it shows, the verdicts, the set-up and the source.

use crate::chart::picture::{CLAIM, Colour, FAINT, LAW};
use crate::chart::scale::percent;
use crate::charted::{Results, of_control, of_law};
use crate::json::ENGINE;
use crate::table::{count, number};
use serde_json::{Value, json};
use splitbrain_core::node::Chance;
use splitbrain_core::spec::story::some_of;
use splitbrain_engine::faults::declared::Kind;
use splitbrain_experiment::{
    ChartKind, Expectation, Experiment, Measured, Metric, Point, Sample, Statistic, are_equal, estimate, is_lower_bound,
};
use splitbrain_scenario::ScenarioFile;
use std::collections::BTreeSet;

/// Returns the paragraphs with their colours. A chart of a single run has no `measured` samples.
pub fn caption(experiment: &Experiment, measured: Option<&Measured>, results: &Results) -> Vec<(String, Colour)> {
    let file = &experiment.file;
    let mut lines = vec![(file.about.clone(), LAW)];
    lines.extend(results.vacuous.iter().map(|reason| (format!("THIS SHOWS NOTHING. {reason}."), CLAIM)));
    lines.extend(meaning_of_availability(experiment).map(|meaning| (meaning, LAW)));
    // A chart with controls has an author, who has explained it.
    if file.controls.is_empty() {
        lines.extend(experiment.plots().filter_map(|plot| plot.file.metric.definition()).map(|text| (text, LAW)));
    }
    for finding in &results.findings {
        // For a law that agrees, the legend says enough. A distribution has no laws in its legend.
        if !finding.kept || finding.expectation == Expectation::Refuted {
            lines.push((of_law(finding), CLAIM));
        } else if let (None, Expectation::Within(share)) = (&file.x, finding.expectation) {
            lines.push((format!("{}: agrees within {}", finding.law, percent(share)), LAW));
        }
    }
    lines.extend(file.tolerances.iter().map(|(law, why)| (format!("Tolerance of “{law}”: {why}"), FAINT)));
    for control in &results.controls {
        lines.push((format!("Control, {}", of_control(control)), if control.changed { FAINT } else { CLAIM }));
    }
    lines.extend(results.caveats.iter().map(|caveat| (format!("Note: {caveat}."), LAW)));

    let mut parts = set_up(experiment);
    parts.extend((file.from.0 > 0).then(|| format!("measured from {} on", file.from)));
    match measured {
        Some(measured) => parts.extend(sample(experiment, measured, results)),
        None => parts.push(format!("one run, seed {}", file.seeds.first)),
    }
    lines.push((parts.join(" · "), FAINT));
    lines.push((format!("{} · {} · {ENGINE}", file.source, experiment.id), FAINT));
    lines
}

/// Describes the seeds, how their samples are combined, and how certain the result is.
fn sample(experiment: &Experiment, measured: &Measured, results: &Results) -> Vec<String> {
    let file = &experiment.file;
    let seeds = format!("{} ({})", count(u64::try_from(file.seeds.count()).unwrap_or(u64::MAX), "seed"), file.seeds);
    if matches!(file.chart, ChartKind::Cumulative | ChartKind::Histogram) {
        return vec![format!("{seeds} per series")];
    }

    let (mut statistics, mut has_interval, mut has_arrow) = (Vec::new(), false, false);
    for (plot, measured) in experiment.plots().zip(measured.plots()) {
        let statistic = plot.file.statistic();
        let is_amount = |sample: &Sample| matches!(sample, Sample::Amount(_) | Sample::AtLeast(_));
        statistics.push(match statistic {
            _ if !measured.samples.iter().flatten().any(is_amount) => "total",
            Statistic::Median => "median",
            Statistic::Mean => "mean",
            Statistic::Max => "worst",
        });
        for samples in &measured.samples {
            has_interval |= !are_equal(samples) && estimate(samples, statistic).is_some_and(|found| found.sure);
            has_arrow |= is_lower_bound(samples, statistic);
        }
    }

    let mut parts = vec![match statistics[0] {
        first if statistics.iter().any(|other| *other != first) => {
            format!("{seeds} per point; from the top: {}", statistics.join(", "))
        }
        "total" => format!("{seeds} per point"),
        first => format!("{first} of {seeds} per point"),
    }];
    if has_interval && !file.metric.finds_maximum() && file.chart != ChartKind::Heat {
        parts.push("intervals at 99.9 % confidence".to_owned());
    }
    parts.extend(has_arrow.then(|| "an arrow marks a lower bound".to_owned()));
    if let Some(most) = results.bounds.iter().filter(|bound| bound.runs > 1).map(|bound| bound.most).reduce(f64::max) {
        parts.push(format!(
            "where all runs were equal, up to {} of other runs may differ (95 % confidence)",
            percent(most)
        ));
    }
    parts
}

/// Describes the scenarios that ran. This comes from the points, so no author can forget a fault or a planted bug.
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
    if let Some(sizes) = sizes_by_series(experiment).filter(|_| fewest < most && experiment.file.controls.is_empty()) {
        parts[1] = sizes;
    }
    match values("/network/latency").as_slice() {
        [only] => parts.push(format!("latency {only}")),
        _ => parts.push("latency varies".to_owned()),
    }
    let scenarios: Vec<&ScenarioFile> = experiment.points.iter().map(|point| &point.ready.scenario().file).collect();
    parts.extend(losses(&scenarios));
    let mut overrides = scenarios.iter().flat_map(|file| &file.network.overrides);
    if overrides.any(|links| links.network.changes() != ["loss"]) {
        parts.push("some links have their own settings".to_owned());
    }
    if experiment.file.controls.is_empty() {
        let mix = values("/workload/mix");
        let mix = if mix.is_empty() { "all operations alike".to_owned() } else { some_of(mix) };
        let (clients, timeout) = (some_of(values("/workload/clients")), some_of(values("/workload/timeout")));
        // Probes replace the clients.
        let is_probed = experiment.plots().all(|plot| matches!(plot.file.metric, Metric::Availability { .. }))
            && experiment.points.iter().all(|point| point.ready.takes_open_load());
        parts.extend((!is_probed).then(|| format!("clients: {clients}, with a timeout of {timeout}")));
        parts.push(format!("workload.keys: {} · mix: {mix}", some_of(values("/workload/keys"))));
    }
    let faults = faults(experiment);
    parts.push(if faults.is_empty() { "no faults".to_owned() } else { format!("faults: {}", faults.join(", ")) });
    parts.extend(values("/config/bugs").iter().map(|bugs| format!("planted bug: {bugs}")));
    parts
}

/// Names each fault of the points once.
fn faults(experiment: &Experiment) -> Vec<String> {
    let mut names = Vec::new();
    for point in &experiment.points {
        let faults = &point.ready.scenario().file.faults;
        let declared = faults.len().saturating_sub(point.random_crashes());
        for (index, fault) in faults.iter().enumerate() {
            let name = if !experiment.file.controls.is_empty() {
                // A chart with controls has an author, who has said whom the faults hit.
                fault.kind.word().to_owned()
            } else if index < declared {
                fault.headline()
            } else {
                "crash random".to_owned()
            };
            names.extend((!names.contains(&name)).then_some(name));
        }
    }
    names
}

/// Lists the number of nodes of each series, unless it changes along the axis.
fn sizes_by_series(experiment: &Experiment) -> Option<String> {
    let size = |points: &[Point]| {
        let (name, nodes) = (&experiment.file.series[points[0].series].name, experiment.nodes(&points[0]));
        points
            .iter()
            .all(|point| experiment.nodes(point) == nodes)
            .then(|| format!("{name}: {}", count(nodes.into(), "node")))
    };
    experiment.by_series().map(size).collect::<Option<Vec<_>>>().map(some_of)
}

/// Says which links lose messages, and how many.
pub(super) fn losses(scenarios: &[&ScenarioFile]) -> Vec<String> {
    let (mut everywhere, mut between_nodes, mut on_some) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for file in scenarios {
        everywhere.insert(file.network.loss);
        for links in &file.network.overrides {
            let are_all = links.between.iter().flatten().chain(&links.from).chain(&links.to).all(|side| side == "all");
            if are_all { &mut between_nodes } else { &mut on_some }.extend(links.network.loss);
        }
        for fault in &file.faults {
            if let Kind::Degrade(degrade) = &fault.kind {
                if degrade.shape.is_none() { &mut between_nodes } else { &mut on_some }.extend(degrade.network.loss);
            }
        }
    }

    let spares_clients = everywhere.iter().all(Chance::is_never);
    let kinds = [
        (everywhere, "on all links, including those of clients"),
        (between_nodes, if spares_clients { "between nodes, none on the links of clients" } else { "between nodes" }),
        (on_some, "on some links between nodes"),
    ];
    let part = |(losses, links): (BTreeSet<Chance>, &str)| {
        let highest = losses.last().filter(|loss| !loss.is_never())?;
        Some(format!("loss {}{} {links}", if losses.len() > 1 { "up to " } else { "" }, json!(highest)))
    };
    kinds.into_iter().filter_map(part).collect()
}

/// Says who has measured the availability, if a plot shows it.
fn meaning_of_availability(experiment: &Experiment) -> Option<String> {
    experiment.load_in_words()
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

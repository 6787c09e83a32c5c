//! English names for paths, series and charts, for experiments that give none.

use crate::Metric;
use crate::file::{ChartKind, Series};
use crate::load::Experiment;
use crate::short::text_of_value;
use crate::values::{per_cent, range_in_millis};
use serde_json::{Map, Value};
use splitbrain_core::text::sheet::listed;
use splitbrain_scenario::{Sentence, full_path};

/// The paths whose keys alone would not say what they are.
const NAMES: [(&str, &str); 18] = [
    ("workload.rate", "requests per second"),
    ("loss", "loss between nodes"),
    ("network.loss", "loss on all links"),
    ("nodes", "number of nodes"),
    ("crashed", "number of crashed nodes"),
    ("down", "probability that a node is down"),
    ("run.for", "length of the run"),
    ("disk.sync", "time to sync a disk"),
    ("workload.clients", "number of clients"),
    ("workload.keys", "number of keys"),
    ("workload.operations", "number of operations"),
    ("workload.think", "think time of clients"),
    ("workload.timeout", "timeout of clients"),
    ("workload.deadline", "deadline of clients"),
    ("workload.backoff", "back-off of clients"),
    ("config.heartbeat", "heartbeat interval"),
    ("config.virtual_nodes", "number of virtual nodes"),
    ("config.bugs", "planted bugs"),
];
/// The verbs of faults that are nouns too.
const NOUNS: [&str; 8] = ["crash", "pause", "partition", "restart", "cut", "loss", "delay", "disk-stall"];
/// The largest number of series that a title names.
const SERIES_IN_TITLE: usize = 3;

/// Returns a noun phrase for a path in a scenario: `faults[0].crash.for` is the duration of the crash.
pub(crate) fn name_of_path(path: &str, scenario: &Map<String, Value>) -> String {
    let path = full_path(path);
    if let Some((_, name)) = NAMES.iter().find(|(known, _)| *known == path) {
        return (*name).to_owned();
    }

    // `latency.constant` is simply the latency.
    let is_key = |part: &&str| !["", "constant"].contains(part) && part.parse::<usize>().is_err();
    let mut keys: Vec<&str> = path.split(['.', '[', ']']).filter(is_key).collect();
    // The path into a sentence need not repeat its verb.
    if let Some(verb) = verb_of_fault(&path, scenario).filter(|verb| keys.get(1) != Some(verb)) {
        keys.splice(1..1, (keys.len() == 2).then_some(verb));
    }
    let the = |fault: &str| if NOUNS.contains(&fault) { format!("the {fault}") } else { format!("the {fault} fault") };
    let name = match keys[..] {
        ["faults", fault] => fault.to_owned(),
        ["faults", fault, "for"] => format!("duration of {}", the(fault)),
        ["faults", fault, "at"] => format!("start of {}", the(fault)),
        ["faults", fault, "every"] => format!("time between {fault} faults"),
        ["faults", fault, "seeds"] => format!("probability of {}", the(fault)),
        ["faults", fault, "shape", "isolate"] => format!("target of {}", the(fault)),
        ["config", "r"] | ["r"] => "read quorum".to_owned(),
        ["config", "w"] | ["w"] => "write quorum".to_owned(),
        ["config", "n"] | ["n"] => "number of replicas".to_owned(),
        ["participants"] => "number of participants".to_owned(),
        ["faults", "slow", "takes"] => "time of a slow step".to_owned(),
        ["faults", "disk-slow", "sync"] => "time of a slow sync".to_owned(),
        ["faults", fault, ref inner @ ..] if !inner.is_empty() => format!("{} of {}", inner.join(" "), the(fault)),
        ["network", "overrides", _, "network", ref inner @ ..]
        | ["network", "overrides", "network", ref inner @ ..] => {
            format!("{} of some links", inner.join(" "))
        }
        ["workload", "mix", operation] => format!("weight of {operation} operations"),
        ["config" | "workload", ref inner @ ..] if !inner.is_empty() => inner.join(" "),
        _ => keys.join(" "),
    };
    name.replace('_', " ")
}

/// Returns the verb of the fault into which a path leads.
fn verb_of_fault(path: &str, scenario: &Map<String, Value>) -> Option<&'static str> {
    let index: usize =
        path.strip_prefix("faults")?.split(['.', '[', ']']).find(|part| !part.is_empty())?.parse().ok()?;
    Sentence::verbs().into_iter().find(|verb| match scenario.get("faults").and_then(|faults| faults.get(index)) {
        Some(Value::String(sentence)) => sentence.split_whitespace().next() == Some(verb),
        other => other.is_some_and(|fault| fault.get(verb).is_some()),
    })
}

/// Returns the part of a series' name that stands for one of its settings.
pub fn setting(path: &str, value: &Value) -> String {
    format!("{path}={}", text_of_value(value))
}

/// Returns the name of each series, with its settings in words. The CSV keeps the paths.
pub fn labels_of_series(experiment: &Experiment) -> Vec<String> {
    let label = |series: &Series| {
        let mut label = series.name.clone();
        for (path, value) in &series.set {
            if series.name.contains(&setting(path, value)) {
                label = label.replace(&setting(path, value), &setting_in_words(experiment, path, value));
            }
        }
        label
    };
    experiment.file.series.iter().map(label).collect()
}

fn setting_in_words(experiment: &Experiment, path: &str, value: &Value) -> String {
    if path == "protocol" {
        return text_of_value(value);
    }
    let text = match (per_cent(value), range_in_millis(value)) {
        (Some(per_cent), _) if experiment.has_share_at(path) => format!("{per_cent} %"),
        (None, Some((low, high))) if low < high => format!("{low}–{high} ms"),
        _ => text_of_value(value),
    };
    format!("{}: {text}", name_of_path(path, &experiment.file.scenario).trim_start_matches("number of "))
}

/// Returns the title of a chart. It is a noun phrase, because no one question suits the names of all metrics.
pub(crate) fn title(experiment: &Experiment) -> String {
    let file = &experiment.file;
    let measured = listed(experiment.plots().map(name_of_measured).collect());
    let axes = [&file.x, &file.y].into_iter().flatten();
    let varied: Vec<String> = axes.map(|axis| axis.name.clone()).filter(|name| !name.is_empty()).collect();
    let series = labels_of_series(experiment);

    let title = match file.chart {
        ChartKind::Timeline => format!("requests and faults in one run of {}", listed(series)),
        ChartKind::Cumulative | ChartKind::Histogram => format!("distribution of {measured}"),
        _ if !varied.is_empty() => format!("{measured} by {}", listed(varied)),
        _ if series.len() <= SERIES_IN_TITLE => format!("{measured} in {}", listed(series)),
        _ => format!("{measured} by scenario"),
    };
    let mut letters = title.chars();
    letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
}

fn name_of_measured(plot: &Experiment) -> String {
    match (&plot.file.measured, &plot.file.metric) {
        (Some(name), _) => name.clone(),
        _ if plot.file.shows_each_latency() => "latency".to_owned(),
        (None, Metric::Latency { percentile: 50 }) => "median latency".to_owned(),
        (None, Metric::Latency { percentile }) => format!("p{percentile} latency"),
        (None, metric) => metric.title(),
    }
}

//! Describes how a chart was measured: in the subtitle of its picture, and in phrases for its metadata.

use crate::text::experiment::amounts::percent;
use crate::text::experiment::dot::Plot;
use crate::text::experiment::population::Population;
use crate::text::table::{count, number};
use serde_json::{Value, json};
use splitbrain_core::node::Chance;
use splitbrain_core::spec::story::some_of;
use splitbrain_engine::faults::declared::{Fault, Kind};
use splitbrain_experiment::{
    ChartKind, Experiment, LoadInWords, Metric, Point, Sample, Statistic, interval_of_share, setting,
};
use splitbrain_scenario::ScenarioFile;
use std::collections::BTreeSet;

/// Says what has run: the protocol, the nodes, the faults, the deadline and the transport.
pub fn subtitle(experiment: &Experiment) -> String {
    let points = || experiment.points.iter();
    let scenarios = Vec::from_iter(points().map(|point| &point.ready.scenario().file));
    let sizes = points().map(|point| (point.ready.scenario().file.protocol.as_str(), experiment.nodes(point)));
    let mut phrases = vec![clusters(sizes)];
    phrases.extend(settings(experiment, "/config/bugs").iter().map(|bugs| format!("planted bug: {bugs}")));

    let faults = [declared_faults(experiment), losses(&scenarios), noise(experiment)].concat();
    phrases.extend(if faults.is_empty() { vec!["no faults".to_owned()] } else { faults });
    let waits = |plot: &&Experiment| plot.file.metric.is_about_clients();
    phrases.extend(deadlines(
        experiment.plots().filter(waits).flat_map(|it| &it.points).map(|it| &it.ready.scenario().file),
    ));
    phrases.push(transport_of(points().map(has_tcp)).to_owned());
    phrases.join(" · ")
}

/// Names the protocols and the sizes of some clusters: `raft, 3 to 5 nodes`.
pub fn clusters<'a>(all: impl Iterator<Item = (&'a str, u32)>) -> String {
    let (protocols, sizes): (BTreeSet<&str>, BTreeSet<u32>) = all.unzip();
    let (fewest, most) = (sizes.first().copied().unwrap_or(0), sizes.last().copied().unwrap_or(0));
    let from = if fewest < most { format!("{} to ", number(fewest.into())) } else { String::new() };
    format!("{}, {from}{}", some_of(protocols), count(most.into(), "node"))
}

/// Says how long the clients of some scenarios wait.
pub fn deadlines<'a>(scenarios: impl Iterator<Item = &'a ScenarioFile>) -> Option<String> {
    let all = BTreeSet::from_iter(scenarios.map(|file| file.workload.deadline));
    let (least, most) = all.first().zip(all.last())?;
    Some(if least == most { format!("deadline {least}") } else { format!("deadline {least} to {most}") })
}

/// Names the transport of some scenarios.
pub fn transport_of(have_tcp: impl Iterator<Item = bool>) -> &'static str {
    match Vec::from_iter(BTreeSet::from_iter(have_tcp))[..] {
        [true] => "over TCP",
        [false, true] => "with and without TCP",
        _ => "no TCP",
    }
}

fn has_tcp(point: &Point) -> bool {
    point.ready.scenario().file.has_tcp(point.ready.kind())
}

/// Returns the phrases, with the most important first. A chart of a single run has no `plots`.
pub fn phrases(experiment: &Experiment, plots: &[Plot<'_>]) -> Vec<String> {
    let LoadInWords { loads: mut phrases, mut timeouts, operations } = experiment.load_in_words();
    phrases.extend(settings(experiment, "/config/bugs").iter().map(|bugs| format!("planted bug: {bugs}")));
    phrases.extend(disturbances(experiment));
    phrases.extend(operations);

    // Retries can decide a comparison of protocols.
    if experiment.points.iter().any(|point| !point.ready.repeats_requests()) {
        phrases.append(&mut timeouts);
    }
    let mut set_up = set_up(experiment).into_iter();
    phrases.extend(set_up.next());
    phrases.extend(configuration(experiment));
    phrases.extend(sample(experiment, plots));
    phrases.extend(timeouts);
    phrases.extend(set_up);
    phrases
}

/// Describes the seeds, how their samples are combined, and how certain the result is.
fn sample(experiment: &Experiment, plots: &[Plot<'_>]) -> Vec<String> {
    let file = &experiment.file;
    let seeds = format!("{} ({})", count(u64::try_from(file.seeds.count()).unwrap_or(u64::MAX), "seed"), file.seeds);
    if plots.is_empty() {
        return vec![format!("one run, seed {}", file.seeds.first)];
    }
    if matches!(file.chart, ChartKind::Cumulative | ChartKind::Histogram) {
        let has_band = |(_, population): &(usize, Population)| {
            population.interval(population.percentile(50).unwrap_or(0.0)).is_some()
        };
        let has_bands = file.chart == ChartKind::Cumulative && Population::all(&plots[0]).iter().any(has_band);
        return [seeds].into_iter().chain(has_bands.then(|| "99.9 % intervals".to_owned())).collect();
    }

    let statistics: Vec<&str> = plots.iter().map(statistic).collect();
    let mut phrases = vec![match statistics[0] {
        first if statistics.iter().any(|other| *other != first) => {
            format!("{seeds}; from the top: {}", statistics.join(", "))
        }
        TOTAL => seeds,
        WORST => {
            let (_, worse) = interval_of_share(0, file.seeds.count() as usize);
            format!("{WORST} of {seeds}: up to {} of runs are worse", percent(worse))
        }
        first => format!("{first} of {seeds}"),
    }];

    let dots = || plots.iter().flat_map(|plot| &plot.shown).filter_map(|shown| shown.dot);
    if file.chart != ChartKind::Heat && !file.metric.finds_maximum() {
        phrases.extend(dots().any(|dot| dot.interval.is_some()).then(|| "99.9 % intervals".to_owned()));
        phrases.extend(dots().any(|dot| dot.is_lower_bound).then(|| "an arrow marks a lower bound".to_owned()));
    } else if plots.iter().any(|plot| plot.shown.iter().any(|shown| plot.wide_interval(shown).is_some())) {
        phrases.push("wide 99.9 % intervals in brackets".to_owned());
    }
    phrases
}

/// How the runs are combined if their samples are shares or ratios.
const TOTAL: &str = "total";
const WORST: &str = "worst";

pub(super) fn statistic(plot: &Plot<'_>) -> &'static str {
    let is_amount = |sample: &Sample| matches!(sample, Sample::Amount(_) | Sample::AtLeast(_));
    match plot.experiment.file.statistic() {
        _ if plot.measured.latencies.iter().any(|runs| !runs.is_empty()) => "all requests",
        _ if !plot.measured.samples.iter().flatten().any(is_amount) => TOTAL,
        Statistic::Median => "median",
        Statistic::Mean => "mean",
        Statistic::Max => WORST,
    }
}

/// Returns each value that the scenarios have at a JSON pointer, in words.
fn settings(experiment: &Experiment, pointer: &str) -> Vec<String> {
    let mut found: Vec<String> = Vec::new();
    for point in &experiment.points {
        let text = json!(point.ready.scenario().file).pointer(pointer).map(words).unwrap_or_default();
        if !text.is_empty() && !found.contains(&text) {
            found.push(text);
        }
    }
    found
}

/// Lists the short settings of the protocol that all points share. A chart with controls has an author for that.
fn configuration(experiment: &Experiment) -> Option<String> {
    const LETTERS_MAX: usize = 40;

    let configs = || experiment.points.iter().map(|point| &point.ready.scenario().file.config);
    let is_shared =
        |(key, value): &(&String, &Value)| *key != "bugs" && configs().all(|all| all.get(*key) == Some(value));
    let shared = configs().next()?.iter().filter(is_shared).map(|(key, value)| format!("{key}: {}", words(value)));
    let short: Vec<String> = shared.filter(|setting| setting.len() <= LETTERS_MAX).collect();
    (!short.is_empty() && experiment.file.controls.is_empty()).then(|| short.join(", "))
}

/// This comes from the points, so no author can forget a fault.
fn declared_faults(experiment: &Experiment) -> Vec<String> {
    // The times of many faults would fill the subtitle.
    const LETTERS_MAX: usize = 80;
    let with_times = Some(faults(experiment, true)).filter(|sets| sets.concat().len() <= LETTERS_MAX);

    match with_times.unwrap_or_else(|| faults(experiment, false)).as_slice() {
        [] => Vec::new(),
        few @ ([_] | [_, _] | [_, _, _]) => vec![format!("faults: {}", few.join("; or ").replace(" for forever", ""))],
        [first, ..] => vec![format!("faults vary, such as {first}")],
    }
}

/// Says what else the network does to messages.
fn noise(experiment: &Experiment) -> Vec<String> {
    of_network(experiment, &["corruption", "duplication", "straggle", "replay"])
}

fn of_network(experiment: &Experiment, keys: &[&str]) -> Vec<String> {
    let phrase = |key: &&str| match settings(experiment, &format!("/network/{key}")).as_slice() {
        [] => None,
        [only] if only.parse() == Ok(0.0) => None,
        [only] => Some(format!("{key} {only}")),
        _ => Some(format!("{key} varies")),
    };
    keys.iter().filter_map(phrase).collect()
}

/// Says what goes wrong in the runs.
fn disturbances(experiment: &Experiment) -> Vec<String> {
    let scenarios: Vec<&ScenarioFile> = experiment.points.iter().map(|point| &point.ready.scenario().file).collect();
    let mut parts = [declared_faults(experiment), losses(&scenarios)].concat();
    let series = experiment.points.iter().map(|point| (&*experiment.file.series[point.series].name, has_tcp(point)));
    if !losses(&scenarios).is_empty() || experiment.points.iter().any(has_tcp) {
        parts.push(transport(&Vec::from_iter(series)));
    }
    parts.extend(noise(experiment));
    parts.extend(of_network(experiment, &["bandwidth", "processing"]));

    if let [sync] = settings(experiment, "/disk/sync").as_slice()
        && !scenarios[0].disk.sync.is_instant()
    {
        parts.push(format!("disk sync {sync}"));
    }

    let has_throughput = experiment.plots().any(|plot| plot.file.metric == Metric::Throughput {});
    let is_free = |file: &&ScenarioFile| file.network.processing.is_none() && file.network.bandwidth.is_none();
    if has_throughput && scenarios.iter().all(is_free) {
        parts.push("a message costs a node no time: see `network.processing`".to_owned());
    }

    let mut overrides = scenarios.iter().flat_map(|file| &file.network.overrides);
    if overrides.any(|links| links.network.changes() != ["loss"]) {
        parts.push("some links have their own settings".to_owned());
    }
    parts
}

/// Describes the clusters that ran, beginning with their protocols.
fn set_up(experiment: &Experiment) -> Vec<String> {
    let values = |pointer: &str| settings(experiment, pointer);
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
    let mixes = mixes(experiment);
    parts.extend((!mixes.is_empty()).then(|| format!("mix of operations: {}", mixes.join(" or "))));
    parts
}

/// Names each mix of the points once. The weights are left out if they are equal.
fn mixes(experiment: &Experiment) -> Vec<String> {
    const MIXES_MAX: usize = 4;

    let mut found = Vec::new();
    for point in &experiment.points {
        let workload = &point.ready.scenario().file.workload;
        let names: Vec<String> = match workload.mix.values().next() {
            None if workload.rate.is_some() => {
                point.ready.probing_operations().iter().map(|name| name.to_string()).collect()
            }
            None => continue,
            Some(first) if workload.mix.values().all(|weight| weight == first) => {
                workload.mix.keys().cloned().collect()
            }
            Some(_) => workload.mix.iter().map(|(name, weight)| format!("{name} {weight}")).collect(),
        };
        let mix = names.join(", ");
        found.extend((!mix.is_empty() && !found.contains(&mix)).then_some(mix));
    }
    if found.len() > MIXES_MAX { vec!["varies".to_owned()] } else { found }
}

/// Names each set of faults once, unless it is part of another one.
fn faults(experiment: &Experiment, with_times: bool) -> Vec<String> {
    let mut sets: Vec<Vec<String>> = Vec::new();
    let most = experiment.points.iter().map(|point| point.ready.scenario().file.faults.len()).max().unwrap_or(0);
    let times: Vec<String> = (0..most).map(|index| fixed_times(experiment, index)).collect();
    let have_one_period: Vec<bool> = (0..most).map(|index| common_time(experiment, index, "every").is_some()).collect();
    let common: Vec<Option<String>> = (0..most).map(|index| common_sentence(experiment, index)).collect();
    for point in &experiment.points {
        let mut names = Vec::new();
        let faults = &point.ready.scenario().file.faults;
        let declared = faults.len().saturating_sub(point.random_crashes());
        for (index, fault) in faults.iter().enumerate() {
            let words = common[index].clone().unwrap_or_else(|| headline(fault));
            let name = if !experiment.file.controls.is_empty() {
                // A chart with controls has an author, who has said whom the faults hit.
                fault.kind.word().to_owned()
            } else if index < declared && fault.timing.seeds.is_some() {
                format!("{} in some runs", words)
            } else if index < declared && with_times && have_one_period[index] {
                words + &times[index]
            } else if index < declared && (fault.timing.every.is_some() || fault.timing.whenever.is_some()) {
                format!("{} repeatedly{}", words, if with_times { &times[index] } else { "" })
            } else if index < declared {
                words + if with_times { &times[index] } else { "" }
            } else {
                format!("crash random nodes at {}", experiment.file.from)
            };
            names.extend((!names.contains(&name)).then_some(name));
        }

        if !names.is_empty() && !sets.iter().any(|set| names.iter().all(|name| set.contains(name))) {
            sets.retain(|set| !set.iter().all(|name| names.contains(name)));
            sets.push(names);
        }
    }
    sets.into_iter().map(some_of).collect()
}

/// Returns the words of a fault as a scenario has them, unless the chart varies them.
fn common_sentence(experiment: &Experiment, index: usize) -> Option<String> {
    let faults = experiment.points.iter().filter_map(|point| point.ready.scenario().file.faults.get(index));
    let mut sentences = faults.map(Fault::sentence_without_times);
    let first = sentences.next()?;
    sentences.all(|other| other == first).then_some(first)?
}

fn headline(fault: &Fault) -> String {
    match &fault.kind {
        Kind::Degrade(degrade) if !degrade.messages.is_empty() => {
            format!("{} of only {}", fault.headline(), degrade.messages.join(", "))
        }
        _ => fault.headline(),
    }
}

/// Says when a fault begins and how long it lasts, as far as all points agree.
fn fixed_times(experiment: &Experiment, index: usize) -> String {
    ["at", "when", "every", "for"].into_iter().filter_map(|key| common_time(experiment, index, key)).collect()
}

fn common_time(experiment: &Experiment, index: usize, key: &str) -> Option<String> {
    let value = |point: &Point| {
        json!(point.ready.scenario().file.faults.get(index)).as_object()?.values().next()?.get(key).map(words)
    };
    let first = value(experiment.points.first()?)?;
    experiment.points.iter().all(|point| value(point).as_ref() == Some(&first)).then(|| format!(" {key} {first}"))
}

/// Lists the number of nodes of each series, unless it changes along the axis or the legend has it.
fn sizes_by_series(experiment: &Experiment) -> Option<String> {
    let size = |points: &[Point]| {
        let (name, nodes) = (&experiment.file.series[points[0].series].name, experiment.nodes(&points[0]));
        let is_in_legend = name.contains(&setting("nodes", &json!(nodes)));
        (!is_in_legend && points.iter().all(|point| experiment.nodes(point) == nodes))
            .then(|| format!("{name}: {}", count(nodes.into(), "node")))
    };
    experiment.by_series().map(size).collect::<Option<Vec<_>>>().map(some_of)
}

/// Says what a loss hits in some scenarios.
pub fn transport(have_tcp: &[(&str, bool)]) -> String {
    let names = |wanted| BTreeSet::from_iter(have_tcp.iter().filter(|(_, has)| *has == wanted).map(|(name, _)| *name));
    let (with, without) = (names(true), names(false));
    if with.is_empty() {
        return "no TCP, so loss hits whole messages".to_owned();
    }
    if without.is_empty() {
        return "over TCP, so loss hits packets".to_owned();
    }

    // A series or a point that varies the transport has it in its name.
    let both = "loss hits packets under TCP, and otherwise whole messages";
    if !with.is_disjoint(&without) || with.iter().all(|name| name.to_lowercase().contains("tcp")) {
        return both.to_owned();
    }
    format!("TCP only for {}; {both}", Vec::from_iter(with).join(" and "))
}

/// Says which links lose messages, and how many.
pub fn losses(scenarios: &[&ScenarioFile]) -> Vec<String> {
    let (mut everywhere, mut between_nodes, mut on_some) = (BTreeSet::new(), BTreeSet::new(), BTreeSet::new());
    for file in scenarios {
        everywhere.insert(file.network.loss);
        for links in &file.network.overrides {
            let are_all = links.between.iter().flatten().chain(&links.from).chain(&links.to).all(|side| side == "all");
            if are_all { &mut between_nodes } else { &mut on_some }.extend(links.network.loss);
        }
        for fault in &file.faults {
            if let Kind::Degrade(degrade) = &fault.kind
                && degrade.messages.is_empty()
            {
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
        let highest = percent(json!(highest).as_f64()?);
        Some(format!("loss {}{highest} {links}", if losses.len() > 1 { "up to " } else { "" }))
    };
    kinds.into_iter().filter_map(part).collect()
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
        Value::Object(all) if all.contains_key("histogram") => "from a histogram".to_owned(),
        Value::Object(all) => {
            all.iter().map(|(key, one)| format!("{key} {}", words(one))).collect::<Vec<_>>().join(", ")
        }
        Value::Bool(_) | Value::Number(_) => value.to_string(),
    }
}

//! Describes the load of a chart for its caption.

use crate::Metric;
use crate::load::Experiment;
use splitbrain_core::node::Nanos;
use splitbrain_core::text::sheet::listed;
use splitbrain_engine::config::WorkloadConfig;
use std::collections::BTreeSet;

/// Phrases, each of which fits into a line of a caption.
#[derive(Debug, Default)]
pub struct LoadInWords {
    /// The clients of the plots, the times that they measure, and what they have added.
    pub loads: Vec<String>,
    /// When the clients of an open load try another node.
    pub timeouts: Vec<String>,
    /// What the clients do, if they have the plain workload of their protocol.
    pub operations: Vec<String>,
}

impl Experiment {
    /// Returns whether two plots have the same scenarios, so that their runs serve both.
    pub fn shares_runs_with(&self, other: &Experiment) -> bool {
        self.points.iter().map(|point| &point.text).eq(other.points.iter().map(|point| &point.text))
    }

    /// Says under which load the chart is measured, and over which time if it has figures about clients.
    pub fn load_in_words(&self) -> LoadInWords {
        let mut groups: Vec<Vec<&Experiment>> = Vec::new();
        for plot in self.plots() {
            match groups.iter_mut().find(|group| group[0].shares_runs_with(plot)) {
                Some(group) => group.push(plot),
                None => groups.push(vec![plot]),
            }
        }

        let mut words = LoadInWords::default();
        for plots in &groups {
            let titles = listed(
                plots
                    .iter()
                    .map(|plot| plot.file.measured.clone().unwrap_or_else(|| plot.file.metric.title()))
                    .collect(),
            );
            let Described { load, timeout } = describe(plots);
            words.loads.push(if groups.len() > 1 { format!("{titles}: {load}") } else { load });

            let additions = &plots[0].additions;
            words
                .loads
                .extend((!additions.is_empty()).then(|| format!("added for this measure: {}", additions.join(", "))));
            words.timeouts.extend(timeout.filter(|timeout| !words.timeouts.contains(timeout)));
        }

        let plain =
            self.plots().flat_map(|plot| &plot.points).filter(|point| point.ready.scenario().has_plain_workload());
        let abouts = BTreeSet::from_iter(plain.filter_map(|point| Some(point.ready.harness().plain_workload?.about)));
        words.operations = abouts.into_iter().map(str::to_owned).collect();
        words
    }
}

struct Described {
    load: String,
    timeout: Option<String>,
}

/// Describes the load of plots that share their runs.
fn describe(plots: &[&Experiment]) -> Described {
    let (first, metrics) = (plots[0], || plots.iter().map(|plot| &plot.file.metric));
    let scenarios = || first.points.iter().map(|point| &point.ready.scenario().file);
    let workloads = || scenarios().map(|scenario| &scenario.workload);

    let mut parts = Vec::new();
    if let Some(rates) = from_to(workloads().filter_map(|workload| workload.rate)) {
        parts.push(format!("open load of {rates} requests a second"));
    }
    let closed = workloads().filter(|workload| !workload.is_open() && workload.script.is_none());
    if let Some(clients) = from_to(closed.map(|workload| workload.clients)) {
        parts.push(format!("closed loop of {clients} client{}", if clients == "1" { "" } else { "s" }));
    }
    parts.extend(workloads().any(|workload| workload.arrivals.is_some()).then(|| "its own arrivals".to_owned()));
    parts.extend(workloads().any(|workload| workload.script.is_some()).then(|| "scripted requests".to_owned()));

    // Requests also change what nodes do: the appends of a busy leader act as heartbeats.
    let Some(metric) = metrics().find(|metric| metric.is_about_clients()) else {
        parts.retain(|_| workloads().any(|workload| workload.clients > 0));
        parts.extend(from_to(scenarios().map(|file| file.run.length)).map(|length| format!("runs of {length}")));
        return Described { load: parts.join(", "), timeout: None };
    };
    parts.extend(first.file.operation.as_ref().map(|kind| format!("counting `{kind}`")));

    if metrics().any(Metric::is_about_waiting) || workloads().any(|workload| workload.rate.is_some()) {
        parts.extend(from_to(workloads().map(|workload| workload.deadline)).map(|time| format!("deadline {time}")));
    }
    let start = if *metric == (Metric::Messages {}) { Nanos::ZERO } else { first.file.from };
    let warm_up = |workload: &WorkloadConfig| workload.warm_up.filter(|_| metric.has_window()).unwrap_or(start);
    let from = from_to(workloads().map(|workload| warm_up(workload).max(metric.own_start())));
    let until = from_to(scenarios().map(|file| file.run.length));
    parts.extend(from.zip(until).map(|(from, until)| format!("measured from {from} until {until}")));

    // Only requests have a warm-up.
    let has_others = metrics().any(|metric| !metric.is_about_clients());
    parts.extend(has_others.then(|| "other plots from 0s".to_owned()));

    // The timeout decides how soon an open load leaves a dead node.
    let open = workloads().filter(|workload| workload.rate.is_some());
    let once = first.points.iter().filter(|point| !point.ready.repeats_requests());
    let protocols: BTreeSet<&str> = once.clone().map(|point| point.ready.scenario().file.protocol.as_str()).collect();
    let retries = match once.count() {
        0 => String::new(),
        some if some < first.points.len() => {
            format!(", {} without retries", Vec::from_iter(protocols).join(" and "))
        }
        _ => " without retries".to_owned(),
    };
    let timeouts = from_to(open.map(|workload| workload.timeout)).map(|time| format!("client timeout {time}{retries}"));
    Described { load: parts.join(", "), timeout: timeouts }
}

fn from_to<T: Ord + std::fmt::Display>(values: impl Iterator<Item = T>) -> Option<String> {
    let values: BTreeSet<T> = values.collect();
    let (least, most) = values.first().zip(values.last())?;
    Some(if least == most { least.to_string() } else { format!("{least} to {most}") })
}

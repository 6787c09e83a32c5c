//! Describes a small run: its size, its cluster and its steps.

use crate::text::steps::Steps;
use crate::text::table::{count, number};
use crate::text::told::Teller;
use crate::text::trace;
use crate::text::vocabulary::{Vocabulary, check_in_words};
use splitbrain_core::node::Harness;
use splitbrain_core::programs::external::LogKind;
use splitbrain_core::spec::family::Leadership;
use splitbrain_engine::config::WorkloadConfig;
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_explain::explanation::Explanation;
use splitbrain_scenario::ScenarioFile;
use splitbrain_search::shrink::{Part, Reason};

/// Describes the size of a run: `5 nodes, 3 faults, 2 clients, 100 operations, 2,527 steps`.
pub fn size(file: &ScenarioFile, steps: u64) -> String {
    let nodes = count(u64::from(file.nodes), "node");
    let faults = count(file.faults.len() as u64, "fault");
    let clients = u64::from(file.workload.clients);
    let operations = match &file.workload.script {
        Some(script) => count(script.len() as u64, "operation"),
        None if file.workload.operations == WorkloadConfig::UNLIMITED => "operations until the faults end".to_owned(),
        None => format!("up to {} until the faults end", count(file.workload.operations, "operation")),
    };
    let parts = match file.schedule {
        Some(_) => vec![nodes],
        None => vec![nodes, faults, count(clients, "client"), operations],
    };
    format!("{}, {}", parts.join(", "), count(steps, "step"))
}

/// Says how many seeds still fail without a part of a scenario.
pub(crate) fn part(part: &Part) -> String {
    let tried = count(part.tried, "seed");
    let rest = match part.failed {
        0 => format!("none of {tried} fails in this way"),
        failed => format!("{} of {tried} still fail in this way", number(failed)),
    };
    format!("{}: without it, {rest}", part.name)
}

/// Formats a run of real servers as a story: its faults, its leaders and its operations, each with its time.
pub fn timeline(recording: &Recording) -> Vec<String> {
    let is_shown = |line: &&Line| match &line.what {
        TraceEvent::Fact { leads, .. } => matches!(leads, Some(Leadership::Begins(_))),
        TraceEvent::Logged { line } => matches!(line.kind, LogKind::Damage | LogKind::Loss),

        TraceEvent::Started | TraceEvent::Crashed { .. } | TraceEvent::Links { .. } => true,
        TraceEvent::Fault { .. } | TraceEvent::ClockPut { .. } | TraceEvent::RecordCorrupted { .. } => true,
        TraceEvent::DiskEmptied | TraceEvent::Configured { .. } => true,
        _ => is_of_client(line),
    };
    let shown = recording.lines.iter().filter(is_shown);
    let shown = shown.filter(|line| line.time.0 > 0 || line.what != TraceEvent::Started);

    // Many operations must not push the faults out of the report.
    let hidden = recording.lines.iter().filter(|line| is_of_client(line)).count().saturating_sub(CLIENT_LINES_MAX);
    let mut to_hide = 0..hidden;
    let shown = shown.filter(|line| !is_of_client(line) || to_hide.next().is_none());

    let note = (hidden > 0).then(|| format!("{:12}without the first {} of clients", "", count(hidden as u64, "line")));
    note.into_iter().chain(shown.map(|line| format!("{:>10}  {}", line.time.rounded(), trace::entry(line)))).collect()
}

const CLIENT_LINES_MAX: usize = 24;

fn is_of_client(line: &Line) -> bool {
    use TraceEvent::{Answered, GaveUp, Refused, Requested};
    matches!(line.what, Requested { .. } | Answered { .. } | Refused { .. } | GaveUp { .. })
}

/// Formats a short run as a story: each step, and below it what changes.
pub fn story(recording: &Recording, nodes: u32) -> Vec<String> {
    Steps::of(&Teller::of(recording, &Vocabulary::default()), &Explanation::by_all_steps(recording), nodes)
        .text(usize::MAX)
}

/// Formats some lines of a run as a story. They need not belong to a recording.
pub fn story_of(events: &[&Line], nodes: u32) -> Vec<String> {
    let mut recording = Recording::default();
    recording.lines = events.iter().copied().cloned().collect();
    story(&recording, nodes)
}

/// Says which nodes the other names in a report mean, unless it spells them out: `s1 is n2, s2 is n3`.
pub fn other_names(harness: &Harness) -> Option<String> {
    aliases(harness).filter(|_| Vocabulary::of(harness).keeps_aliases())
}

/// Says which nodes the other names in facts and violations mean: `s1 is n2, s2 is n3`.
pub fn aliases(harness: &Harness) -> Option<String> {
    const NAMED: usize = 12;
    let named: Vec<String> =
        harness.aliases.iter().take(NAMED).map(|(node, name)| format!("{name} is {node}")).collect();
    let more = if harness.aliases.len() > NAMED { ", and so on" } else { "" };
    (!named.is_empty()).then(|| named.join(", ") + more)
}

/// Describes a failure as what a run does: `violated agreement: n1 has decided 1, and n2 has decided 2`.
pub(crate) fn failure(reason: &Reason, evidence: &str) -> String {
    if reason.is_stall() {
        format!("never recovered: {evidence}")
    } else {
        format!("violated {}: {evidence}", check_in_words(&reason.check))
    }
}

/// Describes a cluster with the settings of its protocol: `raft with 3 nodes, pre_vote=true`.
pub(crate) fn cluster(file: &ScenarioFile, with_settings: bool) -> String {
    let common = file.config.iter().filter(|(key, _)| *key != "bugs").map(|(key, value)| format!("{key}={value}"));
    let of_nodes = file
        .node_config
        .iter()
        .flat_map(|(node, keys)| keys.iter().map(move |(key, value)| format!("{key}={value} at {node}")));
    let cluster = format!("{} with {}", file.protocol, count(file.nodes.into(), "node"));
    Vec::from_iter([cluster].into_iter().chain(common.chain(of_nodes).filter(|_| with_settings))).join(", ")
}

//! Reports the result of `shrink`.

use crate::table::{count, number};
use crate::trace;
use splitbrain_core::node::external::LogKind;
use splitbrain_core::node::{Harness, Nanos};
use splitbrain_core::spec::family::Leadership;
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_scenario::ScenarioFile;
use splitbrain_search::shrink::Part;

/// Describes the size of a run: `5 nodes, 3 faults, 2 clients, 100 operations, 2,527 steps`.
pub fn size(file: &ScenarioFile, steps: u64) -> String {
    let nodes = count(u64::from(file.nodes), "node");
    let faults = count(file.faults.len() as u64, "fault");
    let clients = u64::from(file.workload.clients);
    let operations = match &file.workload.script {
        Some(script) => count(script.len() as u64, "operation"),
        None => format!("up to {}", count(file.workload.operations, "operation")),
    };
    let parts = match file.schedule {
        Some(_) => vec![nodes],
        None => vec![nodes, faults, count(clients, "client"), operations],
    };
    format!("{}, {}", parts.join(", "), count(steps, "step"))
}

/// Says for each part of a scenario how many seeds still fail without it.
pub fn parts(parts: &[Part]) -> Vec<String> {
    let line = |(place, part): (usize, &Part)| {
        let label = if place == 0 { "parts" } else { "" };
        let tried = count(part.tried, "seed");
        let rest = match part.failed {
            0 => format!("none of {tried} fails in this way"),
            failed => format!("{} of {tried} still fail in this way", number(failed)),
        };
        format!("{label:11}{}: without it, {rest}", part.name)
    };
    parts.iter().enumerate().map(line).collect()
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

/// Formats a short run as a story: each step, and below it the new state of the node and the facts that it reports.
pub fn story(recording: &Recording, nodes: u32) -> Vec<String> {
    told(&recording.lines.iter().collect::<Vec<_>>(), nodes, false)
}

/// Formats some lines of a run that depends on time as a story: each step with its time, the new state and the facts.
pub fn story_of(events: &[&Line], nodes: u32) -> Vec<String> {
    told(events, nodes, true)
}

/// Steps have the same numbers as in the trace. The events of clients are not steps, and the first start of each node
/// is left out.
fn told(events: &[&Line], nodes: u32, with_times: bool) -> Vec<String> {
    let indent = " ".repeat(if with_times { 20 } else { 10 });
    let (mut lines, mut effects) = (Vec::new(), Vec::new());
    let mut repeated = (String::new(), 0);
    for line in events.iter().filter(|line| line.step > u64::from(nodes) || !is_of_start(line)) {
        match &line.what {
            TraceEvent::Fact { fact, .. } => effects.push(fact.clone()),
            TraceEvent::Logged { line } if line.kind == LogKind::Mistake => {}
            TraceEvent::Logged { line } => {
                lines.extend(below(&mut effects, &indent));
                lines.push(format!("{indent}{line}"));
            }
            TraceEvent::Replied { done: true, .. } => effects.push(trace::words(&line.what)),
            TraceEvent::Changed { after, .. } => effects.push(after.clone()),
            what if trace::begins_step(what) => {
                lines.extend(below(&mut effects, &indent));
                let number = if has_number(what) { line.step.to_string() } else { String::new() };
                let text = trace::entry(line);
                if !fold(&mut lines, &mut repeated, &text) {
                    let time = if with_times { milliseconds(line.time) } else { String::new() };
                    lines.push(format!("{number:>4}  {time}{text}"));
                    repeated = (text, 1);
                }
            }
            _ => {}
        }
    }
    lines.extend(below(&mut effects, &indent));
    lines
}

/// Formats a time as a column, in seconds with three decimals.
fn milliseconds(time: Nanos) -> String {
    let milliseconds = time.0 / 1_000_000;
    format!("{:>3}.{:03}s  ", milliseconds / 1000, milliseconds % 1000)
}

fn is_of_start(line: &Line) -> bool {
    line.what == TraceEvent::Started || !trace::begins_step(&line.what)
}

/// Returns whether an event with a line of its own is a step. The others happen between steps.
fn has_number(what: &TraceEvent) -> bool {
    !matches!(
        what,
        TraceEvent::Begun { .. }
            | TraceEvent::Answered { .. }
            | TraceEvent::Refused { .. }
            | TraceEvent::GaveUp { .. }
            | TraceEvent::Client { .. }
            | TraceEvent::Undelivered { .. }
            | TraceEvent::Fault { .. }
            | TraceEvent::ReadBack
            | TraceEvent::Violated { .. }
    )
}

/// Says which nodes the other names in facts and violations mean: `s1 is n2, s2 is n3`.
pub fn aliases(harness: &Harness) -> Option<String> {
    const NAMED: usize = 12;
    let named: Vec<String> =
        harness.aliases.iter().take(NAMED).map(|(node, name)| format!("{name} is {node}")).collect();
    let more = if harness.aliases.len() > NAMED { ", and so on" } else { "" };
    (!named.is_empty()).then(|| named.join(", ") + more)
}

/// Counts a step that is the same as the one on the last line: `n3 tick timer fires (15 times)`. Returns false if it is
/// different. `repeated` contains the text of that step, and how often it has happened.
fn fold(lines: &mut [String], repeated: &mut (String, u64), text: &str) -> bool {
    let (before, times) = repeated;
    let Some(last) = lines.last_mut().filter(|last| *before == text && last.contains(text)) else { return false };
    *times += 1;
    let start = last.find(text).unwrap_or(0) + text.len();
    last.truncate(start);
    last.push_str(&format!(" ({times} times)"));
    true
}

fn below(effects: &mut Vec<String>, indent: &str) -> Option<String> {
    let line = (!effects.is_empty()).then(|| format!("{indent}{}", effects.join("; ")));
    effects.clear();
    line
}

/// Lists the settings of the protocol that a scenario makes, each as `key=value`.
pub fn settings(file: &ScenarioFile) -> Vec<String> {
    let common = file.config.iter().map(|(key, value)| format!("{key}={value}"));
    let of_nodes = file
        .node_config
        .iter()
        .flat_map(|(node, keys)| keys.iter().map(move |(key, value)| format!("{key}={value} at {node}")));
    common.chain(of_nodes).collect()
}

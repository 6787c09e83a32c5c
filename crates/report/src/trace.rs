//! Formats a trace, with one line per event in fixed columns.
//!
//! ```text
//!        time      step  node
//! 0.151204331        12  n3    election timer fires
//!                        n3     follower t0 -> candidate t1
//!                        n3     writes Term(t1)
//!                        n3   -> n1  RequestVote#1 { term: t1, last_index: i0, last_term: t0 }
//! 0.155000120        13  n1   <- n3  RequestVote#1 { term: t1, last_index: i0, last_term: t0 }
//! ```

use crate::table::count;
use splitbrain_core::node::external::LogKind;
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::escape;
use splitbrain_engine::cluster::disk::Loss;
use splitbrain_engine::observe::trace::{Line, Mark, MessageName, Recording, Sent, TraceEvent};
use splitbrain_engine::run::schedule::timer_name;

/// Formats the trace of a recorded run.
pub fn text(recording: &Recording) -> String {
    selected(&recording.lines.iter().collect::<Vec<_>>())
}

/// Formats some lines of a trace.
pub fn selected(lines: &[&Line]) -> String {
    let mut text = String::from("       time      step  node\n");
    for line in lines {
        text.push_str(&escape::line(&one(line)));
        text.push('\n');
    }
    text
}

/// Returns what the program of a node has written to its log, each line with its time.
pub fn standard_error(recording: &Recording, node: NodeId) -> String {
    let written = |(line, mark): (&Line, Option<&Mark>)| match (&line.what, mark) {
        (TraceEvent::Logged { text }, Some(Mark::Logged(kind @ LogKind::Output))) => {
            Some(format!("{} {}", seconds(line.time), &text[kind.label().len()..]))
        }
        _ => None,
    };
    escape::joined(recording.marked().filter(|(line, _)| line.node == Some(node)).filter_map(written))
}

/// Returns all random draws of a run, one per line: the time, and the draw as an element of `run.draws`.
pub fn draws(recording: &Recording) -> String {
    let text = |draw| serde_json::to_string(draw).expect("a draw is plain data");
    escape::joined(recording.draws.iter().map(|(time, draw)| format!("{}  {}", seconds(*time), text(draw))))
}

/// Formats a time in seconds with all nine decimal places, to align columns.
pub fn seconds(time: Nanos) -> String {
    format!("{}.{:09}", time.0 / 1_000_000_000, time.0 % 1_000_000_000)
}

/// Formats a single event without time and step.
pub fn entry(line: &Line) -> String {
    let node = line.node.map_or(String::new(), |node| format!("{node} "));
    format!("{node}{}", words(&line.what))
}

/// Returns whether an event has a line with a time and a step. Other events are consequences of the one before them.
pub fn begins_step(what: &TraceEvent) -> bool {
    described(what).0
}

/// Formats one line of the trace.
pub(crate) fn one(line: &Line) -> String {
    let node = line.node.map_or(String::new(), |node| node.to_string());
    let (begins_step, what) = described(&line.what);
    let (time, step) = match begins_step {
        true => (seconds(line.time), line.step.to_string()),
        false => (String::new(), String::new()),
    };
    format!("{time:>11}  {step:>8}  {node:<4} {what}").trim_end().to_owned()
}

fn message(name: &MessageName, text: &str) -> String {
    // The number follows the kind: `Vote#2 { … }`.
    match text.strip_prefix(name.kind.as_str()) {
        Some(rest) => format!("{}#{}{rest}", name.kind, name.number),
        None => format!("{}#{} {text}", name.kind, name.number),
    }
}

fn list(nodes: &[NodeId]) -> String {
    nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(",")
}

/// Describes the records that a crash lost, and those that reached the disk by chance.
fn losses(loss: &Loss, kept: u64) -> String {
    let mut parts = Vec::new();
    if loss.unsynced > 0 {
        let torn = match (loss.torn, loss.unsynced) {
            (false, _) => "",
            (true, 1) => ", half written",
            (true, _) => ", the first of them half written",
        };
        parts.push(format!("loses {}{torn}", count(loss.unsynced, "unsynced record")));
    }
    if kept > 0 {
        parts.push(format!("still finds {} on its disk", count(kept, "unsynced record")));
    }
    if loss.claimed > 0 {
        parts.push(format!("loses {} that its disk had reported as synced", count(loss.claimed, "record")));
    }
    if parts.is_empty() { String::new() } else { format!(" and {}", parts.join(", ")) }
}

/// Describes an event.
pub fn words(what: &TraceEvent) -> String {
    described(what).1.trim_start().to_owned()
}

/// Describes an event. Also returns whether the line shows a time and a step. Events caused by a step follow below it
/// without them.
fn described(what: &TraceEvent) -> (bool, String) {
    let begins = |text: String| (true, text);
    let within = |text: String| (false, format!("  {text}"));
    match what {
        TraceEvent::Started => begins(" starts".to_owned()),
        TraceEvent::Delivered { from, name, text } => begins(format!("<- {from}  {}", message(name, text))),
        TraceEvent::Fired { timer } => begins(format!(" {} timer fires", timer_name(timer))),
        TraceEvent::Requested { request, op } => begins(format!(" {request} asks: {op}")),
        TraceEvent::Synced { upto, lie: false } => begins(format!(" disk has synced up to record {upto}")),
        TraceEvent::Synced { upto, lie: true } => begins(format!(" disk falsely reports a sync up to record {upto}")),
        TraceEvent::Crashed { loss, kept, .. } => begins(format!(" crashes{}", losses(loss, *kept))),
        TraceEvent::RecordCorrupted { record } => begins(format!(" disk: record {record} becomes corrupted")),
        TraceEvent::BitRot { .. } => begins(" disk: data rots".to_owned()),
        TraceEvent::DiskEmptied => begins(" disk is replaced by an empty one".to_owned()),
        TraceEvent::Configured { change } => begins(format!(" gets other settings: {change}")),
        TraceEvent::ReadBack => begins(" clients begin to read back what they have written".to_owned()),
        TraceEvent::CorruptionFound { record, recovered: true } => {
            within(format!("finds record {record} of its disk damaged and recovers without it"))
        }
        TraceEvent::CorruptionFound { record, recovered: false } => {
            within(format!("finds record {record} of its disk damaged and stays down"))
        }
        TraceEvent::ClockPut { reads, ppm: 0 } => begins(format!(" clock is set to {reads}")),
        TraceEvent::ClockPut { reads, ppm: -1_000_000 } => begins(format!(" clock stands still at {reads}")),
        TraceEvent::ClockPut { reads, ppm } => begins(format!(" clock reads {reads} and runs {ppm:+}ppm off")),
        TraceEvent::Fault { text } => begins(format!(" {text}")),
        TraceEvent::CrashArmed { crash_point } => begins(format!(" will crash after {crash_point}")),
        TraceEvent::CrashDisarmed => begins(" will not crash after all".to_owned()),
        TraceEvent::Links { healed, from, to } => {
            let change = if *healed { "healed" } else { "cut" };
            begins(format!(" links {change}: {} -> {}", list(from), list(to)))
        }
        TraceEvent::Wrote { record, barrier: true } => within(format!("writes {record}")),
        TraceEvent::Wrote { record, barrier: false } => within(format!("writes {record}, lazily")),
        TraceEvent::Sent { to, name, text, fate } => {
            let fate = match fate {
                Sent::OnItsWay => "",
                Sent::Twice => "  (duplicated)",
                Sent::Again => "  (replayed later)",
                Sent::HeldBack => "  (held back)",
                Sent::Lost => "  (lost)",
                Sent::Corrupted => "  (corrupted)",
                Sent::Overflowed => "  (dropped: the link's queue is full)",
                Sent::Cut => "  (cut off)",
            };
            (false, format!("-> {to}  {}{fate}", message(name, text)))
        }
        TraceEvent::Replied { request, outcome, .. } => within(format!("answers {request}: {outcome}")),
        TraceEvent::Fact { fact } => within(format!("fact {fact}")),
        TraceEvent::Chose { answer, .. } => within(format!("chooses {answer}")),
        TraceEvent::Logged { text } => within(text.clone()),
        TraceEvent::Changed { before, after } => within(format!("{before} -> {after}")),
        TraceEvent::Undelivered { from, name, why } => {
            (true, format!("<x {from}  {}#{}: {why}", name.kind, name.number))
        }
        TraceEvent::Begun { request, op } => begins(format!(" {} begins {request}: {op}", request.client)),
        TraceEvent::Answered { request, reply, .. } => begins(format!(" {request} is done: {reply}")),
        TraceEvent::Refused { request } => begins(format!(" {request} is refused")),
        TraceEvent::GaveUp { request, .. } => begins(format!(" {request} is given up, its outcome unknown")),
        TraceEvent::Client { text } => (true, format!(" {text}")),
        TraceEvent::Violated { invariant, evidence } => begins(format!(" VIOLATED {invariant}: {evidence}")),
    }
}

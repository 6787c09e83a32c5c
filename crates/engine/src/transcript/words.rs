//! Describes the events of a trace.

use crate::cluster::disk::Loss;
use crate::observe::trace::{MessageName, Sent, TraceEvent};
use crate::run::schedule::timer_name;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::grouped;
use std::fmt::{self, Display};

/// Returns false if an event is a consequence of the one before it.
pub fn begins_step(what: &TraceEvent) -> bool {
    !matches!(
        what,
        TraceEvent::CorruptionFound { .. }
            | TraceEvent::Wrote { .. }
            | TraceEvent::Sent { .. }
            | TraceEvent::Replied { .. }
            | TraceEvent::Fact { .. }
            | TraceEvent::Chose { .. }
            | TraceEvent::Logged { .. }
            | TraceEvent::Changed { .. }
    )
}

/// The text of an event, with its indentation in a trace.
pub struct Words<'e>(pub &'e TraceEvent);

impl Display for Words<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        describe(self.0, f)
    }
}

fn describe(what: &TraceEvent, f: &mut fmt::Formatter<'_>) -> fmt::Result {
    match what {
        TraceEvent::Started => f.write_str(" starts"),
        TraceEvent::Delivered { from, name, text } => write!(f, "<- {from}  {}", message(name, text)),
        TraceEvent::Fired { timer } => write!(f, " {} timer fires", timer_name(timer)),
        TraceEvent::Requested { request, op } => write!(f, " {request} asks: {op}"),
        TraceEvent::Synced { upto, lie: false } => write!(f, " disk has synced up to record {upto}"),
        TraceEvent::Synced { upto, lie: true } => write!(f, " disk falsely reports a sync up to record {upto}"),
        TraceEvent::Crashed { loss, kept, .. } => write!(f, " crashes{}", losses(loss, *kept)),
        TraceEvent::RecordCorrupted { record } => write!(f, " disk: record {record} becomes corrupted"),
        TraceEvent::BitRot { .. } => f.write_str(" disk: data rots"),
        TraceEvent::DiskEmptied => f.write_str(" disk is replaced by an empty one"),
        TraceEvent::Configured { change } => write!(f, " gets other settings: {change}"),
        TraceEvent::ReadBack => f.write_str(" clients begin to read back what they have written"),
        TraceEvent::CorruptionFound { record, recovered: true } => {
            write!(f, "  finds record {record} of its disk damaged and recovers without it")
        }
        TraceEvent::CorruptionFound { record, recovered: false } => {
            write!(f, "  finds record {record} of its disk damaged and stays down")
        }
        TraceEvent::ClockPut { reads, ppm: 0 } => write!(f, " clock is set to {reads}"),
        TraceEvent::ClockPut { reads, ppm: -1_000_000 } => write!(f, " clock stands still at {reads}"),
        TraceEvent::ClockPut { reads, ppm } => write!(f, " clock reads {reads} and runs {ppm:+}ppm off"),
        TraceEvent::Fault { note } => write!(f, " {note}"),
        TraceEvent::Ordered { order } => write!(f, " gets the order: {order}"),
        TraceEvent::CrashArmed { crash_point } => write!(f, " will crash after {crash_point}"),
        TraceEvent::CrashDisarmed => f.write_str(" will not crash after all"),
        TraceEvent::Links { healed, from, to } => {
            let change = if *healed { "healed" } else { "cut" };
            write!(f, " links {change}: {} -> {}", list(from), list(to))
        }
        TraceEvent::Wrote { record, barrier: true } => write!(f, "  writes {record}"),
        TraceEvent::Wrote { record, barrier: false } => write!(f, "  writes {record}, lazily"),
        TraceEvent::Sent { to, name, text, fate } => {
            write!(f, "-> {to}  {}{}", message(name, text), note_on(*fate))
        }
        TraceEvent::Replied { request, outcome, .. } => write!(f, "  answers {request}: {outcome}"),
        TraceEvent::Fact { fact, .. } => write!(f, "  fact {fact}"),
        TraceEvent::Chose { answer, .. } => write!(f, "  chooses {answer}"),
        TraceEvent::Logged { line } => write!(f, "  {line}"),
        TraceEvent::Changed { before, after } => match crate::observe::fields::changes(before, after) {
            Some(changes) => write!(f, "  {}", changes.join("; ")),
            None => write!(f, "  {before} -> {after}"),
        },
        TraceEvent::Undelivered { from, name, why } => {
            write!(f, "<x {from}  {}#{}: {why}", name.kind, name.number)
        }
        TraceEvent::Begun { request, op } => write!(f, " {} begins {request}: {op}", request.client),
        TraceEvent::Answered { request, reply, .. } => write!(f, " {request} is done: {reply}"),
        TraceEvent::Refused { request } => write!(f, " {request} is refused"),
        TraceEvent::GaveUp { request, .. } => write!(f, " {request} is given up, its outcome unknown"),
        TraceEvent::Client { text } => write!(f, " {text}"),
        TraceEvent::Violated { invariant, evidence } => write!(f, " VIOLATED {invariant}: {evidence}"),
    }
}

fn message(name: &MessageName, text: &str) -> impl Display {
    // The number follows the kind: `Vote#2 { … }`.
    fmt::from_fn(move |f| match text.strip_prefix(name.kind.as_str()) {
        Some(rest) => write!(f, "{name}{rest}"),
        None => write!(f, "{name} {text}"),
    })
}

fn note_on(fate: Sent) -> &'static str {
    match fate {
        Sent::OnItsWay => "",
        Sent::Twice => "  (duplicated)",
        Sent::Again => "  (replayed later)",
        Sent::HeldBack => "  (held back)",
        Sent::Lost => "  (lost)",
        Sent::Corrupted => "  (corrupted)",
        Sent::Overflowed => "  (dropped: the link's queue is full)",
        Sent::Cut => "  (cut off)",
    }
}

fn list(nodes: &[NodeId]) -> String {
    nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(",")
}

/// Describes the records that a crash lost, and those that reached the disk by chance.
fn losses(loss: &Loss, kept: u64) -> String {
    let count = |count, what| format!("{} {what}{}", grouped(count), if count == 1 { "" } else { "s" });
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

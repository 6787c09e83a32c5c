//! What the page needs to know about an event, besides its text.

use super::words::Words;
use crate::observe::trace::{Line, MessageName, Sent, TraceEvent};
use serde_json::{Value, json};
use splitbrain_core::node::{NodeId, RequestId};

/// The message or the operation that an event belongs to.
pub(crate) enum Name<'e> {
    Message(&'e MessageName),
    Request(RequestId),
}

#[derive(Clone, Copy)]
pub(crate) enum Detail<'e> {
    Nothing,
    Fate(Sent),
    Reply { done: bool },
    Links { healed: bool, from: &'e [NodeId], to: &'e [NodeId] },
}

pub(crate) struct Row<'e> {
    pub kind: &'static str,
    /// The node at the other end.
    pub peer: Option<NodeId>,
    pub name: Option<Name<'e>>,
    pub detail: Detail<'e>,
}

impl<'e> Row<'e> {
    pub fn of(what: &'e TraceEvent) -> Self {
        let plain = |kind| Row { kind, peer: None, name: None, detail: Detail::Nothing };
        let message =
            |kind, peer: &NodeId, name| Row { peer: Some(*peer), name: Some(Name::Message(name)), ..plain(kind) };
        let operation = |kind, request: &RequestId| Row { name: Some(Name::Request(*request)), ..plain(kind) };

        match what {
            TraceEvent::Sent { to, name, fate, .. } => Row { detail: Detail::Fate(*fate), ..message("send", to, name) },
            TraceEvent::Delivered { from, name, .. } => message("deliver", from, name),
            TraceEvent::Undelivered { from, name, .. } => message("undelivered", from, name),

            TraceEvent::Begun { request, .. } => operation("begin", request),
            TraceEvent::Requested { request, .. } => operation("request", request),
            TraceEvent::Replied { request, done, .. } => {
                Row { detail: Detail::Reply { done: *done }, ..operation("reply", request) }
            }
            TraceEvent::Answered { request, from, .. } => Row { peer: Some(*from), ..operation("answer", request) },
            TraceEvent::Refused { request } => operation("refuse", request),
            TraceEvent::GaveUp { request, .. } => operation("give-up", request),
            TraceEvent::Client { .. } | TraceEvent::ReadBack => plain("client"),

            TraceEvent::Links { healed, from, to } => {
                Row { detail: Detail::Links { healed: *healed, from, to }, ..plain("links") }
            }
            TraceEvent::Crashed { .. } => plain("crash"),
            TraceEvent::RecordCorrupted { .. } | TraceEvent::BitRot { .. } | TraceEvent::DiskEmptied => plain("disk"),
            TraceEvent::Configured { .. } => plain("settings"),
            TraceEvent::ClockPut { .. } => plain("clock"),
            TraceEvent::Fault { .. } | TraceEvent::CrashArmed { .. } | TraceEvent::CrashDisarmed => plain("fault"),

            TraceEvent::Started => plain("start"),
            TraceEvent::Fired { .. } | TraceEvent::Ordered { .. } => plain("fire"),
            TraceEvent::Synced { .. } => plain("sync"),
            TraceEvent::CorruptionFound { .. } => plain("found"),
            TraceEvent::Wrote { .. } => plain("write"),
            TraceEvent::Fact { .. } => plain("fact"),
            TraceEvent::Chose { .. } => plain("choose"),
            TraceEvent::Logged { .. } => plain("log"),
            TraceEvent::Changed { .. } => plain("change"),
            TraceEvent::Violated { .. } => plain("violation"),
        }
    }
}

impl Detail<'_> {
    pub fn values(self) -> Vec<Value> {
        let numbers = |nodes: &[NodeId]| nodes.iter().copied().map(number).collect();
        match self {
            Detail::Nothing => Vec::new(),
            Detail::Fate(fate) => vec![json!(fate)],
            Detail::Reply { done } => vec![json!(done)],
            Detail::Links { healed, from, to } => vec![json!(healed), numbers(from), numbers(to)],
        }
    }
}

/// Returns the number of a node as in its name.
pub fn number(node: NodeId) -> u32 {
    node.index() as u32 + 1
}

/// Returns an event as an element of `rows` in the result of `page::of_run`.
pub fn to_json(line: &Line) -> Value {
    let Row { kind, peer, name, detail } = Row::of(&line.what);
    let (node, text) = (line.node.map_or(0, number), Words(&line.what).to_string());
    let common = [json!(kind), json!(line.time.0), json!(line.step), json!(node), json!(text.trim_start())];

    let peer = peer.map(|peer| json!(number(peer)));
    let ends = match name {
        Some(Name::Message(name)) => [peer, Some(json!(name))],
        Some(Name::Request(request)) => [Some(json!(request)), peer],
        None => [None, None],
    };
    common.into_iter().chain(ends.into_iter().flatten()).chain(detail.values()).collect()
}

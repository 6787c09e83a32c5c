//! The changes that a user can make to a run.

use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_engine::faults::declared::Fault;
use splitbrain_engine::observe::trace::{Line, TraceEvent};
use splitbrain_engine::overrides::{Draw, End, NewFate};
use splitbrain_scenario::Finished;

/// A change of a run that keeps its past. A [`Fault`] converts into one.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Intervention {
    /// Adds a fault. It needs a time: see [`Fault::at`].
    Fault(Box<Fault>),
    /// Changes what the network does with one message.
    Message(MessageChange),
}

impl From<Fault> for Intervention {
    fn from(fault: Fault) -> Self {
        Intervention::Fault(Box::new(fault))
    }
}

impl Intervention {
    /// Changes the fate of the message that has this name in the trace, such as `Vote#17`.
    pub fn message(from: NodeId, to: NodeId, name: &str, fate: NewFate) -> Self {
        Intervention::Message(MessageChange { from, to, name: name.to_owned(), fate })
    }

    pub(super) fn describe(&self) -> String {
        match self {
            Intervention::Fault(fault) => fault.sentence(),
            Intervention::Message(MessageChange { from, to, name, .. }) => format!("change {from}->{to} {name}"),
        }
    }
}

/// A message and its new fate. See [`Intervention::message`].
#[derive(Clone, Debug)]
pub struct MessageChange {
    from: NodeId,
    to: NodeId,
    name: String,
    fate: NewFate,
}

pub(super) struct ChangedMessage {
    pub sent_at: Nanos,
    pub draw: Draw,
}

impl MessageChange {
    /// Looks the message up in a recorded run.
    pub(super) fn find_in(&self, finished: &Finished) -> Result<ChangedMessage, String> {
        let MessageChange { from, to, ref name, fate } = *self;
        let on_link = |line: &Line| match &line.what {
            TraceEvent::Sent { to: receiver, name, .. } if line.node == Some(from) && *receiver == to => {
                Some((line.time, name.to_string()))
            }
            _ => None,
        };

        let lines = finished.recording.iter().flat_map(|recording| &recording.lines);
        let found = lines.filter_map(on_link).zip(1..).find(|((_, sent), _)| sent == name);
        let ((sent_at, _), number) = found.ok_or_else(|| format!("{from} never sends {name} to {to} in this run"))?;

        Ok(ChangedMessage { sent_at, draw: Draw::Message { from: End::Node(from), to: End::Node(to), number, fate } })
    }
}

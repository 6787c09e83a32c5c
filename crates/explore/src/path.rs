//! Converts a path to a schedule, which makes a run take the same steps.

use crate::memory::Memory;
use crate::model::{AnySearch, Event, ItemView};
use crate::plan::Messages;
use splitbrain_core::node::NodeId;
use splitbrain_engine::faults::crash_point::CrashPoint;
use splitbrain_engine::observe::trace::{MessageName, kind_of};
use splitbrain_engine::run::schedule::{Line, ScheduleStep, timer_name};
use std::collections::BTreeMap;

/// A schedule under construction.
#[derive(Clone, Default)]
pub(super) struct Written {
    pub lines: Vec<ScheduleStep<String>>,
    pub sent: Sent,
}

/// The messages sent along a path: the items for each link and type, and the names of the copies of each item.
#[derive(Clone, Default)]
pub(super) struct Sent {
    items: BTreeMap<(NodeId, NodeId, String), Vec<u32>>,
    copies: BTreeMap<u32, Vec<MessageName>>,
}

/// Returns the lines of a schedule that takes the transitions of a path after those of its `start`. The choices of the
/// nodes at their first start come first, in the order of the nodes.
pub(super) fn schedule(search: &AnySearch, memory: &Memory, start: &Written, path: &[u32]) -> Vec<String> {
    let Written { mut lines, mut sent } = start.clone();
    for transition in path.iter().map(|number| memory.results.transition(*number)) {
        let node = transition.node;
        lines.extend(transition.cut.map(|cut| ScheduleStep::CrashPoint(node, CrashPoint::Effects(cut), 0)));
        lines.extend(transition.answers.iter().map(|answer| ScheduleStep::Choose(node, *answer)));
        lines.extend(match transition.event {
            Event::Boot => None,
            Event::Restart => Some(ScheduleStep::Restart(node)),
            Event::Crash => Some(ScheduleStep::Crash(node, 0)),
            Event::Fire { local, timer } => {
                Some(ScheduleStep::Fire(node, timer_name(&memory.timer_text(local, timer))))
            }
            Event::Lose(item) => match arrival(item, memory, sent.copy(item, search.messages)) {
                ScheduleStep::Deliver(from, to, name) => Some(ScheduleStep::Drop(from, to, name)),
                _ => unreachable!("only messages are lost"),
            },
            Event::Receive(item) => Some(arrival(item, memory, sent.copy(item, search.messages))),
        });
        for item in memory.results.sent(transition) {
            sent.take(*item, memory);
        }
    }
    lines.into_iter().map(|what| Line { at: None, what }.to_string()).collect()
}

pub(super) fn arrival(item: u32, memory: &Memory, name: Option<MessageName>) -> ScheduleStep<String> {
    match memory.view(item) {
        ItemView::Message { from, to, .. } => {
            ScheduleStep::Deliver(from, to, name.expect("a message that arrives has been sent"))
        }
        ItemView::Request { to, request, op } => ScheduleStep::Request(to, request, op.to_string()),
    }
}

impl Sent {
    pub fn take(&mut self, item: u32, memory: &Memory) {
        let ItemView::Message { from, to, message } = memory.view(item) else { return };
        let kind = kind_of(&format!("{message:?}")).to_owned();
        let items = self.items.entry((from, to, kind.clone())).or_default();
        items.push(item);
        self.copies.entry(item).or_default().push(MessageName { kind, number: items.len() as u64 });
    }

    /// Returns the item of the message with this name, if it was sent.
    pub fn item(&self, from: NodeId, to: NodeId, name: &MessageName) -> Option<u32> {
        self.items.get(&(from, to, name.kind.clone()))?.get(name.number as usize - 1).copied()
    }

    /// Takes a copy out of the network.
    pub fn remove(&mut self, item: u32, name: &MessageName) {
        self.copies.entry(item).or_default().retain(|copy| copy != name);
    }

    /// Returns the items in the network, in ascending order.
    pub fn in_flight(&self, messages: Messages) -> impl Iterator<Item = u32> {
        let most = if messages == Messages::Set { 1 } else { usize::MAX };
        self.copies.iter().flat_map(move |(item, copies)| std::iter::repeat_n(*item, copies.len().min(most)))
    }

    /// Returns the name of the copy that is delivered: the latest one from a set, or the first remaining one from a
    /// bag.
    fn copy(&mut self, item: u32, messages: Messages) -> Option<MessageName> {
        let copies = self.copies.get_mut(&item)?;
        match messages {
            Messages::Set => copies.last().cloned(),
            Messages::Bag => Some(copies.remove(0)),
        }
    }
}

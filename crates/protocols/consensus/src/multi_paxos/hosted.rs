//! Multi-Paxos as the log of another protocol.

use crate::hosted::Consensus;
use crate::multi_paxos::{Disk, Message, MultiPaxos, Role};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{Command, Index};

impl Consensus for MultiPaxos {
    fn start_hosted(cx: &mut Context<Self>) -> Self {
        Self::start_as(true, cx)
    }

    fn last_applied(&self) -> Index {
        self.last_applied
    }

    fn known_leader(&self) -> Option<NodeId> {
        self.leader
    }

    fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    /// A candidate needs commands that are not in its log yet, and the host would delete them.
    fn snapshot_every(&self, config: &Self::Config) -> Option<u64> {
        config.snapshot_every.filter(|_| !matches!(self.role, Role::Candidate { .. }))
    }

    fn take_snapshot(&mut self, cx: &mut Context<Self>) {
        self.compact(cx);
    }

    fn extent(disk: &Disk) -> (Index, Index) {
        (disk.compacted(), disk.last_index())
    }

    fn command(disk: &Disk, index: Index) -> Option<Command> {
        disk.entry(index).map(|entry| entry.command)
    }

    fn content(message: &Message, visit: &mut dyn FnMut(Command)) -> Option<Index> {
        match message {
            Message::Promise { accepted: slots, .. } | Message::Decision { slots, .. } => {
                slots.iter().for_each(|(_, entry)| visit(entry.command));
            }
            Message::Accept { slots, .. } => slots.iter().for_each(|(_, command)| visit(*command)),
            Message::Snapshot { snapshot } => return Some(snapshot.index),
            Message::Prepare { .. }
            | Message::Accepted { .. }
            | Message::Preempted { .. }
            | Message::CatchUp { .. }
            | Message::Confirm { .. }
            | Message::Confirmed { .. } => {}
        }
        None
    }

    fn acknowledges(message: &Message) -> Option<Index> {
        if let Message::Accepted { slots, .. } = message { slots.last().copied() } else { None }
    }
}

//! Multi-Paxos as the log of another protocol.

use crate::hosted::Consensus;
use crate::multi_paxos::{Config, Disk, Message, MultiPaxos, Role};
use splitbrain_core::node::{Chance, Context, NodeId};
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

    fn is_handing_over(&self) -> bool {
        false
    }

    fn appends_lazily(_: &Config) -> bool {
        false
    }

    fn snapshot_every(config: &Config) -> Option<u64> {
        config.snapshot_every
    }

    fn snapshot_now(config: &Config) -> Chance {
        config.sometimes.snapshot_now
    }

    /// Promises report commands. With `alpha`, these and new ones can wait for a slot.
    fn needs_other_commands(&self) -> bool {
        match &self.role {
            Role::Follower => false,
            Role::Candidate { .. } => true,
            Role::Leader { phase1, waiting, .. } => !phase1.reported.is_empty() || !waiting.is_empty(),
        }
    }

    fn take_snapshot(&mut self, cx: &mut Context<Self>) {
        self.compact_if_due(1, cx);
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

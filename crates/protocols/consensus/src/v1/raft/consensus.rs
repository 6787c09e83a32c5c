//! What a host needs from the protocol that orders its commands, and how Raft provides it.

use super::{Disk, Message, Raft};
use splitbrain_core::node::{Context, Node};
use splitbrain_families::replicated_log::{Command, Index, ReplicatedLog};

/// A replicated log that can run inside another protocol.
pub trait Consensus: Node<Family = ReplicatedLog> {
    /// Starts a replica that takes a snapshot only when its host says so.
    fn start_hosted(cx: &mut Context<Self>) -> Self;

    /// Returns the index of the last applied entry.
    fn last_applied(&self) -> Index;

    /// Returns whether this replica is the leader.
    fn is_leader(&self) -> bool;

    /// Returns the number of entries between two snapshots, or `None` if the replica must not take one now.
    fn snapshot_every(&self, config: &Self::Config) -> Option<u64>;

    /// Replaces the applied entries by a snapshot.
    fn take_snapshot(&mut self, cx: &mut Context<Self>);

    /// Returns the last index of the snapshot, and that of the log.
    fn extent(disk: &Self::Stable) -> (Index, Index);

    /// Returns the command at an index.
    fn command(disk: &Self::Stable, index: Index) -> Option<Command>;

    /// Visits the commands in a message. If it carries a snapshot, returns its last index.
    fn content(message: &Self::Message, visit: &mut dyn FnMut(Command)) -> Option<Index>;

    /// Returns the last index that a message acknowledges.
    fn acknowledges(message: &Self::Message) -> Option<Index>;
}

impl Consensus for Raft {
    fn start_hosted(cx: &mut Context<Self>) -> Self {
        Raft(Self::step(cx, crate::raft::Raft::start_hosted))
    }

    fn last_applied(&self) -> Index {
        self.applied()
    }

    fn is_leader(&self) -> bool {
        self.leads()
    }

    fn snapshot_every(&self, config: &Self::Config) -> Option<u64> {
        config.snapshot_every
    }

    fn take_snapshot(&mut self, cx: &mut Context<Self>) {
        Self::step(cx, |cx| self.0.take_snapshot(cx));
    }

    fn extent(disk: &Disk) -> (Index, Index) {
        (disk.snapshot_index(), disk.last_index())
    }

    fn command(disk: &Disk, index: Index) -> Option<Command> {
        disk.entry(index).map(|entry| entry.command)
    }

    fn content(message: &Message, visit: &mut dyn FnMut(Command)) -> Option<Index> {
        message.entries().iter().for_each(|entry| visit(entry.command));
        if let Message::InstallSnapshot { snapshot, .. } = message { Some(snapshot.index) } else { None }
    }

    fn acknowledges(message: &Message) -> Option<Index> {
        if let Message::AppendResponse { success: true, index, .. } = message { Some(*index) } else { None }
    }
}

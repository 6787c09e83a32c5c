//! Raft as the log of another protocol.

use crate::hosted::Consensus;
use crate::raft::{Disk, Message, Raft};
use splitbrain_core::node::{Context, Node, NodeId, RequestId};
use splitbrain_families::replicated_log::{Command, Index};
use splitbrain_families::store::Key;

impl Raft {
    /// Answers the request once a majority has confirmed this leader.
    pub(crate) fn confirm(&mut self, request: RequestId, cx: &mut Context<Self>) {
        self.on_read(request, Key(0), cx);
    }
}

impl Consensus for Raft {
    fn start_hosted(cx: &mut Context<Self>) -> Self {
        Raft { is_hosted: true, ..Raft::start(cx) }
    }

    fn last_applied(&self) -> Index {
        self.applied()
    }

    fn known_leader(&self) -> Option<NodeId> {
        self.leader
    }

    fn is_leader(&self) -> bool {
        self.leads()
    }

    fn snapshot_every(&self, config: &Self::Config) -> Option<u64> {
        config.snapshot_every
    }

    fn take_snapshot(&mut self, cx: &mut Context<Self>) {
        self.compact_if_due(1, cx);
    }

    fn extent(disk: &Disk) -> (Index, Index) {
        (disk.snapshot_index(), disk.last_index())
    }

    fn command(disk: &Disk, index: Index) -> Option<Command> {
        disk.entry(index).map(|entry| entry.command)
    }

    fn content(message: &Message, visit: &mut dyn FnMut(Command)) -> Option<Index> {
        if let Message::AppendEntries { entries, .. } = message {
            entries.iter().for_each(|entry| visit(entry.command));
        }
        if let Message::InstallSnapshot { snapshot, .. } = message { Some(snapshot.index) } else { None }
    }

    fn acknowledges(message: &Message) -> Option<Index> {
        if let Message::AppendResponse { success: true, index, .. } = message { Some(*index) } else { None }
    }
}

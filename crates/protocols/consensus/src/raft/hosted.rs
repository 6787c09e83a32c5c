//! Raft as the log of another protocol.

use crate::hosted::Consensus;
use crate::raft::{Config, Disk, Message, Raft, Role};
use splitbrain_core::node::{Chance, Context, Node, NodeId, RequestId};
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

    fn is_handing_over(&self) -> bool {
        matches!(&self.role, Role::Leader { extras, .. } if extras.successor.is_some())
    }

    fn appends_lazily(config: &Config) -> bool {
        config.lazy_append
    }

    fn snapshot_every(config: &Config) -> Option<u64> {
        config.snapshot_every
    }

    fn snapshot_now(config: &Config) -> Chance {
        config.sometimes.snapshot_now
    }

    fn needs_other_commands(&self) -> bool {
        false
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

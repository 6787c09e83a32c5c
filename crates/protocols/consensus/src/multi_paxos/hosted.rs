//! What a protocol needs that runs on top of Multi-Paxos.

use crate::multi_paxos::{MultiPaxos, Role};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::Index;

impl MultiPaxos {
    pub(crate) fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    /// Starts a node that takes a snapshot only when its host says so.
    pub(crate) fn start_hosted(cx: &mut Context<Self>) -> Self {
        Self::start_as(true, cx)
    }

    pub(crate) fn applied(&self) -> Index {
        self.last_applied
    }

    pub(crate) fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    /// A candidate needs commands that are not in its log yet, and the host would delete them.
    pub(crate) fn may_take_snapshot(&self) -> bool {
        !matches!(self.role, Role::Candidate { .. })
    }

    pub(crate) fn take_snapshot(&mut self, cx: &mut Context<Self>) {
        self.compact(cx);
    }
}

//! What a protocol needs that runs on top of Raft.

use crate::raft::Raft;
use splitbrain_core::node::{Context, Node, RequestId};
use splitbrain_families::store::Key;

impl Raft {
    /// Starts a node that takes a snapshot only when its host says so.
    pub(crate) fn start_hosted(cx: &mut Context<Self>) -> Self {
        Raft { is_hosted: true, ..Raft::start(cx) }
    }

    pub(crate) fn take_snapshot(&mut self, cx: &mut Context<Self>) {
        self.compact_if_due(1, cx);
    }

    /// Answers the request once a majority has confirmed this leader.
    pub(crate) fn confirm(&mut self, request: RequestId, cx: &mut Context<Self>) {
        self.on_read(request, Key(0), cx);
    }
}

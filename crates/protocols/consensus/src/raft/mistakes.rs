//! Code that only planted bugs use.

use crate::raft::Raft;
use splitbrain_core::node::Context;
use splitbrain_families::replicated_log::Configuration;
use splitbrain_parts::quorum::Tally;

impl Raft {
    /// Whether the nodes are a majority of the new voters in a joint configuration.
    pub(super) fn is_majority_of_new(&self, nodes: &Tally) -> bool {
        let joint = self.members().filter(|members| members.is_joint());
        joint.is_some_and(|members| Configuration::of(members.joining).is_quorum(|node| nodes.has(node)))
    }

    /// Takes back `remember_leader`.
    pub(super) fn forget_leader(&mut self, cx: &mut Context<Self>) {
        self.has_recent_leader = false;
        cx.skip_timer();
    }

    /// Whether a restarted node has led its current term. It then has its own vote, and an entry of that term.
    pub(super) fn has_led(&self, cx: &Context<Self>) -> bool {
        self.voted_for == Some(cx.id()) && cx.stable().last_term() == cx.stable().term
    }
}

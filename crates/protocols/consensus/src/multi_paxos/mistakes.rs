//! Code that only planted bugs use.

use crate::multi_paxos::{Change, MultiPaxos, Role, Snapshot};
use splitbrain_core::node::Context;
use splitbrain_families::replicated_log::Term;

impl MultiPaxos {
    pub(super) fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    pub(super) fn leads_changing_members(&self) -> bool {
        self.is_leader() && self.members.is_some()
    }

    /// Installs a snapshot and goes on leading, unless its last slot has a higher term.
    pub(super) fn install_as_leader(&mut self, snapshot: Snapshot, cx: &mut Context<Self>) {
        if self.members.is_some() {
            self.step_down_if_behind(snapshot.term, cx);
            cx.write(Change::Install { snapshot });
            self.load_snapshot(cx);
            self.skip_learnt_slots();
            self.advance_window(cx);
        }
    }

    /// Stops leading when a command of a higher term was chosen.
    fn step_down_if_behind(&mut self, term: Term, cx: &mut Context<Self>) {
        if term > cx.stable().promised && self.is_leader() {
            self.preempted_by = self.preempted_by.max(term);
            self.become_follower(cx);
        }
    }

    /// Lets a leader go on after the slots that it has learned from other nodes.
    fn skip_learnt_slots(&mut self) {
        let known = self.commit_index.next();
        let Role::Leader { next, votes, phase1, .. } = &mut self.role else { return };
        *next = known.max(*next);
        *votes = votes.split_off(&known);
        phase1.reported = phase1.reported.split_off(next);
    }

    /// Whether the node leads and has something to propose.
    pub(super) fn has_commands(&self) -> bool {
        matches!(&self.role, Role::Leader { waiting, phase1, .. } if !waiting.is_empty() || !phase1.reported.is_empty())
    }
}

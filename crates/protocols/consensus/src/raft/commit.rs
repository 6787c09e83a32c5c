//! Commitment (section 5.4.2) and the state machine.

use crate::raft::{Raft, Role};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Outcome};
use splitbrain_families::replicated_log::{Index, LogFact};
use splitbrain_parts::machine::Answer;

impl Raft {
    /// "If there exists an N such that N > commitIndex, a majority of `matchIndex[i]` ≥ N, and `log[N].term` ==
    /// currentTerm: set commitIndex = N." (figure 2, rules for leaders)
    pub(super) fn advance_commit_index(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { progress, .. } = &self.role else { unreachable!("only a leader counts replicas") };

        // A shortcut: most acknowledgements do not complete a majority.
        let beyond = progress.iter().filter(|node| node.matched > self.commit_index).count() as u32;
        self.missing_acks.0 = self.smallest_quorum(cx.nodes()).saturating_sub(beyond);
        if self.missing_acks.0 > 0 {
            return;
        }

        let index = self.reached_by_quorum(|node| progress[node.index()].matched, cx);

        // An entry of an earlier term can be on a majority and still be overwritten, because a node with a later entry
        // can win without it (figure 8). It commits only together with an entry of this term.
        let commits = index > self.commit_index && cx.stable().term_at(index) == Some(cx.stable().term);
        planted!(cx, Bug::OldTermCommittedByCounting => let commits = index > self.commit_index);
        if commits {
            self.commit_to(index, cx);
        }
    }

    /// Advances the commit index to `index`, and applies the newly committed entries.
    pub(super) fn commit_to(&mut self, index: Index, cx: &mut Context<Self>) {
        // A delayed message, or a new leader, may know of fewer commits than this node.
        if index <= self.commit_index {
            return;
        }
        assert!(index <= cx.stable().last_index(), "{} would commit {index}, past the end of its log", cx.id());

        self.commit_index = index;
        let entry_term = cx.stable().term_at(index).expect("an index within the log");
        cx.fact(LogFact::Committed { index, entry_term, term: cx.stable().term });

        while self.last_applied < self.commit_index {
            self.apply_next(cx);
        }

        // Tests ask for snapshots at odd moments. A protocol that embeds this one takes its own (`is_hosted`).
        let may_compact = !self.is_hosted && self.last_applied > cx.stable().snapshot_index();
        if may_compact && cx.sometimes(cx.config().sometimes.snapshot_now) {
            self.compact_if_due(1, cx);
        } else if let Some(every) = cx.config().snapshot_every.filter(|_| !self.is_hosted) {
            self.compact_if_due(every, cx);
        }
        self.answer_reads(cx);

        // The order matters: a removed leader makes no further changes.
        if self.configuration.is_some() {
            self.step_down_if_removed(cx);
            self.advance_membership(cx);
        }
    }

    /// "If commitIndex > lastApplied: increment lastApplied, apply `log[lastApplied]` to state machine." (figure 2) "If
    /// command received from client: … respond after entry applied to state machine."
    fn apply_next(&mut self, cx: &mut Context<Self>) {
        self.last_applied = self.last_applied.next();
        let entry = cx.stable().entry(self.last_applied).expect("what is committed is in the log");
        let answer = self.state_machine.apply(&entry.command);
        cx.fact(LogFact::Applied { index: self.last_applied, state: self.state_machine.hash() });

        // Only the leader answers. If a client has repeated its request, an earlier leader may have made the entry.
        let Role::Leader { asked, .. } = &mut self.role else { return };
        match answer {
            Answer::Reply(request, reply) if asked.remove(&request) => cx.reply(request, Outcome::Done(reply)),
            // The client has moved on to a later request, so nobody waits for the exact result.
            Answer::Stale(request) if asked.remove(&request) => cx.reply(request, Outcome::Unknown),
            Answer::Reply(..) | Answer::Stale(_) | Answer::None => {}
        }
    }
}

//! Commitment (section 5.4.2) and the state machine.

use crate::raft::{Bug, Raft, Role};
use splitbrain_core::node::{Context, Outcome};
use splitbrain_families::replicated_log::{Index, LogFact};
use splitbrain_parts::machine::Answer;

impl Raft {
    /// "If there exists an N such that N > commitIndex, a majority of `matchIndex[i]` ≥ N, and `log[N].term` ==
    /// currentTerm: set commitIndex = N." (figure 2, rules for leaders)
    ///
    /// Figure 8 explains the last condition: an entry of an earlier term can be on a majority and still be overwritten.
    /// It is committed only together with a later entry of the leader's own term.
    pub(super) fn advance_commit(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { progress, .. } = &self.role else { return };
        // A shortcut: most acknowledgements do not complete a majority.
        let beyond = progress.iter().filter(|node| node.matched > self.commit).count() as u32;
        self.missing.0 = self.quorum_min(cx.nodes()).saturating_sub(beyond);
        if self.missing.0 > 0 {
            return;
        }
        let by_quorum = self.reached_by_quorum(|node| progress[node.index()].matched, cx);
        let own_term = cx.stable().term_at(by_quorum) == Some(cx.stable().term);
        if own_term || cx.config().bugs.makes_if(Bug::OldTermCommittedByCounting, || by_quorum > self.commit) {
            self.commit_to(by_quorum, cx);
        }
    }

    /// Advances the commit index to `index` and applies the newly committed entries. Does nothing if `index` is not
    /// higher.
    pub(super) fn commit_to(&mut self, index: Index, cx: &mut Context<Self>) {
        if index <= self.commit {
            return;
        }
        let disk = cx.stable();
        assert!(index <= disk.last_index(), "{} would commit {index}, past the end of its log", cx.id());
        let (term, entry_term) = (disk.term, disk.term_at(index).expect("an index within the log"));
        self.commit = index;
        cx.fact(LogFact::Committed { index, entry_term, term });
        while self.applied < self.commit {
            self.apply_next(cx);
        }
        if self.applied > cx.stable().snapshot_index() && cx.sometimes(cx.config().sometimes.snapshot_now) {
            self.compact_if_due(1, cx);
        } else if let Some(every) = cx.config().snapshot_every.filter(|_| !self.is_hosted) {
            self.compact_if_due(every, cx);
        }
        self.answer_reads(cx);
        if self.members.is_some() {
            // Check this first: a removed leader makes no further changes.
            self.leave_if_removed(cx);
            self.advance_membership(cx);
        }
    }

    /// "If commitIndex > lastApplied: increment lastApplied, apply `log[lastApplied]` to state machine." (figure 2) "If
    /// command received from client: … respond after entry applied to state machine."
    fn apply_next(&mut self, cx: &mut Context<Self>) {
        self.applied = self.applied.next();
        let entry = cx.stable().entry(self.applied).expect("what is committed is in the log");
        let answer = self.machine.apply(&entry.command);
        cx.fact(LogFact::Applied { index: self.applied, state: self.machine.hash() });
        let Role::Leader { asked, .. } = &mut self.role else { return };
        // The entry that executes a request may come from an earlier leader. It answers the request all the same.
        match answer {
            Answer::Reply(request, reply) if asked.remove(&request) => cx.reply(request, Outcome::Done(reply)),
            // The client has moved on to a later request, so nobody waits for the exact result.
            Answer::Stale(request) if asked.remove(&request) => cx.reply(request, Outcome::Unknown),
            Answer::Reply(..) | Answer::Stale(_) | Answer::None => {}
        }
    }
}

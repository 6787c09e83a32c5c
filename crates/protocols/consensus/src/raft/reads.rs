//! Linearizable reads that do not go through the log (thesis, section 6.4).
//!
//! Before a leader answers from its store, it must know that the store is up to date and that it is still the leader.
//!
//! - *The store is up to date.* "If the leader has not yet marked an entry from its current term committed, it waits
//!   until it has done so." So the *read index* of a request is the commit index at its arrival, but at least the index
//!   of the leader's no-op. The leader answers once it has applied the log up to there.
//! - *It is still the leader.* With `read-index`, "the leader issues a new round of heartbeats and waits for their
//!   acknowledgments from a majority of the cluster". Rounds are numbered, and only a round that starts after the
//!   request counts. Requests that arrive during a round share the next one.
//! - With `lease` (6.4.1), a successful round also gives the leader a lease, which starts when the round *started*.
//!   Voters that have answered ignore candidates for the shortest election timeout, so no other leader can be elected
//!   in that time. This requires clocks of about equal speed. [`Config::clock_drift`](super::Config::clock_drift) is
//!   the tolerated difference, and a larger drift breaks the lease.
//!
//! What is left out: followers do not answer reads. They redirect clients to the leader.

use crate::raft::{Message, Raft, Reads, Role};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Nanos, NodeId, Outcome, RequestId};
use splitbrain_families::replicated_log::Term;
use splitbrain_families::store::{Key, Reply};

impl Raft {
    /// Handles a read at the leader.
    pub(super) fn on_read(&mut self, request: RequestId, key: Key, cx: &mut Context<Self>) {
        let Role::Leader { begins, extras, .. } = &mut self.role else { return };

        // Until its no-op commits, a new leader does not know how far its predecessors have committed.
        let read_index = self.commit_index.max(*begins);
        planted!(cx, Bug::ReadIndexBeforeOwnCommit => let read_index = self.commit_index);

        // During a lease, no other leader can exist.
        let uses_leases = cx.config().reads == Reads::Lease && extras.readings.may_lease();
        let is_leased = uses_leases && self.last_applied >= read_index && extras.readings.is_leased_at(cx.now());
        planted!(cx, Bug::ReadsLocally => let is_leased = true);
        if is_leased {
            return cx.reply(request, Outcome::Done(Reply::Value(self.state_machine.value(key))));
        }

        // A round that is under way began before this read, and proves nothing about it. The next one will follow.
        if extras.readings.wait(request, key, read_index) {
            self.begin_round(cx);
        }
    }

    /// Starts a new round, which asks all voters whether this node is still the leader.
    fn begin_round(&mut self, cx: &mut Context<Self>) {
        let now = if cx.config().reads == Reads::Lease { cx.now() } else { Nanos::ZERO };
        let Role::Leader { extras, .. } = &mut self.role else { unreachable!("only a leader answers reads") };
        assert!(!extras.readings.is_under_way(), "one round at a time");

        let round = extras.readings.begin_round(cx.id(), now);
        self.send_to_voters(Message::Confirm { term: cx.stable().term, round }, cx);

        // A single voter confirms itself.
        self.end_round_if_confirmed(cx);
    }

    /// Runs at every heartbeat: repeats the round for nodes that have not answered, or renews the lease.
    pub(super) fn repeat_round(&mut self, cx: &mut Context<Self>) {
        self.count_round_again(cx);

        let Role::Leader { extras, .. } = &self.role else { return };
        let readings = &extras.readings;
        if !readings.is_under_way() {
            if cx.config().reads == Reads::Lease && readings.may_lease() {
                self.begin_round(cx);
            }
            return;
        }

        for peer in cx.peers().filter(|peer| self.is_member(*peer) && !readings.answered().has(*peer)) {
            cx.send(peer, Message::Confirm { term: cx.stable().term, round: readings.round() });
        }
    }

    /// If the voters have changed, the answers so far may be a quorum, and no further one need come.
    fn count_round_again(&mut self, cx: &mut Context<Self>) {
        planted!(cx, Bug::RoundNotCountedAgain => return);
        if matches!(&self.role, Role::Leader { extras, .. } if extras.readings.is_under_way()) {
            self.end_round_if_confirmed(cx);
        }
    }

    /// Confirms the sender's leadership, unless this node knows a higher term.
    pub(super) fn on_confirm(&mut self, from: NodeId, term: Term, round: u64, cx: &mut Context<Self>) {
        let current_term = cx.stable().term;
        if term == current_term {
            self.recognize_leader(from, cx);
        }

        // Each term counts its rounds from 1. The sender may lead again, and must not take this answer for one to a
        // round of its new term.
        let confirmed = if term == current_term { round } else { 0 };
        planted!(cx, Bug::OldRoundConfirmed => let confirmed = round);
        cx.send(from, Message::Confirmed { term: current_term, round: confirmed });
    }

    pub(super) fn on_confirmed(&mut self, from: NodeId, term: Term, round: u64, cx: &mut Context<Self>) {
        let (true, Role::Leader { extras, .. }) = (term == cx.stable().term, &mut self.role) else { return };
        extras.mark_active(from, cx.config());

        // Only the latest round counts. Since an earlier one, the voter may have elected another leader.
        planted!(cx, Bug::EarlierRoundCounted => let round = round.max(extras.readings.round()));
        if extras.readings.answer(from, round) {
            self.end_round_if_confirmed(cx);
        }
    }

    fn end_round_if_confirmed(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { extras, .. } = &self.role else { return };
        if !self.is_quorum(extras.readings.answered(), cx.nodes()) {
            return;
        }

        let Role::Leader { extras, .. } = &mut self.role else { return };
        let needs_next_round = extras.readings.end_round(cx.config().lease());
        self.answer_reads(cx);
        if needs_next_round {
            self.begin_round(cx);
        }
    }

    /// Answers all reads whose round is complete and whose read index is applied.
    pub(super) fn answer_reads(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { extras, .. } = &mut self.role else { return };
        for (request, key) in extras.readings.take_ready(self.last_applied) {
            cx.reply(request, Outcome::Done(Reply::Value(self.state_machine.value(key))));
        }
    }
}

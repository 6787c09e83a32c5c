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

use crate::raft::{Bug, Message, Raft, Reads, Role};
use splitbrain_core::node::{Context, Nanos, NodeId, Outcome, RequestId, Revision};
use splitbrain_families::replicated_log::Term;
use splitbrain_families::store::{Key, Reply};

impl Raft {
    /// Handles a read at the leader.
    pub(super) fn on_read(&mut self, request: RequestId, key: Key, cx: &mut Context<Self>) {
        let (commit, applied) = (self.commit, self.applied);
        let Role::Leader { begins, extras, .. } = &mut self.role else { return };
        let mut index = commit.max(*begins);
        if cx.config().bugs.makes_if(Bug::ReadIndexBeforeOwnCommit, || commit < *begins) {
            index = commit;
        }
        let lease = cx.config().reads == Reads::Lease && extras.readings.may_lease();
        let leased = lease && applied >= index && extras.readings.is_leased_at(cx.now());
        if leased || cx.config().bugs.makes(Bug::ReadsLocally) {
            return cx.reply(request, Outcome::Done(Reply::Value(self.machine.value(key))));
        }
        if extras.readings.wait(request, key, index) {
            self.begin_round(cx);
        }
    }

    /// Starts a new round, which asks all voters whether this node is still the leader.
    fn begin_round(&mut self, cx: &mut Context<Self>) {
        let now = if cx.config().reads == Reads::Lease { cx.now() } else { Nanos::ZERO };
        let Role::Leader { extras, .. } = &mut self.role else { return };
        let round = extras.readings.begin_round(cx.id(), now);
        self.send_to_voters(Message::Confirm { term: cx.stable().term, round }, cx);
        self.end_round_if_confirmed(cx);
    }

    /// Repeats the last round as a heartbeat of its own, which a transport can keep apart from the entries.
    pub(super) fn send_bare_heartbeats(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { extras, .. } = &self.role else { return };
        self.send_to_voters(Message::Confirm { term: cx.stable().term, round: extras.readings.round() }, cx);
    }

    /// Runs at every heartbeat: repeats the round for nodes that have not answered, or renews the lease.
    pub(super) fn repeat_round(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { extras, .. } = &self.role else { return };
        let readings = &extras.readings;
        if !readings.is_under_way() {
            if cx.config().reads == Reads::Lease && readings.may_lease() {
                self.begin_round(cx);
            }
            return;
        }
        let message = Message::Confirm { term: cx.stable().term, round: readings.round() };
        let silent: Vec<NodeId> = cx.peers().filter(|peer| !readings.answered().has(*peer)).collect();
        for peer in silent {
            if self.is_member(peer) {
                cx.send(peer, message.clone());
            }
        }
    }

    /// Confirms the sender's leadership, unless this node knows a higher term.
    pub(super) fn on_confirm(&mut self, from: NodeId, term: Term, round: u64, cx: &mut Context<Self>) {
        let current = cx.stable().term;
        if term == current {
            self.hear_leader(from, cx);
        }

        // Each term counts its rounds from 1. The sender may lead again, and must not take this answer for one to the
        // round of its new term.
        let round = if term < current && cx.revision() > Revision::Fifth { 0 } else { round };
        cx.send(from, Message::Confirmed { term: current, round });
    }

    pub(super) fn on_confirmed(&mut self, from: NodeId, term: Term, round: u64, cx: &mut Context<Self>) {
        if term < cx.stable().term {
            return;
        }
        self.note_active(from, cx);
        let Role::Leader { extras, .. } = &mut self.role else { return };
        let latest = extras.readings.round();
        let early = round < latest && cx.config().bugs.makes(Bug::EarlierRoundCounted);
        let round = if early { latest } else { round };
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
        let again = extras.readings.end_round(cx.config().lease());
        self.answer_reads(cx);
        if again {
            self.begin_round(cx);
        }
    }

    /// Answers all reads whose round is complete and whose read index is applied.
    pub(super) fn answer_reads(&mut self, cx: &mut Context<Self>) {
        let applied = self.applied;
        let Role::Leader { extras, .. } = &mut self.role else { return };
        for (request, key) in extras.readings.take_ready(applied) {
            cx.reply(request, Outcome::Done(Reply::Value(self.machine.value(key))));
        }
    }

    /// Refuses all pending reads when this node stops leading. Clients ask the next leader.
    pub(super) fn abandon_reads(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { extras, .. } = &mut self.role else { return };
        for request in extras.readings.abandon() {
            cx.reply(request, Outcome::Refused("it does not lead any more"));
        }
    }
}

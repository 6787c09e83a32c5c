//! Reads that do not go through the log (Chandra, Griesemer & Redstone 2007, section 5.2, master leases).
//!
//! Before a leader answers from its store, it must know that the store is up to date and that it is still the leader.
//! The store is up to date once two things are applied: all slots that were chosen when the read arrived, and all slots
//! that the leader proposed again after its election. No earlier leader can have chosen more. There are two ways to
//! confirm the leadership:
//!
//! - `quorum`: after the read arrives, the leader asks all nodes. A majority must answer that it has promised no higher
//!   term.
//! - `lease`: a node that answers a round grants a lease. It ignores candidates for the shortest election timeout after
//!   its answer. The leader relies on the lease for nine tenths of that time, counted from when the round *started*.
//!   Clocks whose speeds differ by more than a tenth break the lease. A restarted acceptor does not know whether it had
//!   granted a lease, so it waits as if it had.

use crate::multi_paxos::{Config, Message, MultiPaxos, Reads, Role, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Nanos, NodeId, Outcome, RequestId};
use splitbrain_families::replicated_log::Term;
use splitbrain_families::store::{Key, Reply};

impl Config {
    /// Returns how long a lease lasts on the leader's clock.
    fn lease(&self) -> Nanos {
        Nanos(self.election_timeout.min.0 / 10 * 9)
    }
}

impl MultiPaxos {
    /// Handles a read at the leader.
    pub(super) fn on_read(&mut self, request: RequestId, key: Key, cx: &mut Context<Self>) {
        let Role::Leader { begins, readings, .. } = &mut self.role else { return };

        // Earlier leaders may have chosen all slots that this one has proposed again.
        let index = self.commit_index.max(*begins);

        // During a lease, no other leader can exist.
        let is_leased =
            cx.config().reads == Reads::Lease && self.last_applied >= index && readings.is_leased_at(cx.now());
        planted!(cx, Bug::ReadsLocally => let is_leased = true);
        if is_leased {
            return cx.reply(request, Outcome::Done(Reply::Value(self.state_machine.value(key))));
        }

        // A round that is under way began before this read, and proves nothing about it. The next one will follow.
        if readings.wait(request, key, index) {
            self.begin_round(cx);
        }
    }

    /// Starts a new round, which asks all nodes whether this node is still the leader.
    fn begin_round(&mut self, cx: &mut Context<Self>) {
        let now = if cx.config().reads == Reads::Lease { cx.now() } else { Nanos::ZERO };
        let Role::Leader { readings, .. } = &mut self.role else { unreachable!("only a leader answers reads") };
        assert!(!readings.is_under_way(), "one round at a time");

        let round = readings.begin_round(cx.id(), now);
        cx.broadcast(Message::Confirm { term: cx.stable().promised, round });
        self.end_round_if_confirmed(cx);
    }

    /// Runs at every heartbeat: repeats the round for nodes that have not answered, or renews the lease.
    pub(super) fn repeat_round(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { readings, .. } = &self.role else { return };
        if !readings.is_under_way() {
            if cx.config().reads == Reads::Lease {
                self.begin_round(cx);
            }
            return;
        }
        let (term, round) = (cx.stable().promised, readings.round());
        for peer in cx.peers().filter(|peer| !readings.answered().has(*peer)) {
            cx.send(peer, Message::Confirm { term, round });
        }
    }

    /// Confirms the sender's leadership, unless this node has promised a higher term. With leases, it also grants one.
    pub(super) fn on_confirm(&mut self, from: NodeId, term: Term, round: u64, cx: &mut Context<Self>) {
        if self.recognize_leader(from, term, cx) {
            self.grant_lease(cx);
            cx.send(from, Message::Confirmed { term, round });
        }
    }

    /// Grants a lease, if leases are on: the node ignores candidates for the shortest election timeout.
    pub(super) fn grant_lease(&mut self, cx: &mut Context<Self>) {
        if cx.config().reads == Reads::Lease {
            self.has_granted_lease = true;
            cx.set_timer(Timer::Grant, cx.config().election_timeout.min);
        }
    }

    pub(super) fn on_confirmed(&mut self, from: NodeId, term: Term, round: u64, cx: &mut Context<Self>) {
        // Each term counts its rounds from 1.
        let Role::Leader { readings, .. } = &mut self.role else { return };
        if term == cx.stable().promised && readings.answer(from, round) {
            self.end_round_if_confirmed(cx);
        }
    }

    fn end_round_if_confirmed(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { readings, .. } = &mut self.role else { return };
        if !readings.answered().is_majority_of(cx.nodes()) {
            return;
        }
        let again = readings.end_round(cx.config().lease());
        self.answer_reads(cx);
        if again {
            self.begin_round(cx);
        }
    }

    /// Answers all reads whose round is complete and whose read index is applied.
    pub(super) fn answer_reads(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { readings, .. } = &mut self.role else { return };
        for (request, key) in readings.take_ready(self.last_applied) {
            cx.reply(request, Outcome::Done(Reply::Value(self.state_machine.value(key))));
        }
    }
}

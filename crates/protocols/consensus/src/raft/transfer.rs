//! Leadership transfer (thesis, 3.10).
//!
//! "The prior leader stops accepting new client requests", "fully updates the target server's log", and "sends a
//! TimeoutNow request to the target server", which "has the same effect as the target server's election timer firing".
//! "If leadership transfer does not complete after about an election timeout, the prior leader aborts the transfer and
//! resumes accepting client requests."
//!
//! If `transfer` is configured, each leader does this from time to time. It picks the new leader at random among the
//! voters.

use crate::raft::{Bug, Message, Raft, Role, Timer};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{LogFact, Term};

impl Raft {
    /// Starts a transfer, or gives up the current one.
    pub(super) fn on_transfer_time(&mut self, cx: &mut Context<Self>) {
        let Some(every) = cx.config().transfer else { return };
        let id = cx.id();
        let others: Vec<NodeId> = NodeId::all(cx.nodes()).filter(|node| *node != id && self.may_vote(*node)).collect();
        let Role::Leader { extras, .. } = &mut self.role else { return };
        let waits = extras.successor.filter(|_| cx.config().bugs.makes(Bug::TransferNeverGivenUp));
        if extras.successor.take().is_some() || others.is_empty() {
            extras.successor = waits;
            return cx.set_timer(Timer::Transfer, every);
        }
        let chosen = others[cx.choose(others.len() as u64) as usize];
        extras.successor = Some(chosen);
        cx.set_timer(Timer::Transfer, cx.config().election_timeout.min);
        self.hand_over_if_ready(cx);
    }

    /// Sends `TimeoutNow` once the successor's log matches the leader's.
    pub(super) fn hand_over_if_ready(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { progress, extras, .. } = &mut self.role else { return };
        let Some(successor) = extras.successor else { return };
        if progress[successor.index()].matched == cx.stable().last_index() {
            // From now on, voters may accept a candidate at any time, however late this message arrives. The lease is
            // therefore no longer safe.
            if !cx.config().bugs.makes(Bug::LeaseKeptWhileHandingOver) {
                extras.readings.give_up_lease();
            }
            cx.fact(LogFact::HandedOver { term: cx.stable().term });
            cx.send(successor, Message::TimeoutNow { term: cx.stable().term });
            // The successor needs time for its election. A new entry would make its log outdated.
            cx.set_timer(Timer::Transfer, cx.config().election_timeout.min);
        }
    }

    /// Starts an election at the leader's request.
    pub(super) fn on_timeout_now(&mut self, term: Term, cx: &mut Context<Self>) {
        let follows = matches!(self.role, Role::Follower | Role::PreCandidate { .. });
        if term != cx.stable().term || !follows || !self.may_campaign(cx.id()) {
            return;
        }
        if cx.config().pre_vote && cx.config().bugs.makes(Bug::TimeoutNowRunsPreVote) {
            return self.start_pre_vote(cx);
        }
        self.start_election(true, cx);
    }
}

//! Leadership transfer (thesis, 3.10).
//!
//! "The prior leader stops accepting new client requests", "fully updates the target server's log", and "sends a
//! TimeoutNow request to the target server", which "has the same effect as the target server's election timer firing".
//! "If leadership transfer does not complete after about an election timeout, the prior leader aborts the transfer and
//! resumes accepting client requests."
//!
//! The fault `transfer` asks the leader for this. If the option `transfer` is set, each leader also does it from time
//! to time, and picks the new leader at random among the voters.

use crate::raft::election::Campaign;
use crate::raft::{Message, Raft, Role, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::{LogFact, Term};

impl Raft {
    /// Starts a transfer, or gives up the current one.
    pub(super) fn on_transfer_timer(&mut self, cx: &mut Context<Self>) {
        let others: Vec<NodeId> = cx.peers().filter(|peer| self.is_voter(*peer)).collect();
        let Role::Leader { extras, .. } = &mut self.role else { return };

        // The successor may be down, and clients are refused for as long as the transfer lasts.
        let abandoned = extras.successor.take();
        planted!(cx, Bug::TransferNeverGivenUp if abandoned.is_some() => extras.successor = abandoned);

        let Some(every) = cx.config().transfer else { return };
        if abandoned.is_some() || others.is_empty() {
            return cx.set_timer(Timer::Transfer, every);
        }
        let successor = others[cx.choose(others.len() as u64) as usize];
        self.transfer_to(successor, cx);
    }

    /// Starts a transfer, instead of any that is under way.
    pub(super) fn transfer_to(&mut self, successor: NodeId, cx: &mut Context<Self>) {
        // Only another voter can win the election. An administrator may not know the members, or who leads.
        if successor == cx.id() || !self.is_voter(successor) {
            return;
        }
        let Role::Leader { extras, .. } = &mut self.role else { return };

        (extras.successor, extras.is_successor_told) = (Some(successor), false);
        cx.set_timer(Timer::Transfer, cx.config().election_timeout.min);
        self.hand_over_if_ready(cx);
    }

    /// Sends `TimeoutNow` once the successor's log matches the leader's.
    pub(super) fn hand_over_if_ready(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { progress, extras, .. } = &mut self.role else { return };
        let Some(successor) = extras.successor else { return };
        assert_ne!(successor, cx.id(), "a leader is not its own successor");

        // With a shorter log, the successor could lose the election.
        if progress[successor.index()].matched != cx.stable().last_index() {
            return;
        }
        let term = cx.stable().term;

        // The first message may be lost. Repeating it does not prolong the transfer, or it would never be given up.
        if std::mem::replace(&mut extras.is_successor_told, true) {
            return cx.send(successor, Message::TimeoutNow { term });
        }
        cx.fact(LogFact::HandedOver { term });
        cx.send(successor, Message::TimeoutNow { term });

        // The successor needs time for its election. A new entry would make its log outdated.
        cx.set_timer(Timer::Transfer, cx.config().election_timeout.min);

        // However late the message arrives, voters will accept its receiver at once. No lease is safe from now on.
        planted!(cx, Bug::LeaseKeptWhileHandingOver => return);
        extras.readings.give_up_lease();
    }

    /// Starts an election at the leader's request.
    pub(super) fn on_timeout_now(&mut self, term: Term, cx: &mut Context<Self>) {
        // A delayed or repeated message must not start another election.
        let follows = matches!(self.role, Role::Follower | Role::PreCandidate { .. });
        if term != cx.stable().term || !follows || !self.may_campaign(cx.id()) {
            return;
        }

        // There is no pre-vote: the voters hear from the leader, and would refuse it.
        planted!(cx, Bug::TimeoutNowRunsPreVote if cx.config().pre_vote => return self.start_pre_vote(cx));
        self.start_election(Campaign::Transfer, cx);
    }
}

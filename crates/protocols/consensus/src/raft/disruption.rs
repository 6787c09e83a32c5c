//! Preventing disruptions: PreVote (thesis, 9.6), check-quorum (6.2), and ignoring candidates while a leader is active
//! (4.2.3).
//!
//! Three situations make a healthy cluster unavailable. A node returns from a partition with a high term and deposes a
//! leader that all others hear. A removed node does the same again and again. A leader that hears from no other node
//! keeps its clients waiting. Each of the three rules prevents one part of this, and each needs the others (see the
//! Cloudflare outage of 2 November 2020).

use crate::raft::disk::LogPosition;
use crate::raft::election::Campaign;
use crate::raft::{Config, Extras, Message, Raft, Role, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::replicated_log::Term;
use splitbrain_parts::quorum::Tally;

impl Raft {
    /// "In the Pre-Vote algorithm, a candidate only increments its term if it first learns from a majority of the
    /// cluster that they would be willing to grant the candidate their votes" (9.6).
    pub(super) fn start_pre_vote(&mut self, cx: &mut Context<Self>) {
        assert!(!self.leads(), "{} leads {}, and needs no election", cx.id(), cx.stable().term);

        self.leader = None;
        self.role = Role::PreCandidate { votes: Tally::of(cx.id()) };
        self.reset_election_timer(cx);

        let LogPosition { term: last_term, index: last_index } = cx.stable().last_position();
        self.send_to_voters(Message::PreVote { term: cx.stable().term, last_index, last_term }, cx);
        self.count_pre_votes(cx);
    }

    /// A voter would grant its vote "if the candidate's log is sufficiently up-to-date, and the voters have not
    /// received heartbeats from a valid leader for at least a baseline election timeout" (9.6).
    pub(super) fn on_pre_vote(&mut self, from: NodeId, term: Term, log: LogPosition, cx: &mut Context<Self>) {
        assert!(log.term <= term, "{from} is in {term}, but has an entry of {}", log.term);
        let current_term = cx.stable().term;

        let is_eligible = term == current_term && Self::is_up_to_date(log, cx);
        let granted = is_eligible && !self.has_leader();
        planted!(cx, Bug::PreVoteIgnoresLeader => let granted = is_eligible);

        // The answer promises nothing, so the voter writes nothing, and its own timer goes on.
        planted!(cx, Bug::PreVoteAnswerResetsTimer if !self.leads() => self.reset_election_timer(cx));
        cx.send(from, Message::PreVoteResponse { term: current_term, granted });
    }

    pub(super) fn on_pre_vote_response(&mut self, from: NodeId, term: Term, granted: bool, cx: &mut Context<Self>) {
        let Role::PreCandidate { votes } = &mut self.role else { return };
        if granted && term == cx.stable().term {
            votes.add(from);
            self.count_pre_votes(cx);
        }
    }

    fn count_pre_votes(&mut self, cx: &mut Context<Self>) {
        let Role::PreCandidate { votes } = &self.role else { unreachable!("only a pre-candidate has pre-votes") };
        if self.is_quorum(votes, cx.nodes()) {
            self.start_election(Campaign::Timeout, cx);
        }
    }

    /// "If a server receives a RequestVote request within the minimum election timeout of hearing from a current
    /// leader, it does not update its term or grant its vote." (4.2.3) `RequestVoteNow` is exempt: the leader itself
    /// has asked for that election.
    ///
    /// Without `check_quorum`, this applies only to removed nodes. They hear from no leader, and would never stop.
    pub(super) fn ignores(&self, from: NodeId, message: &Message, cx: &Context<Self>) -> bool {
        planted!(cx, Bug::TransferIgnored
            if cx.config().check_quorum && self.has_leader() && matches!(message, Message::RequestVoteNow { .. }) =>
            return true);
        let Message::RequestVote { last_term: term, last_index: index, .. } = *message else { return false };
        self.has_leader() && (cx.config().check_quorum || self.may_be_removed(from, LogPosition { term, index }, cx))
    }

    /// A follower need not know of a removal yet. But then it lags behind its leader, or the candidate behind it.
    fn may_be_removed(&self, candidate: NodeId, log: LogPosition, cx: &Context<Self>) -> bool {
        let is_any_behind = self.commit_index < self.leader_commit || log < cx.stable().last_position();
        let may_be_removed = !self.is_voter(candidate) || is_any_behind && self.may_have_changed_members(cx);
        planted!(cx, Bug::RemovedNodeHeeded => let may_be_removed = false);
        may_be_removed
    }

    /// Whether this node leads or has recently heard from a leader.
    fn has_leader(&self) -> bool {
        self.has_recent_leader || self.leads()
    }

    /// Starts the period in which this node ignores candidates: the shortest election timeout. A node also does this at
    /// its start. It may have heard from a leader just before a crash, and its vote could break that leader's lease.
    pub(super) fn remember_leader(&mut self, cx: &mut Context<Self>) {
        let may_meet_removed = cx.config().membership.is_some();
        if cx.config().pre_vote || cx.config().check_quorum || may_meet_removed {
            self.has_recent_leader = true;
            cx.set_timer(Timer::Recency, cx.config().election_timeout.min);
        }
    }

    /// "A leader steps down if an election timeout elapses without a successful round of heartbeats to a majority of
    /// its cluster; this allows clients to retry their requests with another server." (6.2)
    pub(super) fn check_quorum(&mut self, cx: &mut Context<Self>) {
        let Role::Leader { extras, .. } = &mut self.role else { return };

        // Each period needs new answers.
        let active = std::mem::take(&mut extras.active).with(cx.id());
        planted!(cx, Bug::AnswersNeverCleared => extras.active = active.clone());

        let has_quorum = self.is_quorum(&active, cx.nodes());
        planted!(cx, Bug::NoCheckQuorum => let has_quorum = true);
        if has_quorum {
            cx.set_timer(Timer::Quorum, cx.config().election_timeout.max);
        } else {
            self.leader = None;
            self.become_follower(cx);
        }
    }

    /// Sets the timers for the optional tasks of a leader.
    pub(super) fn set_leader_timers(&mut self, cx: &mut Context<Self>) {
        if cx.config().check_quorum {
            cx.set_timer(Timer::Quorum, cx.config().election_timeout.max);
        }
        if let Some(membership) = &cx.config().membership {
            cx.set_timer(Timer::Administrator, membership.every);
        }
        if let Some(every) = cx.config().transfer {
            cx.set_timer(Timer::Transfer, every);
        }
    }

    /// Cancels the heartbeats, and the timers for the optional tasks.
    pub(super) fn cancel_leader_timers(&self, cx: &mut Context<Self>) {
        cx.cancel_timer(Timer::Heartbeat);
        if cx.config().check_quorum {
            cx.cancel_timer(Timer::Quorum);
        }
        if cx.config().membership.is_some() {
            cx.cancel_timer(Timer::Administrator);
        }
        let is_transferring = matches!(&self.role, Role::Leader { extras, .. } if extras.successor.is_some());
        if cx.config().transfer.is_some() || is_transferring {
            cx.cancel_timer(Timer::Transfer);
        }
    }
}

impl Extras {
    /// Records that a node has answered the leader in the current term.
    pub(super) fn mark_active(&mut self, node: NodeId, config: &Config) {
        if config.check_quorum {
            self.active.add(node);
        }
    }
}

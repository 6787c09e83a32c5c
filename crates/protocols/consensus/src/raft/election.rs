//! Leader election (sections 5.2 and 5.4.1).

use crate::raft::disk::LogPosition;
use crate::raft::{Change, Extras, Message, Progress, Raft, Role, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId, SortedSet};
use splitbrain_families::replicated_log::{Command, Index, LogFact, Term};
use splitbrain_parts::quorum::Tally;

/// Why a node starts an election.
pub(super) enum Campaign {
    Timeout,
    /// The leader has asked for it, so even voters that hear from the leader take part (thesis, 3.10).
    Transfer,
}

impl Raft {
    /// "If a follower receives no communication over a period of time called the election timeout, then it assumes
    /// there is no viable leader and begins an election to choose a new leader." (5.2)
    pub(super) fn on_election_timeout(&mut self, cx: &mut Context<Self>) {
        assert!(!self.leads(), "a leader has no election timer");

        if !self.may_campaign(cx.id()) {
            // A learner or a removed node cannot win, and its higher term would depose the leader.
            self.reset_election_timer(cx);
        } else if cx.config().pre_vote {
            self.start_pre_vote(cx);
        } else {
            self.start_election(Campaign::Timeout, cx);
        }
    }

    /// "To begin an election, a follower increments its current term and transitions to candidate state. It then votes
    /// for itself and issues RequestVote RPCs in parallel to each of the other servers in the cluster." (5.2)
    pub(super) fn start_election(&mut self, campaign: Campaign, cx: &mut Context<Self>) {
        assert!(!self.leads(), "{} leads {}, and needs no election", cx.id(), cx.stable().term);

        let term = cx.stable().term.next();
        cx.write(Change::Term(term));
        cx.write(Change::Vote { term, candidate: cx.id() });
        self.voted_for = Some(cx.id());
        self.leader = None;
        self.role = Role::Candidate { votes: Tally::of(cx.id()) };

        // If the votes are split or lost, the timer starts another election.
        self.reset_election_timer(cx);

        let LogPosition { term: last_term, index: last_index } = cx.stable().last_position();
        let request = match campaign {
            Campaign::Timeout => Message::RequestVote { term, last_index, last_term },
            Campaign::Transfer => Message::RequestVoteNow { term, last_index, last_term },
        };
        self.send_to_voters(request, cx);

        // A single voter wins with its own vote.
        self.count_votes(cx);
    }

    /// Figure 2, RequestVote, receiver implementation.
    pub(super) fn on_request_vote(&mut self, from: NodeId, term: Term, log: LogPosition, cx: &mut Context<Self>) {
        assert!(log.term < term, "{from} campaigns in {term}, but has an entry of {}", log.term);
        let current_term = cx.stable().term;

        // Any two majorities share a voter. With one vote per term, they cannot elect two leaders. The same candidate
        // may ask again, because the network can repeat its request.
        let can_vote = term == current_term && self.voted_for.is_none_or(|candidate| candidate == from);

        // A committed entry is on a majority, so each winner needs the vote of a node that has it. That node refuses
        // candidates that may lack it (5.4.1).
        let granted = can_vote && Self::is_up_to_date(log, cx);

        if granted && self.voted_for.is_none() {
            self.vote_for(from, cx);
        }

        // Only a granted vote resets the timer. Otherwise a hopeless candidate could keep all others from campaigning.
        if granted {
            self.reset_election_timer(cx);
        } else {
            self.give_way_to(log, cx);
        }
        planted!(cx, Bug::TimerResetOnDeniedVote if !granted && !self.leads() => self.reset_election_timer(cx));

        cx.send(from, Message::Vote { term: current_term, granted });
    }

    /// Lets a candidate with a better log go first. While the members change, it may not be among this node's voters.
    /// It then never hears of this node's elections, and its term is never the higher one.
    fn give_way_to(&mut self, candidate_log: LogPosition, cx: &mut Context<Self>) {
        let is_candidate = matches!(self.role, Role::Candidate { .. });
        if is_candidate && self.configuration.is_some() && candidate_log > cx.stable().last_position() {
            self.reset_election_timer(cx);
        }
    }

    /// "If the logs have last entries with different terms, then the log with the later term is more up-to-date. If the
    /// logs end with the same term, then whichever log is longer is more up-to-date." (5.4.1)
    pub(super) fn is_up_to_date(candidate_log: LogPosition, cx: &Context<Self>) -> bool {
        let up_to_date = candidate_log >= cx.stable().last_position();
        planted!(cx, Bug::UpToDateByLength => let up_to_date = candidate_log.index >= cx.stable().last_index());
        planted!(cx, Bug::NoUpToDateCheck => let up_to_date = true);
        up_to_date
    }

    /// Writes the vote to disk. A node that forgot it in a crash could vote again in the same term.
    fn vote_for(&mut self, candidate: NodeId, cx: &mut Context<Self>) {
        assert!(self.voted_for.is_none(), "{} has already voted in {}", cx.id(), cx.stable().term);

        self.voted_for = Some(candidate);
        planted!(cx, Bug::VoteNotPersisted => return);
        cx.write(Change::Vote { term: cx.stable().term, candidate });
    }

    pub(super) fn on_vote(&mut self, from: NodeId, term: Term, granted: bool, cx: &mut Context<Self>) {
        // The election may be won or lost by now.
        let Role::Candidate { votes } = &mut self.role else { return };

        // A vote of an earlier term was for an earlier candidacy. Its voter may have chosen another node in this term.
        let counts = granted && term == cx.stable().term;
        planted!(cx, Bug::StaleVotesCounted => let counts = granted);
        if counts {
            votes.add(from);
            self.count_votes(cx);
        }
    }

    /// "A candidate wins an election if it receives votes from a majority of the servers in the full cluster for the
    /// same term." (5.2)
    fn count_votes(&mut self, cx: &mut Context<Self>) {
        let Role::Candidate { votes } = &self.role else { unreachable!("only a candidate has votes") };

        let elected = self.is_quorum(votes, cx.nodes());
        planted!(cx, Bug::HalfIsAMajority => let elected = elected || votes.count() >= cx.nodes() / 2);
        planted!(cx, Bug::JointElectionByNewMajority => let elected = elected || self.is_majority_of_new(votes));
        if elected {
            self.become_leader(cx);
        }
    }

    /// "When a leader first comes to power, it initializes all nextIndex values to the index just after the last one in
    /// its log" (5.3).
    pub(super) fn become_leader(&mut self, cx: &mut Context<Self>) {
        assert_eq!(self.voted_for, Some(cx.id()), "a leader has voted for itself");
        cx.fact(LogFact::Elected { term: cx.stable().term });

        let next = cx.stable().last_index().next();
        let progress = vec![Progress { next, matched: Index(0), inflight: 0 }; cx.nodes() as usize];
        self.role = Role::Leader { progress, asked: SortedSet::new(), begins: next, extras: Extras::default() };
        self.leader = Some(cx.id());
        cx.cancel_timer(Timer::Election);
        self.set_leader_timers(cx);

        // Entries of earlier terms commit only together with one of this term (5.4.2), and clients may be idle (8).
        self.append_as_leader(Command::Noop, cx);

        // The heartbeats end the other candidacies, and prevent new ones.
        self.send_heartbeats(cx);
        if Self::pipelines(cx) {
            self.replicate_to_all(cx);
        }
    }

    /// "If one server's current term is smaller than the other's, then it updates its current term to the larger value.
    /// If a candidate or leader discovers that its term is out of date, it immediately reverts to follower state."
    /// (5.1)
    pub(super) fn adopt_term(&mut self, term: Term, cx: &mut Context<Self>) {
        let old_term = cx.stable().term;
        assert!(term > old_term, "{} would go from {old_term} to {term}", cx.id());

        cx.write(Change::Term(term));
        planted!(cx, Bug::FirstTermNotPersisted if old_term == Term(0) => cx.skip_sync());

        // A vote and a leader belong to one term.
        self.voted_for = None;
        self.leader = None;
        self.become_follower(cx);
        if cx.config().term_resets_timer {
            self.reset_election_timer(cx);
        }
    }

    /// Becomes a follower in the current term. The node keeps its vote, and also its uncommitted entries: a majority
    /// may have them.
    pub(super) fn become_follower(&mut self, cx: &mut Context<Self>) {
        if self.leads() {
            planted!(cx, Bug::SuffixDroppedOnStepDown if cx.stable().last_index() > self.commit_index =>
                self.truncate_after(self.commit_index, cx));
            self.abandon_requests(cx);
            self.cancel_leader_timers(cx);
            self.reset_election_timer(cx);
        }

        self.role = Role::Follower;
        planted!(cx, Bug::VoteClearedOnStepDown if self.voted_for.is_some() => self.voted_for = None);
    }

    /// Follows the sender of a message that only the leader of the current term sends: "the candidate recognizes the
    /// leader as legitimate and returns to follower state" (5.2).
    pub(super) fn recognize_leader(&mut self, leader: NodeId, cx: &mut Context<Self>) {
        self.become_follower(cx);
        self.leader = Some(leader);

        self.reset_election_timer(cx);
        planted!(cx, Bug::HeartbeatResetsNoTimer => cx.skip_timer());
        self.remember_leader(cx);
    }

    /// "Raft uses randomized election timeouts to ensure that split votes are rare and that they are resolved quickly."
    /// (5.2) The timer draws its length from the range.
    pub(super) fn reset_election_timer(&self, cx: &mut Context<Self>) {
        let timeout = cx.config().election_timeout;
        planted!(cx, Bug::IdenticalTimeouts => let timeout = timeout.min.into());
        cx.set_timer(Timer::Election, timeout);
    }
}

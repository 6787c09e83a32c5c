//! The proposer (section 2.2, phases 1 and 2; section 2.4 on progress).

use crate::paxos::{Change, Message, Paxos, Phase, Proposal, Timer};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Nanos, NodeId, Span};
use splitbrain_families::consensus::{Ballot, ConsensusFact, Decree, Value, Vote};
use splitbrain_parts::quorum::Tally;

/// How many times the interval of the back-off can double.
const DOUBLINGS: u32 = 6;

impl Proposal {
    /// Returns the longest wait of this back-off, which is twice that of the previous one.
    fn next_backoff(&mut self, first: Nanos) -> Nanos {
        self.preempted += 1;
        first * (1 << (self.preempted - 1).min(DOUBLINGS))
    }
}

impl Paxos {
    /// Starts a ballot for a client that wants to propose a value or to learn the chosen one. Learning may need a
    /// ballot too: "if a learner needs to know whether a value has been chosen, it can have a proposer issue a
    /// proposal" (2.3).
    pub(super) fn propose(&mut self, decree: Decree, value: Option<Value>, cx: &mut Context<Self>) {
        let Some(proposal) = self.proposals.get_mut(&decree) else {
            let (ballot, heard) = (Ballot::default(), Ballot::default());
            let fresh = Proposal { ballot, own: value, phase: Phase::Idle, heard, preempted: 0 };
            self.proposals.insert(decree, fresh);
            return self.begin_ballot(decree, cx);
        };

        // The proposer needs only one value. The other clients learn which value was chosen.
        proposal.own = proposal.own.or(value);
        if proposal.phase == Phase::Idle && proposal.own.is_some() {
            self.begin_ballot(decree, cx);
        }
    }

    /// "A proposer selects a proposal number n and sends a *prepare* request with number n to a majority of acceptors."
    /// (2.2, phase 1a) This proposer asks all acceptors, because some may be down.
    ///
    /// "Each proposer remembers (in stable storage) the highest-numbered proposal it has tried to issue, and begins
    /// phase 1 with a higher proposal number than any it has already used." (2.5)
    pub(super) fn begin_ballot(&mut self, decree: Decree, cx: &mut Context<Self>) {
        let Some(proposal) = self.proposals.get_mut(&decree) else { return };

        // A ballot that this node has used may already have a value, and acceptors reject one below their promise.
        let used = cx.stable().begun(decree).round;
        planted!(cx, Bug::BallotUsedAgain => let used = used.min(proposal.ballot.round));
        let promised = self.acceptors.get(&decree).map_or(0, |own| own.promised.round);
        let round = used.max(proposal.heard.round).max(promised) + 1;

        // "Different proposers choose their numbers from disjoint sets of numbers" (2.5).
        let ballot = Ballot { round, node: cx.id() };
        planted!(cx, Bug::BallotWithoutNode => let ballot = Ballot { round, node: NodeId::default() });
        assert!(ballot > proposal.ballot, "{} would go back from {} to {ballot}", cx.id(), proposal.ballot);

        cx.write(Change::Begin { decree, ballot });
        proposal.ballot = ballot;
        proposal.phase = Phase::Preparing { promises: Tally::default(), reported: None };

        // A lost message is not repeated. The timer begins the next ballot instead.
        cx.set_timer(Timer::Retry(decree), cx.config().patience);
        planted!(cx, Bug::NoPreparePhase if proposal.own.is_some() => return self.issue(decree, cx));
        self.send_to_acceptors(Message::Prepare { decree, ballot }, cx);
    }

    /// Counts a promise, and remembers the highest vote that any acceptor reports.
    pub(super) fn on_promise(
        &mut self,
        from: NodeId,
        decree: Decree,
        ballot: Ballot,
        accepted: Option<Vote>,
        cx: &mut Context<Self>,
    ) {
        // The value may be chosen by now, or the proposer may have had its quorum without this promise.
        let Some(proposal) = self.proposals.get_mut(&decree) else { return };
        let Phase::Preparing { promises, reported } = &mut proposal.phase else { return };

        // After a promise for an earlier ballot, the acceptor may have voted for a value that it has not reported.
        let is_current = ballot == proposal.ballot;
        planted!(cx, Bug::StalePromiseCounted => let is_current = ballot <= proposal.ballot);
        if !is_current {
            return;
        }
        promises.add(from);

        // If a value was chosen, all later votes are for it. So the highest vote has it (P2b).
        if let Some(vote) = accepted {
            let is_highest = reported.is_none_or(|best| vote.ballot > best.ballot);
            planted!(cx, Bug::LowestVoteTaken => let is_highest = reported.is_none() || !is_highest);
            if is_highest {
                *reported = Some(vote);
            }
        }

        if cx.config().is_quorum(promises.count(), cx.config().phase1_quorum, cx.nodes()) {
            self.issue(decree, cx);
        }
    }

    /// "If the proposer receives a response to its prepare requests from a majority of acceptors, then it sends an
    /// *accept* request to each of those acceptors for a proposal numbered n with a value v, where v is the value of
    /// the highest-numbered proposal among the responses, or is any value if the responses reported no proposals."
    /// (2.2, phase 2a)
    fn issue(&mut self, decree: Decree, cx: &mut Context<Self>) {
        let proposal = self.proposals.get_mut(&decree).expect("a ballot belongs to a proposal");
        let Phase::Preparing { reported, .. } = proposal.phase else { unreachable!("a ballot has only one value") };

        // The reported value may be chosen without anyone knowing. Only without one is the proposer free to choose.
        let value = reported.map(|vote| vote.value).or(proposal.own);
        planted!(cx, Bug::OwnValueKept => let value = proposal.own.or(value));
        let Some(value) = value else {
            // No value was chosen in a lower ballot, and no client has proposed one. The proposer tries again later.
            proposal.phase = Phase::Idle;

            // Each of its ballots preempts a proposer that has a value, so it backs off as after a rejection.
            if let Some(first) = cx.config().backoff {
                let (patience, longest) = (cx.config().patience, proposal.next_backoff(first));
                cx.set_timer(Timer::Retry(decree), Span::new(patience, patience + longest));
            }
            return;
        };

        proposal.phase = Phase::Accepting;
        let ballot = proposal.ballot;
        cx.fact(ConsensusFact::Issued { decree, ballot, value });
        self.send_to_acceptors(Message::Accept { decree, ballot, value }, cx);
    }

    /// Backs off, because another proposer has a higher ballot. If both started again at once, the result could be that
    /// "two proposers each keep issuing a sequence of proposals with increasing numbers, none of which are ever chosen"
    /// (2.4).
    pub(super) fn on_nack(&mut self, decree: Decree, ballot: Ballot, promised: Ballot, cx: &mut Context<Self>) {
        // Several acceptors may reject the same ballot. The proposer reacts only to the first.
        let Some(proposal) = self.proposals.get_mut(&decree) else { return };
        if ballot != proposal.ballot || matches!(proposal.phase, Phase::BackingOff | Phase::Idle) {
            return;
        }
        proposal.heard = proposal.heard.max(promised);

        // As the random waits grow, one proposer soon has enough time alone for both phases.
        let Some(first) = cx.config().backoff else { return self.begin_ballot(decree, cx) };
        let longest = proposal.next_backoff(first);
        proposal.phase = Phase::BackingOff;
        cx.set_timer(Timer::Retry(decree), Span::new(Nanos::ZERO, longest));
    }

    /// Tosses this node's coin for `leader_by_first_head`. On tails, it is the turn of the next node.
    pub(super) fn toss(&mut self, cx: &mut Context<Self>) {
        self.leads = cx.choose(2) == 1;
        if self.leads {
            return;
        }
        match NodeId::all(cx.nodes()).find(|node| *node > cx.id()) {
            Some(next) => cx.send(next, Message::Toss),
            None => self.all_tails = cx.config().toss_again,
        }
    }

    /// Starts another round of tosses if the last one has found no leader. Only the last node knows that, so two rounds
    /// never overlap. Clients try one node after another, so they reach it.
    pub(super) fn toss_again_if_leaderless(&mut self, cx: &mut Context<Self>) {
        if self.all_tails {
            self.all_tails = false;
            self.send_or_handle(NodeId::default(), Message::Toss, cx);
        }
    }
}

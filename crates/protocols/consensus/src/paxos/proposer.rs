//! The proposer (section 2.2, phases 1 and 2; section 2.4 on progress).

use crate::paxos::{Bug, Change, Message, Paxos, Phase, Proposal, Timer};
use splitbrain_core::node::{Context, Nanos, NodeId, Span};
use splitbrain_families::consensus::{Ballot, ConsensusFact, Decree, Value, Vote};
use splitbrain_parts::quorum::Tally;

/// How many times the interval of the back-off can double.
const DOUBLINGS: u32 = 6;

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
        let promised = self.acceptors.get(&decree).map_or(0, |own| own.promised.round);
        let begun = cx.stable().begun(decree).round;
        let forgets = cx.config().bugs.makes_if(Bug::BallotUsedAgain, || begun > proposal.ballot.round);
        let begun = if forgets { proposal.ballot.round } else { begun };
        let round = 1 + begun.max(proposal.heard.round).max(promised);
        let without = cx.config().bugs.makes_if(Bug::BallotWithoutNode, || cx.id() != NodeId::default());
        let node = if without { NodeId::default() } else { cx.id() };
        let ballot = Ballot { round, node };
        cx.write(Change::Begin { decree, ballot });
        proposal.ballot = ballot;
        proposal.phase = Phase::Preparing { promises: Tally::default(), reported: None };
        cx.set_timer(Timer::Retry(decree), cx.config().patience);
        if proposal.own.is_some() && cx.config().bugs.makes(Bug::NoPreparePhase) {
            return self.issue(decree, cx);
        }
        self.tell_acceptors(Message::Prepare { decree, ballot }, cx);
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
    /// never overlap. A client that the other nodes refuse gets here too.
    pub(super) fn toss_again_if_leaderless(&mut self, cx: &mut Context<Self>) {
        if self.all_tails {
            self.all_tails = false;
            self.send_or_handle(NodeId::default(), Message::Toss, cx);
        }
    }

    /// Counts a promise for the current ballot. Promises for earlier ballots are ignored.
    pub(super) fn on_promise(
        &mut self,
        from: NodeId,
        decree: Decree,
        ballot: Ballot,
        accepted: Option<Vote>,
        cx: &mut Context<Self>,
    ) {
        let stale = |proposal: &Proposal| proposal.ballot > ballot && cx.config().bugs.makes(Bug::StalePromiseCounted);
        let counts = |proposal: &&mut Proposal| proposal.ballot == ballot || stale(proposal);
        let Some(proposal) = self.proposals.get_mut(&decree).filter(counts) else { return };
        let Phase::Preparing { promises, reported } = &mut proposal.phase else { return };
        promises.add(from);
        if let Some(vote) = accepted {
            let takes_lower = || cx.config().bugs.makes(Bug::LowestVoteTaken);
            if reported.is_none_or(|best| (vote.ballot > best.ballot) != takes_lower()) {
                *reported = Some(vote);
            }
        }
        let (count, quorum) = (promises.count(), cx.config().phase1(cx.nodes()));
        if cx.config().suffices(count, quorum, cx.nodes()) {
            self.issue(decree, cx);
        }
    }

    /// "If the proposer receives a response to its prepare requests from a majority of acceptors, then it sends an
    /// *accept* request to each of those acceptors for a proposal numbered n with a value v, where v is the value of
    /// the highest-numbered proposal among the responses, or is any value if the responses reported no proposals."
    /// (2.2, phase 2a)
    fn issue(&mut self, decree: Decree, cx: &mut Context<Self>) {
        let Some(proposal) = self.proposals.get_mut(&decree) else { return };
        let Phase::Preparing { reported, .. } = &proposal.phase else { return };
        let value = match reported {
            Some(vote) => match proposal.own {
                Some(own) if own != vote.value && cx.config().bugs.makes(Bug::OwnValueKept) => Some(own),
                Some(_) | None => Some(vote.value),
            },
            None => proposal.own,
        };
        let Some(value) = value else {
            // No value was chosen in a lower ballot, and no client has proposed one. The proposer tries again later.
            proposal.phase = Phase::Idle;
            return;
        };
        proposal.phase = Phase::Accepting;
        let ballot = proposal.ballot;
        cx.fact(ConsensusFact::Issued { decree, ballot, value });
        self.tell_acceptors(Message::Accept { decree, ballot, value }, cx);
    }

    /// Backs off, because another proposer has a higher ballot. If both started again at once, the result could be that
    /// "two proposers each keep issuing a sequence of proposals with increasing numbers, none of which are ever chosen"
    /// (2.4).
    pub(super) fn on_nack(&mut self, decree: Decree, ballot: Ballot, promised: Ballot, cx: &mut Context<Self>) {
        let Some(proposal) = self.proposals.get_mut(&decree).filter(|proposal| proposal.ballot == ballot) else {
            return;
        };
        match proposal.phase {
            Phase::Preparing { .. } | Phase::Accepting => {}
            // The proposer has already reacted to an earlier rejection.
            Phase::BackingOff | Phase::Idle => return,
        }
        proposal.heard = proposal.heard.max(promised);
        let Some(first) = cx.config().backoff else { return self.begin_ballot(decree, cx) };
        let longest = first * (1 << proposal.preempted.min(DOUBLINGS));
        proposal.preempted += 1;
        proposal.phase = Phase::BackingOff;
        cx.set_timer(Timer::Retry(decree), Span::new(Nanos::ZERO, longest));
    }
}

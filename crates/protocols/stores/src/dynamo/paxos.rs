//! Lightweight transactions: Paxos among the replicas of one key (Ellis 2013, in the form of Rystsov 2018, *CASPaxos*).
//!
//! A coordinator collects promises, applies its operation to the latest accepted state, and proposes the result. A read
//! must propose too, because the state that it has found may be on a minority only. The state includes the last request
//! of each client, so a coordinator can try again without executing anything twice.

use super::membership::send;
use super::state::{Change, Message, Timer};
use super::{Bug, Dynamo};
use crate::families::versioned_store::VersionFact;
use splitbrain_core::node::{Context, Nanos, NodeId, Outcome, RequestId, Span};
use splitbrain_families::replicated_log::Command;
use splitbrain_families::store::sessions::{Reply, Token};
use splitbrain_families::store::{Element, Key, Op};
use splitbrain_parts::machine::{Answer, Machine};
use splitbrain_parts::quorum::Tally;
use std::fmt;
use std::sync::Arc;

/// A round, and the request that makes it unique.
pub type Ballot = (u64, RequestId);

/// The number of ballots after which a coordinator gives up.
pub const ATTEMPTS_MAX: u64 = 4;

#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Proposal {
    pub ballot: Ballot,
    state: Arc<Machine>,
}

impl fmt::Debug for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "state {:06x} in {:?}", Machine::hash(&self.state) >> 40, self.ballot)
    }
}

impl Proposal {
    /// Returns the value of a key in the proposed state.
    pub fn value(&self, key: Key) -> Vec<Element> {
        self.state.value(key)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Acceptor {
    pub promised: Option<Ballot>,
    pub accepted: Option<Proposal>,
}

#[derive(Clone, Debug)]
pub struct Transaction {
    op: Op,
    attempt: u64,
    round: u64,
    /// The replicas that have promised, or those that have accepted once the proposal is sent.
    votes: Tally,
    /// The accepted proposal with the highest ballot among the promises.
    latest: Option<Proposal>,
    /// The result, once the proposal is sent.
    outcome: Option<Outcome<Reply>>,
}

impl Dynamo {
    /// Starts an attempt with a new ballot.
    pub(super) fn prepare(&mut self, request: RequestId, op: Op, attempt: u64, cx: &mut Context<Self>) {
        // A transaction that has waited longer takes a larger step, so that it wins against newer ones.
        self.round += attempt;
        let round = self.round;
        let transaction = Transaction { op, attempt, round, votes: Tally::default(), latest: None, outcome: None };
        self.transactions.insert(request, transaction);

        let key = op.key();
        cx.fact(VersionFact::Prepared { ballot: (round, request).into() });
        for replica in self.preferred(key, cx.config().copies) {
            send(replica, Message::Prepare { key, ballot: (round, request) }, cx);
        }

        let timeout = cx.config().timeout;
        Self::retry_after(request, Span::new(timeout, timeout * (attempt + 1)), cx);
    }

    fn retry_after(request: RequestId, wait: Span, cx: &mut Context<Self>) {
        cx.fact(VersionFact::RetryScheduled { request });
        cx.set_timer(Timer::Ballot(request), wait);
    }

    pub(super) fn try_again(&mut self, request: RequestId, cx: &mut Context<Self>) {
        cx.fact(VersionFact::TimedOut { request });
        match self.transactions.remove(request) {
            // A proposal of an earlier attempt may still be chosen.
            Some(Transaction { attempt: ATTEMPTS_MAX, .. }) => cx.reply(request, Outcome::Unknown),
            Some(Transaction { op, attempt, .. }) => self.prepare(request, op, attempt + 1, cx),
            // The client has moved on to its next request.
            None => {}
        }
    }

    /// Answers `Prepare`, or `Propose` if there is a proposal.
    pub(super) fn vote(
        &mut self,
        from: NodeId,
        key: Key,
        ballot: Ballot,
        proposal: Option<Proposal>,
        cx: &mut Context<Self>,
    ) {
        self.round = self.round.max(ballot.0);
        let Acceptor { promised, accepted } = cx.stable().acceptors.get(&key).cloned().unwrap_or_default();

        // The proposer of the higher ballot relies on this replica to accept nothing below it.
        if let Some(promised) = promised.filter(|promised| *promised > ballot) {
            return send(from, Message::Rejected { ballot, promised }, cx);
        }

        if let Some(proposal) = proposal {
            cx.write(Change::Accept(key, proposal));
            send(from, Message::Accepted { key, ballot }, cx);
        } else {
            cx.write(Change::Promise(key, ballot));
            send(from, Message::Promise { key, ballot, accepted }, cx);
        }
    }

    pub(super) fn on_promise(
        &mut self,
        from: NodeId,
        (round, request): Ballot,
        accepted: Option<Proposal>,
        cx: &mut Context<Self>,
    ) {
        let Some(open) = self.transactions.get_mut(request) else { return };
        // A promise for an earlier round does not protect this one, and a ballot has only one proposal.
        if open.round != round || open.outcome.is_some() {
            return;
        }

        open.latest = open.latest.take().into_iter().chain(accepted).max_by_key(|proposal| proposal.ballot);
        open.votes.add(from);
        if open.votes.is_majority_of(cx.config().copies) {
            self.propose(request, cx);
        }
    }

    /// Applies the operation to the latest state that a majority has reported, and proposes the result.
    fn propose(&mut self, request: RequestId, cx: &mut Context<Self>) {
        let open = self.transactions.get_mut(request).expect("a majority has promised for an open transaction");
        let key = open.op.key();
        let ballot = (open.round, request);
        let base = open.latest.as_ref().map(|latest| latest.ballot.into());

        let mut state = open.latest.take().map(|latest| latest.state).unwrap_or_default();
        open.outcome = Some(match Arc::make_mut(&mut state).apply(&Command::Apply(request, open.op)) {
            Answer::Reply(_, reply) => Outcome::Done(Reply::One(reply, Token::default())),
            Answer::Stale(_) | Answer::None => Outcome::Unknown,
        });
        open.votes = Tally::default();
        if matches!(open.op, Op::Get(_)) && cx.config().bugs.makes(Bug::SerialReadProposesNothing) {
            return self.finish(request, cx);
        }

        cx.fact(VersionFact::Proposed { key, ballot: ballot.into(), base });
        for replica in self.preferred(key, cx.config().copies) {
            send(replica, Message::Propose { key, proposal: Proposal { ballot, state: state.clone() } }, cx);
        }
    }

    pub(super) fn on_accepted(&mut self, from: NodeId, (round, request): Ballot, cx: &mut Context<Self>) {
        let Some(open) = self.transactions.get_mut(request) else { return };
        // The replica has accepted an earlier proposal, which may have had another result.
        if open.round != round && !(open.outcome.is_some() && cx.config().bugs.makes(Bug::EarlierRoundCounted)) {
            return;
        }

        open.votes.add(from);
        if open.votes.is_majority_of(cx.config().copies) {
            self.finish(request, cx);
        }
    }

    /// Waits for a random time, so that the other transaction can finish.
    pub(super) fn on_rejected(&mut self, (round, request): Ballot, promised: Ballot, cx: &mut Context<Self>) {
        cx.fact(VersionFact::Rejected { promised: promised.into() });
        self.round = self.round.max(promised.0);
        if self.transactions.get_mut(request).is_some_and(|open| open.round == round) {
            Self::retry_after(request, Span::new(Nanos::ZERO, cx.config().timeout), cx);
        }
    }

    fn finish(&mut self, request: RequestId, cx: &mut Context<Self>) {
        cx.cancel_timer(Timer::Ballot(request));
        if let Some(outcome) = self.transactions.remove(request).and_then(|open| open.outcome) {
            cx.reply(request, outcome);
        }
        cx.fact(VersionFact::Closed { request });
    }
}

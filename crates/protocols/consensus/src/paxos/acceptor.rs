//! The acceptor (section 2.2, phases 1 and 2).

use crate::paxos::{Bug, Change, Message, Paxos, Promises};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::consensus::{Ballot, Decree, Value, Vote};

impl Paxos {
    /// "If an acceptor receives a prepare request with number n greater than that of any prepare request to which it
    /// has already responded, then it responds to the request with a promise not to accept any more proposals numbered
    /// less than n and with the highest-numbered proposal (if any) that it has accepted." (2.2, phase 1b) It also
    /// responds to the same number again, because the first response may have been lost.
    pub(super) fn on_prepare(&mut self, from: NodeId, decree: Decree, ballot: Ballot, cx: &mut Context<Self>) {
        if let Some(value) = cx.stable().learnt(decree) {
            return self.send_or_handle(from, Message::Decided { decree, value }, cx);
        }
        let Promises { promised, accepted } = self.remembered(decree);
        if ballot < promised {
            return self.send_or_handle(from, Message::Nack { decree, ballot, promised }, cx);
        }
        self.promise(decree, ballot, cx);
        let bugs = &cx.config().bugs;
        let promised_instead =
            |vote: Vote| bugs.makes_if(Bug::PromisedBallotReported, || vote.ballot != promised).then_some(promised);
        let accepted = accepted.map(|vote| Vote { ballot: promised_instead(vote).unwrap_or(vote.ballot), ..vote });
        self.send_or_handle(from, Message::Promise { decree, ballot, accepted }, cx);
    }

    /// "If an acceptor receives an accept request for a proposal numbered n, it accepts the proposal unless it has
    /// already responded to a prepare request having a number greater than n." (2.2, phase 2b)
    ///
    /// An acceptor that has missed the prepare request may vote too. Its vote is also a promise: in Paxos.tla,
    /// `Phase2b` sets `maxBal`.
    pub(super) fn on_accept(
        &mut self,
        from: NodeId,
        decree: Decree,
        ballot: Ballot,
        value: Value,
        cx: &mut Context<Self>,
    ) {
        if let Some(value) = cx.stable().learnt(decree) {
            return self.send_or_handle(from, Message::Decided { decree, value }, cx);
        }
        let Promises { promised, accepted } = self.remembered(decree);
        if ballot < promised && !cx.config().bugs.makes(Bug::PromiseIgnored) {
            return self.send_or_handle(from, Message::Nack { decree, ballot, promised }, cx);
        }
        // An earlier vote for another value is no reason to refuse. If the votes are split, some must change.
        let conflicts = || accepted.is_some_and(|earlier| earlier.value != value);
        if cx.config().bugs.makes_if(Bug::ConflictingValueRefused, conflicts) {
            return self.send_or_handle(from, Message::Nack { decree, ballot, promised }, cx);
        }
        if !cx.config().bugs.makes_if(Bug::VotePromisesNothing, || promised < ballot) {
            self.promise(decree, ballot, cx);
        }
        let vote = Vote { ballot, value };
        if accepted != Some(vote) {
            self.vote(decree, vote, cx);
        }
        self.tell_learners(Message::Accepted { decree, vote }, cx);
    }

    fn remembered(&self, decree: Decree) -> Promises {
        self.acceptors.get(&decree).copied().unwrap_or_default()
    }

    /// "An acceptor records its intended response in stable storage before actually sending the response." (2.5)
    fn promise(&mut self, decree: Decree, ballot: Ballot, cx: &mut Context<Self>) {
        let own = self.acceptors.entry(decree).or_default();
        if ballot <= own.promised {
            return;
        }
        own.promised = ballot;
        if !cx.config().bugs.makes(Bug::PromiseNotPersisted) {
            cx.write(Change::Promise { decree, ballot });
        }
    }

    fn vote(&mut self, decree: Decree, vote: Vote, cx: &mut Context<Self>) {
        self.acceptors.entry(decree).or_default().accepted = Some(vote);
        if !cx.config().bugs.makes(Bug::VoteNotPersisted) {
            cx.write(Change::Accept { decree, vote });
        }
    }
}

//! The acceptor (section 2.2, phases 1 and 2).

use crate::paxos::{Change, Message, Paxos, Promises};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::consensus::{Ballot, Decree, Vote};

impl Paxos {
    /// "If an acceptor receives a prepare request with number n greater than that of any prepare request to which it
    /// has already responded, then it responds to the request with a promise not to accept any more proposals numbered
    /// less than n and with the highest-numbered proposal (if any) that it has accepted." (2.2, phase 1b)
    pub(super) fn on_prepare(&mut self, from: NodeId, decree: Decree, ballot: Ballot, cx: &mut Context<Self>) {
        // Every ballot would end with the chosen value, so the proposer can learn it at once.
        if let Some(value) = cx.stable().learnt(decree) {
            return self.send_or_handle(from, Message::Decided { decree, value }, cx);
        }

        // The acceptor could stay silent. A rejection tells the proposer which ballot it must exceed (2.2).
        let Promises { promised, accepted } = self.promises(decree);
        if ballot < promised {
            return self.send_or_handle(from, Message::Nack { decree, ballot, promised }, cx);
        }

        // An equal ballot is a repeated request. It gets the answer again, because the first one may have been lost.
        if ballot > promised {
            self.promise(decree, ballot, cx);
        }

        planted!(cx, Bug::PromisedBallotReported => let accepted = accepted.map(|v| Vote { ballot: promised, ..v }));
        self.send_or_handle(from, Message::Promise { decree, ballot, accepted }, cx);
    }

    /// "If an acceptor receives an accept request for a proposal numbered n, it accepts the proposal unless it has
    /// already responded to a prepare request having a number greater than n." (2.2, phase 2b)
    pub(super) fn on_accept(&mut self, from: NodeId, decree: Decree, vote: Vote, cx: &mut Context<Self>) {
        if let Some(value) = cx.stable().learnt(decree) {
            return self.send_or_handle(from, Message::Decided { decree, value }, cx);
        }

        // A vote in a lower ballot would make the promise's report of the last vote untrue. An earlier vote for another
        // value is no reason to refuse: after a split vote, no value could ever get a majority.
        let Promises { promised, accepted } = self.promises(decree);
        let refuses = vote.ballot < promised;
        planted!(cx, Bug::PromiseIgnored => let refuses = false);
        planted!(cx, Bug::ConflictingValueRefused => let refuses =
            refuses || accepted.is_some_and(|v| v.value != vote.value));
        if refuses {
            return self.send_or_handle(from, Message::Nack { decree, ballot: vote.ballot, promised }, cx);
        }

        // The acceptor may have missed the prepare request. Its vote is then also a promise, or a vote in a lower
        // ballot could replace it. In Paxos.tla, `Phase2b` sets `maxBal`.
        let promises = vote.ballot > promised;
        planted!(cx, Bug::VotePromisesNothing => let promises = false);
        if promises {
            self.promise(decree, vote.ballot, cx);
        }

        if accepted != Some(vote) {
            self.vote(decree, vote, cx);
        }
        self.send_to_learners(Message::Accepted { decree, vote }, cx);
    }

    fn promises(&self, decree: Decree) -> Promises {
        self.acceptors.get(&decree).copied().unwrap_or_default()
    }

    /// "An acceptor records its intended response in stable storage before actually sending the response." (2.5)
    fn promise(&mut self, decree: Decree, ballot: Ballot, cx: &mut Context<Self>) {
        let own = self.acceptors.entry(decree).or_default();
        assert!(ballot > own.promised, "{} would go back from {} to {ballot}", cx.id(), own.promised);

        own.promised = ballot;
        planted!(cx, Bug::PromiseNotPersisted => return);
        cx.write(Change::Promise { decree, ballot });
    }

    fn vote(&mut self, decree: Decree, vote: Vote, cx: &mut Context<Self>) {
        self.acceptors.entry(decree).or_default().accepted = Some(vote);
        planted!(cx, Bug::VoteNotPersisted => return);
        cx.write(Change::Accept { decree, vote });
    }
}

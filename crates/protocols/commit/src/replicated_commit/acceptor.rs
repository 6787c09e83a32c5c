//! The acceptor: its promises, its accepted votes, and its answers to the leader.

use crate::replicated_commit::{Bug, Change, Message, ReplicatedCommit, Vote};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::atomic_commit::{Decision, Site, Txn};
use splitbrain_families::consensus::Ballot;

impl ReplicatedCommit {
    /// Phase 1b: promises to ignore lower ballots in all instances of the transaction, and reports the vote accepted in
    /// each.
    pub(super) fn on_phase1a(&mut self, from: NodeId, txn: Txn, ballot: Ballot, cx: &mut Context<Self>) {
        let promised = cx.stable().promised(txn);
        if ballot < promised {
            return self.send_or_handle(from, Message::Preempted { txn, ballot, promised }, cx);
        }
        self.promise(txn, ballot, cx);
        let acceptance = cx.stable().acceptances.get(&txn);
        let votes = acceptance.into_iter().flat_map(|acceptance| &acceptance.accepted);
        let accepted = votes.map(|(site, (ballot, vote))| (*site, *ballot, vote.clone())).collect();
        self.send_or_handle(from, Message::Phase1b { txn, ballot, accepted }, cx);
    }

    /// Promises a ballot if it is higher than the current one. The promise is written before any message about it
    /// leaves.
    pub(super) fn promise(&mut self, txn: Txn, ballot: Ballot, cx: &mut Context<Self>) {
        if ballot > cx.stable().promised(txn) {
            cx.write(Change::Promise { txn, ballot });
        }
    }

    /// Phase 2b: accepts the votes, unless the acceptor has promised a higher ballot.
    pub(super) fn on_phase2a(
        &mut self,
        from: NodeId,
        (txn, sites): (Txn, Vec<Site>),
        ballot: Ballot,
        votes: Vec<(Site, Vote)>,
        cx: &mut Context<Self>,
    ) {
        let promised = cx.stable().promised(txn);
        if ballot < promised && !cx.config().bugs.makes(Bug::PromiseIgnored) {
            // A site's vote in ballot 0 has no leader that could try again.
            return if ballot.round > 0 {
                self.send_or_handle(from, Message::Preempted { txn, ballot, promised }, cx)
            };
        }
        self.promise(txn, ballot, cx);
        self.accept(txn, ballot, votes, cx);
        let leader = if ballot.round > 0 { ballot.node } else { cx.config().leader_of(txn, 0) };
        let accepted = cx.stable().acceptances[&txn].accepted.iter();
        let votes: Vec<_> = accepted
            .filter(|(_, (other, _))| *other == ballot)
            .map(|(site, (_, vote))| (*site, vote.clone()))
            .collect();
        // One message covers all instances, so the acceptor waits until it has all votes or one vote to abort.
        let aborts = votes.iter().any(|(_, vote)| vote.decision() == Decision::Abort);
        if aborts || sites.iter().all(|site| votes.iter().any(|(voted, _)| voted == site)) {
            self.send_or_handle(leader, Message::Phase2b { txn, ballot, votes }, cx);
        }
    }

    /// Records votes, except those that it has already accepted in this ballot.
    fn accept(&mut self, txn: Txn, ballot: Ballot, votes: Vec<(Site, Vote)>, cx: &mut Context<Self>) {
        let acceptance = cx.stable().acceptances.get(&txn);
        let has = |site: &Site| acceptance.and_then(|acceptance| acceptance.accepted.get(site)).map(|(b, _)| *b);
        let votes: Vec<_> = votes.into_iter().filter(|(site, _)| has(site) != Some(ballot)).collect();
        if votes.is_empty() {
            return;
        }
        let record = Change::Accept { txn, ballot, votes };
        if cx.config().bugs.makes(Bug::AcceptedSentFirst) { cx.write_lazy(record) } else { cx.write(record) }
    }

    /// Sends a message to a node. If it is this node, the message is handled in the same step.
    pub(super) fn send_or_handle(&mut self, to: NodeId, message: Message, cx: &mut Context<Self>) {
        if to == cx.id() {
            self.hear(to, message, cx);
        } else {
            cx.send(to, message);
        }
    }

    pub(super) fn tell_acceptors(&mut self, message: Message, cx: &mut Context<Self>) {
        for acceptor in cx.config().acceptors() {
            self.send_or_handle(acceptor, message.clone(), cx);
        }
    }
}

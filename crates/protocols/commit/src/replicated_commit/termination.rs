//! Termination: a site that has been in doubt for too long asks an acceptor to find the decision.

use crate::replicated_commit::voting::own_site;
use crate::replicated_commit::{Message, ReplicatedCommit, Timer};
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::atomic_commit::{CommitFact, Site, Txn};

impl ReplicatedCommit {
    /// Asks for a missing decision: first the acceptor that started the transaction, then one acceptor after the other.
    /// Each of them can find out.
    pub(super) fn on_doubt(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Some((work, _)) = cx.stable().resource.prepared(txn) else { return };
        let sites = work.sites.clone();
        let site = own_site(cx);
        let asked = self.inquiries.entry(txn).or_default();
        let acceptor = cx.config().leader_of(txn, *asked);
        *asked = (*asked + 1) % cx.config().acceptors;
        cx.fact(CommitFact::InDoubt { site, txn });
        cx.send(acceptor, Message::Inquire { txn, sites });
        cx.set_timer(Timer::Doubt(txn), cx.config().decision_timeout);
    }

    /// Answers a site in doubt. If this node does not know the decision, it takes over the transaction to find out.
    pub(super) fn on_inquiry(&mut self, from: NodeId, txn: Txn, sites: Vec<Site>, cx: &mut Context<Self>) {
        match self.decided.get(&txn).copied() {
            Some(decision) => cx.send(from, Message::Decision { txn, decision }),
            None => self.take_over(txn, sites, None, cx),
        }
    }
}

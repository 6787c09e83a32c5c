//! The decision: how the leader announces it, and how sites carry it out.

use crate::parts::participant::Refusal;
use crate::parts::resource::ResourceChange;
use crate::parts::transaction_requests::gather;
use crate::replicated_commit::voting::own_site;
use crate::replicated_commit::{Change, Lead, Message, ReplicatedCommit, Timer, Why};
use splitbrain_core::node::{Context, Outcome, SortedMap};
use splitbrain_families::atomic_commit::{CommitFact, Decision, Reply, Site, Txn, Value};
impl ReplicatedCommit {
    /// Announces a commit and answers the client. The accepted votes have already committed the transaction: any other
    /// leader would find the same result.
    pub(super) fn commit(&mut self, txn: Txn, reads: SortedMap<Site, Vec<Value>>, cx: &mut Context<Self>) {
        let Some(Lead { asked, .. }) = self.conclude(txn, Decision::Commit, cx) else { return };
        if let Some((request, op)) = asked {
            let returned = gather(&op, cx.config().sites(cx.nodes()), &reads);
            cx.reply(request, Outcome::Done(Reply::Committed(returned)));
        }
    }

    /// Announces an abort. Only if a retry could never succeed does the client get "aborted" as the final answer. If
    /// another transaction for the same request exists, this node finishes that one.
    pub(super) fn abort(&mut self, txn: Txn, why: Why, cx: &mut Context<Self>) {
        let was_decided = self.decided.contains_key(&txn);
        let Some(Lead { sites, asked, .. }) = self.conclude(txn, Decision::Abort, cx) else { return };
        let Some((request, op)) = asked else { return };
        match why {
            Why::Refused(Refusal::Impossible) => cx.reply(request, Outcome::Done(Reply::Aborted)),
            // Two transactions can each abort because of the other one. Finishing them in turn would never end.
            Why::Repeated { other } if was_decided && self.decided.get(&other) == Some(&Decision::Abort) => {
                cx.reply(request, Outcome::Refused("aborted: try again"));
            }
            Why::Repeated { other } => {
                self.intake.begin(request, other);
                self.take_over(other, sites, Some((request, op)), cx);
            }
            Why::Refused(Refusal::Dies | Refusal::Aborted) | Why::NoVote => {
                cx.reply(request, Outcome::Refused("aborted: try again"));
            }
            // The client has moved on, so nobody waits for an answer.
            Why::Stale => {}
        }
    }

    /// Stops leading the transaction and sends the decision to the sites.
    fn conclude(&mut self, txn: Txn, decision: Decision, cx: &mut Context<Self>) -> Option<Lead> {
        let lead = self.leads.remove(&txn)?;
        cx.cancel_timer(Timer::Ballot(txn));
        if let Some((request, _)) = &lead.asked {
            self.intake.end(*request);
        }
        self.decided.insert(txn, decision);
        cx.fact(CommitFact::Decided { txn, decision });
        for site in &lead.sites {
            cx.send(cx.config().node_of(*site), Message::Decision { txn, decision });
        }
        Some(lead)
    }

    /// Handles a decision at a site.
    pub(super) fn on_decision(&mut self, txn: Txn, decision: Decision, cx: &mut Context<Self>) {
        let resource = &cx.stable().resource;
        let (finished, prepared) = (resource.finished(txn).is_some(), resource.prepared(txn).is_some());
        // Without this site's vote, nothing can commit, so there is nothing to carry out. After an abort, the site will
        // not prepare this transaction any more, even if a late `Prepare` arrives.
        if !finished && (prepared || decision == Decision::Abort) {
            self.finish(txn, decision, cx);
        }
    }

    /// Carries out a decision at this site.
    pub(super) fn finish(&mut self, txn: Txn, decision: Decision, cx: &mut Context<Self>) {
        cx.write(Change::Finish(ResourceChange::Finish { site: own_site(cx), txn, decision }));
        self.release_locks(txn, cx);
    }

    /// Releases the locks of a transaction that has ended at this site.
    pub(super) fn release_locks(&mut self, txn: Txn, cx: &mut Context<Self>) {
        cx.cancel_timer(Timer::Doubt(txn));
        self.inquiries.remove(&txn);
        let (_, granted) = self.participant.release_locks(txn);
        // Transactions that now have their locks prepare and vote.
        granted.into_iter().for_each(|ready| self.prepare(ready, cx));
    }
}

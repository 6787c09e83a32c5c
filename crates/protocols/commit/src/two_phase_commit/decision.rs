//! Phase 2: the decision, its delivery to the sites, and when the coordinator forgets it.

use crate::parts::participant::Refusal;
use crate::parts::resource::ResourceChange;
use crate::parts::transaction_requests::gather;
use crate::two_phase_commit::state::{COORDINATOR, node_of, site_of, sites};
use crate::two_phase_commit::voting::own_site;
use crate::two_phase_commit::{Bug, Change, Message, Timer, TwoPhaseCommit};
use splitbrain_core::node::{Context, NodeId, Outcome, RequestId};
use splitbrain_families::atomic_commit::{CommitFact, Decision, Reply, Txn};

impl TwoPhaseCommit {
    /// Commits a transaction. The decision takes effect when the record is on the coordinator's disk.
    pub(super) fn commit(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Some(voting) = self.voting.remove(&txn) else { return };
        self.intake.end(voting.request);
        cx.cancel_timer(Timer::Votes(txn));
        let request = voting.request;
        let reply = Reply::Committed(gather(&voting.op, sites(cx.nodes()), &voting.yes));
        let record = Change::Commit { txn, request, sites: voting.sites.clone(), reply: reply.clone() };
        if cx.config().bugs.makes(Bug::DecisionSentFirst) {
            cx.write_lazy(record)
        } else {
            cx.write(record)
        }
        self.unacknowledged.insert(txn, voting.sites.into_iter().collect());
        self.send_commit(txn, cx);
        cx.reply(request, Outcome::Done(reply));
    }

    /// Aborts a transaction. There is no record, because a transaction without a record is presumed aborted (Mohan et
    /// al. 1986, section 3). Only if a retry could never succeed does the client get "aborted" as the final answer.
    pub(super) fn abort(&mut self, txn: Txn, why: Refusal, cx: &mut Context<Self>) {
        let Some(voting) = self.voting.remove(&txn) else { return };
        self.intake.end(voting.request);
        cx.cancel_timer(Timer::Votes(txn));
        cx.fact(CommitFact::Decided { txn, decision: Decision::Abort });
        for site in voting.sites {
            cx.send(node_of(site), Message::Decision { txn, decision: Decision::Abort });
        }
        match why {
            Refusal::Impossible => {
                cx.write(Change::GiveUp { request: voting.request });
                cx.reply(voting.request, Outcome::Done(Reply::Aborted));
            }
            Refusal::Dies | Refusal::Aborted => cx.reply(voting.request, Outcome::Refused("aborted: try again")),
        }
    }

    /// Sends the commit to all sites that have not acknowledged it.
    pub(super) fn send_commit(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Some(left) = self.unacknowledged.get(&txn) else { return };
        for site in left {
            cx.send(node_of(*site), Message::Decision { txn, decision: Decision::Commit });
        }
        cx.set_timer(Timer::Acks(txn), cx.config().resend);
    }

    /// Handles a decision at a site, from the coordinator or from another site.
    pub(super) fn on_decision(&mut self, txn: Txn, decision: Decision, cx: &mut Context<Self>) {
        let resource = &cx.stable().resource;
        let (finished, prepared) = (resource.finished(txn), resource.prepared(txn).is_some());
        match (finished, decision) {
            // The first acknowledgement may be lost.
            (Some(Decision::Commit), Decision::Commit) => cx.send(COORDINATOR, Message::Ack { txn }),
            (Some(_), _) => {}
            (None, Decision::Commit) if !prepared => {
                // Without this site's vote, nothing can commit. The site has nothing to carry out, so it does not
                // acknowledge.
            }
            (None, Decision::Commit) => {
                self.finish(txn, Decision::Commit, cx);
                cx.send(COORDINATOR, Message::Ack { txn });
            }
            // The site will not prepare this transaction any more, even if a late `Prepare` arrives.
            (None, Decision::Abort) => self.finish(txn, Decision::Abort, cx),
        }
    }

    /// Carries out a decision at this site.
    pub(super) fn finish(&mut self, txn: Txn, decision: Decision, cx: &mut Context<Self>) {
        cx.write(Change::Resource(ResourceChange::Finish { site: own_site(cx), txn, decision }));
        self.let_go(txn, cx);
    }

    /// Releases the locks of a transaction that has ended at this site. If the transaction was still waiting for locks,
    /// returns the request that it belongs to.
    pub(super) fn let_go(&mut self, txn: Txn, cx: &mut Context<Self>) -> Option<RequestId> {
        cx.cancel_timer(Timer::Doubt(txn));
        let (waited, granted) = self.participant.let_go(txn);
        // Transactions that now have their locks prepare and vote.
        granted.into_iter().for_each(|ready| self.prepare(ready, cx));
        waited
    }

    /// Forgets a commit after all sites have carried it out, because no site can be in doubt any more (Mohan et al.
    /// 1986, section 3). In the paper this record is not forced: at worst, the sites receive the decision again. Here,
    /// later messages wait for the record. A late inquiry is answered with a presumed abort, which its sender ignores,
    /// and the disk must not contradict that answer.
    pub(super) fn on_ack(&mut self, from: NodeId, txn: Txn, cx: &mut Context<Self>) {
        let Some(left) = self.unacknowledged.get_mut(&txn) else { return };
        left.retain(|site| Some(*site) != site_of(from));
        if left.is_empty() || cx.config().bugs.makes(Bug::ForgetsAfterOneAck) {
            self.unacknowledged.remove(&txn);
            cx.cancel_timer(Timer::Acks(txn));
            if cx.config().bugs.makes(Bug::NeverForgets) {
                return;
            }
            cx.write(Change::Forget { txn });
        }
    }
}

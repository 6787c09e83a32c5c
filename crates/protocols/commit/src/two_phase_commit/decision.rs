//! Phase 2: the decision, its delivery to the sites, and when the coordinator forgets it.

use crate::parts::resource::ResourceChange;
use crate::parts::transaction_requests::gather;
use crate::two_phase_commit::state::{COORDINATOR, node_of, site_of, sites};
use crate::two_phase_commit::voting::own_site;
use crate::two_phase_commit::{Change, Message, Timer, TwoPhaseCommit, Voting};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId, Outcome, RequestId};
use splitbrain_families::atomic_commit::{CommitFact, Decision, Reply, Txn};

/// What an abort means for the client.
pub(super) enum Abort {
    /// A site can never do its part, such as a withdrawal above the balance.
    Final,
    /// The cause was a conflict or a timeout, so another attempt may commit.
    Retry,
}

impl TwoPhaseCommit {
    /// Commits a transaction. The decision takes effect when the record is on the coordinator's disk.
    pub(super) fn commit(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Voting { request, op, sites: participants, yes } = self.end_voting(txn, cx);

        // The record also has the reply, so that a repeated request is not executed again after a crash.
        let reply = Reply::Committed(gather(&op, sites(cx.nodes()), &yes));
        cx.write(Change::Commit { txn, request, sites: participants.clone(), reply: reply.clone() });
        planted!(cx, Bug::DecisionSentFirst => cx.skip_sync());

        // The client need not wait for the sites. They hold their locks until they have the decision.
        self.unacknowledged.insert(txn, participants.into_iter().collect());
        self.send_commit(txn, cx);
        cx.reply(request, Outcome::Done(reply));
    }

    /// Aborts a transaction. There is no record, because a transaction without a record is presumed aborted (Mohan et
    /// al. 1986, section 3).
    pub(super) fn abort(&mut self, txn: Txn, abort: Abort, cx: &mut Context<Self>) {
        let voting = self.end_voting(txn, cx);
        cx.fact(CommitFact::Decided { txn, decision: Decision::Abort });

        // An abort is sent once, and is not acknowledged. A site that misses it asks.
        for site in voting.sites {
            cx.send(node_of(site), Message::Decision { txn, decision: Decision::Abort });
        }

        match abort {
            Abort::Final => {
                // A copy of the request must not commit after the client has got this answer.
                cx.write(Change::GiveUp { request: voting.request });
                cx.reply(voting.request, Outcome::Done(Reply::Aborted));
            }
            Abort::Retry => cx.reply(voting.request, Outcome::Refused("aborted: try again")),
        }
    }

    fn end_voting(&mut self, txn: Txn, cx: &mut Context<Self>) -> Voting {
        let voting = self.voting.remove(&txn).expect("a transaction is decided only once");
        self.requests.end(voting.request);
        cx.cancel_timer(Timer::Votes(txn));
        voting
    }

    /// Sends the commit to all sites that have not acknowledged it.
    pub(super) fn send_commit(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Some(left) = self.unacknowledged.get(&txn) else { return };
        assert!(cx.stable().commits.contains_key(&txn), "the commit of {txn} is not recorded");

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
            // A decision is final. A presumed abort can arrive late, after the coordinator has forgotten a commit.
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
        self.release_locks(txn, cx);
    }

    /// Releases the locks of a transaction that has ended at this site. If the transaction was still waiting for locks,
    /// returns the request that it belongs to.
    pub(super) fn release_locks(&mut self, txn: Txn, cx: &mut Context<Self>) -> Option<RequestId> {
        cx.cancel_timer(Timer::Doubt(txn));
        let (waited, granted) = self.participant.release_locks(txn);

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
        left.remove(&site_of(from).expect("only sites acknowledge"));

        let is_done = left.is_empty();
        planted!(cx, Bug::ForgetsAfterOneAck => let is_done = true);
        if is_done {
            self.unacknowledged.remove(&txn);
            cx.cancel_timer(Timer::Acks(txn));
            planted!(cx, Bug::NeverForgets => return);
            cx.write(Change::Forget { txn });
        }
    }
}

//! Phase 3: the decision, its delivery to the sites, and when the coordinator forgets it.

use crate::parts::resource::ResourceChange;
use crate::three_phase_commit::state::{COORDINATOR, Committable, node_of, site_of};
use crate::three_phase_commit::voting::own_site;
use crate::three_phase_commit::{Change, Message, State, ThreePhaseCommit, Timer};
use splitbrain_core::node::{Context, NodeId, Outcome, RequestId};
use splitbrain_families::atomic_commit::{Decision, Txn};

impl ThreePhaseCommit {
    /// Commits a committable transaction at the coordinator and answers the client.
    pub(super) fn commit(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Some(Committable { request, sites, reply }) = cx.stable().committable.get(&txn).cloned() else { return };
        self.leave_phase_two(txn, request, cx);
        cx.write(Change::Commit { txn });
        self.unfinished.insert(txn, sites.into_iter().collect());
        self.send_commit(txn, cx);
        cx.reply(request, Outcome::Done(reply));
    }

    pub(super) fn leave_phase_two(&mut self, txn: Txn, request: RequestId, cx: &mut Context<Self>) {
        self.acknowledged.remove(&txn);
        self.recovered.remove(&txn);
        self.intake.end(request);
        cx.cancel_timer(Timer::Answers(txn));
        cx.cancel_timer(Timer::Resend(txn));
    }

    /// Sends the commit to all sites that have not carried it out.
    pub(super) fn send_commit(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Some(left) = self.unfinished.get(&txn) else { return };
        for site in left {
            cx.send(node_of(*site), Message::Decision { txn, decision: Decision::Commit });
        }
        cx.set_timer(Timer::Resend(txn), cx.config().resend);
    }

    /// Handles a decision, from the coordinator or from a site.
    pub(super) fn on_decision(&mut self, txn: Txn, decision: Decision, cx: &mut Context<Self>) {
        if site_of(cx.id()).is_none() {
            return self.on_decision_of_sites(txn, decision, cx);
        }
        match (cx.stable().state(txn), decision) {
            // The first `Done` may be lost.
            (Some(State::Committed), Decision::Commit) => cx.send(COORDINATOR, Message::Done { txn }),
            (Some(State::Committed), Decision::Abort) | (Some(State::Aborted), _) => {}
            // Without this site's vote, nothing can commit. The site has nothing to carry out, so it does not answer.
            (None, Decision::Commit) => {}
            (Some(State::Uncertain | State::Committable), Decision::Commit) => {
                self.finish(txn, Decision::Commit, cx);
                cx.send(COORDINATOR, Message::Done { txn });
            }
            (Some(State::Uncertain | State::Committable) | None, Decision::Abort) => {
                self.finish(txn, Decision::Abort, cx);
            }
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
        [Timer::Doubt(txn), Timer::Answers(txn), Timer::Resend(txn)]
            .into_iter()
            .for_each(|timer| cx.cancel_timer(timer));
        self.watched.remove(&txn);
        let (waited, granted) = self.participant.release_locks(txn);
        // Transactions that now have their locks prepare and vote.
        granted.into_iter().for_each(|ready| self.prepare(ready, cx));
        waited
    }

    /// Forgets a commit after all sites have carried it out, because no site will ask for it again.
    pub(super) fn on_done(&mut self, from: NodeId, txn: Txn, cx: &mut Context<Self>) {
        let Some(left) = self.unfinished.get_mut(&txn) else { return };
        left.retain(|site| Some(*site) != site_of(from));
        if left.is_empty() {
            self.unfinished.remove(&txn);
            cx.cancel_timer(Timer::Resend(txn));
            cx.write(Change::Forget { txn });
        }
    }
}

//! The cooperative termination protocol: a site that has been in doubt for too long asks the other nodes.

use crate::parts::participant::Refusal;
use crate::two_phase_commit::state::{COORDINATOR, node_of};
use crate::two_phase_commit::voting::own_site;
use crate::two_phase_commit::{Message, Timer, TwoPhaseCommit};
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId};
use splitbrain_families::atomic_commit::{CommitFact, Decision, Txn};

impl TwoPhaseCommit {
    /// Asks for a missing decision, again and again until an answer arrives. A site that has voted yes cannot decide
    /// alone, so it asks the coordinator and all other participants (Bernstein et al. 1987, section 7.4).
    pub(super) fn ask_for_decision(&mut self, txn: Txn, cx: &mut Context<Self>) {
        let Some((work, _)) = cx.stable().resource.prepared(txn) else { return };
        let site = own_site(cx);
        let others: Vec<_> = work.sites.iter().filter(|other| **other != site).map(|other| node_of(*other)).collect();

        cx.fact(CommitFact::InDoubt { site, txn });
        planted!(cx, Bug::AbortsInDoubt => return self.finish(txn, Decision::Abort, cx));
        cx.send(COORDINATOR, Message::Inquire { txn });
        if cx.config().cooperative {
            others.into_iter().for_each(|other| cx.send(other, Message::Inquire { txn }));
        }

        // Until a node that knows the decision answers, the site blocks with its locks.
        cx.set_timer(Timer::Doubt(txn), cx.config().decision_timeout);
    }

    /// Answers a site in doubt, if this node knows the decision or can still abort.
    pub(super) fn on_inquiry(&mut self, from: NodeId, txn: Txn, cx: &mut Context<Self>) {
        if cx.id() == COORDINATOR {
            // While it still collects votes, the coordinator has nothing to tell. The decision will follow.
            if self.voting.contains_key(&txn) {
                return;
            }

            // The coordinator keeps each commit until no site can ask. So an unknown transaction is presumed aborted.
            let decision = if cx.stable().commits.contains_key(&txn) { Decision::Commit } else { Decision::Abort };
            return cx.send(from, Message::Decision { txn, decision });
        }

        let resource = &cx.stable().resource;
        let (prepared, finished) = (resource.prepared(txn).is_some(), resource.finished(txn));
        match finished {
            Some(decision) => cx.send(from, Message::Decision { txn, decision }),
            // This site is in doubt too.
            None if prepared => {}
            // "q has not voted yet: q can unilaterally decide Abort." (section 7.4)
            None => {
                self.vote_no(txn, None, Refusal::Aborted, cx);
                cx.send(from, Message::Decision { txn, decision: Decision::Abort });
            }
        }
    }
}

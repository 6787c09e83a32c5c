//! Client interaction: requests become transactions.

use crate::three_phase_commit::state::{COORDINATOR, node_of, site_of, sites};
use crate::three_phase_commit::{Message, ThreePhaseCommit, Timer, Voting};
use splitbrain_core::node::{Context, Outcome, RequestId};
use splitbrain_families::atomic_commit::{CommitFact, Op, Txn};
use splitbrain_parts::session::Standing;

impl ThreePhaseCommit {
    /// Starts a transaction for a request, unless one is already running for it or the request has been answered
    /// before. If the coordinator crashed in phase 2 of a transaction, the sites may have committed it. Its client then
    /// waits until the coordinator has learned the decision.
    pub(super) fn on_client_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        if site_of(cx.id()).is_some() {
            return cx.reply(request, Outcome::Redirect(COORDINATOR));
        }
        match cx.stable().answers.standing(request) {
            Standing::Executed(reply) => {
                let reply = reply.clone();
                return cx.reply(request, Outcome::Done(reply));
            }
            // The client has moved on to a later request.
            Standing::Stale => return,
            Standing::Fresh => {}
        }
        let undecided = cx.stable().committable.values().any(|committable| committable.request == request);
        if self.intake.running(request).is_none() && !undecided {
            self.begin(request, op, cx);
        }
    }

    /// Starts phase 1, as in two-phase commit.
    fn begin(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        self.begun += 1;
        let txn = Txn { epoch: cx.stable().epoch, number: self.begun };
        let age = self.intake.begin(request, txn);
        let all = sites(cx.nodes());
        let touched: Vec<_> = op.sites(all).into_iter().collect();
        cx.fact(CommitFact::Began { txn, request, op: op.clone() });
        for site in &touched {
            let steps = op.part(*site, all);
            cx.send(node_of(*site), Message::Prepare { txn, request, age, sites: touched.clone(), steps });
        }
        cx.set_timer(Timer::Votes(txn), cx.config().vote_timeout);
        self.voting.insert(txn, Voting { request, op, sites: touched, yes: Default::default() });
    }
}

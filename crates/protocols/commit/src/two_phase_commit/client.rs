//! Client interaction: requests become transactions.

use crate::two_phase_commit::state::{COORDINATOR, node_of, site_of, sites};
use crate::two_phase_commit::{Message, Timer, TwoPhaseCommit, Voting};
use splitbrain_core::node::{Context, Outcome, RequestId};
use splitbrain_families::atomic_commit::{CommitFact, Op, Txn};
use splitbrain_parts::session::Standing;

impl TwoPhaseCommit {
    /// Starts a transaction for a request, unless one is already running for it or the request has been answered
    /// before.
    pub(super) fn on_client_request(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        if site_of(cx.id()).is_some() {
            return cx.reply(request, Outcome::Redirect(COORDINATOR));
        }

        // A client repeats a request if the reply is lost. It must not run twice.
        match cx.stable().answers.standing(request) {
            Standing::Executed(reply) => return cx.reply(request, Outcome::Done(reply.clone())),
            // The client has moved on to a later request.
            Standing::Stale => return,
            Standing::Fresh => {}
        }

        // For a repeated request, the running transaction will answer.
        if self.requests.running(request).is_none() {
            self.begin(request, op, cx);
        }
    }

    /// "The coordinator sends a VOTE-REQ message to all participants." (Bernstein et al. 1987, section 7.4)
    fn begin(&mut self, request: RequestId, op: Op, cx: &mut Context<Self>) {
        assert_eq!(cx.id(), COORDINATOR, "only the coordinator begins transactions");

        // The epoch keeps the names unique across restarts. A retry has a new name, but keeps its age for wait-die.
        self.begun += 1;
        let txn = Txn { epoch: cx.stable().epoch, number: self.begun };
        let age = self.requests.begin(request, txn);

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

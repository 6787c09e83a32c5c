//! The phase after the faults: the surviving nodes heal and must settle.
//!
//! From this point on, links between survivors are intact and lose no messages. This is the global stabilization time
//! of partial synchrony (Dwork, Lynch & Stockmeyer 1988). All other nodes keep their faults and are disconnected. They
//! have failed for good, as the theory allows for a minority. (A partly working node that can still send messages could
//! prevent plain Raft from ever electing a leader, as in the Cloudflare outage of 2 November 2020.) Nodes without
//! faults always survive. A scenario can keep such a node connected: see `faults/lasting.rs`.
//!
//! If the scenario sets `run.after_faults`, the clients continue to work for this long, and the time limits of
//! [`liveness`](crate::observe::liveness) apply to the survivors. This reveals any damage that makes the
//! cluster slow.
//!
//! After that, the cluster must settle within the protocol's liveness limit. Every open operation must end, every
//! client must complete one new operation, and the survivors must become quiescent, as defined by their family.
//!
//! If the limit expires but the cluster has made progress, the limit starts again. A node that catches up is therefore
//! not stalled, however far it lags. Only necessary work is treated as progress, and its amount is finite. A cluster
//! that is merely busy therefore stalls after one limit, and every run ends. The report of a stalled run gives the
//! reason for each node.

use crate::clients::workload::ClientAction;
use crate::observe::summary::Ending;
use crate::run::faults::machines;
use crate::run::phases::read_back::check_at_end;
use crate::run::{Setup, TimedRun, World};
use splitbrain_core::node::{ClientId, Nanos};
use splitbrain_core::spec::oracle::Backlog;

/// How long the cluster took to settle, and how long it could have taken.
#[derive(Clone, Copy)]
pub(crate) struct Settled {
    pub after: Nanos,
    pub limit: Nanos,
}

/// The work that remains until the cluster has settled.
struct Work {
    /// The number of clients that have not finished.
    clients: u64,
    backlog: Backlog,
}

impl Work {
    fn left(world: &mut World, survivors: &[bool]) -> Self {
        Work { clients: world.clients.unsettled_count(), backlog: world.ask_oracle(|oracle| oracle.backlog(survivors)) }
    }

    /// Returns the liveness limit, and the time in addition to it that may pass until the first missing item arrives.
    fn time_limit(&self, setup: &Setup) -> Nanos {
        setup.liveness_bound + setup.exchange * self.backlog.unseen
    }
}

impl TimedRun<'_> {
    /// Ends the faults and heals the survivors. Lets the clients continue for as long as the scenario says, and then
    /// waits until the cluster settles.
    pub fn settle(&mut self) -> Ending {
        let ending = self.recover();
        if !matches!(ending, Ending::Violated(_)) {
            self.world.cluster.add_recovery_to_story(&mut *self.world.nodes);
        }
        if ending != Ending::Completed {
            return ending;
        }

        if let Some(ending) = self.read_finally().or_else(|| self.read_back()) {
            self.settled = None;
            return ending;
        }
        match check_at_end(&mut self.world, &self.recovery.survivors()) {
            Ending::Completed => self.run_overtime(),
            ending => ending,
        }
    }

    fn recover(&mut self) -> Ending {
        let resting = self.recovery.begin(&mut self.world, &mut self.faults);
        let began = self.world.faults_end + self.world.setup.after_faults;
        if self.world.setup.after_faults > Nanos::ZERO
            && let Some(ending) = self.continue_after_faults(resting, began)
        {
            return ending;
        }

        self.world.clients.settle(began);
        self.world.clients.plan_lull(began, self.world.setup.liveness_bound);
        machines::wind_down(&mut self.world);
        for id in self.world.clients.ids() {
            self.world.perform(id, ClientAction::BeginAt(began));
        }
        self.come_to_rest(began)
    }

    /// Lets the clients continue on the healed cluster, to which the protocol's time limits apply.
    fn continue_after_faults(&mut self, resting: Vec<ClientId>, until: Nanos) -> Option<Ending> {
        let began = self.world.cluster.now;
        self.world.transport.liveness.go_by(self.world.setup.bounds_after_faults);
        self.world.review_stability();
        for id in resting {
            self.world.perform(id, ClientAction::BeginAt(began));
        }

        let ending = self.run_until(until);
        if ending.is_none() {
            self.world.cluster.now = until;
            self.world.close_stable_period();
        }
        ending
    }

    /// Waits until every client has completed its last operation and the survivors are quiescent.
    fn come_to_rest(&mut self, began: Nanos) -> Ending {
        let mut survivors = self.recovery.survivors();
        let mut least = Work::left(&mut self.world, &survivors);
        let disturbed_until = self.world.clients.script_end().max(self.world.transport.delays_until());
        let mut limit = disturbed_until.saturating_sub(began) + least.time_limit(self.world.setup);
        loop {
            self.world.ask_oracle(|oracle| oracle.begin_bound());
            let known = self.world.ask_oracle(|oracle| oracle.known(&survivors));
            let is_settled = |run: &mut Self| run.recovery.is_settled(&mut run.world, &run.faults);
            if let Some(ending) = self.run_until_enough(began + limit, is_settled) {
                return ending;
            }

            let TimedRun { world, faults, recovery, .. } = self;
            if faults.lasting.keeps_half_working() && world.clients.settled() {
                recovery.follow_leaders(world, faults);
                survivors = recovery.survivors();
            }

            // A cluster that never becomes quiescent can still keep up. This is accepted only if all clients had
            // finished before the limit began.
            if recovery.is_settled(world, faults) || least.clients == 0 && recovery.keeps_up(world, faults) {
                self.settled = Some(Settled { after: world.cluster.now.saturating_sub(began), limit });
                return Ending::Completed;
            }

            // Progress is measured against the least work so far, so work that comes and goes cannot extend the run.
            let left = Work::left(world, &survivors);
            let learns = world.ask_oracle(|oracle| oracle.known(&survivors)) > known;
            if left.clients >= least.clients && left.backlog.missing >= least.backlog.missing && !learns {
                return Ending::Stalled(recovery.why_stalled(world, faults));
            }
            limit += left.time_limit(world.setup);
            least.clients = least.clients.min(left.clients);
            least.backlog.missing = least.backlog.missing.min(left.backlog.missing);
        }
    }
}

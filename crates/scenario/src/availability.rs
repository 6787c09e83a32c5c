//! Decides whether probes can measure the availability of a scenario, and runs them.

use crate::names::Vocabulary;
use crate::{Prepared, Runnable};
use splitbrain_core::node::Nanos;
use splitbrain_engine::observe::availability::Availability;
use splitbrain_engine::run::probes::probe;

impl Prepared {
    /// A script and an open workload set the load whatever the number of clients, and probes would remove it. External
    /// programs are too slow to run three times.
    pub(crate) fn can_be_probed(&self) -> bool {
        let workload = &self.scenario.file.workload;
        let is_closed = self.schedule.is_none() && workload.script.is_none() && workload.arrivals.is_none();
        is_closed && workload.clients > 0 && !self.is_external() && !self.harness().has_no_clients
    }

    pub(crate) fn run_probes(&self, seed: u64, deadline: Option<Nanos>) -> Option<Availability> {
        if !self.can_be_probed() {
            return None;
        }

        // The verdict is that of the scenario's own run. A violation here would only cut the measurement short.
        let mut setup = self.setup(seed, false);
        setup.except = Vocabulary::of(self.protocol()).invariants.into_iter().map(str::to_owned).collect();
        probe(&setup, &|| self.timed_blueprint(seed), deadline)
    }
}

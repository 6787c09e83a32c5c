//! Starts real servers once without faults. If that fails, the scenario is wrong, and no search should begin.

use crate::{Expect, Prepared, Problem, RunConfig, ScenarioError, ScenarioFile};
use splitbrain_core::node::{Harness, Nanos};
use splitbrain_engine::config::{DiskConfig, NetworkConfig, WorkloadConfig};
use splitbrain_engine::observe::summary::Ending;

impl Prepared {
    pub(crate) fn run_trial(&self) -> Result<(), ScenarioError> {
        let declared = &self.declared.file;
        let WorkloadConfig { timeout, deadline, .. } = declared.workload;
        let file = ScenarioFile {
            network: NetworkConfig::default(),
            disk: DiskConfig::default(),
            faults: Vec::new(),
            plan: None,
            workload: WorkloadConfig { clients: 1, timeout, deadline, ..WorkloadConfig::default() },
            schedule: None,
            lenient: false,
            run: RunConfig { length: Nanos::from_millis(1), read_back: false, ..RunConfig::default() },
            expect: Expect::default(),
            ..declared.clone()
        };

        let ending = Prepared::of(self.protocol(), self.declared.with_file(file)?)?.run_from(0, false).summary.ending;
        let is_start = |reason: &String| reason.contains(Harness::NO_START);
        let why = match ending {
            Ending::Violated(violation) => Some(violation.evidence).filter(is_start),
            Ending::Undecided(why) => Some(why).filter(is_start),
            Ending::Stalled(reasons) if reasons.iter().any(is_start) => reasons.into_iter().find(is_start),
            Ending::Stalled(reasons) if declared.expect.stalls.is_none() => {
                Some(format!("no operation succeeds, even without faults: {}", reasons.join("; ")))
            }
            Ending::Stalled(_) | Ending::Completed | Ending::Unplayable(_) => None,
        };
        why.map_or(Ok(()), |why| Err(self.scenario.error(vec![Problem::at("config", why)])))
    }
}

//! Starts real servers once without faults. If that fails, the scenario is wrong, and no search should begin.

use crate::file::scenario_file::{RunConfig, ScenarioFile};
use crate::judge::observations::RunOptions;
use crate::prepare::prepared::Prepared;
use crate::run::single::KEEPS_RUNNING;
use crate::text::problem::{Problem, ProblemKind, ScenarioError};
use splitbrain_core::node::Nanos;
use splitbrain_core::programs::monitor::{Obstacle, Progress};
use splitbrain_engine::config::{NetworkConfig, WorkloadConfig};
use splitbrain_engine::observe::summary::Ending;

impl Prepared {
    pub(crate) fn run_trial(&self, progress: Option<Progress>) -> Result<(), ScenarioError> {
        let declared = &self.declared.file;
        let WorkloadConfig { timeout, deadline, .. } = declared.workload;
        // Only an open load may have a deadline below its timeout.
        let deadline = deadline.max(timeout);
        let mut file = ScenarioFile {
            network: NetworkConfig::default(),
            disk: Default::default(),
            faults: Vec::new(),
            failures: Default::default(),
            plan: None,
            workload: WorkloadConfig { clients: 1, timeout, deadline, ..WorkloadConfig::default() },
            schedule: None,
            lenient: false,
            run: RunConfig { length: Nanos::from_millis(1), read_back: false, ..RunConfig::default() },
            expect: Default::default(),
            ..declared.clone()
        };
        file.expect.except.extend(declared.expect.except.iter().find(|check| *check == KEEPS_RUNNING).cloned());

        let calm = Prepared::of(self.protocol(), self.declared.with_file(file)?)?;
        let run = calm.run_once(0, &mut RunOptions { progress, ..RunOptions::default() });
        let problem = match (run.summary.ending, run.observations.obstacle) {
            (Ending::Completed, _) => None,
            (_, Some(Obstacle::NoStart(why))) => {
                Some(Problem { kind: ProblemKind::NoStart, ..Problem::at("config", why) })
            }
            (Ending::Stalled(reasons), _) if declared.expect.stalls.is_none() => Some(Problem::at(
                "config",
                format!("no operation succeeds, even without faults: {}", reasons.join("; ")),
            )),
            _ => None,
        };
        problem.map_or(Ok(()), |problem| Err(self.scenario.error(vec![problem])))
    }
}

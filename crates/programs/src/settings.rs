//! Builds the scenario of a program from overrides, and finds out in short trials what the program needs.

use serde_json::{Value, json};
use splitbrain_core::programs::monitor::Obstacle;
use splitbrain_registry::{Entry, find};
use splitbrain_scenario::{Prepared, RunOptions, Scenario, apply_override};

/// The overrides that turn a run into a trial.
const TRIAL: [&str; 4] = ["faults=[]", "plan=null", "run.for=1s", "workload.operations=20"];

/// The scenario of a program, in the form of a command line.
pub struct Settings {
    /// `maelstrom` or `maelstrom-log`.
    pub protocol: &'static str,
    /// The changes to the default scenario of the protocol, as for `--set`.
    pub overrides: Vec<String>,
}

/// The optional parts of a scenario that a program relies on.
#[derive(Clone, Copy)]
pub struct Needs {
    /// Whether it reports the facts of a replicated log.
    pub has_log: bool,
    /// Whether it calls Maelstrom's services.
    pub has_services: bool,
}

impl Needs {
    /// Adds the needs that trials show. A trial ends at the first unmet need, so there can be several.
    pub fn complete(mut self, settings: &dyn Fn(Needs) -> Settings, entries: &[Entry]) -> Needs {
        loop {
            let mut trial = settings(self);
            trial.overrides.extend(TRIAL.map(str::to_owned));
            match trial.ready(entries).and_then(|ready| ready.run(0, RunOptions::default()).observations.obstacle) {
                Some(Obstacle::NeedsLog) if !self.has_log => self.has_log = true,
                Some(Obstacle::NeedsServices) if !self.has_services => self.has_services = true,
                _ => return self,
            }
        }
    }
}

impl Settings {
    /// Returns `None` if the scenario is invalid. `run` then explains why.
    pub fn valid_scenario(&self, entries: &[Entry]) -> Option<Value> {
        self.ready(entries).and(self.scenario())
    }

    fn scenario(&self) -> Option<Value> {
        let mut scenario = json!({ "about": "A Maelstrom program serves its workload", "protocol": self.protocol });
        for change in &self.overrides {
            apply_override(&mut scenario, change).ok()?;
        }
        Some(scenario)
    }

    fn ready(&self, entries: &[Entry]) -> Option<Box<Prepared>> {
        let scenario = Scenario::parse(&self.scenario()?.to_string(), self.protocol, &[]).ok()?;
        find(entries, &scenario).ok()?.load(scenario).ok()
    }
}

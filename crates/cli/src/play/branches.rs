//! Branches of a run. Each is the first scenario with some overrides, so it runs from the start like any other.

use crate::intervention::reason;
use crate::open::Opened;
use crate::provenance::stamped;
use crate::set_aside;
use serde_json::json;
use splitbrain_core::node::Nanos;
use splitbrain_registry::Entry;
use splitbrain_report::scenario;
use splitbrain_scenario::{Expect, Runnable, Scenario, ScenarioFile, Seed};

/// What one intervention adds to a scenario. It has no effect before `at`.
#[derive(Clone)]
pub(super) struct Change {
    pub at: Nanos,
    pub words: String,
    pub overrides: Vec<String>,
}

/// The run from which all branches grow.
pub(super) struct Trunk<'e> {
    pub entry: &'e Entry,
    pub seed: u64,
    pub scenario: &'e Scenario,
    /// The scenario with its overrides and its seed. The file may change while the page is open.
    text: String,
    of_branches: Expect,
}

impl<'e> Trunk<'e> {
    pub fn new(opened: &'e Opened, seed: u64) -> Self {
        let scenario = opened.ready.declared();
        let file = ScenarioFile { seed: Some(Seed(seed)), seeds: None, schema: None, ..scenario.file.clone() };
        let text = file.to_json().expect("a scenario is plain data").to_string();

        // Some checks count only where a scenario names them, and `violates` does that too.
        let mut of_branches = file.expect.of_measurements();
        let is_new_check = |name: &String| !Expect::BREAKABLE.contains(&name.as_str()) && !of_branches.names(name);
        of_branches.holds.extend(file.expect.violates.clone().filter(is_new_check));
        set_aside::warn(&scenario.origin, &file.expect, &of_branches, "a branch has other faults");

        Trunk { entry: opened.entry, seed, scenario, text, of_branches }
    }

    pub fn load(&self, changes: &[Change]) -> Result<Box<dyn Runnable>, String> {
        let expect = (!changes.is_empty()).then(|| format!("expect={}", json!(self.of_branches)));
        let overrides: Vec<String> = changes.iter().flat_map(|change| change.overrides.clone()).chain(expect).collect();

        let scenario = Scenario::parse_so_far(&self.text, &self.scenario.origin, &overrides);
        scenario.and_then(|scenario| self.entry.load(scenario)).map_err(|error| reason(error.into()))
    }

    /// Returns the text of a scenario file whose run is this branch.
    pub fn saved(&self, changes: &[Change]) -> Result<String, String> {
        let mut file = self.load(changes)?.declared().file.clone();
        if !changes.is_empty() {
            let words: Vec<&str> = changes.iter().map(|change| change.words.as_str()).collect();
            file.about = format!("A branch of {}: {}", self.scenario.id, words.join("; "));
        }
        Ok(scenario::text(&stamped(file.to_json().expect("a scenario is plain data"))))
    }
}

//! The scenario of a branch. It is the first scenario with some additions, so it runs from the start like any other.

use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Chance, Nanos};
use splitbrain_engine::faults::declared::{Degrade, Fault, Kind, Timing};
use splitbrain_engine::overrides::{Draw, Redraw};
use splitbrain_registry::Entry;
use splitbrain_scenario::{Expect, Prepared, Scenario, ScenarioError, ScenarioFile, Seed};

/// What one intervention adds to a scenario. It has no effect before `at`.
#[derive(Clone, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Change {
    pub at: Nanos,
    pub words: String,
    pub faults: Vec<Fault>,
    pub draw: Option<Draw>,
    /// The seed of all random numbers from `at` on.
    pub seed: Option<u64>,
}

/// The interventions of a link. Those of 39550568 are a bare list.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Link {
    pub changes: Vec<Change>,
    /// Whether the scenario has the demanding workload by default, as in 39550568.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub demanding: bool,
}

impl Link {
    /// Converts the interventions of a link from 39550568. Without any, a link is only a scenario.
    pub fn of_former(mut changes: Vec<Change>) -> Link {
        for fault in changes.iter_mut().flat_map(|change| &mut change.faults) {
            // It left a running node alone. Today that is `recover`.
            if let Kind::Restart(restart) = &mut fault.kind {
                restart.only_down = true;
            }
        }
        Link { demanding: !changes.is_empty(), changes }
    }
}

/// The run from which all branches grow.
pub(crate) struct Trunk {
    pub entry: Entry,
    pub seed: u64,
    pub scenario: Scenario,
    /// The expectations that also make sense with other faults.
    pub of_branches: Expect,
    /// See [`Link::demanding`].
    pub is_demanding: bool,
}

impl Trunk {
    pub fn new(entry: &Entry, mut scenario: Scenario, seed: u64) -> Self {
        let own_seed = scenario.file.schedule.is_none().then_some(Seed(seed));
        scenario.file = ScenarioFile { seed: own_seed, seeds: None, schema: None, ..scenario.file };

        // Some checks count only where a scenario names them, and `violates` does that too.
        let mut of_branches = scenario.file.expect.of_measurements();
        let is_new_check = |name: &String| !Expect::BREAKABLE.contains(&name.as_str()) && !of_branches.names(name);
        if let Some(check) = scenario.file.expect.violates.clone().filter(is_new_check) {
            of_branches.holds.push(check);
        }
        Trunk { entry: entry.clone(), seed, scenario, of_branches, is_demanding: false }
    }

    pub fn load(&self, changes: &[Change]) -> Result<Box<Prepared>, String> {
        let mut file = self.scenario.file.clone();
        let own_faults = file.faults.len();
        for Change { at, mut faults, draw, seed, .. } in changes.iter().cloned() {
            file.expect = self.of_branches.clone();

            // Of two overlapping losses the higher one applies, so a new rate must end the former one.
            if faults.iter().any(|fault| loss_of(fault).is_some()) {
                let added = file.faults.split_off(own_faults);
                file.faults.extend(added.into_iter().filter_map(|fault| with_loss_ended(fault, at)));
                faults.retain(|fault| loss_of(fault) != Some(file.network.loss));
            }
            file.faults.extend(faults);
            file.run.draws.extend(draw);

            if let Some(seed) = seed {
                file.run.redraw.retain(|redraw| redraw.from != at);
                file.run.redraw.push(Redraw { from: at, seed });
                file.run.redraw.sort_by_key(|redraw| redraw.from);
            }
        }

        // The first change of members decides with which members and settings the cluster starts.
        let branch = self.prepare(&file).map_err(reason)?;
        let start = |file: &ScenarioFile| (file.nodes, file.config.clone(), file.workload.mix.clone());
        if branch.declared().changes_members() && start(&branch.declared().file) != start(&self.scenario.file) {
            let fault = file.faults.last().map(Fault::sentence).unwrap_or_default();
            return Err(format!(
                "the cluster would have to start differently: add `{fault}` to the `faults` of the scenario"
            ));
        }
        Ok(branch)
    }

    /// Returns the faults of a plan, if it fits the cluster.
    pub fn faults_of(&self, plan: &str) -> Option<Vec<Fault>> {
        let mut file = ScenarioFile { faults: Vec::new(), plan: Some(plan.to_owned()), ..self.scenario.file.clone() };
        file.expect = self.of_branches.clone();
        Some(self.prepare(&file).ok()?.scenario().file.faults.clone())
    }

    /// Goes through the text, so that a branch has exactly the checks and the run of its saved file.
    fn prepare(&self, file: &ScenarioFile) -> Result<Box<Prepared>, ScenarioError> {
        let text = file.to_json().expect("a scenario is plain data").to_string();
        self.entry.load(Scenario::parse_with_recovery(&text, &self.scenario.origin, &[])?.into_variant())
    }
}

/// Returns the loss that a fault gives all links until the faults end.
fn loss_of(fault: &Fault) -> Option<Chance> {
    let Kind::Degrade(Degrade { shape: None, network, messages, .. }) = &fault.kind else { return None };
    let Timing { length: None, every: None, whenever: None, .. } = fault.timing else { return None };
    network.loss.filter(|_| messages.is_empty() && network.changes().len() == 1)
}

/// Ends such a fault. Returns `None` if nothing of it is left.
fn with_loss_ended(fault: Fault, now: Nanos) -> Option<Fault> {
    let Some(began) = fault.timing.at.filter(|_| loss_of(&fault).is_some()) else { return Some(fault) };
    (began.max < now).then(|| fault.lasting(now - began.max))
}

/// Checks that a further fault would change nothing in a run before its own start.
pub(crate) fn keeps_past(fault: &Fault, file: &ScenarioFile) -> Result<(), &'static str> {
    // A fault of disks turns every sync of the run into a step.
    let syncs_are_steps = !file.disk.sync.is_instant() || file.faults.iter().any(|own| own.kind.is_on_disks());
    if fault.kind.is_on_disks() && !syncs_are_steps {
        return Err("a fault of disks would change the past, because syncs take no time: set `disk.sync`");
    }
    if fault.timing.when.is_some() {
        return Err("`when` counts facts from the start of the run: expected `at`, alone or with `whenever`");
    }
    Ok(())
}

/// Says why a scenario rejects an intervention. Its keys would mean nothing to someone who has not written them.
pub(super) fn reason(error: ScenarioError) -> String {
    let messages = error.problems.into_iter().map(|problem| problem.message.replace(" (after --set)", ""));
    messages.collect::<Vec<_>>().join("; ")
}

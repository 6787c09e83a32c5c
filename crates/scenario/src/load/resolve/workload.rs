//! Chooses the workload of a scenario that does not state its operations. This is the only place that does so.
//!
//! The default is the protocol's plain workload, as in its textbook. A test gets the demanding one, which mixes all
//! operations on several keys. So do the variants of a swarm or a hunt, which state all their keys.

use crate::file::open_load::{USUAL_DEADLINE, USUAL_RATE, obstacle};
use crate::file::scenario_file::ScenarioFile;
use crate::load::resolve::members::changes_members;
use crate::load::scenario::Scenario;
use splitbrain_core::node::workload::PlainWorkload;
use splitbrain_core::node::{Harness, SortedSet};
use splitbrain_engine::config::WorkloadConfig;

impl ScenarioFile {
    /// Returns whether the scenario looks for bugs, or demands that something happens.
    fn is_test(&self) -> bool {
        let expect = &self.expect;
        let demands = !expect.reaches.is_empty() || expect.violates.is_some() || expect.stalls.is_some();
        let needs_load =
            expect.blocks.is_some() || expect.done_at_least.is_some() || expect.in_doubt_at_least.is_some();
        let names_checks = expect.holds.iter().any(|check| check != "all");

        // A fault that plants a bug does not count, because it must not change the run before it.
        let without_faults = ScenarioFile { faults: Vec::new(), ..self.clone() };
        demands || needs_load || names_checks || self.plan.is_some() || without_faults.without_bugs().is_some()
    }
}

impl Scenario {
    /// Returns whether the user has chosen a key of `config` or `workload`, such as `workload.clients`.
    pub fn states(&self, path: &str) -> bool {
        let written = self.unresolved.workload.as_ref();
        match path.split_once('.') {
            Some(("config", key)) => self.file.config.contains_key(key),
            Some(("workload", "mix")) if self.states("workload.read_ratio") => true,
            Some(("workload", key)) => written.is_none_or(|keys| keys.contains(&key.to_owned())),
            _ => false,
        }
    }

    /// Asks for the demanding workload, as a search does.
    pub fn for_tests(mut self) -> Self {
        self.unresolved.workload = None;
        self
    }

    /// Returns whether the clients have the plain workload of the protocol.
    pub fn has_plain_workload(&self) -> bool {
        self.before_plain.is_some()
    }

    /// Iterates over the operations that the user has put into the mix.
    pub(crate) fn written_operations(&self) -> impl Iterator<Item = &str> {
        // A swarm draws its mix from all operations, and the plain workload is not the user's either.
        let is_of_search = self.drawn.is_some() || self.is_variant || self.file.is_generated();
        let is_written = !is_of_search && !self.has_plain_workload();
        let mix = self.file.workload.mix.iter();
        mix.filter(move |(_, weight)| is_written && **weight > 0).map(|(name, _)| name.as_str())
    }

    /// Returns whether a fault changes the members.
    pub fn changes_members(&self) -> bool {
        self.file.faults.iter().any(changes_members)
    }
}

/// Gives a limit such as `availability-at-least` the open load of a chart, unless the scenario has its own clients.
pub(crate) fn add_open_load(scenario: &mut Scenario, harness: &Harness) {
    let is_needed = crate::judge::limits::metrics(&scenario.file).any(|(_, metric)| metric.is_about_waiting());
    let (usual, workload) = (WorkloadConfig::default(), &scenario.file.workload);
    let plain_clients = harness.plain_workload.and_then(|plain| plain.single_clients);
    let usual_clients = [Some(usual.clients.max(workload.zones.len() as u32)), plain_clients];
    let has_clients = !usual_clients.contains(&Some(workload.clients))
        || (workload.think, workload.operations) != (usual.think, usual.operations);
    if is_needed && !has_clients && !scenario.file.workload.is_open() && obstacle(&scenario.file, harness).is_none() {
        let deadline =
            if scenario.states("workload.deadline") { scenario.file.workload.deadline } else { USUAL_DEADLINE };
        scenario.file.open_load(USUAL_RATE, deadline);
    }
}

/// Writes the plain workload into a scenario that has no other.
pub(crate) fn choose(scenario: &mut Scenario, plain: Option<PlainWorkload>) {
    let written: Option<&SortedSet<String>> = scenario.unresolved.workload.as_ref();
    let (Some(plain), file) = (plain, &mut scenario.file) else { return };
    let mix = plain.mix.iter().map(|(name, weight)| ((*name).to_owned(), *weight)).collect();
    let (usual, workload) = (WorkloadConfig::default(), &file.workload);
    if !workload.mix.is_empty() && workload.mix != mix || workload.script.is_some() || file.schedule.is_some() {
        return;
    }

    // A program may have changed the workload after it has read the file. A stated default changes nothing.
    let states = |key: &str, differs: bool| differs || written.is_none_or(|keys| keys.contains(&key.to_owned()));
    let has_own_keys =
        plain.keys.is_some_and(|keys| keys != workload.keys) && states("keys", workload.keys != usual.keys);
    let asks_for_all = states("mix", false) && workload.mix.is_empty();
    if written.is_none() || asks_for_all || has_own_keys || file.is_test() {
        // Random joins and leaves would undo those of the faults.
        if file.faults.iter().any(changes_members) {
            file.workload.mix = mix;
        }
        return;
    }

    let is_limited = workload.operations == usual.operations && !states("once", false);
    let clients = plain.single_clients.filter(|_| !states("clients", workload.clients != usual.clients));
    let before = file.workload.clone();

    let workload = &mut file.workload;
    workload.mix = mix;
    workload.keys = plain.keys.unwrap_or(workload.keys);
    workload.clients = clients.unwrap_or(workload.clients).max(workload.bound).max(workload.zones.len() as u32);
    workload.once |= plain.single_clients.is_some() && is_limited && !workload.is_open();
    scenario.before_plain = before.mix.is_empty().then(|| Box::new(before));
}

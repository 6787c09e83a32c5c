//! What commands and searches can ask of a prepared scenario, without a type parameter for its protocol.

use crate::load::resolve::config::roles_in;
use crate::load::scenario::Scenario;
use crate::prepare::prepared::Prepared;
use crate::protocol::node_kind::NodeKind;
use crate::run::replay::Replay;
use crate::text::problem::ScenarioError;
use splitbrain_core::compact::interned::intern;
use splitbrain_core::node::{Harness, Nanos, Need, NodeRole};
use splitbrain_core::programs::monitor::Progress;
use splitbrain_core::spec::measure::MeasureInfo;

impl Prepared {
    /// Returns [`Protocol::IS_EXTERNAL`](splitbrain_core::node::Protocol::IS_EXTERNAL).
    pub fn is_external(&self) -> bool {
        self.protocol().is_external
    }

    /// Runs from `seed` and returns the steps of the run. If the scenario is a schedule, returns its steps.
    ///
    /// # Errors
    /// If the run cannot be repeated as a schedule.
    pub fn steps(&self, seed: u64) -> Result<Box<dyn Replay + '_>, String> {
        self.replay(seed)
    }

    /// Returns the measures that the family offers to charts.
    pub fn measures(&self) -> Vec<MeasureInfo> {
        self.protocol().measures()
    }

    /// Returns the scenario, including the faults of its plan.
    pub fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Returns the scenario with the name of its plan instead of the plan's faults.
    pub fn declared(&self) -> &Scenario {
        &self.declared
    }

    /// Returns the further names that faults can use for nodes: the zones, and the roles of the protocol.
    pub fn roles(&self) -> Vec<NodeRole> {
        let file = &self.scenario.file;
        let zones = file.network.zones.iter().map(|(name, nodes)| NodeRole::of(name, nodes.clone()));
        zones.chain(roles_in(self.protocol(), file, Some(&*self.config))).collect()
    }

    /// Returns the configuration of the protocol as JSON, including all defaults.
    pub fn config(&self) -> serde_json::Value {
        self.config.to_json().expect("a configuration is plain data")
    }

    /// Returns the time after which a node considers a silent node dead.
    pub fn base_timeout(&self) -> Nanos {
        self.config.base_timeout()
    }

    /// Returns [`Protocol::may_differ`](splitbrain_core::node::Protocol::may_differ).
    pub fn may_differ(&self) -> bool {
        self.config.may_differ()
    }

    /// Returns [`Protocol::harness`](splitbrain_core::node::Protocol::harness).
    pub fn harness(&self) -> Harness {
        self.config.harness(self.scenario.file.nodes)
    }

    /// Returns a sentence for each option that the scenario sets although it has no effect, and for the harness.
    pub fn warnings(&self) -> Vec<String> {
        let mixed = "the nodes have different settings, so the checks that compare their decisions with them are off";
        // A scenario that names its checks is vacuous if one of them is off.
        let expects_all = self.scenario.file.expect.holds.iter().any(|check| check == "all");
        let others = [self.harness().warning, (expects_all && self.config.weakens_checks()).then_some(mixed)];
        let others = others.into_iter().flatten().map(str::to_owned).chain(self.scenario.file.unused_keys_of_tcp());
        self.unused_options()
            .into_iter()
            .chain(others)
            .chain(self.equal_timeouts())
            .chain(crate::file::regions::warnings(&self.scenario.file))
            .chain(self.declared.file.warning_of_rare_failures())
            .chain(self.declared.file.warning_of_early_fault())
            .chain(crate::file::delays::warnings(&self.scenario.file))
            .chain(self.remarks())
            .chain(self.warning_of_other_version())
            .chain(self.warning_of_early_timer())
            .collect()
    }

    /// Returns [`FamilySpec::PROBING`](splitbrain_core::spec::family::FamilySpec::PROBING).
    pub fn probing_operations(&self) -> Vec<&'static str> {
        let harness = self.harness();
        let probing = self.protocol().family.with_workload(&harness).probing.iter().copied();
        probing.filter(|name| !harness.abilities.unsupported.contains(name)).collect()
    }

    /// Returns whether clients repeat requests, so that the protocol must cope with copies.
    pub fn repeats_requests(&self) -> bool {
        self.protocol().family.retries
    }

    /// Returns [`Protocol::needs`](splitbrain_core::node::Protocol::needs).
    pub fn quorums(&self) -> Vec<Need> {
        let needs = self.config.needs(self.scenario.file.nodes);
        if self.harness().design.is_none() {
            return needs;
        }
        // A design declares none, but the nodes of one role cannot stand in for those of another.
        let majority = |role: NodeRole| {
            let nodes = role.nodes?;
            Some(Need::of(intern(&role.name), nodes.clone(), nodes.len() as u32 / 2 + 1))
        };
        self.config.roles(self.scenario.file.nodes).into_iter().filter_map(majority).collect()
    }

    /// Names a timeout of the protocol that is too short for the usual delays of the network and the disks.
    pub fn short_timeout(&self) -> Option<String> {
        self.usually_too_short()
    }

    /// Returns whether any link loses or damages anything, always or under a fault.
    pub fn can_lose_messages(&self) -> bool {
        let links = self.network.models.iter().chain([&self.network.clients]);
        let of_faults = self.network.changes.iter().flat_map(|change| [change.loss, change.corruption]).flatten();
        links.flat_map(|link| [link.loss, link.corruption]).chain(of_faults).any(|chance| !chance.is_never())
    }

    /// Returns whether an open load can replace the clients.
    pub fn takes_open_load(&self) -> bool {
        crate::file::open_load::obstacle(&self.scenario.file, &self.harness()).is_none()
    }

    /// Starts the nodes once without faults if they [need it](NodeKind::needs_trial_start). See
    /// [`RunOptions::progress`](crate::RunOptions::progress).
    ///
    /// # Errors
    /// Returns an error with the end of its log if a server or a driver does not start.
    pub fn try_start(&self, progress: Option<Progress>) -> Result<(), ScenarioError> {
        if self.kind().needs_trial_start { self.run_trial(progress) } else { Ok(()) }
    }

    /// Returns the decisions that depend on what the nodes run.
    pub fn kind(&self) -> NodeKind {
        NodeKind::of(self.protocol().is_external, &self.harness())
    }
}

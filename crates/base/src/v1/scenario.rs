//! Scenarios and their files.

use super::clients::WorkloadConfig;
use super::convert::{Released, convert_struct};
use super::fault::Fault;
use super::network::NetworkConfig;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::NodeId;
use splitbrain_engine::config::DiskConfig;
use splitbrain_scenario::{self as inner, Expect, RunConfig, ScenarioError, Seed, SeedRange};
use std::collections::BTreeMap;
use std::path::Path;

/// The content of a scenario file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScenarioFile {
    /// The path or URL of the JSON Schema, for editors.
    #[serde(default, rename = "$schema", skip_serializing_if = "Option::is_none")]
    pub schema: Option<String>,
    /// One sentence about what the scenario shows.
    #[serde(default)]
    pub about: String,
    /// The paper, incident or issue that the scenario is based on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// The name of the protocol. `splitbrain list protocols` lists them all.
    pub protocol: String,
    /// The number of nodes: 1 to 10,000.
    pub nodes: u32,
    /// The configuration of the protocol.
    #[serde(default)]
    pub config: serde_json::Map<String, serde_json::Value>,
    /// The keys of `config` that have other values at single nodes: `{ "n1": { "heartbeat": "80ms" } }`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[schemars(with = "BTreeMap<String, serde_json::Map<String, serde_json::Value>>")]
    pub node_config: BTreeMap<NodeId, serde_json::Map<String, serde_json::Value>>,
    /// The network between the nodes, and between clients and nodes.
    #[serde(default)]
    pub network: NetworkConfig,
    /// The disk that each node has.
    #[serde(default)]
    pub disk: DiskConfig,
    /// The faults that happen during the run.
    #[serde(default)]
    pub faults: Vec<Fault>,
    /// A named set of faults, scaled to the timeouts of the protocol. It adds to `faults`. `splitbrain list plans`
    /// lists all plans.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub plan: Option<String>,
    /// The clients and their operations.
    #[serde(default)]
    pub workload: WorkloadConfig,
    /// An exact list of steps. It replaces faults, clients, time and chance.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub schedule: Option<Vec<String>>,
    /// Whether a run skips the lines of the schedule that have become impossible, for example because the protocol
    /// sends fewer messages now.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lenient: bool,
    /// The length of the run, and its limits.
    #[serde(default)]
    pub run: RunConfig,
    /// The default seed. `run` and `trace` use it without `--seed`, and `sweep` starts with it without `--seeds`. It is
    /// 0 if the file has neither `seed` nor `seeds`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seed: Option<Seed>,
    /// The seeds that `sweep` runs without `--seeds`. Without `--seed`, `run` and `trace` run them one after another
    /// until one fails or shows the expected violation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seeds: Option<SeedRange>,
    /// The values that `--swarm` draws from, by path: `{ "nodes": [3, 5], "config.batch": [1, 64] }`. They replace the
    /// built-in choices for the same path.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub swarm: BTreeMap<String, Vec<serde_json::Value>>,
    /// The expected result.
    #[serde(default)]
    pub expect: Expect,
}

convert_struct!(ScenarioFile = inner::ScenarioFile {
    schema, about, source, protocol, nodes, config, node_config, plan, schedule, lenient,
    run, seed, seeds, swarm;
    network, disk, faults, workload, expect; failures, written_by
});

impl Released for Expect {
    type Inner = inner::Expectations;

    fn from_inner(inner: inner::Expectations) -> Self {
        inner.fixed
    }

    fn to_inner(&self) -> inner::Expectations {
        self.clone().into()
    }
}

impl ScenarioFile {
    /// All keys of the file, in their usual order.
    pub const KEYS: &[&str] = inner::ScenarioFile::KEYS;

    /// Returns the seeds that `run` and `trace` run one after another if the user gives none.
    pub fn seeds_to_run(&self) -> SeedRange {
        self.to_inner().seeds_to_run()
    }

    /// Returns the seeds that `sweep` runs if the user gives none.
    pub fn seeds_to_sweep(&self) -> SeedRange {
        self.to_inner().seeds_to_sweep()
    }

    /// Replaces time and chance with exactly these steps.
    #[must_use]
    pub fn played(self, schedule: Vec<String>) -> Self {
        Released::from_inner(self.to_inner().played(schedule))
    }
}

/// A scenario as loaded, with its overrides applied.
#[derive(Clone, Debug)]
pub struct Scenario {
    /// The path of the file under `scenarios/`, or just its name. Both without `.json`.
    pub id: String,
    /// The path as the user gave it, for commands that repeat a run.
    pub origin: String,
    /// The overrides, each as `path=value`.
    pub overrides: Vec<String>,
    /// The parsed content.
    pub file: ScenarioFile,
    /// The optional parts of the protocol that a swarm has drawn. `None` if the scenario was not drawn.
    pub drawn: Option<Vec<&'static str>>,
    /// The original text, to find the positions of errors.
    pub text: String,
    /// All else. The fields above replace those in here.
    inner: inner::Scenario,
}

impl Released for Scenario {
    type Inner = inner::Scenario;

    fn from_inner(inner: inner::Scenario) -> Self {
        let inner::Scenario { id, origin, overrides, file, drawn, text, .. } = inner.clone();
        Scenario { id, origin, overrides, file: Released::from_inner(file), drawn, text, inner }
    }

    fn to_inner(&self) -> inner::Scenario {
        let mut inner = self.inner.clone();
        inner.id.clone_from(&self.id);
        inner.origin.clone_from(&self.origin);
        inner.overrides.clone_from(&self.overrides);
        inner.drawn.clone_from(&self.drawn);
        inner.text.clone_from(&self.text);

        // The released file has no room for later keys.
        inner.file = self.file.to_inner();
        if self.file.schedule.is_some() && self.inner.file.schedule.is_none() {
            // `played` has dropped them, with the workload and the network.
            return inner;
        }
        inner.file.workload.once = self.inner.file.workload.once;
        inner.file.workload.quiet = self.inner.file.workload.quiet;
        inner.file.workload.rate = self.inner.file.workload.rate;
        inner.file.workload.warm_up = self.inner.file.workload.warm_up;
        inner.file.workload.zones.clone_from(&self.inner.file.workload.zones);
        super::network::restore_later_keys(&mut inner.file.network, &self.inner.file.network);
        if self.file.disk.sync == self.inner.file.disk.sync.span() {
            inner.file.disk.sync.clone_from(&self.inner.file.disk.sync);
        }
        inner.file.expect.limits.clone_from(&self.inner.file.expect.limits);
        inner.file.failures.clone_from(&self.inner.file.failures);
        inner
    }
}

impl PartialEq for Scenario {
    fn eq(&self, other: &Self) -> bool {
        self.to_inner() == other.to_inner()
    }
}

impl Scenario {
    /// Reads a scenario file and applies `overrides`.
    ///
    /// # Errors
    /// If the file cannot be read or contains an error.
    pub fn read(path: &Path, overrides: &[String]) -> Result<Self, ScenarioError> {
        inner::Scenario::read_with_recovery(path, overrides)?.validated().map(Released::from_inner)
    }

    /// Parses a scenario and applies `overrides`. Errors show `origin` as the name of the file.
    ///
    /// # Errors
    /// If the text contains an error, or a role as a target. [`Simulation`](super::simulation::Simulation) knows the
    /// roles.
    pub fn parse(text: &str, origin: &str, overrides: &[String]) -> Result<Self, ScenarioError> {
        inner::Scenario::parse(text, origin, overrides).map(Released::from_inner)
    }

    /// Reads a scenario file as far as possible. Errors in single parts are kept. They are reported later, together
    /// with those that are found when the protocol is known.
    ///
    /// # Errors
    /// If the file cannot be read or is not valid JSON. With overrides, also if the file itself contains an error.
    pub fn read_so_far(path: &Path, overrides: &[String]) -> Result<Self, ScenarioError> {
        let scenario = inner::Scenario::read_with_recovery(path, overrides)?;
        Ok(Released::from_inner(scenario.clone().validated().unwrap_or(scenario)))
    }

    /// Returns the same scenario without faults. It expects only that the same checks hold.
    pub fn without_faults(&self) -> Self {
        Released::from_inner(self.to_inner().without_faults())
    }

    /// For tests: returns a variant with the same name and overrides.
    #[doc(hidden)]
    pub fn with_file(&self, file: ScenarioFile) -> Result<Self, ScenarioError> {
        self.to_inner().with_file(file.to_inner()).map(Scenario::from_inner)
    }
}

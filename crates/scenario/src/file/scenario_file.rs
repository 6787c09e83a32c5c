//! The types of a scenario file. Unknown keys, duplicate keys and wrong types are errors.

use crate::file::delays::{DiskSettings, SyncTime};
use crate::file::expect::Expect;
use crate::file::failures::Failures;
use crate::file::stamp::WrittenBy;
use crate::text::reader::read;
use schemars::JsonSchema;
use serde::de::{self, Deserialize, Deserializer, Visitor};
use serde::{Serialize, Serializer};
use splitbrain_core::node::{Nanos, NodeId, Span, deserialised_from_text, serialised_as_text};
use splitbrain_engine::config::{NetworkConfig, WorkloadConfig};
use splitbrain_engine::faults::declared::{Fault, Kind};
use splitbrain_engine::faults::survivors::Survivors;
use splitbrain_engine::overrides::{Draw, Redraw};
use splitbrain_engine::units::Size;
use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;

/// The content of a scenario file.
#[derive(Clone, Debug, PartialEq, Serialize, serde::Deserialize, JsonSchema)]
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
    /// The version and the command that have written the file. With another version, a seed can give another run, and
    /// a schedule skips the lines that no longer fit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub written_by: Option<WrittenBy>,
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
    pub disk: DiskSettings,
    /// The faults that happen during the run.
    #[serde(default)]
    pub faults: Vec<Fault>,
    /// How often nodes, disks, zones and links fail. `nines` computes the availability from it, and other commands
    /// add it to `faults`.
    #[serde(default, skip_serializing_if = "Failures::is_empty")]
    pub failures: Failures,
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
    #[serde(deserialize_with = "Expect::with_limits")]
    pub expect: Expect,
}

/// The number of seeds in a sweep by default.
const SEEDS_SWEPT: u64 = 1000;

impl ScenarioFile {
    /// All keys of the file, in their usual order.
    pub const KEYS: &[&str] = &[
        "$schema",
        "about",
        "source",
        "written_by",
        "protocol",
        "nodes",
        "config",
        "node_config",
        "network",
        "disk",
        "faults",
        "failures",
        "plan",
        "workload",
        "schedule",
        "lenient",
        "run",
        "seed",
        "seeds",
        "swarm",
        "expect",
    ];

    /// Returns the seeds that `run` and `trace` run one after another if the user gives none.
    pub fn seeds_to_run(&self) -> SeedRange {
        match (&self.schedule, &self.seed, &self.seeds) {
            (None, Some(Seed(seed)), _) => SeedRange::only(*seed),
            (None, None, Some(seeds)) => *seeds,
            (Some(_), ..) | (None, None, None) => SeedRange::only(0),
        }
    }

    /// Returns the seeds that `sweep` runs if the user gives none.
    pub fn seeds_to_sweep(&self) -> SeedRange {
        let from = |first: u64| SeedRange { first, last: first.saturating_add(SEEDS_SWEPT - 1) };
        match (&self.schedule, &self.seed, &self.seeds) {
            (None, _, Some(seeds)) => *seeds,
            (None, Some(Seed(seed)), None) => from(*seed),
            (None, None, None) => from(0),
            (Some(_), ..) => SeedRange::only(0),
        }
    }

    /// Replaces time and chance with exactly these steps.
    #[must_use]
    pub fn played(mut self, schedule: Vec<String>) -> Self {
        if self.faults.iter().any(|fault| fault.kind.is_on_disks()) {
            // On a disk with faults, every sync completes in a step of its own, even if it takes no time. A schedule
            // has a line for each of these steps.
            let Span { min, max } = self.disk.sync.span();
            self.disk.sync = SyncTime::Within(Span::new(min.max(Nanos(1)), max.max(Nanos(1))));
        }
        self.schedule = Some(schedule);
        self.faults.clear();
        self.failures = Failures::default();
        (self.seed, self.seeds) = (None, None);
        (self.network, self.workload, self.run) = Default::default();
        self.expect.forget_time();
        self
    }
}

/// The length of a run, and its limits.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, serde::Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct RunConfig {
    /// The length of the fault phase. The recovery phase takes additional time.
    #[serde(rename = "for")]
    pub length: Nanos,
    /// How long clients continue to work after the last fault, before the recovery phase. During this time nothing goes
    /// wrong, and the cluster must stay within its time limits. By default it is 0s without a `plan`. With a plan it is
    /// long enough for late messages to arrive and for a slow cluster to exceed its limits. A run that has still
    /// not judged them goes into overtime, unless this time is shorter than the base timeout of the protocol.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after_faults: Option<Nanos>,
    /// The maximum number of events. A run that needs more ends as undecided.
    pub events: u64,
    /// The maximum amount of memory. A run that needs more ends as undecided. Default: 2GB.
    #[serde(skip_serializing_if = "is_default_memory")]
    pub memory: Size,
    /// The nodes that heal when the faults end: `drawn`, `all` or a list of nodes. `drawn` picks at random at least as
    /// many as the protocol needs.
    #[serde(alias = "core")]
    pub survivors: Survivors,
    /// Whether the nodes that do not heal are disconnected when the faults end. Default: true. With false, a node with
    /// a fault that lasts forever can still disturb the others.
    #[serde(skip_serializing_if = "Clone::clone")]
    pub cut_off: bool,
    /// Whether clients read everything that they have written when the cluster has settled. Default: true. These reads
    /// are checked, but the digest and the measurements of the run end before them.
    #[serde(skip_serializing_if = "Clone::clone")]
    pub read_back: bool,
    /// Uses new random numbers from some time on, to see whether a failure still occurs. If it contains several times,
    /// they are in ascending order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub redraw: Vec<Redraw>,
    /// Single random draws with another result, such as a lost message. `trace --format draws` lists all draws of a run
    /// in this form.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub draws: Vec<Draw>,
}

fn is_default_memory(memory: &Size) -> bool {
    *memory == Size::DEFAULT_MEMORY
}

impl Default for RunConfig {
    fn default() -> Self {
        RunConfig {
            length: Nanos::from_secs(10),
            after_faults: None,
            events: 50_000_000,
            memory: Size::DEFAULT_MEMORY,
            survivors: Survivors::Drawn,
            cut_off: true,
            read_back: true,
            redraw: Vec::new(),
            draws: Vec::new(),
        }
    }
}

/// A seed: a whole number, or a string with a decimal or `0x` hexadecimal number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seed(pub u64);

impl std::str::FromStr for Seed {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let number = match text.strip_prefix("0x") {
            Some(digits) => u64::from_str_radix(digits, 16),
            None => text.parse(),
        };
        let wrong =
            |_| format!("`{text}` is not a seed: expected a whole number below 2^64, decimal or 0x hexadecimal");
        number.map(Seed).map_err(wrong)
    }
}

/// A range of at least one seed. `0..1000` excludes 1000, and `0..=999` includes 999.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeedRange {
    /// The first seed.
    pub first: u64,
    /// The last seed. It belongs to the range and is not below `first`.
    pub last: u64,
}

impl SeedRange {
    /// Creates a range with a single seed.
    pub const fn only(seed: u64) -> Self {
        SeedRange { first: seed, last: seed }
    }

    /// Returns the number of seeds: 1 to 2^64.
    pub fn count(self) -> u128 {
        u128::from(self.last) - u128::from(self.first) + 1
    }

    /// Returns all seeds in ascending order.
    pub fn all(self) -> RangeInclusive<u64> {
        self.first..=self.last
    }
}

impl std::str::FromStr for SeedRange {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let wrong =
            || format!("`{text}` is not a seed range: expected `0..1000` (1000 excluded) or `0..=999` (999 included)");
        let (start, end) = text.split_once("..").ok_or_else(wrong)?;
        let (end, included) = end.strip_prefix('=').map_or((end, false), |end| (end, true));
        let (first, end) = (start.parse::<Seed>()?.0, end.parse::<Seed>()?.0);
        let last = if included { Some(end) } else { end.checked_sub(1) };
        match last.filter(|last| first <= *last) {
            Some(last) => Ok(SeedRange { first, last }),
            None if included => Err(format!("`{text}` contains no seeds: the first must not be greater than the last")),
            None => Err(format!("`{text}` contains no seeds: the first must be less than the second")),
        }
    }
}

impl fmt::Display for SeedRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.last.checked_add(1) {
            Some(end) => write!(f, "{}..{end}", self.first),
            None => write!(f, "{}..={}", self.first, self.last),
        }
    }
}

serialised_as_text!(SeedRange);

deserialised_from_text!(SeedRange);

impl Serialize for Seed {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u64(self.0)
    }
}

struct SeedText;
impl Visitor<'_> for SeedText {
    type Value = Seed;
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a seed: a whole number below 2^64")
    }
    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Seed, E> {
        Ok(Seed(number))
    }
    fn visit_str<E: de::Error>(self, text: &str) -> Result<Seed, E> {
        text.parse().map_err(E::custom)
    }
}

impl<'de> Deserialize<'de> for Seed {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(SeedText)
    }
}

// Serde's code for a scenario is large. Through these functions, other crates do not compile it again.
impl ScenarioFile {
    /// Converts the scenario to JSON.
    pub fn to_json(&self) -> serde_json::Result<serde_json::Value> {
        serde_json::to_value(self)
    }

    /// Reads a scenario from JSON.
    pub fn from_json(value: &serde_json::Value) -> serde_json::Result<Self> {
        read(value).map_err(de::Error::custom)
    }

    /// Returns the scenario without its planted bugs, or `None` if it has none.
    pub fn without_bugs(&self) -> Option<Self> {
        let mut file = self.clone();
        remove_bugs(&mut file.config);
        file.node_config.values_mut().for_each(remove_bugs);
        file.faults.retain(|fault| !matches!(fault.kind, Kind::Plant(_)));
        for fault in &mut file.faults {
            if let Kind::Crash(crash) = &mut fault.kind {
                remove_bugs(&mut crash.config);
            }
        }
        (file != *self).then_some(file)
    }

    /// Returns the settings of single nodes and those that restarts change, each with its key in the scenario.
    pub(crate) fn changes_of_config(&self) -> Vec<(String, &serde_json::Map<String, serde_json::Value>)> {
        let mut changes: Vec<_> =
            self.node_config.iter().map(|(node, keys)| (format!("node_config.{node}"), keys)).collect();
        for (place, fault) in self.faults.iter().enumerate() {
            if let Kind::Crash(crash) = &fault.kind {
                changes.push((format!("faults[{place}].crash.config"), &crash.config));
            }
        }
        changes
    }

    /// Returns the keys of `config` in which nodes may differ, except for planted bugs.
    pub fn keys_of_single_nodes(&self) -> Vec<&str> {
        let keys = self.changes_of_config().into_iter().flat_map(|(_, keys)| keys.keys());
        keys.map(String::as_str).filter(|key| *key != "bugs").collect()
    }

    /// Adds a fault that is given as JSON.
    pub fn add_fault(&mut self, fault: &serde_json::Value) -> serde_json::Result<()> {
        self.faults.push(read(fault).map_err(de::Error::custom)?);
        self.expect.forget_as_written();
        Ok(())
    }
}

fn remove_bugs(config: &mut serde_json::Map<String, serde_json::Value>) {
    config.retain(|key, value| key != "bugs" || value.as_array().is_none_or(Vec::is_empty));
    config.values_mut().filter_map(serde_json::Value::as_object_mut).for_each(remove_bugs);
}

//! Reads the tables of the matrix. Each protocol has a file with fragments of configurations to combine.

use serde::Deserialize;
use serde_json::{Map, Value};
use splitbrain_scenario::swarm::merge;
use std::collections::{BTreeMap, BTreeSet};

/// The table of a protocol, or of one of its main variants.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Table {
    /// The name of the file.
    #[serde(skip)]
    pub name: &'static str,
    /// The name of the protocol, if it differs from the name of the file.
    protocol: Option<String>,
    /// The base timeout of the protocol with this configuration, in milliseconds. The intervals between crashes and the
    /// length of a run are multiples of it.
    pub pace_ms: u64,
    /// The cluster sizes, which the cells use in turn.
    pub nodes: Vec<u32>,
    /// The common part of all scenarios.
    pub scenario: Map<String, Value>,
    /// The features by name. Each is a fragment that is merged into the scenario.
    pub features: BTreeMap<String, Map<String, Value>>,
    /// Configuration keys that no feature sets, with the reason.
    pub numbers: BTreeMap<String, String>,
    /// Plans under which a feature guarantees nothing in theory, by feature. `plain` applies to all features.
    pub outside: BTreeMap<String, Outside>,
}

/// Plans under which a feature guarantees nothing in theory.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Outside {
    pub plans: Vec<String>,
    pub why: String,
}

macro_rules! tables {
    ($($name:literal),* $(,)?) => { [$(($name, include_str!(concat!($name, ".json")))),*] };
}

/// Returns all tables.
pub fn tables() -> Vec<Table> {
    let texts = tables![
        "ap-store",
        "chain-replication",
        "compare-and-swap-lock",
        "cp-store",
        "dynamo",
        "echo",
        "file-system",
        "hash-ring",
        "hash-table",
        "load-balancer",
        "lock-service",
        "map-reduce",
        "model-store",
        "multi-paxos",
        "paxos",
        "primary-backup",
        "raft",
        "redis-cache",
        "redis-lock",
        "redlock",
        "replicated-commit",
        "replicated-commit-via-raft",
        "sharded-log",
        "three-phase-commit",
        "two-phase-commit",
    ];
    let read = |(name, text): (&'static str, &str)| {
        let table: Table = serde_json::from_str(text).unwrap_or_else(|error| panic!("{name}.json: {error}"));
        Table { name, ..table }
    };
    texts.map(read).into()
}

impl Table {
    /// Returns the name of the protocol.
    pub fn protocol(&self) -> &str {
        self.protocol.as_deref().unwrap_or(self.name)
    }

    /// Returns whether theory guarantees nothing for this feature under this plan.
    pub fn is_outside(&self, feature: &str, plan: &str) -> bool {
        self.outside.get(feature).is_some_and(|outside| outside.plans.iter().any(|name| name == plan))
    }

    /// Returns every set of features to test with a plan: the empty set, single features, all compatible pairs, and the
    /// largest sets. If two features are incompatible, there are two largest sets: one prefers the earlier feature, the
    /// other one the later.
    pub fn sets(&self, plan: &str) -> Vec<Vec<&str>> {
        if self.is_outside("plain", plan) {
            return Vec::new();
        }
        let names: Vec<&str> =
            self.features.keys().map(String::as_str).filter(|name| !self.is_outside(name, plan)).collect();
        let mut sets = vec![Vec::new()];
        sets.extend(names.iter().map(|name| vec![*name]));
        for (place, one) in names.iter().enumerate() {
            let pairs = names[place + 1..].iter().map(|other| vec![*one, *other]);
            sets.extend(pairs.filter(|pair| self.merged(pair).is_some()));
        }
        let all = self.as_many_as_fit(names.iter().copied());
        let others = self.as_many_as_fit(names.iter().rev().copied());
        for set in [all, others] {
            if !sets.contains(&set) {
                sets.push(set);
            }
        }
        sets
    }

    fn as_many_as_fit<'t>(&self, names: impl Iterator<Item = &'t str>) -> Vec<&'t str> {
        let mut set = Vec::new();
        for name in names {
            set.push(name);
            if self.merged(&set).is_none() {
                set.pop();
            }
        }
        set.sort_unstable();
        set
    }

    /// Returns the scenario with these features, or `None` if two of them contradict each other.
    pub fn merged(&self, features: &[&str]) -> Option<Map<String, Value>> {
        let mut features_only = Map::new();
        for name in features {
            if !merge(&mut features_only, &self.features[*name], false) {
                return None;
            }
        }
        let mut scenario = self.scenario.clone();
        merge(&mut scenario, &features_only, true);
        Some(scenario)
    }

    /// Returns the configuration keys in this table. Keys of a nested configuration have its name as a prefix.
    pub fn known_keys(&self) -> BTreeSet<String> {
        let fragments = self.features.values().chain([&self.scenario]);
        let mut known: BTreeSet<String> = self.numbers.keys().cloned().collect();
        for (key, value) in fragments.filter_map(|fragment| fragment.get("config")?.as_object()).flatten() {
            match value.as_object().filter(|_| key == "raft") {
                Some(part) => known.extend(part.keys().map(|inner| format!("{key}.{inner}"))),
                None => drop(known.insert(key.clone())),
            }
        }
        known
    }
}

//! The configuration, and what the store guarantees with it.

use super::{Bug, Dynamo, bugs};
use crate::families::versioned_store::Versioning;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_core::node::{BugCount, Bugs, Deadline, Delays, Feature, Nanos, PlantedBug, Protocol, schema_of};
use splitbrain_parts::settings::{check_count, check_times};

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// N, the number of replicas of each key.
    pub copies: u32,
    /// R, the number of answers that a read needs.
    pub reads: u32,
    /// W, the number of answers that a write needs.
    pub writes: u32,
    /// How the store decides between writes to one key.
    pub versioning: Versioning,
    /// Whether the substitutes of silent replicas count for R and W.
    pub sloppy: bool,
    /// Whether a read updates outdated replicas.
    pub read_repair: bool,
    /// The number of nodes, from n1 on, that only coordinate and are not on the ring.
    pub proxies: u32,
    /// The time that a coordinator waits for a replica, and between two attempts to deliver a hint.
    pub timeout: Nanos,
    /// The time between two comparisons of Merkle trees by one node.
    pub anti_entropy: Nanos,
    /// The age at which a tombstone is removed, with `last-write-wins`. It must exceed every outage. Default: never.
    pub grace: Option<Nanos>,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            copies: 3,
            reads: 2,
            writes: 2,
            versioning: Versioning::VectorClocks,
            sloppy: true,
            read_repair: true,
            proxies: 0,
            timeout: Nanos::from_millis(100),
            anti_entropy: Nanos::from_millis(300),
            grace: None,
            bugs: Bugs::default(),
        }
    }
}

impl Protocol for Dynamo {
    const ABOUT: &'static str =
        "a store like Dynamo and Cassandra: sloppy quorums, hints, Merkle trees, siblings or timestamps";
    const SOURCE: &'static str = "DeCandia et al. 2007 (Dynamo), section 4; Lakshman & Malik 2010 (Cassandra)";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const SIZES: &'static [u32] = &[5, 4, 3, 7];
    const NOT_EXPLORED: Option<&'static str> = Some("every version has a timestamp, and the search has no clocks");

    fn features() -> Vec<Feature> {
        let versioning = |name| Feature::config(name, json!({ "versioning": name })).one_of("versioning");
        vec![
            versioning("last-write-wins"),
            versioning("paxos"),
            Feature::config("strict", json!({ "sloppy": false })),
            Feature::config("no-read-repair", json!({ "read_repair": false })),
            Feature::config("read-one", json!({ "reads": 1, "writes": 3 })),
            Feature::config("write-one", json!({ "reads": 3, "writes": 1 })),
            Feature::config("proxy", json!({ "proxies": 1 })),
            Feature::config("grace", json!({ "grace": "60s" })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        check_count("proxies", config.proxies, 0..=nodes - 1, "at least one node must be on the ring")?;
        check_count("copies", config.copies, 1..=nodes - config.proxies, "each copy needs its own node on the ring")?;
        check_count("reads", config.reads, 1..=config.copies, "a quorum consists of copies")?;
        check_count("writes", config.writes, 1..=config.copies, "a quorum consists of copies")?;
        let quorums = |config: &Config| (config.reads, config.writes);
        let majority = splitbrain_parts::quorum::majority(config.copies);
        if config.versioning == Versioning::Paxos
            && ![quorums(&Config::default()), (majority, majority)].contains(&quorums(config))
        {
            return Err(("versioning", "`reads` and `writes` have no effect: `paxos` uses majorities".to_owned()));
        }
        if config.grace.is_some() && config.versioning != Versioning::LastWriteWins {
            return Err(("grace", "tombstones expire only with `\"versioning\": \"last-write-wins\"`".to_owned()));
        }
        check_times(&[("timeout", config.timeout), ("anti_entropy", config.anti_entropy)])
    }

    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        vec![Deadline::of("timeout", config.timeout, 2, 4)]
    }

    fn not_guaranteed(config: &Config) -> Vec<&'static str> {
        let may_miss = config.sloppy || config.reads + config.writes <= config.copies;
        let weak = may_miss.then_some("strict-quorum").into_iter().chain(["linearizable"]);
        weak.filter(|_| config.versioning != Versioning::Paxos).collect()
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.timeout
    }

    /// Hints arrive, and each node compares its tree twice with every other one. Transactions may have to take turns.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        let turns = if config.versioning == Versioning::Paxos { 40 * delays.clients } else { 4 };
        (config.anti_entropy + delays.round_trip() * 4) * u64::from(2 * nodes)
            + (config.timeout + delays.retry_max) * u64::from(nodes + turns)
    }

    /// Paxos without a leader has no limit, because proposers can interrupt each other again and again.
    fn steady_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        (config.versioning != Versioning::Paxos)
            .then(|| config.timeout * u64::from(nodes) + delays.round_trip() * 4 + delays.refusal_max * 2)
    }
}

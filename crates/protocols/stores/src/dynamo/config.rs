//! The configuration, and what the store guarantees with it.

use super::{Bug, Dynamo, bugs, limits};
use crate::families::versioned_store::Versioning;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_core::node::{
    BugCount, Bugs, Deadline, Delays, Feature, Harness, Nanos, Need, Node, NodeId, PlantedBug, Protocol, schema_of,
};
use splitbrain_parts::features::{lost_node, other_settings};
use splitbrain_parts::settings::{check_count, check_times};

/// The maximum number of changes of the ring in a run.
const CHANGES_MAX: u32 = 10_000;

/// The plans whose outages and delays are much shorter than the grace period of the feature `grace`.
const SHORT_OUTAGES: &[&str] = &["calm", "duplicate-everything", "priorities", "straggler"];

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
    /// Lets nodes join and leave the ring. Default: the ring never changes.
    pub membership: Option<Membership>,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

/// Changes of the ring. In each one, a random node joins, or leaves if more than `copies` nodes are on the ring.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Membership {
    /// The number of changes in a run.
    pub changes: u32,
    /// The time before the first change, and between the end of a hand-over and the next change.
    pub pause: Nanos,
    /// The number of nodes, from the last one down, that are not on the ring at the start.
    pub spares: u32,
}

impl Default for Membership {
    fn default() -> Self {
        Membership { changes: 8, pause: Nanos::from_millis(500), spares: 0 }
    }
}

impl Config {
    /// Returns the nodes on the ring at the start.
    pub(super) fn first_members(&self, nodes: u32) -> Vec<NodeId> {
        let spares = self.membership.as_ref().map_or(0, |membership| membership.spares);
        (self.proxies..nodes - spares).map(NodeId::new).collect()
    }

    fn check_membership(&self, nodes: u32) -> Result<(), (&'static str, String)> {
        let Some(membership) = &self.membership else { return Ok(()) };
        if self.versioning == Versioning::Paxos {
            return Err(("membership", "the ring cannot change with `\"versioning\": \"paxos\"`".to_owned()));
        }

        let candidates = nodes - self.proxies;
        if candidates == self.copies {
            let why = format!("no node can join or leave: expected more than {candidates} nodes that are not proxies");
            return Err(("membership", why));
        }

        let why = "each copy needs its own node on the ring";
        check_count("membership.spares", membership.spares, 0..=candidates - self.copies, why)?;
        check_count("membership.changes", membership.changes, 1..=CHANGES_MAX, "a run waits for all changes")?;
        check_times(&[("membership.pause", membership.pause)])
    }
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
            membership: None,
            bugs: Bugs::default(),
        }
    }
}

impl Protocol for Dynamo {
    const ABOUT: &'static str =
        "a store like Dynamo and Cassandra: sloppy quorums, hints, Merkle trees, siblings or timestamps";
    const SOURCE: &'static str = "DeCandia et al. 2007 (Dynamo), section 4; Lakshman & Malik 2010 (Cassandra)";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const USES_SALT: bool = true;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["anti_entropy", "bugs", "timeout"]);
    const SIZES: &'static [u32] = &[5, 4, 3, 7];
    const NOT_EXPLORED: Option<&'static str> = Some("every version has a timestamp, and the search has no clocks");
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("last-write-wins", &["overwritten without being read"]),
        ("paxos", &["safe-proposals", "answer-is-chosen"]),
        ("short-grace", &["Purged", "tombstones-expire"]),
        ("strict", &["strict-quorum"]),
        ("grace", &["Purged", "no-resurrection"]),
        ("membership", &["Released", "ring-changes", "range-handed-over"]),
    ];

    fn features() -> Vec<Feature> {
        let timestamps = |grace| json!({ "versioning": "last-write-wins", "grace": grace });
        // Deleted values return after any outage that is longer than the grace period. All other rules still hold.
        let short_grace =
            json!({ "config": timestamps("400ms"), "expect": { "except": ["no-resurrection", "strict-quorum"] } });
        vec![
            other_settings(json!({ "copies": 4, "timeout": "130ms", "anti_entropy": "200ms" })),
            // A node that never returns is down for longer than any grace period.
            lost_node(
                "lost-node",
                "n2",
                json!({ "nodes": 5, "config": { "reads": 2, "writes": 2, "membership": null, "grace": null } }),
            ),
            Feature::config("last-write-wins", json!({ "versioning": "last-write-wins" }))
                .one_of("versioning")
                .losing_writes(),
            Feature::config("paxos", json!({ "versioning": "paxos", "membership": null })).one_of("versioning"),
            Feature::of("short-grace", short_grace).one_of("versioning").losing_writes(),
            Feature::config("strict", json!({ "sloppy": false })),
            Feature::config("no-read-repair", json!({ "read_repair": false })),
            Feature::config("read-one", json!({ "reads": 1, "writes": 3 })),
            Feature::config("write-one", json!({ "reads": 3, "writes": 1 })),
            Feature::config("proxy", json!({ "proxies": 1 })),
            Feature::config("grace", timestamps("4s")).only_under(SHORT_OUTAGES).losing_writes(),
            Feature::config("membership", json!({ "membership": { "spares": 1 } })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn mixed_configuration(config: &Config) -> Option<serde_json::Value> {
        let mut described = Self::configuration(config)?;
        described["timers_differ"] = true.into();
        Some(described)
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
        config.check_membership(nodes)?;
        check_times(&[("timeout", config.timeout), ("anti_entropy", config.anti_entropy)])
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        if config.versioning != Versioning::Paxos {
            return Vec::new();
        }
        vec![
            ("sloppy", "transactions always need a majority of the replicas"),
            ("read_repair", "every transaction writes the latest state to the replicas"),
            ("anti_entropy", "Merkle trees do not cover the state of transactions"),
        ]
    }

    fn disk_groups(config: &Config, nodes: u32) -> Vec<Need> {
        limits::disk_groups(config, nodes, 0)
    }

    fn salted_disk_groups(config: &Config, nodes: u32, salt: u64) -> Vec<Need> {
        limits::disk_groups(config, nodes, salt)
    }

    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        vec![Deadline::of("timeout", config.timeout, 2, 4)]
    }

    fn not_guaranteed(config: &Config) -> Vec<&'static str> {
        let may_miss = config.sloppy || config.reads + config.writes <= config.copies;
        let mut checks = Vec::new();
        if config.versioning != Versioning::Paxos {
            checks.extend(may_miss.then_some("strict-quorum"));
            checks.push("linearizable");
        }

        for planted in config.bugs.counts() {
            for check in bugs::checks_before_harm(&planted.bug) {
                if !checks.contains(check) {
                    checks.push(check);
                }
            }
        }
        checks
    }

    fn harness(config: &Config, _: u32) -> Harness {
        let mut harness = Harness::default();
        if config.versioning != Versioning::Paxos {
            harness.abilities.unsupported = vec!["cas"];
            harness.abilities.how_to_support = Some("expected `config.versioning: paxos`");
        }
        harness
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.timeout
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        limits::liveness(config, nodes, delays)
    }

    fn recovery_bound(config: &Config, nodes: u32, _: &Delays) -> Nanos {
        limits::recovery(config, nodes)
    }

    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        limits::steady(config, delays)
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        limits::average(config, delays)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::state::message_kinds()
    }
}

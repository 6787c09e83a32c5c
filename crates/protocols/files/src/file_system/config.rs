//! The configuration, and the time limits.

use super::{Bug, FileSystem, bugs, limits};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_consensus::hosted;
use splitbrain_consensus::raft::{self, Raft};
use splitbrain_core::node::{
    BugCount, Bugs, Chance, Deadline, Delays, Feature, Harness, Leaders, Nanos, Need, NodeId, NodeRole, PlantedBug,
    Protocol, schema_of,
};
use splitbrain_parts::features::{lost_node, other_settings};
use splitbrain_parts::quorum::majority;
use splitbrain_parts::settings::{check_count, check_times};

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "FileSystemConfig")]
pub struct Config {
    /// The number of masters. One of them acts at a time.
    pub masters: u32,
    /// The number of shadow masters, which locate chunks for reads if the master is silent.
    pub shadows: u32,
    /// The number of chunk servers. Default: all other nodes.
    pub servers: Option<u32>,
    /// The number of replicas that each chunk should have.
    pub copies: u32,
    /// The number of replicas without which a chunk accepts no mutations.
    pub min_copies: u32,
    /// The number of blocks in a chunk.
    pub chunk_size: u32,
    /// The number of empty files at the start, from `f1` on.
    pub files: u32,
    /// The length of a lease. A primary stops after nine tenths of it, because clocks drift.
    pub lease: Nanos,
    /// The time between two heartbeats. Nodes repeat messages after it, and give up on a silent server after four.
    pub heartbeat: Nanos,
    /// The time for which a client keeps the locations of a chunk.
    pub cache: Nanos,
    /// The number of chunks that are cloned at the same time.
    pub clones: u32,
    /// The time that a clone takes, because its bandwidth is limited.
    pub clone_time: Nanos,
    /// The probability that the disk of the first chunk server silently damages a chunk, at each heartbeat. Prefer the
    /// fault `bit-rot`, which can hit any block on any server.
    pub bit_rot: Chance,
    /// The options of the masters' log. `snapshot_every` is the distance between checkpoints.
    pub raft: raft::Config,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

/// The number of heartbeats after which a node gives up on another one.
pub const PATIENCE: u64 = 4;

/// The checks of replicated logs that do not apply: the masters never change, and no client uses Raft's own store.
pub(crate) const UNUSED_IN_LOG: &[&str] = &[
    "replies-match-model",
    "one-change-at-a-time",
    "settled-configuration",
    "removed-leader-resigns",
    "newcomers-caught-up",
];

impl Default for Config {
    fn default() -> Self {
        let millis = Nanos::from_millis;
        Config {
            masters: 1,
            shadows: 0,
            servers: None,
            copies: 3,
            min_copies: 2,
            chunk_size: 8,
            files: 2,
            lease: millis(600),
            heartbeat: millis(100),
            cache: millis(500),
            clones: 2,
            clone_time: millis(20),
            bit_rot: Chance::NEVER,
            raft: raft::Config { snapshot_every: Some(100), ..raft::Config::default() },
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    pub(super) fn chunk_servers(&self, nodes: u32) -> impl Iterator<Item = NodeId> + use<> {
        NodeId::all(nodes).skip((self.masters + self.shadows) as usize).take(self.servers.unwrap_or(nodes) as usize)
    }
}

impl Protocol for FileSystem {
    const ABOUT: &'static str = "the Google File System: a master, chunk servers, leases, record append, snapshots";
    const SOURCE: &'static str = "Ghemawat, Gobioff & Leung 2003, sections 2 to 5";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["bugs", "heartbeat", "raft"]);
    const SIZES: &'static [u32] = &[5, 4, 7, 8];
    const NOT_EXPLORED: Option<&'static str> = Some("its leases need clocks, and the search has none");
    const INAPPLICABLE_CHECKS: &'static [&'static str] = UNUSED_IN_LOG;
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("three-masters", &["one-vote-per-term", "TookOver"]),
        ("shadow", &["Copied"]),
        ("two-copies", &["replica-count", "Cloned"]),
        ("bit-rot", &["Damaged", "only-garbage-collected"]),
        ("long-cache", &["CacheUsed"]),
        ("checkpoints", &["snapshot-is-committed"]),
        ("slow-clones", &["clone-limits"]),
        ("rotting-blocks", &["Damaged"]),
    ];

    fn features() -> Vec<Feature> {
        vec![
            lost_node("lost-server", "n7", json!({ "nodes": 7, "config": { "copies": 3, "bit_rot": 0 } })),
            Feature::config("three-masters", json!({ "masters": 3 })),
            Feature::config("shadow", json!({ "shadows": 1 })),
            Feature::config("two-copies", json!({ "copies": 2 })),
            // This rot never ends. With a dead link, every other clone times out, and the repairs fall behind for good.
            Feature::config("bit-rot", json!({ "bit_rot": 0.3 })).not_under(&["dead-link"]),
            Feature::config("long-cache", json!({ "cache": "3s" })),
            Feature::of(
                "lasting-files",
                json!({ "workload": { "mix": { "read": 3, "append": 3, "write": 3, "delete": 0, "rename": 0 } } }),
            ),
            Feature::config("checkpoints", json!({ "raft": { "snapshot_every": 5 } })),
            Feature::config("slow-clones", json!({ "clones": 1, "clone_time": "150ms" })),
            // Together with the option `bit_rot`, the fault could damage all replicas of a chunk.
            Feature::of(
                "rotting-blocks",
                json!({
                    "config": { "bit_rot": 0 },
                    "faults": [{ "bit-rot": { "every": ["100ms", "500ms"], "target": "random" } }]
                }),
            )
            .not_under(&["calm"]),
            other_settings(json!({ "chunk_size": 6, "files": 3, "lease": "900ms", "heartbeat": "130ms" })),
            lost_node("lost-master", "n1", json!({ "nodes": 7, "config": { "masters": 3 } })),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        let of_raft = Raft::bugs(&config.raft).into_iter().map(|bug| bug.of_part("raft"));
        config.bugs.counts().into_iter().chain(of_raft).collect()
    }

    fn harness(config: &Config, _: u32) -> Harness {
        let mut harness = Harness::from(Leaders::elected(config.masters));
        config.raft.describe_machines(config.masters, &mut harness);
        harness
    }

    fn named_nodes(config: &Config, nodes: u32) -> Vec<NodeRole> {
        [vec![NodeRole::leader("master")], NodeRole::group("chunk-server", config.chunk_servers(nodes))].concat()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let others = config.masters.saturating_add(config.shadows);
        check_count("masters", config.masters, 1..=nodes, "a shadow cannot replace a master")?;
        if others >= nodes {
            return Err((
                "masters",
                format!("{others} of {nodes} nodes are masters or shadows: expected at least one chunk server"),
            ));
        }
        let servers = config.servers.unwrap_or(nodes - others);
        check_count("servers", servers, 1..=nodes - others, "masters store no chunks")?;
        check_count("copies", config.copies, 1..=servers, "each replica needs its own chunk server")?;
        check_count("min_copies", config.min_copies, 1..=config.copies, "it cannot exceed `copies`")?;
        check_count("chunk_size", config.chunk_size, 1..=10_000, "each mutation rewrites a chunk")?;
        check_count("files", config.files, 0..=100_000, "every checkpoint lists them")?;
        check_count("clones", config.clones, 1..=100_000, "lost replicas must be replaced")?;
        check_times(&[("lease", config.lease), ("heartbeat", config.heartbeat)])?;
        hosted::check_config(&config.raft, config.masters)
    }

    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        vec![
            Need::of("masters", NodeId::all(config.masters), majority(config.masters)),
            Need::of("chunk servers", config.chunk_servers(nodes), config.min_copies),
        ]
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        let mut unused = Vec::new();
        if config.masters == 1 {
            unused.extend(["raft.reads", "raft.clock_drift"].map(|key| (key, "a single master confirms no reads")));
        }
        if config.copies == 1 {
            unused.extend(["clones", "clone_time"].map(|key| (key, "`copies` is 1, so no chunk is cloned")));
        }
        unused
    }

    /// Each version of a chunk is on at least `min_copies` servers, and one of them must keep it.
    fn disk_groups(config: &Config, nodes: u32) -> Vec<Need> {
        // With the option `bit_rot`, the first server has a bad disk already.
        let bad = u32::from(!config.bit_rot.is_never());
        let servers: Vec<NodeId> = config.chunk_servers(nodes).skip(bad as usize).collect();
        let intact = (servers.len() as u32).saturating_sub(config.min_copies.saturating_sub(1 + bad));
        vec![
            Need::of("masters", NodeId::all(config.masters), majority(config.masters)),
            Need::of("chunk servers", servers, intact),
        ]
    }

    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        let own = [
            Deadline::of("heartbeat", config.heartbeat, 2, 2),
            Deadline::of("lease", config.lease, config.copies + 8, 8),
        ];
        own.into_iter().chain(hosted::deadlines(&config.raft)).collect()
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.heartbeat * 3
    }

    /// The cluster recovers, and each client completes an operation. The limit starts again with each repaired replica.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        limits::recovery(config, nodes, delays) + limits::client(config, delays)
    }

    fn recovery_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        limits::recovery(config, nodes, delays)
    }

    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        // Transfers of the leadership can delay a client again and again.
        if !config.raft.keeps_leaders() {
            return None;
        }
        Some(limits::client(config, delays))
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        if !config.raft.keeps_leaders() {
            return None;
        }
        limits::average(config, delays)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}

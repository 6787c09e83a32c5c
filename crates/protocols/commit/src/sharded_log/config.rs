//! The configuration of the protocol, and what splitbrain needs to know about it.

use super::limits::Limits;
use super::{Bug, Edit, ShardedLog, bugs};
use crate::families::sharded_store::{Assignment, Group, Placement, Shard};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_consensus::hosted;
use splitbrain_consensus::multi_paxos::{self, MultiPaxos};
use splitbrain_consensus::raft::{self, Raft};
use splitbrain_core::node::{
    BugCount, Bugs, Deadline, Delays, Feature, Harness, Nanos, Need, PlantedBug, Protocol, Span, schema_of,
};
use splitbrain_families::atomic_commit::Key;
use splitbrain_parts::quorum::majority;
use splitbrain_parts::settings::{check_count, check_times};

/// The protocol that replicates each group.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Via {
    /// Raft, with the options in `raft`.
    Raft,
    /// Multi-Paxos, with the options in `multi_paxos`.
    MultiPaxos,
}

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The number of groups that can serve shards.
    pub groups: u32,
    /// How many of them have not joined at the start. They are the last ones.
    pub spare_groups: u32,
    /// The number of nodes in each group. `g0` has the first nodes, `g1` the next ones, and so on around the cluster.
    pub replicas: u32,
    /// The number of shards at the start.
    pub shards: u32,
    /// How keys are divided into shards.
    pub placement: Placement,
    /// A range with more keys than this is split in the middle. Default: never.
    pub split_above: Option<u32>,
    /// The requests of the administrator, such as `{"join": "g3"}`, `{"move": ["s1", "g2"]}` or `"balance"`.
    pub changes: Vec<Edit>,
    /// The number of random requests that follow them.
    pub random_changes: u32,
    /// The time between two requests of the administrator.
    pub change_every: Span,
    /// The time after which nodes repeat messages and ask for new configurations.
    pub retry: Nanos,
    /// The protocol that replicates each group.
    pub via: Via,
    /// The options of Raft.
    pub raft: raft::Config,
    /// The options of Multi-Paxos.
    pub multi_paxos: multi_paxos::Config,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            groups: 3,
            spare_groups: 0,
            replicas: 3,
            shards: 8,
            placement: Placement::Hash,
            split_above: None,
            changes: Vec::new(),
            random_changes: 12,
            change_every: Span::new(Nanos::from_millis(200), Nanos::from_secs(1)),
            retry: Nanos::from_millis(100),
            via: Via::Raft,
            raft: raft::Config::default(),
            multi_paxos: multi_paxos::Config::default(),
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    /// Returns whether the leader of a group keeps its role as long as there are no faults.
    fn keeps_leaders(&self) -> bool {
        self.via == Via::MultiPaxos || self.raft.keeps_leaders()
    }

    pub(super) fn first(&self) -> Assignment {
        Assignment::first(self.shards, self.groups - self.spare_groups)
    }

    pub(super) fn position(&self, key: Key) -> Shard {
        self.placement.position(key, self.shards)
    }

    fn check_changes(&self) -> Result<(), (&'static str, String)> {
        let mut assignment = self.first();
        for (edit, number) in self.changes.iter().zip(1..) {
            assignment = super::service::edited(&assignment, *edit, self)
                .map_err(|why| ("changes", format!("change {number}, {}: {why}", json!(edit))))?;
        }
        Ok(())
    }
}

impl Protocol for ShardedLog {
    const ABOUT: &'static str =
        "many Raft or Paxos groups: a configuration service, moving shards, transactions across them";
    const SOURCE: &'static str =
        "Corbett et al. 2012 (Spanner), section 2; the labs on sharding of MIT 6.5840 and DSLabs";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&[
        "bugs",
        "multi_paxos.batch",
        "multi_paxos.bugs",
        "multi_paxos.election_timeout",
        "multi_paxos.heartbeat",
        "raft",
        "retry",
    ]);
    const SIZES: &'static [u32] = &[5, 3, 7, 12];
    const NOT_EXPLORED: Option<&'static str> =
        Some("repeated messages make its logs grow without a limit; explore `raft` or `multi-paxos` instead");
    /// Groups keep their nodes, and `faithful-reply` checks the replies.
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &[
        "replies-match-model",
        "one-change-at-a-time",
        "settled-configuration",
        "removed-leader-resigns",
        "newcomers-caught-up",
    ];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("snapshots", &["snapshot-is-committed"]),
        ("ranges", &["split-when-large", "exact-hand-off"]),
        ("spare-group", &["requested-change", "shards moved"]),
        ("two-groups", &["shards moved", "commit-validity"]),
        ("quick-changes", &["shards moved"]),
        ("fixed-shards", &["throughput"]),
        ("late-changes", &["progress", "shards moved"]),
    ];

    fn features() -> Vec<Feature> {
        let snapshots = json!({ "snapshot_every": 8 });
        // Without moves and losses, no request needs a timer, so the average wait has a tight limit.
        let fixed_shards = json!({
            "config": { "random_changes": 0 },
            "network": { "latency": { "uniform": ["500us", "1ms"] }, "loss": 0 },
            "workload": { "clients": 3, "operations": 1_000_000, "think": ["0s", "100ms"] },
        });
        // Shards go on moving long after the faults. On a fast network, only the timers decide how long clients wait.
        let late_changes = json!({
            "config": { "random_changes": 20, "change_every": ["1s", "2500ms"] },
            "network": { "latency": { "uniform": ["500us", "1ms"] }, "loss": 0 },
            "disk": { "sync": ["0s", "500us"] },
            "workload": { "clients": 2, "operations": 1_000_000, "keys": 8, "think": ["0s", "200ms"] },
            "run": { "after_faults": "25s" },
        });
        vec![
            Feature::config("multi-paxos", json!({ "via": "multi-paxos" })),
            Feature::config("snapshots", json!({ "raft": snapshots, "multi_paxos": snapshots })),
            Feature::config("ranges", json!({ "placement": "range", "shards": 2, "split_above": 3 })),
            Feature::config("spare-group", json!({ "spare_groups": 1 })),
            Feature::config("two-groups", json!({ "groups": 2 })),
            Feature::config("quick-changes", json!({ "random_changes": 40, "change_every": ["20ms", "300ms"] })),
            Feature::of("fixed-shards", fixed_shards).only_under(&["calm"]).tested_by(&["calm"]),
            Feature::of("late-changes", late_changes).reserved_for(&["rolling-restart"]),
        ]
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        let raft = Raft::bugs(&config.raft).into_iter().map(|bug| bug.of_part("raft"));
        let paxos = MultiPaxos::bugs(&config.multi_paxos).into_iter().map(|bug| bug.of_part("multi_paxos"));
        config.bugs.counts().into_iter().chain(raft).chain(paxos).collect()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        check_count("groups", config.groups, 1..=2000, "every group has a log")?;
        check_count("spare_groups", config.spare_groups, 0..=config.groups - 1, "one group must serve the shards")?;
        check_count("replicas", config.replicas, 1..=nodes, "each replica of a group needs its own node")?;
        check_count("shards", config.shards, 1..=10_000, "every configuration lists all shards")?;
        check_count("split_above", config.split_above.unwrap_or(1), 1..=1_000_000, "a split needs two keys")?;
        check_times(&[("retry", config.retry), ("change_every", config.change_every.min)])?;
        if config.split_above.is_some() && config.placement != Placement::Range {
            return Err(("split_above", "splits need `\"placement\": \"range\"`".to_owned()));
        }
        config.check_changes()?;
        hosted::check_multi_paxos(&config.multi_paxos, config.replicas)?;
        hosted::check_config(&config.raft, config.replicas)
    }

    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::default();
        if config.via == Via::Raft {
            config.raft.describe_machines(nodes, &mut harness);
        }
        harness
    }

    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        (0..=config.groups)
            .map(|group| Need::of("replicas", Group(group).members(config.replicas, nodes), majority(config.replicas)))
            .collect()
    }

    fn disk_groups(config: &Config, nodes: u32) -> Vec<Need> {
        Self::needs(config, nodes)
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        let mut unused = vec![match config.via {
            Via::Raft => ("multi_paxos", "`via` is `raft`"),
            Via::MultiPaxos => ("raft", "`via` is `multi-paxos`"),
        }];
        if config.changes.is_empty() && config.random_changes == 0 {
            unused.push(("change_every", "the administrator has no requests"));
        }
        let of_reads: &[&str] = match config.via {
            Via::Raft => &["raft.reads", "raft.clock_drift"],
            Via::MultiPaxos => &["multi_paxos.reads"],
        };
        unused.extend(of_reads.iter().map(|key| (*key, "reads use the log")));
        unused
    }

    fn deadlines(config: &Config, _: u32) -> Vec<Deadline> {
        let of_paxos = MultiPaxos::deadlines(&config.multi_paxos, config.replicas).into_iter();
        match config.via {
            Via::Raft => hosted::deadlines(&config.raft),
            Via::MultiPaxos => {
                of_paxos.map(|deadline| Deadline { key: "multi_paxos.election_timeout", ..deadline }).collect()
            }
        }
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        match config.via {
            Via::Raft => config.raft.election_timeout.min,
            Via::MultiPaxos => config.multi_paxos.election_timeout.min,
        }
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        Limits::new(config, delays).liveness(nodes)
    }

    fn recovery_bound(config: &Config, _: u32, delays: &Delays) -> Nanos {
        Limits::new(config, delays).recovery()
    }

    fn steady_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        // Transfers of the leadership can delay a client again and again.
        if !config.keeps_leaders() {
            return None;
        }
        Some(Limits::new(config, delays).steady())
    }

    fn average_bound(config: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        if !config.keeps_leaders() {
            return None;
        }
        Limits::new(config, delays).average()
    }

    fn batch(config: &Config) -> u64 {
        match config.via {
            Via::Raft => Raft::batch(&config.raft),
            Via::MultiPaxos => MultiPaxos::batch(&config.multi_paxos),
        }
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}

//! The configuration, and what the store guarantees with it.

use super::{Bug, ModelStore, bugs};
use crate::ap_store::{self, ApStore};
use crate::cp_store::{self, CpStore};
use crate::families::shared_objects::{Object, Program, checks_except, limits};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use splitbrain_consensus::raft::Reads;
use splitbrain_core::node::{
    BugCount, Bugs, Deadline, Delays, Feature, FinalReads, Harness, Nanos, Need, Node, NodeId, PlantedBug, Protocol,
    Span, schema_of,
};
use splitbrain_parts::features::{lost_node, other_settings};
use splitbrain_parts::quorum::majority;
use splitbrain_parts::settings::check_times;

/// A consistency model with its algorithm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Model {
    /// Every operation takes two rounds with a majority (ABD).
    Linearizable,
    /// Every operation goes through a log that Raft replicates.
    LinearizableLog,
    /// Writes go through the log, and reads are local.
    Sequential,
    /// A write becomes visible after everything that its client had seen.
    Causal,
    /// A client stays with one node, which applies the writes of each other node in order.
    Pram,
    /// Each client gets the listed `guarantees`.
    Session,
    /// Copies converge by gossip.
    Eventual,
    /// Each node keeps the write that has arrived last.
    None,
    /// All clients use the memory of n1.
    SharedMemory,
    /// Shared memory in which the writes of each client wait in a queue, as in x86 processors.
    StoreBuffers,
}

/// A session guarantee.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Guarantee {
    /// A read waits for the client's writes.
    ReadYourWrites,
    /// A read waits for the writes that the client has read.
    MonotonicReads,
    /// A write follows the client's writes at every node.
    MonotonicWrites,
    /// A write follows the writes that the client has read, at every node.
    WritesFollowReads,
}

const GUARANTEES: [(Guarantee, &str); 4] = [
    (Guarantee::ReadYourWrites, "read-your-writes"),
    (Guarantee::MonotonicReads, "monotonic-reads"),
    (Guarantee::MonotonicWrites, "monotonic-writes"),
    (Guarantee::WritesFollowReads, "writes-follow-reads"),
];

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The consistency model.
    pub model: Model,
    /// What the clients do. Locks have their own keys, and take no `workload.mix`.
    pub program: Program,
    /// The guarantees of the model `session`.
    pub guarantees: Vec<Guarantee>,
    /// The time after which nodes repeat messages or ask for missing writes.
    pub retry: Nanos,
    /// The time for which a write stays in a store buffer.
    pub buffered: Span,
    /// The options of the models `linearizable-log` and `sequential`.
    pub log: cp_store::Config,
    /// The options of the model `eventual`.
    pub eventual: ap_store::Config,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            model: Model::Linearizable,
            program: Program::Random,
            guarantees: vec![Guarantee::ReadYourWrites, Guarantee::MonotonicReads],
            retry: Nanos::from_millis(100),
            buffered: Span::new(Nanos::ZERO, Nanos::from_millis(100)),
            log: cp_store::Config::default(),
            eventual: ap_store::Config::default(),
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    /// All four session guarantees together are causal consistency.
    pub(super) fn gives(&self, guarantee: Guarantee) -> bool {
        self.model == Model::Causal || self.model == Model::Session && self.guarantees.contains(&guarantee)
    }

    /// Returns the checks that the model passes, starting with the strongest, and the next stronger one.
    pub(super) fn promises(&self) -> (Vec<&'static str>, Option<&'static str>) {
        let given = GUARANTEES.iter().filter(|(guarantee, _)| self.gives(*guarantee)).map(|(_, name)| *name);
        match self.model {
            Model::Linearizable | Model::LinearizableLog | Model::SharedMemory => (vec!["linearizable"], None),
            Model::Sequential => (vec!["sequential"], Some("linearizable")),
            Model::StoreBuffers => (vec!["causal-convergence"], Some("sequential")),
            Model::Session if given.clone().count() < GUARANTEES.len() => {
                (given.chain(["eventual"]).collect(), Some("causal"))
            }
            Model::Causal | Model::Session => (vec!["causal-convergence", "eventual"], Some("sequential")),
            Model::Pram => (vec!["pram"], Some("causal-memory")),
            Model::Eventual => (vec!["eventual"], Some("read-your-writes")),
            Model::None => (Vec::new(), Some("eventual")),
        }
    }

    /// Returns the options that the oracle needs in order to follow the algorithm.
    pub(super) fn design(&self) -> Value {
        let Config { model, guarantees, retry, buffered, eventual, .. } = self;
        match model {
            Model::Linearizable => json!({ "model": model, "period": retry }),
            Model::LinearizableLog | Model::Sequential => {
                json!({ "model": model, "snapshot_every": self.log.raft.snapshot_every })
            }
            Model::SharedMemory => json!({ "model": model }),
            Model::Causal | Model::Pram | Model::Session | Model::None => {
                json!({ "model": model, "guarantees": guarantees, "period": retry, "push": true })
            }
            Model::Eventual => json!({ "model": model, "period": eventual.gossip, "push": eventual.push }),
            Model::StoreBuffers => json!({ "model": model, "buffered": buffered }),
        }
    }

    fn is_lazy(&self) -> bool {
        matches!(self.model, Model::Causal | Model::Pram | Model::Session | Model::None)
    }

    /// Returns the time for which a local read may wait for the log: a follower learns of a commit with the next
    /// heartbeat.
    fn local_read_max(&self, delays: &Delays) -> Nanos {
        if self.model == Model::Sequential { self.log.raft.heartbeat + delays.round_trip() } else { Nanos::ZERO }
    }

    fn has_log(&self) -> bool {
        matches!(self.model, Model::LinearizableLog | Model::Sequential)
    }

    fn has_memory(&self) -> bool {
        matches!(self.model, Model::SharedMemory | Model::StoreBuffers)
    }
}

/// Returns the longest time for an operation without a log. The first round trip is that of the client. ABD adds two
/// rounds. The other algorithms add a redirect, and a wait for a write that is on its way.
fn operation_max(delays: &Delays) -> Nanos {
    delays.round_trip() * 3
}

/// The checks that notice a mistake in an algorithm before a client can see an anomaly.
const EARLY_CHECKS: [&str; 5] =
    ["latest-write-wins", "reads-match-state", "dependencies-first", "session-tokens", "buffers-in-order"];

impl Protocol for ModelStore {
    const ABOUT: &'static str =
        "a store for each consistency model: ABD, a log, COPS, PRAM, sessions, gossip, shared memory";
    const SOURCE: &'static str =
        "Attiya, Bar-Noy & Dolev 1995; Lloyd et al. 2011; Terry et al. 1994; Lipton & Sandberg 1988";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["bugs", "eventual.bugs", "eventual.gossip", "eventual.push", "log", "retry"]);
    const NOT_EXPLORED: Option<&'static str> =
        Some("its nodes cannot be compared; explore `ap-store` or `cp-store` instead");
    /// The members of the log never change.
    const INAPPLICABLE_CHECKS: &'static [&'static str] =
        &["one-change-at-a-time", "settled-configuration", "removed-leader-resigns", "newcomers-caught-up"];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = &[
        ("linearizable-log", &["replies-match-model"]),
        ("sequential", &["Behind", "dependencies-first"]),
        ("causal", &["Behind", "dependencies-first"]),
        ("pram", &["dependencies-first", "pram"]),
        ("session", &["Behind", "session-tokens"]),
        ("eventual", &["latest-write-wins", "eventual"]),
        ("none", &["latest-write-wins"]),
        ("shared-memory", &["Flushed"]),
        ("store-buffers", &["Buffered", "buffers-in-order"]),
        ("ordered-writes", &["writes ordered by their session"]),
        ("own-writes-ordered", &["writes ordered by their session"]),
        ("read-writes-ordered", &["writes ordered by their session"]),
        ("peterson", &["mutual-exclusion"]),
        ("spin-lock", &["Buffered", "mutual-exclusion"]),
        ("lazy-append", &["replies-match-model"]),
        ("log-snapshots", &["snapshot-is-committed"]),
    ];

    fn features() -> Vec<Feature> {
        let models = [
            "linearizable-log",
            "sequential",
            "causal",
            "pram",
            "session",
            "eventual",
            "none",
            "shared-memory",
            "store-buffers",
        ];
        let mut all = Vec::from(models.map(|name| Feature::config(name, json!({ "model": name })).one_of("model")));
        all.splice(..0, [busy_clients("busy-register", "linearizable", 1), busy_clients("busy-keys", "causal", 12)]);
        let ordered = ["monotonic-reads", "monotonic-writes", "writes-follow-reads"];
        all.push(Feature::config("ordered-writes", json!({ "guarantees": ordered })));
        // With only one of the two guarantees for writes, their dependencies differ.
        for (name, guarantee) in [("own-writes-ordered", ordered[1]), ("read-writes-ordered", ordered[2])] {
            all.push(Feature::config(name, json!({ "guarantees": [ordered[0], guarantee] })));
        }
        all.push(Feature::config("peterson", json!({ "program": "peterson" })));
        all.push(
            Feature::config("spin-lock", json!({ "model": "store-buffers", "program": "test-and-set" }))
                .one_of("model"),
        );
        all.push(Feature::config("log-snapshots", json!({ "log": { "raft": { "snapshot_every": 10 } } })));
        all.push(Feature::config("lazy-append", json!({ "log": { "raft": { "lazy_append": true } } })));
        all.push(other_settings(json!({ "retry": "70ms", "eventual": { "gossip": "130ms", "push": false } })));
        all.push(lost_node("lost-node", "n1", json!({ "nodes": 3, "config": { "model": "linearizable" } })));
        all
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        let log = CpStore::bugs(&config.log).into_iter().map(|bug| bug.of_part("log"));
        let eventual = ApStore::bugs(&config.eventual).into_iter().map(|bug| bug.of_part("eventual"));
        config.bugs.counts().into_iter().chain(log).chain(eventual).collect()
    }

    fn mixed_configuration(config: &Config) -> Option<serde_json::Value> {
        let mut described = Self::configuration(config)?;
        described["store_design"].take();
        Some(described)
    }

    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = if config.has_log() { CpStore::harness(&config.log, nodes) } else { Harness::default() };
        if config.program != Program::Random {
            harness.abilities.operations_chosen_by = Some("config.program");
        }
        harness
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        check_times(&[("retry", config.retry)])?;
        if config.program == Program::TestAndSet && !config.has_memory() {
            return Err(("program", "`test-and-set` needs the model `shared-memory` or `store-buffers`".to_owned()));
        }
        if config.eventual.object != Object::Register
            && (config.model, config.program) != (Model::Eventual, Program::Random)
        {
            return Err((
                "eventual",
                "counters and sets need the model `eventual` and the program `random`".to_owned(),
            ));
        }
        let orders_writes = config.gives(Guarantee::MonotonicWrites) || config.gives(Guarantee::WritesFollowReads);
        if orders_writes && !config.gives(Guarantee::MonotonicReads) {
            return Err((
                "guarantees",
                "add `monotonic-reads`: without it, no client sees the order of writes".to_owned(),
            ));
        }
        CpStore::check_config(&config.log, nodes).map_err(|(key, why)| ("log", format!("`{key}`: {why}")))?;
        ApStore::check_config(&config.eventual, nodes).map_err(|(key, why)| ("eventual", format!("`{key}`: {why}")))
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        let repeats = config.is_lazy() || config.model == Model::Linearizable;
        let has_lease = config.log.raft.reads == Reads::Lease;
        let options = [
            ("guarantees", config.model == Model::Session, "`model` is not `session`"),
            ("retry", repeats, "the algorithm of this `model` has no such timer"),
            ("buffered", config.model == Model::StoreBuffers, "`model` is not `store-buffers`"),
            ("log", config.has_log(), "`model` is neither `linearizable-log` nor `sequential`"),
            ("log.raft.reads", config.model != Model::Sequential, "the model `sequential` reads locally"),
            ("log.raft.clock_drift", !config.has_log() || has_lease, "`log.raft.reads` is not `lease`"),
            ("eventual", config.model == Model::Eventual, "`model` is not `eventual`"),
        ];
        options.into_iter().filter(|(_, is_used, _)| !is_used).map(|(key, _, why)| (key, why)).collect()
    }

    fn needs(config: &Config, nodes: u32) -> Vec<Need> {
        let votes = config.has_log() || config.model == Model::Linearizable;
        let among = if config.has_memory() { 1 } else { nodes };
        vec![Need::of("nodes", NodeId::all(among), if votes { majority(nodes) } else { 1 })]
    }

    fn deadlines(config: &Config, nodes: u32) -> Vec<Deadline> {
        let of_log = CpStore::deadlines(&config.log, nodes).into_iter().filter(|_| config.has_log());
        of_log.map(|deadline| Deadline { key: "log.raft.election_timeout", ..deadline }).collect()
    }

    fn not_guaranteed(config: &Config) -> Vec<&'static str> {
        let (promised, _) = config.promises();
        let mut others = checks_except(&promised);
        if config.program == Program::Peterson && !matches!(promised[..], ["linearizable" | "sequential"]) {
            others.push("mutual-exclusion");
        }

        // Each planted bug demonstrates an anomaly in the history, so its run must get that far.
        if !config.bugs.is_empty() {
            others.extend(EARLY_CHECKS);
        }
        others
    }

    fn stronger_model(config: &Config) -> Option<&'static str> {
        config.promises().1.filter(|_| config.program == Program::Random && config.eventual.object == Object::Register)
    }

    fn final_reads(config: &Config, nodes: u32) -> Option<FinalReads> {
        let has_copies = !config.has_log() && !config.has_memory() && config.model != Model::Linearizable;
        ApStore::final_reads(&config.eventual, nodes).filter(|_| has_copies)
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        if config.has_log() { CpStore::base_timeout(&config.log) } else { config.retry }
    }

    /// A client finds a node that works and completes an operation. Lazy replicas must then converge.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        if config.has_log() {
            return CpStore::liveness_bound(&config.log, nodes, delays) + config.local_read_max(delays);
        }
        if config.model == Model::Eventual {
            return ApStore::liveness_bound(&config.eventual, nodes, delays);
        }

        let operation = limits::completion(operation_max(delays), delays);
        Self::recovery_bound(config, nodes, delays) + limits::search(nodes, delays) + operation
    }

    fn recovery_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        match config.model {
            Model::LinearizableLog | Model::Sequential => CpStore::recovery_bound(&config.log, nodes, delays),
            // Clients can wait for writes that only gossip brings.
            Model::Causal | Model::Pram | Model::Session | Model::None => {
                limits::convergence(config.retry, nodes, delays)
            }
            // An open operation repeats its round.
            Model::Linearizable => config.retry,
            Model::Eventual | Model::SharedMemory | Model::StoreBuffers => Nanos::ZERO,
        }
    }

    fn steady_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        if config.has_log() {
            let local_read = limits::completion(config.local_read_max(delays), delays);
            return Some(CpStore::steady_bound(&config.log, nodes, delays)? + local_read);
        }
        if config.model == Model::Eventual {
            return ApStore::steady_bound(&config.eventual, nodes, delays);
        }
        Some(limits::steady_bound(operation_max(delays), delays))
    }

    fn average_bound(config: &Config, nodes: u32, delays: &Delays) -> Option<Nanos> {
        if config.has_log() {
            let local_read = config.local_read_max(delays);
            let average = CpStore::average_bound(&config.log, nodes, delays)? + local_read;
            return limits::average_bound(average, local_read, delays);
        }
        if config.model == Model::Eventual {
            return ApStore::average_bound(&config.eventual, nodes, delays);
        }
        limits::average_bound(operation_max(delays), operation_max(delays), delays)
    }

    fn batch(config: &Config) -> u64 {
        if config.has_log() { CpStore::batch(&config.log) } else { 1 }
    }

    fn message_kinds(config: &Config) -> Vec<&'static str> {
        let of_stores = [CpStore::message_kinds(&config.log), ApStore::message_kinds(&config.eventual)].concat();
        [super::abd::message_kinds(), super::lazy::message_kinds(), of_stores].concat()
    }
}

/// Each node has a client that reads and writes all the time, so that somebody sees every short inconsistency.
fn busy_clients(name: &'static str, model: &str, keys: u32) -> Feature {
    let mix = json!({ "read": 2, "write": 1 });
    let scenario = json!({
        "nodes": 3,
        "config": { "model": model, "program": "random" },
        "workload": { "clients": 3, "bound": 3, "operations": 2000, "keys": keys, "mix": mix, "think": ["0s", "10ms"] },
    });
    Feature::of(name, scenario).one_of("load").reserved_for(&["uneven-links"])
}

//! The configuration, and what the store guarantees with it.

use super::{Bug, ModelStore, bugs};
use crate::ap_store::{self, ApStore};
use crate::cp_store::{self, CpStore};
use crate::families::shared_objects::{Object, Program, checks_except};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;
use splitbrain_core::node::{
    BugCount, Bugs, Deadline, Delays, Feature, FinalReads, Nanos, Need, NodeId, PlantedBug, Protocol, Span, schema_of,
};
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
    /// What the clients do. Locks ignore `workload.keys` and `workload.mix`.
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

    fn has_log(&self) -> bool {
        matches!(self.model, Model::LinearizableLog | Model::Sequential)
    }

    fn has_memory(&self) -> bool {
        matches!(self.model, Model::SharedMemory | Model::StoreBuffers)
    }
}

impl Protocol for ModelStore {
    const ABOUT: &'static str =
        "a store for each consistency model: ABD, a log, COPS, PRAM, sessions, gossip, shared memory";
    const SOURCE: &'static str =
        "Attiya, Bar-Noy & Dolev 1995; Lloyd et al. 2011; Terry et al. 1994; Lipton & Sandberg 1988";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const NOT_EXPLORED: Option<&'static str> =
        Some("consistency models concern whole histories, and the search keeps only states");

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
        let ordered = ["monotonic-reads", "monotonic-writes", "writes-follow-reads"];
        all.push(Feature::config("ordered-writes", json!({ "guarantees": ordered })));
        all.push(Feature::config("peterson", json!({ "program": "peterson" })));
        all.push(
            Feature::config("spin-lock", json!({ "model": "store-buffers", "program": "test-and-set" }))
                .one_of("model"),
        );
        all
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        let log = CpStore::bugs(&config.log).into_iter().map(|bug| bug.of_part("log"));
        let eventual = ApStore::bugs(&config.eventual).into_iter().map(|bug| bug.of_part("eventual"));
        config.bugs.counts().into_iter().chain(log).chain(eventual).collect()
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

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        if config.has_log() {
            return CpStore::liveness_bound(&config.log, nodes, delays);
        }
        ApStore::liveness_bound(&config.eventual, nodes, delays) + config.retry * u64::from(nodes) * 2
    }
}

//! What splitbrain needs to know to run servers from a scenario.

use super::Server;
use crate::config::{Config, Invalid, Plan};
use serde_json::json;
use splitbrain_core::node::{Delays, Feature, FinalReads, Harness, Nanos, NodeId, PlantedBug, Protocol, schema_of};

impl Protocol for Server {
    const ABOUT: &'static str = "unmodified Linux servers, such as etcd and Redis, on simulated TCP, UDP and disks";
    const SOURCE: &'static str = "RFC 9293 (TCP); Pillai et al. 2014 (what file systems keep in a crash)";
    const BUGS: &'static [PlantedBug] = &[];
    const NODE_OPTIONS: Option<&'static [&'static str]> =
        Some(&["command", "environment", "files", "ready", "restart"]);
    const IS_EXTERNAL: bool = true;
    const NOT_EXPLORED: Option<&'static str> = Some("the state of a real process cannot be copied");
    /// This plan starts hundreds of processes in each run, which takes too long for a hunt.
    const NOT_UNDER: &'static [&'static str] = &["restart-storm"];
    /// The first needs patterns for the log, and the others need time limits that no scenario states.
    const INAPPLICABLE_CHECKS: &'static [&'static str] = &["commit-on-majority", "progress", "leader-elected"];

    fn features() -> Vec<Feature> {
        let kill = json!({ "kill": { "every": ["1s", "8s"], "target": "random", "for": ["0s", "3s"] } });
        vec![Feature::of("kill", json!({ "faults": [kill] })).not_under(&["calm"])]
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), Invalid> {
        config.check(nodes)
    }

    fn not_guaranteed(config: &Config) -> Vec<&'static str> {
        ["durable-before-send"].into_iter().chain((config.may_lose > Nanos::ZERO).then_some("linearizable")).collect()
    }

    fn survives_crashes(config: &Config) -> bool {
        config.durable
    }

    fn may_differ(_: &Config) -> bool {
        true
    }

    fn harness(config: &Config, nodes: u32) -> Harness {
        let mut harness = Harness::default();
        (harness.runs_servers, harness.seldom_differs) = (true, true);
        harness.names = NodeId::all(nodes).map(|node| node.to_string()).collect();

        let facts = config.fact_names();
        let why = "no leader is known: set `config.facts.leader` to a pattern of the log";
        harness.hides_leaders = (!facts.contains("leader")).then_some(why);
        let own = facts.into_iter().filter(|name| !["leader", "follower", "stored", "committed"].contains(name));
        harness.logged = own.map(str::to_owned).collect();

        for plan in NodeId::all(nodes).filter_map(|node| Plan::of(config, nodes, node).ok()) {
            for path in plan.executables() {
                harness.executables.extend((!harness.executables.contains(&path)).then_some(path));
            }
        }
        harness
    }

    /// The final reads are the read-back, which follows after this pause.
    fn final_reads(config: &Config, _: u32) -> Option<FinalReads> {
        Some(FinalReads { after: config.convergence, nodes: Vec::new() })
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.timeout
    }

    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        // A client may have to try every node, and pauses before each attempt.
        config.recovery + delays.retry_max * u64::from(nodes)
    }

    fn steady_bound(_: &Config, _: u32, _: &Delays) -> Option<Nanos> {
        None
    }
}

//! Checks that each protocol which runs Raft or Multi-Paxos inside has their options and planted bugs.

use serde_json::{Value, json};
use splitbrain::node::Protocol;
use splitbrain::protocols::{multi_paxos::MultiPaxos, raft::Raft};
use splitbrain::registry::{built_in, find};
use splitbrain::scenario::{Scenario, ScenarioError};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_scenario::{Prepared, RunOptions};
use std::collections::BTreeSet;

/// A protocol with a log inside, whose replicas include n1 to n3.
struct Host {
    protocol: &'static str,
    nodes: u32,
    /// The settings with which it runs the log.
    config: &'static str,
    /// The path of the log's options.
    key: &'static str,
}

const fn host(protocol: &'static str, nodes: u32, config: &'static str, key: &'static str) -> Host {
    Host { protocol, nodes, config, key }
}

const LOCK_SERVICE: Host = host("lock-service", 6, "{}", "raft");
const OF_MULTI_PAXOS: Host = host("sharded-log", 3, r#"{ "groups": 2, "via": "multi-paxos" }"#, "multi_paxos");
const OF_RAFT: [Host; 10] = [
    host("chain-replication", 6, "{}", "raft"),
    host("compare-and-swap-lock", 6, "{}", "raft"),
    host("cp-store", 3, "{}", "raft"),
    host("file-system", 7, r#"{ "masters": 3 }"#, "raft"),
    LOCK_SERVICE,
    host("map-reduce", 7, r#"{ "file_system": { "masters": 3 } }"#, "file_system.raft"),
    host("model-store", 3, r#"{ "model": "linearizable-log" }"#, "log.raft"),
    host("primary-backup", 6, "{}", "raft"),
    host("replicated-commit", 3, r#"{ "via": "raft", "sites": 2 }"#, "raft"),
    host("sharded-log", 3, r#"{ "groups": 2 }"#, "raft"),
];

/// The options that concern the members, which a host chooses itself.
const REFUSED: [&str; 2] = ["voters", "membership"];
/// The options that change no run of some hosts: most do not read through the log, and none founds a cluster.
const WITHOUT_EFFECT: [&str; 3] = ["reads", "clock_drift", "bootstrap"];

impl Host {
    /// Loads a scenario in which the replicas miss entries, change their leader, and have bad clocks and disks.
    fn load(&self, options: &Value) -> Result<Box<Prepared>, ScenarioError> {
        self.load_with(options, json!({}))
    }

    fn load_with(&self, options: &Value, further: Value) -> Result<Box<Prepared>, ScenarioError> {
        let mut config: Value = serde_json::from_str(self.config).unwrap();
        *self.key.split('.').fold(&mut config, |config, key| &mut config[key]) = options.clone();
        let mut file = json!({
            "protocol": self.protocol,
            "nodes": self.nodes,
            "config": config,
            "network": { "latency": { "uniform": ["1ms", "5ms"] }, "loss": 0.02 },
            "disk": { "sync": "1ms" },
            "workload": { "clients": 3, "operations": 12, "think": ["0s", "400ms"] },
            "faults": [
                { "crash": "n1", "at": "10ms", "for": "1300ms" },
                { "crash": "n2", "at": "700ms", "for": "50ms" },
                { "crash": "n3", "at": "700ms", "for": "50ms" },
                { "pause": format!("n{}", self.nodes.min(4)), "at": "450ms", "for": "200ms" },
                { "pause": "n2", "at": "1400ms", "for": "500ms" },
                { "pause": "n3", "at": "2s", "for": "500ms" },
                "clock n3 jump 50ms at 300ms",
                { "disk-stall": "n2", "at": "100ms", "for": "250ms" },
            ],
            "run": { "for": "3s" },
        });
        file.as_object_mut().unwrap().extend(further.as_object().unwrap().clone());
        let scenario = Scenario::parse(&file.to_string(), "test", &[])?;
        find(&built_in(), &scenario)?.load(scenario)
    }

    fn ready(&self, options: &Value) -> Box<Prepared> {
        self.load(options).unwrap_or_else(|error| panic!("{}: {error}", self.protocol))
    }

    /// Checks each option of `P`. `values` has a value for each that is not the default.
    fn has_the_options_of<P: Protocol>(&self, values: &Value) {
        let schema = P::config_schema().unwrap();
        let options: BTreeSet<&String> = schema["properties"].as_object().unwrap().keys().collect();
        assert_eq!(BTreeSet::from_iter(values.as_object().unwrap().keys()), options, "each option needs a value");

        let plain = self.ready(&json!({}));
        let mut plain_digests = Vec::new();
        for option in options.into_iter().map(String::as_str) {
            let name = format!("{} with `{option}`", self.protocol);
            let options = json!({ option: values[option] });
            if REFUSED.contains(&option) {
                let error = self.load(&options).err().unwrap_or_else(|| panic!("{name} is accepted"));
                assert!(error.to_string().contains("leave out `voters` and `membership`"), "{name}: {error}");
                continue;
            }

            let changed = self.ready(&options);
            let mut differs = |seed: usize| {
                if seed == plain_digests.len() {
                    plain_digests.push(plain.run(seed as u64, RunOptions::default()).summary.digest);
                }
                let summary = changed.run(seed as u64, RunOptions::default()).summary;
                if option != "bugs" {
                    assert_eq!(summary.ending, Ending::Completed, "{name}, seed {seed}");
                }
                summary.digest != plain_digests[seed]
            };
            if WITHOUT_EFFECT.contains(&option) {
                // The digest covers what happens in a run, and not its configuration.
                assert!(!differs(0) || option == "reads", "{name} changes a run");
            } else {
                assert!((0..30).any(differs), "{name} changes no run");
            }
        }
    }

    fn has_the_bugs_of<P: Protocol>(&self) {
        let names = Vec::from_iter(P::BUGS.iter().map(|bug| bug.name));
        let Summary { bugs, .. } = self.ready(&json!({ "bugs": names })).run(0, RunOptions::default()).summary;
        let counted = Vec::from_iter(bugs.iter().map(|count| count.bug.clone()));
        assert_eq!(counted, Vec::from_iter(names.iter().map(|name| format!("{}.{name}", self.key))));
        assert!(bugs.iter().any(|count| count.acted > 0), "no bug has acted in {}", self.protocol);
    }
}

#[test]
fn each_host_has_the_options_of_raft() {
    let values = json!({
        "election_timeout": ["200ms", "300ms"],
        "heartbeat": "40ms",
        "batch": 1,
        "max_inflight": 4,
        "pre_vote": true,
        "check_quorum": true,
        "term_resets_timer": true,
        "monotonic_clock": true,
        "waits_for_disk": false,
        "fast_backtracking": true,
        "lazy_append": true,
        "snapshot_every": 1,
        "reads": "read-index",
        "clock_drift": 1000,
        "voters": ["n1", "n2"],
        "bootstrap": false,
        "membership": { "every": "1s", "sets": [["n1", "n2"], ["n2", "n3"]] },
        "transfer": ["700ms", "900ms"],
        "sometimes": { "snapshot_now": 0.5 },
        "bugs": ["identical-timeouts"],
    });
    OF_RAFT.iter().for_each(|host| host.has_the_options_of::<Raft>(&values));
}

#[test]
fn the_sharded_log_has_the_options_of_multi_paxos() {
    OF_MULTI_PAXOS.has_the_options_of::<MultiPaxos>(&json!({
        "election_timeout": ["200ms", "300ms"],
        "heartbeat": "40ms",
        "batch": 1,
        "snapshot_every": 1,
        "reads": "quorum",
        "alpha": 1,
        "voters": ["n1", "n2"],
        "bootstrap": false,
        "membership": { "every": "1s", "sets": [["n1", "n2"], ["n2", "n3"]] },
        "sometimes": { "snapshot_now": 0.5 },
        "bugs": ["nothing-proposed-again"],
    }));
}

#[test]
fn each_host_has_the_planted_bugs_of_its_log() {
    OF_RAFT.iter().for_each(Host::has_the_bugs_of::<Raft>);
    OF_MULTI_PAXOS.has_the_bugs_of::<MultiPaxos>();
}

#[test]
fn a_paused_lock_server_meets_the_bug_in_rounds_of_reads() {
    let ready = LOCK_SERVICE.ready(&json!({ "bugs": ["old-round-confirmed"] }));
    assert!((0..30).any(|seed| ready.run(seed, RunOptions::default()).summary.bugs[0].acted > 0));
}

#[test]
fn only_the_replicas_have_the_monotonic_clock_of_raft() {
    let changes_the_run = |node: &str| {
        let faults = json!({ "faults": [format!("clock {node} jump 200ms at 500ms")] });
        let ready = LOCK_SERVICE.load_with(&json!({ "monotonic_clock": true }), faults).unwrap();
        ready.run(0, RunOptions::default()).summary.faults[0].effective > 0
    };
    assert_eq!(["n1", "n5"].map(changes_the_run), [false, true]);

    let of_one_node = json!({ "node_config": { "n1": { "raft": { "monotonic_clock": true } } } });
    let error = LOCK_SERVICE.load_with(&json!({}), of_one_node).err().unwrap();
    assert!(error.to_string().contains("all nodes must agree on it"), "{error}");
}

/// The leader of this lock ignores repetitions of a swap that it has appended, so a dropped one would stop the client.
#[test]
fn a_command_outlasts_a_transfer_that_is_given_up() {
    let without_successors = json!({
        "network": {},
        "faults": [{ "loss": "100%", "at": "0s", "for": "10s", "messages": ["TimeoutNow"] }],
        "workload": { "clients": 1, "operations": 1000, "keys": 1 },
        "run": { "for": "10s" },
    });
    let lock = host("compare-and-swap-lock", 6, "{}", "raft");
    let ready = lock.load_with(&json!({ "transfer": "300ms" }), without_successors).unwrap();
    let done = ready.run(0, RunOptions::default()).summary.clients.done;
    assert!(done >= 40, "only {done} operations");
}

//! A harmless addition to a scenario never turns a failure into a pass, and equivalent faults give the same verdict.

use crate::scratch::{file, folder};
use crate::splitbrain;
use serde_json::{Value, json};

/// Planted bugs of all main protocols. Only a time limit shows the first two.
const BUGS: &[(&str, u32, &str)] = &[
    ("raft", 3, "entries-wait-for-heartbeat"),
    ("raft", 3, "heartbeat-resets-no-timer"),
    ("multi-paxos", 3, "nothing-proposed-again"),
    ("paxos", 3, "promise-not-persisted"),
    ("two-phase-commit", 4, "forgets-after-one-ack"),
    ("hash-ring", 3, "no-wraparound"),
    ("hash-table", 3, "acknowledged-before-durable"),
];

const SEEDS: [&str; 2] = ["1", "2"];

/// Each is a list of overrides.
const ADDITIONS: &[&[&str]] = &[
    &["network.bandwidth=10GB/s"],
    &["network.loss=0.1%"],
    &["network.corruption=0.01%"],
    &["network.processing=1us"],
    &[r#"network.straggle={"chance":0.001,"for":"1us"}"#],
    &["network.transport=tcp"],
    &["network.transport=tcp", "network.loss=0.01%"],
    &["disk.sync=101us"],
    &["faults+=drift n1 1% at 1ms for 10ms"],
    &["faults+=drift n2 0.01% at 1ms"],
    &["faults+=slow n2 1us at 1ms"],
    &["run.for=15s"],
    &["run.after_faults=10ms"],
];

fn scenario(protocol: &str, nodes: u32, bug: &str) -> Value {
    // That bug needs new leaders.
    let faults = if protocol == "multi-paxos" { vec!["crash leader every 700ms for 300ms"] } else { Vec::new() };
    json!({
        "protocol": protocol, "nodes": nodes, "duration": "5s", "config": { "bugs": [bug] },
        "network": { "latency": "1ms..3ms" }, "disk": { "sync": "100us" }, "faults": faults,
    })
}

fn code_of(command: &[&str], scenario: &Value, overrides: &[&str]) -> i32 {
    let path = file("harmless.json", scenario.to_string());
    let set = overrides.iter().flat_map(|change| ["--set", change]);
    let ran =
        splitbrain(&Vec::from_iter([command[0], &path].into_iter().chain(command[1..].iter().copied()).chain(set)));
    assert_ne!(ran.code, 2, "{command:?} {overrides:?}: {}", ran.err);
    ran.code
}

#[test]
fn no_harmless_addition_turns_a_failure_into_a_pass() {
    for &(protocol, nodes, bug) in BUGS {
        for seed in SEEDS {
            let (scenario, run) = (scenario(protocol, nodes, bug), ["run", "--json", "--seed", seed]);
            assert_eq!(code_of(&run, &scenario, &[]), 1, "{protocol} with {bug}, seed {seed}");
            for addition in ADDITIONS {
                assert_ne!(
                    code_of(&run, &scenario, addition),
                    0,
                    "{protocol} with {bug} and {addition:?}, seed {seed}"
                );
            }
        }
    }
}

#[test]
fn a_paused_spare_node_turns_no_failure_into_a_pass() {
    for &(protocol, _, bug) in BUGS.iter().filter(|(protocol, ..)| ["raft", "multi-paxos"].contains(protocol)) {
        let code =
            code_of(&["run", "--json", "--seed", "1"], &scenario(protocol, 5, bug), &["faults+=pause n5 at 1ms"]);
        assert_eq!(code, 1, "{protocol} with {bug}");
    }
}

#[test]
fn no_other_command_turns_a_failure_into_a_pass() {
    let out = folder("harmless").display().to_string();
    for &(protocol, nodes, bug) in BUGS {
        let commands: [&[&str]; 4] = [
            &["sweep", "--seeds", "1..3"],
            &["hunt", "--seeds", "1..3", "--no-shrink"],
            &["trace", "--seed", "1", "--last", "1"],
            &["chart", "--timeline", "--seed", "1", "--scale", "1", "--out", &out],
        ];
        for command in commands {
            assert_eq!(
                code_of(command, &scenario(protocol, nodes, bug), &[]),
                1,
                "{command:?} on {protocol} with {bug}"
            );
        }
    }
}

#[test]
fn one_clock_behind_is_like_all_others_ahead() {
    let scenario = json!({
        "protocol": "dynamo", "nodes": 3, "duration": "2s", "config": { "versioning": "last-write-wins" },
        "workload": { "script": ["300ms c1 n2 put k1 1", "600ms c1 n1 put k1 2", "900ms c1 n2 get k1"] },
        "expect": { "holds": ["all", "linearizable"] }, "faults": [],
    });
    for (amount, code) in [("1ms", 0), ("2s", 1), ("1h", 1), ("50y", 1)] {
        for fault in [format!("skew n1 -{amount} at 100ms"), format!("skew n2,n3 {amount} at 100ms")] {
            assert_eq!(code_of(&["run"], &scenario, &[&format!("faults+={fault}")]), code, "{fault}");
        }
    }
}

#[test]
fn a_pause_for_good_is_like_a_crash() {
    for (bugs, code) in [(json!([]), 0), (json!(["entries-wait-for-heartbeat"]), 1)] {
        let mut scenario = scenario("raft", 3, "");
        scenario["config"]["bugs"] = bugs;
        for fault in ["faults+=pause follower at 1ms forever", "faults+=crash follower at 1ms forever"] {
            assert_eq!(code_of(&["run", "--json"], &scenario, &[fault]), code, "{fault}");
        }
    }
}

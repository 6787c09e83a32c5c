//! Tests clusters whose nodes have different settings, from the start or after a restart.

use crate::incidents::{assert_replays, events, scenario};
use crate::{file, splitbrain};
use serde_json::{Value, json};
use splitbrain::registry::built_in;

/// Returns the nodes that ask for pre-votes while all links are cut, before and after the second second.
fn pre_voters(path: &str) -> [Vec<String>; 2] {
    let mut found = [Vec::new(), Vec::new()];
    for event in events(path).iter().filter(|event| event["event"] == "sent") {
        if event["name"].as_str().unwrap().starts_with("PreVote#") && event["time_ns"].as_u64() < Some(3_000_000_000) {
            found[usize::from(event["time_ns"].as_u64() > Some(2_000_000_000))].push(event["node"].to_string());
        }
    }
    found.map(|nodes| nodes.into_iter().collect::<std::collections::BTreeSet<_>>().into_iter().collect())
}

#[test]
fn a_node_has_its_own_settings_until_a_restart_changes_them() {
    let restart = |at: &str, node: &str, config: Value| {
        let crash = json!({ "at": at, "target": node, "for": "1ms", "config": config });
        json!({ "crash": crash })
    };
    let more = json!({
        "node_config": { "n1": { "pre_vote": true } },
        "faults": [
            { "partition": { "at": "0s", "shape": { "groups": [["n1"], ["n2"], ["n3"]] } } },
            restart("2s", "n1", json!({ "pre_vote": false })),
            restart("2s", "n2", json!({ "pre_vote": true })),
            restart("2010ms", "n2", json!({ "batch": 1 })),
        ],
    });
    let path = scenario("own-settings", ("raft", 3), more);
    assert_eq!(pre_voters(&path), [[r#""n1""#], [r#""n2""#]]);
    assert_replays(&path, r#"configure n2 {\"pre_vote\":true}"#);
}

#[test]
fn a_bug_of_one_node_is_counted_and_shrunk() {
    let crash = json!({ "at": "1s", "target": "all", "for": "1ms", "config": { "bugs": ["vote-not-persisted"] } });
    let more = json!({ "node_config": { "n1": { "batch": 2 } }, "faults": [{ "crash": crash }] });
    let ran = splitbrain(&["shrink", &scenario("upgraded", ("raft", 3), more), "--json"]);
    let shrunk = &ran.json()["file"];
    assert!(shrunk.get("node_config").is_none(), "{shrunk}");
    assert!(shrunk["schedule"].to_string().contains("vote-not-persisted"), "{shrunk}");
    assert_eq!(splitbrain(&["run", &file("upgraded-shrunk", shrunk.to_string())]).code, 0);
}

#[test]
fn wrong_settings_name_their_place() {
    let crash = |config: Value| json!({ "crash": { "at": "1s", "target": "n1", "config": config } });
    let cases = [
        (json!({ "node_config": { "n4": { "batch": 1 } } }), "`node_config.n4`: unknown node n4"),
        (json!({ "node_config": { "n1": { "batsch": 1 } } }), "`node_config.n1.batsch`: unknown key"),
        (json!({ "node_config": { "n1": { "heartbeat": "1s" } } }), "is not longer than `heartbeat` (1s)"),
        (json!({ "node_config": { "n1": { "voters": ["n1"] } } }), "all nodes must agree on it; they may differ in"),
        (json!({ "faults": [crash(json!({ "batch": "many" }))] }), "`faults[0].crash.config.batch`"),
        (
            json!({
                "node_config": { "n1": { "election_timeout": ["60ms", "90ms"] } },
                "faults": [crash(json!({ "heartbeat": "100ms" }))],
            }),
            "this change can meet those of `node_config`",
        ),
    ];
    for (more, why) in cases {
        let ran = splitbrain(&["validate", &scenario("wrong-settings", ("raft", 3), more)]);
        assert!(ran.code == 2 && ran.err.contains(why), "{why}: {}", ran.err);
    }
    let path = scenario("mixed-search", ("raft", 3), json!({ "node_config": { "n1": { "batch": 1 } } }));
    assert!(splitbrain(&["explore", &path]).err.contains("the search gives all nodes the same settings"));
}

/// Harmless differences for each protocol in which nodes may differ in more than their bugs.
fn differences() -> Value {
    let raft = json!({ "pre_vote": true, "heartbeat": "20ms", "election_timeout": ["400ms", "900ms"], "batch": 1 });
    json!({
        "ap-store": { "gossip": "500ms", "push": false },
        "chain-replication": { "batch": 1, "ping": "25ms", "snapshot_every": 5, "raft": raft },
        "compare-and-swap-lock": { "ttl": "3s", "renew_deadline": "400ms", "work": "60ms", "raft": raft },
        "cp-store": { "raft": { "snapshot_every": 5, "check_quorum": true } },
        "dynamo": { "anti_entropy": "1s", "timeout": "50ms" },
        "file-system": { "heartbeat": "40ms", "raft": raft },
        "lock-service": { "grace": "500ms", "lock_delay": "10ms", "session_timeout": "2s", "raft": raft },
        "map-reduce": { "heartbeat": "40ms", "file_system": { "heartbeat": "40ms" } },
        "model-store": { "retry": "400ms" },
        "multi-paxos": { "batch": 1, "heartbeat": "10ms", "reads": "quorum", "snapshot_every": 5 },
        "paxos": { "backoff": "300ms", "patience": "60ms", "catch_up": "50ms" },
        "primary-backup": { "batch": 1, "ping": "25ms", "snapshot_every": 5, "raft": raft },
        "raft": { "pre_vote": true, "reads": "read-index", "snapshot_every": 5, "lazy_append": true },
        "redis-cache": { "backlog": 3, "down_after": "900ms", "persistence": "lazy", "ping": "20ms", "quorum": 1 },
        "redis-lock": { "renew": false, "ttl": "2s", "work": "60ms" },
        "redlock": { "margin": "300ms", "ttl": "3s" },
        "replicated-commit": { "decision_timeout": "60ms", "vote_timeout": "600ms" },
        "sharded-log": { "retry": "400ms", "raft": raft },
        "three-phase-commit": { "resend": "10ms", "vote_timeout": "600ms" },
        "two-phase-commit": { "cooperative": false, "decision_timeout": "40ms", "vote_timeout": "600ms" },
    })
}

/// No check may take the common settings for those of every node.
#[test]
fn harmless_differences_cause_no_alarm() {
    let entries = built_in();
    for (protocol, change) in differences().as_object().unwrap() {
        let nodes = entries.iter().find(|entry| entry.name == protocol).unwrap().sizes[0];
        let crash =
            json!({ "every": ["500ms", "1500ms"], "target": "random", "for": ["10ms", "600ms"], "config": change });
        let more = json!({
            "node_config": { "n2": change, format!("n{nodes}"): change },
            "faults": [{ "crash": crash }],
            "run": { "for": "3s", "after_faults": "3s" },
        });
        let ran = splitbrain(&["sweep", &scenario("harmless", (protocol, nodes), more), "--seeds", "0..12"]);
        assert_eq!(ran.code, 0, "{protocol}: {}{}", ran.out, ran.err);
    }
}

#[test]
fn checks_that_are_off_are_mentioned() {
    let warning = "the checks that compare their decisions with them are off";
    let ran = splitbrain(&["run", "incidents/kubernetes-lease-lengths", "--set", "expect={}"]);
    assert!(ran.err.contains(warning), "{}", ran.err);
    assert!(!splitbrain(&["run", "incidents/cockroach-deaf-leader-prevented"]).err.contains(warning));
}

#[test]
fn a_hunt_draws_no_lease_for_nodes_with_different_timeouts() {
    let own = r#"node_config={"n1":{"election_timeout":["1s","2s"]}}"#;
    let ran = splitbrain(&["hunt", "raft", "--set", "nodes=5", "--set", own, "--seeds", "0..60"]);
    assert_eq!(ran.code, 0, "{}", ran.out);
}

#[test]
fn an_unused_setting_of_one_node_gets_a_warning() {
    let ran = splitbrain(&["validate", "raft", "--set", r#"node_config={"n1":{"clock_drift":100}}"#]);
    assert!(ran.err.contains("`node_config.n1.clock_drift` has no effect"), "{}", ran.err);
}

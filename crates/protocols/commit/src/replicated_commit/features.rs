//! The optional parts of replicated commit that a swarm combines.

use serde_json::json;
use splitbrain_core::node::Feature;

/// Returns all features. The number of acceptors belongs to Paxos Commit, and the options of logs to Raft.
pub(super) fn features() -> Vec<Feature> {
    let acceptors = |name, nodes: u32, acceptors: u32| {
        Feature::of(name, json!({ "nodes": nodes, "config": { "via": "paxos-commit", "acceptors": acceptors } }))
    };
    let raft = |name, raft: serde_json::Value| Feature::config(name, json!({ "via": "raft", "raft": raft }));
    // If everything else is quick, the limit of a recovery consists mostly of the time that sites stay in doubt.
    let fast_network = json!({
        "config": { "via": "paxos-commit", "vote_timeout": "20ms", "ballot_timeout": ["10ms", "30ms"] },
        "network": { "latency": { "uniform": ["500us", "1ms"] }, "loss": 0 },
        "disk": { "sync": ["0s", "500us"] },
        "workload": {
            "clients": 2, "operations": 1_000_000, "think": ["0s", "30ms"],
            "timeout": "100ms", "backoff": ["1ms", "10ms"]
        },
    });
    vec![
        acceptors("one-acceptor", 3, 1),
        acceptors("five-acceptors", 7, 5),
        Feature::config("via-raft", json!({ "via": "raft" })),
        Feature::config("one-site", json!({ "via": "raft", "sites": 1 })),
        raft("pre-vote", json!({ "pre_vote": true })),
        raft("check-quorum", json!({ "check_quorum": true })),
        raft("fast-backtracking", json!({ "fast_backtracking": true })),
        raft("snapshots", json!({ "snapshot_every": 8 })),
        raft("pipelining", json!({ "batch": 3, "max_inflight": 2 })),
        Feature::of("fast-network", fast_network),
    ]
}

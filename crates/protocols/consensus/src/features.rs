//! The features that Raft and Multi-Paxos share.

use serde_json::{Value, json};
use splitbrain_core::node::Feature;

/// Only clients that read much notice a stale read, and only if others write the same keys.
pub(crate) fn reads(name: &'static str, config: Value) -> Feature {
    let mix = json!({ "get": 40, "put": 2, "append": 1, "cas": 0, "delete": 0 });
    let workload = json!({ "clients": 8, "keys": 2, "mix": mix, "timeout": "50ms", "think": "0s", "roam": 0.3 });
    Feature::of(name, json!({ "config": config, "workload": workload })).one_of("reads")
}

/// A lease that is renewed just before it ends. Some clients stay with the old leader.
pub(crate) fn strained_lease(mut config: Value) -> Feature {
    config["reads"] = json!("lease");
    config["election_timeout"] = json!(["400ms", "450ms"]);
    config["heartbeat"] = json!("350ms");

    let mix = json!({ "get": 3, "put": 1, "append": 0, "cas": 0, "delete": 0 });
    let workload =
        json!({ "clients": 6, "bound": 6, "operations": 5000, "keys": 1, "mix": mix, "think": ["50ms", "150ms"] });
    Feature::of("strained-lease", json!({ "config": config, "workload": workload, "run": { "for": "150s" } }))
        .one_of("reads")
        .not_under(&["swarm", "skew-one", "drift", "deaf-candidate"])
        .tested_by(&["bridge-restarts"])
}

/// Two nodes are a minority, and can replicate entries that never commit. Each node leads many terms.
pub(crate) fn five_voters(length: &str) -> Feature {
    let scenario = json!({
        "nodes": 5,
        "config": { "voters": null, "election_timeout": ["40ms", "80ms"], "heartbeat": "10ms" },
        "network": { "latency": { "uniform": ["1ms", "5ms"] } },
        "workload": { "clients": 3, "operations": 100_000, "think": "0s", "timeout": "60ms" },
        "run": { "for": length },
    });
    Feature::of("five-voters", scenario).reserved_for(&["returning-leaders", "episodes"])
}

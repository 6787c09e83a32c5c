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
        json!({ "clients": 6, "bound": 6, "operations": 5000, "keys": 1, "mix": mix, "think": ["20ms", "100ms"] });
    Feature::of("strained-lease", json!({ "config": config, "workload": workload, "run": { "for": "60s" } }))
        .one_of("reads")
        .not_under(&["swarm", "skew-one", "drift", "deaf-candidate"])
        .tested_by(&["bridge-restarts"])
}

/// All members are replaced again and again. `config` has the timeouts.
pub(crate) fn swift_moves(mut config: Value) -> Feature {
    let (old, new) = (["n1", "n2", "n3"], ["n4", "n5", "n6"]);
    config["voters"] = json!(old);
    config["membership"] = json!({ "every": ["20ms", "60ms"], "sets": [old, new], "single": false });
    Feature::of("swift-moves", json!({ "nodes": 6, "config": config, "workload": { "think": "0s" } }))
}

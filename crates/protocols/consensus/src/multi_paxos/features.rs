//! The optional parts of Multi-Paxos that a swarm combines.

use crate::features::{five_voters, reads, strained_lease};
use serde_json::json;
use splitbrain_core::node::Feature;
use splitbrain_parts::features::overtaken_requests;

/// Returns all features. Those with members name nodes, so they fix the size of the cluster.
pub(super) fn features() -> Vec<Feature> {
    let changes = |name, sets: serde_json::Value, single: bool| {
        let membership = json!({ "every": ["300ms", "1s"], "sets": sets, "single": single });
        let config = json!({ "reads": "log", "voters": ["n1", "n2", "n3"], "membership": membership });
        let feature = Feature::of(name, json!({ "nodes": 5, "config": config })).one_of("members");
        feature.tested_by(&["duplicate-everything"])
    };
    let all = json!(["n1", "n2", "n3", "n4", "n5"]);
    vec![
        busy_elections(),
        five_voters("60s"),
        overtaken_requests(),
        swift_moves(),
        late_proposals(),
        strained_lease(json!({})),
        Feature::config("one-by-one", json!({ "batch": 1 })),
        Feature::config("small-batches", json!({ "batch": 2 })),
        Feature::config("snapshots", json!({ "snapshot_every": 15 })),
        Feature::config("sudden-snapshots", json!({ "sometimes": { "snapshot_now": 0.1 } })),
        Feature::config("single-entries", json!({ "sometimes": { "single_entry": 0.2 } })),
        reads("quorum-reads", json!({ "reads": "quorum" })),
        // A lease relies on clocks that run at about the same speed.
        reads("lease", json!({ "reads": "lease" })).not_under(&["swarm", "skew-one", "drift", "deaf-candidate"]),
        Feature::config("window", json!({ "alpha": 3 })),
        Feature::of("some-voters", json!({ "nodes": 5, "config": { "reads": "log", "voters": ["n1", "n2", "n3"] } })),
        Feature::config("rare-heartbeats", json!({ "election_timeout": ["150ms", "200ms"], "heartbeat": "100ms" })),
        Feature::config("quick-elections", json!({ "election_timeout": ["40ms", "80ms"], "heartbeat": "10ms" })),
        changes("changes", json!([["n1", "n2", "n3"], ["n3", "n4", "n5"], all, ["n2", "n4"]]), false),
        changes("disjoint-changes", json!([["n1", "n2", "n3"], ["n3", "n4", "n5"]]), false),
        hasty_changes(),
        changes("single-changes", json!([["n2"], ["n3", "n4", "n5"], all]), true),
    ]
}

/// The members change again and again while few slots are open.
fn hasty_changes() -> Feature {
    let sets = json!([["n1", "n2", "n3"], ["n3", "n4", "n5"], ["n1", "n4", "n5"], ["n1", "n2", "n3", "n4", "n5"]]);
    let config = json!({
        "reads": "log",
        "voters": ["n1", "n2", "n3"],
        "membership": { "every": ["50ms", "150ms"], "sets": sets },
        "alpha": 2,
        "election_timeout": ["40ms", "80ms"],
        "heartbeat": "10ms",
    });
    let feature = Feature::of("hasty-changes", json!({ "nodes": 5, "config": config })).one_of("members");
    feature.tested_by(&["duplicate-everything", "old-copies"])
}

/// n5 hears only n1, and rarely campaigns. It learns from n1 what a later leader has chosen, without having promised
/// that term, and then gets an old proposal of n1 for the same slot. Other plans would scale to the long timeout of n5.
fn late_proposals() -> Feature {
    let others = ["n2", "n3", "n4"];
    let scenario = json!({
        "nodes": 5,
        "config": { "reads": "log", "voters": null, "election_timeout": ["150ms", "300ms"] },
        "node_config": { "n1": { "election_timeout": ["100ms", "120ms"] }, "n5": { "election_timeout": ["5s", "6s"] } },
        "network": { "loss": 0.1, "replay": { "chance": 0.9, "after": ["100ms", "2s"] } },
        "faults": [
            { "partition": { "at": "0s", "shape": { "groups": [["n5"], others] } } },
            { "partition": { "every": ["1s", "2s"], "shape": { "groups": [["n1"], others] }, "for": "500ms" } },
        ],
        "workload": { "clients": 6, "operations": 100_000, "think": ["0s", "50ms"], "timeout": "60ms" },
    });
    Feature::of("late-proposals", scenario).reserved_for(&["calm", "episodes"])
}

/// Leaders change hundreds of times while many slots are open.
fn busy_elections() -> Feature {
    let scenario = json!({
        "nodes": 5,
        "config": { "reads": "log", "election_timeout": ["40ms", "80ms"], "heartbeat": "10ms" },
        "network": { "latency": { "uniform": ["1ms", "15ms"] } },
        "workload": { "clients": 12, "operations": 100_000, "think": "0s", "timeout": "60ms" },
        "run": { "for": "30s" },
    });
    Feature::of("busy-elections", scenario).reserved_for(&["old-copies", "episodes"])
}

/// All members are replaced again and again.
fn swift_moves() -> Feature {
    let (old, new) = (["n1", "n2", "n3"], ["n4", "n5", "n6"]);
    let config = json!({
        "reads": "log",
        "voters": old,
        "membership": { "every": ["20ms", "60ms"], "sets": [old, new], "single": false },
        "election_timeout": ["40ms", "80ms"],
        "heartbeat": "10ms",
    });
    Feature::of("swift-moves", json!({ "nodes": 6, "config": config, "workload": { "think": "0s" } })).reserved_for(&[
        "duplicate-everything",
        "old-against-new",
        "episodes",
    ])
}

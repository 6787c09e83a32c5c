//! The optional parts of Paxos that a swarm combines.

use serde_json::json;
use splitbrain_core::node::Feature;

/// Returns all features. Some of them fix the size of the cluster.
pub(super) fn features() -> Vec<Feature> {
    // If one phase needs fewer than a majority, the other one needs more, and too few crashes remain harmless.
    let quorums = |name, first: u32, second: u32| {
        let config = json!({ "phase1_quorum": first, "phase2_quorum": second });
        Feature::of(name, json!({ "nodes": 5, "config": config, "run": { "survivors": "all" } }))
    };
    let apart = |name, nodes: u32, proposers: u32, learners: u32| {
        let roles = json!({ "apart": { "proposers": proposers, "acceptors": 3, "learners": learners } });
        Feature::of(name, json!({ "nodes": nodes, "config": { "roles": roles } }))
    };
    vec![
        apart("roles-apart", 7, 2, 2),
        apart("one-proposer", 4, 1, 0),
        quorums("large-first-quorum", 4, 2),
        quorums("large-second-quorum", 2, 4),
        Feature::config("long-backoff", json!({ "backoff": "60ms" })),
        Feature::config("rare-catch-up", json!({ "catch_up": "300ms" })),
    ]
}

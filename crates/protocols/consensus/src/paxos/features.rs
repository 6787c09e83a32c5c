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
        early_learner(),
    ]
}

/// One client asks for each decree before or while the other one proposes a value, at the same node or at one
/// with lower ballots.
fn early_learner() -> Feature {
    let lines = |decree: u32| {
        let (time, node) = (decree * 110, if decree.is_multiple_of(3) { 2 } else { 1 });
        let (learns, proposes) = (time + decree, time + 40);
        let mut lines = [
            format!("{learns}ms c1 n2 learn d{decree}"),
            format!("{proposes}ms c2 n{node} propose d{decree} {decree}"),
        ];
        lines.rotate_left(usize::from(learns > proposes));
        lines
    };
    let script: Vec<String> = (1..=60).flat_map(lines).collect();

    // The learner waits for the other client, so nothing may hold that one up.
    let workload = json!({ "clients": 2, "bound": 0, "script": script });
    let scenario = json!({ "network": { "loss": 0 }, "workload": workload, "run": { "survivors": "all" } });
    Feature::of("early-learner", scenario).only_under(&["calm"])
}

//! The optional parts of Raft that a swarm combines.

use crate::features::{five_voters, reads, strained_lease};
use serde_json::{Value, json};
use splitbrain_core::node::Feature;
use splitbrain_parts::features::overtaken_requests;

/// Returns all features. Those with members name nodes, so they fix the size of the cluster.
pub(super) fn features() -> Vec<Feature> {
    let all = json!(["n1", "n2", "n3", "n4", "n5"]);
    let joint = json!([["n1", "n2", "n3"], ["n3", "n4", "n5"], all, ["n2", "n4"]]);
    let single = json!([["n2"], ["n3", "n4", "n5"], all]);
    vec![
        lease_and_transfer(),
        pre_vote_of_three(),
        even_changes(),
        smallest_groups(),
        five_voters("15s"),
        overtaken_requests(),
        steady("resigning-leader", json!({ "check_quorum": true, "transfer": null }))
            .reserved_for(&["deaf-node", "episodes"]),
        stable_leader("check-quorum-alone", false),
        stable_leader("check-quorum-and-pre-vote", true),
        strained_lease(json!({ "check_quorum": true, "pre_vote": true })),
        interrupted_moves(),
        Feature::config("pre-vote", json!({ "pre_vote": true })).tested_by(&["one-link", "deaf-candidate"]),
        Feature::config("check-quorum", json!({ "check_quorum": true })).tested_by(&["one-link"]),
        Feature::config("rare-heartbeats", json!({ "election_timeout": ["300ms", "350ms"], "heartbeat": "250ms" })),
        Feature::config("fast-backtracking", json!({ "fast_backtracking": true })),
        Feature::config("one-by-one", json!({ "batch": 1 })),
        Feature::config("pipelining", json!({ "batch": 3, "max_inflight": 2 })),
        Feature::config("lazy-append", json!({ "lazy_append": true })),
        Feature::config("snapshots", json!({ "snapshot_every": 15 })),
        Feature::config("frequent-snapshots", json!({ "snapshot_every": 4 })),
        Feature::config("sudden-snapshots", json!({ "sometimes": { "snapshot_now": 0.1 } })),
        Feature::config("single-entries", json!({ "sometimes": { "single_entry": 0.2 } })),
        reads("read-index", json!({ "reads": "read-index" })),
        // A lease relies on clocks that drift by no more than `clock_drift`.
        reads("lease", json!({ "reads": "lease", "check_quorum": true, "clock_drift": 1000 })).not_under(&[
            "swarm",
            "skew-one",
            "drift",
            "deaf-candidate",
        ]),
        reads("cautious-lease", json!({ "reads": "lease", "check_quorum": true, "clock_drift": 300_000 }))
            .not_under(&["swarm", "skew-one", "deaf-candidate"])
            .tested_by(&["drift"]),
        Feature::config("transfer", json!({ "transfer": ["200ms", "600ms"] })),
        Feature::of("some-voters", json!({ "nodes": 5, "config": { "voters": ["n1", "n2", "n3"] } })).one_of("members"),
        changes("joint-changes", &["n1", "n2", "n3"], json!(["300ms", "1s"]), joint, false),
        changes("single-changes", &["n1", "n2", "n3"], json!(["300ms", "1s"]), single, true),
        changes(
            "hasty-changes",
            &["n1", "n2", "n3", "n4"],
            json!(["30ms", "100ms"]),
            json!([all, ["n2", "n3", "n4"]]),
            true,
        )
        .tested_by(&["cut-off-leaders"]),
        changes(
            "swift-changes",
            &["n1", "n2", "n3"],
            json!(["50ms", "200ms"]),
            json!([["n3", "n4", "n5"], ["n1", "n2", "n3"]]),
            false,
        ),
        moves(),
    ]
}

/// Only a cluster with check-quorum must withstand a deaf candidate. Votes and pre-votes have separate handlers.
fn stable_leader(name: &'static str, pre_vote: bool) -> Feature {
    let config = json!({ "check_quorum": true, "pre_vote": pre_vote, "transfer": null, "voters": null });
    let scenario = json!({ "nodes": 5, "config": config, "network": { "loss": 0 } });
    Feature::of(name, scenario).one_of("elections").reserved_for(&["deaf-candidate", "episodes"])
}

/// If a link of the leader breaks, a single pre-vote decides whether the follower behind it deposes the leader.
fn pre_vote_of_three() -> Feature {
    let config = json!({ "check_quorum": true, "pre_vote": true, "transfer": null });
    let scenario = json!({ "nodes": 3, "config": config, "network": { "loss": 0 } });
    Feature::of("pre-vote-of-three", scenario).reserved_for(&["one-link", "episodes"])
}

/// A leader hands over its role while it holds a lease.
fn lease_and_transfer() -> Feature {
    let config = json!({ "reads": "lease", "check_quorum": true, "transfer": ["200ms", "500ms"] });
    let feature = Feature { group: None, ..reads("lease-and-transfer", config) };
    feature.reserved_for(&["deaf-leader", "episodes"]).not_under(&["swarm", "skew-one", "drift", "deaf-candidate"])
}

/// The timeouts vary enough to end the competition between a removed server and the remaining ones.
fn changes(name: &'static str, voters: &[&str], every: Value, sets: Value, single: bool) -> Feature {
    let config = json!({
        "voters": voters,
        "membership": { "every": every, "sets": sets, "single": single },
        "election_timeout": ["150ms", "300ms"],
    });
    Feature::of(name, json!({ "nodes": 5, "config": config })).one_of("members")
}

/// One of four voters leaves and returns, and then another. Two such removals leave majorities that do not overlap.
fn even_changes() -> Feature {
    let all = ["n1", "n2", "n3", "n4"];
    let sets = json!([all, all[..3], all, all[1..]]);
    let mut scenario = changes("even-changes", &all, json!(["30ms", "60ms"]), sets, true).scenario;

    scenario["config"]["transfer"] = Value::Null;
    scenario["network"] = json!({ "latency": { "uniform": ["10ms", "30ms"] } });
    scenario["workload"] = json!({ "clients": 2, "think": "200ms" });
    scenario["run"] = json!({ "for": "60s" });
    Feature::of("even-changes", scenario).reserved_for(&["cut-off-leaders", "episodes"])
}

/// The cluster moves to another data centre and back. With frequent transfers and small batches, each leader would add
/// more entries than it can send over that distance, and none would ever commit.
fn moves() -> Feature {
    let (old, new) = (["n1", "n2", "n3"], ["n4", "n5", "n6"]);
    let config = json!({
        "voters": old,
        "membership": { "every": ["200ms", "400ms"], "sets": [old, new] },
        "check_quorum": true,
        "election_timeout": ["300ms", "600ms"],
        "heartbeat": "50ms",
        "transfer": null,
    });
    let far = json!([{ "between": ["old", "new"], "network": { "latency": { "uniform": ["30ms", "90ms"] } } }]);
    let network = json!({ "zones": { "old": old, "new": new }, "overrides": far });
    Feature::of("moves", json!({ "nodes": 6, "config": config, "network": network })).one_of("members")
}

/// The same, with so few requests and pauses that a fault usually meets a joint configuration.
fn interrupted_moves() -> Feature {
    let mut scenario = moves().scenario;
    scenario["config"]["membership"]["every"] = json!(["20ms", "60ms"]);
    scenario["workload"] = json!({ "clients": 2, "think": "200ms" });
    scenario["run"] = json!({ "for": "120s" });
    Feature::of("interrupted-moves", scenario).reserved_for(&["old-against-new", "episodes"])
}

/// The only voter is replaced, so each quorum needs the node that leaves.
fn smallest_groups() -> Feature {
    let sets = json!([["n1"], ["n2"], ["n3"]]);
    let mut scenario = changes("smallest-groups", &["n1", "n2"], json!(["30ms", "100ms"]), sets, true).scenario;
    scenario["nodes"] = json!(3);
    Feature::of("smallest-groups", scenario).reserved_for(&["cut-off-leaders", "episodes"])
}

/// Fixed members on a reliable network have the strictest limits on time.
fn steady(name: &'static str, mut config: Value) -> Feature {
    config["voters"] = Value::Null;
    Feature::of(name, json!({ "config": config, "network": { "loss": 0 } }))
}

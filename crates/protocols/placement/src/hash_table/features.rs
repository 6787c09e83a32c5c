//! The optional parts of the hash table that a swarm combines.

use serde_json::json;
use splitbrain_core::node::Feature;

/// The checks and facts that show that a feature has acted.
pub(super) const SIGNS: &[(&str, &[&str])] = &[
    ("back-and-forth", &["Wanted", "handed-over-whole"]),
    ("write-back", &["written-back"]),
    ("changes", &["Wanted", "handed-over-whole", "no-lost-key"]),
    ("small-changes", &["Wanted", "handed-over-whole", "no-lost-key"]),
];

/// Returns all features. Those with members name nodes, so they fix the size of the cluster.
pub(super) fn features() -> Vec<Feature> {
    let changes = |name, nodes: u32, members: serde_json::Value, sets: serde_json::Value| {
        let administrator = json!({ "every": ["500ms", "2s"], "sets": sets });
        Feature::of(name, json!({ "nodes": nodes, "config": { "members": members, "administrator": administrator } }))
    };
    let (first, last) = (json!(["n1", "n2", "n3", "n4"]), json!(["n4", "n5", "n6", "n7"]));
    vec![
        back_and_forth(),
        roaming_readers(),
        patient_writers(),
        Feature::config("write-back", json!({ "write_back": true })),
        Feature::config("no-read-repair", json!({ "read_repair": false })),
        Feature::config("rare-anti-entropy", json!({ "anti_entropy": "1s" })),
        Feature::config("read-one", json!({ "reads": 1, "writes": 3 })),
        Feature::config("write-one", json!({ "reads": 3, "writes": 1 })),
        Feature::config("one-copy", json!({ "copies": 1, "reads": 1, "writes": 1 })),
        Feature::config("two-copies", json!({ "copies": 2, "reads": 1, "writes": 2 })),
        Feature::config("coarse", json!({ "partitions": 2, "virtual_nodes": 2 })),
        Feature::of("zones", json!({ "nodes": 5, "config": { "zones": [["n1", "n2"], ["n3"], ["n4", "n5"]] } })),
        Feature::config("other-master", json!({ "master": "n2" })),
        Feature::of("some-members", json!({ "nodes": 5, "config": { "members": first } })),
        changes("changes", 7, first.clone(), json!([first, last, ["n2", "n3", "n6", "n7"]])),
        changes("small-changes", 4, json!(["n1", "n2", "n3"]), json!([["n1", "n2", "n3"], ["n2", "n3", "n4"]])),
    ]
}

/// Partitions with a single copy return to their earlier owners again and again.
fn back_and_forth() -> Feature {
    let administrator = json!({ "every": ["300ms", "600ms"], "sets": [["n1", "n2"], ["n3", "n4"]] });
    let config =
        json!({ "copies": 1, "reads": 1, "writes": 1, "members": ["n1", "n2"], "administrator": administrator });
    let scenario = json!({ "nodes": 4, "config": config, "workload": { "think": "20ms" }, "run": { "for": "20s" } });
    Feature::of("back-and-forth", scenario).reserved_for(&["duplicate-everything", "episodes"])
}

/// Clients ask every node while the members change, and a single owner can answer them.
fn roaming_readers() -> Feature {
    let members = ["n1", "n2", "n3", "n4"];
    let sets = [members, ["n4", "n5", "n6", "n7"], ["n2", "n3", "n6", "n7"]];
    let administrator = json!({ "every": ["500ms", "1s"], "sets": sets });
    let scenario = json!({
        "nodes": 7,
        "config": { "copies": 3, "reads": 1, "writes": 3, "members": members, "administrator": administrator },
        "workload": { "clients": 10, "operations": 4000, "keys": 6, "think": "50ms", "timeout": "100ms", "roam": 1 },
        "run": { "for": "40s" },
    });
    Feature::of("roaming-readers", scenario).reserved_for(&["outdated-node", "episodes"])
}

/// Every write arrives once, and its client waits for the answer. With `write_back`, the store is then linearizable.
fn patient_writers() -> Feature {
    let scenario = json!({
        "config": { "write_back": true, "patience": "30s" },
        "network": { "loss": 0, "duplication": 0 },
        "workload": { "clients": 4, "keys": 1, "think": "0s", "operations": 200, "timeout": "60s", "deadline": "60s" },
        "expect": { "holds": ["all", "linearizable"] },
    });
    Feature::of("patient-writers", scenario).reserved_for(&["priorities"])
}

//! The optional parts that a swarm combines.

use crate::views::rare_heartbeats;
use serde_json::{Value, json};
use splitbrain_core::node::Feature;

/// The facts and checks that show that a feature has acted.
pub(super) const SIGNS: &[(&str, &[&str])] =
    &[("frequent-snapshots", &["Compacted", "Installed"]), ("rare-heartbeats", &["throughput"])];

pub(super) fn features() -> Vec<Feature> {
    vec![
        busy_readers("busy-readers").reserved_for(&["restart-storm"]),
        restless_middle(),
        unseen_newcomer(),
        fail_stop("fail-stop", false),
        fail_stop("fail-stop-apportioned", true),
        rare_heartbeats(),
        Feature::config("apportioned", json!({ "apportioned": true })),
        Feature::config("one-view-server", json!({ "view_servers": 1 })),
        Feature::of("spares", json!({ "nodes": 7, "config": { "spares": 2 } })),
        Feature::config("frequent-snapshots", json!({ "snapshot_every": 5 })),
        Feature::config("small-batches", json!({ "batch": 2 })),
        Feature::config("impatient", json!({ "ping": "25ms", "misses": 2 })),
    ]
}

/// Reads need no confirmation, while many clients use few keys. Any fault but a crash could remove a live server,
/// which `fail_stop` rules out.
fn fail_stop(name: &'static str, apportioned: bool) -> Feature {
    let scenario = json!({
        "config": { "fail_stop": true, "apportioned": apportioned, "ping": "50ms", "misses": 8 },
        "network": { "loss": 0 },
        "workload": { "clients": 8, "operations": 4000, "keys": 2, "mix": { "get": 4, "put": 1 }, "think": "5ms" },
    });
    let only_crashes = &["calm", "rolling-restart", "total-failure", "dead-node"];
    Feature::of(name, scenario).only_under(only_crashes).tested_by(&["calm", "dead-node"]).one_of("calm")
}

/// Many clients read one key at all servers while it changes.
fn busy_readers(name: &'static str) -> Feature {
    let config = json!({ "apportioned": true, "view_servers": 1, "ping": "50ms", "misses": 8 });
    let mix = json!({ "get": 4, "put": 1, "append": 0, "cas": 0, "delete": 0 });
    let workload = json!({
        "clients": 12, "operations": 100_000, "keys": 1, "mix": mix, "think": "0s", "roam": 0.5, "timeout": "50ms",
    });
    let scenario = json!({ "nodes": 4, "config": config, "workload": workload });
    Feature::of(name, scenario)
}

/// Only the server in the middle restarts. Unlike the head and the tail it stays in its view, in which the answers to
/// its earlier life are still valid messages.
fn restless_middle() -> Feature {
    let mut feature = busy_readers("restless-middle");
    feature.scenario["faults"] = json!([{ "crash": { "every": ["20ms", "100ms"], "target": "n3", "for": "0s" } }]);
    feature.reserved_for(&["duplicate-everything"]).one_of("staged")
}

/// A server joins the chain, but the others never hear of that view. It goes on alone, while they still answer reads.
fn unseen_newcomer() -> Feature {
    let cut = |at: Value, links: Value| json!({ "partition": { "at": at, "shape": { "links": links }, "for": "3s" } });
    let old = ["n2", "n3"];
    let mut feature = busy_readers("unseen-newcomer");
    feature.scenario["faults"] = json!([
        { "partition": { "at": "500ms", "shape": { "isolate": "n4" }, "for": "1s" } },
        cut(json!("1400ms"), json!([{ "from": ["n1"], "to": old }])),
        cut(json!(["1500ms", "1900ms"]), json!([{ "from": old, "to": ["n1"] }, { "from": ["n4"], "to": old }])),
    ]);
    feature.reserved_for(&["duplicate-everything"]).one_of("staged")
}

//! The optional parts that a swarm combines.

use crate::views::rare_heartbeats;
use serde_json::json;
use splitbrain_core::node::Feature;

/// The facts and counters that show that a feature has acted.
pub(super) const SIGNS: &[(&str, &[&str])] = &[
    ("frequent-snapshots", &["Compacted", "Installed"]),
    ("semi-sync", &["replies before the commit"]),
    ("semi-sync-two", &["replies before the commit"]),
    ("rare-heartbeats", &["throughput"]),
    ("first-in-line", &["Replaced"]),
    ("async", &["replies before the commit", "acknowledged writes lost"]),
];

pub(super) fn features() -> Vec<Feature> {
    let replication =
        |name, value| Feature::config(name, json!({ "replication": value })).one_of("replication").losing_writes();
    vec![
        rare_heartbeats(),
        Feature::config("one-view-server", json!({ "view_servers": 1 })),
        Feature::of("spares", json!({ "nodes": 7, "config": { "spares": 2 } })),
        Feature::config("two-in-sync", json!({ "min_in_sync": 2 })),
        Feature::config("first-in-line", json!({ "successor": "first-in-line" })),
        Feature::config("frequent-snapshots", json!({ "snapshot_every": 5 })),
        Feature::config("small-batches", json!({ "batch": 2 })),
        Feature::config("impatient", json!({ "ping": "25ms", "misses": 2 })),
        replication("semi-sync", json!({ "semi-sync": 1 })),
        replication("async", json!("async")),
        replication("semi-sync-two", json!({ "semi-sync": 2 })),
    ]
}

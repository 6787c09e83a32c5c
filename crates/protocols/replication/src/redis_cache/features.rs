//! The optional parts that a swarm combines.

use serde_json::json;
use splitbrain_core::node::Feature;
use splitbrain_parts::features::{lost_node, other_settings};

/// The facts, checks and counters that show that a feature has acted.
pub(super) const SIGNS: &[(&str, &[&str])] = &[
    ("no-persistence", &["Copied", "acknowledged writes lost"]),
    ("lazy-persistence", &["Restored", "kept-on-disk"]),
    ("wait-for-one", &["confirmed-by-replicas"]),
    ("min-replicas", &["enough-replicas-to-write"]),
    ("expiry", &["expires-after-ttl", "removed-for-a-reason"]),
    ("eviction", &["evicts-least-used"]),
    ("short-backlog", &["partial-resync", "Copied"]),
    ("cache-aside", &["no-late-fill", "one-lease-per-key", "invalidated-before-answer"]),
    ("quorum-of-one", &["failover-by-quorum"]),
    ("quorum-of-all", &["failover-by-quorum"]),
    ("wait-for-two", &["confirmed-by-replicas"]),
];

pub(super) fn features() -> Vec<Feature> {
    let persistence = |name, value: &str| Feature::config(name, json!({ "persistence": value })).one_of("persistence");
    vec![
        persistence("no-persistence", "none"),
        persistence("lazy-persistence", "lazy"),
        // Of two features that exclude each other, a variant keeps the first. Few plans permit this one.
        lost_node("lost-master", "n1", json!({ "nodes": 6, "config": { "servers": 3, "wait": 0, "applications": 0 } })),
        Feature::config("wait-for-one", json!({ "wait": 1 })),
        Feature::config("min-replicas", json!({ "min_replicas": 1 })),
        Feature::config("expiry", json!({ "ttl": "500ms" })),
        Feature::config("eviction", json!({ "max_keys": 2 })),
        Feature::config("short-backlog", json!({ "backlog": 4 })),
        Feature::of(
            "cache-aside",
            json!({ "nodes": 8, "config": { "applications": 2, "servers": 2, "ttl": "500ms" } }),
        ),
        // With three sentinels, the default quorum is also the majority. These two features tell them apart.
        Feature::config("quorum-of-one", json!({ "quorum": 1 })).one_of("quorum"),
        Feature::config("quorum-of-all", json!({ "quorum": 3 })).one_of("quorum"),
        Feature::config("wait-for-two", json!({ "wait": 2, "servers": 3 })),
        Feature::of(
            "cache-without-leases",
            json!({ "nodes": 8, "config": { "applications": 2, "servers": 2, "ttl": "500ms", "leases": false } }),
        )
        .only_under(&["calm", "default"]),
        other_settings(json!({ "min_replicas": 1, "max_lag": "150ms", "retry": "70ms" })),
    ]
}

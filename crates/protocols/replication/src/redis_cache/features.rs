//! The optional parts that a swarm combines.

use serde_json::json;
use splitbrain_core::node::Feature;

pub(super) fn features() -> Vec<Feature> {
    let persistence = |name, value: &str| Feature::config(name, json!({ "persistence": value })).one_of("persistence");
    vec![
        persistence("no-persistence", "none"),
        persistence("lazy-persistence", "lazy"),
        Feature::config("wait-for-one", json!({ "wait": 1 })),
        Feature::config("min-replicas", json!({ "min_replicas": 1 })),
        Feature::config("expiry", json!({ "ttl": "500ms" })),
        Feature::config("eviction", json!({ "max_keys": 2 })),
        Feature::config("short-backlog", json!({ "backlog": 4 })),
        Feature::of(
            "cache-aside",
            json!({ "nodes": 8, "config": { "applications": 2, "servers": 2, "ttl": "500ms" } }),
        ),
    ]
}

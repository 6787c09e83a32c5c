//! The optional parts of the hash ring that a swarm combines.

use serde_json::json;
use splitbrain_core::node::Feature;

/// The checks that show that a feature has acted.
pub(super) const SIGNS: &[(&str, &[&str])] = &[
    ("modulo", &["one-owner", "balanced"]),
    ("rendezvous", &["one-owner", "monotone"]),
    ("jump", &["one-owner", "monotone"]),
    ("bounded-load", &["one-owner", "balanced"]),
    ("evictions", &["timely-eviction"]),
];

/// Returns all features.
pub(super) fn features() -> Vec<Feature> {
    vec![
        Feature::config("modulo", json!({ "placement": "modulo" })),
        Feature::config("rendezvous", json!({ "placement": "rendezvous" })),
        Feature::config("jump", json!({ "placement": "jump" })),
        Feature::config("bounded-load", json!({ "placement": "bounded-load", "slack": 10 })),
        Feature::config("small-ring", json!({ "hash_bits": 8, "virtual_nodes": 4 })),
        Feature::config("one-point", json!({ "virtual_nodes": 1 })),
        Feature::config("one-replica", json!({ "replicas": 1 })),
        Feature::config("some-members", json!({ "members": ["n1", "n3"] })),
        Feature::config("weights", json!({ "weights": { "n2": 3, "n3": 2 } })),
        Feature::config("zones", json!({ "zones": { "a": ["n1", "n2"], "b": ["n3"] } })),
        Feature::of("evictions", json!({ "nodes": 5, "config": { "evict_after": "600ms" } })),
    ]
}

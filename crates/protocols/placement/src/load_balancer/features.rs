//! The optional parts of the load balancer that a swarm combines.

use serde_json::json;
use splitbrain_core::node::Feature;
use splitbrain_parts::features::other_settings;

/// The checks, facts and counters that show that a feature has acted.
pub(super) const SIGNS: &[(&str, &[&str])] = &[
    ("many-backends", &["uniform-choice"]),
    ("hedging", &["Waited", "retries and hedges"]),
    ("short-queues", &["rejected attempts"]),
    ("tiny-queues", &["rejected attempts"]),
    ("quick-ejection", &["Ejected"]),
    ("unlimited-retries", &["retries and hedges"]),
    ("stragglers", &["TimedOut"]),
    ("random", &["uniform-choice"]),
    ("least-connections", &["least-loaded", "uniform-choice"]),
    ("two-choices", &["distinct-choices", "uniform-choice"]),
    ("bounded-hashing", &["ring-order"]),
    ("join-idle-queue", &["Offered", "idle-first"]),
    ("classic-weighted", &["weighted-order"]),
    ("smooth-weighted", &["weighted-order", "short-runs"]),
    ("earliest-deadline", &["weighted-order"]),
];

pub(super) fn features() -> Vec<Feature> {
    let stragglers = json!({ "bimodal": { "fast": "2ms", "slow": "200ms", "chance": 0.01 } });
    let mut all = vec![
        many_backends(),
        other_settings(json!({ "timeout": "220ms", "retries": 1 })),
        Feature::config("two-balancers", json!({ "balancers": 2 })),
        Feature::config("hedging", json!({ "hedge": "20ms" })),
        Feature::config("short-queues", json!({ "queue": 8 })),
        Feature::config("fan-out", json!({ "fan_out": 2, "service": { "constant": "1ms" } })),
        Feature::config("tiny-queues", json!({ "queue": 2 })),
        Feature::config("quick-ejection", json!({ "eject_after": 2, "unhealthy_after": 3 })),
        // The queue must be limited, or the retries could keep it full for ever.
        Feature::config("unlimited-retries", json!({ "retry_budget": null, "queue": 8 })),
        Feature::config("stragglers", json!({ "service": stragglers })),
    ];

    for name in ["random", "least-connections", "two-choices", "bounded-hashing", "join-idle-queue"] {
        all.push(Feature::config(name, json!({ "policy": name })).one_of("policy"));
    }
    for name in ["classic-weighted", "smooth-weighted", "earliest-deadline"] {
        let config = json!({ "policy": name, "weights": [7, 5, 1], "slow_start": true });
        all.push(Feature::config(name, config).one_of("policy"));
    }
    all
}

/// About 3,000 random choices among about 170 backends, which show a small bias. Faults would spread the choices over
/// different sets of backends.
fn many_backends() -> Feature {
    let config = json!({ "policy": "random", "probe_every": "500ms" });
    let workload = json!({ "clients": 40, "operations": 1_000_000, "think": "0s", "bound": 0 });
    let scenario = json!({ "nodes": 171, "config": config, "workload": workload, "run": { "for": "2s" } });
    Feature::of("many-backends", scenario).only_under(&["calm"])
}

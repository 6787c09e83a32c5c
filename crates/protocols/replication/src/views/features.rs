//! The features that all protocols with views share.

use serde_json::json;
use splitbrain_core::node::Feature;

/// One client works while heartbeats are rare. If a message waits for a heartbeat, the average wait shows it.
pub(crate) fn rare_heartbeats() -> Feature {
    let scenario = json!({
        "config": { "ping": "500ms" },
        "network": { "loss": 0 },
        "workload": { "clients": 1, "bound": 0, "think": "20ms" },
    });
    Feature::of("rare-heartbeats", scenario).reserved_for(&["calm"]).one_of("calm")
}

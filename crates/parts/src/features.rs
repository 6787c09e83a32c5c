//! Features of a swarm that several protocols have.

use serde_json::{Value, json};
use splitbrain_core::node::Feature;

/// The plans under which a hunt draws the features of this module. They get the most seeds.
const BROAD: &[&str] = &["default", "priorities"];

/// Creates a feature that changes the times and sizes that no other feature changes.
///
/// With the default values alone, a node could read the wrong option, or a constant, and give the same runs.
pub fn other_settings(config: Value) -> Feature {
    Feature::config("other-settings", config).only_under(BROAD)
}

/// Creates a feature in which `node` crashes and never returns. `scenario` has the settings under which the other nodes
/// must go on without it.
///
/// The faults of a plan all end. A protocol that merely waits for a failed node therefore recovers under every plan.
pub fn lost_node(name: &'static str, node: &str, mut scenario: Value) -> Feature {
    scenario["faults"] = json!([{ "crash": { "at": ["500ms", "4s"], "target": node, "for": "forever" } }]);
    Feature::of(name, scenario).only_under(BROAD)
}

/// Creates a feature whose clients give a request up just before it arrives, so that it races with their next one.
pub fn overtaken_requests() -> Feature {
    let late = json!({ "straggle": { "chance": 0.1, "for": ["1s", "1020ms"] } });
    let scenario = json!({
        "network": { "loss": 0, "overrides": [{ "between": ["clients", "all"], "network": late }] },
        "workload": { "clients": 3, "operations": 200, "keys": 64, "think": "0s", "timeout": "1s", "deadline": "1s" },
    });
    Feature::of("overtaken-requests", scenario).only_under(&["calm"])
}

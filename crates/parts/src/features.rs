//! Features of a swarm that several protocols have.

use serde_json::{Value, json};
use splitbrain_core::node::Feature;

/// Creates a feature in which `node` crashes and never returns. `scenario` has the settings under which the other nodes
/// must go on without it.
///
/// The faults of a plan all end. A protocol that merely waits for a failed node therefore recovers under every plan.
pub fn lost_node(name: &'static str, node: &str, mut scenario: Value) -> Feature {
    scenario["faults"] = json!([{ "crash": { "at": ["500ms", "4s"], "target": node, "for": "forever" } }]);
    Feature::of(name, scenario).only_under(&["default", "priorities"])
}

//! No run may pass without proving anything. Such a run must be rejected, stalled or vacuous. A sweep must report every
//! seed.

mod bugs;
mod hollow;
mod liveness;
mod sweeps;

use splitbrain::registry::{built_in, find};
use splitbrain::scenario::{Scenario, ScenarioError};
use splitbrain_scenario::Prepared;

/// Prepares a scenario for a built-in protocol.
fn ready(text: &str) -> Result<Box<Prepared>, ScenarioError> {
    let scenario = Scenario::parse(text, "silent", &[])?;
    find(&built_in(), &scenario)?.load(scenario.clone())
}

/// Returns a scenario without faults, with additional keys.
fn cluster(protocol: &str, nodes: u32, more: &str) -> String {
    format!(
        r#"{{ "about": "a test", "protocol": "{protocol}", "nodes": {nodes},
              "network": {{ "latency": {{ "uniform": ["1ms", "5ms"] }} }}, {more} }}"#
    )
}

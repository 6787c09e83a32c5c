//! Builds scenarios in Rust code instead of JSON.

use crate::load::overlay::apply_value;
use crate::load::scenario::Scenario;
use crate::text::problem::{Problem, ScenarioError};
use serde::Serialize;
use serde_json::{Value, json};

/// Builds a scenario step by step. It has the same keys as a scenario file.
#[derive(Clone, Debug)]
#[must_use]
pub struct ScenarioBuilder {
    scenario: Value,
    /// The first value that could not be set.
    problem: Option<Problem>,
}

impl Scenario {
    /// Starts a scenario for a cluster of `nodes` nodes that run the named protocol.
    pub fn builder(protocol: &str, nodes: u32) -> ScenarioBuilder {
        let about = format!("{nodes} nodes of {protocol}");
        let scenario = json!({ "about": about, "protocol": protocol, "nodes": nodes, "faults": [] });
        ScenarioBuilder { scenario, problem: None }
    }
}

impl ScenarioBuilder {
    /// Sets the value of a key, such as `network.loss` or `config.heartbeat`.
    pub fn set(mut self, key: &str, value: impl Serialize) -> Self {
        let value = serde_json::to_value(value).map_err(|error| error.to_string());
        if let Err(why) = value.and_then(|value| apply_value(&mut self.scenario, key, value)) {
            self.problem.get_or_insert(Problem::at(key, why));
        }
        self
    }

    /// Adds a fault from the module `faults`, or
    /// `json!({ "crash": { "at": "2s", "target": "leader", "for": "1s" } })`.
    pub fn fault(mut self, fault: impl Serialize) -> Self {
        match (serde_json::to_value(fault), self.scenario["faults"].as_array_mut()) {
            (Ok(fault), Some(faults)) => faults.push(fault),
            (Err(error), _) => drop(self.problem.get_or_insert(Problem::at("faults", error.to_string()))),
            (_, None) => drop(self.problem.get_or_insert(Problem::at("faults", "expected a list"))),
        }
        self
    }

    /// Checks the scenario.
    ///
    /// # Errors
    /// Returns all errors in the scenario. Their positions refer to its JSON text, which the error message shows.
    pub fn build(self) -> Result<Scenario, ScenarioError> {
        let text = format!("{:#}", self.scenario);
        match self.problem {
            Some(problem) => {
                Err(ScenarioError { origin: ORIGIN.to_owned(), problems: vec![problem], text: Some(text) })
            }
            None => Scenario::parse(&text, ORIGIN, &[]),
        }
    }
}

/// The name of a built scenario in error messages and reports.
const ORIGIN: &str = "scenario";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_names_the_key() {
        let problems = |built: ScenarioBuilder| built.build().unwrap_err().problems;
        assert_eq!(problems(Scenario::builder("raft", 3).set("nodes.first", 1))[0].key, "nodes.first");
        assert_eq!(problems(Scenario::builder("raft", 3).set("network.loss", 1.5))[0].key, "network.loss");
        assert_eq!(problems(Scenario::builder("raft", 3).set("faults", 3).fault(json!({})))[0].key, "faults");
    }
}

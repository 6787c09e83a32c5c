//! Writes the smallest form of a failure as JSON.

use serde_json::{Map, Value, json};
use splitbrain_engine::run::interrupt;
use splitbrain_explain::smallest::{Shrunk, Smallest};
use splitbrain_scenario::design::PACE;
use splitbrain_scenario::{Scenario, ScenarioFile};

/// Describes the run, without its scenario.
pub fn summary(shrunk: &Shrunk) -> Value {
    json!({
        "check": shrunk.failure.reason.check,
        "evidence": shrunk.failure.evidence,
        "steps_before": shrunk.original.steps,
        "steps": shrunk.failure.steps,
        "prefix": shrunk.lasso().map(|(prefix, _)| prefix),
        "cycle": shrunk.lasso().map(|(_, cycle)| cycle),
        "minimal": matches!(shrunk.smallest, Smallest::Schedule { is_minimal: true, .. }),
        "interrupted": interrupt::is_set(),
    })
}

/// Returns the scenario as JSON, without values that are the defaults.
pub fn concise(scenario: &Scenario, shrunk: &Shrunk) -> Value {
    let mut file = shrunk.file().clone();
    let check = file.expect.violates.as_deref().map_or("stalls".to_owned(), |name| format!("violates {name}"));
    let what = if file.schedule.is_some() { "schedule" } else { "scenario" };
    file.about = format!("The smallest {what} found that {check}, shrunk from {}", scenario.id);
    let bare = ScenarioFile::from_json(&json!({ "about": "", "protocol": "", "nodes": 0 }));
    match (file.to_json(), bare.and_then(|bare| bare.to_json())) {
        (Ok(Value::Object(file)), Ok(Value::Object(mut default))) => {
            // Scripts read which checks count.
            default["expect"]["holds"] = Value::Null;
            // A design has its own defaults for these, unless a schedule decides.
            if shrunk.original.is_design && shrunk.file().schedule.is_none() {
                for key in PACE {
                    default["workload"][key] = Value::Null;
                }
            }
            Value::Object(without_defaults(file, &default))
        }
        (file, _) => file.unwrap_or_default(),
    }
}

fn without_defaults(file: Map<String, Value>, default: &Map<String, Value>) -> Map<String, Value> {
    let kept = file.into_iter().filter(|(key, value)| default.get(key) != Some(value));
    let inner = |(key, value): (String, Value)| match (value, default.get(&key)) {
        (Value::Object(inner), Some(Value::Object(default))) => (key, Value::Object(without_defaults(inner, default))),
        (value, _) => (key, value),
    };
    kept.map(inner).collect()
}

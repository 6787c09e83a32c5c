//! The JSON Schema (draft 2020-12) of scenarios. It is generated from the types that read them, and lists the names
//! that each protocol knows. Editors use it to complete and explain keys and names.

use crate::{Expect, ScenarioFile, Seed, SeedRange, plans};
use serde_json::{Value, json};
use splitbrain_core::node::schema_of;
use splitbrain_core::schemas;

schemas! {
    SeedRange, "SeedRange", {
        "description": "Seeds: `0..1000` excludes 1000, `0..=999` includes 999.",
        "type": "string"
    };
    Seed, "Seed", {
        "description": "A seed: a whole number, or a string with one, decimal or 0x hexadecimal.",
        "anyOf": [{ "type": "integer", "minimum": 0 }, { "type": "string" }]
    };
}

/// The words that a scenario of a protocol can contain.
pub struct ProtocolWords<'w> {
    /// The name of the protocol.
    pub name: &'w str,
    /// The schema of its configuration, if it has one.
    pub config: Option<Value>,
    /// The names of all checks.
    pub checks: Vec<&'w str>,
    /// The names of the facts.
    pub facts: Vec<&'w str>,
    /// The names of the operations.
    pub operations: &'w [&'w str],
}

/// Returns the schema of scenarios for these protocols.
pub fn of_scenarios(protocols: &[ProtocolWords<'_>]) -> Value {
    let mut schema = schema_of::<ScenarioFile>();
    schema["title"] = json!("A splitbrain scenario");
    let names: Vec<&str> = protocols.iter().map(|protocol| protocol.name).collect();
    schema["properties"]["protocol"]["enum"] = json!(names);
    let plans = plans();
    let plans = plans.iter().map(|plan| json!(plan.name)).chain([Value::Null]);
    schema["properties"]["plan"]["enum"] = plans.collect();
    let mut rules = Vec::new();
    for protocol in protocols {
        let name = protocol.name;
        let mut then = words(protocol);
        if let Some(mut config) = protocol.config.clone() {
            // All definitions share one section, so those of a configuration get the name of the protocol as a prefix.
            if let Some(Value::Object(parts)) = config.as_object_mut().and_then(|config| config.remove("$defs")) {
                for (part, inner) in parts {
                    schema["$defs"][format!("{name}.{part}")] = renamed(inner, name);
                }
            }
            then["config"] = renamed(config, name);
        }
        let is_it = json!({ "properties": { "protocol": { "const": name } } });
        rules.push(json!({ "if": is_it, "then": { "properties": then } }));
    }
    schema["allOf"] = json!(rules);
    schema
}

/// Returns rules for the sections that contain names of checks, facts and operations.
fn words(protocol: &ProtocolWords<'_>) -> Value {
    let ProtocolWords { checks, facts, operations, .. } = protocol;
    let holds: Vec<&str> = checks.iter().copied().chain(["all"]).collect();
    let violates: Vec<&str> = checks.iter().chain(Expect::BREAKABLE).copied().collect();
    // A fact may have fields and a number: `Elected{term: 2} x3`. Editors complete the names alone.
    let with_more = format!("^({})[ {{]", facts.join("|"));
    let facts = json!({ "items": { "anyOf": [{ "enum": facts }, { "type": "string", "pattern": with_more }] } });
    json!({
        "expect": { "properties": {
            "holds": { "items": { "enum": holds } },
            "except": { "items": { "enum": checks } },
            "violates": { "enum": violates },
            "reaches": facts,
            "at-most": facts,
        } },
        "workload": { "properties": { "mix": { "propertyNames": { "enum": operations } } } },
    })
}

/// Returns the same schema, with references to the renamed definitions of this protocol.
fn renamed(schema: Value, protocol: &str) -> Value {
    match schema {
        Value::Object(keys) => {
            let keys = keys.into_iter().filter(|(key, _)| key != "$schema");
            let keys = keys.map(|(key, value)| match (key.as_str(), &value) {
                ("$ref", Value::String(text)) => {
                    (key, json!(text.replace("#/$defs/", &format!("#/$defs/{protocol}."))))
                }
                _ => (key, renamed(value, protocol)),
            });
            Value::Object(keys.collect())
        }
        Value::Array(items) => items.into_iter().map(|item| renamed(item, protocol)).collect(),
        other => other,
    }
}

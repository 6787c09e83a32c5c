//! The JSON Schema (draft 2020-12) of scenarios. It is generated from the types that read them, and lists the names
//! that each protocol knows. Editors use it to complete and explain keys and names.

use crate::engine::faults::declared::{Count, Length, Ppm, Shift, Target};
use crate::engine::faults::survivors::Survivors;
use crate::engine::overrides::End;
use crate::engine::units::{Rate, Size};
use crate::node::{Chance, Nanos, NodeId, RequestId, Span, schema_of};
use crate::scenario::{Expect, ScenarioFile, Seed, SeedRange, plans};
use crate::spec::pattern::Pattern;
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::{Value, json};
use std::borrow::Cow;

/// Implements `JsonSchema` for types that parse strings or numbers themselves.
macro_rules! schemas {
    ($($type:ty, $name:literal, $schema:tt;)*) => { $(
        impl JsonSchema for $type {
            fn schema_name() -> Cow<'static, str> {
                $name.into()
            }
            fn json_schema(_: &mut SchemaGenerator) -> Schema {
                json_schema!($schema)
            }
        }
    )* };
}

schemas! {
    Nanos, "Duration", {
        "description": "A length of time with its unit: `150ms`.", "type": "string", "pattern": "^[0-9]+(ns|us|ms|s|m)$"
    };
    Span, "Interval", {
        "description": "A length of time, or an interval from which it is drawn: `[\"150ms\", \"300ms\"]`.",
        "anyOf": [
            { "type": "string", "pattern": "^[0-9]+(ns|us|ms|s|m)$" },
            { "type": "array", "minItems": 2, "maxItems": 2,
              "items": { "type": "string", "pattern": "^[0-9]+(ns|us|ms|s|m)$" } }
        ]
    };
    Length, "Length", {
        "description": "How long: a length of time, an interval, or `forever`.",
        "anyOf": [
            { "type": "string", "pattern": "^([0-9]+(ns|us|ms|s|m)|forever)$" },
            { "type": "array", "minItems": 2, "maxItems": 2,
              "items": { "type": "string", "pattern": "^[0-9]+(ns|us|ms|s|m)$" } }
        ]
    };
    Shift, "Shift", {
        "description": "A length of time with a sign, or an interval of such: `-200ms`.",
        "anyOf": [
            { "type": "string", "pattern": "^[+-]?[0-9]+(ns|us|ms|s|m)$" },
            { "type": "array", "minItems": 2, "maxItems": 2,
              "items": { "type": "string", "pattern": "^[+-]?[0-9]+(ns|us|ms|s|m)$" } }
        ]
    };
    Ppm, "Ppm", {
        "description": "Parts per million, or an interval of such: `200ppm`.",
        "anyOf": [
            { "type": "string", "pattern": "^[+-]?[0-9]+ppm$" },
            { "type": "array", "minItems": 2, "maxItems": 2,
              "items": { "type": "string", "pattern": "^[+-]?[0-9]+ppm$" } }
        ]
    };
    Count, "Count", {
        "description": "A number from 1, or an interval: `[1, 8]`.",
        "anyOf": [
            { "type": "integer", "minimum": 1 },
            { "type": "array", "minItems": 2, "maxItems": 2, "items": { "type": "integer", "minimum": 1 } }
        ]
    };
    Chance, "Chance", { "description": "A probability.", "type": "number", "minimum": 0, "maximum": 1 };
    Size, "Size", { "description": "An amount of data with its unit: `64kB`.", "type": "string" };
    Rate, "Rate", { "description": "An amount of data per second, with its unit: `1MB/s`.", "type": "string" };
    NodeId, "Node", { "description": "A node: `n1`.", "type": "string", "pattern": "^n[1-9][0-9]*$" };
    RequestId, "Request", {
        "description": "An operation of a client: `c1#4`.", "type": "string", "pattern": "^c[1-9][0-9]*#[1-9][0-9]*$"
    };
    End, "End", {
        "description": "A node or a client: `n1`, `c1`.", "type": "string", "pattern": "^[nc][1-9][0-9]*$"
    };
    Pattern, "Pattern", {
        "description": "A fact, with the required fields and the number of occurrences: `Elected{term: 2} x3`.",
        "type": "string"
    };
    SeedRange, "SeedRange", {
        "description": "Seeds: `0..1000` excludes 1000, `0..=999` includes 999.",
        "type": "string"
    };
    Seed, "Seed", {
        "description": "A seed: a whole number, or a string with one, decimal or 0x hexadecimal.",
        "anyOf": [{ "type": "integer", "minimum": 0 }, { "type": "string" }]
    };
    Survivors, "Core", {
        "description": "Which nodes heal when the faults end.",
        "anyOf": [
            { "enum": ["drawn", "all"] },
            { "type": "array", "items": { "type": "string", "pattern": "^n[1-9][0-9]*$" } }
        ]
    };
}

impl JsonSchema for Target {
    fn schema_name() -> Cow<'static, str> {
        "Target".into()
    }
    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let words = Target::words();
        let mut any: Vec<Value> = words.map(|(word, about)| json!({ "const": word, "description": about })).collect();
        any.push(json!({ "type": "string", "pattern": "^n[1-9][0-9]*$", "description": "This node." }));
        any.push(json!({ "type": "string", "pattern": "^leader of g[0-9]+$", "description": "A group's leader." }));
        json_schema!({ "description": "The nodes that a fault affects.", "anyOf": any })
    }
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

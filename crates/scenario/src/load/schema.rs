//! The JSON Schema (draft 2020-12) of scenarios. It is generated from the types that read them, and lists the names
//! that each protocol knows. Editors use it to complete and explain keys and names.

use crate::file::expect::Expect;
use crate::file::scenario_file::{ScenarioFile, Seed, SeedRange};
use crate::protocol::plan::plans;
use crate::protocol::short_names::SHORT_NAMES;
use serde_json::{Value, json};
use splitbrain_core::node::schema_of;
use splitbrain_core::schemas;
use splitbrain_core::text::names::any_case;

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
    if let Some(latencies) = schema["$defs"]["Delay"]["oneOf"].as_array_mut() {
        latencies.push(json!({ "$ref": "#/$defs/Interval" }));
    }
    let mut rules = Vec::new();
    for protocol in protocols {
        let name = protocol.name;
        let mut then = words(protocol);
        if let Some(mut config) = protocol.config.clone() {
            crate::load::resolve::programs::add_to_schema(&mut config);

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
    let with_more = format!("^({})[ {{]", facts.iter().map(|fact| any_case(fact)).collect::<Vec<_>>().join("|"));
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

/// Makes a schema accept names as the readers do: with letters of any case, and the short names of protocols. Editors
/// still complete only the usual spelling.
pub fn accept_any_case(schema: &mut Value) {
    let keys = match schema {
        Value::Object(keys) => keys,
        Value::Array(items) => return items.iter_mut().for_each(accept_any_case),
        _ => return,
    };
    keys.values_mut().for_each(accept_any_case);

    for key in ["enum", "const"] {
        let names: Vec<&str> = match keys.get(key) {
            Some(Value::Array(names)) => names.iter().filter_map(Value::as_str).collect(),
            Some(Value::String(name)) => vec![name],
            _ => continue,
        };
        let short = SHORT_NAMES.iter().filter(|(_, long)| names.contains(long)).map(|(short, _)| short);
        let patterns: Vec<String> = names.iter().chain(short).map(|name| any_case(name)).collect();
        if !patterns.is_empty() {
            let others = json!({ "type": "string", "pattern": format!("^({})$", patterns.join("|")) });
            let usual = json!({ key: keys.remove(key) });
            keys.insert("anyOf".to_owned(), json!([usual, others]));
        }
    }

    // The only key of a variant, such as `crash`, is a name too.
    for variant in keys.get_mut("oneOf").and_then(Value::as_array_mut).into_iter().flatten() {
        let Some(name) = variant["required"][0].as_str().map(str::to_owned) else { continue };
        if variant["properties"].as_object().is_some_and(|properties| properties.len() == 1) {
            variant["patternProperties"] = json!({ format!("^{}$", any_case(&name)): variant["properties"][&name] });
            (variant["minProperties"], variant["maxProperties"], variant["required"]) = (json!(1), json!(1), json!([]));
        }
    }
}

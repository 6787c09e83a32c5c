//! Finds an example for the value of a key.

use super::forms;
use serde_json::{Value, json};
use splitbrain_report::files::scenario::inline;

/// Returns a short value from the built-in files, or else the default, or else any value that the schema allows.
pub(super) fn of(schema: &Value, written: &[&Value], definitions: &Value) -> String {
    let mut texts: Vec<String> =
        written.iter().filter(|value| says_something(value)).map(|value| inline(value)).collect();
    texts.sort_by_key(String::len);
    // The very shortest is often a special case, such as `0s`.
    let typical = texts.get(texts.len() / 4).filter(|text| text.len() <= LENGTH_MAX).or(texts.first());
    typical.cloned().unwrap_or_else(|| inline(&made_up(schema, definitions)))
}

const LENGTH_MAX: usize = 100;

/// Examples for keys whose type says too little, by the end of their path.
pub(super) fn by_path(path: &[&str]) -> Option<&'static str> {
    Some(match path {
        ["$schema"] => r#""splitbrain.schema.json""#,
        ["schedule"] => r#"["fire n1 election", "crash n2"]"#,
        ["written_by"] => r#"{ "version": "0.1.0" }"#,
        ["written_by", "version"] => r#""0.1.0""#,
        ["written_by", "command"] => r#""splitbrain hunt raft""#,
        ["swarm"] => r#"{ "nodes": [3, 5] }"#,
        ["scenario"] => r#"{ "protocol": "raft", "nodes": 3 }"#,
        [.., "script"] => r#"["1500ms c1 n2 put k1 5"]"#,
        [.., "draws", "timer"] => r#"{ "node": "n1", "timer": "Election", "number": 2, "lasts": "150ms" }"#,
        [.., "failpoint"] => r#"{ "call": "rename", "side": "after", "does": "crash", "for": "1s" }"#,
        [.., "failpoint", "place"] => r#""p242f4df9""#,
        [.., "failpoint", "function"] => r#""SaveSnap""#,
        [.., "failpoint", "line"] => r#""saved snapshot""#,
        [.., "host", "splitbrain"] => r#""/usr/local/bin/splitbrain""#,
        [.., "host", "variables"] => r#"{ "TZ": "UTC", "LANG": null }"#,
        [.., "host", "user" | "group"] => "1000",
        [.., "host", "open_files"] => "1024",
        [.., "host", "stack"] => "8388608",
        [.., "boot_seed"] => "1",
        [.., "driver_timeout"] => r#""2s""#,
        [.., "safe_files"] => r#"["state"]"#,
        [.., "mounts"] => r#"{ "/etc/server": "./conf" }"#,
        [.., "plant"] => r#"{ "at": "1s", "bugs": ["vote-not-persisted"] }"#,
        [.., "plant", "bugs"] => r#"["vote-not-persisted"]"#,
        ["faults", "request"] => r#"{ "at": "1s", "target": "n1", "op": "get k1" }"#,
        ["faults", "join"] => r#"{ "at": "2s", "target": "n6" }"#,
        ["faults", "heal"] => r#"{ "at": "2s", "target": "n1" }"#,
        ["workload", "zones"] => r#"["east", "west"]"#,
        ["network", "rtt"] => r#"{ "east": { "west": "70ms" } }"#,
        [.., "percentiles"] => r#"{ "p50": "2ms", "p99": "8ms" }"#,
        [.., "histogram"] => concat!(
            r#""sync_seconds_bucket{le=\"0.002\"} 90\n"#,
            r#"sync_seconds_bucket{le=\"0.008\"} 100\n"#,
            r#"sync_seconds_bucket{le=\"+Inf\"} 100""#,
        ),
        ["failures"] => r#"{ "nodes": { "mtbf": "30d", "mttr": "4h" } }"#,
        ["failures", _] => r#"{ "mtbf": "30d", "mttr": "4h" }"#,
        ["failures", .., "only"] => r#"["n1", "n2"]"#,
        [.., "timer"] => r#""Election""#,
        [.., "bin"] => r#""./node.py""#,
        [.., "args"] => r#"["--verbose"]"#,
        [.., "isolation"] => r#""serializable""#,
        [.., "consistency_models"] => r#"["serializable"]"#,
        ["config", "command"] => r#""./node --verbose""#,
        [.., "names"] => r#"["n0", "n1", "n2"]"#,
        [.., "env" | "environment"] => r#"{ "LOG_LEVEL": "debug" }"#,
        [.., "setup"] => r#""initdb -D pg""#,
        [.., "cluster_setup"] => r#""psql -h n1 -f ./tables.sql""#,
        ["config", .., "restart"] => r#"{ "command": "./server --rejoin" }"#,
        [.., "restart", "command"] => r#""./server --rejoin""#,
        [.., "files", "from"] => r#""server.conf""#,
        [.., "changes", "split"] => r#""s3""#,
        _ => return None,
    })
}

fn says_something(value: &Value) -> bool {
    ![Value::Null, json!([]), json!({}), json!("")].contains(value)
}

fn made_up(schema: &Value, definitions: &Value) -> Value {
    if says_something(&schema["default"]) && !schema["default"].is_object() {
        return schema["default"].clone();
    }

    let Some(form) = forms(schema, definitions).first().copied() else { return Value::Null };
    if let Some(value) = form.get("const").or(form["enum"].get(0)) {
        return value.clone();
    }

    match form["type"].as_str().or(form["type"][0].as_str()) {
        Some("object") => made_up_object(form, definitions),
        Some("array") => {
            vec![made_up(&form["items"], definitions); form["minItems"].as_u64().unwrap_or(1) as usize].into()
        }
        Some("boolean") => json!(true),
        Some("integer") => json!(2),
        Some("number") => json!(0.5),
        _ => json!(text_for(schema, definitions)),
    }
}

fn made_up_object(form: &Value, definitions: &Value) -> Value {
    let Some(keys) = form["properties"].as_object() else {
        let entry = form.get("additionalProperties").filter(|entry| entry.is_object());
        return entry.map_or(json!({}), |entry| json!({ "n1": made_up(entry, definitions) }));
    };
    let is_shown = |name: &String| match form["required"].as_array() {
        Some(required) => required.contains(&json!(name)),
        None => keys.keys().find(|key| *key != "bugs") == Some(name),
    };
    let shown = keys.iter().filter(|(name, _)| is_shown(name));
    let mut object: Value = shown.map(|(name, key)| (name.clone(), made_up(key, definitions))).collect();

    // A fault needs one of its triggers, although the schema requires none.
    if keys.contains_key("whenever") {
        object["at"] = json!("2s");
    }
    object
}

/// Returns the text that the description of a type or a key quotes.
fn text_for<'v>(schema: &'v Value, definitions: &'v Value) -> &'v str {
    let reference = schema["$ref"].as_str().or(schema["anyOf"][0]["$ref"].as_str());
    let definition = reference.and_then(|reference| definitions.get(reference.rsplit('/').next()?));
    let descriptions = definition.into_iter().chain([schema]).filter_map(|one| one["description"].as_str());
    descriptions.filter_map(quoted_example).next().unwrap_or("text")
}

/// Returns the first value after `: ` or `such as`. Of a list, this is its first item.
fn quoted_example(description: &str) -> Option<&str> {
    let (_, rest) = description.split_once(": `").or_else(|| description.split_once("such as `"))?;
    let quoted = rest.split('`').next()?;
    Some(quoted.split('"').nth(1).unwrap_or(quoted))
}

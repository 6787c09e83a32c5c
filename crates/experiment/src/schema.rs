//! The JSON Schema of experiments, generated from the types that read them.

use crate::ExperimentFile;
use serde_json::{Value, json};
use splitbrain_core::node::schema_of;

/// Returns the schema of experiments. `scenarios` is the schema of scenarios, which it includes.
pub fn schema(mut scenarios: Value) -> Value {
    let mut schema = schema_of::<ExperimentFile>();
    schema["title"] = json!("A splitbrain experiment");
    if let Some(Value::Object(parts)) = scenarios.as_object_mut().and_then(|schema| schema.remove("$defs")) {
        for (name, part) in parts {
            schema["$defs"][name] = part;
        }
    }
    if let Some(keys) = scenarios.as_object_mut() {
        keys.remove("$schema");
    }
    schema["$defs"]["Scenario"] = scenarios;
    schema["properties"]["scenario"] = json!({ "$ref": "#/$defs/Scenario" });
    add_short_forms(&mut schema);
    schema
}

/// Adds the forms that the readers accept besides those of the types.
fn add_short_forms(schema: &mut Value) {
    for place in ["/properties/metric", "/$defs/Plot/properties/metric"] {
        if let Some(Value::Object(metric)) = schema.pointer_mut(place) {
            let long = metric.remove("$ref");
            metric.insert("anyOf".to_owned(), json!([{ "$ref": long }, { "type": "string" }]));
        }
    }
    if let Some(Value::Array(kinds)) = schema.pointer_mut("/$defs/ChartKind/oneOf") {
        kinds.push(
            json!({ "description": "Another name for `cumulative`.", "type": "string", "const": "distribution" }),
        );
    }
    schema["$defs"]["Axis"]["properties"]["values"]["type"] = json!(["array", "string"]);
    schema["properties"]["title"] =
        json!({ "description": "Another name for `question`, such as `Availability under loss`.", "type": "string" });
}

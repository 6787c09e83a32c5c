//! Creates an experiment from a scenario, for `chart --vary` and `new --experiment`.

use crate::output::Failure;
use crate::vary::axis;
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;

/// Returns the text of an experiment file. `vary` is `path=values`, and `measure` is a metric or its name.
pub(crate) fn text(mut scenario: Value, source: &str, vary: &str, measure: &str) -> Result<String, Failure> {
    let (path, texts) = axis(vary)?;
    let parsed = |text: &String| serde_json::from_str(text).unwrap_or_else(|_| json!(text));
    let values: Vec<Value> = texts.iter().map(parsed).collect();
    let (x, chart) = if values.iter().all(Value::is_number) {
        (json!({ "name": path, "path": path, "values": values }), "line")
    } else if texts.iter().all(|text| text.parse::<Nanos>().is_ok()) {
        (json!({ "name": path, "unit": "ms", "path": path, "values": values }), "line")
    } else {
        let point = |at: usize| json!({ "at": at, "label": texts[at], "set": { path: values[at] } });
        (json!({ "name": path, "points": (0..values.len()).map(point).collect::<Vec<_>>() }), "bars")
    };
    let percentile = measure.strip_prefix("latency-p").and_then(|digits| digits.parse::<u64>().ok());
    let (name, metric) = match (percentile, serde_json::from_str(measure)) {
        (Some(percentile), _) => ("latency".to_owned(), json!({ "latency": { "percentile": percentile } })),
        _ if measure == "latency" => ("latency".to_owned(), json!({ "latency": { "percentile": 50 } })),
        (None, Ok(Value::Object(metric))) => (metric.keys().next().cloned().unwrap_or_default(), json!(metric)),
        (None, _) => (measure.to_owned(), json!({ measure: {} })),
    };
    if let Some(keys) = scenario.as_object_mut() {
        keys.retain(|key, _| !["$schema", "seed", "seeds"].contains(&key.as_str()));
    }
    let series = if path == "protocol" { json!(name) } else { scenario["protocol"].clone() };
    let keys = [
        ("question", json!(format!("How does {path} affect {name}?"))),
        ("about", scenario["about"].clone()),
        ("source", json!(source)),
        ("series", json!([{ "name": series }])),
        ("x", x),
        ("seeds", json!("0..30")),
        ("metric", metric),
        ("chart", json!(chart)),
    ];
    let head = keys.map(|(key, value)| format!("  \"{key}\": {value},\n")).concat();
    let lines = scenario.as_object().into_iter().flatten().map(|(key, value)| format!("    \"{key}\": {value}"));
    Ok(format!("{{\n{head}  \"scenario\": {{\n{}\n  }}\n}}\n", lines.collect::<Vec<_>>().join(",\n")))
}

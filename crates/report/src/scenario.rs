//! Writes scenarios in the style of those in `scenarios/`: keys in their usual order, and one line for each.

use serde_json::Value;
use splitbrain_core::compact::CompactSort;
use splitbrain_scenario::ScenarioFile;

/// Formats a scenario as JSON.
pub fn text(scenario: &Value) -> String {
    let Value::Object(keys) = scenario else { return format!("{scenario}\n") };
    let mut keys: Vec<(&String, &Value)> = keys.iter().collect();
    keys.compact_sort_by_key(|(key, _)| ScenarioFile::KEYS.iter().position(|known| known == key).unwrap_or(usize::MAX));
    let lines: Vec<String> = keys.iter().map(|(key, value)| format!("  \"{key}\": {}", section(value))).collect();
    format!("{{\n{}\n}}\n", lines.join(",\n"))
}

/// Formats the value of a key. Steps of a schedule and faults have a line each.
fn section(value: &Value) -> String {
    match value {
        Value::Array(parts) if !parts.is_empty() => {
            let lines: Vec<String> = parts.iter().map(|part| format!("    {}", inline(part))).collect();
            format!("[\n{}\n  ]", lines.join(",\n"))
        }
        other => inline(other),
    }
}

/// Formats a value on one line.
#[doc(hidden)]
pub fn inline(value: &Value) -> String {
    match value {
        Value::Object(keys) if !keys.is_empty() => {
            let parts = keys.iter().map(|(key, value)| format!("{}: {}", Value::from(key.as_str()), inline(value)));
            format!("{{ {} }}", parts.collect::<Vec<_>>().join(", "))
        }
        Value::Array(parts) => format!("[{}]", parts.iter().map(inline).collect::<Vec<_>>().join(", ")),
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    #[test]
    fn keys_have_their_usual_order() {
        let scenario =
            json!({ "schedule": ["fire n1 election"], "nodes": 3, "about": "a \"b\"", "config": { "x": [1] } });
        let text = super::text(&scenario);
        assert_eq!(
            text,
            "{\n  \"about\": \"a \\\"b\\\"\",\n  \"nodes\": 3,\n  \"config\": { \"x\": [1] },\n  \"schedule\": [\n    \
             \"fire n1 election\"\n  ]\n}\n"
        );
        assert_eq!(serde_json::from_str::<serde_json::Value>(&text).unwrap(), scenario);
    }
}

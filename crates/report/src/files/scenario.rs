//! Writes scenarios in the style of those in `scenarios/`: keys in their usual order, and one line for each.

use serde_json::{Value, json};
use splitbrain_scenario::{Scenario, ScenarioFile};

/// Formats a scenario as JSON.
pub fn text(scenario: &Value) -> String {
    let Value::Object(keys) = scenario else { return format!("{scenario}\n") };
    let mut keys: Vec<(&String, &Value)> = keys.iter().collect();
    keys.sort_by_key(|(key, _)| ScenarioFile::KEYS.iter().position(|known| known == key).unwrap_or(usize::MAX));
    let lines: Vec<String> = keys.iter().map(|(key, value)| format!("  \"{key}\": {}", section(value))).collect();
    format!("{{\n{}\n}}\n", lines.join(",\n"))
}

/// Formats a scenario as YAML, with its faults as sentences. Returns `None` unless that means the same.
pub fn yaml(scenario: &Value) -> Option<String> {
    let read = |text: &str| Scenario::parse(text, "the new scenario", &[]).ok().map(|scenario| scenario.file);
    let file = read(&scenario.to_string())?;
    let mut keys = Vec::from_iter(scenario.as_object()?.iter().filter(|(_, value)| **value != json!({})));
    keys.sort_by_key(|(key, _)| ScenarioFile::KEYS.iter().position(|known| known == key).unwrap_or(usize::MAX));

    let items = |key: &str, all: Vec<String>| {
        format!("{key}:{}", String::from_iter(all.iter().map(|it| format!("\n  - {it}"))))
    };
    let line = |(key, value): (&String, &Value)| match (key.as_str(), value) {
        ("$schema", Value::String(path)) => format!("# yaml-language-server: $schema={path}"),
        ("faults", Value::Array(all)) if !all.is_empty() => {
            items(key, file.faults.iter().map(|it| it.sentence()).collect())
        }
        ("schedule", Value::Array(all)) if !all.is_empty() => items(key, all.iter().map(flow).collect()),
        ("run", Value::Object(run)) if run.len() == 1 && run.contains_key("for") => {
            format!("duration: {}", flow(&run["for"]))
        }
        ("about", Value::String(text)) if is_plain(&text.replace([' ', ',', ';'], "-")) => format!("about: {text}"),
        _ => format!("{key}: {}", flow(value)),
    };
    let text = String::from_iter(keys.into_iter().map(|key| line(key) + "\n"));
    let without_schema = |file: ScenarioFile| {
        Some(file.to_json().ok()?.as_object()?.clone()).map(|mut keys| (keys.remove("$schema"), keys).1)
    };
    (without_schema(read(&text)?) == without_schema(file)).then_some(text)
}

/// Formats a value on one line of YAML.
pub fn flow(value: &Value) -> String {
    let all = |values: &[Value]| Vec::from_iter(values.iter().map(flow));
    match value {
        Value::String(text) if is_plain(text) => text.clone(),
        Value::Array(values) => format!("[{}]", all(values).join(", ")),
        Value::Object(keys) => match keys.get("uniform").filter(|_| keys.len() == 1) {
            Some(Value::Array(ends)) => all(ends).join(".."),
            _ if keys.is_empty() => "{}".to_owned(),
            _ => {
                let entries =
                    keys.iter().map(|(key, value)| format!("{}: {}", flow(&key.as_str().into()), flow(value)));
                format!("{{ {} }}", Vec::from_iter(entries).join(", "))
            }
        },
        other => other.to_string(),
    }
}

/// Returns whether YAML reads a text without quotes as that text.
fn is_plain(text: &str) -> bool {
    let is_other_type =
        text.parse::<f64>().is_ok() || ["true", "false", "null"].contains(&text.to_lowercase().as_str());
    let is_word = text.chars().all(|letter| letter.is_ascii_alphanumeric() || "-_.%/".contains(letter));
    text.starts_with(|first: char| first.is_ascii_alphanumeric()) && is_word && !is_other_type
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

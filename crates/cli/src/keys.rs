//! Explains the keys of scenarios and experiments, from the descriptions in their JSON Schema.

use crate::article::Article;
use serde_json::{Map, Value};

/// How deep the keys of a section are explained.
const DEPTH: usize = 3;

/// Returns an article for each key of a scenario, of each protocol's configuration and of an experiment, and for each
/// metric and law. `experiments` is the schema of experiments, which contains that of scenarios.
pub(crate) fn articles(experiments: &Value) -> Vec<Article> {
    let definitions = &experiments["$defs"];
    let scenario = &definitions["Scenario"];
    let mut articles = Vec::new();
    below(scenario, definitions, ("a scenario", ""), DEPTH, &mut articles);
    for protocol in scenario["allOf"].as_array().into_iter().flatten() {
        let name = protocol["if"]["properties"]["protocol"]["const"].as_str().unwrap_or_default();
        let config = &protocol["then"]["properties"]["config"];
        below(config, definitions, (&format!("a scenario of {name}"), "config."), 1, &mut articles);
    }
    articles.extend(of_faults(definitions));
    below(experiments, definitions, ("an experiment", ""), 2, &mut articles);
    for (definition, what) in [("Metric", "a metric for charts"), ("Law", "a law for charts")] {
        articles.extend(variants(&definitions[definition], what));
    }
    articles
}

/// Returns an article for each key of each fault. Most faults have the same keys, so the names are paths: `crash.disk`.
fn of_faults(definitions: &Value) -> Vec<Article> {
    let mut articles = Vec::new();
    for variant in definitions["Fault"]["oneOf"].as_array().into_iter().flatten() {
        for (fault, reference) in variant["properties"].as_object().into_iter().flatten() {
            let keys = section(reference, definitions).and_then(|section| section["properties"].as_object());
            for (key, value) in keys.into_iter().flatten() {
                let (name, what) = (format!("{fault}.{key}"), format!("a key of the fault {fault}"));
                articles.push(Article { name, what, lines: lines(value) });
            }
        }
    }
    articles
}

/// Returns the definition that a value refers to.
fn section<'d>(value: &Value, definitions: &'d Value) -> Option<&'d Value> {
    definitions.get(value["$ref"].as_str()?.strip_prefix("#/$defs/")?)
}

/// Adds an article for each key of an object, and for the keys of its sections.
fn below(object: &Value, definitions: &Value, (of, path): (&str, &str), depth: usize, articles: &mut Vec<Article>) {
    for (key, value) in object["properties"].as_object().into_iter().flatten() {
        // Faults have articles of their own, and so have scenarios.
        if ["$schema", "faults", "scenario"].contains(&key.as_str()) {
            continue;
        }
        let path = format!("{path}{key}");
        articles.push(Article { name: key.clone(), what: format!("a key of {of}: `{path}`"), lines: lines(value) });
        if let Some(section) = section(value, definitions).filter(|_| depth > 1) {
            below(section, definitions, (of, &format!("{path}.")), depth - 1, articles);
        }
    }
}

/// Returns the description of a key, and its default if that is a single value.
fn lines(value: &Value) -> Vec<String> {
    let mut lines = vec![description(value)];
    match &value["default"] {
        Value::Null | Value::Object(_) | Value::Array(_) => {}
        Value::String(text) => lines.push(format!("default: {text}")),
        default => lines.push(format!("default: {default}")),
    }
    lines
}

fn description(value: &Value) -> String {
    value["description"].as_str().unwrap_or_default().replace('\n', " ")
}

/// Returns an article for each variant of an enum.
fn variants(definition: &Value, what: &str) -> Vec<Article> {
    let all = ["oneOf", "anyOf"].into_iter().filter_map(|key| definition[key].as_array()).flatten();
    let named = all.filter_map(|variant| Some((variant["properties"].as_object()?, variant)));
    let article = |(keys, variant): (&Map<String, Value>, &Value)| {
        let name = keys.keys().next()?.clone();
        Some(Article { name, what: what.to_owned(), lines: vec![description(variant)] })
    };
    named.filter_map(article).collect()
}

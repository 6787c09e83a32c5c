//! Compares `docs/reference.md` with the protocols, families and keys that it describes. With `SNAPSHOTS=overwrite`,
//! the test writes the page anew.

use crate::splitbrain;
use serde_json::Value;
use snapbox::{Data, assert_data_eq};
use splitbrain::registry::{Entry, built_in};
use splitbrain::spec::family::Invariant;
use splitbrain_engine::observe::checks::GENERIC;
use splitbrain_engine::observe::liveness::LIVENESS;
use splitbrain_experiment::general_metrics;
use splitbrain_registry::scenario_schema;
use splitbrain_scenario::plans;
use std::fmt::Write;
use std::path::Path;

const HEAD: &str = "# Reference\n\n<!-- Generated: see tests/cli/reference.rs. -->\n\n\
    This page lists the keys of scenarios, the options of protocols, all plans, and the metrics, checks and facts\n\
    of each family. `splitbrain explain` prints the same descriptions.\n";

/// Escapes a text for a cell of a table.
fn cell(text: &str) -> String {
    text.trim().replace('\n', " ").replace('|', "\\|")
}

/// Adds a row for each key of an object, and for the keys of its sections.
fn keys(object: &Value, definitions: &Value, path: &str, text: &mut String) {
    for (key, value) in object["properties"].as_object().into_iter().flatten() {
        if key == "$schema" {
            continue;
        }
        let path = format!("{path}{key}");
        let default = match &value["default"] {
            Value::Null | Value::Object(_) => String::new(),
            Value::Array(items) if items.is_empty() => String::new(),
            Value::String(text) => format!("`{text}`"),
            default => format!("`{default}`"),
        };
        let about = cell(value["description"].as_str().unwrap_or_default());
        writeln!(text, "| `{path}` | {about} | {default} |").unwrap();
        let section = value["$ref"].as_str().and_then(|name| definitions.get(name.strip_prefix("#/$defs/")?));
        if let Some(section) = section {
            keys(section, definitions, &format!("{path}."), text);
        }
    }
}

fn checks(checks: &mut dyn Iterator<Item = &'static Invariant>, text: &mut String) {
    text.push_str("\n| check | what must hold | source |\n|---|---|---|\n");
    for Invariant { name, meaning, source } in checks {
        writeln!(text, "| `{name}` | {} | {} |", cell(meaning), cell(source)).unwrap();
    }
}

/// Adds a table of metrics, each with its name, its definition and its arguments.
fn metrics(rows: Vec<(&str, &str, String)>, text: &mut String) {
    if !rows.is_empty() {
        text.push_str("\n| metric | definition | arguments |\n|---|---|---|\n");
    }
    for (name, about, arguments) in rows {
        writeln!(text, "| `{name}` | {} | {arguments} |", cell(about)).unwrap();
    }
}

fn family(entry: &Entry, protocols: &[&str], text: &mut String) {
    let family = &entry.family;
    let operations = family.operations.join("`, `");
    writeln!(text, "\n## The family `{}`\n\n| problem | protocols | operations |\n|---|---|---|", family.name).unwrap();
    writeln!(text, "| {} | `{}` | `{operations}` |", cell(family.about), protocols.join("`, `")).unwrap();
    checks(&mut family.checks(), text);
    metrics(family.measures.iter().map(|one| (one.name, one.about, one.times.join(", "))).collect(), text);
    text.push_str("\n| fact | fields | when a node emits it |\n|---|---|---|\n");
    for fact in family.facts {
        writeln!(text, "| `{}` | `{}` | {} |", fact.name, fact.fields.join("`, `"), cell(fact.about)).unwrap();
    }
}

fn reference() -> String {
    let entries = built_in();
    let schema = scenario_schema(&entries);
    let mut text = HEAD.to_owned();
    text.push_str("\n## Keys of scenarios\n\n| key | meaning | default |\n|---|---|---|\n");
    keys(&schema, &schema["$defs"], "", &mut text);
    text.push_str("\n## Options of protocols\n\nThese are the keys of `config`.\n");
    for (entry, rule) in entries.iter().zip(schema["allOf"].as_array().unwrap()) {
        let mut rows = String::new();
        keys(&rule["then"]["properties"]["config"], &schema["$defs"], "", &mut rows);
        assert!(!rows.is_empty(), "{}", entry.name);
        writeln!(text, "\n| option of `{}` | meaning | default |\n|---|---|---|\n{}", entry.name, rows.trim_end())
            .unwrap();
    }
    text.push_str("\n## Plans\n\n| plan | faults | source |\n|---|---|---|\n");
    for plan in plans() {
        writeln!(text, "| `{}` | {} | {} |", plan.name, cell(&plan.about), cell(&plan.source)).unwrap();
    }
    text.push_str("\n## Metrics of every family\n\n[Charts](charts.md#metrics) defines the window and outages.\n");
    let general = general_metrics();
    metrics(
        general.iter().map(|one| (one.name.as_str(), one.about.as_str(), one.arguments.join(", "))).collect(),
        &mut text,
    );
    text.push_str("\n## Checks of every family\n");
    checks(&mut GENERIC.iter().chain(LIVENESS), &mut text);
    let mut seen: Vec<&str> = Vec::new();
    for entry in &entries {
        if !seen.contains(&entry.family.name) {
            seen.push(entry.family.name);
            let same = entries.iter().filter(|other| other.family.name == entry.family.name);
            family(entry, &same.map(|other| other.name).collect::<Vec<_>>(), &mut text);
        }
    }
    text
}

#[test]
fn the_reference_describes_what_there_is() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/reference.md");
    assert_data_eq!(reference(), Data::read_from(&path, None).raw());
}

/// Every fact of a built-in family has a sentence of its own, which says when a node emits it.
#[test]
fn every_fact_is_explained() {
    let listed = splitbrain(&["list", "facts", "--json"]).json();
    let listed = listed["facts"].as_array().unwrap();
    for entry in built_in() {
        let of_family: Vec<&Value> = listed.iter().filter(|one| one["family"] == entry.family.name).collect();
        for fact in entry.family.facts {
            assert!(fact.about.trim().len() > 20 && fact.about.ends_with('.'), "{}", fact.name);
            let same = of_family.iter().filter(|one| one["about"] == fact.about.trim());
            assert_eq!(same.map(|one| &one["name"]).collect::<Vec<_>>(), [fact.name], "{}", fact.about);
        }
    }
}

/// Several families have each of these facts, with other sentences and fields.
#[test]
fn explain_describes_the_fact_that_a_protocol_emits() {
    for (protocol, name, words) in [
        ("raft", "Elected", "has become the leader of the term"),
        ("sharded-log", "Elected", "has become the leader of a group"),
        ("model-store", "Stored", "copy of an object has changed"),
        ("hash-table", "Stored", "has durably stored a copy of a key"),
    ] {
        let entries = built_in();
        let family = entries.iter().find(|entry| entry.name == protocol).unwrap().family.name;
        let articles = splitbrain(&["explain", name, "--json"]).json();
        let what = format!("a fact of the family {family}");
        let lines = &articles.as_array().unwrap().iter().find(|article| article["what"] == what).unwrap()["lines"];
        assert!(lines[0].as_str().unwrap().contains(words), "{protocol}: {lines}");

        let trace = splitbrain(&["trace", protocol, "--set", "run.for=1s", "--facts", "--about", name]).out;
        let emitted = trace.lines().find_map(|line| line.split_once(&format!("fact {name} {{")));
        let fields = emitted.expect(protocol).1.split(' ').filter_map(|word| word.strip_suffix(':'));
        assert_eq!(lines[1], format!("fields: {}", fields.collect::<Vec<_>>().join(", ")), "{protocol}");
    }
}

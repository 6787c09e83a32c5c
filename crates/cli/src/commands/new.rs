//! `new`: writes a scenario to start from, or copies a built-in file.

mod clean_source;
mod copied_protocol;
mod project;
mod rust_crate;
mod script;

use crate::args::NewArgs;
use crate::shared::advice::advice;
use crate::shared::catalog::{Catalog, SERVERS};
use crate::shared::output::{Failure, print, print_data};
use crate::shared::read::{self, Kind};
use crate::shared::write::write_new;
use serde_json::{Value, json};
use splitbrain_core::text::escape::joined;
use splitbrain_core::text::names::{nearest, unknown};
use splitbrain_engine::observe::summary::Summary;
use splitbrain_experiment::{ChartKind, Metric, Question};
use splitbrain_registry::{Entry, Source, scenario_schema};
use splitbrain_report::text::run::{permission, program, quoted_path};
use splitbrain_scenario::{Prepared, RunOptions, Scenario, ScenarioError, apply_override};
use std::path::Path;

pub(crate) fn run(catalog: &Catalog, sources: &[&Source], args: &NewArgs) -> Result<u8, Failure> {
    if let Some(folder) = &args.crate_folder {
        let new = rust_crate::NewCrate::at(folder, args.source.as_deref())?;
        return match &args.from {
            Some(protocol) => copied_protocol::write(&new, protocol, sources, catalog),
            None => new.write_actor(),
        };
    }

    if let Some(file) = &args.script {
        return script::write(catalog, file, args.from.as_deref());
    }

    let entries = catalog.entries;
    let usual = entries.iter().find(|entry| entry.name == "raft").or(entries.first());
    let name = args.protocol.as_deref().or(usual.map(|entry| entry.name)).unwrap_or("raft");
    let Some(entry) = splitbrain_registry::named(entries, name) else { return copy(catalog, name, args) };
    let name = entry.name;
    if entry.read_script.is_some() {
        return Err(Failure::Bad(format!("a script needs a file: use `{} new --script saga.js`", program())));
    }
    if entry.kind().needs_programs && !args.experiment && catalog.file(&Path::new(SERVERS).join(name)).is_some() {
        return copy(catalog, &format!("{SERVERS}/{name}"), args);
    }

    if !args.experiment {
        return write(entries, &changed(catalog, scenario(entry), args)?, args.out.as_deref());
    }
    let question = Question {
        scenarios: vec![(
            name.to_owned(),
            Scenario::parse_with_recovery(&changed(catalog, text(entry, ""), args)?, name, &[])?,
        )],
        varied: crate::shared::vary::varied(&["loss=0:0.5:0.1".to_owned()])?,
        metrics: vec![Metric::Latency { percentile: 90 }],
        chart: Some(ChartKind::Line),
        ..Question::default()
    };

    // These keys have defaults, but they show what one can set.
    let mut file = question.to_file().map_err(Failure::Internal)?;
    "How does the loss between nodes affect the latency?".clone_into(&mut file.question);
    "A lost message must be sent again.".clone_into(&mut file.about);
    file.source = format!("{} new {name} --experiment", program());
    file.x.iter_mut().for_each(|axis| "loss between nodes".clone_into(&mut axis.name));
    write_as(Kind::Experiment, &format!("{:#}\n", json!(file)), args.out.as_deref())
}

/// Copies a scenario, an experiment or a claim.
fn copy(catalog: &Catalog, name: &str, args: &NewArgs) -> Result<u8, Failure> {
    if catalog.projects().contains(&name) && !args.experiment && catalog.file(Path::new(name)).is_none() {
        return project::write(catalog, name, args.out.as_deref(), &|text| changed(catalog, text.into(), args));
    }
    let path = catalog.file(Path::new(name)).ok_or_else(|| unknown_name(catalog, name))?;
    let wrong = |why: &str| Failure::Bad(format!("{}: {why}", path.display()));

    let text = read::content(catalog, &path).map_err(|why| wrong(&why))?;
    // The shell creates an empty file for `new cap > cap.json`, which then hides the built-in one.
    if text.is_empty() {
        return Err(wrong("the file is empty: remove it, and use --out instead of `>`"));
    }
    splitbrain_scenario::json_of::<Value>(&text)
        .map_err(|error| wrong(&format!("the file is not valid JSON: {error}")))?;

    let kind = Kind::of(catalog, &path);
    if args.experiment && kind != Kind::Experiment {
        return Err(wrong("this is not an experiment: omit --experiment, or name a protocol"));
    }
    if kind != Kind::Scenario && !args.settings.overrides().is_empty() {
        return Err(wrong("--set, --plan and --bug change only scenarios: copy the file, and edit it"));
    }
    write_as(kind, &changed(catalog, text, args)?, args.out.as_deref())
}

/// Applies `--set`, `--plan` and `--bug` to the text of a scenario, and checks the result.
fn changed(catalog: &Catalog, text: String, args: &NewArgs) -> Result<String, Failure> {
    let overrides = args.settings.overrides();
    if overrides.is_empty() {
        return Ok(text);
    }
    let scenario = Scenario::parse_with_recovery(&text, "the new scenario", &overrides).map_err(Failure::Scenario)?;
    let entry = splitbrain_registry::find(catalog.entries, &scenario).map_err(Failure::Scenario)?;
    // An external program need not be installed yet.
    if !entry.kind().needs_programs || scenario.file.config.contains_key("bugs") {
        entry.load(scenario).map_err(Failure::Scenario)?;
    }

    let mut value = splitbrain_scenario::json_of::<Value>(&text).map_err(|why| Failure::Internal(why.to_string()))?;
    for change in &overrides {
        apply_override(&mut value, change).map_err(|problem| Failure::Bad(problem.message))?;
    }
    Ok(splitbrain_report::files::scenario::text(&value))
}

fn unknown_name(catalog: &Catalog, name: &str) -> Failure {
    let protocols: Vec<&str> = catalog.entries.iter().map(|entry| entry.name).collect();
    let advice = advice(catalog, Path::new(name));
    Failure::Bad(match nearest(name, &protocols) {
        _ if name.contains('/') => format!("unknown file `{name}`{advice}"),
        Some(_) => unknown("protocol", name, &protocols),
        None => unknown("protocol", name, &protocols) + &advice,
    })
}

/// Prints a text, or writes it to a new file and prints the command that runs it.
fn write_as(kind: Kind, text: &str, out: Option<&Path>) -> Result<u8, Failure> {
    let Some(path) = out else {
        print_data(text)?;
        return Ok(0);
    };
    write_new(path, &if kind == Kind::Scenario { in_format_of(path, text) } else { text.to_owned() })?;
    print(&joined([format!("written to {}", path.display()), String::new(), kind.command(path)]))?;
    Ok(0)
}

/// Prints a scenario, or writes it to a new file with the schema next to it.
pub(crate) fn write(entries: &[Entry], text: &str, out: Option<&Path>) -> Result<u8, Failure> {
    let Some(path) = out else {
        print_data(text)?;
        return Ok(0);
    };
    let Some(name) = path.to_str() else {
        return Err(Failure::Bad(format!("{}: the name of the file must be UTF-8", path.display())));
    };
    write_new(path, &in_format_of(path, text))?;
    let mut lines = vec![format!("written to {}", path.display())];
    lines.extend(write_schema(entries, path)?);
    lines.extend([String::new(), format!("{} run {}{}", program(), quoted_path(name), permission())]);
    print(&joined(lines))?;
    Ok(0)
}

/// Converts a scenario to YAML if the name of its file asks for that. JSON is valid YAML too.
fn in_format_of(path: &Path, json: &str) -> String {
    let is_yaml = path.extension().is_some_and(|it| it.eq_ignore_ascii_case("yaml") || it.eq_ignore_ascii_case("yml"));
    let yaml = || splitbrain_report::files::scenario::yaml(&splitbrain_scenario::json_of(json).ok()?);
    is_yaml.then(yaml).flatten().unwrap_or_else(|| json.to_owned())
}

/// The name of the JSON Schema that a new scenario refers to, in the same folder.
const SCHEMA: &str = "scenario.schema.json";

/// Writes the JSON Schema next to a new scenario, if there is none yet. Returns a line that says so.
fn write_schema(entries: &[Entry], scenario: &Path) -> Result<Option<String>, Failure> {
    let path = scenario.with_file_name(SCHEMA);
    if !scenario.is_file() || path.symlink_metadata().is_ok() {
        return Ok(None);
    }
    write_new(&path, &format!("{:#}\n", scenario_schema(entries)))?;
    Ok(Some(format!("written to {}: editors use it to complete and check the keys", path.display())))
}

/// The number of seeds in which a fact must occur before a new scenario expects it.
const SEEDS: u64 = 5;

/// Creates a scenario with a small cluster, a few lost messages and occasional crashes.
///
/// The scenario expects a fact that shows real progress: it occurs with each of several seeds, but not already at the
/// start. If there are several, the last one in the table of the family is used.
fn scenario(entry: &Entry) -> String {
    let facts: Vec<&str> = entry.family.facts.iter().map(|fact| fact.name).collect();
    let reaching = |facts: &[&str]| {
        let quoted: Vec<String> = facts.iter().map(|name| format!("\"{name}\"")).collect();
        text(entry, &quoted.join(", "))
    };
    let Ok(ready) = load(entry, &reaching(&facts)) else { return text(entry, "") };
    let runs: Vec<Summary> = (0..SEEDS).map(|seed| ready.run(seed, RunOptions::default()).summary).collect();
    let achieved = |place: &usize| runs.iter().all(|run| run.watched[*place] > 0 && !run.reached_at_start[*place]);
    match (0..facts.len()).rev().find(achieved) {
        Some(place) => reaching(&facts[place..=place]),
        None => text(entry, ""),
    }
}

fn load(entry: &Entry, text: &str) -> Result<Box<Prepared>, ScenarioError> {
    entry.load(Scenario::parse(text, entry.name, &[])?)
}

fn text(entry: &Entry, reached: &str) -> String {
    let plain = load(entry, &json!({ "protocol": entry.name, "nodes": entry.sizes[0] }).to_string());
    let unsupported = plain.map(|ready| ready.harness().abilities.unsupported).unwrap_or_default();
    let operations = entry.family.operations.iter().filter(|name| !unsupported.contains(name));
    let mix: Vec<String> = operations.map(|name| format!("\"{name}\": 1")).collect();
    let reached = if reached.is_empty() { String::new() } else { format!(", \"reaches\": [{reached}]") };
    format!(
        r#"{{
  "$schema": "./{SCHEMA}",
  "about": "A cluster runs {name}; some messages are lost, and one node crashes every few seconds",
  "protocol": "{name}",
  "nodes": {nodes},
  "config": {{}},
  "network": {{ "latency": {{ "uniform": ["1ms", "10ms"] }}, "loss": 0.01 }},
  "disk": {{ "sync": "1ms" }},
  "faults": [
    {{ "crash": {{ "every": ["1s", "3s"], "target": "random", "for": ["100ms", "1s"] }} }}
  ],
  "workload": {{ "clients": 4, "operations": 1000000, "keys": 4, "mix": {{ {mix} }} }},
  "run": {{ "for": "10s" }},
  "expect": {{ "holds": ["all"]{reached} }}
}}
"#,
        name = entry.name,
        nodes = entry.sizes[0],
        mix = mix.join(", "),
    )
}

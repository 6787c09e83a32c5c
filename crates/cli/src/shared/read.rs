//! Reads scenarios, experiments and claims by name, from disk or from the built-in files.

use crate::shared::advice::advice;
use crate::shared::catalog::Catalog;
use crate::shared::link;
use serde_json::{Value, json};
use splitbrain_experiment::{Claim, Experiment, ExperimentFile};
use splitbrain_registry::{Entry, scenario_text};
use splitbrain_report::text::run::{program, quoted_path};
use splitbrain_scenario::design::ScriptFile;
use splitbrain_scenario::{Scenario, ScenarioError, SeedRange, Strict, json_of, read_text};
use std::path::Path;

/// The kind of a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Scenario,
    Experiment,
    Claim,
}

impl Kind {
    /// The keys that no other file has. An experiment needs none of them, but shows little without any.
    pub const KEYS_OF_EXPERIMENTS: [&str; 5] = ["question", "x", "series", "metric", "chart"];

    /// Recognises a file by its keys. A broken file is treated as a scenario, whose reader reports the error.
    pub fn of(catalog: &Catalog, path: &Path) -> Kind {
        Kind::of_text(&content(catalog, path).unwrap_or_default())
    }

    /// Recognises the text of a file by its keys. Broken text is treated as a scenario.
    pub fn of_text(text: &str) -> Kind {
        let value: Value = json_of(text).unwrap_or_default();
        if Kind::KEYS_OF_EXPERIMENTS.iter().any(|key| value.get(key).is_some()) && value.get("protocol").is_none() {
            Kind::Experiment
        } else if value.get("sentence").is_some() {
            Kind::Claim
        } else {
            Kind::Scenario
        }
    }

    /// Returns the command that runs a file of this kind.
    pub fn command(self, path: &Path) -> String {
        let verb = match self {
            Kind::Scenario => "run",
            Kind::Experiment => "chart",
            Kind::Claim => "claims",
        };
        format!("{} {verb} {}", program(), quoted_path(&path.to_string_lossy()))
    }
}

/// Returns the content of the file with exactly this path.
pub(crate) fn content(catalog: &Catalog, path: &Path) -> Result<String, String> {
    match catalog.text(path) {
        Some(text) => Ok(text.into()),
        None => read_text(path),
    }
}

/// Returns the text of a file on disk.
pub(crate) fn text(path: &Path) -> Result<String, String> {
    read_text(path)
}

/// Returns the failure file with this name, if it is one.
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) fn failure(catalog: &Catalog, name: &Path) -> Option<splitbrain_report::files::failure::FailureFile> {
    let stored = catalog.stored(name).map(|input| input.text.clone());
    json_of(&stored.or_else(|| text(&catalog.file(name)?).ok())?).ok()
}

/// Reads a scenario as far as possible. The name of a protocol stands for a cluster with its default settings.
pub(crate) fn scenario(catalog: &Catalog, name: &Path, overrides: &[String]) -> Result<Scenario, ScenarioError> {
    scenario_of_size(catalog, name, overrides, |_| None)
}

/// Reads a scenario as far as possible. If the name is that of a protocol, `size` can replace its usual number of
/// nodes.
pub(crate) fn scenario_of_size(
    catalog: &Catalog,
    name: &Path,
    overrides: &[String],
    size: fn(&Entry) -> Option<u32>,
) -> Result<Scenario, ScenarioError> {
    if let Some(stored) = catalog.stored(name) {
        return Scenario::parse_with_recovery(&stored.text, &stored.origin, overrides);
    }
    if let Some(link) = name.to_str().filter(|name| link::is_link(name)) {
        let linked = link::read(catalog.entries, link)?;
        if let Some(doubt) = linked.doubt.filter(|_| overrides.is_empty()) {
            doubt.warn(link::ORIGIN, "LINK");
        }
        return Scenario::parse_with_recovery(&linked.scenario, link, overrides);
    }
    if let Some(entry) = catalog.protocol(name) {
        let nodes = entry.sizes.first().copied().unwrap_or(3);
        let about = format!("A cluster runs {} with its default settings", entry.name);
        let plain = json!({ "about": about, "protocol": entry.name, "nodes": nodes });
        let mut text = entry.usual_scenario.as_deref().cloned().unwrap_or(plain);
        size(entry).into_iter().for_each(|nodes| text["nodes"] = json!(nodes));
        return Scenario::parse_with_recovery(&text.to_string(), entry.name, overrides);
    }

    let Some(path) = catalog.file(name) else {
        return Scenario::read_with_recovery(name, overrides).map_err(|error| with_advice(catalog, name, error));
    };
    if let Some(file) = path.to_str().filter(|name| ScriptFile::is_named_by(name)) {
        let built_in = catalog.text(&path).map(str::to_owned);
        let source = built_in.map_or_else(|| text(&path), Ok).map_err(|why| ScenarioError::unread(file, why))?;
        return Scenario::parse_with_recovery(&scenario_text(catalog.entries, &source, file)?, file, overrides);
    }
    match catalog.text(&path) {
        Some(text) => Scenario::parse_with_recovery(text, &path.to_string_lossy(), overrides),
        None => Scenario::read_with_recovery(&path, overrides),
    }
}

/// Reads an experiment and checks all of its points. `seeds` replaces the seeds in the file.
pub(crate) fn experiment(
    catalog: &Catalog,
    name: &Path,
    seeds: Option<SeedRange>,
) -> Result<Experiment, ScenarioError> {
    Experiment::of(catalog.entries, experiment_file(catalog, name)?, seeds)
}

/// Reads an experiment without creating its points.
pub(crate) fn experiment_file(catalog: &Catalog, name: &Path) -> Result<Strict<ExperimentFile>, ScenarioError> {
    if let Some(stored) = catalog.stored(name) {
        return Strict::parse(&stored.text, &stored.origin);
    }
    let Some(path) = catalog.file(name) else {
        return Strict::read(name).map_err(|error| with_advice(catalog, name, error));
    };
    match catalog.text(&path) {
        Some(text) => Strict::parse(text, &path.to_string_lossy()),
        None => Strict::read(&path),
    }
}

/// Reads a claim without checking its evidence.
pub(crate) fn claim(catalog: &Catalog, name: &Path) -> Result<Strict<Claim>, ScenarioError> {
    let Some(path) = catalog.claim(name) else {
        return Claim::read(name).map_err(|error| with_advice(catalog, name, error));
    };
    match catalog.text(&path) {
        Some(text) => Claim::checked(Strict::parse(text, &path.to_string_lossy())?),
        None => Claim::read(&path),
    }
}

fn with_advice(catalog: &Catalog, name: &Path, mut error: ScenarioError) -> ScenarioError {
    if let Some(problem) = error.problems.first_mut() {
        problem.message.push_str(&advice(catalog, name));
    }
    error
}

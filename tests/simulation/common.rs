//! Loads the scenario files for several tests.

use serde_json::{Value, json};
use splitbrain::registry::{Entry, find};
use splitbrain::scenario::Scenario;
use splitbrain_scenario::Prepared;
use std::path::{Path, PathBuf};

/// Returns the paths of all scenarios in `scenarios/`, sorted.
pub fn scenario_files() -> Vec<PathBuf> {
    fn collect(folder: &Path, files: &mut Vec<PathBuf>) {
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.ends_with("charts") || path.ends_with("claims") {
                // This folder contains experiments.
            } else if path.is_dir() {
                collect(&path, files);
            } else if path.extension().is_some_and(|extension| extension == "json") {
                files.push(path);
            }
        }
    }
    let mut files = Vec::new();
    collect(&Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios"), &mut files);
    files.sort();
    files
}

/// Returns the scenario that the name of a protocol stands for on the command line.
pub fn usual_scenario(entry: &Entry, nodes: u32) -> Value {
    let plain = json!({ "about": "Default settings", "protocol": entry.name });
    let mut scenario = entry.usual_scenario.as_deref().cloned().unwrap_or(plain);
    scenario["nodes"] = json!(nodes);
    scenario
}

/// Loads a scenario and prepares it to run.
pub fn load(entries: &[Entry], path: &Path) -> (Scenario, Box<Prepared>) {
    let scenario = Scenario::read(path, &[]).unwrap_or_else(|error| panic!("{error}"));
    let ready = find(entries, &scenario).and_then(|entry| entry.load(scenario.clone()));
    (scenario, ready.unwrap_or_else(|error| panic!("{error}")))
}

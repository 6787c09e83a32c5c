//! Creates scenario files that repeat a run with the same digest.

use crate::shared::output::warn_once;
use crate::shared::provenance::stamped;
use serde_json::{Value, json};
use splitbrain_engine::faults::declared::Kind;
use splitbrain_engine::run::schedule;
use splitbrain_report::files::scenario;
use splitbrain_scenario::{Finished, Prepared, Scenario, ScenarioFile, Seed};

/// Returns a scenario whose schedule replays this run. The replay has the same digest.
pub(crate) fn as_schedule(scenario: &Scenario, seed: u64, finished: &Finished) -> String {
    let obstacle = scenario.file.faults.iter().find_map(|fault| match &fault.kind {
        Kind::Failpoint(_) => Some("a failpoint"),
        Kind::Crash(crash) => crash.choice.map(|_| "a crash that says what files keep"),
        _ => None,
    });
    if let Some(what) = obstacle {
        warn_once(format!("a schedule cannot contain {what}, so the file has the faults and the seed instead"));
        return scenario::text(&stamped(json!(ScenarioFile {
            seed: Some(Seed(seed)),
            seeds: None,
            ..scenario.file.clone()
        })));
    }

    let recording = finished.recording.as_ref().expect("the run was recorded");
    let mut file = scenario.file.clone().played(schedule::of_recording(recording, scenario.file.nodes));
    file.about = format!("The run of {} from seed {seed}, step by step. {}", scenario.id, file.about);
    scenario::text(&stamped(played(&file)))
}

/// Returns the keys that a schedule needs.
pub(crate) fn played(file: &ScenarioFile) -> Value {
    let mut played = json!({
        "about": file.about,
        "protocol": file.protocol,
        "nodes": file.nodes,
        "config": file.config,
        "disk": file.disk,
        "schedule": file.schedule,
        "expect": file.expect,
    });
    if !file.node_config.is_empty() {
        played["node_config"] = json!(file.node_config);
    }
    played
}

/// Returns the scenario with every default filled in, including the configuration of the protocol, and with the faults
/// of its plan. Its runs have the same digests.
pub(crate) fn resolved(ready: &Prepared) -> String {
    let mut file = ready.scenario().file.clone();
    if let serde_json::Value::Object(config) = ready.config() {
        file.config = config;
    }
    let text = serde_json::to_string_pretty(&file).expect("a scenario is plain data");
    format!("{text}\n")
}

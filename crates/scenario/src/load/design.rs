//! What differs for a user's own design: the script that a scenario names, and its defaults.

use crate::file::scenario_file::{RunConfig, ScenarioFile};
use crate::load::scenario::Scenario;
use crate::text::problem::Problem;
use crate::text::source::read_text;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use splitbrain_core::design::Assumptions;
use splitbrain_core::node::{Harness, Nanos, Span};
use splitbrain_engine::config::{Order, WorkloadConfig};
use std::ops::Range;
use std::path::{Path, PathBuf};

/// The key of `config` that carries a script.
pub const SCRIPT: &str = "script";

/// The keys of `workload` whose defaults depend on the timeout of the design.
pub const PACE: [&str; 3] = ["think", "timeout", "deadline"];

/// The length of the longest script, in bytes.
const SOURCE_MAX: usize = 256 * 1024;

/// A storm of messages must end within seconds.
const EVENTS_PER_NODE: u64 = 100_000;

/// A script as a scenario carries it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScriptFile {
    /// The path from which it was read.
    pub file: String,
    /// Its text.
    pub source: String,
}

impl ScriptFile {
    /// Returns whether a name is that of a script.
    pub fn is_named_by(name: &str) -> bool {
        let extension = Path::new(name).extension().and_then(|extension| extension.to_str());
        extension.is_some_and(|extension| extension.eq_ignore_ascii_case("js"))
    }

    /// Reads a script from disk.
    ///
    /// # Errors
    /// Returns a clause that says why that is impossible.
    pub fn read(path: &Path) -> Result<Self, String> {
        let source = read_text(path)?;
        Ok(ScriptFile { file: path.display().to_string(), source })
    }

    /// Returns the script that a scenario carries.
    pub fn in_scenario(file: &ScenarioFile) -> Option<Self> {
        Self::deserialize(file.config.get(SCRIPT)?).ok()
    }

    /// Rejects a text that no interpreter should get.
    ///
    /// # Errors
    /// If it is no text, or too long to be a part of every stored run.
    pub fn check_text(&self) -> Result<(), String> {
        match self.source.len() {
            _ if self.source.contains('\0') => Err("found a zero byte, expected JavaScript".to_owned()),
            ..=SOURCE_MAX => Ok(()),
            found => Err(format!("found a script of {found} bytes, expected at most {SOURCE_MAX}")),
        }
    }

    /// Returns the place of a key of the script's own scenario, such as `faults[0]`, as far as a search finds it.
    pub(crate) fn place_of(&self, key: &str) -> Option<Range<usize>> {
        let after = |start: usize, name: &str| {
            let is_key = |(place, _): &(usize, &str)| {
                self.source[start + place + name.len()..].trim_start_matches(['"', '\'', ' ']).starts_with(':')
            };
            let (place, _) = self.source[start..].match_indices(name).find(is_key)?;
            Some(start + place..start + place + name.len())
        };

        let names = key.split(['.', '[']).filter(|name| name.starts_with(char::is_alphabetic));
        Some(names.fold(after(0, "scenario")?, |outer, name| after(outer.end, name).unwrap_or(outer)))
    }
}

impl Scenario {
    /// Returns the script if the user has named it instead of a scenario. Nobody has seen the scenario's text then.
    pub(crate) fn as_script(&self) -> Option<ScriptFile> {
        ScriptFile::is_named_by(&self.origin).then(|| ScriptFile::in_scenario(&self.file))?
    }
}

/// Puts the script that `protocol` names into a document, unless it has one. Every file that is derived from the
/// scenario then carries it. The name is relative to the folder of `origin`.
pub(crate) fn include_script(document: &mut Value, origin: &str) -> Result<(), Problem> {
    let Some(name) = document["protocol"].as_str().filter(|name| ScriptFile::is_named_by(name)) else { return Ok(()) };
    let config = &document["config"];
    if !config[SCRIPT].is_null() || !(config.is_object() || config.is_null()) {
        return Ok(());
    }

    let path: PathBuf = Path::new(origin).parent().unwrap_or(Path::new("")).join(name).components().collect();
    let script =
        ScriptFile::read(&path).map_err(|why| Problem::at("protocol", format!("{}: {why}", path.display())))?;
    document["config"][SCRIPT] = json!(script);
    Ok(())
}

/// Scales the times that a scenario leaves open to the timeout of the design. Clients pause between their requests,
/// because most sketches never forget one, and their properties look at them all.
pub(crate) fn choose_pace(scenario: &mut Scenario, timeout: Nanos, harness: &Harness) {
    let is_open = |key: &str| !scenario.states(&format!("workload.{key}"));
    let [think, attempt, deadline] = PACE.map(is_open);
    let (file, usual) = (&mut scenario.file, WorkloadConfig::default());
    if file.schedule.is_some() {
        return;
    }

    let workload = &mut file.workload;
    if think && workload.think == usual.think && !workload.is_open() && workload.script.is_none() {
        // A store forgets its old values, and needs operations that overlap.
        let is_store = harness.abilities.operations.is_some_and(|operations| operations.mixed == ["get", "put"]);
        workload.think = Span::new(Nanos::ZERO, timeout * if is_store { 2 } else { 10 });
    }
    if attempt && workload.timeout == usual.timeout {
        workload.timeout = usual.timeout.max(timeout * 5);
    }
    if deadline && workload.deadline == usual.deadline {
        workload.deadline = usual.deadline.max(timeout * 50);
    }
    if file.run.events == RunConfig::default().events {
        file.run.events = EVENTS_PER_NODE * u64::from(file.nodes.max(3));
    }
}

/// Lets the links keep their order if the design assumes that, unless the scenario says otherwise.
pub(crate) fn choose_order(scenario: &mut Scenario, assumes: Assumptions) {
    if assumes.ordered_links && scenario.file.schedule.is_none() && !scenario.states("network.order") {
        scenario.file.network.order = Order::Fifo;
    }
}

/// Returns the keys that [`choose_pace`] and [`choose_order`] may have chosen. A variant states all keys, so it must be
/// given these.
pub(crate) fn chosen_keys(scenario: &Scenario) -> [(&'static str, Value); 4] {
    let WorkloadConfig { think, timeout, deadline, .. } = &scenario.file.workload;
    [
        ("workload.think", json!(think)),
        ("workload.timeout", json!(timeout)),
        ("workload.deadline", json!(deadline)),
        ("network.order", json!(scenario.file.network.order)),
    ]
}

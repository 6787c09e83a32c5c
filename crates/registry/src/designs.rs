//! The entries of users' own designs: actors, whose closures no scenario can contain, and scripts.

use crate::{Entry, entry};
use serde_json::Value;
use splitbrain_core::node::Protocol;
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_explore::{Explorable, Limits, Options, explore_scenario_of};
use splitbrain_scenario::design::ScriptFile;
use splitbrain_scenario::{ProtocolType, Scenario, ScenarioError};
use std::borrow::Cow;
use std::sync::Arc;

pub(crate) const NO_INTERPRETER: &str = "this program was built without scripts: use `splitbrain`";

/// Checks a script, and returns the scenario that it stands for.
pub type ReadScript = fn(&ScriptFile) -> Result<Value, ScenarioError>;

/// Creates the entry of a protocol whose configurations `define` completes.
pub fn defined_entry<N: Protocol<Family: FamilySpec> + Explorable>(
    name: &'static str,
    define: impl Fn(&mut N::Config) + Send + Sync + 'static,
) -> Entry {
    let protocol = ProtocolType::defined_by::<N>(define);
    let searched = protocol.clone();
    let explore = move |scenario, limits: &Limits, options: &Options| {
        explore_scenario_of(&searched, scenario, limits, options, N::STATE_CONSTRAINTS)
    };
    Entry { protocol, explore: Some(Arc::new(explore)), ..entry::<N>(name) }
}

/// Returns the protocol that runs scripts.
pub fn interpreter(entries: &[Entry]) -> Option<&Entry> {
    entries.iter().find(|entry| entry.read_script.is_some())
}

/// Returns the text of a scenario, or that of the scenario which a script stands for. The name decides.
///
/// # Errors
/// If the script has a mistake.
pub fn scenario_text<'t>(entries: &[Entry], text: &'t str, name: &str) -> Result<Cow<'t, str>, ScenarioError> {
    if !ScriptFile::is_named_by(name) {
        return Ok(text.into());
    }
    let Some(read) = interpreter(entries).and_then(|entry| entry.read_script) else {
        return Err(ScenarioError::unread(name, NO_INTERPRETER));
    };
    Ok(format!("{:#}\n", read(&ScriptFile { file: name.to_owned(), source: text.to_owned() })?).into())
}

impl Entry {
    /// Reports a mistake in the script of a scenario with the lines of the script.
    pub(crate) fn check_script(&self, scenario: &Scenario) -> Result<(), ScenarioError> {
        let Some(read) = self.read_script else { return Ok(()) };
        ScriptFile::in_scenario(&scenario.file).map_or(Ok(()), |script| read(&script).map(drop))
    }
}

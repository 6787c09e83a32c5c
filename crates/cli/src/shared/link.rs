//! Reads a link to a run on the site. `page/typed/link.js` writes it.

use crate::shared::stored_run::Doubt;
use serde::Deserialize;
use splitbrain_registry::{Entry, find, scenario_text};
use splitbrain_report::page::link::unpack;
use splitbrain_scenario::{LINK_MARK, Scenario, ScenarioError, Seed};
use splitbrain_search::branches::shown;

/// The name of a link in errors.
pub(crate) const ORIGIN: &str = "link";

/// What the page has shown.
#[derive(Deserialize)]
struct Start {
    version: u64,
    text: String,
    /// Empty for the seed of the scenario.
    seed: String,
    interventions: String,
    /// The name of the script, if the text is one.
    script: Option<String>,
    /// That of the run. The links of the releases up to 9de6826a have none.
    digest: Option<String>,
}

/// The run of a link.
pub(crate) struct Linked {
    /// The text of a scenario with that run.
    pub scenario: String,
    pub doubt: Option<Doubt>,
}

/// Returns whether an argument is an address instead of a file.
pub(crate) fn is_link(name: &str) -> bool {
    name.contains(LINK_MARK) || name.starts_with("http://") || name.starts_with("https://")
}

/// Reads a link. Nothing is downloaded.
pub(crate) fn read(entries: &[Entry], link: &str) -> Result<Linked, ScenarioError> {
    let wrong = |why: String| ScenarioError::unread(ORIGIN, why);
    let json = unpack(link).map_err(wrong)?;
    let start: Start = serde_json::from_slice(&json).map_err(|error| wrong(format!("it is damaged: {error}")))?;
    if start.version > 1 {
        return Err(wrong(format!("found a link of version {}, expected 1", start.version)));
    }

    let origin = start.script.as_deref().unwrap_or(ORIGIN);
    let scenario = Scenario::parse_with_recovery(&scenario_text(entries, &start.text, origin)?, origin, &[])?;
    let entry = find(entries, &scenario)?;
    // Anybody can make a link, and the site has no such protocols.
    if entry.kind().needs_programs {
        return Err(wrong(format!("`{}` would start programs on this machine, which a link must not", entry.name)));
    }

    let seed = match start.seed.as_str() {
        "" => scenario.file.seeds_to_run().first,
        text => text.parse::<Seed>().map_err(wrong)?.0,
    };
    let mut branches = shown(entry, scenario, seed)?;
    let last = branches.restore(&start.interventions).map_err(wrong)?;
    let doubt = match start.digest {
        Some(stored) => (branches.run(last).map_err(wrong)?.digest != stored).then_some(Doubt::Differs),
        None => Some(Doubt::OtherVersion),
    };
    Ok(Linked { scenario: format!("{:#}\n", branches.to_json(last).map_err(wrong)?), doubt })
}

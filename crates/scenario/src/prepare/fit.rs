//! Checks that the faults and the overrides of a scenario fit its cluster.

use crate::file::scenario_file::ScenarioFile;
use crate::load::aliases::{own_options, second_meaning};
use crate::load::fault::examples::Vocabulary;
use crate::load::overlay::value_of_text;
use crate::load::resolve::config::respell;
use crate::load::scenario::Scenario;
use crate::protocol::erased::Configured;
use crate::text::problem::Problem;
use splitbrain_core::node::Harness;
use splitbrain_core::spec::outline::Outline;
use splitbrain_core::text::names::unknown;
use splitbrain_engine::faults::declared::Kind;

/// A protocol that lists no kinds of messages accepts all, and a run checks them.
pub(crate) fn check_faults(
    Scenario { file, written_faults, .. }: &Scenario,
    members: u32,
    family: &Outline,
    config: Option<&dyn Configured>,
    found: &mut Vec<Problem>,
) {
    let kinds = &config.map(Configured::message_kinds).unwrap_or_default()[..];
    let check_kinds = |key: &str, names: &[String], found: &mut Vec<Problem>| {
        let is_group = |part: &str| part.strip_prefix('g').is_some_and(|number| number.parse::<u32>().is_ok());
        let is_known = |part: &str| kinds.is_empty() || kinds.contains(&part) || family.has_groups && is_group(part);
        for (index, name) in names.iter().enumerate() {
            if let Some(part) = name.split(':').find(|part| !is_known(part)) {
                found.push(Problem::at(format!("{key}[{index}]"), unknown("kind of message", part, kinds)));
            }
        }
    };
    check_kinds("network.second_connection", &file.network.second_connection, found);

    for (index, fault) in file.faults.iter().enumerate() {
        if let Kind::Degrade(degrade) = &fault.kind {
            check_kinds(&format!("faults[{index}].degrade.messages"), &degrade.messages, found);
        }
        if let Err((key, mut why)) = fault.check_in(family, members, file.run.length) {
            if written_faults.get(index).is_some_and(|written| written.is_short) {
                let understood = fault.sentence_without_times().unwrap_or_else(|| fault.headline());
                why += &Vocabulary { family: Some(family), kinds }.help(&understood, false);
            }
            found.push(Problem::at(format!("faults[{index}].{key}"), why));
        }
    }
}

/// Gives the kinds of messages their usual spelling.
pub(crate) fn respell_kinds(file: &mut ScenarioFile, config: Option<&dyn Configured>) {
    let mut names = Vec::from_iter(&mut file.network.second_connection);
    for fault in &mut file.faults {
        if let Kind::Degrade(degrade) = &mut fault.kind {
            names.extend(&mut degrade.messages);
        }
    }
    for name in names {
        respell(name, &config.map(Configured::message_kinds).unwrap_or_default());
    }
}

/// Refuses the overrides whose short name is also a key of the protocol.
pub(crate) fn check_short_names(
    scenario: &Scenario,
    config: Option<&dyn Configured>,
    harness: &Harness,
) -> Vec<Problem> {
    let config = std::cell::LazyCell::new(|| own_options(config.and_then(|it| it.to_json().ok()).into(), harness));
    let changes = scenario.overrides.iter().filter_map(|change| change.split_once('='));
    let short = changes.filter(|(path, _)| !path.contains('.') && !ScenarioFile::KEYS.contains(path));
    let wrong = short.filter_map(|(path, text)| second_meaning(path.trim(), &value_of_text(path, text), &config));
    wrong.map(|why| Problem::at("--set", why)).collect()
}

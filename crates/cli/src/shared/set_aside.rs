//! The expectations of a scenario that a command cannot check, and the faults that it replaces.

use crate::shared::catalog::Catalog;
use crate::shared::output::warn_once;
use splitbrain_scenario::{Expect, Prepared, Problem, Scenario, ScenarioError};

/// The reason of `chart`, `profile` and `nines`.
pub(crate) const MEASURED: &str = "the runs are measured under other conditions";

/// The reason of `hunt` and `--swarm`.
pub(crate) const DRAWN: &str = "drawn seeds have other conditions";

/// Refuses a limit that the user has written, unless the command keeps it. Names the other expectations that it lacks.
pub(crate) fn refuse(catalog: &Catalog, scenario: &Scenario, kept: &Expect, reason: &str) -> Result<(), ScenarioError> {
    // A merge only reads the results of runs that are over.
    let is_given = catalog.is_built_in(&scenario.text) || scenario.file.is_generated() || !catalog.stored.is_empty();
    let is_set = |key: &str| scenario.overrides.iter().any(|it| it.starts_with("expect") && it.contains(key));

    let lost = scenario.file.expect.limits_beyond(kept).into_iter().filter(|key| !is_given || is_set(key));
    let problem = |key: String| {
        let nothing = if key == "at-most" { "[]" } else { "null" };
        not_judged(&format!("expect.{key}"), nothing, reason)
    };
    let problems = Vec::from_iter(lost.map(problem));
    if !problems.is_empty() {
        return Err(scenario.error(problems));
    }
    warn(&scenario.origin, &scenario.file.expect, kept, reason);
    Ok(())
}

/// Refuses the limit that a program has in its configuration, because no drawn seed is held to it.
pub(crate) fn refuse_availability(ready: &Prepared) -> Result<(), ScenarioError> {
    if ready.harness().availability.is_none() {
        return Ok(());
    }
    Err(ready.scenario().error(vec![not_judged("config.availability", "null", DRAWN)]))
}

/// Describes a limit that a command cannot judge. The value `nothing` removes it.
fn not_judged(key: &str, nothing: &str, reason: &str) -> Problem {
    let advice = format!("judge it with `run` or a plain `sweep`, and leave it out here: `--set {key}={nothing}`");
    Problem::at(key, format!("this limit cannot be judged, because {reason}: {advice}"))
}

/// Refuses the limits that a measurement cannot judge.
pub(crate) fn refuse_in_measurement(catalog: &Catalog, scenario: &Scenario) -> Result<(), ScenarioError> {
    refuse(catalog, scenario, &scenario.file.expect.of_measurements(), MEASURED)
}

/// Names the expectations that do not apply to what a command makes of a scenario.
pub(crate) fn warn(origin: &str, written: &Expect, kept: &Expect, reason: &str) {
    let missing = written.set_aside(kept);
    if !missing.is_empty() {
        warn_once(format!("{origin}: these expectations are set aside, because {reason}: {}", missing.join(", ")));
    }
}

/// Says that a command replaces the faults of a scenario with its own.
pub(crate) fn warn_of_faults(scenario: &Scenario, reason: &str) {
    let keys = [("`faults`", scenario.has_faults()), ("`plan`", scenario.file.plan.is_some())];
    for (key, _) in keys.iter().filter(|(_, is_given)| *is_given) {
        warn_once(format!("{}: {key} is set aside, because {reason}", scenario.origin));
    }
}

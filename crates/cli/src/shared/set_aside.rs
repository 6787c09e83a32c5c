//! The expectations of a scenario that a command cannot check.

use crate::shared::catalog::Catalog;
use crate::shared::output::warn_once;
use splitbrain_scenario::{Expect, Problem, Scenario, ScenarioError};

/// The reason of `chart`, `profile` and `nines`.
pub(crate) const MEASURED: &str = "the runs are measured under other conditions";

/// Refuses a limit that the user has written, unless the command keeps it. Names the other expectations that it lacks.
pub(crate) fn refuse(catalog: &Catalog, scenario: &Scenario, kept: &Expect, reason: &str) -> Result<(), ScenarioError> {
    // A merge only reads the results of runs that are over.
    let is_given = catalog.is_built_in(&scenario.text) || scenario.file.is_generated() || !catalog.stored.is_empty();
    let is_set = |key: &str| scenario.overrides.iter().any(|it| it.starts_with("expect") && it.contains(key));

    let lost = scenario.file.expect.limits_beyond(kept).into_iter().filter(|key| !is_given || is_set(key));
    let problem = |key: String| {
        let nothing = if key == "at-most" { "[]" } else { "null" };
        let advice =
            format!("judge it with `run` or a plain `sweep`, and leave it out here: `--set expect.{key}={nothing}`");
        Problem::at(format!("expect.{key}"), format!("this limit cannot be judged, because {reason}: {advice}"))
    };
    let problems = Vec::from_iter(lost.map(problem));
    if !problems.is_empty() {
        return Err(scenario.error(problems));
    }
    warn(&scenario.origin, &scenario.file.expect, kept, reason);
    Ok(())
}

/// Does so for a command that measures.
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

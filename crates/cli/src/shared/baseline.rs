//! The runs without faults, for `--compare-without-faults`.

use crate::shared::open::Opened;
use crate::shared::output::Failure;
use splitbrain_scenario::{Prepared, Scenario, VerdictKind};

/// Prepares the same scenario without faults. Fails for a schedule, because its faults are separate steps.
pub(crate) fn without_faults(opened: &Opened) -> Result<Box<Prepared>, Failure> {
    let Opened { entry, scenario, swarm, .. } = opened;
    if swarm.is_some() {
        let why = "--compare-without-faults needs a fixed scenario: omit --swarm";
        return Err(Failure::Bad(why.to_owned()));
    }
    if scenario.file.schedule.is_some() {
        let why =
            format!("{} is a schedule: its faults cannot be left out, so there is nothing to compare", scenario.origin);
        return Err(Failure::Bad(why));
    }
    if !scenario.has_faults() {
        let why = format!("{} has no faults, so there is nothing to compare", scenario.origin);
        return Err(Failure::Bad(why));
    }
    let mut bare = scenario.without_faults();
    // Clients must continue for the same time as in the run with faults.
    bare.file.run.after_faults =
        entry.load(scenario.clone()).map_err(Failure::Scenario)?.scenario().file.run.after_faults;
    entry.load(bare).map_err(Failure::Scenario)
}

/// Returns the worse verdict of the runs with and without faults. If the scenario expects a violation or a stall, only
/// the run with faults counts.
pub(crate) fn with_baseline(with: VerdictKind, without: VerdictKind, scenario: &Scenario) -> VerdictKind {
    let expect = &scenario.file.expect;
    let counts = expect.violates.is_none() && expect.stalls.is_none() && without != VerdictKind::Vacuous;
    if counts && without.badness() > with.badness() { without } else { with }
}

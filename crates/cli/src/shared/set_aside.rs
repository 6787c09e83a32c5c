//! Names the expectations of a scenario that a command does not check.

use crate::shared::output::warn_once;
use splitbrain_scenario::{Expect, Scenario};

pub(crate) fn warn(origin: &str, written: &Expect, kept: &Expect, reason: &str) {
    let missing = written.set_aside(kept);
    if !missing.is_empty() {
        warn_once(format!("{origin}: these expectations are set aside, because {reason}: {}", missing.join(", ")));
    }
}

/// Does so for `chart` and `profile`.
pub(crate) fn in_measurement(origin: &str, scenario: &Scenario) {
    let expect = &scenario.file.expect;
    warn(origin, expect, &expect.of_measurements(), "the runs are measured under other conditions");
}

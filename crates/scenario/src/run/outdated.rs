//! Plays a schedule that another version has written.
//!
//! A schedule names every message and timer, so it fits only a protocol that behaves as when it was written. If that
//! has changed, the run plays the lines that still fit, and says so. It passes only if it has the stored failure.

use crate::judge::observations::{Outdated, RunOptions};
use crate::judge::outcome::AnyRun;
use crate::judge::verdict::VerdictKind;
use crate::load::scenario::Scenario;
use crate::prepare::prepared::Prepared;
use splitbrain_engine::observe::summary::Ending;

impl Scenario {
    /// Returns the other version that has written this schedule. Returns `None` if the user or a search has changed the
    /// scenario, because that can make a line impossible too.
    pub fn other_version_of_schedule(&self) -> Option<&str> {
        let is_as_written = self.overrides.is_empty() && !self.is_variant;
        if self.file.schedule.is_none() || self.file.lenient || !is_as_written {
            return None;
        }
        self.file.other_version()
    }
}

impl Prepared {
    /// Plays the schedule of this other version.
    pub(super) fn play_stored(&self, version: &str, options: &mut RunOptions) -> AnyRun {
        let expects_failure = self.scenario.file.expect.expects_failure();
        let mut run = self.run_on_machines(0, options, false);

        let outdated = match &run.summary.ending {
            Ending::Unplayable(line) => {
                let first_impossible = Some(line.clone());
                run = self.run_on_machines(0, options, true);
                Outdated { version: version.to_owned(), first_impossible }
            }
            _ if expects_failure && matches!(run.verdict.kind, VerdictKind::Unmet | VerdictKind::Violated) => {
                Outdated { version: version.to_owned(), first_impossible: None }
            }
            _ => return run,
        };

        // The skipped lines may be all that the schedule was meant to test.
        if run.verdict.kind == VerdictKind::Pass && !expects_failure {
            run.verdict.amend("schedule", VerdictKind::Vacuous, Vec::new());
        }
        run.verdict.reasons.push(outdated.to_string());
        run.observations.outdated = Some(outdated);
        run
    }

    /// Says that the run of a schedule is not the stored one, or may not be.
    pub(crate) fn warning_of_other_version(&self) -> Option<String> {
        let version = self.scenario.other_version_of_schedule()?;
        let origin = &self.scenario.origin;
        let doubt = format!("{origin}: version {version} wrote this schedule, so its run may differ");

        // Programs must not start only because a file is read.
        if !self.kind().is_cheap_to_repeat {
            return Some(format!("{doubt}; it skips the lines that no longer fit"));
        }
        match self.run(0, RunOptions::default()).observations.outdated {
            Some(outdated) => Some(format!("{origin}: {outdated}; `replay --update` renews the file")),
            None if self.scenario.file.expect.expects_failure() => None,
            // An exported run expects nothing, although it may have had a violation.
            None => Some(doubt),
        }
    }
}

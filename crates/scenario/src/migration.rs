//! Finds the behaviour of its protocol that a schedule was written for.
//!
//! A schedule does not name its release, so it is tried with each behaviour. The current one wins unless a former one
//! fits better. A violation in the current protocol is never traded for a pass.

use crate::{Prepared, VerdictKind};
use splitbrain_engine::observe::summary::Ending;

/// How well a schedule fits a behaviour, from worst to best.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    /// A line is impossible. The behaviour that gets furthest names the line that is really wrong.
    Until {
        line: usize,
    },
    /// All lines are possible, but the violation that the file expects does not occur.
    WithoutViolation,
    Whole,
}

impl Prepared {
    /// Selects the behaviour that fits the schedule best, if the scenario is one. With `lenient`, the user asks what
    /// the current protocol does.
    pub(crate) fn migrated(mut self) -> Self {
        let behaviours = self.protocol().former_behaviours;
        if self.schedule.is_none() || self.scenario.file.lenient || behaviours.is_empty() {
            return self;
        }

        let mut best = self.fit();
        for &behaviour in behaviours {
            if best == Fit::Whole {
                break;
            }

            let before = self.former.replace(behaviour);
            match self.fit() {
                fit if fit > best => best = fit,
                _ => self.former = before,
            }
        }
        self
    }

    fn fit(&self) -> Fit {
        let lines = self.schedule.as_deref().expect("only a schedule is migrated");
        let run = self.judged(self.play_strictly(lines, false));

        let expects_violation = self.scenario.file.expect.violates.is_some();
        match run.summary.ending {
            Ending::Unplayable(line) => Fit::Until { line: line.place },
            Ending::Completed if expects_violation && run.verdict.kind != VerdictKind::Pass => Fit::WithoutViolation,
            Ending::Completed | Ending::Violated(_) | Ending::Stalled(_) | Ending::Undecided(_) => Fit::Whole,
        }
    }

    /// Says that the verdict is not about the current protocol.
    pub(crate) fn warning_of_migration(&self) -> Option<String> {
        let difference = self.former?.difference;
        let origin = &self.scenario.origin;
        let protocol = &self.scenario.file.protocol;
        Some(format!("{origin}: this schedule plays with `{protocol}` of an earlier release, in which {difference}"))
    }
}

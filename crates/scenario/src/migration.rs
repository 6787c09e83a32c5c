//! Finds the behaviour of its protocol that a schedule or a failure file was written for.
//!
//! A schedule does not name its release, so it is tried with each behaviour. The current one wins unless a former one
//! fits better. A violation in the current protocol is never traded for a pass.

use crate::{Prepared, Scenario, Seed, VerdictKind};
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

impl Scenario {
    /// Returns whether this is a prepared failure file that runs with a former behaviour of its protocol.
    #[doc(hidden)]
    pub fn has_former_behaviour(&self) -> bool {
        self.former.is_some()
    }
}

impl Prepared {
    /// Selects the behaviour that fits a stored run. With `lenient`, the user asks what the current protocol does.
    pub(crate) fn migrated(self) -> Self {
        if self.scenario.file.lenient || self.protocol().former_behaviours.is_empty() {
            return self;
        }
        if self.schedule.is_some() { self.with_best_fit() } else { self.with_recorded_digest() }
    }

    /// Selects the behaviour with which the seed of a failure file gives the recorded run.
    fn with_recorded_digest(mut self) -> Self {
        // The variants of a prepared failure, such as its other futures, keep its behaviour.
        if self.scenario.former.is_some() {
            return Prepared { former: self.scenario.former, ..self };
        }

        let (Some(digest), Some(Seed(seed))) = (self.scenario.recorded_digest.clone(), self.scenario.file.seed) else {
            return self;
        };

        // A failure that a corrected mistake has caused must not come back. Earlier behaviours had that mistake too.
        let is_planted = self.scenario.file.without_bugs().is_some();
        let former = self.protocol().former_behaviours.iter().take_while(|former| is_planted || !former.is_mistake);

        for behaviour in [None].into_iter().chain(former.copied().map(Some)) {
            self.former = behaviour;
            if self.run_from(seed, false).summary.digest == digest {
                self.scenario.former = behaviour;
                return self;
            }
        }
        Prepared { former: None, ..self }
    }

    fn with_best_fit(mut self) -> Self {
        let mut best = self.fit();
        for &behaviour in self.protocol().former_behaviours {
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
        let run = self.judged(self.play_strictly(lines, false, self.scripted_blueprint()));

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
        let runs = if self.schedule.is_some() { "schedule plays" } else { "failure repeats" };
        Some(format!("{origin}: this {runs} with `{protocol}` of an earlier release, in which {difference}"))
    }
}

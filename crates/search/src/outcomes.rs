//! The results of the seeds in a sweep that expects a violation.

use serde::{Deserialize, Serialize};
use splitbrain_core::node::SortedMap;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_scenario::{Verdict, VerdictKind};
use std::fmt;

/// The result of one seed, if the scenario expects a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Shown {
    /// The expected violation.
    AsExpected,
    /// The expected violation, but the run did not reach or use everything that it should.
    Vacuous,
    /// A different violation.
    Otherwise,
    /// The run stalled.
    Stalled,
    /// The run was abandoned, or its schedule could not be played.
    Undecided,
    /// No violation, and the cluster recovered.
    Nothing,
}

impl Shown {
    /// Returns the result of a run.
    pub fn of(verdict: &Verdict, summary: &Summary) -> Self {
        match (&verdict.kind, &summary.ending) {
            (VerdictKind::Pass, _) => Shown::AsExpected,
            (VerdictKind::Vacuous, _) => Shown::Vacuous,
            (_, Ending::Violated(_)) => Shown::Otherwise,
            (_, Ending::Stalled(_)) => Shown::Stalled,
            (_, Ending::Undecided(_) | Ending::Unplayable(_)) => Shown::Undecided,
            // The run exceeded a limit that it should have kept.
            (VerdictKind::Unmet, Ending::Completed) if verdict.unmet != Some("violates") => Shown::Otherwise,
            (_, Ending::Completed) => Shown::Nothing,
        }
    }
}

impl fmt::Display for Shown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Shown::AsExpected => "violated as expected",
            Shown::Vacuous => "violated as expected, but vacuous",
            Shown::Otherwise => "violated otherwise",
            Shown::Stalled => "stalled",
            Shown::Undecided => "undecided",
            Shown::Nothing => "passed: no violation",
        })
    }
}

/// All seeds with the same result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Outcome {
    /// The result.
    pub shown: Shown,
    /// The number of seeds.
    pub count: u64,
    /// The seed with the fewest steps, or the first of several such seeds.
    pub seed: String,
    /// The number of steps with this seed.
    pub steps: u64,
}

/// The results of all seeds so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Outcomes(SortedMap<Shown, Outcome>);

impl Outcomes {
    /// Adds the result of one seed.
    pub fn add(&mut self, shown: Shown, seed: u64, steps: u64) {
        let new = Outcome { shown, count: 0, seed: seed.to_string(), steps };
        let outcome = self.0.entry(shown).or_insert_with(|| new.clone());
        let count = outcome.count + 1;
        if steps < outcome.steps {
            *outcome = new;
        }
        outcome.count = count;
    }

    /// Returns the number of seeds with this result.
    pub fn count(&self, shown: Shown) -> u64 {
        self.0.get(&shown).map_or(0, |outcome| outcome.count)
    }

    /// Returns all outcomes, the expected one first.
    pub fn list(self) -> Vec<Outcome> {
        self.0.into_values().collect()
    }
}

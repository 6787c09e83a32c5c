//! Looks for a stored failure in a changed program.
//!
//! Any change shifts the timing of a program, so one run that passes proves little. A failure of servers is hunted near
//! its places: see `hunt`. Any other gets further seeds of its scenario. They prove nothing if the broken program would
//! have passed them too, so they first run on that program, as a *control*.

mod hunt;
mod migration;
mod outdated;
mod rate;

pub use hunt::Surroundings;
pub use outdated::{FoundBy, NewFailure, Recovery};
pub use rate::{Hypothesis, Rate};

use crate::hunt::{FailureKind, Nearby, PlaceCount, StoredPlace};
use crate::shrink::Reason;
use migration::StoredControl;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::interrupt;
use splitbrain_results::parallel;
use splitbrain_scenario::{Prepared, RunOptions, ScenarioFile};
use std::ops::Range;

/// A control ends early with so many failures. More would hardly shorten the later searches.
const ENOUGH_FAILURES: u32 = 5;
/// It must also show later whether the failure has become more frequent, and so takes this many seeds.
const ENOUGH_SEEDS: u32 = 16;
/// The measurement that is compared with it makes up for that small sample.
const FAILURES_OF_COMPARISON: u32 = 24;

/// A wrong fix can make a frequent bug far rarer than the control suggests. So a search has at least this many seeds,
/// unless its runs are so long that it takes this many steps first.
const THOROUGH_SEEDS: u64 = 200;
const THOROUGH_STEPS: u64 = 1_000_000;

/// The number of seeds for each thread between two looks at the results, if they are cheap.
const CHEAP_SEEDS_AT_ONCE: u64 = 8;

/// What the program that had the failure has shown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredControl")]
pub struct Control {
    /// Among the other seeds of the stored scenario that had the chance to fail.
    pub rate: Rate,
    /// Whether another known bug can have caused some of those failures.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub shared: bool,
    /// For servers: the places that the stored run has reached.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub places: Vec<StoredPlace>,
    /// For servers: the `workload` from which the stored run was drawn, or some of its keys.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub written: Option<Map<String, Value>>,
    /// For servers without `places`: a place of the failure that no failpoint of its scenario names.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub near: Option<StoredPlace>,
}

/// What the runs of a search have shown.
#[derive(Default)]
pub struct Findings {
    /// The number of runs.
    pub runs: u64,
    /// The number of seeds other than the stored one.
    pub seeds: u64,
    /// The number of those that had the chance to fail.
    pub tested: u64,
    /// The failure, if a run shows it. Otherwise the first failure of another check.
    pub failure: Option<Found>,
    /// What a hunt has done in all, and near the failure.
    pub hunted: Option<(PlaceCount, Nearby)>,
    /// The number of steps in all runs.
    steps: u64,
    /// The faults that the failure may need, and that have not struck yet: their indexes and headlines.
    idle: Vec<(usize, String)>,
    /// Why no run has tested the check so far.
    untested: Option<String>,
    /// Why the first run without a result has none.
    undecided: Option<String>,
}

impl Findings {
    /// Says why the runs prove nothing, although they pass.
    pub fn doubt(&self) -> Option<String> {
        let idle = || self.idle.first().map(|(_, fault)| format!("`{fault}` never strikes"));
        self.undecided.clone().or_else(idle).or(self.untested.clone())
    }

    /// Estimates the number of seeds among which `needed` have the chance to fail.
    pub fn seeds_for(&self, needed: u64) -> u64 {
        match self.tested {
            0 => needed,
            // The share of such seeds varies.
            tested if tested < self.seeds => (needed * self.seeds).div_ceil(tested) * 5 / 4,
            _ => needed,
        }
    }

    /// Returns whether the run shows the failure of this check.
    fn add(&mut self, (outcome, steps): (Outcome, u64), check: &str) -> bool {
        let is_same = matches!(&outcome, Outcome::Failed(found) if found.kind.reason.check == check);
        self.runs += 1;
        self.steps += steps;

        match outcome {
            Outcome::Failed(found) if is_same || self.failure.is_none() => self.failure = Some(*found),
            Outcome::Undecided(why) => _ = self.undecided.get_or_insert(why),
            Outcome::Passed { struck, missed } => {
                self.idle.retain(|(index, _)| !struck[*index]);
                self.untested = self.untested.take().and(missed);
            }
            Outcome::Failed(_) | Outcome::Beside => {}
        }
        is_same
    }
}

/// What one run has shown.
enum Outcome {
    Failed(Box<Found>),
    /// It has ended without a result, for this reason.
    Undecided(String),
    /// It has passed, but says nothing about the stored failure.
    Beside,
    Passed {
        /// For each fault, whether it has had an effect.
        struck: Vec<bool>,
        /// An assertion that must be true in some run and was not.
        missed: Option<String>,
    },
}

/// A run that fails.
pub struct Found {
    /// Its seed.
    pub seed: u64,
    /// A sentence about each of its strikes, if a hunt has chosen them.
    pub strikes: Vec<String>,
    /// Its scenario, if that is not the stored one.
    pub variant: Option<Box<ScenarioFile>>,
    /// The kind of its failure.
    pub kind: FailureKind,
    /// What was observed.
    pub evidence: String,
}

/// A stored failure, with today's programs.
#[derive(Clone, Copy)]
pub struct Stored<'a> {
    /// Its scenario.
    pub ready: &'a Prepared,
    /// Its seed.
    pub seed: u64,
    /// The check that has failed, or `stalled`.
    pub check: &'a str,
    /// The way in which it has failed, if its file says so.
    pub kind: Option<&'a str>,
    /// What was observed. A scenario does not say.
    pub evidence: Option<&'a str>,
    /// The indexes of the faults that had an effect, if its file has them.
    pub struck: Option<&'a [usize]>,
    /// Scenarios and the files of earlier releases have none.
    pub control: Option<&'a Control>,
}

impl Stored<'_> {
    /// Returns the number of further seeds that must pass. No number is enough if the control has no failure.
    pub fn seeds_needed(&self) -> Option<u64> {
        let budget = self.ready.kind().replay;
        let assumed = Hypothesis::Assumed(budget.assumed_one_in).seeds_needed();
        let needed = match self.control {
            // A shared rate is only an upper bound.
            Some(&Control { rate, shared: true, .. }) => Hypothesis::Measured(rate).seeds_needed()?.max(assumed?),
            Some(&Control { rate, .. }) => Hypothesis::Measured(rate).seeds_needed()?,
            None => assumed?,
        };
        Some(needed.max(budget.seeds_min))
    }

    /// Measures the rate of the control, with this many seeds or else within the usual budget. Returns `None` after an
    /// interrupt.
    pub fn measure(&self, seeds: Option<u64>, progress: &mut dyn FnMut(u64)) -> Option<Control> {
        let rate = self.count(seeds, &|rate| rate.failed >= ENOUGH_FAILURES && rate.seeds >= ENOUGH_SEEDS, progress)?;
        Some(Control { rate, written: self.control.and_then(|it| it.written.clone()), ..Control::default() })
    }

    /// Repeats the control with today's programs. Returns `None` after an interrupt.
    pub fn rate(&self, progress: &mut dyn FnMut(u64)) -> Option<Rate> {
        let is_enough = |rate: Rate| {
            rate.failed >= FAILURES_OF_COMPARISON || rate.passed() >= ENOUGH_SEEDS && rate.failed >= ENOUGH_FAILURES
        };
        self.count(None, &is_enough, progress)
    }

    /// Counts the other seeds that fail for the stored reason. Another bug of the same check must not raise the rate.
    fn count(
        &self,
        seeds: Option<u64>,
        is_enough: &dyn Fn(Rate) -> bool,
        progress: &mut dyn FnMut(u64),
    ) -> Option<Rate> {
        let mut rate = Rate::default();
        let others = self.other_seeds(0..seeds.unwrap_or(self.ready.kind().replay.runs_of_control));
        for ((outcome, _), count) in others.zip(1..) {
            rate.seeds += u32::from(self.is_tested_by(&outcome));
            rate.failed += u32::from(self.has_its_reason(&outcome));
            progress(count);
            if seeds.is_none() && is_enough(rate) {
                break;
            }
        }
        (!interrupt::is_set()).then_some(rate)
    }

    /// Begins the findings with the run of the stored seed.
    pub fn repeat(&self, first: &Summary) -> Findings {
        let file = &self.ready.scenario().file;
        let faults = first.faults.iter().map(|fault| fault.fault.clone()).enumerate();
        let idle = faults.filter(|(index, _)| self.may_need(*index, file, first)).collect();

        let untested = Some(format!("`{}` has nothing to judge", self.check));
        let mut findings = Findings { idle, untested, ..Findings::default() };
        findings.add(self.judge(self.seed, first), self.check);
        findings
    }

    /// Returns whether the findings have the stored check's failure.
    pub fn is_shown_by(&self, findings: &Findings) -> bool {
        findings.failure.as_ref().is_some_and(|found| found.kind.reason.check == self.check)
    }

    /// Goes on with other seeds until the check fails. Without a number of those, it takes as many as are needed, if
    /// the usual budget allows that.
    pub fn search(&self, findings: &mut Findings, seeds: Option<u64>, progress: &mut dyn FnMut(u64)) {
        let (budget, needed) = (self.ready.kind().replay, self.seeds_needed());
        for run in self.other_seeds(0..seeds.unwrap_or(budget.seeds_max)) {
            findings.seeds += 1;
            findings.tested += u64::from(self.is_tested_by(&run.0));
            progress(findings.seeds);
            if findings.add(run, self.check) {
                break;
            }

            let is_open = findings.failure.is_none() && findings.undecided.is_none() && findings.tested > 0;
            let lacks_seeds = needed.is_some_and(|needed| findings.tested < needed && needed <= budget.seeds_max);
            let is_cheap = findings.seeds < THOROUGH_SEEDS && findings.steps < THOROUGH_STEPS;
            if seeds.is_none() && findings.seeds >= budget.seeds_min && !(is_open && (is_cheap || lacks_seeds)) {
                break;
            }
        }
    }

    /// Runs some of the seeds after the stored one on all threads, and yields their results in order.
    fn other_seeds(&self, all: Range<u64>) -> impl Iterator<Item = (Outcome, u64)> {
        let each = if self.ready.kind().is_cheap_to_repeat { CHEAP_SEEDS_AT_ONCE } else { 1 };
        let size = each * rayon::current_num_threads() as u64;
        let batch = move |first: u64| {
            let run = |place: usize| {
                let seed = self.seed.wrapping_add(first + place as u64 + 1);
                self.judge(seed, &self.ready.run(seed, RunOptions::default()).summary)
            };
            parallel::map(size.min(all.end - first) as usize, run)
        };
        // An interrupt may have cut the runs short.
        (all.start..all.end).step_by(size as usize).flat_map(batch).take_while(|_| !interrupt::is_set())
    }

    /// Returns the outcome of a run, and the number of its steps.
    fn judge(&self, seed: u64, run: &Summary) -> (Outcome, u64) {
        let outcome = if let Some((reason, evidence)) = Reason::of(run, &self.ready.scenario().file.expect) {
            let evidence = evidence.to_string();
            let kind = FailureKind { reason, cause: None, sentence: evidence.clone() };
            Outcome::Failed(Box::new(Found { seed, strikes: Vec::new(), variant: None, kind, evidence }))
        } else if let Ending::Undecided(why) = &run.ending {
            Outcome::Undecided(format!("seed {seed} is undecided: {why}"))
        } else if has_judged(run, self.check) {
            let struck = Vec::from_iter(run.faults.iter().map(|count| count.effective > 0));
            Outcome::Passed { struck, missed: run.sometimes.missed_in_run().next() }
        } else {
            Outcome::Beside
        };
        (outcome, run.steps)
    }

    /// Returns whether a seed has had the chance to show the failure.
    fn is_tested_by(&self, outcome: &Outcome) -> bool {
        matches!(outcome, Outcome::Passed { .. })
            || matches!(outcome, Outcome::Failed(found) if found.kind.reason.check == self.check)
    }

    /// Returns whether a run fails the stored check in the same way.
    fn has_its_reason(&self, outcome: &Outcome) -> bool {
        let Outcome::Failed(found) = outcome else { return false };
        let is_same = |sentence| FailureKind::stored(self.check, self.kind, sentence, None).has_reason_of(&found.kind);
        found.kind.reason.check == self.check && self.evidence.is_none_or(is_same)
    }

    /// Without a record, these are the faults that do not depend on chance.
    fn may_need(&self, index: usize, file: &ScenarioFile, run: &Summary) -> bool {
        match self.struck {
            Some(struck) => struck.contains(&index),
            None if file.plan.is_some() => false,
            None => !run.faults[index].may_be_missing,
        }
    }
}

/// Returns whether a check has had something to judge. A program names its own assertions.
pub(crate) fn has_judged(run: &Summary, check: &str) -> bool {
    if let Some((_, property)) = run.sometimes.properties().find(|(name, _)| *name == check) {
        return !property.is_missed();
    }
    match run.checked.iter().find(|(name, _)| *name == check) {
        Some((_, count)) => *count > 0,
        // Limits and stalls need only clients, and the assertions of a driver exist only when they fail.
        None => !run.not_guaranteed.contains(&check) && (run.clients.done > 0 || run.clients.begun == 0),
    }
}

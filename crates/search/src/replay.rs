//! Looks for a stored failure around the faults that have caused it.
//!
//! Any change of a program shifts its timing and the calls that its failpoints meet, so one run that passes proves
//! little. Nor does any number of runs in which the broken program would have passed too. So the same search first runs
//! on that program, as a *control*. Only other seeds count in both, because they share no luck with the stored run.
//!
//! | module | content |
//! |---|---|
//! | `runs` | the runs of one seed |
//! | `moves`, `aim` | the failpoints at other calls of the stored seed; those of another seed |
//! | `anchor` | the failpoint that replaces a restart at a fixed time |
//! | `rate` | the number of seeds that must pass |

mod aim;
mod anchor;
mod moves;
mod rate;
mod runs;

pub use anchor::Anchor;
pub use moves::Requests;
pub use rate::{Hypothesis, NARROWING, PerMillion, Rate};

use crate::shrink::Reason;
use rayon::prelude::*;
use runs::{Outcome, Purpose, Run};
use serde::{Deserialize, Serialize};
use splitbrain_core::node::Nanos;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_engine::run::interrupt;
use splitbrain_scenario::{RunOptions, Runnable, ScenarioFile};

/// A control ends early with so many failures. More would hardly shorten the later searches.
const ENOUGH_FAILURES: u32 = 5;
/// It must also show later whether the failure has become more frequent, and so takes this many seeds or runs.
const ENOUGH_SEEDS: u32 = 16;
const ENOUGH_RUNS: u64 = 20;
/// The number of runs that the stored faults get for that, if an anchor could replace one of them.
const RUNS_BEFORE_ANCHOR: u64 = 32;
/// The measurement that is compared with it makes up for that small sample.
const FAILURES_OF_COMPARISON: u32 = 24;

/// A wrong fix can make a frequent bug far rarer than the hypothesis allows for. So a search has at least this many
/// seeds, unless its runs are so long that it takes this many steps first.
const THOROUGH_SEEDS: u64 = 200;
const THOROUGH_STEPS: u64 = 1_000_000;

/// Prepares a scenario, unless it is invalid.
pub type Load<'a> = &'a (dyn Fn(&ScenarioFile) -> Option<Box<dyn Runnable>> + Sync);

/// What the search has found in the program that had the failure.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Control {
    /// Among the seeds that had the chance to fail.
    pub rate: Rate,
    /// The time at which the last failpoint has struck in the stored run.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub strike: Option<Nanos>,
    /// The failpoint that the other seeds have, if the stored faults seldom fail in them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub anchor: Option<Anchor>,
    /// The rate without that. An anchor lets so many seeds fail that a rise would not show.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unanchored: Option<Rate>,
    /// Those of the scenario from which the stored run was drawn.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub written: Option<Requests>,
    /// Whether another known bug can have caused some of those failures.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shared: bool,
}

/// How far a control has come.
#[derive(Clone, Copy, Default)]
struct Count {
    rate: Rate,
    /// With those that had no chance to fail.
    seeds: u64,
    runs: u64,
}

/// What the runs of a search have shown.
#[derive(Default)]
pub struct Findings {
    /// The number of runs.
    pub runs: u64,
    /// The number of those that have a moved failpoint.
    pub moved: u64,
    /// The number of seeds other than the stored one.
    pub seeds: u64,
    /// The number of those that had the chance to fail.
    pub tested: u64,
    /// The failure, if a run shows it. Otherwise the first failure of another check.
    pub failure: Option<Found>,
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
    fn add(&mut self, run: Run, check: &str) -> bool {
        let is_same = run.shows(check);
        self.runs += 1;
        self.steps += run.steps;
        self.moved += u64::from(run.moved.is_some());

        match run.outcome {
            Outcome::Failed(found) if is_same || self.failure.is_none() => self.failure = Some(found),
            Outcome::Undecided(why) => _ = self.undecided.get_or_insert(why),
            Outcome::Passed { struck, missed } => {
                // Some call on some file always occurs, so it does not show that the run has reached the stored place.
                let is_anywhere = |index| run.moved.is_some_and(|how| how.index == index && how.is_anywhere);
                self.idle.retain(|(index, _)| !struck[*index] || is_anywhere(*index));
                self.untested = self.untested.take().and(missed);
            }
            Outcome::Failed(_) | Outcome::Beside => {}
        }
        is_same
    }
}

/// A run that fails.
pub struct Found {
    /// Its seed.
    pub seed: u64,
    /// Its failpoint, if that is not the stored one.
    pub failpoint: Option<String>,
    /// Its scenario, if that is not the stored one.
    pub variant: Option<Box<ScenarioFile>>,
    /// The kind of its failure.
    pub reason: Reason,
    /// What was observed.
    pub evidence: String,
    /// Whether it is a stall or a broken limit, and no wrong result.
    is_about_time: bool,
}

/// A stored failure, with today's programs.
#[derive(Clone, Copy)]
pub struct Stored<'a> {
    /// Its scenario.
    pub ready: &'a dyn Runnable,
    /// Prepares the variants of that.
    pub load: Load<'a>,
    /// Its seed.
    pub seed: u64,
    /// The check that has failed, or `stalled`.
    pub check: &'a str,
    /// What was observed. A scenario does not say.
    pub evidence: Option<&'a str>,
    /// The indexes of the faults that had an effect, if its file has them.
    pub struck: Option<&'a [usize]>,
    /// Scenarios and the files of earlier releases have none.
    pub control: Option<&'a Control>,
}

impl Stored<'_> {
    /// Returns what a search must exclude before the failure counts as fixed.
    pub fn hypothesis(&self) -> Hypothesis {
        let assumed = Hypothesis::Assumed(self.ready.kind().replay.assumed_one_in);
        let Some(&Control { rate, shared, .. }) = self.control else { return assumed };

        // A shared rate is only an upper bound.
        let measured = Hypothesis::Measured(rate);
        let is_too_high = shared && measured.seeds_needed().is_some_and(|seeds| Some(seeds) < assumed.seeds_needed());
        if is_too_high { assumed } else { measured }
    }

    /// Measures the control, with this many seeds or else within the usual budget. Returns `None` after an
    /// interrupt.
    pub fn measure(&self, seeds: Option<u64>, progress: &mut dyn FnMut(u64)) -> Option<Control> {
        // The later faults of the file belong to the recorded strike, wherever today's program has its call.
        let strike = self.control.and_then(|control| control.strike).or_else(|| {
            let (aim, options) = (self.aim()?, RunOptions { places: true, ..RunOptions::default() });
            aim.time_among(&self.ready.run_with(self.seed, options).observations.places.strikes)
        });
        let anchor = self.control.and_then(|control| control.anchor.clone());
        let anchor = anchor.filter(|anchor| self.with_anchor(anchor).is_some());
        let written = self.control.and_then(|control| control.written.clone());
        let mut control = Control { strike, anchor, written, ..Control::default() };
        let is_enough = |Count { rate, runs, .. }| {
            rate.failed >= ENOUGH_FAILURES && (rate.seeds >= ENOUGH_SEEDS || runs >= ENOUGH_RUNS)
        };

        // Only the recorded run is sure to show the window. An anchor makes each seed dearer, so it is the last resort.
        let may_anchor = self.control.is_none() && self.ready.kind().has_places && self.aim().is_none();
        let mut trial = Count::default();
        if may_anchor || control.anchor.is_some() {
            let is_over = |count| is_enough(count) || count.runs >= RUNS_BEFORE_ANCHOR;
            trial = Stored { control: None, ..*self }.count(trial, None, &is_over, progress)?;
        }
        if may_anchor
            && trial.rate.failed < ENOUGH_FAILURES
            && let Some((anchor, time)) = self.find_anchor()
        {
            (control.anchor, control.strike) = (Some(anchor), Some(time));
        }
        control.unanchored = control.anchor.is_some().then_some(trial.rate);

        // Without an anchor, the trial was the beginning of the control.
        let begun = if control.anchor.is_none() && seeds.is_none() { trial } else { Count::default() };
        let Count { rate, .. } =
            Stored { control: Some(&control), ..*self }.count(begun, seeds, &is_enough, progress)?;
        Some(Control { rate, ..control })
    }

    /// Repeats the control with today's programs, but without its anchor. Returns `None` after an interrupt.
    pub fn rate(&self, progress: &mut dyn FnMut(u64)) -> Option<Rate> {
        let is_enough = |Count { rate, .. }| {
            rate.failed >= FAILURES_OF_COMPARISON || rate.passed() >= ENOUGH_SEEDS && rate.failed >= ENOUGH_FAILURES
        };
        let control = self.control.filter(|control| control.anchor.is_none());
        Some(Stored { control, ..*self }.count(Count::default(), None, &is_enough, progress)?.rate)
    }

    /// Returns the scenario of the other seeds, unless it is the stored one.
    fn anchored(&self) -> Result<Option<Box<dyn Runnable>>, String> {
        let anchor = self.control.and_then(|control| control.anchor.as_ref());
        let misfit = || "the `anchor` of the control does not fit the scenario".to_owned();
        anchor.map(|anchor| self.with_anchor(anchor).ok_or_else(misfit)).transpose()
    }

    /// Counts the other seeds that fail for the stored reason. Another bug of the same check must not raise the rate.
    fn count(
        &self,
        mut count: Count,
        seeds: Option<u64>,
        is_enough: &dyn Fn(Count) -> bool,
        progress: &mut dyn FnMut(u64),
    ) -> Option<Count> {
        let runs_max = self.ready.kind().replay.runs_of_control;
        let anchored = self.anchored().expect("`measure` drops an anchor that does not fit");
        let varied = Stored { ready: anchored.as_deref().unwrap_or(self.ready), ..*self };

        let mut others = varied.other_seeds(count.seeds..seeds.unwrap_or(runs_max), Purpose::Control);
        while (seeds.is_some() || !is_enough(count) && count.runs < runs_max)
            && let Some(runs) = others.next()
        {
            count.seeds += 1;
            count.runs += runs.len() as u64;
            count.rate.seeds += u32::from(varied.is_tested_by(&runs));
            count.rate.failed += u32::from(runs.iter().any(|run| self.has_its_reason(run)));
            progress(count.seeds);
        }
        (!interrupt::is_set()).then_some(count)
    }

    /// Continues after the run of the stored seed until the check fails: with the moved failpoints, and then with other
    /// seeds. Without a number of those, it takes as many as exclude the hypothesis, if the usual budget allows that.
    pub fn search(&self, first: &Summary, seeds: Option<u64>, progress: &mut dyn FnMut(u64)) -> Findings {
        let file = &self.ready.scenario().file;
        let faults = first.faults.iter().map(|fault| fault.fault.clone()).enumerate();
        let idle = faults.filter(|(index, _)| self.may_need(*index, file, first)).collect();

        let untested = Some(format!("`{}` has nothing to judge", self.check));
        let mut findings = Findings { idle, untested, ..Findings::default() };
        if findings.add(self.judge(self.ready, self.seed, first, None), self.check) || self.fails_nearby(&mut findings)
        {
            return findings;
        }

        match self.anchored() {
            Ok(None) => self.search_other_seeds(&mut findings, seeds, progress),
            Ok(Some(ready)) => {
                // An edit can remove the call of the anchor.
                let anchor = self.control.and_then(|control| control.anchor.as_ref());
                findings.idle.extend(anchor.map(|Anchor { index, fault }| (*index, fault.headline())));
                Stored { ready: &*ready, ..*self }.search_other_seeds(&mut findings, seeds, progress);

                if let Some(found) = findings.failure.as_mut().filter(|found| found.seed != self.seed) {
                    found.variant.get_or_insert_with(|| Box::new(ready.scenario().file.clone()));
                }
            }
            Err(why) => findings.undecided = Some(why),
        }
        findings
    }

    fn search_other_seeds(&self, findings: &mut Findings, seeds: Option<u64>, progress: &mut dyn FnMut(u64)) {
        let (budget, needed) = (self.ready.kind().replay, self.hypothesis().seeds_needed());
        for runs in self.other_seeds(0..seeds.unwrap_or(budget.seeds_max), Purpose::Search) {
            findings.seeds += 1;
            findings.tested += u64::from(self.is_tested_by(&runs));
            progress(findings.seeds);
            if runs.into_iter().any(|run| findings.add(run, self.check)) {
                break;
            }

            let is_open = findings.failure.is_none() && findings.undecided.is_none() && findings.tested > 0;
            let lacks_seeds = needed.is_some_and(|needed| findings.tested < needed);
            let is_in_reach = needed.is_some_and(|needed| needed <= budget.seeds_max);
            let is_cheap = findings.seeds < THOROUGH_SEEDS && findings.steps < THOROUGH_STEPS;
            let goes_on = is_open && (is_cheap || lacks_seeds && is_in_reach);
            if seeds.is_none() && findings.seeds >= budget.seeds_min && !goes_on {
                break;
            }
        }
    }

    /// What leads up to a failpoint may be rare, and the stored seed is the most likely to have it.
    fn fails_nearby(&self, findings: &mut Findings) -> bool {
        let run = |(how, file): &(_, ScenarioFile)| {
            let ready = (self.load)(file)?;
            Some(self.judge(&*ready, self.seed, &ready.run(self.seed, false).summary, Some(*how)))
        };
        moves::moved(&self.ready.scenario().file).chunks(rayon::current_num_threads()).any(|batch| {
            let runs: Vec<Run> = batch.par_iter().filter_map(run).collect();
            interrupt::is_set() || runs.into_iter().any(|run| findings.add(run, self.check))
        })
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

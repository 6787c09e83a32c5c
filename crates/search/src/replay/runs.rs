//! The runs that one seed gets in the search for a stored failure.

use super::aim::{Aim, with_stall};
use super::moves::{Move, ending_at_last_fault, with_other_load};
use super::{Found, Stored};
use crate::hunt::Calls;
use crate::shrink::Reason;
use rayon::prelude::*;
use serde_json::json;
use splitbrain_core::node::{self, Stream};
use splitbrain_engine::faults::declared::Kind;
use splitbrain_engine::observe::summary::{Ending, Summary};
use splitbrain_engine::run::interrupt;
use splitbrain_scenario::{RunOptions, Runnable, ScenarioFile};
use std::ops::Range;

/// The number of seeds for each thread between two looks at the results, if they are cheap.
const CHEAP_SEEDS_AT_ONCE: u64 = 8;

/// A search may have further runs than its control. That only lowers the chance of a miss.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    Control,
    Search,
}

/// What one run has shown.
pub struct Run {
    pub moved: Option<Move>,
    pub outcome: Outcome,
    pub steps: u64,
}

pub enum Outcome {
    Failed(Found),
    /// It has ended without a result, for this reason.
    Undecided(String),
    /// It has passed, but says nothing about the stored failure.
    Beside,
    Passed {
        /// For each fault, whether it has had an effect.
        struck: Vec<bool>,
        /// An assertion that must be true in some run and was not, although all failpoints have struck.
        missed: Option<String>,
    },
}

impl Run {
    pub fn shows(&self, check: &str) -> bool {
        matches!(&self.outcome, Outcome::Failed(found) if found.reason.check == check)
    }

    /// For a run that the control lacks. The search itself may have made the servers too slow.
    fn only_wrong_result(self) -> Run {
        match &self.outcome {
            Outcome::Failed(Found { is_about_time: false, .. }) => self,
            _ => Run { outcome: Outcome::Beside, ..self },
        }
    }
}

impl Stored<'_> {
    pub(super) fn aim(&self) -> Option<Aim<'_>> {
        Aim::of(&self.ready.scenario().file, self.struck, self.control.and_then(|control| control.strike))
    }

    /// Runs some of the seeds after the stored one on all threads, and yields the runs of each in their order.
    pub(super) fn other_seeds(&self, all: Range<u64>, purpose: Purpose) -> impl Iterator<Item = Vec<Run>> {
        let each = if self.ready.kind().is_cheap_to_repeat { CHEAP_SEEDS_AT_ONCE } else { 1 };
        let size = each * rayon::current_num_threads() as u64;
        let batch = move |first: u64| {
            let steps = Vec::from_iter(first..all.end.min(first.saturating_add(size)));
            steps
                .par_iter()
                .map(|step| self.runs_under_load(self.seed.wrapping_add(step + 1), purpose))
                .collect::<Vec<_>>()
        };
        // An interrupt may have cut the runs short.
        (all.start..all.end).step_by(size as usize).flat_map(batch).take_while(|_| !interrupt::is_set())
    }

    /// Returns whether a seed has had the chance to show the failure.
    pub(super) fn is_tested_by(&self, runs: &[Run]) -> bool {
        let aimed = self.aim().map(|aim| aim.index);
        let tests =
            |run: &Run| matches!(&run.outcome, Outcome::Passed { struck, .. } if aimed.is_none_or(|it| struck[it]));
        runs.iter().any(|run| run.shows(self.check) || tests(run))
    }

    /// Returns whether a run fails the stored check with the same form of evidence.
    pub(super) fn has_its_reason(&self, run: &Run) -> bool {
        let Outcome::Failed(found) = &run.outcome else { return false };
        let reason = |evidence| Reason::new(self.check, evidence);
        run.shows(self.check) && self.evidence.is_none_or(|stored| reason(stored) == reason(&found.evidence))
    }

    /// A search repeats the seeds of servers with another load.
    fn runs_under_load(&self, seed: u64, purpose: Purpose) -> Vec<Run> {
        let plain = self.runs_of(seed, purpose);
        let goes_on = purpose == Purpose::Search
            && self.ready.kind().has_places
            && !plain.iter().any(|run| run.shows(self.check));
        let (stored, written) = (&self.ready.scenario().file, self.control.and_then(|it| it.written.as_ref()));
        let file = goes_on.then(|| with_other_load(stored, written, seed, self.ready.base_timeout())).flatten();
        let Some(ready) = file.and_then(|file| (self.load)(&file)) else { return plain };

        let runs = Stored { ready: &*ready, ..*self }.runs_of(seed, Purpose::Control);
        let mut runs = Vec::from_iter(runs.into_iter().map(Run::only_wrong_result));
        for run in &mut runs {
            if let Outcome::Failed(found) = &mut run.outcome {
                found.variant.get_or_insert_with(|| Box::new(ready.scenario().file.clone()));
            }
        }
        plain.into_iter().chain(runs).collect()
    }

    /// Ends at the first run that shows the failure.
    fn runs_of(&self, seed: u64, purpose: Purpose) -> Vec<Run> {
        let stored = &self.ready.scenario().file;
        // A start that all seeds share would repeat the luck of the stored run.
        let load = |mut file: ScenarioFile| {
            file.config.get_mut("boot_seed").into_iter().for_each(|value| *value = json!(seed));
            (self.load)(&file)
        };
        let run = |ready: &dyn Runnable, moved| self.judge(ready, seed, &ready.run(seed, false).summary, moved);

        let draws = &mut Stream::new(seed, node::Purpose::Swarm, 0);
        let (mut runs, mut variants, mut further) = (Vec::new(), Vec::new(), None);
        if let Some(aim) = self.aim()
            && let Some(probe) = load(aim.probe())
        {
            let finished = probe.run_with(seed, RunOptions { places: true, ..RunOptions::default() });
            let calls = Calls::of_run(&*probe, &finished.observations);
            let how = Move { index: aim.index, is_anywhere: false };
            variants
                .extend(aim.variants(&calls, probe.base_timeout(), draws).into_iter().map(|file| (Some(how), file)));
            if purpose == Purpose::Search {
                further = aim.with_kill(&calls, draws);
            }

            // It lacks the faults that the failure needs, so only a failure of its own would say something.
            let own = self.judge(&*probe, seed, &finished.summary, None);
            runs.push(if let Outcome::Failed(_) = own.outcome { own } else { Run { outcome: Outcome::Beside, ..own } });
        }

        if variants.is_empty() {
            let own_start = stored.config.contains_key("boot_seed").then(|| load(stored.clone())).flatten();
            let ready = own_start.as_deref().unwrap_or(self.ready);
            let places = purpose == Purpose::Search && ready.kind().has_places;
            let finished = ready.run_with(seed, RunOptions { places, ..RunOptions::default() });
            runs.push(self.judge(ready, seed, &finished.summary, None));

            if places {
                further =
                    with_stall(stored, &Calls::of_run(ready, &finished.observations), ready.base_timeout(), draws);
            }
            let cut_short = ending_at_last_fault(stored).filter(|_| self.ready.kind().shrinks_by_time);
            variants.extend(cut_short.map(|file| (None, file)));
        }
        for (moved, file) in variants {
            if runs.iter().any(|run| run.shows(self.check)) {
                break;
            }
            runs.extend(load(file).map(|ready| run(&*ready, moved)));
        }
        if !runs.iter().any(|run| run.shows(self.check)) {
            let how = Move { index: self.aim().map_or(stored.faults.len(), |aim| aim.index), is_anywhere: false };
            runs.extend(further.and_then(load).map(|ready| run(&*ready, Some(how)).only_wrong_result()));
        }
        runs
    }

    pub(super) fn judge(&self, ready: &dyn Runnable, seed: u64, run: &Summary, moved: Option<Move>) -> Run {
        let file = &ready.scenario().file;
        let outcome = if let Some((reason, evidence)) = Reason::of(run, &file.expect) {
            let failpoint = moved.and_then(|how| serde_json::to_string(&file.faults[how.index]).ok());
            let variant = (!std::ptr::addr_eq(ready, self.ready)).then(|| Box::new(file.clone()));
            let mut checks =
                run.checked.iter().map(|(name, _)| *name).chain(run.sometimes.properties().map(|(name, _)| name));
            let is_about_time = !checks.any(|name| name == reason.check);
            Outcome::Failed(Found { seed, failpoint, variant, reason, evidence, is_about_time })
        } else if let Ending::Undecided(why) = &run.ending {
            Outcome::Undecided(format!("seed {seed} is undecided: {why}"))
        } else if has_judged(run, self.check) {
            let struck = Vec::from_iter(run.faults.iter().map(|count| count.effective > 0));
            // A failpoint that misses is either idle or not needed.
            let misses =
                file.faults.iter().zip(&struck).any(|(it, struck)| matches!(it.kind, Kind::Failpoint(_)) && !struck);
            Outcome::Passed { struck, missed: run.sometimes.missed_in_run().next().filter(|_| !misses) }
        } else {
            Outcome::Beside
        };
        Run { moved, outcome, steps: run.steps }
    }
}

/// Returns whether a check has had something to judge. A program names its own assertions.
fn has_judged(run: &Summary, check: &str) -> bool {
    if let Some((_, property)) = run.sometimes.properties().find(|(name, _)| *name == check) {
        return !property.is_missed();
    }
    match run.checked.iter().find(|(name, _)| *name == check) {
        Some((_, count)) => *count > 0,
        // Limits and stalls need only clients, and the assertions of a driver exist only when they fail.
        None => !run.not_guaranteed.contains(&check) && (run.clients.done > 0 || run.clients.begun == 0),
    }
}

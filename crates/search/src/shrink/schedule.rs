//! Turns a failing run into a short schedule, and derives its settings from the steps that remain.

use crate::shrink::derived::variants;
use crate::shrink::settings::{Failure, Load, fails, fails_without_bugs, fresh_starts};
use crate::shrink::steps::{Budget, START, Shrinker};
use crate::shrink::{Reason, first_failure};
use splitbrain_engine::observe::summary::Summary;
use splitbrain_engine::run::interrupt;
use splitbrain_engine::run::schedule::of_recording;
use splitbrain_scenario::ScenarioFile;
use std::iter::successors;

/// The number of steps that may be played to compare one run with others.
const BRIEF_STEPS: u64 = 80_000;

/// A schedule of more steps is slow to shrink.
const LONG: u64 = 1_500;

/// If no run is shorter than that, the search for one gets so many times its budget.
const PATIENCE: u64 = 12;

/// That budget would not last for enough runs of more steps.
const HOPELESS: u64 = 60_000;

/// A run of more steps takes seconds to become a schedule, which only the last one is worth.
const VERY_LONG: u64 = 10_000;

/// A slice of a program's work takes about as long as so many of its other steps.
const STEPS_PER_SLICE: u64 = 10;

/// A schedule of at most so many steps is good enough.
pub const SHORT: u64 = 14;

/// A reader minds a setting as much as so many steps.
const STEPS_PER_SETTING: u64 = 4;

/// A schedule that repeats a failure.
#[derive(Clone, Debug)]
pub struct Schedule {
    /// The failure. Its steps are the lines of the schedule, without the choices.
    pub failure: Failure,
    /// Whether no single step can be removed. `false` only if the search has ended early.
    pub all_needed: bool,
}

/// What shrinking is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// It removes steps, and so many are left.
    Steps(usize),
    /// It removes settings, nodes and clients from a schedule with so many steps.
    Settings(usize),
    /// It looks for a simpler run from another seed, and has one with so many steps.
    Seeds(usize),
}

/// The part of the search that a schedule gets.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effort {
    /// It only loses its impossible lines.
    None,
    /// It loses the requests that have nothing to do with the violation.
    Requests,
    /// It loses most steps.
    Most,
    /// It also loses the steps that can only go together.
    All,
}

struct Search<'s> {
    load: &'s Load<'s>,
    needs_bugs: bool,
    /// See [`Failure::shrinks_to_excerpt`]. A schedule no longer says that its links keep their order.
    keeps_evidence: bool,
    keeps_order: bool,
    /// The number of steps that further attempts may play.
    budget: u64,
    /// Whether a further search follows.
    is_brief: bool,
    /// What each attempt costs besides its steps, in steps.
    overhead: u64,
    progress: &'s mut dyn FnMut(Phase),
}

/// Returns the shortest schedule that was found for a failure, or `None` if no schedule repeats it.
pub fn smallest_schedule(load: &Load, failure: &Failure, progress: &mut dyn FnMut(Phase)) -> Option<Schedule> {
    let (needs_bugs, kind) = (!fails_without_bugs(load, failure), failure.kind());
    let mut search = Search {
        load,
        needs_bugs,
        keeps_evidence: failure.shrinks_to_excerpt(),
        keeps_order: failure.assumes.ordered_links,
        budget: 0,
        is_brief: true,
        overhead: START,
        progress,
    };
    if !kind.is_cheap_to_repeat {
        return search.in_few_runs(failure);
    }

    let mut best = failure.clone();
    if failure.file.schedule.is_none() {
        let failure = &cut_off(load, failure, needs_bugs);
        let first = search.shrink(failure, BRIEF_STEPS / 2 + failure.steps, Effort::Most)?;
        best = search.with_fresh_starts(failure, first).failure;
    }

    search.is_brief = false;
    let last = search.shrink(&best, kind.shrinking_steps, Effort::All);
    last.or_else(|| best.file.schedule.is_some().then_some(Schedule { failure: best, all_needed: false }))
}

/// Ends a long run early, if it still fails then. A history is checked only at the end, long after its mistake.
fn cut_off(load: &Load, failure: &Failure, needs_bugs: bool) -> Failure {
    let limits = successors(Some(LONG), |events| Some(events * 3)).take_while(|events| 2 * events < failure.steps);
    let mut shorter = limits.filter_map(|events| {
        let mut file = failure.file.clone();
        file.run.events = events.min(file.run.events);
        fails(load, &file, failure, needs_bugs)
    });
    shorter.next().unwrap_or_else(|| failure.clone())
}

/// Returns how much a reader has to understand, in steps.
fn size(Failure { steps, file, .. }: &Failure) -> u64 {
    steps + STEPS_PER_SETTING * file.config.len() as u64 + u64::from(file.nodes)
}

impl Search<'_> {
    /// Shrinks the failure of a program. An interrupt ends its runs, so each phase has a schedule to show for itself.
    fn in_few_runs(&mut self, failure: &Failure) -> Option<Schedule> {
        let kind = failure.kind();
        (self.is_brief, self.budget) = (false, kind.shrinking_steps);
        let mut best = self.remove_steps(failure, Effort::None)?;

        best = self.remove_steps(&best.failure, Effort::Requests).unwrap_or(best);

        if let Some(key) = kind.key_for_fewer_steps {
            let mut variant = best.failure.clone();
            variant.file.config.insert(key.to_owned(), true.into());
            variant.file.lenient = true;
            let variant = self.remove_steps(&variant, Effort::None);
            if let Some(variant) = variant.filter(|variant| size(&variant.failure) < size(&best.failure)) {
                // The work of the saved steps remains.
                self.overhead += STEPS_PER_SLICE * (best.failure.steps - variant.failure.steps);
                best = variant;
            }
        }

        self.shrink(&best.failure, self.budget, Effort::Most).or(Some(best))
    }

    /// Steps cannot shed a feature that has shaped all of them, but another run may never have had it. A shorter run is
    /// also much quicker to shrink, so it is worth a longer search if there is no short schedule yet.
    fn with_fresh_starts(&mut self, failure: &Failure, mut best: Schedule) -> Schedule {
        for (patience, good_enough) in [(1, SHORT), (PATIENCE, LONG)] {
            if best.failure.steps <= good_enough || patience > 1 && best.failure.steps > HOPELESS {
                break;
            }
            let needed = best.all_needed.then_some(&best.failure.file);
            let report = &mut |found: &Failure| (self.progress)(Phase::Seeds(found.steps as usize));
            let starts = fresh_starts(self.load, (failure, needed), patience, report);
            for start in starts {
                let other = self.shrink(&cut_off(self.load, &start, self.needs_bugs), BRIEF_STEPS, Effort::Most);
                let other = other.filter(|other| !(self.needs_bugs && fails_without_bugs(self.load, &other.failure)));
                best = other.filter(|other| size(&other.failure) < size(&best.failure)).unwrap_or(best);
                if best.failure.steps <= SHORT {
                    break;
                }
            }
        }
        best
    }

    /// Removes steps and settings within a budget, and with no more than this effort.
    fn shrink(&mut self, failure: &Failure, budget: u64, most: Effort) -> Option<Schedule> {
        if self.is_brief && failure.steps > VERY_LONG {
            return Some(Schedule { failure: failure.clone(), all_needed: false });
        }
        self.budget = budget;
        let mut best = self.remove_steps(failure, Effort::Most)?;

        // With other settings, more steps may go, and without those more settings.
        let mut effort = Effort::Most;
        while !self.is_stopped() && best.failure.file.schedule.is_some() {
            let before = best.failure.file.clone();
            best = self.remove_settings(best);
            best = self.remove_steps(&best.failure, effort).unwrap_or(best);

            effort = match best.failure.file == before {
                true if effort == most => break,
                true => most,
                false => Effort::Most,
            };
        }
        Some(Schedule { all_needed: !self.is_stopped() && best.failure.file.schedule.is_some(), ..best })
    }

    fn is_stopped(&self) -> bool {
        self.budget == 0 || interrupt::is_set()
    }

    fn remove_steps(&mut self, failure: &Failure, effort: Effort) -> Option<Schedule> {
        let ready = (self.load)(&failure.file)?;
        let mut replay = ready.steps(failure.seed()).ok()?;
        if effort != Effort::None && !self.keeps_evidence && !self.keeps_order {
            replay.loosen();
        }

        let mut steps: Vec<usize> = (0..replay.count()).collect();
        if effort != Effort::None {
            let may_change = !self.keeps_evidence;
            let fails = |summary: &Summary| {
                Reason::of(summary, &failure.file.expect).is_some_and(|(reason, evidence)| {
                    reason == failure.reason && (may_change || evidence.has_arguments_of(&failure.evidence))
                })
            };
            let mut progress = |left| (self.progress)(Phase::Steps(left));
            let budget = Budget { steps: self.budget, overhead: self.overhead };

            let mut shrinker = Shrinker::start(&*replay, &fails, budget, &mut progress)?;
            match effort {
                Effort::All => shrinker.remove_rest(),
                Effort::Most => shrinker.remove_most(),
                Effort::None | Effort::Requests => {}
            }
            self.budget = shrinker.budget();
            steps = shrinker.remaining().steps;
        }

        // Writing a long schedule is slow, and a brief search will probably find a better one.
        if self.is_brief && steps.len() as u64 > LONG {
            return Some(Schedule { failure: failure.clone(), all_needed: false });
        }

        // The schedule must also fail outside of this search.
        let played = replay.play(&steps, true);
        let file = failure.file.clone().played(of_recording(&played.recording?, failure.file.nodes));
        let found = first_failure(self.load, &ScenarioFile { lenient: false, ..file }, 0)?;
        let found = Failure { steps: played.steps.len() as u64, ..found };
        (found.reason == failure.reason).then_some(Schedule { failure: found, all_needed: false })
    }

    /// Continues with the first variant that still fails, until none does.
    fn remove_settings(&mut self, mut best: Schedule) -> Schedule {
        loop {
            let Failure { file, steps, .. } = &best.failure;
            (self.progress)(Phase::Settings(*steps as usize));

            let simpler = variants(file, best.failure.kind().varies_config).find_map(|variant| {
                // A lenient schedule is played twice.
                self.budget = self.budget.saturating_sub(2 * (steps + self.overhead));
                let is_allowed = !self.is_stopped();
                let found = is_allowed.then(|| fails(self.load, &variant, &best.failure, self.needs_bugs))??;
                self.remove_steps(&found, Effort::None).filter(|simpler| simpler.failure.file != *file)
            });
            match simpler {
                Some(simpler) => best = simpler,
                None => return best,
            }
        }
    }
}

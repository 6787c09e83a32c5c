//! Simplifies the scenario of a run from a seed.

use crate::shrink::Reason;
use crate::shrink::changes::{CHANGES, CHANGES_BEFORE_SCHEDULES, Change, fewer_faults, variants};
use splitbrain_core::design::Assumptions;
use splitbrain_core::node::{Harness, Nanos};
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_engine::config::Order;
use splitbrain_engine::faults::declared::Fault;
use splitbrain_engine::observe::summary::{BEYOND_BUDGET, Summary};
use splitbrain_engine::run::interrupt;
use splitbrain_results::parallel;
use splitbrain_scenario::{NodeKind, Prepared, RunOptions, ScenarioFile, Seed};
use std::sync::atomic::{AtomicU64, Ordering};

/// Prepares a scenario. Returns `None` if it is invalid, for example because a fault names a removed node.
pub type Load<'l> = dyn Fn(&ScenarioFile) -> Option<Box<Prepared>> + Sync + 'l;

/// A scenario with a seed from which it fails.
#[derive(Clone, Debug)]
pub struct Failure {
    /// The scenario. Its `seed` is the one from which it fails.
    pub file: ScenarioFile,
    /// The number of steps until the failure.
    pub steps: u64,
    /// The time of the failure.
    pub time: Nanos,
    /// The reason of the failure.
    pub reason: Reason,
    /// What was observed.
    pub evidence: Evidence,
    /// Whether the nodes run an external program, whose runs are slow.
    pub is_external: bool,
    /// Whether they are a user's own design, whose settings and size must stay.
    pub is_design: bool,
    /// What such a design assumes, also by the order of the links in its scenario.
    pub assumes: Assumptions,
}

impl Failure {
    /// Runs the scenario from `seed`. Returns `None` if it does not fail.
    fn of(file: &ScenarioFile, seed: u64, ready: &Prepared) -> Option<Self> {
        Failure::in_summary(file, seed, ready, &ready.run(seed, RunOptions::default()).summary)
    }

    fn in_summary(file: &ScenarioFile, seed: u64, ready: &Prepared, summary: &Summary) -> Option<Self> {
        let (reason, evidence) = Reason::of(summary, &file.expect)?;
        let seed = file.schedule.is_none().then_some(Seed(seed));
        let file = ScenarioFile { seed, seeds: None, ..file.clone() };
        let design = ready.harness().design;
        let assumes = design.as_ref().map(|design| Assumptions {
            ordered_links: design.assumes.ordered_links || file.network.order == Order::Fifo,
            ..design.assumes
        });
        Some(Failure {
            file,
            steps: summary.steps,
            time: summary.time,
            reason,
            evidence,
            is_external: ready.is_external(),
            is_design: design.is_some(),
            assumes: assumes.unwrap_or_default(),
        })
    }

    pub(super) fn kind(&self) -> NodeKind {
        let mut harness = Harness::default();
        harness.design = self.is_design.then(Default::default);
        NodeKind::of(self.is_external, &harness)
    }

    /// Returns whether a run without some of its steps can break an assumption, and so fail for another cause. Its
    /// steps then shrink only to an excerpt that leaves the evidence as it is.
    pub fn shrinks_to_excerpt(&self) -> bool {
        self.assumes.timing || self.assumes.ordered_links && self.assumes.no_loss
    }

    /// Returns the seed from which the scenario fails.
    pub fn seed(&self) -> u64 {
        self.file.seed.map_or(0, |Seed(seed)| seed)
    }
}

/// The maximum number of steps that the other seeds of one change may take together, once the old seed no longer fails.
const OTHER_STEPS: u64 = 40_000;
/// The number of steps after which the scenario is simplified no further.
const SETTINGS_STEPS: u64 = 2_500_000;
/// A rare failure needs so many other seeds to show again, however long its runs are.
const SEEDS_MIN: u64 = 20;
/// The maximum number of other seeds from which a scenario runs without its planted bugs.
const CONTROL_SEEDS: u64 = 12;
/// However long a failure is, that budget lasts for so many runs like it.
const RUNS_MIN: u64 = 8;
/// The number of steps after which a search for fresh starts ends.
const FRESH_STEPS: u64 = 150_000;
/// That search ends a run after so many events for each step of the shortest failure, and so many more.
const EVENTS_PER_STEP: u64 = 3;
const EVENTS_AT_START: u64 = 500;
/// The maximum number of fresh starts that one search returns.
const FRESH_STARTS_MAX: usize = 2;
/// Fewer seeds say nothing about whether a part is needed.
const PART_SEEDS_MIN: u64 = 8;
/// The maximum number of steps of the failures that are tried as schedules.
const ALTERNATIVE_STEPS: u64 = 10_000;
/// The maximum number of faults at fixed times that are easier to understand than a single fault that reacts to events.
const FROZEN_FAULTS: usize = 3;
/// The maximum number of rounds through all changes.
const ROUNDS: usize = 4;

/// Runs a scenario from `seed`. Returns the failure, or `None` if there is none.
pub fn first_failure(load: &Load, file: &ScenarioFile, seed: u64) -> Option<Failure> {
    Failure::of(file, seed, load(file)?.as_ref())
}

/// Simplifies the scenario as long as it fails for the same reason. Calls `progress` after each simplification. After
/// an interrupt, returns the simplest scenario so far.
pub fn shrink_settings(load: &Load, failure: Failure, mut progress: impl FnMut(&Failure)) -> Failure {
    let budget =
        Budget { in_all: SETTINGS_STEPS + RUNS_MIN * failure.steps, for_seeds: OTHER_STEPS, seeds_min: SEEDS_MIN };
    let mut attempts = Attempts::new(load, &failure, budget);
    attempts.has_control = attempts.needs_bugs && !is_usual_without_bugs(load, &failure);
    attempts.simplify(failure, &CHANGES, &mut progress)
}

/// Looks briefly for simpler runs that fail in the same way. `needed` has the keys of `config` that the schedule of
/// this one needs, and `patience` multiplies the budget.
pub(super) fn fresh_starts(
    load: &Load,
    (failure, needed): (&Failure, Option<&ScenarioFile>),
    patience: u64,
    progress: &mut dyn FnMut(&Failure),
) -> Vec<Failure> {
    // Only shorter runs are of interest, and one that passes would go on far longer. But some checks need the end.
    let steps = AtomicU64::new(failure.steps);
    let cut_off = |file: &ScenarioFile| {
        let mut file = file.clone();
        file.run.events = file.run.events.min(EVENTS_PER_STEP * steps.load(Ordering::Relaxed) + EVENTS_AT_START);
        load(&file)
    };
    let may_cut_off =
        first_failure(&cut_off, &failure.file, failure.seed()).is_some_and(|it| it.reason == failure.reason);
    let load: &Load = if may_cut_off { &cut_off } else { load };

    let budget = Budget { in_all: patience * FRESH_STEPS, for_seeds: patience * OTHER_STEPS / 2, seeds_min: 0 };
    let mut attempts = Attempts::new(load, failure, budget);
    let plainer =
        variants(failure, needed, |file, needed| file.config.retain(|key, _| needed.config.contains_key(key)));
    let start = attempts.first_failing(plainer, failure).unwrap_or_else(|| failure.clone());

    steps.store(start.steps, Ordering::Relaxed);
    let simple = attempts.simplify(start, &CHANGES_BEFORE_SCHEDULES, &mut |found| {
        steps.store(found.steps, Ordering::Relaxed);
        progress(found);
    });

    let mut starts = alternatives(load, simple);
    starts.retain(|start| start.steps < failure.steps || start.file.config != failure.file.config);
    starts.truncate(FRESH_STARTS_MAX);
    starts
}

/// Replaces faults that depend on chance or react to events by what they have done in this run: faults at fixed times,
/// on certain nodes. Then removes those that are not needed. Returns the same failure if too many remain.
pub fn freeze_faults(load: &Load, failure: Failure) -> Failure {
    let needs_bugs = !fails_without_bugs(load, &failure);
    let recorded =
        load(&failure.file).and_then(|ready| ready.run(failure.seed(), RunOptions::recording(true)).recording);
    let Some(recording) = recorded else { return failure };
    let file = ScenarioFile { faults: recording.faults, ..failure.file.clone() };
    let Some(mut frozen) = fails(load, &file, &failure, needs_bugs) else { return failure };
    let mut attempts = (0..SETTINGS_STEPS / frozen.steps.max(1)).take_while(|_| !interrupt::is_set());
    loop {
        let simpler = fewer_faults(&frozen).into_iter().filter(|file| *file != frozen.file).zip(&mut attempts);
        let Some(found) = simpler.into_iter().find_map(|(file, _)| fails(load, &file, &frozen, needs_bugs)) else {
            break;
        };
        frozen = found;
    }
    let few = failure.file.faults.len().max(FROZEN_FAULTS);
    if frozen.file.faults.len() <= few { frozen } else { failure }
}

/// What a search may spend, in steps.
#[derive(Clone, Copy)]
struct Budget {
    /// What further attempts may run.
    in_all: u64,
    /// What the other seeds of one change may take together.
    for_seeds: u64,
    /// The number of seeds that one change gets anyway, as long as they fit into the whole budget.
    seeds_min: u64,
}

/// Tries simpler scenarios within a budget.
struct Attempts<'a> {
    load: &'a Load<'a>,
    needs_bugs: bool,
    /// Whether a scenario must also pass from some other seeds without the planted bugs.
    has_control: bool,
    budget: Budget,
    rejected: Vec<ScenarioFile>,
}

impl<'a> Attempts<'a> {
    fn new(load: &'a Load<'a>, failure: &Failure, budget: Budget) -> Self {
        let needs_bugs = !fails_without_bugs(load, failure);
        Attempts { load, needs_bugs, has_control: false, budget, rejected: Vec::new() }
    }

    fn simplify(&mut self, mut best: Failure, changes: &[Change], progress: &mut dyn FnMut(&Failure)) -> Failure {
        for _ in 0..ROUNDS {
            let before = best.file.clone();
            for change in changes {
                // Each simplification can make others possible.
                while let Some(found) = self.first_failing(change(&best), &best) {
                    best = found;
                    progress(&best);
                }
            }
            if best.file == before {
                break;
            }
        }
        best
    }

    fn first_failing(&mut self, mut files: Vec<ScenarioFile>, before: &Failure) -> Option<Failure> {
        files.retain(|file| *file != before.file && !self.rejected.contains(file));
        let shares = files.len() as u64;
        files.into_iter().find_map(|file| {
            let may_go_on = self.budget.in_all > 0 && !interrupt::is_set();
            let found = may_go_on.then(|| self.attempt(&file, before, shares))?;
            self.rejected.extend(found.is_none().then_some(file));
            found
        })
    }

    /// Runs a scenario from the old seed, and then from its share of the other seeds.
    fn attempt(&mut self, file: &ScenarioFile, before: &Failure, shares: u64) -> Option<Failure> {
        let (load, needs_bugs, ready) = (self.load, self.needs_bugs, (self.load)(file)?);
        let is_same = |found: &Failure| is_same_failure(load, found, before, needs_bugs);

        // A run that passes goes on to its end, so it can cost far more than the failure.
        let summary = ready.run(before.seed(), RunOptions::default()).summary;
        let (cost, mut runs) = (summary.last_step(), 1);
        let found = Failure::in_summary(file, before.seed(), &ready, &summary).filter(is_same).or_else(|| {
            let Budget { in_all, for_seeds, seeds_min } = self.budget;
            let seeds = seeds_within(before, for_seeds.max(seeds_min * cost).min(in_all), cost) / shares;
            let fails = |seed: usize| Failure::of(file, seed as u64, &ready).filter(is_same);
            let found = parallel::find_map_first(seeds as usize, fails);
            runs += found.as_ref().map_or(seeds, |found| found.seed() + 1);
            found
        });
        self.budget.in_all = self.budget.in_all.saturating_sub(cost * runs);
        found.filter(|found| !(self.has_control && is_usual_without_bugs(load, found)))
    }
}

/// Returns the failure of a changed scenario from the same seed, if it is still the same one.
pub(super) fn fails(load: &Load, file: &ScenarioFile, before: &Failure, needs_bugs: bool) -> Option<Failure> {
    first_failure(load, file, before.seed()).filter(|found| is_same_failure(load, found, before, needs_bugs))
}

/// If a failure `needs_bugs`, the planted bugs must still be the cause. For example, two nodes stall without them if
/// one fails.
fn is_same_failure(load: &Load, found: &Failure, before: &Failure, needs_bugs: bool) -> bool {
    found.reason == before.reason
        && !(needs_bugs && fails_without_bugs(load, found))
        && (!exceeds_disk_budget(load, found) || exceeds_disk_budget(load, before))
}

/// Returns whether the run damages more disks than the protocol tolerates, which makes any protocol fail. With fewer
/// nodes, or with fixed targets instead of random ones, a simpler scenario can do so although the original did not.
fn exceeds_disk_budget(load: &Load, failure: &Failure) -> bool {
    if !failure.file.faults.iter().any(Fault::damages_named_disks) {
        return false;
    }
    let summary = load(&failure.file).map(|ready| ready.run(failure.seed(), RunOptions::default()).summary);
    summary.is_some_and(|summary| summary.counted.iter().any(|(name, _)| *name == BEYOND_BUDGET))
}

/// Returns whether the run fails for the same reason without its planted bugs.
pub(super) fn fails_without_bugs(load: &Load, failure: &Failure) -> bool {
    let found = failure.file.without_bugs().and_then(|file| first_failure(load, &file, failure.seed()));
    found.is_some_and(|found| found.reason.check == failure.reason.check)
}

/// Returns whether some other seeds fail the same check without the planted bugs. They are then not the cause, even if
/// this seed passes without them.
fn is_usual_without_bugs(load: &Load, failure: &Failure) -> bool {
    let correct = failure.file.without_bugs().and_then(|file| Some((load(&file)?, file)));
    let Some((ready, file)) = correct else { return false };

    let fails = |seed| Failure::of(&file, seed, &ready).is_some_and(|it| it.reason.check == failure.reason.check);
    let seeds = CONTROL_SEEDS.min(OTHER_STEPS / failure.steps.max(1));
    parallel::first_where(seeds as usize, &|seed| fails(seed as u64)).is_some()
}

/// Runs a changed scenario from several seeds. Returns their number, and that of those that fail for the same reason.
/// Returns `None` if the scenario is invalid, or if that would take more steps than the `budget` has left.
pub(super) fn same_failures(
    load: &Load,
    file: &ScenarioFile,
    before: &Failure,
    budget: &mut u64,
) -> Option<(u64, u64)> {
    let ready = load(file).filter(|_| *budget > 0)?;
    let cost = ready.run(0, RunOptions::default()).summary.last_step();
    let seeds = seeds_within(before, OTHER_STEPS, cost).max(PART_SEEDS_MIN);

    *budget = budget.saturating_sub(cost);
    *budget = budget.checked_sub(seeds * cost)?;
    let fails = |seed: usize| {
        let found = Failure::of(file, seed as u64, ready.as_ref());
        found.is_some_and(|found| found.reason == before.reason)
    };
    let failing = parallel::map(seeds as usize, fails).into_iter().filter(|fails| *fails).count();
    Some((seeds, failing as u64))
}

/// Returns how many seeds are tried for a changed scenario whose runs take so many steps.
fn seeds_within(failure: &Failure, budget: u64, steps: u64) -> u64 {
    let [fewest, most] = failure.kind().shrinking_seeds;
    (budget / steps.max(1)).clamp(fewest, most)
}

/// Returns the failure and similar ones from other seeds, those with the fewest steps first. One that starts longer can
/// end up shorter as a schedule. Returns fewer of them if they are long.
pub fn alternatives(load: &Load, failure: Failure) -> Vec<Failure> {
    let Some(ready) = load(&failure.file) else { return vec![failure] };
    let run = |seed| Failure::of(&failure.file, seed, ready.as_ref());
    let seeds =
        Vec::from_iter((0..seeds_within(&failure, OTHER_STEPS, failure.steps)).filter(|seed| *seed != failure.seed()));
    let others = parallel::map(seeds.len(), |place| run(seeds[place]).filter(|found| found.reason == failure.reason));
    let mut found: Vec<Failure> = others.into_iter().flatten().collect();
    let most = failure.kind().shrinking_alternatives;
    found.push(failure);
    found.sort_by_key(|found| (found.steps, found.seed()));
    let mut steps = 0;
    let short = |found: &Failure| {
        steps += found.steps;
        steps <= ALTERNATIVE_STEPS
    };
    let count = found.iter().take(most).map(short).take_while(|short| *short).count();
    found.truncate(count.max(1));
    found
}

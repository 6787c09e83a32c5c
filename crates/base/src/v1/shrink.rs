//! Makes a failing run small.

use super::adapter::Adapter;
use super::convert::{Released, convert_struct};
use super::finished::Finished;
use super::recording::Recording;
use super::runnable::{Replay, Runnable};
use super::scenario::ScenarioFile;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_search::shrink::{self as inner, Fails, Part, Reason, Remaining};
use std::sync::atomic::AtomicBool;

/// Prepares a scenario. Returns `None` if it is invalid, for example because a fault names a removed node.
pub type Load<'l> = dyn Fn(&ScenarioFile) -> Option<Box<dyn Runnable>> + Sync + 'l;

pub(super) fn loader<'l>(load: &'l Load) -> Box<inner::Load<'l>> {
    Box::new(|file| Some(Box::new(Adapter::new(load(&ScenarioFile::from_inner(file.clone()))?))))
}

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
}

convert_struct!(Failure = inner::Failure { steps, time, reason, evidence, is_external; file; is_design, assumes });

impl Failure {
    /// Returns the seed from which the scenario fails.
    pub fn seed(&self) -> u64 {
        self.to_inner().seed()
    }
}

/// The steps of a run that suffice for its violation.
#[derive(Clone, Debug)]
pub struct Needed {
    /// The trace of these steps alone.
    pub alone: Recording,
    /// For each step, the index of its first line in the trace of the whole run, and in `alone`.
    pub lines: Vec<(usize, usize)>,
}

convert_struct!(Needed = inner::Needed { lines; alone });

/// Runs a scenario from `seed`. Returns the failure, or `None` if there is none.
pub fn first_failure(load: &Load, file: &ScenarioFile, seed: u64) -> Option<Failure> {
    Released::from_inner(inner::first_failure(&loader(load), &file.to_inner(), seed))
}

/// Simplifies the scenario as long as it fails for the same reason. Calls `progress` after each simplification. After
/// an interrupt, returns the simplest scenario so far.
pub fn shrink_settings(
    load: &Load,
    failure: Failure,
    interrupted: &AtomicBool,
    mut progress: impl FnMut(&Failure),
) -> Failure {
    Released::from_inner(inner::shrink_settings(&loader(load), failure.to_inner(), interrupted, |failure| {
        progress(&Failure::from_inner(failure.clone()))
    }))
}

/// Replaces faults that depend on chance or react to events by what they have done in this run: faults at fixed times,
/// on certain nodes. Then removes those that are not needed. Returns the same failure if too many remain.
pub fn freeze_faults(load: &Load, failure: Failure, interrupted: &AtomicBool) -> Failure {
    Released::from_inner(inner::freeze_faults(&loader(load), failure.to_inner(), interrupted))
}

/// Returns the failure and similar ones from other seeds, those with the fewest steps first. One that starts longer can
/// end up shorter as a schedule. Returns fewer of them if they are long.
pub fn alternatives(load: &Load, failure: Failure) -> Vec<Failure> {
    Released::from_inner(inner::alternatives(&loader(load), failure.to_inner()))
}

/// Removes steps as long as `fails` accepts the run and the planted bugs remain its cause. Returns `None` if the whole
/// schedule does not repeat the failure. Calls `progress` with the number of remaining steps.
pub fn shrink_steps(
    replay: &dyn Replay,
    fails: &(dyn Fn(&Summary) -> bool + Sync),
    interrupted: &AtomicBool,
    mut progress: impl FnMut(usize),
) -> Option<Remaining> {
    shrink_steps_within(replay, fails, u64::MAX, interrupted, &mut progress)
}

/// Removes steps like [`shrink_steps`], but stops after its attempts have played about `budget` steps.
pub fn shrink_steps_within(
    replay: &dyn Replay,
    fails: &Fails,
    budget: u64,
    interrupted: &AtomicBool,
    progress: &mut dyn FnMut(usize),
) -> Option<Remaining> {
    inner::shrink_steps(&Adapter::new(replay), fails, budget, interrupted, progress)
}

/// Returns the smallest form of a failure that was found. Calls `progress` after each simplification.
pub fn shrink_timed(
    load: &Load,
    failure: Failure,
    interrupted: &AtomicBool,
    progress: &mut dyn FnMut(&Failure),
) -> Failure {
    Released::from_inner(inner::shrink_timed(&loader(load), failure.to_inner(), interrupted, &mut |failure| {
        progress(&Failure::from_inner(failure.clone()))
    }))
}

/// Removes each part on its own and runs the rest from several seeds. A part without which no valid scenario remains is
/// left out.
pub fn parts(load: &Load, failure: &Failure) -> Vec<Part> {
    inner::parts(&loader(load), &failure.to_inner())
}

/// Returns the steps that the violation in a recorded run from `seed` needs, or `None` if no schedule repeats it.
///
/// The search plays about `budget` steps at most, and calls `progress` with the number of those that remain.
pub fn needed_steps(
    ready: &dyn Runnable,
    (seed, finished): (u64, &Finished),
    budget: u64,
    interrupted: &AtomicBool,
    progress: &mut dyn FnMut(usize),
) -> Option<Needed> {
    Released::from_inner(inner::needed_steps(
        &Adapter::new(ready),
        (seed, &finished.to_inner()),
        budget,
        interrupted,
        progress,
    ))
}

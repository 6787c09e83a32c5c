//! Finds the steps after which a failure became likely.
//!
//! The run is repeated up to some step. Then delays, losses, timers and operations get new random numbers.
//! Planned faults stay. The share of these futures that still fail shows how much was decided by then.
//!
//! This share can rise and fall again: a danger passes. What counts is therefore the lowest share from a step on. It
//! only rises, and it rises where the failure became likely and stayed so.

use crate::shrink::{Failure, Load, Reason};
use splitbrain_core::node::Nanos;
use splitbrain_engine::overrides::Redraw;
use splitbrain_engine::run::interrupt;
use splitbrain_results::parallel;
use splitbrain_scenario::RunOptions;

/// A step, and how many of the futures after it fail.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Branching {
    /// The number of the step; 0 for the start of the run.
    pub step: u64,
    /// The time of the step.
    pub time: Nanos,
    /// The number of futures that fail for the same reason.
    pub failing: u64,
    /// The lowest such number from this step on.
    pub lowest: u64,
}

/// The number of steps that are tried first. They are spread evenly over the run.
const SPREAD: usize = 24;
/// The maximum number of further steps. Each lies between two neighbours with very different shares.
const FURTHER: usize = 60;
/// A difference below this share of the futures is not examined further: one in `NOTABLE`.
const NOTABLE: u64 = 6;

/// Branches a failing run at many steps. `steps` contains the number and the time of each step until the failure, in
/// order. Tries `futures` futures at each. Calls `progress` after each step. An interrupt ends the search early.
pub fn branch(
    load: &Load,
    failure: &Failure,
    steps: &[(u64, Nanos)],
    futures: u64,
    mut progress: impl FnMut(usize),
) -> Vec<Branching> {
    let mut tried: Vec<(usize, Branching)> = Vec::new();
    let mut attempt = |place: usize, tried: &mut Vec<(usize, Branching)>| {
        let (step, time) = steps[place];
        let fails = |seed: usize| still_fails(load, failure, Redraw { from: time + Nanos(1), seed: seed as u64 });
        let results = parallel::map_until(futures as usize, fails, |_| interrupt::is_set());
        let failing = results.into_iter().filter(|fails| *fails).count() as u64;
        if interrupt::is_set() {
            return false;
        }
        let at = tried.partition_point(|(other, _)| *other < place);
        tried.insert(at, (place, Branching { step, time, failing, lowest: failing }));
        let mut lowest = u64::MAX;
        for (_, branching) in tried.iter_mut().rev() {
            lowest = lowest.min(branching.failing);
            branching.lowest = lowest;
        }
        progress(tried.len());
        true
    };
    let last = steps.len().saturating_sub(1);
    let mut spread: Vec<usize> = (0..=SPREAD).map(|part| last * part / SPREAD).collect();
    spread.dedup();
    if steps.is_empty() || !spread.into_iter().all(|place| attempt(place, &mut tried)) {
        return tried.into_iter().map(|(_, branching)| branching).collect();
    }
    for _ in 0..FURTHER {
        let rise = |pair: &[(usize, Branching)]| pair[1].1.lowest - pair[0].1.lowest;
        let differs = |pair: &&[(usize, Branching)]| pair[1].0 - pair[0].0 > 1 && rise(pair) * NOTABLE >= futures;
        let widest = tried.windows(2).filter(differs).max_by_key(|pair| rise(pair));
        let Some(middle) = widest.map(|pair| pair[0].0.midpoint(pair[1].0)) else { break };
        if !attempt(middle, &mut tried) {
            break;
        }
    }
    tried.into_iter().map(|(_, branching)| branching).collect()
}

/// Returns whether the run still fails for the same reason if everything is drawn anew from some time on.
fn still_fails(load: &Load, failure: &Failure, redraw: Redraw) -> bool {
    let mut file = failure.file.clone();
    // Whatever was drawn anew later is replaced.
    file.run.redraw.retain(|earlier| earlier.from < redraw.from);
    file.run.redraw.push(redraw);
    // After the last fault there is nothing left to draw anew.
    let Some(ready) = load(&file) else { return true };
    let summary = ready.run(failure.seed(), RunOptions::default()).summary;
    Reason::of(&summary, &file.expect).is_some_and(|(reason, _)| reason == failure.reason)
}

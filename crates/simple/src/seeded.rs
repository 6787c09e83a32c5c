//! Sweeps and hunts: runs the seeds in parallel, and reports the lowest one that fails.

use crate::outcome::SEED_VARIABLE;
use crate::properties::{is_raised, raise};
use crate::setup::{Subject, invalid};
use crate::shrink::explain;
use crate::{Failure, FailureKind, Passed};
use rayon::prelude::*;
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_scenario::swarm::{Choices, Swarm};
use splitbrain_scenario::{Finished, Runnable, VerdictKind, plans};
use splitbrain_search::sweep::Repeat;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Method {
    Sweep,
    Hunt,
}

/// The plans that get every other seed of a hunt, because they find the most bugs on their own.
const BROAD: [&str; 3] = ["default", "priorities", "swarm"];

pub(crate) fn run(subject: &Subject, method: Method) -> Result<Passed, Box<Failure>> {
    let plain: Arc<dyn Runnable> = subject.checked()?.into();
    let seeds = subject.setup.seeds.clone();
    if seeds.is_empty() {
        let why = format!("the seeds {seeds:?} are empty: expected at least one seed");
        return Err(Failure::because(FailureKind::Invalid, why));
    }
    let swarms = if method == Method::Hunt { Some(Swarms::of(subject)?) } else { None };

    let tally = Tally::default();
    let run_seed = |seed: u64| {
        let ready = swarms.as_ref().map_or_else(|| plain.clone(), |swarms| swarms.draw(seed).into());
        let finished = if Repeat::Some.has(seed) { ready.run_twice(seed, false) } else { ready.run(seed, false) };
        tally.add(&finished.summary);
        // One run may lack a fault or an event. Only the whole test can be vacuous.
        let has_failed = !matches!(finished.verdict.kind, VerdictKind::Pass | VerdictKind::Vacuous);
        has_failed.then_some((seed, ready, finished))
    };
    let chosen = chosen_seed()?;
    let failed: Option<(u64, Arc<dyn Runnable>, Finished)> = match chosen {
        Some(seed) => run_seed(seed),
        None => seeds.into_par_iter().find_map_first(run_seed),
    };

    if let Some((seed, ready, finished)) = failed {
        return Err(explain(subject, &*ready, seed, &finished));
    }
    // A single seed is not expected to show everything.
    if chosen.is_none() {
        tally.require_substance(subject)?;
    }
    Ok(Passed { seeds: tally.seeds.into_inner(), steps: tally.steps.into_inner(), ..Passed::default() })
}

/// Returns the seed that the environment selects. An empty variable selects none.
fn chosen_seed() -> Result<Option<u64>, Box<Failure>> {
    let Some(text) = std::env::var_os(SEED_VARIABLE).filter(|text| !text.is_empty()) else { return Ok(None) };
    let text = text.to_string_lossy();
    let why = || format!("{SEED_VARIABLE} must be a whole number from 0 to {}, found `{text}`", u64::MAX);
    text.trim().parse().map(Some).map_err(|_| Failure::because(FailureKind::Invalid, why()))
}

/// The scenarios of a hunt. Unlike the command `hunt`, it does not adapt to earlier runs, so a seed alone repeats one.
struct Swarms {
    all: Vec<Swarm>,
    /// The indexes of the broad plans.
    broad: Vec<usize>,
}

impl Swarms {
    fn of(subject: &Subject) -> Result<Self, Box<Failure>> {
        let names = match &subject.setup.plan {
            Some(plan) => vec![plan.as_str()],
            None => plans().iter().filter(|plan| plan.is_wanted_by(&[])).map(|plan| plan.name).collect(),
        };
        let mut swarms = Swarms { all: Vec::new(), broad: Vec::new() };
        for name in names {
            let scenario = subject.setup.scenario(name).map_err(|error| invalid(&error))?;
            let any_network = !subject.setup.assumes.timing;
            // An override replaces the size.
            let choices = Choices {
                sizes: &[1],
                features: Vec::new(),
                operations: subject.setup.shape.operations(),
                any_network,
            };
            let subject = subject.clone();

            // Some plans need leaders or more nodes. The plan of a sweep is known to fit.
            let Ok(swarm) = Swarm::new(scenario, choices, Box::new(move |drawn| subject.load(drawn))) else { continue };
            if BROAD.contains(&name) {
                swarms.broad.push(swarms.all.len());
            }
            swarms.all.push(swarm);
        }
        Ok(swarms)
    }

    fn draw(&self, seed: u64) -> Box<dyn Runnable> {
        let turn = |count: usize| (seed / 2 % count as u64) as usize;
        let is_broad = seed.is_multiple_of(2) && !self.broad.is_empty();
        let place = if is_broad { self.broad[turn(self.broad.len())] } else { turn(self.all.len()) };
        self.all[place].draw(seed)
    }
}

/// The totals of all runs.
#[derive(Default)]
struct Tally {
    seeds: AtomicU64,
    steps: AtomicU64,
    has_faults: AtomicBool,
    has_effective_fault: AtomicBool,
    /// Whether a client has completed an operation before the faults ended.
    has_served: AtomicBool,
    sometimes: Mutex<Sometimes>,
}

impl Tally {
    fn add(&self, summary: &Summary) {
        self.seeds.fetch_add(1, Ordering::Relaxed);
        self.steps.fetch_add(summary.steps, Ordering::Relaxed);
        self.sometimes.lock().unwrap_or_else(PoisonError::into_inner).merge(&summary.sometimes);
        if !summary.faults.is_empty() {
            raise(&self.has_faults);
        }
        if summary.faults.iter().any(|fault| fault.effective > 0) {
            raise(&self.has_effective_fault);
        }
        if summary.clients.proving.is_some_and(|done| done > 0) {
            raise(&self.has_served);
        }
    }

    fn require_substance(&self, subject: &Subject) -> Result<(), Box<Failure>> {
        subject.require_substance()?;
        let missed = self.sometimes.lock().unwrap_or_else(PoisonError::into_inner).missed().next();
        let why = if subject.setup.shape.has_clients() && !is_raised(&self.has_served) {
            "no client has completed an operation before the faults ended"
        } else if is_raised(&self.has_faults) && !is_raised(&self.has_effective_fault) {
            "no fault had an effect in any seed: choose another plan, or `no_faults`"
        } else if let Some(missed) = &missed {
            missed
        } else {
            return Ok(());
        };
        Err(Failure::because(FailureKind::Vacuous, why))
    }
}

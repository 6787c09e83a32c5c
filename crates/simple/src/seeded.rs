//! Sweeps and hunts. Each reports the lowest seed that fails.

use crate::explain::{NEVER_INTERRUPTED, describe, explain};
use crate::outcome::SEED_VARIABLE;
use crate::properties::{is_raised, raise};
use crate::setup::{Subject, invalid};
use crate::{Failure, FailureKind, Passed};
use rayon::prelude::*;
use splitbrain_core::interned::intern;
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_results::Journal;
use splitbrain_scenario::exercised::Struck;
use splitbrain_scenario::swarm::{Choices, Swarm};
use splitbrain_scenario::{Runnable, ScenarioError, SeedRange, VerdictKind};
use splitbrain_search::hunt::{Candidate, Search, Stop, candidates};
use splitbrain_search::shrink::Reason;
use splitbrain_search::sweep::Repeat;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

pub(crate) fn sweep(subject: &Subject) -> Result<Passed, Box<Failure>> {
    let (ready, seeds, chosen) = (subject.checked()?, seeds_of(subject)?, chosen_seed()?);

    let tally = Tally::default();
    let run = |seed: u64| {
        let finished = if Repeat::Some.has(seed) { ready.run_twice(seed, false) } else { ready.run(seed, false) };
        tally.add(&finished.summary);
        // One run may lack a fault or an event. Only the whole test can be vacuous.
        let has_failed = !matches!(finished.verdict.kind, VerdictKind::Pass | VerdictKind::Vacuous);
        has_failed.then(|| (seed, describe(&subject.setup, &finished)))
    };
    let failed = chosen.map_or_else(|| (seeds.first..=seeds.last).into_par_iter().find_map_first(run), run);

    if let Some((seed, mut failure)) = failed {
        failure.seed = Some(seed);
        return Err(explain(subject, &*ready, seed, failure));
    }
    // A single seed is not expected to show everything.
    if chosen.is_none() {
        let has_idle_faults = is_raised(&tally.has_faults) && !is_raised(&tally.has_effective_fault);
        let sometimes = tally.sometimes.lock().unwrap_or_else(PoisonError::into_inner);
        require_substance(subject, is_raised(&tally.has_served), has_idle_faults, &sometimes)?;
    }
    Ok(Passed { seeds: tally.seeds.into_inner(), steps: tally.steps.into_inner(), ..Passed::default() })
}

pub(crate) fn hunt(subject: &Subject) -> Result<Passed, Box<Failure>> {
    subject.checked()?;
    let (seeds, chosen) = (seeds_of(subject)?, chosen_seed()?);
    let candidates = &candidates_of(subject).map_err(|error| invalid(&error))?;

    // A run without a result fails the test too, and the next ones would be as slow.
    let is_undecided = AtomicBool::new(false);
    let is_late = &|| is_raised(&is_undecided);
    let stop = Stop { at_first_failure: true, known: &[], is_late, interrupted: &NEVER_INTERRUPTED };
    let search = Search { candidates, servers: None, earlier: None, aim: None, stop };
    let hunt = match chosen {
        Some(seed) => search.repeat(seeds.first, seed),
        None => search
            .run(seeds, &mut Journal::none(), &mut |hunt| hunt.undecided.iter().for_each(|_| raise(&is_undecided))),
    };

    // A walk has many runs, each with a seed of its own.
    let report = |drawn: &dyn Runnable, seed: u64, after: u64, mut failure: Box<Failure>| {
        failure.seed = Some(chosen.unwrap_or(seeds.first + (after - 1)));
        Err(explain(subject, drawn, seed, failure))
    };
    if let Some(run) = &hunt.undecided {
        return report(&*run.drawn, run.seed, hunt.undecided_after, Failure::because(FailureKind::Undecided, &run.why));
    }
    if let Some(found) = hunt.found.first() {
        let failure = match found.reason == Reason::nondeterminism() {
            true => Failure::because(FailureKind::Nondeterministic, &found.evidence),
            false => describe(&subject.setup, &found.drawn.run_twice(found.seed, false)),
        };
        return report(&*found.drawn, found.seed, found.after, failure);
    }

    if chosen.is_none() {
        require_substance(subject, hunt.has_served, hunt.exercised.struck() == Struck::Nothing, &hunt.sometimes)?;
    }
    let limits = hunt.limits_of_pass(&subject.entry, candidates[0].swarm.declared(), candidates);
    let bounds = String::from_iter(limits.iter().map(|line| format!("\n{line}")));
    Ok(Passed { seeds: hunt.count, steps: hunt.steps, bounds: intern(&bounds), ..Passed::default() })
}

fn candidates_of(subject: &Subject) -> Result<Vec<Candidate>, ScenarioError> {
    let (setup, own) = (&subject.setup, subject.clone());
    let choices = Choices { sizes: &[], features: Vec::new(), operations: setup.shape.operations(), any_network: true };
    let swarm = Swarm::new(setup.scenario(setup.plan.as_deref())?, choices, Box::new(move |drawn| own.load(drawn)))?;
    candidates(&subject.entry, swarm)
}

fn seeds_of(subject: &Subject) -> Result<SeedRange, Box<Failure>> {
    let seeds = &subject.setup.seeds;
    if seeds.is_empty() {
        let why = format!("the seeds {seeds:?} are empty: expected at least one seed");
        return Err(Failure::because(FailureKind::Invalid, why));
    }
    Ok(SeedRange { first: seeds.start, last: seeds.end - 1 })
}

/// Returns the seed that the environment selects. An empty variable selects none.
fn chosen_seed() -> Result<Option<u64>, Box<Failure>> {
    let Some(text) = std::env::var_os(SEED_VARIABLE).filter(|text| !text.is_empty()) else { return Ok(None) };
    let text = text.to_string_lossy();
    let why = || format!("{SEED_VARIABLE} must be a whole number from 0 to {}, found `{text}`", u64::MAX);
    text.trim().parse().map(Some).map_err(|_| Failure::because(FailureKind::Invalid, why()))
}

/// Fails if the seeds have found nothing only because too little has happened in them.
fn require_substance(
    subject: &Subject,
    has_served: bool,
    has_idle_faults: bool,
    sometimes: &Sometimes,
) -> Result<(), Box<Failure>> {
    subject.require_substance()?;
    let missed = sometimes.missed().next();
    let why = if subject.setup.shape.has_clients() && !has_served {
        "no client has completed an operation before the faults ended"
    } else if has_idle_faults {
        "no fault had an effect in any seed: choose another plan, or `no_faults`"
    } else if let Some(missed) = &missed {
        missed
    } else {
        return Ok(());
    };
    Err(Failure::because(FailureKind::Vacuous, why))
}

/// The totals of a sweep.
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
}

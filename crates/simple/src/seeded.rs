//! Sweeps and hunts. Each reports the lowest seed that fails.

use crate::explain::{describe, explain};
use crate::outcome::SEED_VARIABLE;
use crate::properties::{is_raised, raise};
use crate::setup::{Subject, invalid};
use crate::{Failure, FailureKind, Passed};
use splitbrain_core::compact::interned::intern;
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::summary::Summary;
use splitbrain_results::Journal;
use splitbrain_scenario::exercised::Struck;
use splitbrain_scenario::swarm::{Choices, Swarm};
use splitbrain_scenario::{Prepared, Repeat, RunOptions, ScenarioError, SeedRange, VerdictKind};
use splitbrain_search::hunt::{Candidate, Search, Stop, candidates};
use splitbrain_search::seeds::until_failure;
use splitbrain_search::shrink::Reason;
use std::sync::atomic::AtomicBool;

pub(crate) fn sweep(subject: &Subject) -> Result<Passed, Box<Failure>> {
    let ready = subject.checked()?;
    let seeds = seeds_of(subject)?;
    let chosen = chosen_seed()?;

    let run = |seed: u64| {
        let finished = ready.run(seed, RunOptions { repeat: Repeat::of_seed(seed), ..RunOptions::default() });
        // One run may lack a fault or an event. Only the whole test can be vacuous.
        match finished.verdict.kind {
            VerdictKind::Pass | VerdictKind::Vacuous => Ok(finished.summary),
            _ => Err(describe(&subject.setup, &finished)),
        }
    };

    let mut tally = Tally::default();
    let seeds = chosen.map_or(seeds, |seed| SeedRange { first: seed, last: seed });
    for (seed, result) in until_failure(seeds.all(), run) {
        match result {
            Ok(summary) => tally.add(&summary),
            Err(mut failure) => {
                failure.seed = Some(seed);
                return Err(explain(subject, &ready, seed, failure));
            }
        }
    }

    // A single seed is not expected to show everything.
    if chosen.is_none() {
        let has_idle_faults = tally.has_faults && !tally.has_effective_fault;
        require_substance(subject, tally.has_served, has_idle_faults, &tally.sometimes)?;
    }
    Ok(Passed { seeds: tally.seeds, steps: tally.steps, ..Passed::default() })
}

pub(crate) fn hunt(subject: &Subject) -> Result<Passed, Box<Failure>> {
    subject.checked()?;
    let (seeds, chosen) = (seeds_of(subject)?, chosen_seed()?);
    let candidates = &candidates_of(subject).map_err(|error| invalid(&error))?;

    // A run without a result fails the test too, and the next ones would be as slow.
    let is_undecided = AtomicBool::new(false);
    let is_late = &|| is_raised(&is_undecided);
    let stop = Stop { at_first_failure: true, known: &[], is_late };
    let search = Search { candidates, servers: None, earlier: None, aim: None, stop };
    let hunt = match chosen {
        Some(seed) => search.repeat(seeds.first, seed),
        None => search
            .run(seeds, &mut Journal::none(), &mut |hunt| hunt.undecided.iter().for_each(|_| raise(&is_undecided))),
    };

    // A walk has many runs, each with a seed of its own.
    let report = |drawn: &Prepared, seed: u64, after: u64, mut failure: Box<Failure>| {
        failure.seed = Some(chosen.unwrap_or(seeds.first + (after - 1)));
        Err(explain(subject, drawn, seed, failure))
    };
    if let Some(run) = &hunt.undecided {
        return report(&run.drawn, run.seed, hunt.undecided_after, Failure::because(FailureKind::Undecided, &run.why));
    }
    if let Some(found) = hunt.found.first() {
        let failure = match found.reason == Reason::nondeterminism() {
            true => Failure::because(FailureKind::Nondeterministic, &found.evidence),
            false => describe(
                &subject.setup,
                &found.drawn.run(found.seed, RunOptions { repeat: Repeat::Always, ..RunOptions::default() }),
            ),
        };
        return report(&found.drawn, found.seed, found.after, failure);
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
    seeds: u64,
    steps: u64,
    has_faults: bool,
    has_effective_fault: bool,
    /// Whether a client has completed an operation before the faults ended.
    has_served: bool,
    sometimes: Sometimes,
}

impl Tally {
    fn add(&mut self, summary: &Summary) {
        self.seeds += 1;
        self.steps += summary.steps;
        self.sometimes.merge(&summary.sometimes);
        self.has_faults |= !summary.faults.is_empty();
        self.has_effective_fault |= summary.faults.iter().any(|fault| fault.effective > 0);
        self.has_served |= summary.clients.proving.is_some_and(|done| done > 0);
    }
}

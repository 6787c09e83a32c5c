//! Hunts, and what they find.

use super::adapter::Adapter;
use super::convert::{Released, all_to_inner, convert_struct};
use super::runnable::{Runnable, released};
use super::swarm::Swarm;
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_scenario::SeedRange;
use splitbrain_scenario::exercised::Exercised;
use splitbrain_search::hunt::{self as inner, Method, Tally};
use splitbrain_search::shrink::Reason;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

/// A swarm with the name of its plan.
pub struct Candidate {
    /// The name of the plan, or `none` for the faults of the scenario itself.
    pub plan: String,
    /// The scenarios to draw.
    pub swarm: Swarm,
}

convert_struct!(Candidate = inner::Candidate { plan; swarm });

/// A kind of failure.
pub struct Found {
    /// The seed from which the scenario was drawn.
    pub seed: u64,
    /// The number of seeds that had run by then, including this one.
    pub after: u64,
    /// The scenario that was drawn for this seed.
    pub drawn: Box<dyn Runnable>,
    /// The reason of the failure.
    pub reason: Reason,
    /// What was observed.
    pub evidence: String,
    /// For each plan, how many of its seeds failed in this way.
    pub by_plan: Vec<u64>,
}

/// A run that has ended without a result.
pub struct Undecided {
    /// The seed from which the scenario was drawn.
    pub seed: u64,
    /// The scenario that was drawn for this seed.
    pub drawn: Box<dyn Runnable>,
    /// The limit that the run has reached.
    pub why: String,
}

/// The state or the result of a hunt.
pub struct Hunt {
    /// For each plan, what its seeds have shown.
    pub tallies: Vec<Tally>,
    /// The number of seeds that have run.
    pub count: u64,
    /// The different failures, in the order in which they were found.
    pub found: Vec<Found>,
    /// The first run that has ended without a result.
    pub undecided: Option<Undecided>,
    /// The planted bugs, each with the number of seeds in which it took effect.
    pub bugs: Vec<(String, u64)>,
    /// The assertions that must be true in some run.
    pub sometimes: Sometimes,
    /// The checks and features that the runs have exercised. Complete only if no failure has ended the hunt.
    pub exercised: Exercised,
    /// Whether an interrupt has ended the hunt early.
    pub is_interrupted: bool,
    /// All else. The fields above replace those in here.
    inner: inner::Hunt<'static>,
}

impl Hunt {
    fn from_inner(inner: inner::Hunt<'static>) -> Self {
        let found = |inner::Found { seed, after, drawn, reason, evidence, by_plan, .. }| Found {
            seed,
            after,
            drawn: released(drawn),
            reason,
            evidence,
            by_plan,
        };
        let undecided = |inner::Undecided { seed, drawn, why }| Undecided { seed, drawn: released(drawn), why };
        Hunt {
            tallies: inner.tallies.clone(),
            count: inner.count,
            found: inner.found.iter().cloned().map(found).collect(),
            undecided: inner.undecided.clone().map(undecided),
            bugs: inner.bugs.clone(),
            sometimes: inner.sometimes.clone(),
            exercised: inner.exercised.clone(),
            is_interrupted: inner.is_interrupted,
            inner,
        }
    }

    #[cfg_attr(not(feature = "cli"), expect(dead_code, reason = "only reports read a hunt"))]
    pub(super) fn to_inner(&self) -> inner::Hunt<'_> {
        let found = self.found.iter().map(|found| inner::Found {
            cause: None,
            seed: found.seed,
            after: found.after,
            drawn: Arc::new(Adapter::new(&*found.drawn)),
            reason: found.reason.clone(),
            evidence: found.evidence.clone(),
            by_plan: found.by_plan.clone(),
        });
        let undecided = self.undecided.as_ref().map(|undecided| inner::Undecided {
            seed: undecided.seed,
            drawn: Arc::new(Adapter::new(&*undecided.drawn)),
            why: undecided.why.clone(),
        });
        inner::Hunt {
            tallies: self.tallies.clone(),
            count: self.count,
            found: found.collect(),
            undecided,
            bugs: self.bugs.clone(),
            sometimes: self.sometimes.clone(),
            exercised: self.exercised.clone(),
            is_interrupted: self.is_interrupted,
            ..self.inner.clone()
        }
    }
}

/// Runs `seeds`. Calls `progress` after each round. An interrupt ends the hunt early.
pub fn hunt(
    candidates: &[Candidate],
    seeds: SeedRange,
    method: Method,
    interrupted: &AtomicBool,
    mut progress: impl FnMut(&Hunt),
) -> Hunt {
    let progress = |hunt: &inner::Hunt<'static>| progress(&Hunt::from_inner(hunt.clone()));
    Hunt::from_inner(inner::hunt(&all_to_inner(candidates), seeds, method, interrupted, progress))
}

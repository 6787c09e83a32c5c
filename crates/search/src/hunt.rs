//! Hunts for failures: spreads seeds over several plans of faults, each with a swarm.
//!
//! Many bugs show under almost any plan if the settings are right, and some only under one. So each plan gets a seed in
//! turn, and every other round prefers broad plans and those whose runs reach rare situations.
//!
//! A *guided* hunt also returns to rare situations: it repeats a run that has reached one up to some time, and draws
//! everything anew from there (Ecoffet et al. 2021, "First return, then explore").
//!
//! The result does not depend on the number of worker threads.

use crate::exercised::Exercised;
use crate::shrink::Reason;
use crate::swarm::Swarm;
use job::{Job, Ran};
use servers::Guide;
use splitbrain_core::node::{Nanos, Stream};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::coverage::SITUATIONS;
use splitbrain_results::{Journal, Record};
use splitbrain_scenario::{Runnable, SeedRange};
use std::sync::atomic::{AtomicBool, Ordering};

mod job;
mod plans;
mod search;
mod servers;

#[doc(hidden)]
pub use {search::Search, servers::ForServers};

/// A swarm with the name of its plan.
pub struct Candidate {
    /// The name of the plan, or `none` for the faults of the scenario itself.
    pub plan: String,
    /// The scenarios to draw.
    pub swarm: Swarm,
}

fn swarms(candidates: &[Candidate]) -> Vec<&Swarm> {
    candidates.iter().map(|candidate| &candidate.swarm).collect()
}

/// How a hunt goes on, and when it ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Method {
    /// Whether the hunt ends at the first failure.
    pub first: bool,
    /// Whether the hunt returns to rare situations.
    pub guided: bool,
}

/// What the seeds of a plan have shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// The number of seeds.
    pub seeds: u64,
    /// The number of situations that no earlier seed of the hunt had reached.
    pub new: u64,
    /// The sum of the rarities of all situations that its seeds have reached: see [`rarity`].
    rare: u64,
    /// The number of runs that failed.
    pub failed: u64,
    /// The number of runs that ended without a result.
    pub undecided: u64,
}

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
    /// For each situation, the number of runs that have reached it, and the latest of these runs.
    reached: Vec<(u64, Option<Origin>)>,
    guide: Option<Guide>,
    /// For each failure, a sentence about each failpoint that has struck in its first run.
    #[doc(hidden)]
    pub strikes: Vec<Vec<String>>,
    #[doc(hidden)]
    pub is_out_of_time: bool,
}

/// The number of places that servers have reached, and of those at which a failpoint has struck.
#[derive(Clone, Copy, serde::Serialize)]
#[doc(hidden)]
pub struct PlaceCount {
    pub seen: usize,
    pub hit: usize,
    /// The number of runs to which the hunt has added a failpoint.
    pub branches: u64,
}

/// A run to return to.
#[derive(Clone, Debug)]
struct Origin {
    job: Job,
    /// The length of the run without its recovery phase.
    length: Nanos,
}

/// Runs `seeds`. Calls `progress` after each round. An interrupt ends the hunt early.
pub fn hunt(
    candidates: &[Candidate],
    seeds: SeedRange,
    method: Method,
    interrupted: &AtomicBool,
    mut progress: impl FnMut(&Hunt),
) -> Hunt {
    let search = Search { candidates, method, servers: None, known: &[], is_late: &|| false, interrupted };
    search.run(seeds, &mut Journal::none(), &mut progress)
}

/// Returns how rare a situation is that `count` runs have reached, in parts of [`RAREST`].
fn rarity(count: u64) -> u64 {
    RAREST / count.max(1)
}

/// The rarity of a situation that a single run has reached.
const RAREST: u64 = 1 << 20;

impl Hunt {
    /// Returns `None` if the hunt has no failpoints.
    #[doc(hidden)]
    pub fn places(&self) -> Option<PlaceCount> {
        self.guide.as_ref().filter(|guide| guide.has_failpoints()).map(|guide| guide.atlas.count())
    }

    /// Returns whether a plan means nothing for the cluster.
    #[doc(hidden)]
    pub fn skips(&self, plan: usize) -> bool {
        self.guide.as_ref().is_some_and(|guide| guide.skips(plan)) && self.tallies[plan].seeds == 0
    }

    /// Returns the number of kinds of faults that a hunt for servers has not got to in its short runs.
    #[doc(hidden)]
    pub fn untried_episodes(&self) -> usize {
        self.guide.as_ref().map_or(0, Guide::untried_episodes)
    }

    fn new(candidates: &[Candidate], guide: Option<Guide>) -> Self {
        // The features of servers are faults, which the short runs have anyway.
        let exercised = Exercised::new(&if guide.is_some() { Vec::new() } else { swarms(candidates) });
        Hunt {
            guide,
            strikes: Vec::new(),
            is_out_of_time: false,
            tallies: vec![Tally::default(); candidates.len()],
            count: 0,
            undecided: None,
            found: Vec::new(),
            bugs: Vec::new(),
            sometimes: Sometimes::default(),
            exercised,
            is_interrupted: false,
            reached: vec![(0, None); SITUATIONS],
        }
    }

    fn add(&mut self, candidates: &[Candidate], Record { digest, failure, result: ran }: Record<Ran>) {
        self.count += 1;
        self.sometimes.merge(&ran.sometimes);
        let Job { plan, seed, .. } = ran.job;
        self.exercised.add((plan, seed, &digest), &ran.signs);

        if let Some((guide, sighting)) = self.guide.as_mut().zip(ran.sighting.as_ref()) {
            guide.learn(&ran.job, sighting, failure.is_none() && ran.undecided.is_none());
        }

        let tally = &mut self.tallies[plan];
        tally.seeds += 1;
        for situation in ran.situations() {
            let (count, origin) = &mut self.reached[situation];
            *count += 1;
            tally.new += u64::from(*count == 1);
            tally.rare += rarity(*count);
            *origin = Some(Origin { job: ran.job.clone(), length: ran.length });
        }

        self.bugs.extend(ran.bugs.iter().skip(self.bugs.len()).map(|(bug, _)| (bug.clone(), 0)));
        for ((_, seeds), (_, has_acted)) in self.bugs.iter_mut().zip(&ran.bugs) {
            *seeds += u64::from(*has_acted);
        }

        if let Some(why) = ran.undecided {
            tally.undecided += 1;
            self.undecided.get_or_insert_with(|| Undecided { seed, drawn: ran.job.draw(candidates), why });
        }

        let (Some(check), Some((form, evidence))) = (failure, ran.evidence) else { return };
        tally.failed += 1;
        let reason = Reason { check, form };
        let known = self.found.iter().position(|found| found.reason == reason).unwrap_or_else(|| {
            let (drawn, by_plan) = (ran.job.draw(candidates), vec![0; self.tallies.len()]);
            self.found.push(Found { seed, after: self.count, drawn, reason, evidence, by_plan });
            self.strikes.push(ran.sighting.into_iter().flat_map(|own| own.hits).map(|hit| hit.text).collect());
            self.found.len() - 1
        });
        self.found[known].by_plan[plan] += 1;
    }

    /// Finds out which features have never acted, unless there is a failure to report instead.
    fn conclude(&mut self, candidates: &[Candidate], interrupted: &AtomicBool) {
        if self.found.is_empty() && !interrupted.load(Ordering::Relaxed) {
            self.exercised.compare(&swarms(candidates));
        }
    }
}

/// Chooses a place at random, in proportion to its weight.
fn choose(weights: &[u64], draws: &mut Stream) -> usize {
    let mut left = draws.below(weights.iter().sum::<u64>().max(1));
    let passes = |weight: &&u64| {
        let passes = left >= **weight;
        left = left.saturating_sub(**weight);
        passes
    };
    weights.iter().take_while(passes).count().min(weights.len() - 1)
}

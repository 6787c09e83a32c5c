//! Hunts for failures: spreads seeds over several plans of faults, each with a swarm.
//!
//! Many bugs show under almost any plan if the settings are right, and some only under one. So each plan gets a seed in
//! turn, and every other round prefers broad plans and those whose runs reach rare situations.
//!
//! A *guided* hunt also returns to rare situations: it repeats a run that has reached one up to some time, and draws
//! everything anew from there (Ecoffet et al. 2021, "First return, then explore").
//!
//! The result does not depend on the number of worker threads.

use crate::exercised::{Exercised, Signs};
use crate::shrink::Reason;
use crate::swarm::Swarm;
use rayon::prelude::*;
use splitbrain_core::node::{BugCount, Nanos, Purpose, Stream};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::coverage::{Coverage, SITUATIONS};
use splitbrain_engine::observe::summary::Ending;
use splitbrain_engine::overrides::Redraw;
use splitbrain_scenario::{Runnable, SeedRange, Twice};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

/// A swarm with the name of its plan.
pub struct Candidate {
    /// The name of the plan, or `none` for the faults of the scenario itself.
    pub plan: String,
    /// The scenarios to draw.
    pub swarm: Swarm,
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
}

/// A run: the scenario that a plan draws from a seed, and the times from which it draws everything anew.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Job {
    plan: usize,
    seed: u64,
    redraw: Vec<Redraw>,
}

/// A run to return to.
#[derive(Clone, Debug)]
struct Origin {
    job: Job,
    /// The length of the run without its recovery phase.
    length: Nanos,
}

/// The result of a single run.
struct Ran {
    covered: Coverage,
    length: Nanos,
    undecided: Option<Undecided>,
    sometimes: Sometimes,
    bugs: Vec<BugCount>,
    signs: Signs,
    failure: Option<(Reason, String, Box<dyn Runnable>)>,
}

/// The plans that find the most planted bugs on their own: see docs/search-methods.md.
const BROAD: [&str; 2] = ["default", "priorities"];

/// The number of rounds in which these plans get more seeds. Afterwards, plans that test a feature of the protocol do.
const BROAD_ROUNDS: u64 = 10;

/// Runs `seeds`. Calls `progress` after each round. An interrupt ends the hunt early.
pub fn hunt(
    candidates: &[Candidate],
    seeds: SeedRange,
    method: Method,
    interrupted: &AtomicBool,
    mut progress: impl FnMut(&Hunt),
) -> Hunt {
    let tallies = vec![Tally::default(); candidates.len()];
    let mut hunt = Hunt {
        tallies,
        count: 0,
        undecided: None,
        found: Vec::new(),
        bugs: Vec::new(),
        sometimes: Sometimes::default(),
        exercised: Exercised::new(candidates),
        is_interrupted: false,
        reached: vec![(0, None); SITUATIONS],
    };
    let (first, mut all) = (method.first, seeds.all());
    let is_broad = |place: &usize| BROAD.contains(&candidates[*place].plan.as_str());
    let broad: Vec<usize> = (0..candidates.len()).filter(is_broad).collect();
    let aimed: Vec<usize> = (0..candidates.len()).filter(|place| candidates[*place].swarm.tests_a_feature()).collect();
    for round in 0.. {
        let favourites = if round < BROAD_ROUNDS { &broad } else { &aimed };
        let jobs =
            hunt.jobs((&mut all, favourites), method, Stream::new(seeds.first, Purpose::Swarm, 0).part(round), round);
        if jobs.is_empty() || (first && !hunt.found.is_empty()) || interrupted.load(Ordering::Relaxed) {
            break;
        }
        // Seeds after the first failure need not run. They do not count, so the result is always the same.
        let last = AtomicUsize::new(usize::MAX);
        let run = |(place, job): (usize, &Job)| {
            if place > last.load(Ordering::Relaxed) {
                return None;
            }
            let ran = one(&candidates[job.plan].swarm, job);
            if first && ran.failure.is_some() {
                last.fetch_min(place, Ordering::Relaxed);
            }
            (!interrupted.load(Ordering::Relaxed)).then_some(ran)
        };
        let results: Vec<Option<Ran>> = jobs.par_iter().enumerate().map(run).collect();
        for (ran, job) in results.into_iter().map_while(|ran| ran).zip(jobs) {
            hunt.add(job, ran);
            if first && !hunt.found.is_empty() {
                break;
            }
        }
        progress(&hunt);
    }

    if hunt.found.is_empty() && !interrupted.load(Ordering::Relaxed) {
        hunt.exercised.compare(candidates);
    }
    hunt.is_interrupted = interrupted.load(Ordering::Relaxed);
    hunt
}

fn one(swarm: &Swarm, job: &Job) -> Ran {
    let drawn = swarm.draw_again(job.seed, &job.redraw);
    let finished = if drawn.may_differ() { drawn.run_warily(job.seed, false) } else { drawn.run(job.seed, false) };
    let summary = finished.summary;
    let file = &drawn.scenario().file;
    let undecided = match &summary.ending {
        Ending::Undecided(why) => {
            Some(Undecided { seed: job.seed, drawn: swarm.draw_again(job.seed, &job.redraw), why: why.clone() })
        }
        Ending::Completed | Ending::Violated(_) | Ending::Stalled(_) | Ending::Unplayable(_) => None,
    };
    let length = file.run.length.min(summary.time);
    let reason = match finished.twice {
        Some(Twice::Differs(difference)) => Some((Reason::nondeterminism(), difference.sentence())),
        Some(Twice::Same | Twice::Interrupted) | None => Reason::of(&summary, &file.expect),
    };
    let signs = Signs::of(&*drawn, &summary);
    let failure = reason.map(|(reason, evidence)| (reason, evidence, drawn));
    Ran {
        covered: summary.covered,
        length,
        undecided,
        sometimes: summary.sometimes,
        bugs: summary.bugs,
        signs,
        failure,
    }
}

/// Returns how rare a situation is that `count` runs have reached, in parts of [`RAREST`].
fn rarity(count: u64) -> u64 {
    RAREST / count.max(1)
}

/// The rarity of a situation that a single run has reached.
const RAREST: u64 = 1 << 20;

impl Hunt {
    fn add(&mut self, job: Job, ran: Ran) {
        self.count += 1;
        self.sometimes.merge(&ran.sometimes);
        let (plan, seed) = (job.plan, job.seed);
        self.exercised.add(plan, seed, &ran.signs);
        let tally = &mut self.tallies[plan];
        tally.seeds += 1;
        tally.undecided += u64::from(ran.undecided.is_some());
        self.undecided = self.undecided.take().or(ran.undecided);
        for situation in ran.covered.situations() {
            let (count, origin) = &mut self.reached[situation];
            *count += 1;
            tally.new += u64::from(*count == 1);
            tally.rare += rarity(*count);
            *origin = Some(Origin { job: job.clone(), length: ran.length });
        }
        self.bugs.extend(ran.bugs.iter().skip(self.bugs.len()).map(|bug| (bug.bug.clone(), 0)));
        for ((_, seeds), bug) in self.bugs.iter_mut().zip(&ran.bugs) {
            *seeds += u64::from(bug.acted > 0);
        }
        let Some((reason, evidence, drawn)) = ran.failure else { return };
        tally.failed += 1;
        let known = self.found.iter().position(|found| found.reason == reason).unwrap_or_else(|| {
            let by_plan = vec![0; self.tallies.len()];
            self.found.push(Found { seed, after: self.count, drawn, reason, evidence, by_plan });
            self.found.len() - 1
        });
        self.found[known].by_plan[plan] += 1;
    }

    /// Returns the runs of a round. In even rounds, each plan gets one run. Odd rounds have the same number of runs,
    /// and half of them go to the `favourites`, if there are any. The others are chosen at random, more often if the
    /// runs of a plan reach rarer situations. In odd rounds, a guided hunt returns to rare situations.
    fn jobs(
        &self,
        (seeds, favourites): (&mut impl Iterator<Item = u64>, &[usize]),
        method: Method,
        mut draws: Stream,
        round: u64,
    ) -> Vec<Job> {
        let count = self.tallies.len();
        if round.is_multiple_of(2) {
            return (0..count).zip(seeds).map(|(plan, seed)| Job { plan, seed, redraw: Vec::new() }).collect();
        }
        let of_plan = |tally: &Tally| 1 + tally.rare / tally.seeds.max(1);
        let weights: Vec<u64> = self.tallies.iter().map(of_plan).collect();
        let situations: Vec<u64> =
            self.reached.iter().map(|(count, _)| if *count == 0 { 0 } else { rarity(*count) }).collect();
        let job = |(place, seed): (usize, u64)| {
            if let (true, Some(origin)) = (method.guided, &self.reached[choose(&situations, &mut draws)].1) {
                let from = Nanos(draws.below(origin.length.0.max(1)));
                let mut job = origin.job.clone();
                job.redraw.retain(|redraw| redraw.from < from);
                job.redraw.push(Redraw { from, seed });
                return job;
            }
            let plan = match favourites.get(place / 2 % favourites.len().max(1)) {
                Some(plan) if place.is_multiple_of(2) || round > 2 * BROAD_ROUNDS => *plan,
                _ => choose(&weights, &mut draws),
            };
            Job { plan, seed, redraw: Vec::new() }
        };
        (0..count).zip(seeds).map(job).collect()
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

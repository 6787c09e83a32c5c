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
use rayon::prelude::*;
use splitbrain_core::node::{Nanos, Purpose, Stream};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_engine::observe::coverage::SITUATIONS;
use splitbrain_engine::overrides::Redraw;
use splitbrain_results::{Journal, Record, Shard};
use splitbrain_scenario::{Runnable, SeedRange};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

mod job;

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
}

/// A run to return to.
#[derive(Clone, Debug)]
struct Origin {
    job: Job,
    /// The length of the run without its recovery phase.
    length: Nanos,
}

/// The plans that find the most planted bugs on their own: see docs/find-failures.md.
const BROAD: [&str; 2] = ["default", "priorities"];

/// The number of rounds in which these plans get more seeds, in turn with plans that test a feature of the protocol.
/// Afterwards, only those do.
const BROAD_ROUNDS: u64 = 10;

/// Runs `seeds`. Calls `progress` after each round. An interrupt ends the hunt early.
pub fn hunt(
    candidates: &[Candidate],
    seeds: SeedRange,
    method: Method,
    interrupted: &AtomicBool,
    mut progress: impl FnMut(&Hunt),
) -> Hunt {
    hunt_with(candidates, seeds, method, (&mut Journal::none(), interrupted), &mut progress)
}

/// Does the same for the seeds of a journal. Each of several shards is a hunt of its own, which adapts only to its own
/// runs.
#[doc(hidden)]
pub fn hunt_with(
    candidates: &[Candidate],
    seeds: SeedRange,
    method: Method,
    (journal, interrupted): (&mut Journal, &AtomicBool),
    progress: &mut dyn FnMut(&Hunt),
) -> Hunt {
    let mut hunt = Hunt::new(candidates);
    let is_broad = |place: &usize| BROAD.contains(&candidates[*place].plan.as_str());
    let broad: Vec<usize> = (0..candidates.len()).filter(is_broad).collect();
    let aimed: Vec<usize> = (0..candidates.len()).filter(|place| candidates[*place].swarm.tests_a_feature()).collect();

    // Shards with fewer seeds than plans must not all begin with the same plans.
    let shard = u64::from(journal.shard().number - 1);
    let plans = candidates.len().max(1) as u64;
    let first_plan = (shard * (journal.count(seeds) % plans) % plans) as usize;

    let mut own = journal.own(seeds);
    for round in 0.. {
        let is_turn_of_broad = round < BROAD_ROUNDS && (round % 4 == 1 || aimed.is_empty());
        let favourites = if is_turn_of_broad { &broad } else { &aimed };
        let draws = Stream::new(seeds.first, Purpose::Swarm, shard).part(round);
        let seeds: Vec<u64> = own.by_ref().take(candidates.len()).collect();
        let jobs = hunt.jobs((&seeds, favourites, first_plan), method, draws, round);

        let is_over = method.first && !hunt.found.is_empty();
        if jobs.is_empty() || is_over || interrupted.load(Ordering::Relaxed) || journal.trouble().is_some() {
            break;
        }
        hunt.play_round(candidates, (&seeds, &jobs), method, (journal, interrupted));
        progress(&hunt);
    }

    if journal.shard() == Shard::WHOLE && journal.trouble().is_none() {
        hunt.conclude(candidates, interrupted);
    }
    hunt.is_interrupted = interrupted.load(Ordering::Relaxed);
    hunt
}

/// Combines the recorded runs of all shards into one hunt, in the order of their seeds.
#[doc(hidden)]
pub fn merged(candidates: &[Candidate], journal: &mut Journal, interrupted: &AtomicBool) -> Hunt {
    let mut hunt = Hunt::new(candidates);
    while let Some(seed) = journal.next_recorded().filter(|_| !interrupted.load(Ordering::Relaxed)) {
        Ran::recorded(journal, seed, candidates).into_iter().for_each(|record| hunt.add(candidates, record));
    }
    hunt.conclude(candidates, interrupted);
    hunt.is_interrupted = interrupted.load(Ordering::Relaxed);
    hunt
}

/// Returns how rare a situation is that `count` runs have reached, in parts of [`RAREST`].
fn rarity(count: u64) -> u64 {
    RAREST / count.max(1)
}

/// The rarity of a situation that a single run has reached.
const RAREST: u64 = 1 << 20;

impl Hunt {
    fn new(candidates: &[Candidate]) -> Self {
        Hunt {
            tallies: vec![Tally::default(); candidates.len()],
            count: 0,
            undecided: None,
            found: Vec::new(),
            bugs: Vec::new(),
            sometimes: Sometimes::default(),
            exercised: Exercised::new(&swarms(candidates)),
            is_interrupted: false,
            reached: vec![(0, None); SITUATIONS],
        }
    }

    /// Runs the jobs that are not recorded yet, and adds all results in order. Each job has used up one of the `seeds`.
    fn play_round(
        &mut self,
        candidates: &[Candidate],
        (seeds, jobs): (&[u64], &[Job]),
        Method { first, .. }: Method,
        (journal, interrupted): (&mut Journal, &AtomicBool),
    ) {
        let recorded: Vec<Option<Record<Ran>>> =
            seeds.iter().map(|seed| Ran::recorded(journal, *seed, candidates)).collect();

        // Seeds after the first failure need not run. They do not count, so the result is always the same.
        let ends = |record: &Record<Ran>| first && record.failure.is_some();
        let last = recorded.iter().position(|record| record.as_ref().is_some_and(ends));
        let last = AtomicUsize::new(last.unwrap_or(usize::MAX));
        let run = |(place, job): (usize, &Job)| {
            if place > last.load(Ordering::Relaxed) || recorded[place].is_some() || interrupted.load(Ordering::Relaxed)
            {
                return None;
            }
            let record = job.run(candidates);
            if ends(&record) {
                last.fetch_min(place, Ordering::Relaxed);
            }
            (!interrupted.load(Ordering::Relaxed)).then_some(record)
        };
        let fresh: Vec<Option<Record<Ran>>> = jobs.par_iter().enumerate().map(run).collect();

        for ((seed, recorded), mut fresh) in seeds.iter().zip(recorded).zip(fresh) {
            if let Some(record) = &mut fresh {
                self.exercised.keep_news(&mut record.result.signs);
                journal.record(*seed, record);
            }
            let Some(record) = recorded.or(fresh) else { break };
            self.add(candidates, record);
            if first && !self.found.is_empty() {
                break;
            }
        }
        journal.flush();
    }

    fn add(&mut self, candidates: &[Candidate], Record { digest, failure, result: ran }: Record<Ran>) {
        self.count += 1;
        self.sometimes.merge(&ran.sometimes);
        let Job { plan, seed, .. } = ran.job;
        self.exercised.add((plan, seed, &digest), &ran.signs);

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

    /// Returns the runs of a round. In even rounds, each plan gets one run. Odd rounds have the same number of runs,
    /// and half of them go to the `favourites`, if there are any. The others are chosen at random, more often if the
    /// runs of a plan reach rarer situations. In odd rounds, a guided hunt returns to rare situations.
    fn jobs(
        &self,
        (seeds, favourites, first_plan): (&[u64], &[usize], usize),
        method: Method,
        mut draws: Stream,
        round: u64,
    ) -> Vec<Job> {
        let (count, seeds) = (self.tallies.len(), seeds.iter().copied().enumerate());
        if round.is_multiple_of(2) {
            return seeds
                .map(|(place, seed)| Job { plan: (first_plan + place) % count, seed, redraw: Vec::new() })
                .collect();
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
        seeds.map(job).collect()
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

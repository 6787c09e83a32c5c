//! The strategy for models and programs, whose runs are cheap.
//!
//! Many bugs show under almost any plan if the settings are right, and some only under one. So each plan gets one seed
//! in even rounds, and odd rounds prefer broad plans and those whose runs reach rare situations.
//!
//! In odd rounds, a *guided* hunt returns to rare situations instead: it repeats a run that has reached one up to some
//! time, and draws everything anew from there (Ecoffet et al. 2021, "First return, then explore").

use super::candidates::swarms;
use super::job::{Job, RunResult, failure_of};
use super::strategy::{Strategy, rarity, weighted_index};
use super::{Candidate, Hunt};
use splitbrain_core::node::{Nanos, Stream};
use splitbrain_engine::observe::coverage::SITUATIONS;
use splitbrain_engine::overrides::Redraw;
use splitbrain_results::Record;
use splitbrain_scenario::Runnable;
use splitbrain_scenario::exercised::Exercised;

/// The plans that find the most planted bugs on their own: see docs/find-failures.md.
const BROAD: [&str; 2] = ["default", "priorities"];

/// The number of rounds in which these plans are the favourites, in turn with plans that test a feature of the
/// protocol. Afterwards, only those are.
const BROAD_ROUNDS: u64 = 10;

/// Up to this round, the favourites get half of the seeds of an odd round. Then they get all, because the bugs that
/// many plans find have shown by then.
const SHARED_ROUNDS: u64 = 2 * BROAD_ROUNDS;

pub(super) struct Plans<'a> {
    candidates: &'a [Candidate],
    first_plan: usize,
    is_first_shard: bool,
    is_guided: bool,
    /// In a guided hunt, the latest run that has reached each situation.
    corpus: Vec<Option<Entry>>,
}

/// A run to return to.
#[derive(Clone)]
struct Entry {
    job: Job,
    /// The length of the run without its recovery phase.
    length: Nanos,
}

impl<'a> Plans<'a> {
    pub fn new(candidates: &'a [Candidate], is_guided: bool, shard: usize, seeds_of_shard: u64) -> Self {
        // Shards with fewer seeds than plans must not all begin with the same plans.
        let first_plan = shard * (seeds_of_shard % candidates.len().max(1) as u64) as usize;
        Plans { candidates, first_plan, is_first_shard: shard == 0, is_guided, corpus: vec![None; SITUATIONS] }
    }

    /// Returns the plans that get more seeds in an odd round.
    fn favourites(&self, round: u64) -> Vec<usize> {
        let all = 0..self.candidates.len();
        let of_features: Vec<usize> =
            all.clone().filter(|plan| self.candidates[*plan].swarm.tests_a_feature()).collect();
        let is_turn_of_broad = (round / 2).is_multiple_of(2) || of_features.is_empty();
        if round < BROAD_ROUNDS && is_turn_of_broad {
            return all.filter(|plan| BROAD.contains(&self.plan(*plan))).collect();
        }
        of_features
    }
}

impl Entry {
    /// Returns the same run up to a random time, from which `seed` decides.
    fn mutate(&self, seed: u64, draws: &mut Stream) -> Job {
        let from = Nanos(draws.below(self.length.0.max(1)));
        let mut job = self.job.clone();
        job.redraw.retain(|redraw| redraw.from < from);
        job.redraw.push(Redraw { from, seed });
        job
    }
}

impl Strategy for Plans<'_> {
    fn begin(&self) -> Hunt<'static> {
        Hunt { exercised: Exercised::new(&swarms(self.candidates)), ..Hunt::new(self.candidates.len()) }
    }

    fn plan(&self, index: usize) -> &str {
        &self.candidates[index].plan
    }

    fn round_size(&self) -> usize {
        self.candidates.len()
    }

    fn choose(&mut self, round: u64, seeds: &[u64], hunt: &Hunt, draws: &mut Stream) -> Vec<Job> {
        let seeds = seeds.iter().copied().enumerate();
        if round.is_multiple_of(2) {
            let job = |(turn, seed)| match turn {
                0 if round == 0 && self.is_first_shard => Job::as_written(self.candidates, seed),
                _ => Job::new((self.first_plan + turn) % self.candidates.len(), seed),
            };
            return seeds.map(job).collect();
        }

        let favourites = self.favourites(round);
        let plans: Vec<u64> = hunt.tallies.iter().map(|tally| 1 + tally.rare / tally.seeds.max(1)).collect();
        let situations: Vec<u64> = hunt.reached.iter().map(|runs| if *runs == 0 { 0 } else { rarity(*runs) }).collect();

        let mut jobs = Vec::new();
        for (turn, seed) in seeds {
            let is_for_favourite = !favourites.is_empty() && (turn.is_multiple_of(2) || round > SHARED_ROUNDS);
            jobs.push(match &self.corpus[weighted_index(&situations, draws)] {
                Some(entry) => entry.mutate(seed, draws),
                None if is_for_favourite => Job::new(favourites[turn / 2 % favourites.len()], seed),
                None => Job::new(weighted_index(&plans, draws), seed),
            });
        }
        jobs
    }

    fn draw(&self, job: &Job) -> Box<dyn Runnable> {
        job.draw(self.candidates)
    }

    fn run(&self, job: &Job, _: u64, _: &Hunt) -> Record<RunResult> {
        let drawn = self.draw(job);
        let finished = if drawn.may_differ() {
            drawn.run_checking_determinism(job.seed, false)
        } else {
            drawn.run(job.seed, false)
        };
        job.record(self.plan(job.plan), &*drawn, failure_of(&*drawn, &finished), finished.summary)
    }

    fn learn(&mut self, Record { result, .. }: &Record<RunResult>, _: &mut Hunt<'static>) {
        if self.is_guided && !result.job.is_plain {
            for situation in result.situations() {
                self.corpus[situation] = Some(Entry { job: result.job.clone(), length: result.length });
            }
        }
    }
}

//! The strategy for models and programs, whose runs are cheap.
//!
//! The rounds take turns among kinds of plans. The choice depends on no result, so no worker waits for one.
//!
//! In odd rounds, a *guided* hunt returns to rare situations instead: it repeats a run that has reached one up to some
//! time, and draws everything anew from there (Ecoffet et al. 2021, "First return, then explore").

use super::candidates::swarms;
use super::job::{Job, RunResult};
use super::strategy::{Overlap, Strategy, rarity, weighted_index};
use super::{Candidate, Hunt};
use splitbrain_core::node::{Nanos, Stream};
use splitbrain_engine::observe::coverage::SITUATIONS;
use splitbrain_engine::overrides::Redraw;
use splitbrain_results::Record;
use splitbrain_scenario::exercised::Exercised;
use splitbrain_scenario::swarm::Swarm;
use splitbrain_scenario::{EPISODES, Runnable, Scenario, full_path};

/// The plans of a round.
#[derive(Clone, Copy)]
enum Turn {
    All,
    Episodes,
    /// The plans that test a feature of the protocol.
    OfFeatures,
}

/// The grammar gets half of the seeds. It finds most of what the named plans find, so those that test no feature get
/// only one round in six.
const TURNS: [Turn; 6] =
    [Turn::All, Turn::OfFeatures, Turn::Episodes, Turn::Episodes, Turn::OfFeatures, Turn::Episodes];

/// One in so many runs keeps its clients busy. Some bugs need many operations, or show only as a slow cluster.
const BUSY: u64 = 4;

/// The slowest run costs as much as 30 others, and 32 workers should have something to do meanwhile.
const RUNS_AHEAD: usize = 1024;

/// A guided hunt needs recent results.
const GUIDED_ROUNDS_AHEAD: usize = 3;

pub(super) struct Plans<'a> {
    candidates: &'a [Candidate],
    first_plan: usize,
    is_first_shard: bool,
    is_guided: bool,
    /// For each plan, the pause of its quiet clients.
    pauses: Vec<Option<Nanos>>,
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
        let pauses = candidates.iter().map(|candidate| quiet_pause(&candidate.swarm)).collect();
        Plans { candidates, first_plan, is_first_shard: shard == 0, is_guided, pauses, corpus: vec![None; SITUATIONS] }
    }

    pub fn overlap(candidates: &'a [Candidate], is_guided: bool) -> Overlap<'a> {
        let runs_ahead = if is_guided { GUIDED_ROUNDS_AHEAD * candidates.len() } else { RUNS_AHEAD };
        Overlap { candidates, runs_ahead }
    }

    /// Returns the plans that share the seeds of a round.
    fn plans_in(&self, round: u64) -> Vec<usize> {
        let has_turn = |plan: &usize| match TURNS[(round % TURNS.len() as u64) as usize] {
            Turn::All => true,
            Turn::Episodes => self.plan(*plan) == EPISODES,
            Turn::OfFeatures => self.candidates[*plan].swarm.tests_a_feature(),
        };
        let all = 0..self.candidates.len();
        let plans: Vec<usize> = all.clone().filter(has_turn).collect();
        if plans.is_empty() { all.collect() } else { plans }
    }
}

/// Returns the pause of quiet clients, unless the user has chosen their pace or expects a number of operations.
pub(super) fn quiet_pause(swarm: &Swarm) -> Option<Nanos> {
    let Scenario { file, overrides, .. } = swarm.declared();
    let overridden = overrides.iter().filter_map(|change| Some(change.split_once('=')?.0.trim()));
    let mut chosen = overridden.chain(file.swarm.keys().map(String::as_str)).map(full_path);

    let has_pace = chosen.any(|path| ["workload.think", "workload.quiet"].contains(&path.as_str()));
    let is_counted = file.expect.of_swarm(overrides).done_at_least.is_some();
    let is_free = !has_pace && !is_counted && file.workload.quiet.is_none() && !swarm.plain().kind().has_places;
    is_free.then(|| swarm.plain().base_timeout())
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
        let plans = self.plans_in(round);
        let situations: Vec<u64> = hunt.reached.iter().map(|runs| if *runs == 0 { 0 } else { rarity(*runs) }).collect();
        let returns = self.is_guided && !round.is_multiple_of(2);

        // Each round continues the turns, because its plans need not divide its seeds.
        let first = self.first_plan + round as usize * self.round_size();
        let job = |(turn, &seed): (usize, &u64)| {
            let plan = plans[(first + turn) % plans.len()];
            match returns.then(|| self.corpus[weighted_index(&situations, draws)].as_ref()).flatten() {
                Some(entry) => entry.mutate(seed, draws),
                None if (round, turn) == (0, 0) && self.is_first_shard => Job::as_written(self.candidates, seed),
                None => Job { quiet: self.pauses[plan].filter(|_| draws.below(BUSY) != 0), ..Job::new(plan, seed) },
            }
        };
        seeds.iter().enumerate().map(job).collect()
    }

    fn draw(&self, job: &Job) -> Box<dyn Runnable> {
        job.draw(self.candidates)
    }

    fn run(&self, job: &Job, _: u64, _: &Hunt) -> Record<RunResult> {
        job.run(self.candidates)
    }

    fn learn(&mut self, Record { result, .. }: &Record<RunResult>, _: &mut Hunt<'static>) {
        if self.is_guided && !result.job.is_plain {
            for situation in result.situations() {
                self.corpus[situation] = Some(Entry { job: result.job.clone(), length: result.length });
            }
        }
    }
}

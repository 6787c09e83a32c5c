//! The strategy for models and programs, whose runs are cheap.
//!
//! The rounds take turns among kinds of plans, and some seeds of each round go to the guided walk. What a seed does
//! depends only on its distance from the first one. So no worker waits for a result, and shards change nothing.

use super::candidates::swarms;
use super::job::{Job, RunResult};
use super::strategy::{Overlap, Strategy};
use super::{Candidate, EXPLORE, Hunt, opening};
use splitbrain_core::node::{Nanos, Purpose, Stream};
use splitbrain_results::Record;
use splitbrain_scenario::exercised::Exercised;
use splitbrain_scenario::swarm::Swarm;
use splitbrain_scenario::{DEAD_NODE, EPISODES, Prepared, Scenario, WALK, full_path};

/// The plans of a round.
#[derive(Clone, Copy)]
enum Turn {
    All,
    Episodes,
    /// The plans that test a feature of the protocol.
    OfFeatures,
}

/// The grammar gets half of the rounds. It finds most of what the named plans find, so those that test no feature get
/// only one round in six.
const TURNS: [Turn; 6] =
    [Turn::All, Turn::OfFeatures, Turn::Episodes, Turn::Episodes, Turn::OfFeatures, Turn::Episodes];

/// One in so many runs keeps its clients busy. Some bugs need many operations, or show only as a slow cluster.
const BUSY: u64 = 4;

/// The slowest run costs as much as 30 others, and 32 workers should have something to do meanwhile.
const RUNS_AHEAD: usize = 1024;

/// One in so many seeds goes to the walk. With a prime number, the usual numbers of shards share them evenly.
const WALK_EVERY: u64 = 11;

/// The steps of the smallest search among walks.
const WALK_STEPS: u64 = 30_000;

/// Every so many searches, one is so many times as large (Luby et al. 1993). Small ones find most bugs soon, but only a
/// large one learns what is rare.
const GROWTH: u64 = 7;

/// The number of times that a search can grow.
const GROWTHS_MAX: u32 = 2;

pub(super) struct Plans<'a> {
    candidates: &'a [Candidate],
    first_seed: u64,
    /// The indexes of the walk, of the exhaustive search, and of the other plans.
    walk: Option<usize>,
    opening: Option<usize>,
    others: Vec<usize>,
    /// The plans of each of the [`TURNS`].
    turns: [Vec<usize>; TURNS.len()],
    /// For each plan, the pause of its quiet clients.
    pauses: Vec<Option<Nanos>>,
}

impl<'a> Plans<'a> {
    pub fn new(candidates: &'a [Candidate], first_seed: u64) -> Self {
        let walk = candidates.iter().position(|candidate| candidate.plan == WALK);
        let opening = candidates.iter().position(|candidate| candidate.plan == EXPLORE);
        let others = Vec::from_iter((0..candidates.len()).filter(|plan| ![walk, opening].contains(&Some(*plan))));
        let pauses = candidates.iter().map(|candidate| quiet_pause(&candidate.swarm)).collect();
        let turns = TURNS.map(|turn| plans_in(turn, &others, candidates));
        Plans { candidates, first_seed, walk, opening, others, turns, pauses }
    }

    pub fn overlap(candidates: &'a [Candidate]) -> Overlap<'a> {
        Overlap { candidates, runs_ahead: RUNS_AHEAD }
    }

    pub fn job(&self, seed: u64) -> Job {
        let mut position = seed.wrapping_sub(self.first_seed);
        if position == 0 {
            return Job::as_written(self.candidates, seed);
        }
        if let Some(plan) = self.opening {
            match opening::at(position) {
                Ok(size) => return Job { opening: Some(size), ..Job::new(plan, seed) },
                Err(_) if self.others.is_empty() && self.walk.is_none() => return Job::new(plan, seed),
                Err(earlier) => position -= earlier,
            }
        }
        let Some(walk) = self.walk else { return self.job_of_plan(seed, position) };

        // The first walk comes early, because it finds the simplest bugs fastest.
        let every = if self.others.is_empty() { 1 } else { WALK_EVERY };
        let walks_so_far = position.div_ceil(every);
        if !(position - 1).is_multiple_of(every) {
            return self.job_of_plan(seed, position - walks_so_far);
        }
        let growths = (1..=GROWTHS_MAX).filter(|times| walks_so_far.is_multiple_of(GROWTH.pow(*times))).count();
        Job { steps_of_walks: Some(WALK_STEPS * GROWTH.pow(growths as u32)), ..Job::new(walk, seed) }
    }

    /// Returns the job of the seed that follows so many others without a walk.
    fn job_of_plan(&self, seed: u64, turn: u64) -> Job {
        // Each round continues the turns, because its plans need not divide its seeds.
        let plans = &self.turns[(turn / self.others.len() as u64 % TURNS.len() as u64) as usize];
        let plan = plans[(turn % plans.len() as u64) as usize];

        let is_busy = self.plan(plan) == DEAD_NODE || Stream::new(seed, Purpose::Swarm, 1).below(BUSY) == 0;
        Job { quiet: self.pauses[plan].filter(|_| !is_busy), ..Job::new(plan, seed) }
    }
}

/// Returns the plans among `all` that share the seeds of a round.
fn plans_in(turn: Turn, all: &[usize], candidates: &[Candidate]) -> Vec<usize> {
    let has_turn = |plan: &usize| match turn {
        Turn::All => true,
        Turn::Episodes => candidates[*plan].plan == EPISODES,
        Turn::OfFeatures => candidates[*plan].swarm.tests_a_feature(),
    };
    let plans: Vec<usize> = all.iter().copied().filter(has_turn).collect();
    if plans.is_empty() { all.to_vec() } else { plans }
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

impl Strategy for Plans<'_> {
    fn begin(&self) -> Hunt {
        Hunt { exercised: Exercised::new(&swarms(self.candidates)), ..Hunt::new(self.candidates.len()) }
    }

    fn plan(&self, index: usize) -> &str {
        &self.candidates[index].plan
    }

    fn round_size(&self) -> usize {
        self.candidates.len()
    }

    fn choose(&mut self, _: u64, seeds: &[u64], _: &Hunt, _: &mut Stream) -> Vec<Job> {
        seeds.iter().map(|seed| self.job(*seed)).collect()
    }

    fn draw(&self, job: &Job) -> Box<Prepared> {
        job.draw(self.candidates)
    }

    fn run(&self, job: &Job, _: u64, _: &Hunt) -> Record<RunResult> {
        job.run(self.candidates)
    }
}

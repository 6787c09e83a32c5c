//! The strategy for real servers, where each run takes seconds.
//!
//! It begins with short runs of a few faults. The coverage of a run is the set of *places*, or call sites, that its
//! servers have reached. Many later runs are *branches*: they repeat a run of the corpus up to a place, and let a
//! failpoint strike there. The long runs of the named plans get a small share.
//!
//! | module | content |
//! |---|---|
//! | `shares` | the kind of the next run |
//! | `cluster`, `mutation`, `steps` | the times; what the hunt adds to a scenario; the faults of short runs |
//! | `calls`, `coverage`, `corpus` | the calls of one run; what is kept of them; the runs that reach each place |
//! | `earlier` | what one hunt hands on to the next |
//! | `names` | the places that differ only in a generated name |
//! | `faults`, `pairs`, `branch` | the faults to try at a place; their tries so far; the run that tries one |
//! | `execution` | one run, and those that check its result |
//! | `crash_states`, `alarms` | restarts of single nodes, as a filter; the runs that confirm their failures |
//! | `control` | the cause of a failure |

mod alarms;
mod branch;
mod calls;
mod cluster;
mod control;
mod corpus;
mod coverage;
mod crash_states;
mod earlier;
mod execution;
mod faults;
mod mutation;
mod names;
mod pairs;
mod shares;
mod steps;

use super::cause::{Cause, Severity};
use super::job::{Job, RunResult};
use super::strategy::{Strategy, pick};
use super::{Candidate, Covered, ForServers, Found, Hunt};
use alarms::Alarms;
use cluster::Cluster;
use corpus::{Corpus, CoverageEntry};
use serde_json::json;
use shares::{Episodes, Shares, Turn};
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::places::PlaceId;
use splitbrain_core::node::{Nanos, SortedMap, SortedSet, Stream};
use splitbrain_engine::faults::declared::{Fault, Kind};
use splitbrain_results::{Record, Shard};
use splitbrain_scenario::Runnable;
use std::collections::VecDeque;
use std::sync::{Mutex, OnceLock, PoisonError};
use steps::{Form, REORDERING, Step};

pub(crate) use calls::Calls;
pub(super) use coverage::Coverage;
pub(crate) use coverage::Name;
pub(super) use earlier::CoveredByServers;
pub use earlier::Totals;
pub(super) use mutation::Mutation;

/// The unit of all times that the hunt draws, so that commands and files stay readable.
pub(crate) const MILLISECOND: Nanos = Nanos::from_millis(1);

/// Early results change the most, and later rounds can keep more threads busy. So rounds begin with this many runs,
/// and grow by as many after every [`ROUND_GROWS_EVERY`] runs.
const ROUND_STEP: usize = 2;
const ROUND_GROWS_EVERY: usize = 8;
const ROUND_MAX: usize = 64;

/// Threads idle at the end of a batch, so each thread after the first makes it longer by this many runs.
const BATCH_PER_THREAD: usize = 7;

/// A failure hides others if it ends one of this many runs, and at least [`FREQUENT_MIN`].
const FREQUENT_ONE_IN: u64 = 16;
const FREQUENT_MIN: u64 = 3;
/// Most runs then avoid it, but one of this many does not.
const KEPT_ONE_IN: u64 = 4;

/// An episode that has led to a rare place may grow to this many steps.
const STEPS_MAX: usize = 4;

/// A failure of the first start loses no data, but would end the hunt. So its places wait until all others have had
/// their faults, or for this many runs of all hunts.
const RUNS_BEFORE_FIRST_START: u64 = 100;

/// Servers with a set-up start in the same way for this many runs, so that a snapshot can replace their start.
const RUNS_PER_BOOT: usize = 16;

/// The first runs of a hunt, which give the branches something to choose from.
const OPENING: [Turn; 6] = [Turn::Own, Turn::Short, Turn::Short, Turn::Short, Turn::Short, Turn::Short];

pub(super) struct Servers<'a> {
    candidates: &'a [Candidate],
    roles: ForServers,
    cluster: Cluster,
    /// The plans that mean something for this cluster, with the next one first.
    plans: VecDeque<usize>,
    episodes: Episodes<Vec<Step>>,
    /// The basic episodes that no result has had yet.
    untried: Vec<Vec<Step>>,
    corpus: Corpus,
    /// The corpus at the beginning of this round. What a run does must not depend on the batches.
    known: SortedMap<PlaceId, CoverageEntry>,
    shares: Shares,
    /// The kinds of the runs whose results are due.
    turns: VecDeque<Turn>,
    alarms: Alarms,
    /// Chance decides which run learns one of these, so no result has them.
    cold_starts: Mutex<SortedSet<String>>,
    /// The first seed whose run from a snapshot has differed from two cold ones. All later runs start cold.
    changed_by_snapshot: OnceLock<u64>,
    is_first_shard: bool,
    runs: usize,
    runs_of_earlier_hunts: u64,
    /// The first seed of the runs that now share a start.
    boot_seed: u64,
    /// The latest seed that keeps the workload. The user has fitted that to the servers, so first tries use it.
    ordinary_seed: Option<u64>,
}

impl<'a> Servers<'a> {
    pub fn new(candidates: &'a [Candidate], roles: ForServers, shard: Shard, earlier: Option<&Covered>) -> Self {
        let cluster = Cluster::of(candidates, roles.short);
        let Covered { seeds, servers: earlier, .. } = earlier.cloned().unwrap_or_default();

        // A shard gets to few plans, so each begins with another one.
        let mut plans = useful_plans(candidates, roles);
        plans
            .make_contiguous()
            .compact_sort_by_key(|plan| (earlier.plans.get(&candidates[*plan].plan).copied(), *plan));
        plans.rotate_left((shard.number as usize - 1) % plans.len().max(1));

        let (tried, mut untried): (Vec<_>, Vec<_>) =
            cluster.first_episodes().into_iter().partition(|steps| earlier.episodes.contains(steps));
        // Once all have had a run, each hunt goes on with another one.
        let turns = tried.len() + if untried.is_empty() { (seeds % (2 * tried.len() as u64)) as usize } else { 0 };
        let episodes = Episodes::new([&tried[..], &untried].concat(), turns);
        untried.retain(|steps| !steps.is_empty());

        Servers {
            candidates,
            roles,
            cluster,
            plans,
            untried,
            episodes,
            corpus: Corpus::continuing(&earlier.places, shard),
            known: SortedMap::new(),
            shares: Shares::default(),
            turns: VecDeque::new(),
            alarms: Alarms::default(),
            cold_starts: Mutex::default(),
            changed_by_snapshot: OnceLock::new(),
            is_first_shard: shard.number == 1,
            runs: 0,
            runs_of_earlier_hunts: seeds,
            boot_seed: 0,
            ordinary_seed: None,
        }
    }

    /// `cluster` may be spared some faults.
    fn next(&mut self, seed: u64, cluster: &Cluster, draws: &mut Stream) -> (Turn, Job) {
        if self.runs.is_multiple_of(RUNS_PER_BOOT) {
            self.boot_seed = seed;
        }
        if self.candidates[cluster.short].swarm.is_ordinary(seed) {
            self.ordinary_seed = Some(seed);
        }
        self.runs += 1;

        if self.runs == 1 && self.is_first_shard {
            return (Turn::Own, Job::as_written(self.candidates, seed));
        }
        if let Some(job) = self.alarms.next_confirmation() {
            return (Turn::Branch, job);
        }

        let ForServers { own, has_failpoints, .. } = self.roles;
        let is_possible = |turn| match turn {
            Turn::Own => own.is_some(),
            Turn::Branch | Turn::Again => has_failpoints,
            Turn::Reordering => cluster.nodes > 1,
            Turn::Short | Turn::Plan => true,
        };
        let turn = OPENING.get(self.runs - 1).copied().unwrap_or_else(|| self.shares.next(is_possible));
        let job = match turn {
            Turn::Short => None,
            Turn::Reordering => Some(short_run(seed, vec![REORDERING], Form::Varied, cluster, draws)),
            Turn::Own => own.map(|plan| Job::new(plan, seed)),
            Turn::Plan => self.next_plan().map(|plan| Job::new(plan, seed)),
            Turn::Branch => self.corpus.next_target(cluster, draws).map(|it| branch::at(&it, cluster, draws)),
            Turn::Again => self.corpus.rare_episode(draws).map(|mut steps| {
                if steps.len() < STEPS_MAX && pick(&[true, false], draws) {
                    steps.push(cluster.random_step(draws));
                }
                short_run(seed, steps, Form::Varied, cluster, draws)
            }),
        };

        // A turn that has nothing to try goes to a short run too.
        let mut job = job.unwrap_or_else(|| {
            let steps = self.episodes.next_basic().unwrap_or_else(|| cluster.random_episode(draws));
            match self.untried.contains(&steps) {
                true => short_run(self.ordinary_seed.unwrap_or(seed), steps, Form::Plain, cluster, draws),
                false => short_run(seed, steps, Form::Varied, cluster, draws),
            }
        });
        // A branch keeps the start of its parent.
        if cluster.shares_boots && job.prefix().is_none() {
            job.boot_seed = Some(self.boot_seed);
        }
        (turn, job)
    }

    fn next_plan(&mut self) -> Option<usize> {
        let plan = self.plans.pop_front()?;
        self.plans.push_back(plan);
        Some(plan)
    }

    fn update_figures(&self, hunt: &mut Hunt<'static>) {
        hunt.places = self.roles.has_failpoints.then(|| self.corpus.count(&self.cluster));
        hunt.untried_episodes = self.untried.len();
    }
}

fn short_run(seed: u64, steps: Vec<Step>, form: Form, cluster: &Cluster, draws: &mut Stream) -> Job {
    Job { mutation: Some(cluster.short_run(steps, form, draws)), ..Job::new(cluster.short, seed) }
}

impl Strategy for Servers<'_> {
    /// Tracks no features. Those of servers are faults, which the short runs have anyway.
    fn begin(&self) -> Hunt<'static> {
        let ForServers { short, own, .. } = self.roles;
        let is_skipped = |plan: &usize| *plan != short && Some(*plan) != own && !self.plans.contains(plan);

        let mut hunt = Hunt::new(self.candidates.len());
        hunt.skipped_plans = (0..self.candidates.len()).filter(is_skipped).collect();
        self.update_figures(&mut hunt);
        hunt
    }

    fn plan(&self, index: usize) -> &str {
        &self.candidates[index].plan
    }

    fn round_size(&self) -> usize {
        (self.runs / ROUND_GROWS_EVERY * ROUND_STEP).clamp(ROUND_STEP, ROUND_MAX)
    }

    fn batch_size(&self) -> usize {
        1 + BATCH_PER_THREAD * (rayon::current_num_threads() - 1)
    }

    fn choose(&mut self, _: u64, seeds: &[u64], hunt: &Hunt, draws: &mut Stream) -> Vec<Job> {
        self.known = self.corpus.coverage_entries();
        self.cluster.spares_first_start = self.runs_of_earlier_hunts.saturating_add(self.runs as u64)
            < RUNS_BEFORE_FIRST_START
            && (self.runs < OPENING.len() || self.corpus.has_untried_pairs_with_data(&self.cluster));

        // Runs without power failures still show the other bugs of a check. The other causes cannot be avoided.
        let needs_power = |found: &&Found| matches!(found.cause, Some(Cause { fault: Severity::PowerFailure, .. }));
        let (avoidable, others): (Vec<&Found>, Vec<&Found>) = frequent_failures(hunt).partition(needs_power);
        let mut checks = Vec::from_iter(others.into_iter().map(|found| found.reason.check.clone()));
        checks.dedup();

        let mut jobs = Vec::new();
        for seed in seeds {
            let avoids = draws.below(KEPT_ONE_IN) != 0;
            let is_durable = self.cluster.is_durable && (avoidable.is_empty() || !avoids);
            let (turn, mut job) = self.next(*seed, &Cluster { is_durable, ..self.cluster.clone() }, draws);

            // A branch needs the exceptions of its parent to get as far.
            if avoids && job.except.is_empty() {
                job.except.clone_from(&checks);
            }
            self.turns.push_back(turn);
            jobs.push(job);
        }
        jobs
    }

    fn draw(&self, job: &Job) -> Box<dyn Runnable> {
        let swarm = &self.candidates[job.plan].swarm;
        let mut needed = job.mutation.as_ref().map(|mutation| mutation.overrides(swarm.declared())).unwrap_or_default();
        needed.extend(job.boot_seed.map(|seed| format!("config.boot_seed={seed}")));
        if needed.is_empty() {
            return job.draw(self.candidates);
        }

        let except = job.except.iter().filter(|_| job.mutation.is_some());
        let exceptions = except.map(|check| format!("expect.except+={}", json!(check)));
        let all: Vec<String> = needed.iter().cloned().chain(exceptions).collect();

        // A scenario that names a check does not allow an exception for it.
        let drawn = job.draw_with(self.candidates, &all).or_else(|| job.draw_with(self.candidates, &needed));
        drawn.unwrap_or_else(|| job.draw(self.candidates))
    }

    fn run(&self, job: &Job, number: u64, hunt: &Hunt) -> Record<RunResult> {
        self.execute(job, number, hunt)
    }

    fn learn(&mut self, record: &Record<RunResult>, hunt: &mut Hunt<'static>) {
        // The results of older versions have no coverage.
        let RunResult { job, coverage: Some(coverage), undecided, .. } = &record.result else { return };
        let has_passed = record.failure.is_none() && undecided.is_none();

        // The user's pauses between test commands can be far longer than those of other workloads.
        if !self.cluster.runs_commands || self.candidates[job.plan].swarm.is_ordinary(job.seed) || job.is_plain {
            self.cluster.start_up = self.cluster.start_up.into_iter().chain(coverage.first_answer).min();
        }
        self.untried.retain(|steps| job.mutation.as_ref().is_none_or(|mutation| mutation.steps != *steps));
        let has_new_place = self.corpus.add(job, coverage, has_passed);
        self.update_figures(hunt);

        // Not every scenario allows the exception.
        for check in &job.except {
            if !hunt.skipped_checks.contains(check) && self.draw(job).scenario().file.expect.except.contains(check) {
                hunt.skipped_checks.push(check.clone());
            }
        }

        // A merge has chosen no runs.
        if let Some(turn) = self.turns.pop_front() {
            let has_new_pair = turn == Turn::Branch && self.corpus.has_untried_pairs(&self.cluster);
            self.shares.learn(turn, has_new_place, has_new_pair);
        }

        self.alarms.learn(job, coverage);
    }

    fn conclude(&self, hunt: &mut Hunt<'static>) {
        hunt.changed_by_snapshot = self.changed_by_snapshot.get().copied();
        hunt.never_hit = self.corpus.never_hit();
        hunt.cold_starts = self.cold_starts.lock().unwrap_or_else(PoisonError::into_inner).iter().cloned().collect();

        let Some(Covered { servers, .. }) = &mut hunt.covered else { return };
        servers.places = self.corpus.for_next_hunt(&self.cluster);
        servers.episodes = self.cluster.first_episodes();
        servers.episodes.retain(|steps| !self.untried.contains(steps));
        for (candidate, tally) in self.candidates.iter().zip(&hunt.tallies).filter(|(_, tally)| tally.seeds > 0) {
            let seeds = servers.plans.entry(candidate.plan.clone()).or_default();
            *seeds = seeds.saturating_add(tally.seeds);
        }
    }
}

/// Returns the failures that end so many runs that others may stay hidden. One that needs its place hides nothing.
fn frequent_failures<'h>(hunt: &'h Hunt) -> impl Iterator<Item = &'h Found<'h>> {
    let least = (hunt.count / FREQUENT_ONE_IN).max(FREQUENT_MIN);
    let is_anywhere = |found: &&Found| found.cause.as_ref().is_none_or(|cause| cause.site.is_none());
    let is_frequent = move |found: &&Found| found.by_plan.iter().sum::<u64>() >= least && found.reason.lets_run_go_on();
    hunt.found.iter().filter(is_anywhere).filter(is_frequent)
}

/// Leaves out the plans that have no fault for this cluster, or the same faults as another one.
fn useful_plans(candidates: &[Candidate], roles: ForServers) -> VecDeque<usize> {
    let faults_of = |plan: usize| {
        let file = &candidates[plan].swarm.plain().scenario().file;
        let needs_peers = |fault: &Fault| matches!(fault.kind, Kind::Partition(_) | Kind::Hold(_) | Kind::Degrade(_));
        // Every plan has the actions, and a kill after them.
        let is_common = |fault: &Fault| fault.kind.needs_servers() || matches!(fault.kind, Kind::Kill(_));
        Vec::from_iter(file.faults.iter().filter(|fault| !is_common(fault) && (file.nodes > 1 || !needs_peers(fault))))
    };

    let mut seen = vec![faults_of(roles.short)];
    let mut plans = VecDeque::new();
    for plan in 0..candidates.len() {
        let faults = faults_of(plan);
        if Some(plan) != roles.own && !seen.contains(&faults) {
            seen.push(faults);
            plans.push_back(plan);
        }
    }
    plans
}

/// Rounds a time down to whole milliseconds.
pub(crate) fn in_millis(time: Nanos) -> Nanos {
    MILLISECOND * (time.0 / MILLISECOND.0)
}

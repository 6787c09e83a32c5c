//! The strategy for real servers, where each run takes seconds.
//!
//! A run is expensive and a strike is cheap, so a run has many. Its *nemesis* has a list of the untried *pairs* of a
//! call site, or *place*, and a fault. It strikes whichever the servers reach next, and waits until they serve again.
//! Episodes of general faults lead to the rare places. A few runs have the faults of a plan besides.
//!
//! | module | content |
//! |---|---|
//! | `cluster`, `faults`, `steps` | the times; the faults to try at a place; the episodes |
//! | `corpus`, `earlier`, `near` | the places and their tries; those of earlier hunts; those around a stored failure |
//! | `orders` | what each run is to do |
//! | `list`, `disturbance`, `watch`, `nemesis` | the order of the pairs; one disturbance; what a run has done; all its
//! disturbances |
//! | `execution`, `mutation`, `coverage` | one run; its faults as overrides; what is kept of its calls |
//! | `names` | the places that differ only in a generated name |
//! | `crash_states` | restarts of single nodes, as a filter |
//! | `blame` | the guilty strikes of a failure, and its cause |

mod blame;
mod cluster;
mod corpus;
mod coverage;
mod crash_states;
mod disturbance;
mod earlier;
mod execution;
mod faults;
mod list;
mod mutation;
mod names;
mod near;
mod nemesis;
mod orders;
mod steps;
mod watch;

use super::cause::{Cause, FailureKind, Severity, are_losses};
use super::job::{Job, RunResult};
use super::strategy::Strategy;
use super::{Candidate, Covered, ForServers, Found, Hunt, Search};
use cluster::Cluster;
use corpus::{Corpus, Stake};
use list::Share;
use serde_json::json;
use splitbrain_core::node::{Nanos, SortedSet, Stream};
use splitbrain_engine::faults::declared::{Fault, Kind};
use splitbrain_results::{Record, Shard};
use splitbrain_scenario::Prepared;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use steps::Step;

pub(super) use coverage::Coverage;
pub(super) use earlier::CoveredByServers;
pub use earlier::Totals;
pub(super) use mutation::Mutation;
pub use near::{Focus, Nearby, StoredPlace};
pub(super) use orders::Order;

/// The unit of all times that the hunt draws, so that commands and files stay readable.
const MILLISECOND: Nanos = Nanos::from_millis(1);

/// The runs of a round do not see each other's strikes. So a round has one run for so many earlier ones.
const RUNS_PER_RUN_OF_ROUND: usize = 4;
const ROUND_MIN: usize = 2;
const ROUND_MAX: usize = 32;

/// Threads idle at the end of a batch, so each thread after the first makes it longer by this many runs.
const BATCH_PER_THREAD: usize = 3;

/// A failure hides others if it ends one of this many runs, and at least [`FREQUENT_MIN`].
const FREQUENT_ONE_IN: u64 = 16;
const FREQUENT_MIN: u64 = 2;
/// Most runs then avoid it, but one of this many does not.
const KEPT_ONE_IN: u64 = 4;

/// A failure of the first start loses no data, but would end the hunt. So its places wait until all others have had
/// their faults, or for this many runs of all hunts.
const RUNS_BEFORE_FIRST_START: u64 = 30;

/// An aimed hunt ends once each near pair has had this many tries, and it has done the least work. A wrong fix can
/// leave a window that few strikes hit.
const TRIES_OF_AIM: u16 = 3;
const WORK_OF_AIM_MIN: u64 = 1_800_000;
/// After this much work, one try is enough, and so are fewer seeds than usual.
const WORK_OF_AIM_MAX: u64 = 2_800_000;
/// It gives up after so many seeds, if some pairs have got no try.
const SEEDS_OF_AIM_MAX: u64 = 200;
/// A failure of another check ends it only after so many, because the stored one may be there too.
const SEEDS_AFTER_OTHER_FAILURE: u64 = 8;

/// The stored failure at which a hunt is aimed.
pub struct Aim {
    /// The places around it.
    pub focus: Arc<Focus>,
    /// The check that has failed.
    pub check: String,
    /// Whether the user has chosen the number of seeds, so that all of them run.
    pub has_fixed_seeds: bool,
}

impl Aim {
    /// Returns whether a failure can be the stored one.
    pub(crate) fn is_shown_by(&self, found: &Found) -> bool {
        found.reason.check == self.check || are_losses(&found.reason.check, &self.check)
    }
}

pub(super) struct Servers<'a> {
    candidates: &'a [Candidate],
    roles: ForServers,
    aim: Option<&'a Aim>,
    known_failures: &'a [FailureKind],
    cluster: Cluster,
    shard: Shard,
    /// The plans that mean something for this cluster, with the next one first.
    plans: VecDeque<usize>,
    /// The basic episodes that no result has had yet, and those of them that no run has got.
    untried: Vec<Vec<Step>>,
    waiting: VecDeque<Vec<Step>>,
    corpus: Corpus,
    /// The corpus at the beginning of this round. What a run does must not depend on the batches.
    known: Corpus,
    /// Chance decides which run learns one of these, so no result has them.
    cold_starts: Mutex<SortedSet<String>>,
    /// The first seed whose run from a snapshot has differed from two cold ones. All later runs start cold.
    changed_by_snapshot: OnceLock<u64>,
    /// The failures that this hunt had at the beginning of this round, and the files of all losses known by then.
    found: Vec<FailureKind>,
    known_files: Vec<String>,
    runs: usize,
    runs_of_earlier_hunts: u64,
    work: u64,
    /// The first seed of the runs that now share a start.
    boot_seed: u64,
    /// The latest seed that keeps the clients and the network of the scenario.
    ordinary_seed: Option<u64>,
}

impl<'a> Servers<'a> {
    pub fn new(&Search { candidates, earlier, aim, stop, .. }: &Search<'a>, roles: ForServers, shard: Shard) -> Self {
        let cluster = Cluster::of(&candidates[roles.short].swarm);
        let Covered { seeds, servers: earlier, .. } = earlier.cloned().unwrap_or_default();

        // A shard gets to few plans and episodes, so each begins with other ones.
        let mut plans = if aim.is_some() { VecDeque::new() } else { useful_plans(candidates, roles) };
        let seeds_of = |plan: &usize| (earlier.plans.get(&candidates[*plan].plan).copied(), *plan);
        plans.make_contiguous().sort_by_key(seeds_of);
        plans.rotate_left((shard.number as usize - 1) % plans.len().max(1));

        let mut untried = cluster.first_episodes();
        untried.retain(|steps| !earlier.episodes.contains(steps));
        let mut waiting = VecDeque::from(untried.clone());
        waiting.rotate_left(untried.len() * (shard.number as usize - 1) / shard.count as usize);

        Servers {
            candidates,
            roles,
            aim,
            known_failures: stop.known,
            cluster,
            shard,
            plans,
            untried,
            waiting,
            corpus: Corpus::continuing(&earlier.places),
            known: Corpus::default(),
            cold_starts: Mutex::default(),
            changed_by_snapshot: OnceLock::new(),
            found: Vec::new(),
            known_files: Vec::new(),
            runs: 0,
            runs_of_earlier_hunts: seeds,
            work: 0,
            boot_seed: 0,
            ordinary_seed: None,
        }
    }

    fn update_figures(&self, hunt: &mut Hunt) {
        hunt.places = self.roles.has_failpoints.then(|| self.corpus.count(&self.cluster));
        hunt.nearby =
            self.aim.map(|aim| aim.focus.assess(&self.corpus, &self.cluster, hunt.nearby.take().unwrap_or_default()));
        hunt.untried_episodes = self.untried.len();
    }

    /// Returns whether an aimed hunt has done enough. If the code of the bug does not run, more would not help.
    fn has_reached_aim(&self, hunt: &Hunt) -> bool {
        let Some((aim, nearby)) = self.aim.zip(hunt.nearby.as_ref()) else { return false };
        let has_tried = nearby.rounds >= if self.work >= WORK_OF_AIM_MAX { 1 } else { TRIES_OF_AIM };
        let is_done = has_tried && nearby.is_long_enough && self.work >= WORK_OF_AIM_MIN;
        let is_new = |found: &&Found| !self.known_failures.iter().any(|known| known.accounts_for(&found.kind()));
        let is_answer = |found: &Found| aim.is_shown_by(found) || hunt.count >= SEEDS_AFTER_OTHER_FAILURE;
        hunt.found.iter().filter(is_new).any(is_answer)
            || !aim.has_fixed_seeds && (is_done || hunt.count >= SEEDS_OF_AIM_MAX)
    }
}

impl Strategy for Servers<'_> {
    /// Tracks no features. Those of servers are faults, which the disturbances have anyway.
    fn begin(&self) -> Hunt {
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
        (self.runs / RUNS_PER_RUN_OF_ROUND).clamp(ROUND_MIN, ROUND_MAX)
    }

    fn batch_size(&self) -> usize {
        1 + BATCH_PER_THREAD * (rayon::current_num_threads() - 1)
    }

    fn choose(&mut self, _: u64, seeds: &[u64], hunt: &Hunt, draws: &mut Stream) -> Vec<Job> {
        if self.has_reached_aim(hunt) {
            return Vec::new();
        }
        self.known = self.corpus.clone();
        let is_early = self.runs_of_earlier_hunts.saturating_add(self.runs as u64) < RUNS_BEFORE_FIRST_START;
        self.cluster.spares_first_start = is_early
            && (self.runs == 0 || self.corpus.has_untried_pairs(Stake::Data, &self.cluster))
            && self.aim.is_none_or(|aim| !aim.focus.is_in_first_start());

        // A run that saves the file of a known loss still shows all other bugs. Without a file, runs must do without
        // power failures, or else without the check.
        self.found = hunt.found.iter().map(Found::kind).collect();
        let causes = self.found.iter().chain(self.known_failures).flat_map(|it| &it.cause);
        self.known_files = SortedSet::from_iter(causes.flat_map(|it| it.files.clone())).into_iter().collect();
        let needs_power =
            |found: &&Found| matches!(found.cause, Some(Cause { fault: Severity::PowerFailure, site: None, .. }));
        let (avoidable, others): (Vec<&Found>, Vec<&Found>) = frequent_failures(hunt).partition(needs_power);
        let mut checks = Vec::from_iter(others.into_iter().map(|found| found.reason.check.clone()));
        checks.dedup();

        let mut jobs = Vec::new();
        for (seed, index) in seeds.iter().zip(0..) {
            let avoids = draws.below(KEPT_ONE_IN) != 0 || self.aim.is_some();
            let is_durable = self.cluster.is_durable && (avoidable.is_empty() || !avoids || self.aim.is_some());
            let (shards, runs) = (u64::from(self.shard.count), seeds.len() as u64);
            let share = Share { index: index * shards + u64::from(self.shard.number - 1), count: runs * shards };

            let mut job = self.next(*seed, Cluster { is_durable, ..self.cluster.clone() }, share, draws);
            if let Some(mutation) = job.mutation.as_mut().filter(|_| avoids) {
                mutation.safe_files.clone_from(&self.known_files);
                job.except.extend(checks.iter().filter(|_| self.aim.is_none()).cloned());
            }
            jobs.push(job);
        }
        jobs
    }

    fn draw(&self, job: &Job) -> Box<Prepared> {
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

    fn learn(&mut self, record: &Record<RunResult>, hunt: &mut Hunt) {
        // The results of older versions have no coverage.
        let RunResult { job, coverage: Some(coverage), .. } = &record.result else { return };
        self.untried.retain(|steps| !coverage.episodes.contains(steps));
        self.work += coverage.work;
        self.corpus.add(coverage);
        if let Some(nearby) = &mut hunt.nearby {
            let least = self.candidates[0].swarm.plain().kind().replay.seeds_min;
            nearby.is_long_enough = hunt.count + 1 >= least || self.work >= WORK_OF_AIM_MAX;
            nearby.has_judged |= coverage.has_judged_aim;
            nearby.struck.extend(coverage.struck.iter().filter(|_| job.is_plain));
        }
        self.update_figures(hunt);

        // Not every scenario allows the exception.
        for check in &job.except {
            if !hunt.skipped_checks.contains(check) && self.draw(job).scenario().file.expect.except.contains(check) {
                hunt.skipped_checks.push(check.clone());
            }
        }
    }

    fn conclude(&self, hunt: &mut Hunt) {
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

/// Returns the failures that end so many runs that others may stay hidden. A loss that needs its place or a file
/// hides nothing, and its check must stay: most bugs show as losses.
fn frequent_failures(hunt: &Hunt) -> impl Iterator<Item = &Found> {
    let least = (hunt.count / FREQUENT_ONE_IN).max(FREQUENT_MIN);
    let may_hide = |found: &&Found| {
        let is_anywhere = found.cause.as_ref().is_none_or(|cause| cause.site.is_none() && cause.files.is_empty());
        found.reason.lets_run_go_on() && (is_anywhere || !are_losses(&found.reason.check, &found.reason.check))
    };
    let runs = move |own: &Found| -> u64 {
        let alike = hunt.found.iter().filter(may_hide).filter(|found| found.reason == own.reason);
        alike.flat_map(|found| &found.by_plan).sum()
    };
    hunt.found.iter().filter(may_hide).filter(move |found| runs(found) >= least)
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
fn in_millis(time: Nanos) -> Nanos {
    MILLISECOND * (time.0 / MILLISECOND.0)
}

/// Returns the first whole millisecond after a time.
fn next_milli(time: Nanos) -> Nanos {
    in_millis(time) + MILLISECOND
}

//! Chooses the runs of a hunt for real servers, where each run takes seconds.
//!
//! It begins with short runs of a few faults. Each run shows the places that the servers have reached. Most later runs
//! are *branches*: they repeat an earlier run up to a place, and let a failpoint strike there. The long runs of the
//! named plans get a small share.
//!
//! | module | content |
//! |---|---|
//! | `edit`, `episodes` | what the hunt adds to a scenario; the faults of short runs |
//! | `sighting`, `atlas` | the places of one run, and of all runs |
//! | `branch` | the failpoint of a branch |

mod atlas;
mod branch;
mod edit;
mod episodes;
mod sighting;

use super::Candidate;
use super::job::Job;
use atlas::Atlas;
use episodes::{Cluster, Episode};
use splitbrain_core::node::{Nanos, Stream};
use splitbrain_engine::faults::declared::{Fault, Kind};
use std::collections::{BTreeSet, VecDeque};

pub(super) use edit::Edit;
pub(super) use sighting::Sighting;

/// How a hunt for servers uses its candidates.
#[derive(Clone, Copy, Debug)]
#[doc(hidden)]
pub struct ForServers {
    /// The candidate that has only the actions. Short runs add their faults to it.
    pub short: usize,
    /// The one with the faults of the scenario.
    pub own: Option<usize>,
    pub has_failpoints: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Turn {
    Short,
    Own,
    Plan,
    Branch,
    /// The episodes that have led to a rare place, with other times, targets and clients.
    Again,
}

/// The first runs of a hunt, and the cycle that follows.
const OPENING: [Turn; 8] = {
    use Turn::{Own, Short};
    [Own, Short, Short, Short, Short, Own, Short, Short]
};
const CYCLE: [Turn; 16] = {
    use Turn::{Again, Branch, Own, Plan, Short};
    [
        Branch, Short, Branch, Short, Branch, Branch, Own, Branch, Again, Branch, Short, Branch, Branch, Again, Branch,
        Plan,
    ]
};

pub(super) struct Guide {
    roles: ForServers,
    cluster: Cluster,
    /// The plans that mean something for this cluster, with the next one first.
    plans: VecDeque<usize>,
    pub atlas: Atlas,
    /// Branches that differ from an earlier one only in their length, or in what their power failure leaves.
    variants: VecDeque<Job>,
    tried: BTreeSet<Episode>,
    runs: usize,
    short_runs: usize,
}

impl Guide {
    pub fn new(candidates: &[Candidate], roles: ForServers, shard: usize) -> Guide {
        let cluster = Cluster::of(candidates, roles.short);
        let mut plans = useful_plans(candidates, roles);
        plans.rotate_left(shard % plans.len().max(1));
        Guide {
            roles,
            cluster,
            plans,
            atlas: Atlas::default(),
            variants: VecDeque::new(),
            tried: BTreeSet::new(),
            runs: 0,
            short_runs: 0,
        }
    }

    pub fn skips(&self, plan: usize) -> bool {
        plan != self.roles.short && Some(plan) != self.roles.own && !self.plans.contains(&plan)
    }

    pub fn untried_episodes(&self) -> usize {
        self.cluster.untried(&self.tried)
    }

    pub fn has_failpoints(&self) -> bool {
        self.roles.has_failpoints
    }

    /// Returns the number of runs that are chosen together. Early results change the most, and later rounds can keep
    /// more threads busy.
    pub fn round_size(&self) -> usize {
        (self.runs / 8 * 2).clamp(2, 64)
    }

    pub fn next(&mut self, seed: u64, draws: &mut Stream) -> Job {
        let turn = OPENING.get(self.runs).unwrap_or_else(|| &CYCLE[(self.runs - OPENING.len()) % CYCLE.len()]);
        self.runs += 1;

        let job = match turn {
            Turn::Short => None,
            Turn::Own => self.roles.own.map(|plan| Job::new(plan, seed)),
            Turn::Plan => {
                self.plans.pop_front().inspect(|plan| self.plans.push_back(*plan)).map(|plan| Job::new(plan, seed))
            }
            Turn::Branch => self.variants.pop_front().or_else(|| {
                self.atlas.next_try(draws).map(|(lead, tries)| branch::at(lead, tries, &self.cluster, draws))
            }),
            Turn::Again => self.atlas.rare_episodes(draws).map(|episodes| self.short_run(seed, episodes, draws)),
        };
        job.unwrap_or_else(|| {
            self.short_runs += 1;
            self.short_run(seed, self.cluster.episodes(self.short_runs - 1, draws), draws)
        })
    }

    fn short_run(&self, seed: u64, episodes: Vec<Episode>, draws: &mut Stream) -> Job {
        Job { edit: Some(self.cluster.short_run(episodes, draws)), ..Job::new(self.roles.short, seed) }
    }

    pub fn learn(&mut self, job: &Job, sighting: &Sighting, has_passed: bool) {
        self.cluster.start_up = self.cluster.start_up.into_iter().chain(sighting.first_answer).min();
        self.tried.extend(job.edit.iter().flat_map(|edit| &edit.episodes));

        self.atlas.add(job, sighting, has_passed);
        if !has_passed {
            return;
        }
        match branch::extended(job, &self.cluster).filter(|_| self.atlas.pursue(sighting)) {
            Some(longer) => self.variants.push_back(longer),
            None => self.variants.extend(branch::with_other_disks(job, sighting.unsynced)),
        }
    }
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
    let is_new = |plan: &usize| {
        let faults = faults_of(*plan);
        let is_new = !seen.contains(&faults);
        seen.push(faults);
        is_new
    };
    (0..candidates.len()).filter(|plan| Some(*plan) != roles.own).filter(is_new).collect()
}

fn pick<T: Clone>(values: &[T], draws: &mut Stream) -> T {
    values[draws.below(values.len() as u64) as usize].clone()
}

/// Rounds a time down, so that commands and files stay readable.
fn in_millis(time: Nanos) -> Nanos {
    Nanos::from_millis(time.0 / 1_000_000)
}

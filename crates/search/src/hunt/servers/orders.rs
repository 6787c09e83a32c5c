//! Decides what each run is to do: its plan, its workload, and the goals for its disturbances.

use super::Servers;
use super::cluster::Cluster;
use super::corpus::Stake;
use super::disturbance::Goal;
use super::list::Share;
use super::mutation::{Crowding, Mutation};
use super::steps::{Form, RESTART, Step, are_costly};
use crate::hunt::job::Job;
use crate::hunt::strategy::pick;
use splitbrain_core::node::{Nanos, Stream};
use std::iter::repeat_n;

/// A failure is found and blamed soonest in a short run. So a run has no more disturbances than the hunt has had runs.
const DISTURBANCES_MAX: usize = 16;
/// Stalls are cheap, and a race needs many. So they come this many at a time.
const STALLS_IN_A_ROW: usize = 8;
/// One of this many runs has the faults of a plan or of the scenario.
const GUEST_ONE_IN: usize = 6;
/// In an aimed hunt, one of this many has the stored scenario. That doubles if it knows no place.
const STORED_ONE_IN: usize = 4;
/// And in one of this many, which is none of those, the servers grow old.
const AGING_ONE_IN: usize = 12;
const FIRST_AGING: usize = 7;
/// While basic episodes are waiting, one of this many runs begins with a random one.
const RANDOM_ONE_IN: usize = 5;
/// One of this many other runs begins with a pair instead.
const EARLY_PAIR_ONE_IN: u64 = 3;

/// Servers with a set-up start in the same way for this many runs, so that a snapshot can replace their start.
const RUNS_PER_BOOT: usize = 16;

/// The stored scenario runs so many times as long as it did.
const LENGTHS_OF_STORED: [u64; 3] = [1, 2, 8];
/// One of this many of its runs has more requests at once.
const CROWDED_ONE_IN: u64 = 2;

/// What a nemesis does in a run.
#[derive(Clone)]
pub struct Order {
    pub(super) goals: Vec<Goal>,
    /// It may be spared some faults.
    pub(super) cluster: Cluster,
    pub(super) share: Share,
    pub(super) seed: u64,
}

impl Servers<'_> {
    /// `cluster` may be spared some faults.
    pub(super) fn next(&mut self, seed: u64, cluster: Cluster, share: Share, draws: &mut Stream) -> Job {
        if self.runs.is_multiple_of(RUNS_PER_BOOT) {
            self.boot_seed = seed;
        }
        if self.candidates[self.roles.short].swarm.is_ordinary(seed) {
            self.ordinary_seed = Some(seed);
        }
        self.runs += 1;
        if self.runs == 1 && self.shard.number == 1 && self.aim.is_none() {
            return Job::as_written(self.candidates, seed);
        }

        let most = DISTURBANCES_MAX.min(self.runs.saturating_add(self.runs_of_earlier_hunts as usize));
        let count = if self.aim.is_some() { DISTURBANCES_MAX } else { 1 + draws.below(most as u64) as usize };

        // The user has fitted the workload to the servers, so first tries keep it.
        let guest = self.next_guest();
        let is_basic = guest.is_none() && self.aim.is_none() && !self.runs.is_multiple_of(RANDOM_ONE_IN);
        let basic = self.waiting.pop_front_if(|_| is_basic);
        let seed = self.ordinary_seed.filter(|_| basic.is_some()).unwrap_or(seed);

        // A wrong fix can fail only after long work. The restart shows what an old server has stored.
        let is_aging = self.aim.is_some() && self.roles.has_failpoints && self.runs % AGING_ONE_IN == FIRST_AGING;
        let restart = Goal::Episode { steps: vec![RESTART], form: Form::Plain, strikes: false };
        let goals = match guest {
            None if is_aging => repeat_n(Goal::Age, count).chain([restart]).collect(),
            None => self.goals(basic, count, &cluster, draws),
            Some(_) if !self.roles.has_failpoints || draws.below(2) == 0 => Vec::new(),
            Some(_) => (0..count).map(|_| pick(&[Goal::Stall, Goal::Stall, Goal::Pair], draws)).collect(),
        };

        // The stored failure keeps its own workload, but not the seed of its start.
        let is_plain = guest.is_some() && self.aim.is_some();
        let has_own_start = is_plain && self.candidates[0].swarm.declared().file.config.contains_key("boot_seed");
        let boot_seed = (cluster.shares_boots || has_own_start).then_some(self.boot_seed);

        // A wrong fix can raise a limit, which a longer run still reaches.
        if let Some(own) = guest.filter(|_| is_plain && goals.is_empty()) {
            let length = self.candidates[own].swarm.declared().file.run.length * pick(&LENGTHS_OF_STORED, draws);
            let mutation = Some(Mutation { length: Some(length), ..Mutation::default() });
            return Job { mutation, boot_seed, is_plain, ..Job::new(own, seed) };
        }

        // What a wrong fix leaves of a race often needs more requests at once.
        let is_crowded = self.aim.is_some() && !is_plain && draws.below(CROWDED_ONE_IN) == 0;
        let crowding =
            is_crowded.then(|| Crowding { sync: Nanos(cluster.timeout.0 / 10), favourite: draws.next_word() });
        let reads_from = (!is_plain).then_some(Nanos::ZERO);
        Job {
            mutation: Some(Mutation { reads_from, crowding, ..Mutation::default() }),
            boot_seed,
            order: Some(Order { goals, cluster, share, seed: draws.next_word() }),
            is_plain,
            ..Job::new(guest.unwrap_or(self.roles.short), seed)
        }
    }

    /// The faults of the scenario take disturbances with the plans.
    fn next_guest(&mut self) -> Option<usize> {
        let one_in = match self.aim {
            Some(aim) if aim.focus.is_anywhere() => STORED_ONE_IN / 2,
            Some(_) => STORED_ONE_IN,
            None => GUEST_ONE_IN,
        };
        if !self.runs.is_multiple_of(one_in) {
            return None;
        }
        let is_disturbance_of_plan = (self.runs / one_in).is_multiple_of(2) && !self.plans.is_empty();
        self.roles.own.filter(|_| !is_disturbance_of_plan).or_else(|| {
            let plan = self.plans.pop_front()?;
            self.plans.push_back(plan);
            Some(plan)
        })
    }

    /// Draws the disturbances of a run. An episode comes first, because a strike would end the connections and the
    /// memories that the servers have had since their first start. It takes as long as many strikes, so few others
    /// follow.
    fn goals(&self, basic: Option<Vec<Step>>, count: usize, cluster: &Cluster, draws: &mut Stream) -> Vec<Goal> {
        let strikes = self.roles.has_failpoints;
        let is_first_start_due = !cluster.spares_first_start
            && (self.corpus.has_untried_pairs(Stake::Nothing, cluster) || draws.below(RUNS_PER_BOOT as u64) == 0);
        let mut goals = Vec::from_iter((strikes && is_first_start_due).then_some(Goal::FirstStart));

        // One try often misses what an episode can show. Those that have led to rare places deserve the most.
        let ways =
            Vec::from_iter(self.corpus.seen().filter_map(|state| state.steps.as_deref()).filter(|it| are_costly(it)));
        let episode = |draws: &mut Stream| {
            let steps = match draws.below(3) {
                0 if !ways.is_empty() => pick(&ways, draws).iter().filter_map(|step| cluster.fitted(*step)).collect(),
                1 => pick(&cluster.first_episodes(), draws),
                _ => cluster.random_episode(draws),
            };
            Goal::Episode { steps, form: Form::Varied, strikes: strikes && draws.below(2) == 0 }
        };
        goals.push(match basic {
            Some(steps) => Goal::Episode { steps, form: Form::Plain, strikes: false },
            // Some places come only once, with the first writes.
            None if strikes && draws.below(EARLY_PAIR_ONE_IN) == 0 => Goal::Pair,
            None => episode(draws),
        });

        let has_untried_pairs = self.corpus.has_untried_pairs(Stake::Data, cluster);
        for _ in 1..count {
            match draws.below(8) {
                0 => goals.push(episode(draws)),
                _ if !strikes => {}
                1 if !has_untried_pairs || self.aim.is_some() => goals.push(episode(draws)),
                // A single node has no other races than those of its threads.
                2 if !has_untried_pairs || cluster.nodes == 1 => goals.extend(repeat_n(Goal::Stall, STALLS_IN_A_ROW)),
                3 => goals.extend(repeat_n(Goal::Stall, STALLS_IN_A_ROW)),
                _ => goals.push(Goal::Pair),
            }
        }
        goals
    }
}

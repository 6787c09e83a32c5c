//! The faults of short runs. Nearly all failures in the field need at most three events (Yuan et al. 2014, "Simple
//! Testing Can Prevent Most Critical Failures").

use super::mutation::{Mutation, fixed_length, start_of};
use super::{MILLISECOND, in_millis};
use crate::hunt::Candidate;
use crate::hunt::strategy::pick;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Nanos, NodeId, Span, Stream};
use splitbrain_core::spec::pattern::Pattern;
use splitbrain_engine::config::LinkChange;
use splitbrain_engine::faults::declared::{
    Crash, Degrade, DiskStall, Fault, Hold, Kill, Length, Partition, Pause, Shape, Stop, Target, Unsynced,
};
use splitbrain_engine::network::latency::Latency;
use std::ops::RangeInclusive;

/// A range of times, in tenths of the cluster's timeout.
pub type Tenths = RangeInclusive<u64>;

/// The work that a call or an action has begun is still going on.
pub const AT_ONCE: Tenths = 1..=1;
/// No other node notices a fault of this length.
const BRIEF: Tenths = 0..=5;
/// It causes a failover.
pub const MEDIUM: Tenths = 15..=40;
/// It outlasts sessions and leases.
pub const LONG: Tenths = 60..=100;
/// The time between the starts of two episodes. It is short enough for them to overlap.
const GAP: Tenths = 0..=20;
/// Writes pile up on a stalled disk, but no timeout expires.
const PILE_UP: Tenths = 2..=10;
/// A node that has lagged is still catching up.
const CATCH_UP: Tenths = 0..=10;

/// The number of timeouts that a cluster gets after a restart: one to notice it, and one for an election.
const RECOVERY_TIMEOUTS: u64 = 2;
/// The number of timeouts for which a fault that reacts to actions waits for some.
const REACTION_TIMEOUTS: u64 = 6;

/// The numbers of further episodes in a run, once each episode has run alone.
const FURTHER_EPISODES: [usize; 4] = [0, 0, 1, 2];
/// The leader has the most to lose, so only one of this many faults goes to a random node.
const RANDOM_NODE_ONE_IN: u64 = 3;

#[derive(Clone, Copy)]
enum Shutdown {
    PowerFailure,
    Stop,
    Kill,
}

/// A clean stop leaves the least to recover, so it gets the smallest share.
const SHUTDOWNS: [Shutdown; 5] =
    [Shutdown::PowerFailure, Shutdown::PowerFailure, Shutdown::Stop, Shutdown::Kill, Shutdown::Kill];

/// A fault, or two that belong together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Episode {
    AllLosePower,
    Restart,
    Isolation,
    /// A node misses writes, and the others forget what they had in memory for it.
    LagWhileOthersRestart,
    DiskStall,
    /// Whatever a node has acknowledged without its disk is lost.
    DiskStallAndPowerFailure,
    Pause,
    AllRestart,
    /// A node fails while it catches up.
    LagAndRestart,
    Partition,
    SlowLinks,
    /// Much of the work of an action follows its answer.
    KillsAfterActions,
}

/// A hunt takes them in turn, and so begins with the most likely ones.
const EPISODES: [Episode; 12] = [
    Episode::AllLosePower,
    Episode::Restart,
    Episode::KillsAfterActions,
    Episode::Isolation,
    Episode::LagWhileOthersRestart,
    Episode::DiskStall,
    Episode::DiskStallAndPowerFailure,
    Episode::Pause,
    Episode::SlowLinks,
    Episode::AllRestart,
    Episode::LagAndRestart,
    Episode::Partition,
];

/// What faults must fit.
pub struct Cluster {
    /// The candidate of the short runs.
    pub short: usize,
    pub nodes: u32,
    timeout: Nanos,
    fixed_length: Option<Nanos>,
    has_leaders: bool,
    has_actions: bool,
    pub is_durable: bool,
    /// The earliest time at which a client has got an answer in any run.
    pub start_up: Option<Nanos>,
}

impl Cluster {
    pub fn of(candidates: &[Candidate], short: usize) -> Cluster {
        let swarm = &candidates[short].swarm;
        let harness = swarm.plain().harness();
        Cluster {
            short,
            nodes: swarm.plain().scenario().file.nodes,
            timeout: swarm.plain().base_timeout(),
            fixed_length: fixed_length(swarm.declared()),
            has_leaders: harness.hides_leaders.is_none(),
            has_actions: !harness.abilities.planned_faults.is_empty(),
            is_durable: harness.abilities.is_durable,
            start_up: None,
        }
    }

    /// Draws a time. Rounding makes it 0 only if the range allows that.
    pub fn time(&self, range: Tenths, draws: &mut Stream) -> Nanos {
        let tenth = Nanos(self.timeout.0 / 10);
        let time = in_millis(draws.within(Span::new(tenth * *range.start(), tenth * *range.end())));
        if range.contains(&0) { time } else { time.max(MILLISECOND) }
    }

    /// Returns how long a run goes on after its last fault. Later branches can strike the recovery only in this time.
    pub fn aftermath(&self) -> Nanos {
        in_millis(self.start_up.unwrap_or_default() + self.timeout * RECOVERY_TIMEOUTS)
    }

    /// Returns those of the short run with this number. The first has none, and the next ones have one each.
    pub fn episodes(&self, number: usize, draws: &mut Stream) -> Vec<Episode> {
        let fitting = self.fitting_episodes();
        let first = number.checked_sub(1).map(|turn| fitting[turn % fitting.len()]);
        let more = if number > fitting.len() { pick(&FURTHER_EPISODES, draws) } else { 0 };
        first.into_iter().chain((0..more).map(|_| pick(&fitting, draws))).collect()
    }

    pub fn fitting_episodes(&self) -> Vec<Episode> {
        EPISODES.into_iter().filter(|episode| self.fits(*episode)).collect()
    }

    /// Draws the times and the targets. The episodes can overlap.
    pub fn short_run(&self, episodes: Vec<Episode>, draws: &mut Stream) -> Mutation {
        let mut at = in_millis(self.start_up.unwrap_or(self.timeout) + self.timeout);
        let mut faults = Vec::new();
        for episode in &episodes {
            at += self.time(GAP, draws);
            faults.extend(self.faults(*episode, at, draws));
        }

        let end_of = |fault: &Fault| match fault.timing.length {
            _ if fault.timing.at.is_none() => at + self.timeout * REACTION_TIMEOUTS,
            Some(Length::For(length)) => start_of(fault) + length.max,
            _ => start_of(fault),
        };
        let length = faults.iter().map(end_of).fold(at, Nanos::max) + self.aftermath();

        // A fault after the end that the user has set would never occur.
        if let Some(fixed) = self.fixed_length.filter(|fixed| faults.iter().any(|fault| start_of(fault) >= *fixed)) {
            faults = faults.into_iter().map(|fault| compressed(fault, length, fixed)).collect();
        }
        Mutation { length, faults, episodes, prefix: None }
    }

    fn fits(&self, episode: Episode) -> bool {
        match episode {
            Episode::AllLosePower | Episode::DiskStallAndPowerFailure => self.is_durable,
            Episode::Restart | Episode::DiskStall | Episode::Pause => true,
            Episode::KillsAfterActions => self.has_actions,
            Episode::Isolation | Episode::AllRestart | Episode::Partition | Episode::SlowLinks => self.nodes > 1,
            Episode::LagWhileOthersRestart | Episode::LagAndRestart => self.nodes > 1,
        }
    }

    fn faults(&self, episode: Episode, at: Nanos, draws: &mut Stream) -> Vec<Fault> {
        let node = NodeId::new(draws.below(self.nodes.into()) as u32);
        let is_for_leader = self.has_leaders && draws.below(RANDOM_NODE_ONE_IN) != 0;
        let target = if is_for_leader { Target::Leader } else { Target::Node(node) };

        let [brief, medium, long] = [BRIEF, MEDIUM, LONG].map(|range| self.time(range, draws));
        let noticed = pick(&[medium, long], draws);
        let isolate = |target: Target| Fault::from(Partition::new(Shape::Isolate(target))).at(at);

        match episode {
            Episode::AllLosePower => vec![power_failure(Target::All).at(at).lasting(brief)],
            Episode::AllRestart => vec![self.restart(Target::All, at, brief, draws)],
            Episode::Restart => vec![self.restart(target, at, pick(&[brief, medium], draws), draws)],
            Episode::Isolation => vec![isolate(target).lasting(noticed)],
            Episode::Pause => vec![Pause::new().on(target).at(at).lasting(noticed)],
            Episode::DiskStall => vec![DiskStall::new().on(target).at(at).lasting(long)],
            Episode::DiskStallAndPowerFailure => {
                let pile_up = self.time(PILE_UP, draws);
                let stall = DiskStall::new().on(Target::All).at(at).lasting(pile_up + brief);
                vec![stall, Crash::new().on(Target::All).at(at + pile_up).lasting(brief)]
            }
            Episode::KillsAfterActions => {
                let mut kill = Kill::new().on(Target::Emitter).lasting(brief);
                kill.timing.whenever = Some(Pattern { fact: "Acted".to_owned(), fields: Vec::new(), times: 1 });
                kill.timing.after = Some(Span::new(Nanos::ZERO, self.time(AT_ONCE, draws)));
                vec![kill]
            }
            Episode::Partition => {
                let kinds = [Fault::from(Partition::new(Shape::Any)), Fault::from(Hold::new(Shape::Any))];
                vec![pick(&kinds, draws).at(at).lasting(medium)]
            }
            Episode::SlowLinks => {
                let latency = Some(Latency::Uniform(Span::new(Nanos::ZERO, brief)));
                vec![Fault::from(Degrade::new(LinkChange { latency, ..LinkChange::default() })).at(at).lasting(noticed)]
            }
            Episode::LagWhileOthersRestart => {
                let others = NodeId::all(self.nodes).filter(|other| *other != node).collect();
                let others = Target::of_nodes(others).expect("the episode fits only several nodes");
                let behind = medium + self.timeout;
                let lag = isolate(node.into()).lasting(behind + brief + self.timeout);
                vec![lag, self.restart(others, at + behind, brief, draws)]
            }
            Episode::LagAndRestart => {
                let restart = self.restart(node.into(), at + medium + self.time(CATCH_UP, draws), brief, draws);
                vec![isolate(node.into()).lasting(medium), restart]
            }
        }
    }

    fn restart(&self, target: Target, at: Nanos, length: Nanos, draws: &mut Stream) -> Fault {
        let fault = match pick(&SHUTDOWNS, draws) {
            Shutdown::PowerFailure if self.is_durable => power_failure(target),
            Shutdown::PowerFailure | Shutdown::Kill => Kill::new().on(target),
            Shutdown::Stop => Stop::new().on(target),
        };
        fault.at(at).lasting(length)
    }
}

/// Moves a fault from a run of one length to the same part of a shorter run.
fn compressed(fault: Fault, from: Nanos, to: Nanos) -> Fault {
    let scale = |time: Span| in_millis(Nanos((u128::from(time.max.0) * u128::from(to.0) / u128::from(from.0)) as u64));
    match (fault.timing.at, fault.timing.length) {
        (Some(at), Some(Length::For(length))) => fault.at(scale(at)).lasting(scale(length).max(MILLISECOND)),
        _ => fault,
    }
}

pub fn power_failure(target: Target) -> Fault {
    Crash::new().unsynced(Unsynced::Any).on(target)
}

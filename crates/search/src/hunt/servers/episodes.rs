//! The faults of short runs. Nearly all failures in the field need at most three events (Yuan et al. 2014, "Simple
//! Testing Can Prevent Most Critical Failures").

use super::edit::{Edit, fixed_length, start_of};
use super::{in_millis, pick};
use crate::hunt::Candidate;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use splitbrain_core::node::{Nanos, NodeId, Span, Stream};
use splitbrain_engine::faults::declared::{Fault, Length};
use std::collections::BTreeSet;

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
        let (scenario, fixed_length) = (swarm.plain(), fixed_length(swarm.declared()));
        let (harness, nodes) = (scenario.harness(), scenario.scenario().file.nodes);
        let (has_leaders, is_durable) = (harness.hides_leaders.is_none(), harness.abilities.is_durable);
        let has_actions = !harness.abilities.planned_faults.is_empty();
        let timeout = scenario.base_timeout();
        Cluster { short, nodes, has_actions, timeout, fixed_length, has_leaders, is_durable, start_up: None }
    }

    /// Draws a time between two numbers of tenths of the timeout.
    pub fn tenths(&self, least: u64, most: u64, draws: &mut Stream) -> Nanos {
        let tenth = Nanos(self.timeout.0 / 10);
        in_millis(draws.within(Span::new(tenth * least, tenth * most))).max(Nanos::from_millis(least.min(1)))
    }

    /// Returns how long a run goes on after its last fault. Later branches can strike the recovery only in this time.
    pub fn aftermath(&self) -> Nanos {
        in_millis(self.start_up.unwrap_or_default() + self.timeout * 2)
    }

    /// Returns those of the short run with this number. The first has none, and the next ones have one each.
    pub fn episodes(&self, number: usize, draws: &mut Stream) -> Vec<Episode> {
        let fitting: Vec<Episode> = EPISODES.into_iter().filter(|episode| self.fits(*episode)).collect();
        let first = number.checked_sub(1).map(|turn| fitting[turn % fitting.len()]);
        let more = if number > fitting.len() { pick(&[0, 0, 1, 2], draws) } else { 0 };
        first.into_iter().chain((0..more).map(|_| pick(&fitting, draws))).collect()
    }

    /// Returns the number of episodes that fit, but are not among these.
    pub fn untried(&self, tried: &BTreeSet<Episode>) -> usize {
        EPISODES.into_iter().filter(|episode| self.fits(*episode) && !tried.contains(episode)).count()
    }

    /// Draws the times and the targets. The episodes can overlap.
    pub fn short_run(&self, episodes: Vec<Episode>, draws: &mut Stream) -> Edit {
        let mut at = in_millis(self.start_up.unwrap_or(self.timeout) + self.timeout);
        let mut faults = Vec::new();
        for episode in &episodes {
            at += self.tenths(0, 20, draws);
            faults.extend(self.faults(*episode, at, draws));
        }

        let end_of = |fault: &Fault| match fault.timing.length {
            _ if fault.timing.at.is_none() => at + self.timeout * 6,
            Some(Length::For(length)) => start_of(fault) + length.max,
            _ => start_of(fault),
        };
        let length = faults.iter().map(end_of).fold(at, Nanos::max) + self.aftermath();

        if let Some(fixed) = self.fixed_length.filter(|fixed| faults.iter().any(|fault| start_of(fault) >= *fixed)) {
            faults = faults.into_iter().map(|fault| compressed(fault, length, fixed)).collect();
        }
        Edit { length, faults, episodes, prefix: None }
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
        let target = if self.has_leaders && draws.below(3) > 0 { json!("leader") } else { json!(node) };

        // Nobody notices the first, the second causes a failover, and the third outlasts sessions and leases.
        let (brief, medium, long) = (self.tenths(0, 5, draws), self.tenths(15, 40, draws), self.tenths(60, 100, draws));
        let any = pick(&[medium, long], draws);
        let lag = |length: Nanos| fault("partition", at, length, json!({ "shape": { "isolate": node } }));

        match episode {
            Episode::AllLosePower => vec![power_failure(json!("all"), at, brief)],
            Episode::AllRestart => vec![self.restart(json!("all"), at, brief, draws)],
            Episode::Restart => vec![self.restart(target, at, pick(&[brief, medium], draws), draws)],
            Episode::Isolation => vec![fault("partition", at, any, json!({ "shape": { "isolate": target } }))],
            Episode::DiskStall => vec![fault("disk-stall", at, long, json!({ "target": target }))],
            Episode::DiskStallAndPowerFailure => {
                let stall = self.tenths(2, 10, draws);
                let keys = json!({ "target": "all" });
                vec![fault("disk-stall", at, stall + brief, keys.clone()), fault("crash", at + stall, brief, keys)]
            }
            Episode::KillsAfterActions => {
                let after = Span::new(Nanos::ZERO, self.tenths(1, 1, draws));
                let keys = json!({ "whenever": "Acted", "after": after, "target": "emitter", "for": brief });
                vec![Fault::deserialize(json!({ "kill": keys })).expect("the hunt writes valid faults")]
            }
            Episode::Pause => vec![fault("pause", at, any, json!({ "target": target }))],
            Episode::Partition => {
                vec![fault(pick(&["partition", "hold"], draws), at, medium, json!({ "shape": "any" }))]
            }
            Episode::SlowLinks => {
                let latency = json!({ "uniform": [Nanos::ZERO, brief] });
                vec![fault("degrade", at, any, json!({ "network": { "latency": latency } }))]
            }
            Episode::LagWhileOthersRestart => {
                let others = json!(Vec::from_iter(NodeId::all(self.nodes).filter(|other| *other != node)));
                let behind = medium + self.timeout;
                vec![lag(behind + brief + self.timeout), self.restart(others, at + behind, brief, draws)]
            }
            Episode::LagAndRestart => {
                vec![lag(medium), self.restart(json!(node), at + medium + self.tenths(0, 10, draws), brief, draws)]
            }
        }
    }

    fn restart(&self, target: Value, at: Nanos, length: Nanos, draws: &mut Stream) -> Fault {
        match draws.below(5) {
            0 | 1 if self.is_durable => power_failure(target, at, length),
            2 => fault("stop", at, length, json!({ "target": target })),
            _ => fault("kill", at, length, json!({ "target": target })),
        }
    }
}

/// Moves a fault from a run of one length to the same part of a shorter run.
fn compressed(fault: Fault, from: Nanos, to: Nanos) -> Fault {
    let scale = |time: Span| in_millis(Nanos((u128::from(time.max.0) * u128::from(to.0) / u128::from(from.0)) as u64));
    match (fault.timing.at, fault.timing.length) {
        (Some(at), Some(Length::For(length))) => {
            fault.once(scale(at), Some(Length::For(scale(length).max(Nanos::from_millis(1)).into())))
        }
        _ => fault,
    }
}

pub fn power_failure(target: Value, at: Nanos, length: Nanos) -> Fault {
    fault("crash", at, length, json!({ "target": target, "unsynced": "any" }))
}

pub fn fault(kind: &str, at: Nanos, length: impl Into<Option<Nanos>>, keys: Value) -> Fault {
    let fault = Fault::deserialize(json!({ kind: keys })).expect("the hunt writes valid faults");
    fault.once(at, length.into().map(|length| Length::For(length.into())))
}

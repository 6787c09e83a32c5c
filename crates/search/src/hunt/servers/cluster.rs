//! What the faults of a hunt must fit: the nodes, and the timeout in which all times are measured.

use super::mutation::fixed_length;
use super::{MILLISECOND, in_millis};
use crate::hunt::Candidate;
use splitbrain_core::node::{Nanos, Span, Stream};
use std::ops::RangeInclusive;

/// A range of times, in tenths of the cluster's timeout.
pub type Tenths = RangeInclusive<u64>;

/// The work that a call or an action has begun is still going on.
pub const AT_ONCE: Tenths = 1..=1;
/// No other node notices a fault of this length.
pub const BRIEF: Tenths = 1..=5;
/// It causes a failover.
pub const MEDIUM: Tenths = 15..=40;
/// It outlasts sessions and leases.
pub const LONG: Tenths = 60..=100;
/// A node that has lagged is still catching up.
pub const CATCH_UP: Tenths = 0..=10;

/// The number of timeouts that a cluster gets after a restart: one to notice it, and one for an election.
const RECOVERY_TIMEOUTS: u64 = 2;

#[derive(Clone)]
pub struct Cluster {
    /// The candidate of the short runs.
    pub short: usize,
    pub nodes: u32,
    pub timeout: Nanos,
    pub fixed_length: Option<Nanos>,
    /// That of the scenario's own runs.
    pub written_length: Nanos,
    pub has_leaders: bool,
    pub has_actions: bool,
    pub is_durable: bool,
    /// Whether the servers start before each run, and the user has not said how.
    pub shares_boots: bool,
    pub runs_commands: bool,
    /// The earliest time at which a client has got an answer in any run.
    pub start_up: Option<Nanos>,
    /// Whether the places at which there is no data to lose still wait for the others.
    pub spares_first_start: bool,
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
            written_length: swarm.declared().file.run.length,
            has_leaders: harness.hides_leaders.is_none(),
            has_actions: !harness.abilities.planned_faults.is_empty(),
            is_durable: harness.abilities.is_durable,
            shares_boots: harness.abilities.has_setup && !swarm.declared().file.config.contains_key("boot_seed"),
            runs_commands: harness.abilities.runs_commands,
            start_up: None,
            spares_first_start: true,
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
}

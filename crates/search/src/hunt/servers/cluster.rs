//! What the faults of a hunt must fit: the nodes, and the timeout in which all times are measured.

use super::mutation::{fixed_length, start_of};
use super::{MILLISECOND, in_millis};
use splitbrain_core::node::{Nanos, Span, Stream};
use splitbrain_engine::faults::declared::{Crash, Fault, Kill, Target, Unsynced};
use splitbrain_scenario::swarm::Swarm;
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
/// The servers gather some data before the first episode.
pub const WARM_UP: Tenths = 5..=20;
/// A node that has lagged is still catching up.
pub const CATCH_UP: Tenths = 0..=10;

/// The nemesis ends a run after its last disturbance, and at the latest after this many timeouts.
pub const TIMEOUTS_MAX: u64 = 1000;

/// The number of timeouts that a cluster gets after a restart: one to notice it, and one for an election.
const RECOVERY_TIMEOUTS: u64 = 2;

#[derive(Clone)]
pub struct Cluster {
    pub nodes: u32,
    pub timeout: Nanos,
    /// The longest pause of the user's clients.
    pub think: Nanos,
    pub fixed_length: Option<Nanos>,
    /// The faults of the user and the actions need this time.
    pub least_length: Nanos,
    /// That of the scenario's own runs.
    pub written_length: Nanos,
    pub has_leaders: bool,
    pub is_durable: bool,
    /// Whether the servers start before each run, and the user has not said how.
    pub shares_boots: bool,
    /// Whether the places at which there is no data to lose still wait for the others.
    pub spares_first_start: bool,
}

impl Cluster {
    pub fn of(swarm: &Swarm) -> Cluster {
        let (harness, faults) = (swarm.plain().harness(), &swarm.plain().scenario().file.faults);
        Cluster {
            nodes: swarm.plain().scenario().file.nodes,
            timeout: swarm.plain().base_timeout(),
            think: swarm.declared().file.workload.think.max,
            fixed_length: fixed_length(swarm.declared()),
            least_length: faults.iter().map(start_of).max().unwrap_or_default() + MILLISECOND,
            written_length: swarm.declared().file.run.length,
            has_leaders: harness.hides_leaders.is_none(),
            is_durable: harness.abilities.is_durable,
            shares_boots: harness.abilities.has_setup && !swarm.declared().file.config.contains_key("boot_seed"),
            spares_first_start: true,
        }
    }

    /// Draws a time. Rounding makes it 0 only if the range allows that.
    pub fn time(&self, range: Tenths, draws: &mut Stream) -> Nanos {
        let tenth = Nanos(self.timeout.0 / 10);
        let time = in_millis(draws.within(Span::new(tenth * *range.start(), tenth * *range.end())));
        if range.contains(&0) { time } else { time.max(MILLISECOND) }
    }

    /// Returns the time in which the cluster should get over a fault, and a client should notice, once all are ready.
    pub fn aftermath(&self) -> Nanos {
        in_millis((self.timeout * RECOVERY_TIMEOUTS).max(self.think + self.timeout))
    }

    /// Returns whether a majority can do without some nodes.
    pub fn can_lag(&self) -> bool {
        self.nodes >= 3
    }

    /// Returns a power failure, or a kill if the cluster must be spared that.
    pub fn power_failure(&self, target: Target) -> Fault {
        if self.is_durable { Crash::new().unsynced(Unsynced::Any).on(target) } else { Kill::new().on(target) }
    }
}

//! How large and how harsh the variants of a swarm are, by what the nodes run.

use splitbrain_core::node::Nanos;
use splitbrain_engine::config::WorkloadConfig;

pub struct Scale {
    /// The lengths of a run, in base timeouts.
    pub lengths: &'static [u64],
    /// The numbers of clients.
    pub clients: &'static [u32],
    /// Adapts a drawn pause of the clients, given the base timeout.
    pub think: fn(Nanos, Nanos) -> Nanos,
    /// Returns the number of operations in a run, given that pause and the base timeout.
    pub operations: fn(Nanos, Nanos) -> u64,
    /// The choices for that number in a walk. Empty if it stays.
    pub operations_in_walks: &'static [u64],
    /// Whether the number of nodes may change.
    pub varies_cluster: bool,
    /// Whether clients may get short timeouts and bad links.
    pub strains_clients: bool,
    /// Whether a run is long enough for clients that pause for many timeouts.
    pub has_idle_clients: bool,
    /// One in this many variants keeps the network and the clients as they are. The limits in time are strictest then.
    pub ordinary: u64,
    /// Whether some variants have bursts of operations, with quiet times in between.
    pub has_bursts: bool,
    /// Whether a variant has clients instead of the open load of its scenario.
    pub drops_open_load: bool,
    /// The choices for whether each client stays with one node, as a session would.
    pub binds: &'static [bool],
}

pub const MODELS: Scale = Scale {
    lengths: &[70, 100],
    clients: &[4, 8, 1, 2, 12],
    think: |drawn, _| drawn,
    // The clients must not run out of operations, or most faults would come too late. They can be slow, though.
    operations: |_, _| WorkloadConfig::UNLIMITED,
    operations_in_walks: &[],
    varies_cluster: true,
    strains_clients: true,
    has_idle_clients: true,
    ordinary: 3,
    has_bursts: false,
    drops_open_load: true,
    binds: &[false, false, false, true],
};

/// A program was written for one cluster and one kind of client, and each of its steps is slow.
pub const PROGRAMS: Scale =
    Scale { clients: &[3, 5, 1, 2], think: Nanos::max, varies_cluster: false, strains_clients: false, ..MODELS };

/// A sketch seldom forgets a request, and its properties look at them all. So quick clients stop early.
pub const DESIGNS: Scale = Scale {
    think: MODELS.think,
    operations: |think, timeout| if think > timeout * 3 { WorkloadConfig::UNLIMITED } else { 60 },
    operations_in_walks: &[3, 10, 30],
    ..PROGRAMS
};

/// The timeouts of real servers are long, so their runs last only a few of them.
pub const SERVERS: Scale = Scale {
    lengths: &[15, 25],
    think: |drawn, timeout| part(drawn.max(part(timeout, 3)), 3).min(timeout * 2),
    has_idle_clients: false,
    ordinary: 2,
    has_bursts: true,
    drops_open_load: false,
    binds: &[false, true, true],
    ..PROGRAMS
};

/// Each operation starts a process.
pub const COMMANDS: Scale =
    Scale { think: |drawn, timeout| drawn.clamp(timeout, timeout * 4), has_bursts: false, ..SERVERS };

pub(crate) fn part(time: Nanos, divisor: u64) -> Nanos {
    Nanos(time.0 / divisor)
}

//! What the configuration of a protocol tells the checks.

use serde::Deserialize;
use splitbrain_core::node::Nanos;

/// The keys that the checks read. A protocol may leave out each of them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
#[serde(default)]
pub(super) struct Rules {
    /// The number of servers: the first nodes.
    pub servers: u32,
    /// The number of replicas that must have a write before the client gets its answer.
    pub wait: u32,
    /// The largest number of keys.
    pub max_keys: Option<u32>,
    /// Whether applications answer the clients.
    pub is_cache: bool,
    /// The settings of a protocol that emits the annotations. Without them, the checks that need those are off.
    pub mechanisms: Option<Mechanisms>,
}

/// The settings of failover, persistence, expiry, eviction and leases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Mechanisms {
    /// The number of applications. If there are any, the database is one more node, and all other nodes are sentinels.
    pub applications: u32,
    /// The number of sentinels that must consider the master down.
    pub quorum: u32,
    /// The time between two heartbeats.
    pub ping: Nanos,
    /// The time after which a silent server is down.
    pub down_after: Nanos,
    /// The shortest time between a vote and the voter's own attempt. The longest one is twice as long.
    pub failover_timeout: Nanos,
    pub persistence: Persistence,
    /// The number of writes that a server keeps for its replicas.
    pub backlog: u64,
    /// The longest wait for replicas.
    pub wait_timeout: Nanos,
    /// The number of replicas that must have been heard within `max_lag` for a write.
    pub min_replicas: u32,
    pub max_lag: Nanos,
    /// The time after which a key expires.
    pub ttl: Option<Nanos>,
    /// The number of keys that an eviction compares.
    pub samples: u32,
    /// The duration of a lease. `None` if the cache accepts values without one.
    pub lease: Option<Nanos>,
    /// The time at which an operator orders a failover.
    pub planned_failover: Option<Nanos>,
}

/// What survives the crash of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Persistence {
    /// Nothing.
    None,
    /// The data as it was at the last sync, or later data.
    Lazy,
    /// All data.
    Always,
}

impl Mechanisms {
    /// Returns the number of heartbeats that cover a time.
    pub fn ticks_in(&self, time: Nanos) -> u64 {
        time.0.div_ceil(self.ping.0.max(1)).max(1)
    }

    /// Returns the number of heartbeats after which a timer of this length must have expired. The timer can start just
    /// before a heartbeat, and another heartbeat can be due at the same moment as the timer.
    pub fn overdue_after(&self, time: Nanos) -> u64 {
        self.ticks_in(time) + 2
    }
}

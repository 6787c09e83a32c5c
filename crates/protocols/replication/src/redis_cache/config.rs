//! The settings, and the roles of the nodes.

use crate::redis_cache::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, NodeId};
use splitbrain_parts::quorum::majority;

/// The settings of the Redis servers, the sentinels, and the applications that use them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The number of Redis servers: the first nodes. The first one begins as the master.
    pub servers: u32,
    /// The number of applications that use Redis as a cache: the last nodes. The node before them is the database. With
    /// 0, there is no database, and clients use Redis directly.
    pub applications: u32,
    /// What a server writes to its disk.
    pub persistence: Persistence,
    /// The number of replicas that must have a write before its client gets the answer, as with `WAIT`.
    pub wait: u32,
    /// The time after which the client learns that too few replicas have its write.
    pub wait_timeout: Nanos,
    /// The master refuses writes while it has fewer replicas than this.
    pub min_replicas: u32,
    /// The time after which a silent replica no longer counts for `min_replicas`.
    pub max_lag: Nanos,
    /// The time after which a key expires. Without it, keys never expire.
    pub ttl: Option<Nanos>,
    /// The largest number of keys. Above it, the master evicts the least recently used ones. Without it, there is no
    /// limit.
    pub max_keys: Option<u32>,
    /// The number of random keys of which the master evicts the least recently used one.
    pub samples: u32,
    /// The number of recent writes that a server keeps for replicas that were away.
    pub backlog: u32,
    /// The time between two heartbeats.
    pub ping: Nanos,
    /// The time after which a sentinel considers a silent master down.
    pub down_after: Nanos,
    /// The time after which a failover has failed, so that another sentinel may try.
    pub failover_timeout: Nanos,
    /// The number of sentinels that must consider the master down.
    pub quorum: u32,
    /// Whether the cache accepts a value from the database only if nothing has changed the key in the meantime.
    pub leases: bool,
    /// The time after which an application repeats a message.
    pub retry: Nanos,
    /// A failover that an operator orders although the master works: `{ "at": "1s", "coordinated": true }`.
    pub planned_failover: Option<PlannedFailover>,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

/// A failover by order. The first sentinel carries it out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PlannedFailover {
    /// The time of the order.
    pub at: Nanos,
    /// Whether the master stops its writes and waits for its successor, as with `FAILOVER`. Otherwise it accepts writes
    /// until it hears of the new master, as with `SENTINEL FAILOVER`.
    #[serde(default)]
    pub coordinated: bool,
}

/// What a server writes to its disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Persistence {
    /// Nothing. After a crash, the server has no data.
    None,
    /// Every write, but the server does not wait for the disk. After a crash, the last writes may be missing.
    Lazy,
    /// Every write, before the client gets its answer.
    Always,
}

/// The task of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    /// A Redis server.
    Server,
    /// A sentinel, which watches the servers.
    Sentinel,
    /// The database behind the cache.
    Database,
    /// An application, which uses the cache and the database.
    Application,
}

impl Config {
    /// Returns how many nodes the database and the applications take.
    fn behind(&self) -> u32 {
        if self.applications == 0 { 0 } else { self.applications.saturating_add(1) }
    }
    /// Returns the number of sentinels: all nodes without another task.
    pub(super) fn sentinel_count(&self, nodes: u32) -> u32 {
        nodes.saturating_sub(self.servers).saturating_sub(self.behind())
    }
    pub(super) fn servers(&self) -> impl Iterator<Item = NodeId> + use<> {
        NodeId::all(self.servers)
    }
    pub(super) fn sentinels(&self, nodes: u32) -> impl Iterator<Item = NodeId> + use<> {
        NodeId::all(self.servers + self.sentinel_count(nodes)).skip(self.servers as usize)
    }
    pub(super) fn applications(&self, nodes: u32) -> impl Iterator<Item = NodeId> + use<> {
        NodeId::all(nodes).skip((nodes - self.applications) as usize)
    }
    pub(super) fn database(&self, nodes: u32) -> NodeId {
        NodeId::new(nodes - self.behind())
    }
    pub(super) fn task(&self, node: NodeId, nodes: u32) -> Task {
        let from_end = nodes - node.index() as u32;
        if from_end <= self.applications {
            Task::Application
        } else if from_end <= self.behind() {
            Task::Database
        } else if (node.index() as u32) < self.servers {
            Task::Server
        } else {
            Task::Sentinel
        }
    }

    /// Returns the number of sentinels that must vote for a failover.
    pub(super) fn votes_needed(&self, nodes: u32) -> u32 {
        majority(self.sentinel_count(nodes)).max(self.quorum)
    }

    pub(super) fn coordinates_failovers(&self) -> bool {
        self.planned_failover.is_some_and(|planned| planned.coordinated)
    }

    /// Returns the number of pings in a time, at least 1.
    pub(super) fn pings_in(&self, time: Nanos) -> u32 {
        u32::try_from(time.0.div_ceil(self.ping.0.max(1))).unwrap_or(u32::MAX).max(1)
    }
}

impl Default for Config {
    fn default() -> Self {
        Config {
            servers: 3,
            applications: 0,
            persistence: Persistence::Always,
            wait: 0,
            wait_timeout: Nanos::from_millis(200),
            min_replicas: 0,
            max_lag: Nanos::from_millis(300),
            ttl: None,
            max_keys: None,
            samples: 5,
            backlog: 100,
            ping: Nanos::from_millis(50),
            down_after: Nanos::from_millis(300),
            failover_timeout: Nanos::from_millis(600),
            quorum: 2,
            leases: true,
            retry: Nanos::from_millis(50),
            planned_failover: None,
            bugs: Bugs::default(),
        }
    }
}

//! The settings.

use crate::chain_replication::Bug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_consensus::raft;
use splitbrain_core::node::{Bugs, Nanos};

/// The settings of chain replication.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The number of view servers: the first nodes. They are the paper's master, and agree on the chain with Raft.
    pub view_servers: u32,
    /// The number of servers that begin outside of the chain: the last nodes.
    pub spares: u32,
    /// Whether all servers of the chain answer reads (CRAQ), and not only the tail.
    pub apportioned: bool,
    /// Whether servers assume that every removed server has crashed, as in the paper. Reads then need no confirmation.
    /// A removed server that is only paused or cut off can return old values.
    pub fail_stop: bool,
    /// The time between two signs of life, to the view service and to the next server.
    pub ping: Nanos,
    /// The number of pings that a server may miss before it is considered dead.
    pub misses: u32,
    /// The maximum number of entries in one message.
    pub batch: u32,
    /// The number of committed entries after which a server takes a snapshot and shortens its log.
    pub snapshot_every: u64,
    /// The configuration of Raft, which the view servers run.
    pub raft: raft::Config,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            view_servers: 3,
            spares: 0,
            apportioned: false,
            fail_stop: false,
            ping: Nanos::from_millis(50),
            misses: 4,
            batch: 64,
            snapshot_every: 100,
            raft: raft::Config::default(),
            bugs: Bugs::default(),
        }
    }
}

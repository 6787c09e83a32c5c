//! The settings.

use crate::primary_backup::Bug;
use crate::views::Successor;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_consensus::raft;
use splitbrain_core::node::{Bugs, Nanos};

/// The settings of primary-backup replication.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Config {
    /// The number of view servers: the first nodes. They agree on the views with Raft. With 1, the view service is a
    /// single server.
    pub view_servers: u32,
    /// The number of servers that begin outside of the in-sync set: the last nodes.
    pub spares: u32,
    /// When the primary answers a client.
    pub replication: Replication,
    /// The number of servers that must be in sync, with the primary, before it serves clients.
    pub min_in_sync: u32,
    /// Which backup becomes the primary after a failure.
    pub successor: Successor,
    /// The time between two signs of life, from a server to the view service and from the primary to its backups.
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

/// When the primary answers a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Replication {
    /// After all servers in sync have the entry on disk.
    Sync,
    /// After this number of backups have the entry on disk, or all of them if fewer are in sync. A failover can lose
    /// it.
    SemiSync(u32),
    /// After the primary has the entry on its own disk. A failover can lose it.
    Async,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            view_servers: 3,
            spares: 0,
            replication: Replication::Sync,
            min_in_sync: 1,
            successor: Successor::MostRecent,
            ping: Nanos::from_millis(50),
            misses: 4,
            batch: 64,
            snapshot_every: 100,
            raft: raft::Config::default(),
            bugs: Bugs::default(),
        }
    }
}

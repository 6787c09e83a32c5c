//! Summaries of the nodes for traces and reports.

use crate::families::asynchronous_replication::{Epoch, Position};
use crate::redis_cache::server::Role;
use crate::redis_cache::{Disk, RedisCache};
use serde::Serialize;
use splitbrain_core::node::NodeId;
use std::fmt;

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// The role of the node.
    pub role: &'static str,
    /// Servers and sentinels: the epoch of the master that they know.
    pub epoch: Option<Epoch>,
    /// Server: the position of its data.
    pub position: Option<Position>,
    /// The number of requests that wait for other nodes.
    pub open: usize,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.role)?;
        if let Some(epoch) = self.epoch {
            write!(f, " {epoch}")?;
        }
        if let Some(position) = self.position {
            write!(f, " at {position}")?;
        }
        if self.open > 0 { write!(f, ", {} open", self.open) } else { Ok(()) }
    }
}

impl RedisCache {
    pub(super) fn look(&self, disk: &Disk) -> View {
        let epoch = Some(disk.configuration.epoch);
        match self {
            RedisCache::Server(server) => {
                let role = match server.role {
                    Role::Master => "master",
                    Role::Replica => "replica",
                    Role::Restarted => "restarted master",
                };
                View { role, epoch, position: server.history.position(), open: server.waiting.len() }
            }
            RedisCache::Sentinel(_) => View { role: "sentinel", epoch, position: None, open: 0 },
            RedisCache::Database => View { role: "database", epoch: None, position: None, open: 0 },
            RedisCache::Application(application) => {
                View { role: "application", epoch: None, position: None, open: application.open.len() }
            }
        }
    }

    pub(super) fn waits(&self, id: NodeId, disk: &Disk) -> String {
        let (view, master) = (self.look(disk), disk.configuration.master);
        match self {
            RedisCache::Server(server) => match server.role {
                Role::Master if view.open > 0 => format!("{view}, waits for replicas"),
                Role::Master => view.to_string(),
                Role::Replica => format!("{view}, waits for the writes of {master}"),
                Role::Restarted => format!("{view}, waits until the sentinels choose a master"),
            },
            RedisCache::Sentinel(sentinel) => sentinel.waits(id, disk),
            RedisCache::Database => view.to_string(),
            RedisCache::Application(application) => match application.open.first_key_value() {
                Some((request, (op, next))) => format!("executes {op} for {request}, next step: {next}"),
                None => view.to_string(),
            },
        }
    }

    /// Whether the exhaustive search continues from a state with this node.
    pub(super) fn is_small(&self, disk: &Disk) -> bool {
        let offset = match self {
            RedisCache::Server(server) => server.history.position().map_or(0, |position| position.offset),
            RedisCache::Sentinel(_) | RedisCache::Database | RedisCache::Application(_) => 0,
        };
        disk.highest_epoch() <= Epoch(2) && offset <= 2 && disk.starts <= 2
    }
}

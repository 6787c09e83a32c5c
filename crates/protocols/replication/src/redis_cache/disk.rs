//! What the nodes keep on disk.

use crate::families::asynchronous_replication::{Epoch, Position, ReplicationFact, Write};
use crate::redis_cache::{Data, Message};
use splitbrain_core::node::{NodeId, NotDurable, RequestId, Stable, debug_is_display};
use splitbrain_families::replicated_log::Command;
use splitbrain_families::store::Op;
use splitbrain_parts::machine::Machine;
use std::fmt;
use std::sync::Arc;

/// Which server is the master.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Configuration {
    /// The epoch. A later one replaces all earlier ones.
    pub epoch: Epoch,
    /// The master.
    pub master: NodeId,
}

impl fmt::Display for Configuration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} in {}", self.master, self.epoch)
    }
}

debug_is_display!(Configuration);

/// The first server begins as the master.
impl Default for Configuration {
    fn default() -> Self {
        Configuration { epoch: Epoch(1), master: NodeId::new(0) }
    }
}

/// The data on the disk of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// How many times the node has started.
    pub(super) starts: u32,
    /// Server: whether it writes to disk before it confirms or answers anything.
    saves_first: bool,
    /// Servers and sentinels: the last configuration that the node knows, as in the configuration files of Redis.
    pub(super) configuration: Configuration,
    /// Sentinel: its last vote.
    pub(super) vote: Option<(Epoch, NodeId)>,
    /// Server: the append-only file.
    pub(super) saved: Option<(Position, Data)>,
    /// The database behind the cache.
    pub(super) database: Machine,
    /// Database: the number of writes.
    pub(super) version: u64,
}

/// A record on disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// The node has started.
    Started {
        /// Whether it writes to disk before it confirms or answers anything.
        saves_first: bool,
    },
    /// There is another master.
    Configured(Configuration),
    /// A sentinel has voted.
    Voted {
        /// The epoch of the failover.
        epoch: Epoch,
        /// The sentinel that gets the vote.
        candidate: NodeId,
    },
    /// A server has executed a write.
    Written(Write),
    /// The data belongs to another history from now on.
    Renamed(Position),
    /// A server has replaced its data.
    Copied(Position, Arc<Data>),
    /// The database has executed the write of a client.
    Stored {
        /// The request.
        request: RequestId,
        /// The write.
        op: Op,
        /// The number of writes, with this one.
        version: u64,
    },
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Started { saves_first } => {
                self.starts += 1;
                self.saves_first = saves_first;
            }
            Change::Configured(configuration) => self.configuration = configuration,
            Change::Voted { epoch, candidate } => self.vote = Some((epoch, candidate)),
            Change::Written(write) => {
                if let Some((position, data)) = &mut self.saved {
                    *position = position.next();
                    data.apply(&write);
                }
            }
            Change::Renamed(position) => {
                let data = self.saved.take().map(|(_, data)| data).unwrap_or_default();
                self.saved = Some((position, data));
            }
            Change::Copied(position, data) => self.saved = Some((position, Arc::unwrap_or_clone(data))),
            Change::Stored { request, op, version } => {
                self.database.apply(&Command::Apply(request, op));
                self.version = version;
            }
        }
    }
}

impl Disk {
    /// Returns the highest epoch that a sentinel knows.
    pub(super) fn highest_epoch(&self) -> Epoch {
        self.vote.map_or(self.configuration.epoch, |(epoch, _)| epoch.max(self.configuration.epoch))
    }

    /// Returns the position of the data on disk.
    fn position(&self) -> Option<Position> {
        self.saved.as_ref().map(|(position, _)| *position)
    }

    /// Checks that the disk contains what a message claims.
    pub(super) fn check(&self, message: &Message, from: NodeId, to: NodeId) -> Result<(), NotDurable> {
        match message {
            Message::RequestVote { epoch } if self.vote != Some((*epoch, from)) => {
                Err("its vote for itself is not on its disk")
            }
            Message::Vote { epoch } if self.vote != Some((*epoch, to)) => Err("the vote is not on its disk"),
            Message::Promote { epoch } | Message::HandOver(Configuration { epoch, .. })
                if self.highest_epoch() < *epoch =>
            {
                Err("the epoch is not on its disk")
            }
            Message::Known(known) | Message::Pong { configuration: known, .. } if self.configuration != *known => {
                Err("its disk contains another configuration")
            }
            Message::Stored { version, .. } if self.version < *version => Err("the write is not on its disk"),
            Message::Ack(position) if self.saves_first && self.position() < Some(*position) => {
                Err("the writes that it confirms are not on its disk")
            }
            Message::RequestVote { .. }
            | Message::Vote { .. }
            | Message::Promote { .. }
            | Message::HandOver(_)
            | Message::Known(_)
            | Message::Pong { .. }
            | Message::Stored { .. }
            | Message::Psync { .. }
            | Message::Continue { .. }
            | Message::Copy { .. }
            | Message::Stream { .. }
            | Message::Ack(_)
            | Message::Ping
            | Message::IsDown { .. }
            | Message::Down { .. }
            | Message::FindMaster
            | Message::Lookup { .. }
            | Message::Found { .. }
            | Message::Missed { .. }
            | Message::Fill { .. }
            | Message::Invalidate { .. }
            | Message::Invalidated { .. }
            | Message::Outdated { .. }
            | Message::Load { .. }
            | Message::Loaded { .. }
            | Message::Store { .. } => Ok(()),
        }
    }
}

/// Returns the fact that follows from a record.
pub(super) fn fact_of(change: &Change) -> Option<ReplicationFact> {
    match *change {
        Change::Stored { request, op, version } => {
            Some(ReplicationFact::Stored { write: Write::Execute { request, op, expires: None }, version })
        }
        Change::Configured(Configuration { epoch, master }) => Some(ReplicationFact::Configured { epoch, master }),
        Change::Started { .. }
        | Change::Voted { .. }
        | Change::Written(_)
        | Change::Renamed(_)
        | Change::Copied(..) => None,
    }
}

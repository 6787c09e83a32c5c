//! The durable and the volatile state, and the view of a node.

use crate::families::replicated_store::{Partition, RingVersion, Table};
use crate::hash_table::Value;
use crate::parts::register::Register;
use serde::Serialize;
use splitbrain_core::compact::Cached;
use splitbrain_core::node::{NodeId, RequestId, SortedMap, SortedSet, Stable};
use splitbrain_families::store::{Key, Op};
use splitbrain_parts::quorum::Tally;
use std::fmt;
use std::sync::Arc;

/// A version of the ring, as decided by the master.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RingView {
    /// The number of this version.
    pub ring: RingVersion,
    /// The members of the ring.
    pub members: SortedSet<NodeId>,
    /// The next members, while the ring changes.
    pub joining: Option<SortedSet<NodeId>>,
    /// The owners of each partition.
    pub table: Table,
}

/// The durable state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// How many times the node has started. Heartbeats after a restart are higher than before.
    pub generation: u32,
    /// The node's ring. `None` before its first start.
    pub view: Option<Arc<RingView>>,
    /// Master: the members that the administrator wants. `None` before the first change.
    pub wanted: Option<SortedSet<NodeId>>,
    /// The last version of the ring in which the node has received all data that it gains.
    pub transferred: RingVersion,
    /// The node's copies of keys.
    copies: SortedMap<Key, Register<Value>>,
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Counts a start of the node.
    Start {
        /// The number of starts, including this one.
        generation: u32,
    },
    /// Switches to a new ring.
    Adopt(Arc<RingView>),
    /// Records the members that the administrator wants.
    Want(SortedSet<NodeId>),
    /// Records that the node has received all data that it gains.
    Transferred {
        /// The version of the ring.
        ring: RingVersion,
    },
    /// Stores a copy of a key.
    Store {
        /// The key.
        key: Key,
        /// The partition of the key.
        partition: Partition,
        /// The new copy, which replaces the old one.
        copy: Register<Value>,
    },
    /// Deletes all copies of a partition.
    Drop {
        /// The partition.
        partition: Partition,
        /// The keys of the partition that the node had stored.
        keys: Vec<Key>,
    },
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Start { generation } => self.generation = generation,
            Change::Adopt(view) => self.view = Some(view),
            Change::Want(members) => self.wanted = Some(members),
            Change::Transferred { ring } => self.transferred = ring,
            Change::Store { key, copy, .. } => {
                self.copies.insert(key, copy);
            }
            Change::Drop { keys, .. } => keys.iter().for_each(|key| drop(self.copies.remove(key))),
        }
    }
}

impl Disk {
    /// Returns the version of the node's ring.
    pub fn ring(&self) -> RingVersion {
        self.view.as_ref().map(|view| view.ring).unwrap_or_default()
    }

    /// Returns the copy of a key, if the node has one.
    pub fn copy(&self, key: Key) -> Option<&Register<Value>> {
        self.copies.get(&key)
    }

    /// Iterates over all copies in the order of their keys.
    pub fn copies(&self) -> impl Iterator<Item = (Key, &Register<Value>)> {
        self.copies.iter().map(|(key, copy)| (*key, copy))
    }

    /// Whether the copy of a key includes all these writes.
    pub(super) fn has_writes(&self, key: Key, writes: &[RequestId]) -> bool {
        self.copy(key).map_or(writes.is_empty(), |copy| writes.iter().all(|write| copy.has(*write)))
    }

    /// Whether the disk contains exactly these copies of these keys.
    pub fn has_exactly(&self, copies: &[(Key, Register<Value>)]) -> bool {
        copies.iter().all(|(key, copy)| self.copy(*key) == Some(copy))
    }
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Runs the next round of gossip.
    Gossip,
    /// Repeats `Pull` or `Complete`, because an answer is missing.
    Pull,
    /// Compares copies with another owner.
    AntiEntropy,
    /// Gives up a request.
    Patience(RequestId),
    /// Master: starts the next membership change of the administrator.
    Administrator,
}

/// The phase of a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// The coordinator collects copies.
    Read,
    /// The coordinator writes a copy to the owners.
    Write,
}

/// A request in progress at its coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pending {
    /// The client's operation.
    pub op: Op,
    /// The current phase.
    pub phase: Phase,
    /// The merged copies, or the copy to write.
    pub copy: Register<Value>,
    /// The nodes that have answered in this phase.
    pub answers: Tally,
    /// The copy of each node that has answered.
    pub found: SortedMap<NodeId, Register<Value>>,
}

/// What a node knows about the heartbeats of another node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Heard {
    /// The highest known heartbeat.
    pub beat: u64,
    /// The number of this node's own gossip rounds since the heartbeat last grew.
    pub silent: u32,
}

/// The volatile state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct HashTable {
    /// The node's ring.
    pub(super) view: Arc<RingView>,
    /// The requests that this node coordinates.
    pub(super) pending: SortedMap<RequestId, Pending>,
    /// For each partition that the node gains, the old owners whose copies it has received.
    pub(super) pulled: SortedMap<Partition, Tally>,
    /// The heartbeats of all nodes, by node number.
    pub(super) heard: Vec<Heard>,
    /// The other owners of the node's partitions. `None` before the first comparison under this ring.
    pub(super) partners: Cached<Option<SortedSet<NodeId>>>,
    /// The owner with which the node has compared its copies last.
    pub(super) partner: NodeId,
    /// Master: the nodes that have received all data that they gain in this version.
    pub(super) complete: Tally,
    /// Master: the nodes that are considered crashed.
    pub(super) dead: SortedSet<NodeId>,
}

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// The version of the node's ring.
    pub ring: RingVersion,
    /// The number of partitions that the node gains and has not received yet.
    pub gains: usize,
    /// The number of keys that the node stores.
    pub keys: usize,
    /// The number of requests that the node coordinates.
    pub pending: usize,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}, {} keys", self.ring, self.keys)?;
        if self.gains > 0 {
            write!(f, ", gains {} partitions", self.gains)?;
        }
        if self.pending > 0 { write!(f, ", {} requests", self.pending) } else { Ok(()) }
    }
}

impl HashTable {
    /// Returns the view of the node.
    pub(super) fn to_view(&self, disk: &Disk) -> View {
        View { ring: self.view.ring, gains: self.pulled.len(), keys: disk.copies.len(), pending: self.pending.len() }
    }
}

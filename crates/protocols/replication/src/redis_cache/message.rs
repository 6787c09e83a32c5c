//! The messages.

use crate::families::asynchronous_replication::{Epoch, Position, ReplicationId, Write};
use crate::redis_cache::{Configuration, Data};
use splitbrain_core::kinds_of;
use splitbrain_core::node::RequestId;
use splitbrain_families::store::{Element, Key, Op, Reply};
use std::sync::Arc;

/// The permission to put a value into the cache. It ends when the key changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Lease {
    /// The history of the master that gave it.
    pub id: ReplicationId,
    /// Its number in this history.
    pub number: u32,
}

/// A message between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// Replica to master: `PSYNC`. Asks for the writes after this position.
    Psync {
        /// The epoch of the master.
        epoch: Epoch,
        /// The position of the replica. `None` if it has no data.
        position: Option<Position>,
    },
    /// Master to replica, after `Psync`: the missing writes (partial resynchronization).
    Continue {
        /// The position of the replica.
        after: Position,
        /// The history that the replica follows from now on.
        id: ReplicationId,
        /// The writes after that position.
        writes: Vec<Write>,
    },
    /// Master to replica, after `Psync`: all data (full resynchronization).
    Copy {
        /// The position of the data.
        position: Position,
        /// The data.
        data: Arc<Data>,
    },
    /// Master to replica: the next write, or none as a heartbeat.
    Stream {
        /// The position before the write.
        after: Position,
        /// The write.
        write: Option<Write>,
        /// Whether the replica must answer at once.
        confirm: bool,
    },
    /// Replica to master: `REPLCONF ACK`. The replica has reached this position.
    Ack(Position),
    /// Sentinel to server: asks for an answer.
    Ping,
    /// Server to sentinel: the answer to `Ping`, with the relevant parts of `INFO`.
    Pong {
        /// The configuration that the server knows.
        configuration: Configuration,
        /// Whether it serves clients as the master.
        is_master: bool,
        /// The position of its data.
        position: Option<Position>,
    },
    /// Sentinel to sentinel: asks whether the master of this epoch is down.
    IsDown {
        /// The epoch.
        epoch: Epoch,
    },
    /// Sentinel to sentinel: the master of this epoch is down.
    Down {
        /// The epoch.
        epoch: Epoch,
    },
    /// Sentinel to sentinel: wants to carry out a failover in this epoch.
    RequestVote {
        /// The epoch.
        epoch: Epoch,
    },
    /// Sentinel to sentinel: votes for the receiver.
    Vote {
        /// The epoch.
        epoch: Epoch,
    },
    /// Sentinel to server: `REPLICAOF NO ONE`. The server is the master of this epoch.
    Promote {
        /// The epoch.
        epoch: Epoch,
    },
    /// Sentinel to any node: the current master. A server that gets it becomes a replica, as with `REPLICAOF`.
    Known(Configuration),
    /// Application to sentinel: asks for the current master.
    FindMaster,
    /// Application to cache: reads a key.
    Lookup {
        /// The request of the client.
        request: RequestId,
        /// The key.
        key: Key,
    },
    /// Cache to application: the key has this value.
    Found {
        /// The request of the client.
        request: RequestId,
        /// The value.
        value: Vec<Element>,
    },
    /// Cache to application: the key has no value.
    Missed {
        /// The request of the client.
        request: RequestId,
        /// The permission to fill the cache. Without it, another request is already reading the database.
        lease: Option<Lease>,
    },
    /// Application to cache: stores a value from the database.
    Fill {
        /// The key.
        key: Key,
        /// The value. Empty if the database has none.
        value: Vec<Element>,
        /// The number of writes that the database had executed.
        version: u64,
        /// The permission.
        lease: Lease,
    },
    /// Application to cache: deletes a key after its value has changed.
    Invalidate {
        /// The request of the client.
        request: RequestId,
        /// The key.
        key: Key,
        /// The number of writes that the database had executed, including the change.
        version: u64,
    },
    /// Cache to application: the key is deleted.
    Invalidated {
        /// The request of the client.
        request: RequestId,
    },
    /// Application to database: reads a key.
    Load {
        /// The request of the client.
        request: RequestId,
        /// The key.
        key: Key,
        /// The lease that the application holds. The database only returns it.
        lease: Option<Lease>,
    },
    /// Database to application: the answer to `Load`.
    Loaded {
        /// The request of the client.
        request: RequestId,
        /// The value.
        value: Vec<Element>,
        /// The number of writes that the database has executed.
        version: u64,
        /// The lease in `Load`. The value may be too old for a lease that the application has received since.
        lease: Option<Lease>,
    },
    /// Application to database: executes a write.
    Store {
        /// The request of the client.
        request: RequestId,
        /// The write.
        op: Op,
    },
    /// Database to application: the answer to `Store`.
    Stored {
        /// The request of the client.
        request: RequestId,
        /// The answer to the client.
        reply: Reply,
        /// The number of writes that the database has executed.
        version: u64,
    },
    /// Database to application: the client gave up this request long ago.
    Outdated {
        /// The request of the client.
        request: RequestId,
    },
    /// Sentinel to master: `FAILOVER TO`. The master promotes this successor as soon as it has all writes.
    HandOver(Configuration),
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of! {
        Message: Psync Continue Copy Stream Ack Ping Pong IsDown Down RequestVote Vote Promote Known FindMaster
        Lookup Found Missed Fill Invalidate Invalidated Load Loaded Store Stored Outdated HandOver
    }
}

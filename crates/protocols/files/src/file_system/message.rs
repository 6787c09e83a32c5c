//! The messages, grouped by their receivers.

use super::metadata::{Command, Metadata};
use crate::families::chunked_files::{Block, Chunk, Op, Path, Reply};
use splitbrain_consensus::hosted::LogMessage;
use splitbrain_core::kinds_of;
use splitbrain_core::node::{Nanos, NodeId, RequestId, debug_is_inner};
use std::sync::Arc;

/// A request and the index of a chunk in its file. A write can span several chunks.
pub type Piece = (RequestId, u32);

/// The number of a server's starts, and that of a report since then. Masters ignore reports that were overtaken.
pub type Stamp = (u32, u64);

/// A chunk with a version.
pub type Versioned = (Chunk, u32);

/// What a client wants to do with the chunk at an index. `Append` means the last chunk, but at least this one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Intent {
    Read,
    Write,
    Append,
}

/// Where a chunk is. For mutations, the first replica is the primary.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Location {
    pub index: u32,
    pub chunk: Versioned,
    pub replicas: Vec<NodeId>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Lookup {
    pub request: RequestId,
    pub path: Path,
    pub index: u32,
    pub intent: Intent,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ToMaster {
    Request(RequestId, Op),
    Locate(Lookup),
    /// The server's replicas, and the leases that it wants to extend.
    Heartbeat {
        stamp: Stamp,
        at: Nanos,
        chunks: Arc<[Versioned]>,
        extend: Vec<Versioned>,
    },
    VersionSet {
        stamp: Stamp,
        at: Nanos,
        chunk: Versioned,
    },
    Released(Versioned),
    /// From the master to its shadows.
    Checkpoint(Box<Metadata>),
}

/// A change of a chunk. Without data, it pads the chunk to its end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Mutation {
    pub serial: u32,
    pub offset: u32,
    pub data: Option<Piece>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ToServer {
    /// `base` is the chunk's own logged version, or the chunk to copy locally. `None` creates an empty chunk.
    SetVersion {
        chunk: Versioned,
        base: Option<Versioned>,
    },
    /// `since` is the time on the primary's clock at which it asked.
    Lease {
        chunk: Versioned,
        secondaries: Vec<NodeId>,
        since: Nanos,
    },
    Revoke(Versioned),
    CloneTo(Versioned, NodeId),
    Clone {
        chunk: Versioned,
        blocks: Vec<Block>,
        master: NodeId,
    },
    /// Deletes the replicas whose versions are lower than these.
    Delete(Vec<Versioned>),
    Push {
        piece: Piece,
        data: Vec<Block>,
        chain: Vec<NodeId>,
        client: NodeId,
    },
    /// Without an offset, it is a record append.
    Mutate {
        piece: Piece,
        chunk: Versioned,
        offset: Option<u32>,
    },
    Apply(Versioned, Mutation),
    Applied(Versioned, u32),
    Read(RequestId, Versioned),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ToClient {
    Result(RequestId, Reply),
    Location(Piece, Location),
    /// The last server of the chain has the data.
    Pushed(Piece),
    Mutated(Piece, Versioned, Mutation),
    /// The server has no lease or no current replica.
    Failed(RequestId, Versioned),
}

#[derive(Clone, Hash)]
pub enum Message {
    Log(LogMessage<Command>),
    Master(ToMaster),
    Server(ToServer),
    Client(ToClient),
}

debug_is_inner!(Message: Log, Master, Server, Client);

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    let to_master = kinds_of!(ToMaster: Request Locate Heartbeat VersionSet Released Checkpoint);
    let to_server = kinds_of! {
        ToServer: SetVersion Lease Revoke CloneTo Clone Delete Push Mutate Apply Applied Read
    };
    let to_client = kinds_of!(ToClient: Result Location Pushed Mutated Failed);
    [to_master, to_server, to_client, splitbrain_consensus::kinds_of_raft()].concat()
}

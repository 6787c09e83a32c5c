//! The messages. All of them contain the version of the sender's ring. Except for the messages about the ring itself,
//! they have no effect at a node with another version.

use crate::families::replicated_store::{Partition, RingVersion};
use crate::hash_table::RingView;
use crate::parts::register::Register;
use splitbrain_core::kinds_of;
use splitbrain_core::node::RequestId;
use splitbrain_families::store::{Element, Key};
use std::sync::Arc;

/// The value of a key: an element, or `None` if the key was deleted.
pub type Value = Option<Element>;

/// The messages between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// Gossip, sent to a random node.
    Gossip {
        /// The version of the sender's ring.
        ring: RingVersion,
        /// The highest known heartbeat of each node, by node number.
        beats: Vec<u64>,
    },
    /// Asks a node for its newer ring.
    Behind {
        /// The version of the sender's ring.
        ring: RingVersion,
    },
    /// Contains the sender's ring, for a node with an older version.
    Ring(Arc<RingView>),
    /// Coordinator to owner: asks for its copy of a key.
    Read {
        /// The client's request.
        request: RequestId,
        /// The version of the ring.
        ring: RingVersion,
        /// The key.
        key: Key,
    },
    /// Owner to coordinator: the answer to `Read`.
    ReadReply {
        /// The client's request.
        request: RequestId,
        /// The version of the ring.
        ring: RingVersion,
        /// The key.
        key: Key,
        /// The owner's copy.
        copy: Register<Value>,
    },
    /// Coordinator to owner: asks it to store a copy.
    Write {
        /// The client's request.
        request: RequestId,
        /// The version of the ring.
        ring: RingVersion,
        /// The key.
        key: Key,
        /// The copy, which the owner merges into its own.
        copy: Register<Value>,
    },
    /// Owner to coordinator: the copy is on disk.
    Written {
        /// The client's request.
        request: RequestId,
        /// The version of the ring.
        ring: RingVersion,
        /// The key.
        key: Key,
        /// The writes that the received copy contains.
        writes: Vec<RequestId>,
    },
    /// Coordinator to an owner with an outdated copy: the newer copy.
    Repair {
        /// The version of the ring.
        ring: RingVersion,
        /// The key.
        key: Key,
        /// The copy, which the owner merges into its own.
        copy: Register<Value>,
    },
    /// New owner to old owner: asks for its copies of some partitions.
    Pull {
        /// The version of the ring in which the partitions move.
        ring: RingVersion,
        /// The partitions.
        partitions: Vec<Partition>,
    },
    /// Old owner to new owner: the answer to `Pull`.
    Transfer {
        /// The version of the ring in which the partitions move.
        ring: RingVersion,
        /// The partitions.
        partitions: Vec<Partition>,
        /// The old owner's copies of all keys in these partitions.
        copies: Vec<(Key, Register<Value>)>,
    },
    /// New owner to master: it has received all data that it gains.
    Complete {
        /// The version of the ring.
        ring: RingVersion,
    },
    /// Owner to owner: hashes of all copies that both of them store.
    Digest {
        /// The version of the ring.
        ring: RingVersion,
        /// The hash of the sender's copy of each key.
        hashes: Vec<(Key, u64)>,
    },
    /// Owner to owner: copies that differ.
    Sync {
        /// The version of the ring.
        ring: RingVersion,
        /// The sender's copies, which the receiver merges into its own.
        copies: Vec<(Key, Register<Value>)>,
        /// The keys whose copy the sender wants to receive.
        wants: Vec<Key>,
    },
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of! {
        Message: Gossip Behind Ring Read ReadReply Write Written Repair Pull Transfer Complete Digest Sync
    }
}

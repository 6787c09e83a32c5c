//! The messages between clients and the Redis master.

use crate::families::mutual_exclusion::{Fence, Lock, Owner};
use crate::parts::critical_section::Key;
use splitbrain_core::kinds_of;

/// A command, or an answer to one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// Client to master: `SET lock owner NX PX ttl`.
    Set {
        /// The key.
        lock: Lock,
        /// The value.
        owner: Owner,
    },
    /// Master to client: the fencing token of the grant, or `None` if another owner holds the lock.
    SetReply {
        /// The key.
        lock: Lock,
        /// The value that the client wanted to set.
        owner: Owner,
        /// The fencing token.
        fence: Option<Fence>,
    },
    /// Client to master: extends the time to live if the key still has this value.
    Extend {
        /// The key.
        lock: Lock,
        /// The expected value.
        owner: Owner,
        /// The number of the extension, which the answer repeats.
        number: u32,
    },
    /// Master to client: whether the key still had the expected value.
    ExtendReply {
        /// The expected value.
        owner: Owner,
        /// The number of the extension.
        number: u32,
        /// Whether the time to live was extended.
        extended: bool,
    },
    /// Client to master: deletes the key if it still has this value.
    Delete {
        /// The key.
        lock: Lock,
        /// The expected value.
        owner: Owner,
    },
    /// Master to replica: all keys, with the fencing tokens.
    Copy {
        /// The epoch of the master.
        epoch: u64,
        /// The keys.
        keys: Vec<(Lock, Key)>,
        /// The last fencing token of each lock.
        fences: Vec<(Lock, Fence)>,
    },
    /// Client to master: `GET lock`. Only the planted bug `get-then-delete` uses it.
    Get {
        /// The key.
        lock: Lock,
        /// The client that asks.
        owner: Owner,
    },
    /// Master to client: whether the key has the value of the client that asked.
    GetReply {
        /// The key.
        lock: Lock,
        /// The client that asked.
        owner: Owner,
        /// Whether it is the owner.
        owns: bool,
    },
    /// Client to master: `DEL lock`, whatever its value is. Only the planted bug `get-then-delete` uses it.
    DeleteAny {
        /// The key.
        lock: Lock,
        /// The client that wants to release its lock.
        owner: Owner,
    },
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: Set SetReply Extend ExtendReply Delete Copy Get GetReply DeleteAny)
}

//! The messages between clients and Redis servers.

use crate::families::mutual_exclusion::{Fence, Lock, Owner};
use splitbrain_core::kinds_of;

/// A command, or an answer to one.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// Client to server: `SET lock owner NX PX ttl`.
    Set {
        /// The key.
        lock: Lock,
        /// The value.
        owner: Owner,
    },
    /// Server to client: the server's fencing token, or `None` if another owner has the lock there.
    SetReply {
        /// The key.
        lock: Lock,
        /// The value that the client wanted to set.
        owner: Owner,
        /// The token.
        fence: Option<Fence>,
    },
    /// Client to server: deletes the key if it still has this value.
    Delete {
        /// The key.
        lock: Lock,
        /// The expected value.
        owner: Owner,
    },
    /// Client to server, with `fencing`: stores the fencing token that the client will use.
    Raise {
        /// The key.
        lock: Lock,
        /// The client.
        owner: Owner,
        /// The token.
        fence: Fence,
    },
    /// Server to client, with `fencing`: the server knows the token.
    Raised {
        /// The client.
        owner: Owner,
    },
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    kinds_of!(Message: Set SetReply Delete Raise Raised)
}

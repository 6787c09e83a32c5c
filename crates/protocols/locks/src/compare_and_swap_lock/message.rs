//! The messages.

use crate::compare_and_swap_lock::Registers;
use crate::families::mutual_exclusion::{Lock, Owner};
use splitbrain_consensus::hosted::LogMessage;
use splitbrain_core::kinds_of;
use splitbrain_core::node::debug_is_inner;
use std::fmt;

/// A change of a register, which succeeds only if nobody else has changed it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Swap {
    /// The lock.
    pub lock: Lock,
    /// The version that the register must have.
    pub expected: u64,
    /// The client.
    pub by: Owner,
    /// The new holder, or `None` to release the lock.
    pub holder: Option<Owner>,
    /// Whether the client has seen the current holder do nothing for the whole time to live.
    pub outdated: bool,
}

/// A command in the log.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Command {
    /// Changes a register.
    Swap(Swap),
    /// A snapshot: replaces all registers.
    Restore(Registers),
}

debug_is_inner!(Command: Swap, Restore);

/// A message of the protocol.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Message {
    /// Between the lock servers: replicates the swaps.
    Log(LogMessage<Command>),
    /// Client to server: reads a register.
    Read {
        /// The lock.
        lock: Lock,
        /// The client.
        owner: Owner,
    },
    /// Client to server: changes a register.
    Swap(Swap),
    /// Server to client: the current register, in answer to any message.
    Register {
        /// The lock.
        lock: Lock,
        /// The client.
        owner: Owner,
        /// The version. It rises with every change.
        version: u64,
        /// The holder of the lock.
        holder: Option<Owner>,
    },
}

// Traces name messages by their first word. In a message between the servers, it comes from Raft.
impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Log(message) => message.fmt(f),
            Message::Read { lock, owner } => write!(f, "Read {{ lock: {lock}, owner: {owner} }}"),
            Message::Swap(swap) => swap.fmt(f),
            Message::Register { lock, owner, version, holder } => {
                write!(f, "Register {{ lock: {lock}, owner: {owner}, version: {version}, holder: {holder:?} }}")
            }
        }
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    [kinds_of!(Message: Read Swap Register; Log), splitbrain_consensus::kinds_of_raft()].concat()
}

//! The messages, and the commands in the log of the service.

use crate::families::mutual_exclusion::{Lock, Owner, Session};
use crate::lock_service::Tree;
use splitbrain_consensus::hosted::LogMessage;
use splitbrain_core::kinds_of;
use std::fmt;

/// A command in the log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// Opens a session.
    Open {
        /// The session.
        session: Session,
        /// The number of the message, which the answer repeats.
        number: u32,
    },
    /// Ends a session. Its nodes disappear.
    Expire {
        /// The session.
        session: Session,
    },
    /// Creates an ephemeral sequential node in the queue of a lock.
    Create {
        /// The session.
        session: Session,
        /// The lock.
        lock: Lock,
        /// The name of the node.
        owner: Owner,
    },
    /// Deletes a node.
    Delete {
        /// The session.
        session: Session,
        /// The lock.
        lock: Lock,
        /// The name of the node.
        owner: Owner,
    },
    /// The lock delay is over: deletes the node of an owner whose session has ended.
    Free {
        /// The lock.
        lock: Lock,
        /// The number of the node.
        place: u64,
    },
    /// A snapshot: replaces all sessions and queues.
    Restore(Box<Tree>),
}

/// A message of the protocol.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Message {
    /// Between the lock servers: replicates the commands.
    Log(LogMessage<Command>),
    /// Client to server: a command.
    Ask(Command),
    /// Client to server: the client of the session is alive.
    KeepAlive {
        /// The session.
        session: Session,
        /// The number of the message, which the answer repeats.
        number: u32,
    },
    /// Server to client: the session exists.
    Alive {
        /// The session.
        session: Session,
        /// The number of the message that this answers.
        number: u32,
    },
    /// Server to client: the session has ended.
    Expired {
        /// The session.
        session: Session,
    },
    /// Server to client: the node exists.
    Created {
        /// The name of the node.
        owner: Owner,
        /// Its number.
        place: u64,
    },
    /// Client to server: asks for all nodes of a lock.
    List {
        /// The lock.
        lock: Lock,
        /// The client.
        owner: Owner,
    },
    /// Server to client: all nodes of a lock.
    Nodes {
        /// The client.
        owner: Owner,
        /// Their numbers.
        places: Vec<u64>,
    },
    /// Client to server: asks for a message when a node is gone.
    Exists {
        /// The lock.
        lock: Lock,
        /// The client.
        owner: Owner,
        /// The number of the node.
        place: u64,
    },
    /// Server to client: the node is gone.
    Gone {
        /// The client.
        owner: Owner,
        /// The number of the node.
        place: u64,
    },
    /// Server to client: its own node does not exist any more.
    Deleted {
        /// The name of the node.
        owner: Owner,
    },
}

// Traces name messages by their first word. Some messages contain others.
impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Log(message) => message.fmt(f),
            Message::Ask(command) => command.fmt(f),
            Message::KeepAlive { session, number } => write!(f, "KeepAlive {{ session: {session}, number: {number} }}"),
            Message::Alive { session, number } => write!(f, "Alive {{ session: {session}, number: {number} }}"),
            Message::Expired { session } => write!(f, "Expired {{ session: {session} }}"),
            Message::Created { owner, place } => write!(f, "Created {{ owner: {owner}, place: {place} }}"),
            Message::List { lock, owner } => write!(f, "List {{ lock: {lock}, owner: {owner} }}"),
            Message::Nodes { owner, places } => write!(f, "Nodes {{ owner: {owner}, places: {places:?} }}"),
            Message::Exists { lock, owner, place } => {
                write!(f, "Exists {{ lock: {lock}, owner: {owner}, place: {place} }}")
            }
            Message::Gone { owner, place } => write!(f, "Gone {{ owner: {owner}, place: {place} }}"),
            Message::Deleted { owner } => write!(f, "Deleted {{ owner: {owner} }}"),
        }
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    let own = kinds_of!(Message: KeepAlive Alive Expired Created List Nodes Exists Gone Deleted; Log Ask);
    let asked = kinds_of!(Command: Open Expire Create Delete Free; Restore);
    [own, asked, splitbrain_consensus::kinds_of_raft()].concat()
}

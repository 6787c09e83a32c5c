//! The state, messages, timers and records of a node.

use crate::families::mutual_exclusion::{Fence, Lock, Owner};
use crate::parts::critical_section::{Resource, ResourceChange, ResourceMessage};
use serde::Serialize;
use splitbrain_core::node::{RequestId, SortedMap, SortedSet, Stable};
use std::fmt;

/// A message of the lock protocol, or one to or from the guarded resource.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Message<M> {
    /// Between clients and lock servers.
    Lock(M),
    /// Between a client and the guarded resource.
    Resource(ResourceMessage),
}

/// A timer of the lock protocol or of a client.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer<T> {
    /// Of the lock protocol.
    Lock(T),
    /// The client with this attempt has finished its work in the critical section.
    Work(u32),
    /// The client with this attempt asks the resource again.
    Answer(u32),
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Change<C> {
    /// Counts a start of the node.
    Life(u32),
    /// A change at a lock server.
    Lock(C),
    /// A change at the guarded resource.
    Resource(ResourceChange),
}

// Traces and schedules name messages, timers and records by their first word. It comes from the inner value.
impl<M: fmt::Debug> fmt::Debug for Message<M> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Lock(message) => message.fmt(f),
            Message::Resource(message) => message.fmt(f),
        }
    }
}

impl<T: fmt::Debug> fmt::Debug for Timer<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Timer::Lock(timer) => timer.fmt(f),
            Timer::Work(number) => write!(f, "Work({number})"),
            Timer::Answer(number) => write!(f, "Answer({number})"),
        }
    }
}

impl<C: fmt::Debug> fmt::Debug for Change<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Change::Life(life) => write!(f, "Life({life})"),
            Change::Lock(change) => change.fmt(f),
            Change::Resource(change) => change.fmt(f),
        }
    }
}

/// The durable state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk<D> {
    /// How many times the node has started.
    pub life: u32,
    /// The state of a lock server.
    pub lock: D,
    /// The state of the guarded resource.
    pub resource: Resource,
}

impl<D: Stable> Stable for Disk<D> {
    type Record = Change<D::Record>;

    fn apply(&mut self, change: Self::Record) {
        match change {
            Change::Life(life) => self.life = life,
            Change::Lock(change) => self.lock.apply(change),
            Change::Resource(change) => self.resource.apply(change),
        }
    }
}

/// An attempt of a client to execute a request in a critical section.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Section {
    /// The request.
    pub request: RequestId,
    /// The lock that protects the counter.
    pub lock: Lock,
    /// The name of the attempt.
    pub owner: Owner,
    /// How far it has come.
    pub stage: Stage,
}

/// How far an attempt has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// The client waits for the lock.
    Acquiring,
    /// The client has the lock and asks the resource for the counter.
    Entering {
        /// The fencing token.
        fence: Fence,
    },
    /// The client works in its critical section.
    Working {
        /// The fencing token.
        fence: Fence,
        /// The counter when it entered.
        count: u64,
    },
    /// The client writes the next count.
    Writing {
        /// The fencing token.
        fence: Fence,
        /// The new count.
        count: u64,
    },
    /// The resource has rejected the client, which waits before it tries again.
    Rejected,
}

/// What a node does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Role {
    /// It grants locks.
    Server,
    /// It has the counters that the locks protect.
    Resource,
    /// It runs clients.
    Clients,
}

/// The volatile state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockUser<L> {
    /// What the node does.
    pub(super) role: Role,
    /// The lock protocol: the state of a server, or of the clients on this node.
    pub locking: L,
    /// The attempts of the clients on this node, by their numbers.
    pub(super) sections: SortedMap<u32, Section>,
    /// The number of attempts since the node has started.
    pub(super) attempts: u32,
    /// At the guarded resource: the locks whose counters have been accessed since the node has started.
    pub(super) accessed: SortedSet<Lock>,
}

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// What the node does.
    pub role: Role,
    /// Lock server: the locks that it has given, with their owners.
    pub held: Vec<String>,
    /// Clients: the attempts that wait for a lock.
    pub waiting: Vec<Owner>,
    /// Clients: the attempts in a critical section.
    pub inside: Vec<Owner>,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = |owners: &[Owner]| owners.iter().map(Owner::to_string).collect::<Vec<_>>().join(", ");
        let parts = [
            (self.held.join(", "), "has given"),
            (names(&self.waiting), "waits for locks:"),
            (names(&self.inside), "in critical sections:"),
        ];
        let parts = parts.iter().filter(|(names, _)| !names.is_empty());
        let text: Vec<String> = parts.map(|(names, what)| format!("{what} {names}")).collect();
        f.write_str(&if text.is_empty() { "idle".to_owned() } else { text.join("; ") })
    }
}

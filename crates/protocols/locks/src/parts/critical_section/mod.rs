//! Clients that use a lock, and the resource that it protects. All lock protocols share them.
//!
//! **Roles.** The first nodes are lock servers. The next one is the guarded resource, which has a counter for each
//! lock. Every other node runs clients. A request to increment a counter can go to any of them.
//!
//! **A critical section.** A client acquires the lock with the [`Locking`] of the protocol. It reads the counter
//! ([`Enter`](ResourceMessage::Enter)), works for a while, and writes the next number
//! ([`Write`](ResourceMessage::Write)). Then it releases the lock. If it loses the lock before that, it starts again
//! with a new attempt. Each attempt is a new [owner](crate::families::mutual_exclusion::Owner), so a late message of an
//! earlier one cannot be taken for it.
//!
//! A client that has lost its lock does not release it while a message to the resource may still be on its way.
//! Otherwise, the message could arrive after the next owner has entered.
//!
//! **Fencing.** Both messages contain the fencing token of the grant. The resource remembers the highest token that
//! it has seen, and rejects lower ones. Without fencing, it accepts every client that believes that it holds the
//! lock.
//!
//! **What is durable** ([`Disk`]). How many times each node has started, which makes owners unique. The resource
//! keeps its counters, the highest token for each lock, and the last count for each client, so that a repeated
//! request counts once. The attempts of a node are volatile: a crashed client leaves its lock to expire.

mod keys;
mod locking;
mod node;
pub(crate) mod on_raft;
mod resource;
mod search;
mod state;
mod worker;

pub use keys::{Key, KeyBug, KeyChange, KeyServer, Keys, Server, fact_of_key};
pub(crate) use locking::contended;
pub use locking::{Cx, Event, Locking, ResourceBug, Shared, unfenced};
pub use resource::{Counter, Resource, ResourceChange, ResourceMessage};
pub(crate) use search::Search;
pub use state::{Change, Disk, LockUser, Message, Role, Section, Stage, Timer, View};

//! A lock service with sessions and queues, as in Chubby and ZooKeeper.
//!
//! **The problem.** Clients want locks that survive the crash of a server, that a crashed client cannot keep, and
//! that are given to clients in the order in which they ask.
//!
//! **The sources.** Mike Burrows, *The Chubby Lock Service for Loosely-Coupled Distributed Systems* (OSDI 2006):
//! sections 2.4 (sequencers, lock delay), 2.8 (sessions and keep-alives) and 2.9 (fail-overs). Patrick Hunt et al.,
//! *ZooKeeper: Wait-free Coordination for Internet-scale Systems* (2010): section 2.4 (simple locks without herd
//! effect).
//!
//! **Roles.** The first `servers` nodes are lock servers. They replicate the sessions and queues ([`Tree`]) with
//! [`raft`](splitbrain_consensus::raft). Clients talk to the leader; another server passes their messages on. The
//! guarded resource and the clients are those of [`critical_section`](crate::parts::critical_section).
//!
//! **Sessions.** A client opens a session ([`Open`](Command::Open)) and repeats a [`KeepAlive`](Message::KeepAlive)
//! after each third of the timeout. If no answer arrives within `retry`, it repeats the message at the next server.
//! The leader first makes sure that it still is the leader. If it hears nothing for the timeout, it ends the session.
//! A new leader gives every session the full timeout again.
//!
//! Without an answer, the client first gets into *jeopardy*: it does not know whether the session exists, so it does
//! not use its lock. If it reaches a leader within the grace period, it continues as if nothing had happened.
//! Otherwise, it starts again with a new session.
//!
//! **Locks.**
//!
//! - A client creates an *ephemeral sequential node* ([`Create`](Command::Create)): the service numbers the nodes of
//!   a lock, and deletes them with their session. Then it lists all nodes of the lock ([`List`](Message::List)). The
//!   client with the lowest number has the lock.
//! - Any other client watches the node before its own ([`Exists`](Message::Exists)). When that one is gone, it lists
//!   the nodes again, because their client may have given up without ever having the lock. Each deletion wakes only
//!   one client.
//! - To release the lock, a client deletes its node ([`Delete`](Command::Delete)).
//! - If a session ends while its client has the lock, the service keeps the node for the *lock delay*. This protects
//!   a resource without fencing from late messages.
//!
//! **Retries.** Each node has the name of the attempt that created it. If the answer to `Create` is lost, the client
//! finds its node instead of creating a second one. A session accepts no `Create` of an attempt that has already
//! ended.
//!
//! **Fencing.** The number of the node is the fencing token. Chubby calls it a sequencer.
//!
//! **What is durable.** Raft's log with the commands. The watches, and when the leader last heard from each session,
//! are in memory. Clients repeat their watches.
//!
//! **What is left out.** Shared locks, locks on a tree of paths, and the caches of Chubby. A client uses each session
//! for one lock at a time.

mod bugs;
mod client;
mod config;
mod locking;
mod message;
mod server;
mod session;
mod tree;

pub use crate::families::mutual_exclusion::Session;
pub use bugs::Bug;
pub use config::Config;
pub use locking::{LockService, Sessions, Timer};
pub use message::{Command, Message};
pub use tree::Tree;

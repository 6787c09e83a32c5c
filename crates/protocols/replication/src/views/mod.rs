//! Replication in views: the part that [`primary_backup`](super::primary_backup) and
//! [`chain_replication`](super::chain_replication) share.
//!
//! **The problem.** A few servers have copies of a store. One of them, the primary, puts all operations in order, and
//! the others copy its log. When servers fail, others must take over without losing anything that a client knows to be
//! written.
//!
//! **The sources.** Budhiraja, Marzullo, Schneider & Toueg, *The Primary-Backup Approach* (1993); Lin et al.,
//! *PacificA: Replication in Log-Based Distributed Storage Systems* (2008); the replication of Apache Kafka (KIP-101,
//! KIP-279, KIP-497 and KAFKA-7128).
//!
//! **Roles.** The first nodes are *view servers* ([`ViewServer`]). They agree on a sequence of views with
//! [`raft`](splitbrain_consensus::raft). A [`View`] names the *in-sync set*: the primary, and the backups that have
//! every committed entry. All other nodes are servers with a copy ([`Server`]). A server outside of the in-sync set, a
//! *spare*, copies the log too, so that it can join. A [`Layout`] says from which server each one copies.
//!
//! **Messages.**
//!
//! - Each server sends [`Ping`](Message::Ping) to the view servers. If the primary is silent, they make a backup the
//!   primary and announce the [`NewView`](Message::NewView).
//! - Servers [`Propose`](Message::Propose) all other changes: if one of the servers that copy from them is silent, or
//!   if a spare has caught up. Views have consecutive numbers, so only one proposal for each number succeeds.
//! - At the beginning of a view, a backup finds out up to where its log agrees with the one that it copies, with
//!   [`Follow`](Message::Follow) and [`Agreement`](Message::Agreement). It deletes the rest.
//! - Then it receives entries with [`Append`](Message::Append) and acknowledges them with
//!   [`Appended`](Message::Appended). If the entries are no longer there, it receives the state of the store, with its
//!   sessions, in a [`Transfer`](Message::Transfer).
//! - Before a read that is not in the log, the other servers [`Confirm`](Message::Confirm) that the view is still the
//!   same.
//!
//! Servers ignore messages of other views. A primary that was replaced while it was paused or cut off can therefore
//! change nothing.
//!
//! **Changes of the in-sync set.** A server that has proposed a new member does not know when the view service agrees.
//! From the proposal on, nothing is committed without the new member. After a restart, the server has forgotten its
//! proposals, so it first asks for a new view. In the labs of MIT's course 6.824 and of dslabs, the view service adds a
//! server immediately, and a view must be acknowledged before the next one begins. Here, a view needs no
//! acknowledgement, because all of its members have everything from the beginning.
//!
//! **What is durable** ([`Disk`]): the view, the log, and the snapshot that replaces its start; for view servers, the
//! log of Raft.
//!
//! **What is left out.** The state is transferred in one message, and spares are never removed from the cluster.

mod copying;
mod disk;
mod features;
mod joining;
mod layout;
mod message;
mod node;
mod requests;
mod server;
mod state;
mod view;
mod view_server;
mod waits;

pub use disk::{Change, Disk};
pub(crate) use features::rare_heartbeats;
pub use layout::{Answers, Cx, Layout, Mistake, Reads, Shared, Successor};
pub use message::{End, Message};
pub use state::{Copies, Progress, Role, Server, Shown, Timer, ViewNode};
pub use view::View;
pub use view_server::ViewServer;

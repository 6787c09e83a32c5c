//! Redis, as a store or as a cache in front of a database: asynchronous replication with automatic failover.
//!
//! **The problem.** One server answers all clients at once, without waiting for copies. If it fails, a replica takes
//! over. What can be lost, and what can be old?
//!
//! **The sources.** The Redis documentation: *Redis replication*, *High availability with Redis Sentinel*, `WAIT`,
//! `SET` and *Key eviction*. Rajesh Nishtala et al., *Scaling Memcache at Facebook* (2013), section 3.2.1, for the
//! leases.
//!
//! **Roles.** The first nodes are servers, one of them the master. The next ones are sentinels. With `applications`,
//! the last nodes are applications that read a database through the cache, and the database is the node before them.
//! Without them, clients use the master directly.
//!
//! **Replication.** The master executes a command, answers, and sends the write to its replicas
//! ([`Stream`](Message::Stream)). A replica that was away asks with [`Psync`](Message::Psync). It gets only the missing
//! writes if its data belongs to the history of the master and the backlog is long enough, and otherwise a copy of all
//! data. Keys expire and are evicted only by the decision of the master. With `wait`, a client gets its answer when
//! some replicas have confirmed the write. With `min_replicas`, a master without replicas refuses writes.
//!
//! **Failover.** Sentinels [`Ping`](Message::Ping) the servers. If enough of them find the master silent, one asks the
//! others for their votes, and [`Promote`](Message::Promote)s the server with the most recent data. Each failover has a
//! new epoch. The old master follows the new one when it learns of the later epoch, and its last writes are lost.
//!
//! **Planned failover.** With `planned_failover`, a sentinel promotes a replica although the master works. If this is
//! coordinated, it asks the master to [`HandOver`](Message::HandOver) its role, and no write is lost.
//!
//! **The cache.** An application that misses a key gets a [`Lease`], reads the database and fills the cache. Writes go
//! to the database, and then delete the key. With `leases: false`, as in most programs, old values can enter the cache,
//! and many requests read the same key from the database at once.
//!
//! **What is durable** ([`Disk`]). The last configuration that a node knows, and the vote of a sentinel. The data of a
//! server depends on `persistence`.
//!
//! **What is different from Redis.**
//!
//! - A master that may have lost writes in a crash waits until the sentinels choose a master. Redis continues with what
//!   is left, even if that is nothing, and its documentation warns of this.
//! - Replication IDs are not random but ordered, so that sentinels can compare data from different histories. If a disk
//!   loses records that it has reported as durable, a master can use an ID twice.
//! - A planned failover needs the votes of the other sentinels, so that it cannot share its epoch with another one.
//! - Orders to servers contain the epoch, because messages can overtake each other.
//! - A write is executed once, even if its client repeats it, as with a script that remembers the last request.
//!
//! **What is left out.** Reads from replicas, chained replicas, priorities, transactions, and Redis Cluster.

mod annotations;
mod application;
mod bugs;
mod cache;
mod check;
mod commands;
mod config;
mod data;
mod database;
mod disk;
mod features;
mod handover;
mod history;
mod limits;
mod message;
mod node;
mod replication;
mod sentinel;
mod server;
mod view;
mod wait;

pub use application::Application;
pub use bugs::Bug;
pub use config::{Config, Persistence, PlannedFailover};
pub use data::Data;
pub use disk::{Change, Configuration, Disk};
pub use message::{Lease, Message};
pub use node::{RedisCache, Timer};
pub use sentinel::Sentinel;
pub use server::Server;
pub use view::View;

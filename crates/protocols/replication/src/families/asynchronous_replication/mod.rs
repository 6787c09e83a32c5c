//! Asynchronous replication: a master changes the data, its replicas follow later, and a failover loses the writes that
//! the new master had not received.
//!
//! **The stream.** The master numbers its writes with *offsets* and sends them to the replicas. A *replication ID*
//! names one history of the data. Each master begins a new one, which continues that of an earlier master up to some
//! offset. A replication ID and an offset form a [`Position`]. Wherever a server gets its data from, it must be the
//! data at that position.
//!
//! **The guarantee.** A failover can lose acknowledged writes, so the operations of clients are not linearizable in
//! general. But the loss is known exactly: a failover loses the writes after the position that the new master had
//! reached, and nothing else. Lost writes return only if a later failover promotes a server that still has them,
//! because all others are down.
//!
//! **A cache.** If the servers are a cache in front of a database, the cached values may also be old. A value must not
//! enter the cache after it has become invalid, and old values must disappear in the end.
//!
//! **Sources.** The documentation of Redis on replication, on high availability with Sentinel, and on the command
//! `WAIT`. Jim Gray et al., *The Dangers of Replication and a Solution* (1996), call this lazy master replication.
//! Rajesh Nishtala et al., *Scaling Memcache at Facebook* (2013), section 3.2.1, for values that enter a cache too
//! late.
//!
//! **Checks.** The oracle keeps each history as its master has written it, and knows the position of every server. It
//! compares the data of a replica with that of the master at the same position, and the answers to clients with those
//! of a simple model. From the messages that each node receives, it works out whom a sentinel may suspect and promote,
//! which key a master must evict, and which lease is valid. It also counts the acknowledged writes that are lost.

mod branches;
mod database;
mod facts;
mod invariants;
mod leases;
mod masters;
mod oracle;
mod replies;
mod rules;
mod sentinels;
mod servers;
mod story;
mod timers;
mod words;

pub use facts::{AsynchronousReplication, ReplicationFact};
pub use oracle::ReplicationOracle;
pub use words::{Epoch, Position, ReplicationId, Write};

//! A replicated store: every key has copies on several nodes, these nodes can change, and no acknowledged write is
//! lost.
//!
//! Keys are grouped into *partitions*. Each *version of the ring* assigns every partition to some nodes, its owners.
//! While a partition moves, the version also names the next owners. Clients read, write and delete keys through any
//! node.
//!
//! **The guarantee.** A read returns the last write that was complete before it began, or a concurrent write. In other
//! words, each key is a *regular* register (Leslie Lamport, *On Interprocess Communication*, 1986; with several
//! writers: Cheng Shao, Jennifer Welch, Evelyn Pierce & Hyunyoung Lee, *Multiwriter Consistency Conditions for Shared
//! Memory Registers*, 2011). The store is not linearizable: if two reads run during a write, the first may return the
//! new value and the second the old one. A scenario can name `linearizable` to show the difference.
//!
//! **Checks.** The oracle reads from the scenario how many copies a key has, and how many of them a read and a write
//! need. It keeps track of the copies on every disk, based on the records there, and of the writes that clients know to
//! be complete. At three moments it checks that enough owners have these writes: when a client receives the reply, when
//! a partition changes its owners, and when a node deletes a copy. It works out from the heartbeats and the
//! configuration which members and owners each version must have. After the faults, clients read every written key.
//!
//! **Sources.** Giuseppe DeCandia et al., *Dynamo* (2007), sections 4.2 to 4.8 (preference lists, quorums, membership).
//! Nancy Lynch & Alexander Shvartsman, *RAMBO* (2002), and Leslie Lamport, Dahlia Malkhi & Lidong Zhou, *Vertical
//! Paxos* (2009), say what must have reached the new owners before the old ones stop.

mod copies;
mod facts;
mod in_words;
mod load;
mod losses;
mod master;
mod oracle;
mod picture;
mod repairs;
mod story;
mod survivors;
mod tables;
mod timers;
mod words;

pub use facts::{ReplicatedStore, StoreFact};
pub use load::Requests;
pub use oracle::StoreOracle;
pub use words::{Partition, Placement, RingVersion, Table};

//! A store that accepts writes as long as any W nodes can be reached, and repairs its replicas afterwards.
//!
//! **The papers.** DeCandia et al. 2007, *Dynamo*, sections 4.2 to 4.8. Lakshman & Malik 2010, *Cassandra*, for
//! timestamps. The vector clocks are dotted, as in Riak, so one coordinator can serve concurrent clients.
//!
//! **Messages.**
//!
//! - Any node coordinates. It sends `Get` or `Put` to the first N nodes of the key's preference list, and waits for R
//!   or W answers (`Copy`, `Stored`). It sends `Repair` to replicas whose copies are outdated (`coordinator`).
//! - If a replica is silent, the next node of the list takes its place. That node keeps the write as a *hint* and
//!   delivers it later (`Handoff`, `HandedOff`). In a *sloppy* quorum its answer counts, so R + W > N no longer means
//!   that a read sees the last write (`replica`).
//! - Replicas compare Merkle trees level by level (`Hashes`), and exchange the leaves that differ (`Leaves`).
//! - Lightweight transactions use `Prepare`, `Promise`, `Propose`, `Accepted` and `Rejected` (`paxos`).
//! - An administrator lets nodes join and leave (`Announce`, `Done`). The old owners of the moved keys send them to the
//!   new ones (`Ranges`, `Taken`). From the first change on, messages carry their sender's ring (`membership`).
//!
//! **What is durable.** Copies with their tombstones, hints, promises, accepted proposals, and the ring with the state
//! of its hand-over. A coordinator also keeps its counter for each key, with its own versions that no client has
//! replaced through it. A clock entry stands for all earlier writes of its node, so these versions must travel with
//! each new one.
//!
//! **What is left out.** A node leaves only by handing its keys over, so a change waits for nodes that are down;
//! [`hash_table`](splitbrain_placement::hash_table) also replaces dead nodes. With vector clocks, tombstones stay until
//! a write replaces them. A cluster uses transactions for all operations or none, and its ring is then fixed.

mod bugs;
mod config;
mod coordinator;
mod limits;
mod membership;
mod merkle;
mod node;
mod paxos;
mod replica;
mod state;

pub use bugs::Bug;
pub use config::{Config, Membership};
pub use state::Dynamo;

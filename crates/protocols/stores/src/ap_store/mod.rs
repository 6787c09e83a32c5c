//! A store that stays available during partitions: every node answers every request from its own copy.
//!
//! **The problem.** No store is both linearizable and available on each side of a partition. This one gives up
//! linearizability, and [`cp_store`](super::cp_store) gives up availability. Its copies converge after the partition.
//!
//! **The papers.** Gilbert & Lynch 2002, section 3. Shapiro, Preguiça, Baquero & Zawirski 2011, *A Comprehensive Study
//! of Convergent and Commutative Replicated Data Types*, section 3: the last-writer-wins register, the grow-only
//! counter and the observed-remove set. Demers et al. 1987, section 1.3: anti-entropy.
//!
//! **Messages.** After an update, a node sends the new `State` of the object to all other nodes, which merge it.
//! From time to time it sends its version vectors to the next peer (`Gossip`), and receives the states that it lacks.
//!
//! **What is durable.** The state of each object, before it is sent or a client is answered.
//!
//! **What is left out.** Messages contain whole objects instead of changes. Counters only grow.

mod bugs;
mod crdt;
mod node;

pub use bugs::Bug;
pub use node::{ApStore, Config};

//! One store for each consistency model. Each run is checked against its model, and must violate the next stronger one.
//!
//! | model | algorithm | source | next stronger |
//! |---|---|---|---|
//! | `linearizable` | two rounds with majorities (`abd`) | Attiya, Bar-Noy & Dolev 1995 | |
//! | `linearizable-log` | [`cp_store`](super::cp_store) | Ongaro & Ousterhout 2014 | |
//! | `sequential` | the same log, with local reads | Attiya & Welch 1994 | linearizable |
//! | `causal` | writes wait for dependencies (`lazy`) | Lloyd et al. 2011 (COPS) | sequential |
//! | `pram` | each node's writes arrive in order | Lipton & Sandberg 1988 | causal-memory |
//! | `session` | clients carry version vectors | Terry et al. 1994 (Bayou) | causal |
//! | `eventual` | [`ap_store`](super::ap_store) | Shapiro et al. 2011 | read-your-writes |
//! | `none` | the last write to arrive wins | | eventual |
//! | `shared-memory` | one memory, no messages (`memory`) | Lamport 1979 | |
//! | `store-buffers` | a queue of writes for each client | Sewell et al. 2010 (x86-TSO) | sequential |
//!
//! With `program`, clients run a lock instead of random operations. Peterson's lock works on shared memory and on ABD
//! alike, and fails with store buffers. Test-and-set repairs it there, but no algorithm on registers can provide
//! test-and-set without waiting (Herlihy 1991).
//!
//! The file of each algorithm describes its messages, and what is durable.
//!
//! **What is left out.** Every node has every key. Logs of writes are never shortened. COPS has no transactions.

mod abd;
mod bugs;
mod config;
mod lazy;
mod memory;
mod node;

pub use bugs::Bug;
pub use config::{Config, Guarantee, Model};
pub use node::ModelStore;

//! Shared registers, counters and sets under a consistency model that the protocol chooses.
//!
//! Every model from linearizability down to eventual consistency is a check of the clients' history. A protocol says
//! which of them it guarantees. The oracle also checks convergence: replicas with the same updates have the same value,
//! and a counter or set has the value that its specification gives (Shapiro et al. 2011).
//!
//! A protocol that names its algorithm under the key `store_design` of its configuration gets more: the oracle follows
//! the disks, and compares every reply with them. It has one file for each kind of algorithm.
//!
//! Clients never repeat a request, because two replicas could not agree that it is the same one. After a timeout, a
//! client starts a new session.

mod checks;
mod copies;
mod duties;
mod facts;
pub(crate) mod limits;
mod load;
mod log;
mod memory;
mod models;
mod oracle;
mod quorums;
mod requests;
mod sessions;
mod settings;
mod story;

pub(crate) use checks::{LOG_CHECKS, log_checks_and};
pub use facts::{ObjectFact, SharedObjects};
pub use load::{Object, Program};
pub use models::checks_except;

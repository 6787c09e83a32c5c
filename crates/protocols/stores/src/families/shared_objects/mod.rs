//! Shared registers, counters and sets under a consistency model that the protocol chooses.
//!
//! Every model from linearizability down to eventual consistency is a check of the clients' history. A protocol says
//! which of them it guarantees. The oracle also checks convergence: replicas with the same updates have the same value,
//! and a counter or set has the value that its specification gives (Shapiro et al. 2011).
//!
//! Clients never repeat a request, because two replicas could not agree that it is the same one. After a timeout, a
//! client starts a new session.

mod facts;
mod load;
mod models;
mod oracle;

pub use facts::{ObjectFact, SharedObjects};
pub use load::{Object, Program};
pub use models::checks_except;

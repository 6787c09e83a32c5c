//! The families that several crates need, with their operations, facts and checks. Every other family is in the crate
//! of its protocols.

pub mod atomic_commit;
pub mod consensus;
pub mod quorum_core;
pub mod replicated_log;
pub mod store;
pub mod version_vector;

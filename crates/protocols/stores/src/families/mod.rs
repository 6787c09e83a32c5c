//! The problems that the protocols of this crate solve, with their operations, facts and checks.

pub mod shared_objects;
pub mod versioned_store;

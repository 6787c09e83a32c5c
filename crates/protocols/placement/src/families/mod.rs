//! The problems that the protocols of this crate solve, with their operations, facts and checks.

pub mod load_balancing;
pub mod placement;
pub mod replicated_store;
mod rounds;

//! Searches over many runs, on several threads: sweeps and hunts over seeds, and the search of every interleaving.

pub mod branches;
pub mod cause;
pub mod crash_points;
pub mod first;
pub mod hunt;
pub mod measured;
pub mod outcomes;
mod repeat;
pub mod replay;
pub mod seeds;
pub mod shrink;
pub mod sweep;

#[doc(inline)]
pub use splitbrain_explore as explore;

//! Searches over many runs. This is the lowest layer that uses threads. It contains the sweep over seeds and
//! the search of every interleaving.

pub mod cause;
pub mod crash_points;
pub mod exercised;
pub mod explore;
pub mod first;
pub mod hunt;
pub mod measured;
pub mod outcomes;
mod repeat;
pub mod shrink;
pub mod swarm;
pub mod sweep;

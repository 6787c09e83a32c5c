//! Faults: declarations in a scenario, their plan for a run, and the active ones.

pub(crate) mod active;
pub mod crash_point;
pub mod declared;
pub(crate) mod frozen;
pub(crate) mod group_leaders;
pub mod plan;
pub mod survivors;
pub(crate) mod triggers;

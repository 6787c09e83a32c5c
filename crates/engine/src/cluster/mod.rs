//! The nodes of a cluster with their disks, clocks and timers, and the execution of their steps.

pub(crate) mod clocks;
pub mod disk;
pub(crate) mod effects;
pub(crate) mod lifecycle;
pub(crate) mod nodes;
pub(crate) mod panic_origin;
pub mod panics;
pub(crate) mod timers;
pub(crate) mod twins;

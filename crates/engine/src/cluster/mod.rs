//! The nodes of a cluster with their disks, clocks and timers, as far as they are the same for every protocol.

pub(crate) mod clocks;
pub mod disk;
pub(crate) mod narration;
pub(crate) mod nodes;
pub(crate) mod panic_origin;
pub mod panics;
pub(crate) mod recording;
pub(crate) mod state;
pub(crate) mod timers;
pub(crate) mod transport;

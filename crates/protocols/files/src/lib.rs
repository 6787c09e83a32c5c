//! The Google File System and MapReduce.

pub mod families;
pub mod file_system;
pub mod map_reduce;

use splitbrain_registry::{Entry, entry};

/// Returns the protocols of this crate.
pub fn entries() -> Vec<Entry> {
    vec![entry::<file_system::FileSystem>("file-system"), entry::<map_reduce::MapReduce>("map-reduce")]
}

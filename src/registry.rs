//! Protocols by name, as [`main`](crate::main) takes them.

pub use splitbrain_base::registry::*;

/// Returns the protocols that are part of splitbrain, sorted by name.
pub fn built_in() -> Vec<Entry> {
    let mut entries = [
        splitbrain_commit::entries(),
        splitbrain_consensus::entries(),
        splitbrain_echo::entries(),
        splitbrain_files::entries(),
        splitbrain_locks::entries(),
        splitbrain_placement::entries(),
        splitbrain_replication::entries(),
        splitbrain_stores::entries(),
    ]
    .concat();
    entries.sort_by_key(|entry| entry.name);
    entries
}

//! Two-phase, three-phase and replicated commit, and transactions across shards.

pub mod families;
pub mod parts;
pub mod replicated_commit;
pub mod sharded_log;
mod sources;
pub mod three_phase_commit;
pub mod two_phase_commit;

pub use sources::SOURCES;
use splitbrain_registry::{Entry, entry, explorable_entry};

/// Returns the protocols of this crate.
pub fn entries() -> Vec<Entry> {
    vec![
        explorable_entry::<replicated_commit::ReplicatedCommit>("replicated-commit"),
        entry::<sharded_log::ShardedLog>("sharded-log"),
        explorable_entry::<three_phase_commit::ThreePhaseCommit>("three-phase-commit"),
        explorable_entry::<two_phase_commit::TwoPhaseCommit>("two-phase-commit"),
    ]
}

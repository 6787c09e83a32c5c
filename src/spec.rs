//! The problems that protocols solve, called *families*, such as consensus or a replicated log.
//!
//! Each family defines its operations, facts and checks, and the operations of its clients. It knows neither the
//! protocols nor the engine. To write one, start with [`FamilySpec`](family::FamilySpec); [`echo`] is the smallest
//! example.

pub use splitbrain_base::spec::*;
pub use splitbrain_commit::families::sharded_store;
pub use splitbrain_files::families::{batch_jobs, chunked_files};
pub use splitbrain_locks::families::mutual_exclusion;
pub use splitbrain_placement::families::{load_balancing, placement, replicated_store};
pub use splitbrain_replication::families::asynchronous_replication;
pub use splitbrain_stores::families::{shared_objects, versioned_store};

//! The problems that protocols solve, called *families*, such as consensus or a replicated log.
//!
//! Each family defines its operations, facts and checks, and the operations of its clients. It knows neither the
//! protocols nor the engine. To write one, start with [`FamilySpec`](family::FamilySpec); [`echo`] is the smallest
//! example.

pub mod asynchronous_replication;
pub mod atomic_commit;
pub mod batch_jobs;
pub mod chunked_files;
pub mod consensus;
pub mod echo;
pub mod escape;
pub mod family;
pub mod field;
pub mod history;
pub mod history_check;
pub mod load_balancing;
pub mod measure;
pub mod mutual_exclusion;
pub mod names;
pub mod oracle;
pub mod pattern;
pub mod placement;
pub mod quorum_core;
pub mod replicated_log;
pub mod replicated_store;
pub mod scoped;
pub mod sharded_store;
pub mod shared_objects;
pub mod sometimes;
pub mod store;
pub mod version_vector;
pub mod versioned_store;

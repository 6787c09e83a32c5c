//! The built-in protocols, one module each.

pub use splitbrain_commit::{replicated_commit, sharded_log, three_phase_commit, two_phase_commit};
pub use splitbrain_consensus::{multi_paxos, paxos, raft};
pub use splitbrain_echo::echo;
pub use splitbrain_files::{file_system, map_reduce};
pub use splitbrain_locks::{compare_and_swap_lock, lock_service, redis_lock, redlock};
pub use splitbrain_placement::{hash_ring, hash_table, load_balancer};
pub use splitbrain_replication::{chain_replication, primary_backup, redis_cache, views};
pub use splitbrain_stores::{ap_store, cp_store, dynamo, model_store};

//! The protocols, one folder each (layer 3). They use `node/`, `spec/` and `parts/`, but never the engine.

pub mod ap_store;
pub mod chain_replication;
pub mod compare_and_swap_lock;
pub mod cp_store;
pub mod dynamo;
pub mod echo;
pub mod file_system;
pub mod hash_ring;
pub mod hash_table;
pub mod load_balancer;
pub mod lock_service;
pub mod map_reduce;
pub mod model_store;
pub mod multi_paxos;
pub mod paxos;
pub mod primary_backup;
pub mod raft;
pub mod redis_cache;
pub mod redis_lock;
pub mod redlock;
pub mod replicated_commit;
pub mod sharded_log;
pub mod three_phase_commit;
pub mod two_phase_commit;
pub mod views;

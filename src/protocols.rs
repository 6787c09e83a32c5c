//! The node of each built-in protocol, for a [`Simulation`](crate::scenario::Simulation).
//!
//! `splitbrain explain PROTOCOL` describes a protocol and its options.

/// The protocol `ap-store`.
pub mod ap_store {
    pub use splitbrain_stores::ap_store::ApStore;
}

/// The protocol `chain-replication`.
pub mod chain_replication {
    pub use splitbrain_replication::chain_replication::ChainReplication;
}

/// The protocol `compare-and-swap-lock`.
pub mod compare_and_swap_lock {
    pub use splitbrain_locks::compare_and_swap_lock::CompareAndSwapLock;
}

/// The protocol `cp-store`.
pub mod cp_store {
    pub use splitbrain_stores::cp_store::CpStore;
}

/// The protocol `dynamo`.
pub mod dynamo {
    pub use splitbrain_stores::dynamo::Dynamo;
}

/// The protocol `echo`.
pub mod echo {
    pub use splitbrain_echo::echo::Echo;
}

/// The protocol `file-system`.
pub mod file_system {
    pub use splitbrain_files::file_system::FileSystem;
}

/// The protocol `hash-ring`.
pub mod hash_ring {
    pub use splitbrain_placement::hash_ring::HashRing;
}

/// The protocol `hash-table`.
pub mod hash_table {
    pub use splitbrain_placement::hash_table::HashTable;
}

/// The protocol `load-balancer`.
pub mod load_balancer {
    pub use splitbrain_placement::load_balancer::LoadBalancer;
}

/// The protocol `lock-service`.
pub mod lock_service {
    pub use splitbrain_locks::lock_service::LockService;
}

/// The protocol `map-reduce`.
pub mod map_reduce {
    pub use splitbrain_files::map_reduce::MapReduce;
}

/// The protocol `model-store`.
pub mod model_store {
    pub use splitbrain_stores::model_store::ModelStore;
}

/// The protocol `multi-paxos`.
pub mod multi_paxos {
    pub use splitbrain_consensus::multi_paxos::MultiPaxos;
}

/// The protocol `paxos`.
pub mod paxos {
    pub use splitbrain_consensus::paxos::Paxos;
}

/// The protocol `primary-backup`.
pub mod primary_backup {
    pub use splitbrain_replication::primary_backup::PrimaryBackup;
}

/// The protocol `raft`.
pub mod raft {
    pub use splitbrain_consensus::raft::Raft;
}

/// The protocol `redis-cache`.
pub mod redis_cache {
    pub use splitbrain_replication::redis_cache::RedisCache;
}

/// The protocol `redis-lock`.
pub mod redis_lock {
    pub use splitbrain_locks::redis_lock::RedisLock;
}

/// The protocol `redlock`.
pub mod redlock {
    pub use splitbrain_locks::redlock::Redlock;
}

/// The protocol `replicated-commit`.
pub mod replicated_commit {
    pub use splitbrain_commit::replicated_commit::ReplicatedCommit;
}

/// The protocol `sharded-log`.
pub mod sharded_log {
    pub use splitbrain_commit::sharded_log::ShardedLog;
}

/// The protocol `three-phase-commit`.
pub mod three_phase_commit {
    pub use splitbrain_commit::three_phase_commit::ThreePhaseCommit;
}

/// The protocol `two-phase-commit`.
pub mod two_phase_commit {
    pub use splitbrain_commit::two_phase_commit::TwoPhaseCommit;
}

//! Primary-backup, chain replication and Redis.

pub mod chain_replication;
pub mod families;
pub mod primary_backup;
pub mod redis_cache;
pub mod views;

use splitbrain_registry::{Entry, explorable_entry};

/// Returns the protocols of this crate.
pub fn entries() -> Vec<Entry> {
    vec![
        explorable_entry::<chain_replication::ChainReplication>("chain-replication"),
        explorable_entry::<primary_backup::PrimaryBackup>("primary-backup"),
        explorable_entry::<redis_cache::RedisCache>("redis-cache").losing_writes(),
    ]
}

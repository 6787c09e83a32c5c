//! Redis, primary-backup and chain replication as victims.

use super::store::Store;
use super::victim::Victim;
use splitbrain::protocols::chain_replication::ChainReplication;
use splitbrain::protocols::{primary_backup::PrimaryBackup, redis_cache::RedisCache};

pub fn victims() -> Vec<Victim> {
    vec![
        Victim::of::<RedisCache, Store>("redis-cache"),
        Victim::of::<PrimaryBackup, Store>("primary-backup"),
        Victim::of::<ChainReplication, Store>("chain-replication"),
    ]
}

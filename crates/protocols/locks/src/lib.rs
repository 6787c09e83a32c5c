//! Distributed locks.

pub mod compare_and_swap_lock;
pub mod families;
pub mod lock_service;
pub mod parts;
pub mod redis_lock;
pub mod redlock;

use splitbrain_registry::{Entry, entry, explorable_entry};

/// Returns the protocols of this crate.
pub fn entries() -> Vec<Entry> {
    vec![
        explorable_entry::<compare_and_swap_lock::CompareAndSwapLock>("compare-and-swap-lock"),
        explorable_entry::<lock_service::LockService>("lock-service"),
        explorable_entry::<redis_lock::RedisLock>("redis-lock"),
        entry::<redlock::Redlock>("redlock"),
    ]
}

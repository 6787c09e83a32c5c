//! The four locks as victims.

use super::saboteur::Vocabulary;
use super::victim::Victim;
use splitbrain::protocols::compare_and_swap_lock::CompareAndSwapLock;
use splitbrain::protocols::{lock_service::LockService, redis_lock::RedisLock, redlock::Redlock};
use splitbrain::spec::mutual_exclusion::{MutualExclusion, Op};

/// The only operation both reads and writes a counter.
struct Increments;

impl Vocabulary<MutualExclusion> for Increments {
    fn acknowledgement(_: &Op) -> Option<u64> {
        Some(1)
    }

    /// The first increment of a counter returns 1.
    fn nothing(_: &Op, _: &u64) -> Option<u64> {
        Some(1)
    }
}

pub fn victims() -> Vec<Victim> {
    vec![
        Victim::of::<CompareAndSwapLock, Increments>("compare-and-swap-lock"),
        Victim::of::<LockService, Increments>("lock-service"),
        Victim::of::<RedisLock, Increments>("redis-lock"),
        Victim::of::<Redlock, Increments>("redlock"),
    ]
}

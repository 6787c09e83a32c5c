//! Keeps the runs of different threads independent.
//!
//! A new machine begins with copies of all descriptors of this process, so for a moment it holds those of other runs. A
//! pipe or socket that one of them closes stays open during that time, which a program must never see.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{PoisonError, RwLock};

static LOCK: RwLock<()> = RwLock::new(());
/// The number of threads that hold the lock for a copy. Reading it is cheaper than the lock.
static COUNT: AtomicUsize = AtomicUsize::new(0);

/// Runs `copy`, which must return only after the new process has closed what it inherited.
pub fn during<T>(copy: impl FnOnce() -> T) -> T {
    let _lock = LOCK.read().unwrap_or_else(PoisonError::into_inner);
    COUNT.fetch_add(1, Ordering::SeqCst);
    let result = copy();
    COUNT.fetch_sub(1, Ordering::SeqCst);
    result
}

/// Waits until no copy holds a descriptor that this thread has closed.
pub fn await_closes() {
    if COUNT.load(Ordering::SeqCst) > 0 {
        drop(LOCK.write());
    }
}

//! Interrupts by the user. An interrupted run ends as undecided, so that it can be reported.
//!
//! This is the only input of a run besides the scenario, the seed and the version. It cannot change a result, only
//! prevent one: the caller that sets the flag must ignore the results of interrupted runs.

use std::sync::atomic::{AtomicBool, Ordering};

static INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// The reason that an interrupted run reports.
pub const REASON: &str = "interrupted";

/// Returns the flag, for callers that poll it.
pub fn flag() -> &'static AtomicBool {
    &INTERRUPTED
}

/// Returns whether the user has requested an interrupt.
pub fn is_set() -> bool {
    INTERRUPTED.load(Ordering::Relaxed)
}

/// Requests an interrupt. All runs in this process end the next time they check the flag.
pub fn set() {
    INTERRUPTED.store(true, Ordering::Relaxed);
}

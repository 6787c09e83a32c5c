//! The clocks of a program. They live in a page that the program shares, so that reading them needs no system call.
//!
//! Within this crate, all times are nanoseconds on the monotonic clock.

use crate::memory::SECOND;
use crate::sys::SharedWords;
use nix::libc::{CLOCK_REALTIME, CLOCK_REALTIME_ALARM, CLOCK_REALTIME_COARSE, CLOCK_TAI};
use splitbrain_core::node::Nanos;
use std::sync::atomic::Ordering::Relaxed;

/// What the real-time clock shows at the start of a run: 2025-01-01 00:00:00 UTC.
pub const EPOCH: u64 = 1_735_689_600 * SECOND;
/// What the monotonic clock shows then. Programs subtract from it, and Rust's `Instant` must not become negative.
const UPTIME: u64 = 100_000 * SECOND;

/// The time that one reading takes. Without it, two readings could be equal.
pub const READING: u8 = 25;

// The words of the page. The code in `vdso.rs` uses them too.
const READINGS_LEFT: usize = 0;
const MONOTONIC: usize = 1;
const REAL_TIME_AHEAD: usize = 2;

pub struct Clock {
    page: SharedWords,
    /// How far the wall clock has been set ahead.
    steps: i64,
}

/// Returns whether the clock with this ID can be set.
pub fn is_wall_clock(id: i32) -> bool {
    matches!(id, CLOCK_REALTIME | CLOCK_REALTIME_COARSE | CLOCK_REALTIME_ALARM | CLOCK_TAI)
}

/// Returns whether it counts the processor time of a thread or a process. Those of others have negative IDs.
pub fn is_processor_clock(id: i32) -> bool {
    matches!(id, ..0 | nix::libc::CLOCK_PROCESS_CPUTIME_ID | nix::libc::CLOCK_THREAD_CPUTIME_ID)
}

impl Clock {
    pub fn new(page: SharedWords) -> Self {
        page.get()[MONOTONIC].store(0, Relaxed);
        let mut clock = Clock { page, steps: 0 };
        clock.set_steps(0);
        clock
    }

    /// Sets the wall clock, and returns by how much it moves.
    pub fn set_steps(&mut self, steps: i64) -> i64 {
        let former = std::mem::replace(&mut self.steps, steps);
        self.page.get()[REAL_TIME_AHEAD].store(self.offset(CLOCK_REALTIME), Relaxed);
        steps.saturating_sub(former)
    }

    /// Follows the monotonic clock of the node. Returns its time on ours.
    pub fn follow(&self, node: Nanos) -> u64 {
        let now = node.0.saturating_add(UPTIME);
        self.advance_to(now);
        now
    }

    /// Returns the time for a file that changes now.
    pub fn stamp(&self) -> i128 {
        self.now().wrapping_add(self.offset(CLOCK_REALTIME)).into()
    }

    /// Converts a time to the clock of the node.
    pub fn on_node(&self, time: u64) -> Nanos {
        Nanos(time.saturating_sub(UPTIME))
    }

    pub fn now(&self) -> u64 {
        self.page.get()[MONOTONIC].load(Relaxed)
    }

    pub fn advance_to(&self, time: u64) {
        self.page.get()[MONOTONIC].store(time.max(self.now()), Relaxed);
    }

    /// Returns the time after a wait.
    pub fn after(&self, wait: u64) -> u64 {
        self.now().saturating_add(wait)
    }

    /// Sets the number of readings after which the next one is a system call.
    pub fn allow_readings(&self, count: u64) {
        self.page.get()[READINGS_LEFT].store(count, Relaxed);
    }

    /// Reads the clock with this ID.
    pub fn read(&self, id: i32) -> u64 {
        self.advance_to(self.after(READING.into()));
        self.now().wrapping_add(self.offset(id))
    }

    /// Returns the time at which the clock with this ID shows `reading`.
    pub fn when(&self, id: i32, reading: u64) -> u64 {
        self.after(reading.saturating_sub(self.now().wrapping_add(self.offset(id))))
    }

    fn offset(&self, id: i32) -> u64 {
        if is_wall_clock(id) { (EPOCH - UPTIME).wrapping_add_signed(self.steps) } else { 0 }
    }
}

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
/// The number of readings after which the next one is a system call. A loop that waits for a time thus stops.
const READINGS_MAX: u64 = 200;

// The words of the page. The code in `vdso.rs` uses them too.
const READINGS_LEFT: usize = 0;
const MONOTONIC: usize = 1;
const REAL_TIME_AHEAD: usize = 2;

pub struct Clock {
    page: SharedWords,
    /// The latest reading of the node's clock.
    node: u64,
    /// How far the monotonic clock is ahead of the node's. This grows when the node's clock is put back.
    ahead: u64,
}

impl Clock {
    pub fn new(page: SharedWords) -> Self {
        page.get()[MONOTONIC].store(0, Relaxed);
        Clock { page, node: 0, ahead: UPTIME }
    }

    /// Follows the clock of the node. Returns its time on the monotonic clock.
    pub fn follow(&mut self, node: Nanos) -> u64 {
        self.ahead += self.node.saturating_sub(node.0);
        self.node = node.0;
        self.page.get()[REAL_TIME_AHEAD].store(EPOCH.wrapping_sub(self.ahead), Relaxed);
        self.advance_to(node.0 + self.ahead);
        node.0 + self.ahead
    }

    /// Converts a time to the clock of the node.
    pub fn on_node(&self, time: u64) -> Nanos {
        Nanos(time.saturating_sub(self.ahead))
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

    pub fn allow_readings(&self) {
        self.page.get()[READINGS_LEFT].store(READINGS_MAX, Relaxed);
    }

    /// Reads the clock with this ID. The clocks of CPU time equal the monotonic one.
    pub fn read(&self, id: i32) -> u64 {
        self.advance_to(self.after(READING.into()));
        self.now().wrapping_add(self.offset(id))
    }

    /// Returns the time at which the clock with this ID shows `reading`.
    pub fn when(&self, id: i32, reading: u64) -> u64 {
        self.after(reading.saturating_sub(self.now().wrapping_add(self.offset(id))))
    }

    fn offset(&self, id: i32) -> u64 {
        let is_real = matches!(id, CLOCK_REALTIME | CLOCK_REALTIME_COARSE | CLOCK_REALTIME_ALARM | CLOCK_TAI);
        if is_real { EPOCH.wrapping_sub(self.ahead) } else { 0 }
    }
}

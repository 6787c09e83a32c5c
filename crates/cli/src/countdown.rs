//! Estimates the remaining time of a measurement.

use splitbrain_report::table::number;
use std::time::Duration;

/// The start of a measurement.
#[expect(clippy::disallowed_types, reason = "a person waits, outside of every run")]
pub(crate) struct Countdown {
    begun: std::time::Instant,
    /// The number of runs that an earlier, interrupted command has already measured.
    before: Option<u64>,
}

impl Countdown {
    #[expect(clippy::disallowed_types, reason = "a person waits, outside of every run")]
    pub fn new() -> Self {
        Countdown { begun: std::time::Instant::now(), before: None }
    }

    pub fn say(&mut self, done: u64, all: u64) -> String {
        let before = *self.before.get_or_insert(done);
        let progress = format!("{} of {} runs", number(done), number(all));
        let fresh = done.saturating_sub(before);
        if fresh == 0 {
            return progress;
        }
        let left = (self.begun.elapsed().as_millis() * u128::from(all - done) / u128::from(fresh)) as u64;
        format!("{progress}, about {} s left", Duration::from_millis(left).as_secs() + 1)
    }
}

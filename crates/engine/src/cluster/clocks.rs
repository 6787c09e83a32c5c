//! The clocks of the nodes: their readings and speeds.

use splitbrain_core::node::Nanos;

/// A clock that runs at a constant speed since its last change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Clock {
    /// The true time of the last change.
    since: Nanos,
    /// The reading at that time.
    reads: Nanos,
    /// The speed in millionths of the true speed.
    rate: u64,
}

const MILLION: u64 = 1_000_000;
/// A time that is never reached.
pub(crate) const NEVER: Nanos = Nanos(u64::MAX);

impl Clock {
    /// A correct clock.
    pub const TRUE: Clock = Clock { since: Nanos::ZERO, reads: Nanos::ZERO, rate: MILLION };

    /// Creates a clock that shows `reads` at the time `now` and runs `ppm` parts per million too fast.
    pub fn put(now: Nanos, reads: Nanos, ppm: i64) -> Self {
        Clock { since: now, reads, rate: (MILLION as i64).saturating_add(ppm).max(0) as u64 }
    }

    /// Returns the reading at the true time `now`.
    #[inline]
    pub fn read(self, now: Nanos) -> Nanos {
        let passed = now.saturating_sub(self.since);
        if self.rate == MILLION {
            return self.reads + passed;
        }
        // Dividing 128 bits is slow, and only hours need them.
        if let Some(product) = passed.0.checked_mul(self.rate) {
            return self.reads + Nanos(product / MILLION);
        }
        let passed = u128::from(passed.0) * u128::from(self.rate) / u128::from(MILLION);
        self.reads + Nanos(u64::try_from(passed).unwrap_or(u64::MAX))
    }

    /// Returns the earliest true time, from `now` on, at which the clock shows at least `reads`. Returns [`NEVER`] if
    /// the clock is stopped.
    pub fn when(self, reads: Nanos, now: Nanos) -> Nanos {
        let missing = reads.saturating_sub(self.read(now));
        if missing == Nanos::ZERO {
            return now;
        }
        self.after(now, missing)
    }

    /// Returns the true time at which `length` will have passed on this clock. Returns [`NEVER`] if the clock is
    /// stopped.
    #[inline]
    pub fn after(self, now: Nanos, length: Nanos) -> Nanos {
        if self.rate == MILLION {
            return now + length;
        }
        if self.rate == 0 {
            return if length == Nanos::ZERO { now } else { NEVER };
        }
        if let Some(product) = length.0.checked_mul(MILLION) {
            return now + Nanos(product.div_ceil(self.rate));
        }
        let takes = (u128::from(length.0) * u128::from(MILLION)).div_ceil(u128::from(self.rate));
        now + Nanos(u64::try_from(takes).unwrap_or(u64::MAX))
    }

    /// Returns the deviation from the true speed in parts per million. Positive values mean that the clock is too fast.
    pub fn ppm(self) -> i64 {
        self.rate as i64 - MILLION as i64
    }

    /// Returns whether the clock shows the true time and runs at the true speed.
    pub fn is_true(self) -> bool {
        self.rate == MILLION && self.reads == self.since
    }
}

/// The errors of a node's clock. Drifts are added up and freezes are counted, so faults can overlap.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Wrong {
    pub clock: Clock,
    drift: i64,
    frozen: u32,
}

impl Wrong {
    /// No error.
    pub const NOTHING: Wrong = Wrong { clock: Clock::TRUE, drift: 0, frozen: 0 };

    /// Moves the clock forward by `by` nanoseconds, or backward if `by` is negative. The reading never falls below 0.
    pub fn shift(&mut self, now: Nanos, by: i64) {
        let reads = self.clock.read(now).0.saturating_add_signed(by);
        self.touch(now, Nanos(reads));
    }

    /// Changes the speed by `ppm` parts per million.
    pub fn drift(&mut self, now: Nanos, ppm: i64) {
        self.drift += ppm;
        self.touch(now, self.clock.read(now));
    }

    /// Adds a reason for the clock to stand still, or removes one.
    pub fn freeze(&mut self, now: Nanos, stands: bool) {
        self.frozen = if stands { self.frozen + 1 } else { self.frozen.saturating_sub(1) };
        self.touch(now, self.clock.read(now));
    }

    /// Makes the clock run at the true speed, whatever faults there were.
    pub fn repair(&mut self, now: Nanos) {
        (self.drift, self.frozen) = (0, 0);
        self.touch(now, self.clock.read(now));
    }

    fn touch(&mut self, now: Nanos, reads: Nanos) {
        // Only a freeze stops a clock. If drifts add up to a standstill or less, one millionth of the speed remains.
        let ppm = if self.frozen > 0 { -(MILLION as i64) } else { self.drift.max(1 - MILLION as i64) };
        self.clock = Clock::put(now, reads, ppm);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_reads_what_its_speed_makes_of_the_time() {
        let mut wrong = Wrong::NOTHING;
        assert!(wrong.clock.is_true());
        wrong.drift(Nanos(1000), 500_000);
        assert_eq!((wrong.clock.read(Nanos(1000)), wrong.clock.read(Nanos(3000))), (Nanos(1000), Nanos(4000)));
        wrong.freeze(Nanos(3000), true);
        assert_eq!(wrong.clock.read(Nanos(9000)), Nanos(4000));
        assert_eq!(wrong.clock.after(Nanos(9000), Nanos(1)), NEVER);
        wrong.freeze(Nanos(9000), false);
        wrong.drift(Nanos(9000), -500_000);
        assert_eq!(wrong.clock.read(Nanos(10_000)), Nanos(5000));
        wrong.shift(Nanos(10_000), 5000);
        assert!(wrong.clock.is_true());
        wrong.shift(Nanos(10_000), -20_000);
        assert_eq!(wrong.clock.read(Nanos(10_001)), Nanos(1), "no clock reads less than nothing");
    }

    #[test]
    fn a_clock_reads_a_time_when_it_is_said_to() {
        for ppm in [-999_999, -300_000, -1, 0, 1, 200, 700_001] {
            let clock = Clock::put(Nanos(77), Nanos(1_000_003), ppm);
            for reads in [1_000_003, 1_000_004, 1_234_567, 99_999_999] {
                let when = clock.when(Nanos(reads), Nanos(77));
                assert!(clock.read(when) >= Nanos(reads), "{ppm} {reads}");
                assert!(when == Nanos(77) || clock.read(when - Nanos(1)) < Nanos(reads), "{ppm} {reads}: not earlier");
            }
        }
    }
}

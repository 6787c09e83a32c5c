//! Clocks, sleeping, and the time that computation takes.

use super::abi::{Buffer, Call, INVAL, Memory, Stop};
use super::descriptors::Target;
use super::system::System;
use splitbrain::node::{LONGEST, Nanos};
use splitbrain_programs::process::Wait;

/// What the real-time clock shows at the start of a run: 2025-01-01 00:00:00 UTC.
const EPOCH: u64 = 1_735_689_600_000_000_000;
/// What the monotonic clock shows then. Go's runtime rejects 0.
const UPTIME: u64 = 1_000_000_000;

/// After this many calls in a row that only poll, the program sleeps for [`SPIN_PAUSE`]. Otherwise time would never
/// pass for a program that waits in a loop.
const SPINS_MAX: u32 = 500;
const SPIN_PAUSE: Nanos = Nanos::from_millis(1);

#[derive(Default)]
pub struct Clocks {
    /// The node's clock. Faults can put it back.
    real: Nanos,
    /// How far the wall clock has been set ahead of that.
    pub steps: i64,
    /// The highest reading of the node's clock so far.
    monotonic: Nanos,
    /// The time that a million units of fuel take.
    cost: Nanos,
    /// The fuel whose time has not passed yet.
    pub fuel: u64,
    /// The number of calls since the program has last read or written anything.
    pub spins: u32,
    /// The monotonic time at which the suspended poll began.
    polls_since: Option<Nanos>,
}

impl Clocks {
    pub fn new(cost: Nanos) -> Self {
        Clocks { cost, ..Clocks::default() }
    }

    /// Sets the clocks. A schedule can fire a timer before it is `due`, and the program must still find it expired.
    pub fn advance(&mut self, now: Nanos, due: Option<Nanos>) {
        self.real = now.max(due.unwrap_or(now));
        (self.monotonic, self.spins) = (self.monotonic.max(self.real), 0);
    }

    /// Returns the time that the computation since the last pause has taken.
    fn busy(&self) -> Nanos {
        Nanos(self.fuel.saturating_mul(self.cost.0) / 1_000_000)
    }

    /// Lets time pass before a call, if the program has computed or is spinning.
    pub fn before_call(&mut self, name: &str) -> Call {
        self.spins += u32::from(matches!(name, "clock_time_get" | "sched_yield" | "poll_oneoff" | "fd_read"));
        let pause = self.busy() + if self.spins > SPINS_MAX { SPIN_PAUSE } else { Nanos::ZERO };
        if pause == Nanos::ZERO || (name == "clock_time_get" && self.spins <= SPINS_MAX) {
            return Ok(());
        }
        self.fuel = 0;
        Err(Stop::Wait(Wait::Time(self.monotonic + pause)))
    }

    /// Reads a clock in nanoseconds. The two clocks of CPU time equal the monotonic one.
    pub fn read(&self, clock: u64) -> Call<u64> {
        match clock {
            0 => Ok(EPOCH.saturating_add_signed(self.steps).saturating_add((self.real + self.busy()).0)),
            1..=3 => Ok(UPTIME.saturating_add((self.monotonic + self.busy()).0)),
            _ => Err(INVAL),
        }
    }
}

const SUBSCRIPTION_SIZE: u64 = 48;
const EVENT_SIZE: u64 = 32;
const CLOCK: u64 = 0;
const WRITABLE: u64 = 2;

impl System {
    /// Writes an event for each subscription that is ready, and returns their number. Waits if none is.
    pub fn poll(&mut self, (subscriptions, count): Buffer, events: u64, memory: &mut Memory) -> Call<usize> {
        let now = self.clocks.monotonic;
        let since = self.clocks.polls_since.take().unwrap_or(now);
        let (mut ready, mut earliest, mut reads) = (Vec::new(), None::<Nanos>, false);
        for at in (0..count).map(|one| subscriptions + one * SUBSCRIPTION_SIZE) {
            let (user, kind, id) = (memory.number(at, 8)?, memory.number(at + 8, 1)?, memory.number(at + 16, 4)?);
            let (mut errno, mut bytes) = (0, 1);
            if kind > WRITABLE {
                return Err(INVAL);
            } else if kind == CLOCK {
                let (timeout, is_absolute) = (memory.number(at + 24, 8)?, memory.number(at + 40, 2)? & 1 == 1);
                let (from, left) =
                    if is_absolute { (now, timeout.saturating_sub(self.clocks.read(id)?)) } else { (since, timeout) };
                let due = from + Nanos(left).min(LONGEST);
                if due > now {
                    earliest = Some(earliest.map_or(due, |other| other.min(due)));
                    continue;
                }
            } else {
                match self.descriptor(id).map(|descriptor| descriptor.target) {
                    Ok(Target::Stdin) if self.input.is_empty() => {
                        reads = true;
                        continue;
                    }
                    Ok(Target::Stdin) => bytes = self.input.len() as u64,
                    Err(Stop::Errno(number)) => errno = u64::from(number),
                    _ => {}
                }
            }
            ready.push([user, errno | kind << 16, bytes, 0]);
        }
        if ready.is_empty() {
            let wait = if reads { Wait::Input(earliest) } else { Wait::Time(earliest.ok_or(INVAL)?) };
            self.clocks.polls_since = Some(since);
            return Err(Stop::Wait(wait));
        }
        for (place, event) in (0..).zip(&ready) {
            memory.put_words(events + place * EVENT_SIZE, event)?;
        }
        Ok(ready.len())
    }
}

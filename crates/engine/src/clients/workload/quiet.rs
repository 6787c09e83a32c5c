//! Clients that go quiet while nothing happens: see [`WorkloadConfig::quiet`](crate::config::WorkloadConfig::quiet).
//!
//! The hundredth operation under the same leader and the same faults shows little that the tenth has not shown.

use crate::clients::workload::Clients;
use splitbrain_core::node::{ClientId, Nanos, Purpose, Stream};

/// The number of operations that begin at full speed after each fault and each election.
const BUSY_OPERATIONS: u64 = 8;

/// A quiet client still begins an operation after one in so many pauses.
const PAUSES_PER_OPERATION: u64 = 8;

/// Clients wake in this part of a pause before a planned fault, so that it meets open operations.
const PARTS_OF_PAUSE: u64 = 6;

pub(super) struct Quiet {
    pause_max: Nanos,
    /// The number of operations that had begun before the latest fault or election.
    begun_before: u64,
    /// The time of the latest election that the clients know of.
    elected: Option<Nanos>,
    pub(super) draws: Stream,
}

impl Quiet {
    pub(super) fn new(pause_max: Nanos, seed: u64) -> Self {
        let draws = Stream::new(seed, Purpose::Client, u64::from(u32::MAX - 1));
        Quiet { pause_max, begun_before: 0, elected: None, draws }
    }
}

impl Clients {
    #[inline]
    pub fn can_go_quiet(&self) -> bool {
        self.quiet.is_some()
    }

    /// Notes that a fault has begun or ended.
    pub fn notice_fault(&mut self) {
        self.quiet.iter_mut().for_each(|quiet| quiet.begun_before = self.count.begun);
    }

    /// Returns the time until which a client waits instead of beginning an operation now.
    pub fn quiet_until(
        &mut self,
        id: ClientId,
        now: Nanos,
        elected: Option<Nanos>,
        next_fault: Option<Nanos>,
    ) -> Option<Nanos> {
        // A pause would count as a time in which the cluster keeps the client waiting.
        let is_needed = self.are_settling() || self.clients[id.index()].waiting.is_some();
        let quiet = self.quiet.as_mut().filter(|_| !is_needed)?;

        if std::mem::replace(&mut quiet.elected, elected) != elected {
            quiet.begun_before = self.count.begun;
        }
        let warning = Nanos(quiet.pause_max.0 / PARTS_OF_PAUSE);
        let is_busy = self.count.begun < quiet.begun_before + BUSY_OPERATIONS;
        if is_busy || next_fault.is_some_and(|at| at <= now + warning) || quiet.draws.below(PAUSES_PER_OPERATION) == 0 {
            return None;
        }

        let end = now + Nanos(1 + quiet.draws.below(quiet.pause_max.0));
        Some(next_fault.map_or(end, |at| end.min(at - Nanos(quiet.draws.below(warning.0.max(1))))))
    }
}

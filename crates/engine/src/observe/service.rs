//! The service as its clients saw it: when they waited in vain, and for how long.
//!
//! A *gap* is a time in which a client wants something and no client is served. It begins with the first operation that
//! waits, and ends with the next one that is served. An *outage* is a gap that is too long, or in which an operation
//! has failed from start to end. Idle time is part of a gap only after a failure: the service counts as down until a
//! client learns otherwise.

use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::Nanos;

mod latency;
pub(crate) mod usual;

pub use latency::{Latencies, Measurement};

/// How an operation ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// It did what the client wanted.
    Served,
    /// It completed without that, as an aborted transaction does. This also happens in a healthy cluster.
    Declined,
    /// The client gave up, or was still waiting when the run ended.
    Failed,
}

/// An operation of a client, with all its attempts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Call {
    /// The time of the first attempt.
    pub begun: Nanos,
    /// The time at which the client stopped waiting.
    pub ended: Nanos,
    /// What the client got.
    pub answer: Answer,
    /// Whether it needs more than one node. A cluster that answers only the other operations is down.
    pub is_progress: bool,
}

/// A time in which clients waited and none was served.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Gap {
    from: Nanos,
    /// The time at which a client was served again. `None` if the run ended first.
    until: Option<Nanos>,
    /// The part of the gap in which clients waited. `None` if the whole gap counts, because an operation has failed.
    waited: Option<Nanos>,
}

/// All operations of a run, and the period that measurements cover.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Service {
    /// The operations in the order in which they ended, including those after the faults.
    pub calls: Vec<Call>,
    /// The end of the start-up. Until then, waiting is not an outage.
    pub start: Nanos,
    /// The time before which the service counts neither as up nor as down.
    pub known_from: Nanos,
    /// The end of the faults, or of the workload if its operations were used up earlier.
    pub end: Nanos,
    /// The time of the last step of the run.
    pub last_step: Nanos,
    /// The time after which clients have no more operations to begin.
    pub demand_until: Nanos,
    /// The time for which clients may wait before a gap is an outage.
    pub grace: Nanos,
    /// The latency above which an operation has kept its client from beginning others.
    pub slow: Nanos,
    /// The time of the first fault.
    pub first_fault: Option<Nanos>,
    /// The usual time between the starts of two operations of a client. `None` if operations arrive on their own.
    pub cycle: Option<Nanos>,
}

impl Service {
    /// Returns the time in outages from `from` on, and the whole time. `grace` replaces the usual one.
    pub fn downtime(&self, from: Nanos, grace: Option<Nanos>) -> (Nanos, Nanos) {
        let mut down = Nanos::ZERO;
        for outage in self.outages(grace.unwrap_or(self.grace)) {
            down += self.measured_part(&outage, from.max(self.start));
        }
        (down, self.end.saturating_sub(from.max(self.known_from)))
    }

    /// Returns the length and the start of the longest gap from `from` on, whether or not it is an outage.
    pub fn longest_gap(&self, from: Nanos) -> (Nanos, Nanos) {
        let mut longest = (Nanos::ZERO, Nanos::ZERO);
        self.for_each_gap(from.min(self.start), &mut |gap| {
            let mut length = self.measured_part(&gap, from);
            if let Some(waited) = gap.waited.filter(|waited| *waited <= self.grace) {
                length = length.min(waited);
            }
            if length > longest.0 {
                longest = (length, gap.from.max(from));
            }
        });
        longest
    }

    /// Cuts the time into windows. Returns how many of them have a served operation, and how many lie in an outage.
    pub fn windows(&self, length: Nanos, from: Nanos) -> (u64, u64) {
        let length = length.0.max(1);
        let mut served: Vec<u64> = self.served(from).map(|call| call.ended.0 / length).collect();
        served.dedup();

        let mut silent = 0;
        for outage in self.outages(self.grace.min(Nanos(length))) {
            let first = outage.from.max(from).max(self.start).0.div_ceil(length);
            let after_last = outage.until.map_or(self.end, |until| until.min(self.end)).0 / length;
            silent += after_last.saturating_sub(first);
            // Reads may be served during an outage of the writes.
            served.retain(|window| !(first..after_last).contains(window));
        }
        (served.len() as u64, silent)
    }

    /// Returns the number of served operations from `from` on, and the time in which they were served.
    pub fn throughput(&self, from: Nanos) -> (u64, Nanos) {
        // A workload that ends with the start-up has no other time to measure.
        let from = if self.start < self.end { from.max(self.start) } else { from };
        (self.served(from).count() as u64, self.end.saturating_sub(from))
    }

    fn served(&self, from: Nanos) -> impl Iterator<Item = &Call> {
        self.calls
            .iter()
            .filter(move |call| call.answer == Answer::Served && from < call.ended && call.ended <= self.end)
    }

    /// Returns the length of a gap between `from` and the end of the measurement.
    fn measured_part(&self, gap: &Gap, from: Nanos) -> Nanos {
        gap.until.map_or(self.end, |until| until.min(self.end)).saturating_sub(gap.from.max(from))
    }

    /// Returns the outages in their order. They do not overlap.
    fn outages(&self, grace: Nanos) -> Vec<Gap> {
        let mut found = Vec::new();
        self.for_each_gap(self.start, &mut |gap| {
            if gap.waited.is_none_or(|waited| waited > grace) {
                found.push(gap);
            }
        });
        found.compact_sort_by_key(|gap| gap.from);

        let mut joined: Vec<Gap> = Vec::new();
        for gap in found {
            match joined.last_mut().filter(|last| last.until.is_none_or(|until| gap.from < until)) {
                Some(last) => last.until = last.until.zip(gap.until).map(|(one, other)| one.max(other)),
                None => joined.push(gap),
            }
        }
        joined
    }

    /// Visits the gaps among all operations, and then those among the operations that need more than one node.
    /// Operations that ended before `start` are left out, so that a failure during the start-up opens no gap.
    fn for_each_gap(&self, start: Nanos, visit: &mut dyn FnMut(Gap)) {
        let calls = &self.calls[self.calls.partition_point(|call| call.ended < start)..];
        gaps(calls, self.last_step, visit);
        if calls.iter().any(|call| !call.is_progress) {
            let progress: Vec<Call> = calls.iter().copied().filter(|call| call.is_progress).collect();
            gaps(&progress, self.last_step, visit);
        }
    }
}

/// Visits the gaps between served operations, from the last to the first.
fn gaps(calls: &[Call], last_step: Nanos, visit: &mut dyn FnMut(Gap)) {
    // The earliest start among the operations that end with the current gap or later.
    let mut earliest: Option<Nanos> = None;
    let mut until = None;
    let mut rest = calls;
    loop {
        let previous = rest.iter().rposition(|call| call.answer == Answer::Served);
        let since = previous.map_or(Nanos::ZERO, |place| rest[place].ended);
        let unserved = &rest[previous.map_or(0, |place| place + 1)..];

        let end = until.unwrap_or(last_step);
        let mut waited = earliest.map_or(Nanos::ZERO, |begun| end.saturating_sub(begun.max(since)));
        let mut has_failure = false;
        for call in unserved {
            waited += call.ended.saturating_sub(call.begun.max(since));
            // An operation that was still open has not failed for sure. Its wait counts as any other.
            has_failure |= call.answer == Answer::Failed && call.begun >= since && call.ended < last_step;
            earliest = Some(earliest.map_or(call.begun, |begun| begun.min(call.begun)));
        }

        if let Some(from) = earliest.map(|begun| begun.max(since)).filter(|from| *from < end) {
            visit(Gap { from, until, waited: (!has_failure).then_some(waited.min(end - from)) });
        }

        let Some(place) = previous else { return };
        let served = &rest[place];
        earliest = Some(earliest.map_or(served.begun, |begun| begun.min(served.begun)));
        until = Some(served.ended);
        rest = &rest[..place];
    }
}

#[cfg(test)]
mod tests;

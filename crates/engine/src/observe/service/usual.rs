//! The usual latency of a run, and the waits that are too long compared with it.

use super::{Answer, Call, Service};
use splitbrain_core::node::Nanos;

/// What has happened to a cluster.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Conditions {
    /// The time at which the start-up ends at the latest.
    pub start_max: Nanos,
    /// The time until which nothing has disturbed the cluster.
    pub healthy_until: Nanos,
    /// Whether anything was stopped, cut or lost. Otherwise the cluster was at most slowed down.
    pub is_broken: bool,
}

/// Returns the latency of the healthy cluster after its start-up. If it was never healthy, returns that of the fastest
/// operation. A median of later operations would not do: an outage that delays most of them would excuse itself.
pub(crate) fn usual_latency(calls: &[Call], start: Nanos, healthy_until: Nanos) -> Option<Nanos> {
    let healthy = calls.iter().take_while(|call| call.ended <= healthy_until).filter(|call| call.begun >= start);
    median(served(healthy)).or_else(|| served(calls.iter()).min())
}

/// Returns the longest wait that is not unusual.
pub(crate) fn unusual_after(usual: Nanos, timeout: Nanos) -> Nanos {
    const LEAST: Nanos = Nanos::from_millis(100);
    LEAST.min(timeout).max(Nanos(usual.0.saturating_mul(3)))
}

/// Returns the longest wait that is not an outage.
pub(crate) fn grace(usual: Nanos, timeout: Nanos, is_broken: bool) -> Nanos {
    // A cluster in which everything works is slow and not down, until its clients time out. Batch jobs take longer than
    // that by nature.
    if is_broken { unusual_after(usual, timeout) } else { timeout.max(Nanos(usual.0.saturating_mul(5))) }
}

impl Service {
    /// Returns the median latency just before or just after a period, whichever is longer.
    pub(super) fn latency_around(&self, from: Nanos, until: Nanos) -> Nanos {
        const NEIGHBOURS: usize = 9;
        // Look only so far, because a long stretch of failures would make this quadratic.
        const REACH: usize = 1000;

        let before = self.calls[..self.calls.partition_point(|call| call.ended <= from)].iter().rev().take(REACH);
        let after = self.calls[self.calls.partition_point(|call| call.ended < until)..].iter().take(REACH);
        let before = before.filter(|call| call.begun >= self.start);
        let after = after.filter(|call| call.begun >= until);
        median(served(before).take(NEIGHBOURS)).max(median(served(after).take(NEIGHBOURS))).unwrap_or_default()
    }
}

/// Returns the latencies of the served operations that need more than one node.
fn served<'c>(calls: impl Iterator<Item = &'c Call>) -> impl Iterator<Item = Nanos> {
    calls.filter(|call| call.answer == Answer::Served && call.is_progress).map(|call| call.ended - call.begun)
}

fn median(latencies: impl Iterator<Item = Nanos>) -> Option<Nanos> {
    let mut latencies: Vec<Nanos> = latencies.collect();
    let middle = latencies.len().checked_sub(1)? / 2;
    Some(*latencies.select_nth_unstable(middle).1)
}

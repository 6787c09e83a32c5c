//! The latencies that steady demand would meet.
//!
//! A client that waits begins no new operation. An outage of seconds would therefore appear as one slow operation per
//! client among thousands of quick ones (*coordinated omission*: Tene 2013, How NOT to Measure Latency). As in
//! HdrHistogram, a slow operation also stands for those that its client would have begun meanwhile.

use super::{Answer, Call, Gap, Service};
use splitbrain_core::node::Nanos;

/// A time, which is only a lower bound if the run ended before what it measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Measurement {
    /// The time.
    pub time: Nanos,
    /// Whether the true time is longer.
    pub is_lower_bound: bool,
}

/// Operations of one client that began at equal distances and waited for the same moment.
#[derive(Clone, Copy, Debug)]
struct Waits {
    /// The latency of the first one.
    longest: u64,
    /// How much shorter each further one is.
    step: u64,
    /// The latency below which none falls, because the service was not faster at that time.
    shortest: u64,
    count: u64,
    is_unanswered: bool,
}

impl Waits {
    /// Returns how many take longer than `latency`, which is at least the shortest.
    fn longer_than(&self, latency: u64) -> u64 {
        self.longest.saturating_sub(latency).div_ceil(self.step).min(self.count)
    }

    fn count_at_most(&self, latency: u64) -> u128 {
        if latency < self.shortest { 0 } else { (self.count - self.longer_than(latency)).into() }
    }

    fn sum(&self) -> u128 {
        let [longest, step, shortest, count, falling] =
            [self.longest, self.step, self.shortest, self.count, self.longer_than(self.shortest)].map(u128::from);
        falling * longest - falling * falling.saturating_sub(1) / 2 * step + (count - falling) * shortest
    }
}

/// The latencies of a run.
#[derive(Clone, Debug)]
pub struct Latencies(Vec<Waits>);

impl Service {
    /// Returns the latencies of the operations that began after the start-up, and at `from` or later. If the whole
    /// workload began during the start-up, it counts nevertheless.
    pub fn latencies(&self, from: Nanos) -> Latencies {
        let outages = self.outages(self.grace);
        let since = |from: Nanos| -> Vec<Waits> {
            self.calls.iter().filter_map(|call| self.waits(call, from, &outages)).collect()
        };
        let is_over_at_start = self.demand_until <= self.start;
        Latencies(since(if is_over_at_start { from } else { from.max(self.start) }))
    }

    fn waits(&self, call: &Call, from: Nanos, outages: &[Gap]) -> Option<Waits> {
        if call.begun > self.demand_until || call.begun >= self.end {
            return None;
        }

        // Giving up does not shorten an outage. The operation could not have been served before its end.
        let stopped = call.ended.min(self.end);
        let later = outages.partition_point(|outage| outage.until.is_some_and(|until| until < stopped));
        let outage = outages.get(later).filter(|outage| call.answer != Answer::Served && outage.from < stopped);

        // If the outage outlasts the measurement, the rest of the wait would only show how soon the run ends.
        let is_unanswered = outage.is_some_and(|outage| outage.until.is_none_or(|until| until > self.end));
        let answered = match outage {
            Some(_) if is_unanswered => self.end,
            Some(Gap { until: Some(until), .. }) => call.ended.max(*until),
            Some(_) | None => call.ended,
        };

        // The client would have begun further operations until its next real one, or until the end of the workload.
        let step = self.cycle.map_or(1, |cycle| cycle.0.max(1));
        let is_slow = self.cycle.is_some() && call.ended - call.begun > self.slow;
        let room = (call.ended - call.begun).0.saturating_sub(step).min((self.demand_until - call.begun).0);
        let omitted = if is_slow { room / step } else { 0 };

        let too_early = from.saturating_sub(call.begun).0.div_ceil(step);
        let count = (omitted + 1).checked_sub(too_early).filter(|count| *count > 0)?;
        let latency = (answered - call.begun).0;
        let shortest = if omitted > 0 { self.latency_around(call.begun, call.ended).0.min(latency) } else { 0 };
        let longest = shortest.max(latency.saturating_sub(too_early * step));
        Some(Waits { longest, step, shortest, count, is_unanswered })
    }
}

impl Latencies {
    /// Returns a percentile by the nearest-rank method; `None` without operations.
    pub fn percentile(&self, percent: u64) -> Option<Measurement> {
        let rank = (self.count() * u128::from(percent)).div_ceil(100).max(1);
        let (mut low, mut high) = (0, self.0.iter().map(|waits| waits.longest).max()?);
        while low < high {
            let middle = low + (high - low) / 2;
            if self.0.iter().map(|waits| waits.count_at_most(middle)).sum::<u128>() >= rank {
                high = middle;
            } else {
                low = middle + 1;
            }
        }

        let answered = self.0.iter().filter(|waits| !waits.is_unanswered);
        let certain: u128 = answered.map(|waits| waits.count_at_most(low)).sum();
        Some(Measurement { time: Nanos(low), is_lower_bound: certain < rank })
    }

    /// Returns the mean; `None` without operations.
    pub fn mean(&self) -> Option<Measurement> {
        let mean = self.0.iter().map(Waits::sum).sum::<u128>().checked_div(self.count())?;
        Some(Measurement { time: Nanos(mean as u64), is_lower_bound: self.0.iter().any(|waits| waits.is_unanswered) })
    }

    fn count(&self) -> u128 {
        self.0.iter().map(|waits| u128::from(waits.count)).sum()
    }
}

//! A percentile of the latency over all requests of all runs.
//!
//! The median of each run's percentile would hide the runs in which the leader was hit, and their mean would let one
//! lost message in one run decide.

use crate::estimate::Estimate;
use crate::interval::of_ratio;
use splitbrain_engine::observe::requests::Latencies;

/// Returns the percentile in nanoseconds, and whether it lies beyond the deadline; `None` without requests.
pub(crate) fn percentile(runs: &[Latencies], percent: u64) -> Option<(Estimate, bool)> {
    let all = Latencies::pooled(runs);
    let found = all.percentile(percent)?;
    let value = found.time.0 as f64;

    let samples = runs.iter().filter(|run| run.count() > 0).count();
    let known = if found.is_lower_bound { None } else { interval(runs, &all, found.time.0, percent) };
    let estimate = Estimate { value, interval: known.unwrap_or((value, value)), samples, sure: known.is_some() };
    Some((estimate, found.is_lower_bound))
}

/// Returns the latencies of which the runs cannot tell whether the wanted share of all requests is that fast. The
/// interval of that share counts runs, because the requests of a run are not independent.
fn interval(runs: &[Latencies], all: &Latencies, value: u64, percent: u64) -> Option<(f64, f64)> {
    let share_within = |time: u64| {
        let share =
            |run: &Latencies| (run.sorted.partition_point(|latency| *latency <= time) as f64, run.count() as f64);
        of_ratio(&Vec::from_iter(runs.iter().filter(|run| run.count() > 0).map(share)), 1.0)
    };
    // Further runs can always have a higher maximum.
    share_within(value).filter(|_| percent < 100)?;

    let wanted = percent as f64 / 100.0;
    let rank = all.sorted.partition_point(|latency| *latency < value);
    let (below, above) = all.sorted.split_at(rank);
    let too_low = below.partition_point(|time| share_within(*time).is_some_and(|(_, most)| most < wanted));
    let undecided = above.partition_point(|time| share_within(*time).is_some_and(|(least, _)| least < wanted));

    let at = |index: usize| all.at_rank(index as u64 + 1).map(|found| found.time.0 as f64);
    at(too_low).zip(at(rank + undecided))
}

//! A percentile of the latency over all requests of all runs.
//!
//! The median of each run's percentile would hide the runs in which the leader was hit, and their mean would let one
//! lost message in one run decide.

use crate::estimate::{Estimate, estimate};
use crate::file::Statistic;
use splitbrain_core::spec::measure::Sample;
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

/// Turns the interval of the share of the requests up to `value` into one of the latency (Woodruff 1952). That interval
/// counts runs, because the requests of a run are not independent.
fn interval(runs: &[Latencies], all: &Latencies, value: u64, percent: u64) -> Option<(f64, f64)> {
    let share = |run: &Latencies| match run.count() {
        0 => Sample::Nothing,
        count => Sample::Share(run.sorted.partition_point(|latency| *latency <= value) as u64, count),
    };
    let shares: Vec<Sample> = runs.iter().map(share).collect();
    let below = estimate(&shares, Statistic::Mean).filter(|below| below.sure && percent < 100)?;

    // If fewer requests lie below the value than it seems, the percentile is higher.
    let (least, most) = below.interval;
    let wanted = percent as f64 / 100.0;
    let at = |share: f64| all.at_rank((share.clamp(0.0, 1.0) * all.count() as f64).ceil() as u64);
    let (low, high) = (at(wanted - (most - below.value))?, at(wanted + (below.value - least))?);
    Some((low.time.0.min(value) as f64, high.time.0.max(value) as f64))
}

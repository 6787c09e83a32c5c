//! Computes a value with confidence intervals from the samples of a point.

use crate::file::Statistic;
use splitbrain_core::node::{Purpose, Stream};
use splitbrain_core::spec::measure::Sample;

/// The value that represents the samples of a point. The intervals show where it would lie with more seeds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    /// The value.
    pub value: f64,
    /// The ends of the 99.9 % confidence interval. At 95 %, a chart of 20 points would often contradict a true law.
    pub interval: (f64, f64),
    /// The number of samples.
    pub samples: usize,
    /// Whether the intervals are meaningful. If all samples are equal and have no largest possible value, they do not
    /// show how much others would differ. The intervals then have a width of 0.
    pub sure: bool,
}

/// The number of standard deviations on each side of the mean that contain 95 % and 99.9 % of a normal distribution.
const SPREADS: [f64; 2] = [1.959_963_984_540_054, 3.290_526_731_491_925];
/// The number of times that the samples are drawn again for an interval.
const RESAMPLES: usize = 2000;

/// Returns the value for these samples; `None` if no run had anything to measure.
///
/// Shares of runs have Wilson's interval (Wilson 1927), which is also correct near 0 and 1. All other samples have a
/// percentile bootstrap interval (Efron 1979). It draws whole runs again, because the operations of one run depend on
/// each other, while runs are independent. If all samples are equal, drawing them again shows no spread. This does not
/// prove that there is none; see `of_equals`.
pub fn estimate(samples: &[Sample], statistic: Statistic) -> Option<Estimate> {
    let found: Vec<Sample> = samples.iter().copied().filter(|sample| *sample != Sample::Nothing).collect();
    let value = of_all(found.iter().copied(), statistic)?;
    let count = found.len();
    let known = if found.iter().all(|sample| matches!(sample, Sample::Outcome(_))) {
        Some(wilson(value, count as f64, SPREADS[1]))
    } else if are_equal(&found) {
        of_equals(found[0], value, count, statistic)
    } else {
        let again = drawn_again(&found, statistic);
        // The first and the last of 2,000 results enclose 99.9 %.
        Some((again[0], again[RESAMPLES - 1]))
    };
    let interval = known.unwrap_or((value, value));
    Some(Estimate { value, interval, samples: count, sure: known.is_some() })
}

/// Returns whether all samples have the same value.
pub fn are_equal(samples: &[Sample]) -> bool {
    let parts = |sample: &Sample| match sample {
        Sample::Outcome(so) => (u128::from(*so), 1),
        Sample::Share(of, all) | Sample::Ratio(of, all) => (u128::from(*of), u128::from(*all)),
        Sample::Amount(amount) => (u128::from(*amount), 1),
        Sample::Nothing => (0, 0),
    };
    samples.windows(2).all(|pair| {
        let ((of, all), (other_of, other_all)) = (parts(&pair[0]), parts(&pair[1]));
        // Samples are far below 2^64, so the products fit.
        of * other_all == other_of * all
    })
}

/// Returns the largest share of runs that may differ if none of `count` runs did. This is the upper end of Wilson's 95
/// % interval for 0 of `count`.
pub fn may_differ(count: usize) -> f64 {
    wilson(0.0, count as f64, SPREADS[0]).1
}

/// Returns whether no outcome of `count` runs can contradict a share at the 99.9 % level: neither 0 of them nor all.
pub fn cannot_disagree(share: f64, count: usize) -> bool {
    let most = wilson(0.0, count as f64, SPREADS[1]).1;
    (1.0 - most..=most).contains(&share)
}

/// Returns the intervals for equal samples, if they are known. At most a share u of all runs differs.
/// A mean of shares, which lie between 0 and 1, is then between v - u·v and v + u·(1 - v). A median does not change
/// while u is below one half.
fn of_equals(sample: Sample, value: f64, count: usize, statistic: Statistic) -> Option<(f64, f64)> {
    let most = wilson(0.0, count as f64, SPREADS[1]).1;
    match (sample, statistic) {
        (Sample::Share(..), _) => Some((value - most * value, value + most * (1.0 - value))),
        (Sample::Amount(_), Statistic::Median) if most < 0.5 => Some((value, value)),
        (Sample::Outcome(_) | Sample::Ratio(..) | Sample::Amount(_) | Sample::Nothing, _) => None,
    }
}

/// Returns the value for some samples.
fn of_all(samples: impl Iterator<Item = Sample>, statistic: Statistic) -> Option<f64> {
    let (mut part, mut whole) = (0u128, 0u128);
    let mut amounts = Vec::new();
    for sample in samples {
        match sample {
            Sample::Outcome(so) => {
                part += u128::from(so);
                whole += 1;
            }
            Sample::Share(of, all) | Sample::Ratio(of, all) => {
                part += u128::from(of);
                whole += u128::from(all);
            }
            Sample::Amount(amount) => amounts.push(amount),
            Sample::Nothing => {}
        }
    }
    if whole > 0 {
        return Some(part as f64 / whole as f64);
    }
    match statistic {
        Statistic::Median => {
            amounts.sort_unstable();
            quantile(&amounts, 50).map(|middle| middle as f64)
        }
        Statistic::Mean if amounts.is_empty() => None,
        Statistic::Mean => {
            let sum: u128 = amounts.iter().map(|amount| u128::from(*amount)).sum();
            Some(sum as f64 / amounts.len() as f64)
        }
    }
}

/// Returns a percentile of sorted amounts by the nearest-rank method; `None` if there are no amounts.
pub fn quantile(sorted: &[u64], percent: u64) -> Option<u64> {
    let rank = (sorted.len() as u64 * percent).div_ceil(100).max(1);
    sorted.get(rank as usize - 1).copied()
}

/// Returns the ends of Wilson's interval for a share of `count` samples. `spread` is half its width in standard
/// deviations.
fn wilson(share: f64, count: f64, spread: f64) -> (f64, f64) {
    let square = spread * spread;
    let middle = share + square / (2.0 * count);
    let reach = spread * (share * (1.0 - share) / count + square / (4.0 * count * count)).sqrt();
    let whole = 1.0 + square / count;
    // For a share of 0 or 1, the formulas give exactly 0 or 1 except for rounding errors.
    let low = if share == 0.0 { 0.0 } else { (middle - reach) / whole };
    let high = if share == 1.0 { 1.0 } else { (middle + reach) / whole };
    (low, high)
}

/// Returns the values that result from drawing the samples again many times, in ascending order.
fn drawn_again(samples: &[Sample], statistic: Statistic) -> Vec<f64> {
    let mut stream = Stream::new(0, Purpose::Resample, samples.len() as u64);
    let count = samples.len() as u64;
    let mut numbers: Vec<f64> = (0..RESAMPLES)
        .filter_map(|_| of_all((0..count).map(|_| samples[stream.below(count) as usize]), statistic))
        .collect();
    numbers.sort_unstable_by(f64::total_cmp);
    numbers
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wilsons_interval_is_as_published() {
        // Newcombe 1998, table I: 81 of 263, 15 of 148, 0 of 20, 1 of 29.
        for (of, all, low, high) in [
            (81.0, 263.0, 0.2553, 0.3662),
            (15.0, 148.0, 0.0624, 0.1605),
            (0.0, 20.0, 0.0, 0.1611),
            (1.0, 29.0, 0.0061, 0.1718),
        ] {
            let (found_low, found_high) = wilson(of / all, all, SPREADS[0]);
            assert!(
                (found_low - low).abs() < 5e-5 && (found_high - high).abs() < 5e-5,
                "{of}: {found_low} {found_high}"
            );
        }
    }

    #[test]
    fn a_share_of_runs_counts_runs() {
        let samples: Vec<Sample> = (0..20).map(|k| Sample::Outcome(k < 5)).collect();
        let found = estimate(&samples, Statistic::Median).unwrap();
        assert_eq!((found.value, found.samples), (0.25, 20));
        assert!((found.interval.0 - 0.0666).abs() < 1e-3 && (found.interval.1 - 0.609).abs() < 1e-3, "{found:?}");
    }

    #[test]
    fn intervals_hold_what_they_are_about() {
        let samples: Vec<Sample> = (1..=100).map(Sample::Amount).collect();
        let mean = estimate(&samples, Statistic::Mean).unwrap();
        assert_eq!(mean.value, 50.5);
        // The standard error of the mean is 2.9.
        assert!((38.0..43.0).contains(&mean.interval.0) && (58.0..63.0).contains(&mean.interval.1), "{mean:?}");
        let median = estimate(&samples, Statistic::Median).unwrap();
        assert_eq!(median.value, 50.0);
        assert!(estimate(&[Sample::Nothing], Statistic::Mean).is_none());
        assert!(estimate(&[], Statistic::Median).is_none());
    }

    #[test]
    fn operations_of_one_run_are_no_independent_samples() {
        // Ten runs, five of which completed everything, are as uncertain as ten coin tosses, not as a thousand.
        let samples: Vec<Sample> = (0..10).map(|run| Sample::Share(100 * (run % 2), 100)).collect();
        let found = estimate(&samples, Statistic::Median).unwrap();
        assert_eq!(found.value, 0.5);
        assert!(found.interval.1 - found.interval.0 > 0.4, "{found:?}");
    }

    /// With one operation per run, the ratio of messages to operations exceeds 1. Wilson's formula would then take the
    /// square root of a negative number.
    #[test]
    fn a_ratio_above_one_is_no_share_of_runs() {
        let samples: Vec<Sample> = (0..20).map(|k| Sample::Ratio(6 + k % 3, 1)).collect();
        let found = estimate(&samples, Statistic::Median).unwrap();
        assert!(found.interval.0 > 6.0 && found.interval.1 < 8.0 && found.sure, "{found:?}");
    }

    #[test]
    fn equal_samples_are_no_proof_that_others_are_equal() {
        let of = |samples: Vec<Sample>, statistic| estimate(&samples, statistic).unwrap();
        let none = of(vec![Sample::Share(0, 7); 30], Statistic::Median);
        assert!(none.interval.0 == 0.0 && (none.interval.1 - 0.2652).abs() < 1e-4, "{none:?}");
        let all = of(vec![Sample::Share(7, 7); 30], Statistic::Median);
        assert!((1.0 - all.interval.0 - none.interval.1).abs() < 1e-12 && all.interval.1 == 1.0, "{all:?}");
        // Equal values, written differently.
        assert!(of(vec![Sample::Share(1, 2), Sample::Share(2, 4)], Statistic::Mean).interval.1 > 0.8);
        let amounts = |count, statistic| of(vec![Sample::Amount(5); count], statistic).sure;
        assert!(amounts(11, Statistic::Median) && !amounts(10, Statistic::Median) && !amounts(500, Statistic::Mean));
        assert!(!of(vec![Sample::Ratio(9, 1); 60], Statistic::Median).sure);
    }

    #[test]
    fn few_runs_cannot_disagree_with_one_half() {
        assert!(cannot_disagree(0.5, 10) && !cannot_disagree(0.5, 11) && !cannot_disagree(0.01, 10));
        assert!((may_differ(500) - 0.0076).abs() < 1e-4);
    }
}

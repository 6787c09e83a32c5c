//! Computes a value with confidence intervals from the samples of a point.

use crate::file::Statistic;
use crate::interval::{RUNS_FOR_A_MEAN, of_ratio, of_share, outside_the_median};
use splitbrain_core::spec::measure::Sample;
use splitbrain_core::values::percentile;

/// The value that represents the samples of a point. The interval shows where it would lie with more seeds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    /// The value.
    pub value: f64,
    /// The ends of the 99.9 % confidence interval.
    pub interval: (f64, f64),
    /// The number of samples.
    pub samples: usize,
    /// Whether there is an interval. Otherwise both its ends are the value: there are too few samples, or they are all
    /// equal and do not show how much others would differ, or runs that did not finish leave the upper end open.
    pub sure: bool,
}

/// Returns the value for these samples; `None` if no run had anything to measure.
///
/// Shares and ratios are those of the sums over all runs. `statistic` applies only to amounts.
pub fn estimate(samples: &[Sample], statistic: Statistic) -> Option<Estimate> {
    let found: Vec<Sample> = samples.iter().copied().filter(|sample| *sample != Sample::Nothing).collect();
    let value = combined(&found, statistic)?;
    let known = interval(&found, statistic, value);
    Some(Estimate { value, interval: known.unwrap_or((value, value)), samples: found.len(), sure: known.is_some() })
}

/// Returns whether the value of these samples is only a lower bound, because it depends on runs that did not finish.
pub fn is_lower_bound(samples: &[Sample], statistic: Statistic) -> bool {
    let endless =
        |sample: &Sample| if matches!(sample, Sample::AtLeast(_)) { Sample::Amount(u64::MAX) } else { *sample };
    combined(samples, statistic) != combined(&samples.iter().map(endless).collect::<Vec<_>>(), statistic)
}

/// Returns a sample as a numerator and a denominator.
fn parts(sample: Sample) -> (u64, u64) {
    match sample {
        Sample::Outcome(so) => (so.into(), 1),
        Sample::Share(of, all) | Sample::Ratio(of, all) => (of, all),
        Sample::Amount(amount) | Sample::AtLeast(amount) => (amount, 1),
        Sample::Nothing => (0, 0),
    }
}

/// Returns the value of a single run.
pub fn value_of(sample: Sample) -> Option<f64> {
    let (part, whole) = parts(sample);
    (whole > 0).then(|| part as f64 / whole as f64)
}

pub(crate) fn is_amount(sample: &Sample) -> bool {
    matches!(sample, Sample::Amount(_) | Sample::AtLeast(_))
}

/// Returns whether all runs that measured something have the same value.
pub fn are_equal(samples: &[Sample]) -> bool {
    let mut found = samples.iter().filter(|sample| **sample != Sample::Nothing).map(|sample| parts(*sample));
    let Some((part, whole)) = found.next() else { return true };
    found.all(|(other, all)| u128::from(part) * u128::from(all) == u128::from(other) * u128::from(whole))
}

/// Returns the largest share of runs that may differ if none of `count` runs did. This is the upper end of Wilson's
/// 95 % interval for 0 of `count` (Wilson 1927).
pub fn may_differ(count: usize) -> f64 {
    const SPREAD: f64 = 1.959_963_984_540_054;
    SPREAD * SPREAD / (count as f64 + SPREAD * SPREAD)
}

/// Returns whether no outcome of `count` runs can contradict a share: neither 0 of them nor all.
pub fn cannot_disagree(share: f64, count: usize) -> bool {
    let most = of_share(0, count).1;
    (1.0 - most..=most).contains(&share)
}

fn combined(samples: &[Sample], statistic: Statistic) -> Option<f64> {
    let mut amounts: Vec<u64> =
        samples.iter().filter(|sample| is_amount(sample)).map(|sample| parts(*sample).0).collect();
    amounts.sort_unstable();
    match statistic {
        Statistic::Median if !amounts.is_empty() => percentile::of(&amounts, 50).map(|middle| middle as f64),
        Statistic::Max if !amounts.is_empty() => amounts.last().map(|most| *most as f64),
        Statistic::Median | Statistic::Max | Statistic::Mean => {
            let add =
                |(part, whole): (u128, u128), (of, all): (u64, u64)| (part + u128::from(of), whole + u128::from(all));
            let (part, whole) = samples.iter().map(|sample| parts(*sample)).fold((0, 0), add);
            (whole > 0).then(|| part as f64 / whole as f64)
        }
    }
}

fn interval(samples: &[Sample], statistic: Statistic, value: f64) -> Option<(f64, f64)> {
    let count = samples.len();
    let runs = || {
        samples.iter().map(|sample| parts(*sample)).map(|(part, whole)| (part as f64, whole as f64)).collect::<Vec<_>>()
    };
    match (samples[0], statistic) {
        (Sample::Outcome(_), _) => {
            Some(of_share(samples.iter().filter(|sample| **sample == Sample::Outcome(true)).count(), count))
        }
        // At most a share u of all runs differs, and the value of each lies between 0 and 1.
        (Sample::Share(..), _) if count >= RUNS_FOR_A_MEAN && are_equal(samples) => {
            let most = of_share(0, count).1;
            Some((value - most * value, value + most * (1.0 - value)))
        }
        (Sample::Share(..), _) => of_ratio(&runs(), 1.0),
        (Sample::Amount(_) | Sample::AtLeast(_), Statistic::Median) => of_median(samples),
        (Sample::Amount(_) | Sample::AtLeast(_), Statistic::Max) | (Sample::Nothing, _) => None,
        _ if are_equal(samples) || is_lower_bound(samples, statistic) => None,
        (Sample::Ratio(..) | Sample::Amount(_) | Sample::AtLeast(_), _) => of_ratio(&runs(), f64::INFINITY),
    }
}

fn of_median(samples: &[Sample]) -> Option<(f64, f64)> {
    let outside = outside_the_median(samples.len())?;
    let mut all: Vec<u64> = samples.iter().map(|sample| parts(*sample).0).collect();
    all.sort_unstable();

    // A run that did not finish could lie anywhere above its bound.
    let finished = samples.iter().filter(|sample| matches!(sample, Sample::Amount(_)));
    let mut finished: Vec<u64> = finished.map(|sample| parts(*sample).0).collect();
    finished.sort_unstable();
    Some((all[outside] as f64, *finished.get(samples.len() - 1 - outside)? as f64))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(samples: &[Sample], statistic: Statistic) -> Estimate {
        estimate(samples, statistic).unwrap()
    }

    #[test]
    fn a_share_of_runs_counts_runs() {
        let samples: Vec<Sample> = (0..20).map(|k| Sample::Outcome(k < 5)).collect();
        let found = of(&samples, Statistic::Median);
        assert_eq!((found.value, found.samples), (0.25, 20));
        // The quantiles of the beta distributions B(5, 16) and B(6, 15).
        assert!((found.interval.0 - 0.0346).abs() < 1e-4 && (found.interval.1 - 0.6364).abs() < 1e-4, "{found:?}");
    }

    #[test]
    fn amounts_have_a_mean_a_median_and_a_maximum() {
        let samples: Vec<Sample> = (1..=100).map(Sample::Amount).collect();
        let [mean, median, most] = [Statistic::Mean, Statistic::Median, Statistic::Max].map(|one| of(&samples, one));
        assert_eq!((mean.value, median.value, most.value), (50.5, 50.0, 100.0));
        assert_eq!((median.interval, most.sure), ((34.0, 67.0), false));
        // The standard error of the mean is 2.9.
        assert!((38.0..43.0).contains(&mean.interval.0) && (58.0..65.0).contains(&mean.interval.1), "{mean:?}");
        assert!(estimate(&[Sample::Nothing], Statistic::Mean).is_none());
        assert!(estimate(&[], Statistic::Median).is_none());
    }

    #[test]
    fn operations_of_one_run_are_no_independent_samples() {
        // 30 runs, half of which completed everything, are as uncertain as 30 coin tosses, not as 3,000.
        let samples: Vec<Sample> = (0..30).map(|run| Sample::Share(100 * (run % 2), 100)).collect();
        let found = of(&samples, Statistic::Median);
        assert_eq!(found.value, 0.5);
        assert!(found.interval.1 - found.interval.0 > 0.4, "{found:?}");
    }

    #[test]
    fn a_ratio_above_one_is_no_share_of_runs() {
        let samples: Vec<Sample> = (0..30).map(|k| Sample::Ratio(6 + k % 3, 1)).collect();
        let found = of(&samples, Statistic::Median);
        assert!(found.interval.0 > 6.0 && found.interval.1 < 8.0 && found.sure, "{found:?}");
    }

    #[test]
    fn equal_samples_are_no_proof_that_others_are_equal() {
        let none = of(&[Sample::Share(0, 7); 30], Statistic::Median);
        assert!(none.interval.0 == 0.0 && (none.interval.1 - 0.2238).abs() < 1e-4, "{none:?}");
        let all = of(&[Sample::Share(7, 7); 30], Statistic::Median);
        assert!((1.0 - all.interval.0 - none.interval.1).abs() < 1e-12 && all.interval.1 == 1.0, "{all:?}");
        // Equal values, written differently.
        assert!(of(&[Sample::Share(1, 2), Sample::Share(2, 4)].repeat(15), Statistic::Mean).interval.1 > 0.6);
        let amounts = |count, statistic| of(&vec![Sample::Amount(5); count], statistic).sure;
        assert!(amounts(11, Statistic::Median) && !amounts(10, Statistic::Median) && !amounts(500, Statistic::Mean));
        assert!(!of(&[Sample::Ratio(9, 1); 60], Statistic::Median).sure);
    }

    #[test]
    fn runs_that_did_not_finish_are_not_left_out() {
        let with = |unfinished: u64| -> Vec<Sample> {
            (1..=40).map(|k| if k > 40 - unfinished { Sample::AtLeast(100) } else { Sample::Amount(k) }).collect()
        };
        assert!(!is_lower_bound(&with(0), Statistic::Mean) && is_lower_bound(&with(1), Statistic::Mean));
        assert!(!is_lower_bound(&with(20), Statistic::Median) && is_lower_bound(&with(21), Statistic::Median));
        assert_eq!(of(&with(21), Statistic::Median).value, 100.0);
        assert!(of(&with(5), Statistic::Median).sure && !of(&with(15), Statistic::Median).sure);
    }

    #[test]
    fn few_runs_cannot_disagree_with_one_half() {
        assert!(cannot_disagree(0.5, 10) && !cannot_disagree(0.5, 11) && !cannot_disagree(0.01, 10));
        assert!((may_differ(500) - 0.0076).abs() < 1e-4);
    }
}

//! Measures how often the 99.9 % intervals miss the true value, for distributions whose true value is known.

use splitbrain::node::Stream;
use splitbrain_core::node::Purpose;
use splitbrain_experiment::{Sample, Statistic, estimate};

const TRIALS: u32 = 20_000;
/// An interval with exactly 99.9 % coverage misses 20 times on average, and more than 35 times in one test of 1,000.
const MISSES_MAX: usize = 35;

type Draw = fn(&mut Stream) -> Sample;

fn uniform(stream: &mut Stream) -> f64 {
    (stream.below(1 << 40) as f64 + 0.5) / (1_u64 << 40) as f64
}

fn normal(stream: &mut Stream) -> f64 {
    (0..12).map(|_| uniform(stream)).sum::<f64>() - 6.0
}

/// Returns a time in units of 1 ms.
fn time(millis: f64) -> Sample {
    Sample::Amount((millis * 1e6) as u64)
}

#[expect(clippy::disallowed_methods, reason = "no run depends on these numbers")]
const TIMES: [(&str, Draw, f64, f64); 4] = [
    // The name, the distribution, its mean and its median.
    ("uniform", |stream| time(uniform(stream)), 0.5, 0.5),
    ("exponential", |stream| time(-uniform(stream).ln()), 1.0, std::f64::consts::LN_2),
    ("log-normal", |stream| time((0.8 * normal(stream)).exp()), 1.377_127_8, 1.0),
    (
        "a retry in a quarter of the runs",
        |stream| time(uniform(stream) + if stream.below(4) == 0 { 50.0 } else { 0.0 }),
        13.0,
        2.0 / 3.0,
    ),
];

fn misses(draw: Draw, runs: usize, statistic: Statistic, truth: f64) -> usize {
    let mut stream = Stream::new(7, Purpose::Resample, runs as u64);
    let is_missed = |_: &u32| {
        let samples: Vec<Sample> = (0..runs).map(|_| draw(&mut stream)).collect();
        let found = estimate(&samples, statistic).unwrap();
        assert!(found.sure, "{runs} runs have no interval");
        !(found.interval.0..=found.interval.1).contains(&truth)
    };
    (0..TRIALS).filter(is_missed).count()
}

#[test]
#[ignore = "core: `.ci/run core` runs it"]
fn intervals_of_times_have_their_coverage() {
    for (name, draw, mean, median) in TIMES {
        for runs in [30, 100] {
            let missed = misses(draw, runs, Statistic::Mean, mean * 1e6);
            assert!(missed <= MISSES_MAX, "the mean of {runs} runs, {name}: {missed} misses");
        }
        for runs in [11, 30] {
            let missed = misses(draw, runs, Statistic::Median, median * 1e6);
            assert!(missed <= MISSES_MAX, "the median of {runs} runs, {name}: {missed} misses");
        }
    }
}

#[test]
fn intervals_of_shares_have_their_coverage() {
    let shares: [(&str, Draw, f64); 3] = [
        (
            "an outage in a tenth of the runs",
            |stream| Sample::Share(if stream.below(10) == 0 { 20 } else { 100 }, 100),
            0.92,
        ),
        ("a random outage", |stream| Sample::Share(stream.below(101), 100), 0.5),
        // The runs with few operations are the bad ones.
        (
            "runs of different sizes",
            |stream| if stream.below(2) == 0 { Sample::Share(2, 10) } else { Sample::Share(88, 90) },
            0.9,
        ),
    ];
    for (name, draw, truth) in shares {
        let missed = misses(draw, 30, Statistic::Median, truth);
        assert!(missed <= MISSES_MAX, "{name}: {missed} misses");
    }
}

/// Adds up the probabilities of all outcomes instead of drawing them.
#[test]
fn intervals_of_probabilities_have_their_coverage() {
    for runs in [4, 30, 200] {
        let interval = |hits: usize| {
            let samples: Vec<Sample> = (0..runs).map(|run| Sample::Outcome(run < hits)).collect();
            estimate(&samples, Statistic::Median).unwrap().interval
        };
        let intervals: Vec<(f64, f64)> = (0..=runs).map(interval).collect();
        for chance in [0.0005, 0.002, 0.01, 0.1, 0.37, 0.5, 0.9] {
            let mut probability: f64 = (0..runs).map(|_| 1.0 - chance).product();
            let mut missed = 0.0;
            for (hits, (low, high)) in intervals.iter().enumerate() {
                missed += if (*low..=*high).contains(&chance) { 0.0 } else { probability };
                probability *= (runs - hits) as f64 / (hits + 1) as f64 * chance / (1.0 - chance);
            }
            assert!(missed <= 0.001, "{runs} runs with the probability {chance}: {missed}");
        }
    }
}

#[test]
fn too_few_runs_have_no_interval() {
    let is_sure =
        |runs, statistic| estimate(&(1..=runs).map(Sample::Amount).collect::<Vec<_>>(), statistic).unwrap().sure;
    assert!(!is_sure(10, Statistic::Median) && !is_sure(29, Statistic::Mean));
}

//! Converts latency distributions to tables of quantiles when a scenario is loaded. Only this step uses floats; the
//! tables contain integers.
//!
//! `libm` computes the same bits on every platform. The `ln` and `exp` of the standard library do not guarantee that.

use crate::file::delays::histogram::Histogram;
use crate::file::delays::percentiles::Percentiles;
use splitbrain_core::node::Nanos;
use splitbrain_engine::network::latency::{CELLS, Delay, Draw, Exponential, LogNormal, Normal, Pareto, Quantiles};
use std::collections::VecDeque;
use std::sync::{Arc, LazyLock, Mutex, PoisonError};

/// The highest quantile in a table. Rarer values, about one in a million, are cut off.
pub(crate) const LAST: f64 = 1.0 - 1.0 / (CELLS * CELLS) as f64;

/// Converts a delay of a scenario to a distribution that the engine can draw from. An invalid one takes no time.
pub fn resolve(delay: &Delay) -> Draw {
    // A hunt prepares a scenario for each seed, and shrinking one for each attempt. Most have the same few tables.
    const REMEMBERED: usize = 32;
    static LATEST: Mutex<VecDeque<(Delay, Draw)>> = Mutex::new(VecDeque::new());
    let latest = || LATEST.lock().unwrap_or_else(PoisonError::into_inner);

    if let Some((_, draw)) = latest().iter().find(|(other, _)| other == delay) {
        return draw.clone();
    }

    let draw = compute(delay);
    if let Draw::Table(_) = draw {
        let mut latest = latest();
        latest.truncate(REMEMBERED - 1);
        latest.push_front((delay.clone(), draw.clone()));
    }
    draw
}

fn compute(delay: &Delay) -> Draw {
    let invalid = Draw::Constant(Nanos::ZERO);
    match delay {
        Delay::Percentiles(given) => {
            Percentiles::of(given).map_or(invalid, |known| table(None, |_, z| known.quantile(z)))
        }
        Delay::Histogram(text) => Histogram::parse(text).map_or(invalid, |known| table(None, |p, _| known.quantile(p))),
        Delay::Constant(exactly) => Draw::Constant(*exactly),
        Delay::Uniform(span) => Draw::Uniform(*span),
        Delay::Normal(Normal { mean, deviation, max }) => table(*max, |_, z| nanos(*mean) + nanos(*deviation) * z),
        Delay::LogNormal(LogNormal { median, p99, max }) => {
            // In a normal distribution, 99 % of the values lie below `deviate(0.99)` deviations above the mean. The
            // logarithms of the latencies are normal, and their mean is ln(median).
            let sigma = libm::log(nanos(*p99) / nanos(*median)) / deviate(0.99);
            table(*max, |_, z| nanos(*median) * libm::exp(sigma * z))
        }
        Delay::Exponential(Exponential { min, mean, max }) => {
            let beyond = nanos(*mean) - nanos(*min);
            table(*max, |p, _| nanos(*min) - beyond * libm::log1p(-p))
        }
        Delay::Pareto(Pareto { min, p99, max }) => {
            // In a Pareto distribution, a share of (min / p99)^alpha takes longer than p99. This share is 1 %.
            let alpha = libm::log(100.0) / libm::log(nanos(*p99) / nanos(*min));
            table(*max, |p, _| nanos(*min) * libm::pow(1.0 - p, -1.0 / alpha))
        }
    }
}

fn nanos(time: Nanos) -> f64 {
    time.0 as f64
}

/// Builds a table from a quantile function. Its arguments are a probability and the normal deviate for it.
fn table(max: Option<Nanos>, quantile: impl Fn(f64, f64) -> f64) -> Draw {
    let longest = max.map_or(f64::MAX, nanos);
    let whole = |value: f64| {
        let value = libm::round(value.min(longest).max(0.0));
        // The cast saturates at the longest possible time.
        value as u64
    };
    let at = |place: &(f64, f64)| whole(quantile(place.0, place.1));
    let places = &*PLACES;
    Draw::Table(Arc::new(Quantiles::new(places.body.iter().map(at).collect(), places.tail.iter().map(at).collect())))
}

/// The probabilities for which tables have entries, with their normal deviates. These are slow to compute.
struct Places {
    body: Vec<(f64, f64)>,
    tail: Vec<(f64, f64)>,
}

static PLACES: LazyLock<Places> = LazyLock::new(|| {
    let cells = CELLS as f64;
    let first = 1.0 / (cells * cells);
    let with_deviate = |p: f64| {
        // Makes the lowest deviate as rare as the highest one.
        (p.min(LAST), deviate(p.clamp(first, LAST)))
    };
    let last_cell = 1.0 - 1.0 / cells;
    Places {
        body: (0..=CELLS).map(|k| with_deviate(k as f64 / cells)).collect(),
        tail: (0..=CELLS).map(|k| with_deviate(last_cell + k as f64 / (cells * cells))).collect(),
    }
});

/// Returns the normal deviate of `p`: a share `p` of a normal distribution lies below this many standard deviations.
/// Bisects the complementary error function, which is robust and precise enough.
pub(crate) fn deviate(p: f64) -> f64 {
    let below = |z: f64| 0.5 * libm::erfc(-z / std::f64::consts::SQRT_2);
    let (mut low, mut high) = (-10.0, 10.0);
    for _ in 0..60 {
        let middle = 0.5 * (low + high);
        if below(middle) < p {
            low = middle;
        } else {
            high = middle;
        }
    }
    0.5 * (low + high)
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::{Purpose, Stream};

    fn ms(count: u64) -> Nanos {
        Nanos::from_millis(count)
    }

    fn all() -> Vec<(&'static str, Delay, f64)> {
        vec![
            ("normal", Delay::Normal(Normal { mean: ms(50), deviation: ms(5), max: None }), 50e6),
            // The mean is the median times e^(sigma^2 / 2).
            (
                "log-normal",
                Delay::LogNormal(LogNormal { median: ms(10), p99: ms(40), max: None }),
                10e6 * libm::exp(0.5 * libm::pow(libm::log(4.0) / 2.326_347_874, 2.0)),
            ),
            ("exponential", Delay::Exponential(Exponential { min: ms(2), mean: ms(12), max: None }), 12e6),
            // The mean is alpha / (alpha - 1) times the minimum.
            ("pareto", Delay::Pareto(Pareto { min: ms(1), p99: ms(5), max: None }), {
                let alpha = libm::log(100.0) / libm::log(5.0);
                1e6 * alpha / (alpha - 1.0)
            }),
        ]
    }

    #[test]
    fn means_are_what_theory_says() {
        for (name, latency, mean) in all() {
            let draw = compute(&latency);
            let mut stream = Stream::new(1, Purpose::Link, 0);
            let count = 400_000;
            let sum: u64 = (0..count).map(|_| draw.draw(stream.next_word()).0).sum();
            let found = sum as f64 / f64::from(count);
            assert!((found / mean - 1.0).abs() < 0.01, "{name}: {found} instead of {mean}");
        }
    }

    #[test]
    fn quantiles_are_what_was_asked_for() {
        let share = |p: f64| (p * 18_446_744_073_709_551_616.0) as u64;
        let near = |found: Nanos, wanted: Nanos, what: &str| {
            let off = found.0.abs_diff(wanted.0) * 1000 / wanted.0;
            assert!(off <= 5, "{what}: {found} instead of {wanted}");
        };
        let of = |name: &str| compute(&all().into_iter().find(|(n, ..)| *n == name).unwrap().1);
        near(of("log-normal").draw(share(0.5)), ms(10), "the median");
        near(of("log-normal").draw(share(0.99)), ms(40), "99 %");
        near(of("pareto").draw(share(0.99)), ms(5), "99 %");
        near(of("exponential").draw(share(0.5)), Nanos(2_000_000 + 6_931_472), "the median");
        near(of("normal").draw(share(0.841_344_746)), ms(55), "one deviation above the mean");
        near(of("normal").draw(share(0.022_750_132)), ms(40), "two deviations below the mean");
    }

    #[test]
    fn no_draw_is_below_the_least_or_above_the_most() {
        for (name, latency, _) in all() {
            let draw = compute(&latency);
            let mut last = Nanos::ZERO;
            for step in 0..100_000u64 {
                let now = draw.draw(step * (u64::MAX / 100_000));
                assert!(now >= last, "{name} decreases");
                last = now;
            }
            assert!(draw.max() >= last);
        }
        let cut = compute(&Delay::Pareto(Pareto { min: ms(1), p99: ms(500), max: Some(ms(600)) }));
        assert_eq!((cut.draw(0), cut.draw(u64::MAX), cut.max()), (ms(1), ms(600), ms(600)));
        let constant = compute(&Delay::LogNormal(LogNormal { median: ms(3), p99: ms(3), max: None }));
        assert_eq!((constant.draw(0), constant.draw(u64::MAX)), (ms(3), ms(3)));
    }

    /// These values are fixed: every recorded run with such a latency depends on them, on every platform.
    #[test]
    fn tables_are_pinned() {
        let words = [0, 1 << 62, 3 << 62, u64::MAX - (1 << 50), u64::MAX];
        let found: Vec<Vec<u64>> =
            all().iter().map(|(_, latency, _)| words.map(|word| compute(latency).draw(word).0).to_vec()).collect();
        let pinned: [[u64; 5]; 4] = [
            [26184995, 46627551, 53372449, 69209652, 73815005],
            [585239, 6690240, 14947146, 98694642, 170870483],
            [2000000, 4876821, 15862944, 99040604, 140629436],
            [1000000, 1105769, 1623345, 29708214, 127089413],
        ];
        assert_eq!(found, pinned.map(|row| row.to_vec()));
    }
}

//! Message delays: the distributions of a scenario, and the integer tables computed from them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Nanos, Span, within};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The distribution of a delay: a formula, or what was measured.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Delay {
    /// The same delay for every message.
    Constant(Nanos),
    /// A uniform distribution over an interval.
    Uniform(Span),
    /// A normal distribution. Negative values become 0.
    Normal(Normal),
    /// A log-normal distribution, which has a long tail. Delays in real networks often look like this.
    LogNormal(LogNormal),
    /// An exponential distribution: the time until an event that is equally likely at every moment.
    Exponential(Exponential),
    /// A Pareto distribution (a power law), in which a few messages take very long.
    Pareto(Pareto),
    /// At least two measured percentiles, and perhaps `min` and `max`: `{ "p50": "2ms", "p99.9": "80ms" }`.
    Percentiles(BTreeMap<String, Nanos>),
    /// The lines of one histogram, as Prometheus prints them.
    Histogram(String),
}

/// A normal distribution.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Normal {
    /// The mean, before negative values are replaced by 0.
    pub mean: Nanos,
    /// The standard deviation.
    pub deviation: Nanos,
    /// The maximum. Default: the delay that about one message in a million would exceed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max: Option<Nanos>,
}

/// A log-normal distribution.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct LogNormal {
    /// The median: half of all messages take no longer.
    pub median: Nanos,
    /// The 99th percentile: 99 of 100 messages take no longer.
    pub p99: Nanos,
    /// The maximum. Default: the delay that about one message in a million would exceed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max: Option<Nanos>,
}

/// An exponential distribution.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Exponential {
    /// The minimum.
    #[serde(default)]
    pub min: Nanos,
    /// The mean, including `min`.
    pub mean: Nanos,
    /// The maximum. Default: the delay that about one message in a million would exceed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max: Option<Nanos>,
}

/// A Pareto distribution.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Pareto {
    /// The minimum.
    pub min: Nanos,
    /// The 99th percentile: 99 of 100 messages take no longer.
    pub p99: Nanos,
    /// The maximum. Default: the delay that about one message in a million would exceed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub max: Option<Nanos>,
}

impl Delay {
    /// Checks that the parameters of a formula describe a valid distribution.
    ///
    /// # Errors
    /// Returns the invalid key, and a sentence with the values allowed.
    pub fn check(&self) -> Result<(), (&'static str, String)> {
        let ends = |key, max: Option<Nanos>, min: Nanos, what: &str| match max {
            Some(max) if max < min => Err((key, format!("{max} is below {what}, {min}"))),
            Some(_) | None => Ok(()),
        };
        match self {
            Delay::Constant(_) | Delay::Uniform(_) | Delay::Percentiles(_) | Delay::Histogram(_) => Ok(()),
            Delay::Normal(normal) => ends("normal.max", normal.max, normal.mean, "the mean"),
            Delay::LogNormal(normal) if normal.median == Nanos::ZERO => {
                Err(("log-normal.median", "0s is not allowed: expected more than 0s".to_owned()))
            }
            Delay::LogNormal(normal) if normal.p99 < normal.median => {
                let (p99, median) = (normal.p99, normal.median);
                Err(("log-normal.p99", format!("{p99} is below the median, {median}")))
            }
            Delay::LogNormal(normal) => ends("log-normal.max", normal.max, normal.median, "the median"),
            Delay::Exponential(exponential) if exponential.mean < exponential.min => {
                let (mean, min) = (exponential.mean, exponential.min);
                Err(("exponential.mean", format!("{mean} is below the minimum, {min}")))
            }
            Delay::Exponential(exponential) => ends("exponential.max", exponential.max, exponential.min, "the minimum"),
            Delay::Pareto(pareto) if pareto.min == Nanos::ZERO => {
                Err(("pareto.min", "0s is not allowed: expected more than 0s".to_owned()))
            }
            Delay::Pareto(pareto) if pareto.p99 <= pareto.min => {
                Err(("pareto.p99", format!("{} is not above the minimum, {}", pareto.p99, pareto.min)))
            }
            Delay::Pareto(pareto) => ends("pareto.max", pareto.max, pareto.min, "the minimum"),
        }
    }
}

/// A distribution from which delays are drawn. Each draw takes one random word.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Draw {
    /// The same delay for every message.
    Constant(Nanos),
    /// A uniform distribution over an interval.
    Uniform(Span),
    /// A distribution defined by a table.
    Table(Arc<Quantiles>),
}

impl Draw {
    /// Converts a random word into a delay.
    #[inline(always)]
    pub fn draw(&self, word: u64) -> Nanos {
        match self {
            Draw::Constant(exactly) => *exactly,
            Draw::Uniform(span) => within(word, *span),
            Draw::Table(quantiles) => quantiles.at(word),
        }
    }

    /// Returns the median.
    pub fn median(&self) -> Nanos {
        self.draw(1 << 63)
    }

    /// Returns the longest delay that can be drawn.
    pub fn max(&self) -> Nanos {
        match self {
            Draw::Constant(exactly) => *exactly,
            Draw::Uniform(span) => span.max,
            Draw::Table(quantiles) => quantiles.at(u64::MAX),
        }
    }
}

/// The number of equally likely parts into which a table divides the distribution. The last part is divided again into
/// the same number of parts.
pub const CELLS: usize = 1024;
const CELL_BITS: u32 = 10;

/// The quantiles of a distribution in nanoseconds, with linear interpolation between them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Quantiles {
    /// The quantiles of `0/CELLS` to `(CELLS - 1)/CELLS`, and one more that is not used.
    body: Vec<u64>,
    /// The quantiles within the last part.
    tail: Vec<u64>,
}

impl Quantiles {
    /// Creates a table from the quantiles of `k/CELLS` for k from 0 to `CELLS`, and from the quantiles within the last
    /// part. Neither list may decrease.
    ///
    /// # Panics
    /// If a list does not have `CELLS + 1` entries.
    pub fn new(body: Vec<u64>, tail: Vec<u64>) -> Self {
        assert!(body.len() == CELLS + 1 && tail.len() == CELLS + 1, "a table has {CELLS} cells");
        Quantiles { body, tail }
    }

    /// Returns the quantile for a random word. The upper ten bits select the part, and the other bits the position
    /// within it.
    #[inline(never)]
    pub fn at(&self, word: u64) -> Nanos {
        let cell = (word >> (64 - CELL_BITS)) as usize;
        if cell < CELLS - 1 {
            return between(&self.body, cell, word << CELL_BITS);
        }
        let word = word << CELL_BITS;
        between(&self.tail, (word >> (64 - CELL_BITS)) as usize, word << CELL_BITS)
    }
}

#[inline]
fn between(table: &[u64], cell: usize, place: u64) -> Nanos {
    let (low, high) = (table[cell], table[cell + 1]);
    Nanos(low + ((u128::from(high - low) * u128::from(place)) >> 64) as u64)
}

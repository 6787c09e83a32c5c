//! A distribution through some percentiles. Between two of them it is log-normal, as delays usually are. It never goes
//! beyond the first and the last.

use crate::file::delays::quantiles::{LAST, deviate};
use splitbrain_core::node::Nanos;
use std::collections::BTreeMap;

/// Tools such as fio round a percentile to a bucket, which can pass the true minimum or maximum by a fiftieth.
const ROUNDING: u64 = 50;

struct Point<'k> {
    key: &'k str,
    share: f64,
    /// The normal deviate of that share. The minimum and the maximum have those of the rarest draws.
    deviate: f64,
    time: Nanos,
}

pub(crate) struct Percentiles<'k> {
    /// At least two, in ascending order.
    points: Vec<Point<'k>>,
}

/// Returns the share that a key such as `p99.9` names. Dashboards also write that one as `p999`.
pub(super) fn share_of(key: &str) -> Option<f64> {
    let digits = if key == "median" { "50" } else { key.strip_prefix(['p', 'P'])? };
    if !digits.starts_with(|first: char| first.is_ascii_digit()) {
        return None;
    }
    let number: f64 = match digits.strip_prefix("99").filter(|rest| !rest.is_empty() && !rest.contains('.')) {
        Some(decimals) => format!("99.{decimals}").parse().ok()?,
        None => digits.parse().ok()?,
    };
    Some(number / 100.0)
}

impl<'k> Percentiles<'k> {
    pub fn of(given: &'k BTreeMap<String, Nanos>) -> Result<Self, String> {
        let mut points = Vec::new();
        for (key, &time) in given {
            let share = match (key.as_str(), share_of(key)) {
                ("min", _) => 0.0,
                ("max", _) => 1.0,
                (_, Some(share)) if share <= 1.0 => share,
                _ => {
                    return Err(format!("unknown key `{key}`, expected `min`, `max`, or one such as `p50` or `p99.9`"));
                }
            };
            if share > 0.0 && time == Nanos::ZERO {
                return Err(format!("`{key}` is 0s, expected more"));
            }
            points.push(Point { key, share, deviate: deviate(share.clamp(1.0 - LAST, LAST)), time });
        }
        if points.iter().filter(|point| 0.0 < point.share && point.share < 1.0).count() < 2 {
            return Err(
                r#"expected at least two besides the minimum and the maximum, such as { "p50": "2ms", "p99": "20ms" }"#
                    .to_owned(),
            );
        }

        points.sort_by(|one, other| one.share.total_cmp(&other.share));
        let end = |share: f64| points.iter().find(|point| point.share == share).map(|point| point.time);
        let (min, max) = (end(0.0).unwrap_or(Nanos::ZERO), end(1.0).unwrap_or(Nanos(u64::MAX)));
        for point in &mut points {
            let within = point.time.max(min).min(max);
            if within.0.abs_diff(point.time.0) <= within.0 / ROUNDING {
                point.time = within;
            }
        }

        match points.windows(2).find(|pair| pair[0].share == pair[1].share || pair[1].time < pair[0].time) {
            Some([one, other]) if one.share == other.share => {
                Err(format!("`{}` and `{}` are the same percentile, expected it once", one.key, other.key))
            }
            Some([low, high]) => {
                Err(format!("`{}` is {}, expected at least `{}`, {}", high.key, high.time, low.key, low.time))
            }
            _ => Ok(Percentiles { points }),
        }
    }

    /// Says where the distribution ends, if that is not its maximum.
    pub fn cut_tail(&self) -> Option<String> {
        let Point { key, time, .. } = self.points.last().filter(|last| last.share < 1.0)?;
        Some(format!("there is no `max`, so the times beyond `{key}` count as {time}"))
    }

    /// Returns the quantile with a normal deviate, in nanoseconds.
    pub fn quantile(&self, deviate: f64) -> f64 {
        let next = self.points.partition_point(|point| point.deviate < deviate).clamp(1, self.points.len() - 1);
        let (low, high) = (&self.points[next - 1], &self.points[next]);
        let (from, to) = (low.time.0 as f64, high.time.0 as f64);

        let place = if deviate >= high.deviate {
            1.0
        } else {
            ((deviate - low.deviate) / (high.deviate - low.deviate)).max(0.0)
        };
        // A minimum of 0s has no logarithm.
        if from == 0.0 { to * place } else { from * libm::pow(to / from, place) }
    }
}

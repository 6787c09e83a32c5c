//! A distribution through some percentiles. Between two of them it is log-normal, as delays usually are.

use crate::quantiles::deviate;
use splitbrain_core::compact::CompactSort;
use splitbrain_core::node::Nanos;
use std::collections::BTreeMap;

struct Point<'k> {
    key: &'k str,
    /// The normal deviate of its share.
    deviate: f64,
    time: Nanos,
}

pub(crate) struct Percentiles<'k> {
    /// At least two, in ascending order.
    points: Vec<Point<'k>>,
    min: Option<Nanos>,
    max: Option<Nanos>,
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
        let (mut points, mut ends) = (Vec::new(), [None, None]);
        for (key, &time) in given {
            match share_of(key) {
                _ if key == "min" => ends[0] = Some(time),
                _ if key == "max" => ends[1] = Some(time),
                Some(share) if share == 0.0 || share == 1.0 => ends[usize::from(share == 1.0)] = Some(time),
                Some(_) if time == Nanos::ZERO => return Err(format!("`{key}` is 0s, expected more")),
                Some(share) if share < 1.0 => points.push(Point { key, deviate: deviate(share), time }),
                _ => {
                    return Err(format!("unknown key `{key}`, expected `min`, `max`, or one such as `p50` or `p99.9`"));
                }
            }
        }
        if points.len() < 2 {
            return Err(
                r#"expected at least two besides the minimum and the maximum, such as { "p50": "2ms", "p99": "20ms" }"#
                    .to_owned(),
            );
        }

        points.compact_sort_by(|one, other| one.deviate.total_cmp(&other.deviate));
        if let Some([one, other]) = points.windows(2).find(|pair| pair[0].deviate == pair[1].deviate) {
            return Err(format!("`{}` and `{}` are the same percentile, expected it once", one.key, other.key));
        }

        let [min, max] = ends;
        let times = min.map(|time| ("min", time)).into_iter().chain(points.iter().map(|point| (point.key, point.time)));
        let times = Vec::from_iter(times.chain(max.map(|time| ("max", time))));
        match times.windows(2).find(|pair| pair[1].1 < pair[0].1) {
            Some([(low, least), (high, found)]) => {
                Err(format!("`{high}` is {found}, expected at least `{low}`, {least}"))
            }
            _ => Ok(Percentiles { points, min, max }),
        }
    }

    /// Returns the quantile with a normal deviate, in nanoseconds. The first and the last piece go on to the ends.
    pub fn quantile(&self, deviate: f64) -> f64 {
        let next = self.points.partition_point(|point| point.deviate < deviate).clamp(1, self.points.len() - 1);
        let (low, high) = (&self.points[next - 1], &self.points[next]);

        let place = (deviate - low.deviate) / (high.deviate - low.deviate);
        let time = low.time.0 as f64 * libm::pow(high.time.0 as f64 / low.time.0 as f64, place);
        time.clamp(self.min.map_or(0.0, |min| min.0 as f64), self.max.map_or(f64::MAX, |max| max.0 as f64))
    }
}

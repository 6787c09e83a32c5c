//! Targets: a limit that the measured value should keep, such as "at most 100 ms".

use crate::file::{ChartKind, ExperimentFile};
use crate::values::per_cent;
use serde_json::Value;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::Unit;
use splitbrain_scenario::Problem;

/// A limit for the value of the first plot, in the unit of the chart.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Target {
    /// The value should not exceed this.
    AtMost(f64),
    /// The value should not fall below this.
    AtLeast(f64),
}

impl Target {
    /// Returns the target of an experiment, if it has one.
    ///
    /// # Errors
    /// Returns an error if the target does not suit the metric or the chart.
    pub fn of(file: &ExperimentFile) -> Result<Option<Target>, Problem> {
        let (key, written, target): (_, _, fn(f64) -> Target) = match (&file.at_most, &file.at_least) {
            (None, None) => return Ok(None),
            (Some(limit), None) => ("at_most", limit, Target::AtMost),
            (None, Some(limit)) => ("at_least", limit, Target::AtLeast),
            (Some(_), Some(_)) => return Err(Problem::at("at_least", "cannot be combined with `at_most`")),
        };
        if !matches!(file.chart, ChartKind::Line | ChartKind::Step | ChartKind::Bars) {
            return Err(Problem::at(key, "a target needs a chart of lines, steps or bars"));
        }

        let (limit, expected) = match file.metric.unit() {
            Unit::Time => (time(written).map(|time| time.0 as f64 / file.scale()), "a time such as `100ms`"),
            Unit::Share => (share(written), "a share from 0 to 1, or from `0%` to `100%`"),
            Unit::Number => (written.as_f64().filter(|number| *number >= 0.0), "a number of at least 0"),
        };
        let wrong = || Problem::at(key, format!("found {written} for “{}”, expected {expected}", file.metric.title()));
        limit.map(|limit| Some(target(limit))).ok_or_else(wrong)
    }

    /// Returns the limit.
    pub fn limit(self) -> f64 {
        match self {
            Target::AtMost(limit) | Target::AtLeast(limit) => limit,
        }
    }

    /// Returns whether a value keeps the target.
    pub fn is_kept_by(self, value: f64) -> bool {
        match self {
            Target::AtMost(limit) => value <= limit,
            Target::AtLeast(limit) => value >= limit,
        }
    }
}

fn time(written: &Value) -> Option<Nanos> {
    written.as_str()?.parse().ok()
}

fn share(written: &Value) -> Option<f64> {
    // Without the rounding, 99.9 % would lie above a measured 999 of 1,000.
    let share = (per_cent(written)? * 1e10).round() / 1e12;
    (0.0..=1.0).contains(&share).then_some(share)
}

//! Limits on metrics in the section `expect`, such as `availability-at-least: 99%`.

use crate::file::expect::split_key;
use crate::file::scenario_file::ScenarioFile;
use crate::judge::metric::Metric;
use crate::judge::verdict::VerdictKind;
use crate::text::problem::Problem;
use serde_json::Value;
use splitbrain_core::node::Nanos;
use splitbrain_core::spec::measure::{MeasureInfo, Sample, Unit};
use std::cmp::Ordering;

/// A limit has twelve decimals, so that no float decides.
const DECIMALS: usize = 12;
const ONE: u128 = 10_u128.pow(DECIMALS as u32);

pub(crate) struct Limit {
    pub key: String,
    pub metric: Metric,
    /// The side of the limit on which a value breaks it.
    breaks: Ordering,
    /// In parts of [`ONE`]. A time is in nanoseconds.
    value: u128,
    written: String,
}

/// Iterates over the keys whose limit has a valid name, with its metric. Those of a family are not looked up yet.
pub(crate) fn metrics(file: &ScenarioFile) -> impl Iterator<Item = (&String, Metric)> {
    file.expect.limits.keys().filter_map(|key| Some((key, split_key(key)?.0.parse().ok()?)))
}

/// Reads the limits of a scenario whose family has these measures.
pub(crate) fn parse(file: &ScenarioFile, measures: &[MeasureInfo], found: &mut Vec<Problem>) -> Vec<Limit> {
    let mut limits = Vec::new();
    for (key, written) in &file.expect.limits {
        match Limit::parse(key, written, file, measures) {
            Ok(limit) => limits.push(limit),
            Err(why) => found.push(Problem::at(format!("expect.{key}"), why)),
        }
    }
    limits
}

impl Limit {
    fn parse(key: &str, written: &Value, file: &ScenarioFile, measures: &[MeasureInfo]) -> Result<Limit, String> {
        let (name, breaks) = split_key(key).expect("only such keys are set apart");
        let mut metric: Metric = name.parse()?;
        if let Metric::OfFamily(family) = &mut metric {
            family.resolve(measures)?;
        }

        if file.schedule.is_some() {
            return Err("cannot be combined with `schedule`, in which no time passes".to_owned());
        }
        if matches!(metric, Metric::Latency { percentile } if !(1..=100).contains(&percentile)) {
            return Err(format!("found `{name}`, expected a whole percentile from 1 to 100, such as `latency-p99`"));
        }
        if metric.finds_maximum() {
            return Err(format!("`{name}` compares several scenarios: expected a metric of one run"));
        }
        if metric.has_deadline() && !file.workload.is_open() {
            let line = r#""workload": { "rate": 20, "deadline": "1s" }"#;
            return Err(format!("`{name}` needs an open load, because clients that wait hide an outage: write {line}"));
        }

        let text = match written {
            Value::String(text) => text.trim().to_owned(),
            Value::Number(number) if number.is_f64() => format!("{}", number.as_f64().unwrap_or_default()),
            other => other.to_string(),
        };
        let share = || match text.strip_suffix('%') {
            Some(percent) => Some(decimal(percent.trim_end())? / 100),
            None => decimal(&text),
        };
        let (value, expected) = match metric.unit() {
            Unit::Time => (text.parse().ok().map(|Nanos(time)| u128::from(time) * ONE), "a time such as `100ms`"),
            Unit::Share => (share().filter(|share| *share <= ONE), "a share from 0 to 1, or from `0%` to `100%`"),
            Unit::Number => (decimal(&text), "a number of at least 0"),
        };
        let value = value.ok_or_else(|| format!("found {written}, expected {expected}"))?;

        let is_whole_range = if breaks.is_lt() { value == 0 } else { value == ONE && metric.unit() == Unit::Share };
        if is_whole_range {
            return Err(format!("{text} is met by every run: expected a limit that a run can break"));
        }
        Ok(Limit { key: key.to_owned(), metric, breaks, value, written: text })
    }

    /// Returns the verdict on a sample, unless it keeps the limit.
    pub fn judge(&self, sample: Sample, deadline: Nanos) -> Option<(VerdictKind, String)> {
        let Limit { key, metric, written, .. } = self;
        let (part, whole) = match sample {
            Sample::Outcome(is_so) => (is_so.into(), 1),
            Sample::Amount(amount) | Sample::AtLeast(amount) => (amount, 1),
            Sample::Share(part, whole) | Sample::Ratio(part, whole) if whole > 0 => (part, whole),
            _ => return Some((VerdictKind::Vacuous, format!("`{key}` has nothing to measure. {}", metric.needs()))),
        };

        // The sample of a deviation is its square.
        let limit = if metric.is_root() { self.value.saturating_mul(self.value) / ONE } else { self.value };
        let side = (u128::from(part) * ONE).cmp(&limit.saturating_mul(whole.into()));

        // The true value of a lower bound may lie on any side of a limit above it.
        let is_open = matches!(sample, Sample::AtLeast(_));
        let found = format!("{}{}", if is_open { "at least " } else { "" }, self.in_words(part, whole));
        let side_in_words = if self.breaks.is_lt() { "at least" } else { "at most" };
        let within = if metric.has_deadline() { format!(" within the deadline of {deadline}") } else { String::new() };
        let sentence = format!("expected {} {side_in_words} {written}, found {found}{within}", metric.title());
        match side {
            Ordering::Less | Ordering::Equal if is_open && (self.breaks.is_gt() || side.is_lt()) => {
                Some((VerdictKind::Undecided, sentence))
            }
            side => (side == self.breaks).then_some((VerdictKind::Unmet, sentence)),
        }
    }

    fn in_words(&self, part: u64, whole: u64) -> String {
        let value = part as f64 / whole as f64;
        let value = if self.metric.is_root() { value.sqrt() } else { value };
        let digits = |value: f64| format!("{value:.4}").trim_end_matches('0').trim_end_matches('.').to_owned();
        match self.metric.unit() {
            Unit::Time => Nanos(part / whole).rounded().to_string(),
            Unit::Share => format!("{} %", digits(100.0 * value)),
            Unit::Number => digits(value),
        }
    }
}

/// Reads a number without a sign, in parts of [`ONE`].
fn decimal(text: &str) -> Option<u128> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let digits = format!("{whole}{:0<DECIMALS$}", fraction.get(..DECIMALS).unwrap_or(fraction));
    (!text.is_empty() && text != "." && digits.bytes().all(|it| it.is_ascii_digit())).then(|| digits.parse().ok())?
}

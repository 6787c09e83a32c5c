//! Simulated time in whole nanoseconds, counted from the start of the run.

use crate::node::{BadAmount, debug_is_display, scaled, serialised_as_text, split_amount};
use crate::text::names::any_case;
use serde::de::{self, Deserialize, Deserializer, SeqAccess, Visitor};
use serde::ser::{Serialize, Serializer};
use std::fmt;
use std::ops::{Add, AddAssign, Mul, Sub};

/// A point in simulated time or a length of time, in nanoseconds. Its text has a unit, such as `150ms`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Nanos(pub u64);

/// 365 days.
pub const YEAR: Nanos = Nanos::from_secs(365 * 24 * 3600);

/// The longest time that a scenario can contain: 100 years.
pub const LONGEST: Nanos = Nanos(100 * YEAR.0);

/// The names of each unit, and its size. The first name is the usual one.
const UNITS: [(&[&str], u64); 9] = [
    (&["y", "yr", "year", "years"], YEAR.0),
    (&["w", "week", "weeks"], 7 * 86_400_000_000_000),
    (&["d", "day", "days"], 86_400_000_000_000),
    (&["h", "hr", "hour", "hours"], 3_600_000_000_000),
    (&["m", "min", "mins", "minute", "minutes"], 60_000_000_000),
    (&["s", "sec", "secs", "second", "seconds"], 1_000_000_000),
    (&["ms", "msec", "millisecond", "milliseconds"], 1_000_000),
    (&["us", "\u{b5}s", "\u{3bc}s", "usec", "microsecond", "microseconds"], 1_000),
    (&["ns", "nsec", "nanosecond", "nanoseconds"], 1),
];

impl Nanos {
    /// Zero nanoseconds.
    pub const ZERO: Nanos = Nanos(0);

    /// Creates a time of `count` milliseconds.
    pub const fn from_millis(count: u64) -> Self {
        Nanos(count * 1_000_000)
    }

    /// Creates a time of `count` seconds.
    pub const fn from_secs(count: u64) -> Self {
        Nanos(count * 1_000_000_000)
    }

    /// Returns the difference, or zero if `other` is later.
    pub const fn saturating_sub(self, other: Nanos) -> Nanos {
        Nanos(self.0.saturating_sub(other.0))
    }
}

/// Sums and products are limited to the largest value, 584 years. This is far more than [`LONGEST`].
impl Add for Nanos {
    type Output = Nanos;
    #[inline(always)]
    fn add(self, other: Nanos) -> Nanos {
        Nanos(self.0.saturating_add(other.0))
    }
}

impl AddAssign for Nanos {
    fn add_assign(&mut self, other: Nanos) {
        *self = *self + other;
    }
}

/// Subtraction panics if the result would be negative, in release builds too. Otherwise `now - since` would become 584
/// years after a clock has jumped back. See also [`Nanos::saturating_sub`].
impl Sub for Nanos {
    type Output = Nanos;
    #[inline]
    #[track_caller]
    fn sub(self, other: Nanos) -> Nanos {
        match self.0.checked_sub(other.0) {
            Some(length) => Nanos(length),
            None => negative(self, other),
        }
    }
}

#[cold]
#[track_caller]
fn negative(time: Nanos, other: Nanos) -> ! {
    panic!("{time} - {other}: the second time is later than the first");
}

impl Mul<u64> for Nanos {
    type Output = Nanos;
    fn mul(self, times: u64) -> Nanos {
        Nanos(self.0.saturating_mul(times))
    }
}

impl Nanos {
    /// Formats the time with three significant digits, such as `12.3ms` or `1.04s`. The rest is cut off.
    pub fn rounded(self) -> String {
        let (unit, size) = match self.0 {
            0..1_000 => return format!("{}ns", self.0),
            1_000..1_000_000 => ("us", 1_000),
            1_000_000..1_000_000_000 => ("ms", 1_000_000),
            1_000_000_000.. => ("s", 1_000_000_000),
        };
        let (whole, rest) = (self.0 / size, self.0 % size);
        match whole {
            0..10 => format!("{whole}.{:02}{unit}", rest * 100 / size),
            10..100 => format!("{whole}.{}{unit}", rest * 10 / size),
            100.. => format!("{whole}{unit}"),
        }
    }
}

/// Prints the shortest exact text with a unit, such as `1500us` or `2s`.
impl fmt::Display for Nanos {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 == 0 {
            return f.pad("0s");
        }
        // Units above seconds can be read but are never printed. `m` could be mistaken for milliseconds.
        let (names, size) = UNITS[5..].iter().find(|(_, size)| self.0.is_multiple_of(*size)).expect("1 divides all");
        f.pad(&format!("{}{}", self.0 / size, names[0]))
    }
}

debug_is_display!(Nanos);

/// Reads a sum of numbers with units: `150ms`, `1.5 s`, `1m30s`.
impl std::str::FromStr for Nanos {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        parse_duration(text, LONGEST)
    }
}

/// Reads a duration up to a limit, which is a whole number of years.
pub fn parse_duration(text: &str, longest: Nanos) -> Result<Nanos, String> {
    let wrong = |why: &str| format!("`{text}` is not a duration: {why}");
    let too_long = || format!("`{text}` is too long: a duration is at most {} years", longest.0 / YEAR.0);
    let (mut sum, mut rest) = (Nanos::ZERO, text);
    loop {
        let (number, unit, after) = split_amount(rest);
        let size = UNITS.iter().find(|(names, _)| names.iter().any(|name| name.eq_ignore_ascii_case(unit)));
        let nanos = match size {
            _ if number.is_empty() => Err(BadAmount::Malformed),
            _ if unit == "M" => return Err(wrong("`M` could mean months: write `m` for minutes, or `d` for days")),
            Some((_, size)) => scaled(number, *size),
            None if unit.is_empty() && after.starts_with(',') => {
                return Err(wrong("a comma could separate thousands or decimals: write `1500ms` or `1.5s`"));
            }
            None => {
                return Err(wrong("each number needs one of the units ns, us, ms, s, m, h, d, w, y, such as `150ms`"));
            }
        };
        sum += Nanos(nanos.map_err(|bad| match bad {
            BadAmount::Malformed => {
                wrong("expected a number and a unit (ns, us, ms, s, m, h, d, w, y), such as `150ms`")
            }
            BadAmount::TooFine => wrong("it is not a whole number of nanoseconds"),
            BadAmount::TooLarge => too_long(),
        })?);

        if after.is_empty() {
            return if sum <= longest { Ok(sum) } else { Err(too_long()) };
        }
        rest = after;
    }
}

/// Returns a regular expression for the texts of a [`Nanos`], without anchors.
pub fn duration_pattern() -> String {
    let names = UNITS.iter().flat_map(|(names, _)| *names);
    let units: Vec<String> = names.map(|name| if *name == "m" { "m".to_owned() } else { any_case(name) }).collect();
    format!(" *(([0-9]+|[0-9]*[.][0-9]+) *({}) *)+", units.join("|"))
}

impl Nanos {
    /// Reads a time with decimal places, such as `1.5s`, or `1.5` for seconds. Returns `None` if it has none, or more
    /// than fit into nanoseconds.
    pub fn of_decimal(text: &str) -> Option<Nanos> {
        let (_, rest) = text.split_once('.')?;
        let is_bare = rest.bytes().all(|byte| byte.is_ascii_digit());
        format!("{text}{}", if is_bare { "s" } else { "" }).parse().ok()
    }
}

serialised_as_text!(Nanos);

struct DurationText;
impl Visitor<'_> for DurationText {
    type Value = Nanos;
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a duration with a unit, such as \"150ms\"")
    }
    fn visit_str<E: de::Error>(self, text: &str) -> Result<Nanos, E> {
        text.parse().map_err(E::custom)
    }
}

impl<'de> Deserialize<'de> for Nanos {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_str(DurationText)
    }
}

/// A range of times, including both ends, from which a length is drawn. The exhaustive search ignores it, because there
/// a timer can expire at any time.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Span {
    /// The shortest time.
    pub min: Nanos,
    /// The longest time.
    pub max: Nanos,
}

impl Span {
    /// Creates a range from `min` to `max`.
    ///
    /// # Panics
    /// Panics if `min` is longer than `max`.
    #[track_caller]
    pub fn new(min: Nanos, max: Nanos) -> Self {
        assert!(min <= max, "a span from {min} to {max} is empty");
        Span { min, max }
    }

    /// Returns whether `length` is within the range, which includes both ends.
    pub fn contains(self, length: Nanos) -> bool {
        (self.min..=self.max).contains(&length)
    }
}

impl fmt::Debug for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.min == self.max { write!(f, "{}", self.min) } else { write!(f, "{}..{}", self.min, self.max) }
    }
}

impl From<Nanos> for Span {
    fn from(exactly: Nanos) -> Self {
        Span { min: exactly, max: exactly }
    }
}

impl Serialize for Span {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.min == self.max { self.min.serialize(serializer) } else { [self.min, self.max].serialize(serializer) }
    }
}

struct SpanText;
impl<'de> Visitor<'de> for SpanText {
    type Value = Span;
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a duration such as \"150ms\", or two of them as an interval: [\"150ms\", \"300ms\"]")
    }
    fn visit_str<E: de::Error>(self, text: &str) -> Result<Span, E> {
        let ends = text.split_once("..").or_else(|| text.split_once('-'));
        match ends.filter(|(min, _)| min.ends_with(|c: char| c.is_alphabetic() || c == ' ')) {
            Some((min, max)) => self.visit_seq(de::value::SeqDeserializer::new([min.trim(), max.trim()].into_iter())),
            None => text.parse::<Nanos>().map(Span::from).map_err(E::custom),
        }
    }
    fn visit_seq<A: SeqAccess<'de>>(self, mut seq: A) -> Result<Span, A::Error> {
        let min: Nanos = seq.next_element()?.ok_or_else(|| de::Error::invalid_length(0, &self))?;
        let max: Nanos = seq.next_element()?.ok_or_else(|| de::Error::invalid_length(1, &self))?;
        if seq.next_element::<de::IgnoredAny>()?.is_some() {
            return Err(de::Error::invalid_length(3, &self));
        }
        if min > max {
            return Err(de::Error::custom(format!(
                "the interval from {min} to {max} is empty: write the smaller first"
            )));
        }
        Ok(Span { min, max })
    }
}

impl<'de> Deserialize<'de> for Span {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(SpanText)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_sums_of_numbers_with_a_unit() {
        for (text, plain) in [
            ("150ms", "150ms"),
            ("0s", "0s"),
            ("3m", "180s"),
            ("7ns", "7ns"),
            ("1.5s", "1500ms"),
            (".25 Sec", "250ms"),
            ("150 MS", "150ms"),
            ("1m30s", "90s"),
            ("1 hour 0.5min", "3630s"),
            ("10d", "864000s"),
            ("2\u{b5}s", "2us"),
            ("1.00000000100000000000000s", "1000000001ns"),
        ] {
            assert_eq!(text.parse::<Nanos>().map(|nanos| nanos.to_string()).as_deref(), Ok(plain), "{text}");
        }
        for (wrong, cause) in [
            ("", "a number and a unit"),
            ("ms", "a number and a unit"),
            ("-1s", "a number and a unit"),
            ("1.s", "a number and a unit"),
            ("1.2.3s", "a number and a unit"),
            ("150", "needs one of the units"),
            ("1m30", "needs one of the units"),
            ("1 500ms", "needs one of the units"),
            ("1M", "months"),
            ("1,500s", "comma"),
            ("1.5ns", "whole number of nanoseconds"),
            ("36500d1ns", "too long"),
            ("9999999999999999s", "too long"),
            ("18446744073709551616ns", "too long"),
        ] {
            assert!(wrong.parse::<Nanos>().unwrap_err().contains(cause), "{wrong}");
        }
        assert_eq!("3153600000s".parse(), Ok(LONGEST));
    }

    #[test]
    fn a_duration_is_written_in_its_largest_exact_unit() {
        for text in ["0s", "90s", "150ms", "1500us", "1234567ns"] {
            assert_eq!(text.parse::<Nanos>().unwrap().to_string(), text);
        }
    }

    #[test]
    fn a_duration_for_people_has_three_digits() {
        let times = [0, 999, 1500, 12_345_678, 999_999_999, 1_040_000_000, 3_600_000_000_000];
        assert_eq!(times.map(|t| Nanos(t).rounded()), ["0ns", "999ns", "1.50us", "12.3ms", "999ms", "1.04s", "3600s"]);
    }

    #[test]
    fn an_interval_is_one_duration_or_two() {
        let span: Span = serde_json::from_str(r#"["150ms", "300ms"]"#).unwrap();
        assert_eq!(span, Span::new(Nanos::from_millis(150), Nanos::from_millis(300)));
        assert_eq!(serde_json::to_string(&span).unwrap(), r#"["150ms","300ms"]"#);
        assert_eq!(serde_json::from_str::<Span>(r#""5ms""#).unwrap(), Span::from(Nanos::from_millis(5)));
        for wrong in ["5", "[]", r#"["1ms"]"#, r#"["2ms","1ms"]"#, r#"["1ms","2ms","3ms"]"#, "{}"] {
            assert!(serde_json::from_str::<Span>(wrong).is_err(), "{wrong}");
        }
    }
}

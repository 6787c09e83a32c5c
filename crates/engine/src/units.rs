//! Amounts of data and data rates.

use serde::de::{self, Deserialize, Deserializer};
use serde::{Serialize, Serializer};
use splitbrain_core::node::Nanos;
use std::fmt;

/// An amount of data in bytes, written with a unit: `64kB`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Size(pub u64);

/// A data rate in bytes per second, written with a unit: `1MB/s`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rate(pub u64);

const UNITS: [(&str, u64); 4] = [("GB", 1_000_000_000), ("MB", 1_000_000), ("kB", 1_000), ("B", 1)];
const SECOND: u128 = 1_000_000_000;

impl Size {
    /// The default size of a link's queue: 64 kB.
    pub const DEFAULT_QUEUE: Size = Size(64_000);
}

impl Rate {
    /// Returns the time needed to transmit `bytes` bytes, rounded up to a nanosecond.
    pub fn takes(self, bytes: u64) -> Nanos {
        let nanos = (u128::from(bytes) * SECOND).div_ceil(u128::from(self.0.max(1)));
        Nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
    }

    /// Returns the number of bytes that can be transmitted in `time`, rounded down.
    pub fn carries(self, time: Nanos) -> u64 {
        u64::try_from(u128::from(time.0) * u128::from(self.0) / SECOND).unwrap_or(u64::MAX)
    }
}

fn parse(text: &str, unit_behind: &str, example: &str) -> Result<u64, String> {
    let wrong = || format!("`{text}` is not valid: expected a whole number and a unit, such as `{example}`");
    let amount = text.strip_suffix(unit_behind).ok_or_else(wrong)?;
    let digits = amount.len() - amount.trim_start_matches(|c: char| c.is_ascii_digit()).len();
    let (number, unit) = amount.split_at(digits);
    let (_, size) = UNITS.iter().find(|(name, _)| *name == unit).ok_or_else(wrong)?;
    number.parse::<u64>().ok().and_then(|number| number.checked_mul(*size)).ok_or_else(wrong)
}

fn text(bytes: u64) -> String {
    let (unit, size) = UNITS.iter().find(|(_, size)| bytes.is_multiple_of(*size)).expect("1 divides all");
    if bytes == 0 { "0B".to_owned() } else { format!("{}{unit}", bytes / size) }
}

/// Additional units on the command line, where users write what they are used to. Files allow the binary ones.
const WRITTEN: [(&str, u64); 7] = [
    ("KiB", 1 << 10),
    ("MiB", 1 << 20),
    ("GiB", 1 << 30),
    ("KB", 1_000),
    ("K", 1_000),
    ("M", 1_000_000),
    ("G", 1_000_000_000),
];

/// Parses a size from the command line: `512MB`, `2GiB`, `4G`.
impl std::str::FromStr for Size {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let unit = WRITTEN.iter().find_map(|(unit, size)| Some((text.strip_suffix(unit)?.parse::<u64>().ok()?, size)));
        match unit {
            Some((number, size)) => number.checked_mul(*size).ok_or_else(|| format!("`{text}` is too much")),
            None => parse(text, "", "512MB"),
        }
        .map(Size)
    }
}

impl fmt::Display for Size {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&text(self.0))
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/s", text(self.0))
    }
}

impl Serialize for Size {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl Serialize for Rate {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Size {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let found = String::deserialize(deserializer)?;
        let size = if found.ends_with("iB") { found.parse() } else { parse(&found, "", "64kB").map(Size) };
        size.map_err(de::Error::custom)
    }
}

impl<'de> Deserialize<'de> for Rate {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let found = String::deserialize(deserializer)?;
        match parse(&found, "/s", "1MB/s").map_err(de::Error::custom)? {
            0 => Err(de::Error::custom(format!("`{found}` is not allowed: expected more than 0"))),
            rate => Ok(Rate(rate)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_knows_more_units() {
        let read = |text: &str| text.parse::<Size>().map(|size| size.0);
        assert_eq!(
            [read("2GiB"), read("4K"), read("512MB"), read("7B")],
            [Ok(2 << 30), Ok(4000), Ok(512_000_000), Ok(7)]
        );
        for wrong in ["", "5", "GB", "1.5GB", "-1GB", "99999999999GiB", "5 GB"] {
            assert!(read(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn amounts_are_read_as_they_are_written() {
        for text in ["\"500B/s\"", "\"200kB/s\"", "\"1MB/s\"", "\"3GB/s\""] {
            let rate: Rate = serde_json::from_str(text).unwrap();
            assert_eq!(serde_json::to_string(&rate).unwrap(), text);
        }
        for wrong in ["\"0B/s\"", "\"1MB\"", "\"1\"", "1", "\"1mB/s\"", "\"99999999999GB/s\""] {
            assert!(serde_json::from_str::<Rate>(wrong).is_err(), "{wrong}");
        }
        assert_eq!(serde_json::from_str::<Size>("\"64kB\"").unwrap(), Size(64_000));
        assert_eq!((Rate(1000).takes(10), Rate(1000).carries(Nanos::from_millis(10))), (Nanos::from_millis(10), 10));
    }
}

//! Amounts of data and data rates.

use serde::de::{self, Deserialize, Deserializer};
use splitbrain_core::node::{BadAmount, Nanos, scaled, serialised_as_text, split_amount};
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

    /// The default limit on the memory of a run: 2 GB.
    pub const DEFAULT_MEMORY: Size = Size(2_000_000_000);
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

/// Other units that can be read.
const WRITTEN: [(&str, u64); 8] = [
    ("KiB", 1 << 10),
    ("MiB", 1 << 20),
    ("GiB", 1 << 30),
    ("KB", 1_000),
    ("K", 1_000),
    ("k", 1_000),
    ("M", 1_000_000),
    ("G", 1_000_000_000),
];

fn parse(text: &str, unit_behind: &str, example: &str) -> Result<u64, String> {
    let wrong = |why: &str| format!("`{text}` is not valid: {why}, such as `{example}`");
    let malformed = || wrong("expected a number and a unit");
    let (number, unit, rest) = split_amount(text);
    let size = match UNITS.iter().chain(&WRITTEN).find(|(name, _)| *name == unit) {
        Some((_, size)) if rest.trim_end() == unit_behind => *size,
        None if unit.ends_with('b') => return Err(wrong("`b` could mean bits or bytes: expected bytes with `B`")),
        Some(_) | None => return Err(malformed()),
    };
    scaled(number, size).map_err(|bad| match bad {
        BadAmount::Malformed => malformed(),
        BadAmount::TooFine => wrong("expected a whole number of bytes"),
        BadAmount::TooLarge => format!("`{text}` is too much"),
    })
}

/// Parses a rate in bytes, or in bits such as `8Mbit/s` or `8Mbps`.
fn parse_rate(text: &str) -> Result<u64, String> {
    const BITS: [(&str, u64); 3] = [("k", 1_000), ("m", 1_000_000), ("g", 1_000_000_000)];
    let in_bits = || {
        let (number, unit, rest) = split_amount(text);
        let prefix = match rest.trim_end() {
            "" => unit.strip_suffix("bps").or(unit.strip_suffix("bit"))?,
            "/s" => unit.trim_end_matches('s').strip_suffix("bit")?,
            _ => return None,
        };
        // For `tc`, `mbps` and `gbps` are bytes.
        let bits = BITS.iter().find(|(name, _)| name.eq_ignore_ascii_case(prefix) && !["mbps", "gbps"].contains(&unit));
        scaled(number, bits?.1 / 8).ok()
    };
    in_bits().map_or_else(|| parse(text, "/s", "1MB/s"), Ok)
}

fn text(bytes: u64) -> String {
    let (unit, size) = UNITS.iter().find(|(_, size)| bytes.is_multiple_of(*size)).expect("1 divides all");
    if bytes == 0 { "0B".to_owned() } else { format!("{}{unit}", bytes / size) }
}

/// Parses a size such as `512MB`, `1.5 GiB` or `4G`.
impl std::str::FromStr for Size {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        parse(text, "", "512MB").map(Size)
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

serialised_as_text!(Size, Rate);

impl<'de> Deserialize<'de> for Size {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let found = String::deserialize(deserializer)?;
        parse(&found, "", "64kB").map(Size).map_err(de::Error::custom)
    }
}

impl<'de> Deserialize<'de> for Rate {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let found = String::deserialize(deserializer)?;
        match parse_rate(&found).map_err(de::Error::custom)? {
            0 => Err(de::Error::custom(format!("`{found}` is not allowed: expected more than 0"))),
            rate => Ok(Rate(rate)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sizes_have_decimals_and_more_units() {
        let read = |text: &str| text.parse::<Size>().map(|size| size.0);
        assert_eq!(
            [read("2GiB"), read("4K"), read("512MB"), read("7B")],
            [Ok(2 << 30), Ok(4000), Ok(512_000_000), Ok(7)]
        );
        assert_eq!([read("1.5GB"), read("0.5 KiB")], [Ok(1_500_000_000), Ok(512)]);
        assert!(read("5Mb").unwrap_err().contains("bits or bytes"));
        for wrong in ["", "5", "GB", "1.5B", "-1GB", "99999999999GiB", "5GB/s", "1,5GB"] {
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

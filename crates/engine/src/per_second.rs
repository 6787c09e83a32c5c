//! The rate of an open load.

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{self, Deserialize, Deserializer};
use serde::{Serialize, Serializer};
use serde_json::Value;
use splitbrain_core::node::{Nanos, scaled};
use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

/// A number of requests per second, written as `20`, `0.5` or `20/s`. It is exact, and counts in millionths.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct PerSecond(u64);

const ONE: u64 = 1_000_000;
/// The highest rate leaves a microsecond for each request.
const MAX: u64 = 1_000_000;
/// The product of any rate and the nanoseconds between its requests.
const PERIOD: u128 = ONE as u128 * 1_000_000_000;

impl PerSecond {
    /// Creates a rate from a whole number above 0.
    pub const fn whole(requests: u64) -> Self {
        assert!(requests > 0 && requests <= MAX);
        PerSecond(requests * ONE)
    }

    /// Returns the time that this many requests take.
    pub fn time_of(self, requests: u64) -> Nanos {
        Nanos(u64::try_from(u128::from(requests) * PERIOD / u128::from(self.0)).unwrap_or(u64::MAX))
    }

    /// Returns the number of whole requests in a time.
    pub fn count_in(self, time: Nanos) -> u64 {
        (u128::from(time.0) * u128::from(self.0) / PERIOD) as u64
    }
}

impl FromStr for PerSecond {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let number = text.trim().trim_end_matches("/s").trim_end();
        match scaled(number, ONE) {
            Ok(millionths) if (1..=MAX * ONE).contains(&millionths) => Ok(PerSecond(millionths)),
            Ok(_) | Err(_) => {
                Err(format!("found `{text}`, expected requests per second, from 0.000001 to {MAX}, such as `20`"))
            }
        }
    }
}

impl fmt::Display for PerSecond {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let decimal = format!("{}.{:06}", self.0 / ONE, self.0 % ONE);
        f.write_str(decimal.trim_end_matches('0').trim_end_matches('.'))
    }
}

impl Serialize for PerSecond {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.0.is_multiple_of(ONE) { serializer.serialize_u64(self.0 / ONE) } else { serializer.collect_str(self) }
    }
}

impl<'de> Deserialize<'de> for PerSecond {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match Value::deserialize(deserializer)? {
            Value::String(text) => text.parse(),
            other => other.to_string().parse(),
        }
        .map_err(de::Error::custom)
    }
}

impl JsonSchema for PerSecond {
    fn schema_name() -> Cow<'static, str> {
        "PerSecond".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "description": "A number of requests per second, such as 20.", "type": ["number", "string"] })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rate_is_exact() {
        let read = |json: &str| serde_json::from_str::<PerSecond>(json);
        assert_eq!([read("20").unwrap(), read("\"20/s\"").unwrap()], [PerSecond::whole(20); 2]);
        assert_eq!(read("0.1").unwrap().time_of(3), Nanos::from_secs(30));
        assert_eq!(read("3").unwrap().time_of(3), Nanos::from_secs(1));
        assert_eq!(read("2.5").unwrap().count_in(Nanos::from_secs(3)), 7);
        assert_eq!(read(&serde_json::to_string(&read("2.5").unwrap()).unwrap()).unwrap().to_string(), "2.5");

        for wrong in ["0", "-1", "1000001", "\"20/min\"", "\"\"", "true", "[20]"] {
            assert!(read(wrong).is_err(), "{wrong}");
        }
    }
}

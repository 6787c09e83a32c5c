//! The point inside a step at which a crash occurs, as declared in a scenario.

use crate::faults::crash_point::CrashPoint;
use schemars::JsonSchema;
use serde::de::{self, Deserialize, Deserializer, Visitor};
use serde::{Serialize, Serializer};
use splitbrain_core::node::Stream;
use std::fmt;

/// The point at which a node crashes. It counts from the time of the fault, possibly over several steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, serde::Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Inside {
    /// After this number of records became durable. Later records are lost.
    AfterWrites(Count),
    /// After this number of messages were sent, so a broadcast reaches only some of the nodes.
    AfterSends(Count),
    /// After this number of effects of any kind were carried out. If syncs take time, an effect that waits for its
    /// records counts twice: when it is passed to the disk and when it leaves. The crash can therefore occur before
    /// either.
    AfterEffects(Count),
}

/// A number, or an interval from which it is drawn: `2` or `[1, 8]`. The interval includes both ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Count {
    min: u32,
    max: u32,
}

impl From<CrashPoint> for Inside {
    fn from(crash_point: CrashPoint) -> Self {
        let exactly = |number| Count { min: number, max: number };
        match crash_point {
            CrashPoint::Writes(number) => Inside::AfterWrites(exactly(number)),
            CrashPoint::Sends(number) => Inside::AfterSends(exactly(number)),
            CrashPoint::Effects(number) => Inside::AfterEffects(exactly(number)),
        }
    }
}

impl Inside {
    /// Draws a crash point.
    pub fn draw(self, stream: &mut Stream) -> CrashPoint {
        let mut number =
            |count: Count| count.min + stream.below(u64::from(count.max) - u64::from(count.min) + 1) as u32;
        match self {
            Inside::AfterWrites(count) => CrashPoint::Writes(number(count)),
            Inside::AfterSends(count) => CrashPoint::Sends(number(count)),
            Inside::AfterEffects(count) => CrashPoint::Effects(number(count)),
        }
    }
}

impl Serialize for Count {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if self.min == self.max { self.min.serialize(serializer) } else { [self.min, self.max].serialize(serializer) }
    }
}

struct CountText;
impl<'de> Visitor<'de> for CountText {
    type Value = Count;
    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a whole number from 1, or two of them as an interval: [1, 8]")
    }
    fn visit_u64<E: de::Error>(self, number: u64) -> Result<Count, E> {
        let exactly = u32::try_from(number).ok().filter(|n| *n > 0);
        let exactly = exactly.ok_or_else(|| E::invalid_value(de::Unexpected::Unsigned(number), &self))?;
        Ok(Count { min: exactly, max: exactly })
    }
    fn visit_seq<A: de::SeqAccess<'de>>(self, mut seq: A) -> Result<Count, A::Error> {
        let (min, max) = (seq.next_element::<u32>()?, seq.next_element::<u32>()?);
        match (min, max, seq.next_element::<de::IgnoredAny>()?) {
            (Some(min), Some(max), None) if 0 < min && min <= max => Ok(Count { min, max }),
            _ => Err(de::Error::custom("expected two whole numbers from 1, the smaller first: [1, 8]")),
        }
    }
}

impl<'de> Deserialize<'de> for Count {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(CountText)
    }
}

//! The time and the duration of a fault.

use super::Target;
use super::spread::{Drawn, Spread};
use serde::de::{self, Deserialize, Deserializer};
use serde::{Serialize, Serializer};
use splitbrain_core::node::{Chance, Nanos, Span};
use splitbrain_core::spec::pattern::Pattern;

/// The timing that every fault has. It has one of `at`, `every`, `when` and `whenever`, or `at` with one
/// of the two that repeat.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Timing {
    /// Occurs once, at this time. With `every` or `whenever`, it repeats from this time on.
    pub at: Option<Span>,
    /// Occurs repeatedly. The time until the next occurrence is drawn from this interval.
    pub every: Option<Span>,
    /// Occurs once, when this fact is emitted for the k-th time.
    pub when: Option<Pattern>,
    /// Occurs every k-th time that this fact is emitted.
    pub whenever: Option<Pattern>,
    /// The nodes whose facts count. `None` means all.
    pub by: Option<Target>,
    /// The delay after the fact.
    pub after: Option<Span>,
    /// The time after a fact of `whenever` in which further facts cause nothing.
    pub cooldown: Option<Nanos>,
    /// The share of seeds in which the fault exists. `None` means all.
    pub seeds: Option<Chance>,
    /// The probability of each occurrence. `None` means 1.
    pub chance: Option<Chance>,
    /// The duration. `None` means until the faults end.
    pub length: Option<Length>,
    /// The distribution of the times between occurrences.
    pub spread_of_every: Spread,
    /// The distribution of the durations.
    pub spread_of_length: Spread,
}

impl Timing {
    pub(super) fn drawn(every: Option<Drawn<Span>>, length: Option<Drawn<Length>>) -> Timing {
        Timing {
            every: every.map(|every| every.time),
            spread_of_every: every.map(|every| every.spread).unwrap_or_default(),
            length: length.map(|length| length.time),
            spread_of_length: length.map(|length| length.spread).unwrap_or_default(),
            ..Timing::default()
        }
    }

    /// Returns the fact that triggers the fault, and whether it does so repeatedly.
    pub fn reacts_to(&self) -> Option<(&Pattern, bool)> {
        self.when.as_ref().map(|pattern| (pattern, false)).or(self.whenever.as_ref().map(|pattern| (pattern, true)))
    }

    /// Returns whether a random draw can prevent every occurrence in a run whose faults last `run_for`.
    pub fn may_be_missing(&self, run_for: Nanos) -> bool {
        let has_no_limit = self.spread_of_every != Spread::Uniform;
        let may_be_late = self.at.is_none()
            && self.every.is_some_and(|every| has_no_limit || every.min < run_for && every.max >= run_for);
        self.seeds.is_some() || self.chance.is_some() || may_be_late
    }
}

/// The duration of a fault.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Length {
    /// This length of time, or until the faults end if that is earlier.
    For(Span),
    /// The fault remains when all others heal. Written `forever`.
    Forever,
}

impl Serialize for Length {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Length::For(span) => span.serialize(serializer),
            Length::Forever => serializer.serialize_str("forever"),
        }
    }
}

impl<'de> Deserialize<'de> for Length {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Text;
        impl<'de> de::Visitor<'de> for Text {
            type Value = Length;
            fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                f.write_str("a duration such as \"2s\", two as an interval, or \"forever\"")
            }
            fn visit_str<E: de::Error>(self, text: &str) -> Result<Length, E> {
                if text.eq_ignore_ascii_case("forever") {
                    return Ok(Length::Forever);
                }
                Span::deserialize(de::value::StrDeserializer::new(text)).map(Length::For)
            }
            fn visit_seq<A: de::SeqAccess<'de>>(self, seq: A) -> Result<Length, A::Error> {
                Span::deserialize(de::value::SeqAccessDeserializer::new(seq)).map(Length::For)
            }
        }
        deserializer.deserialize_any(Text)
    }
}

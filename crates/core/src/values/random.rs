//! Named random streams, and integer arithmetic to draw from them.
//!
//! The seed, a purpose and an entity identify a stream. There is one stream per node, per timer of a node, per directed
//! link, per fault and per client. The key of a stream comes from ChaCha8, whose output is stable. The k-th word
//! depends only on the key and on k.
//!
//! A new node, fault or draw therefore changes no other stream. The k-th message on a link gets the same delay whatever
//! happened before it. The code for ranges and probabilities is our own, because that of `rand` has changed between
//! minor versions.

use crate::values::time::{Nanos, Span};
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{Rng, SeedableRng};

/// The purpose of a stream. The numbers influence every digest, so never use a number again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum Purpose {
    /// The choices of a node.
    Choices = 1,
    /// The length of a timer. The entity is the pair of node and timer.
    Timer = 2,
    /// Losses and delays of the messages on a directed link.
    Link = 3,
    /// The latency of a node's disk.
    Disk = 4,
    /// The time, targets and length of a declared fault, drawn before the run.
    Fault = 5,
    /// The waiting times of a client, and the node that it asks first.
    Client = 6,
    /// Losses and delays of the requests from a client to a node.
    Request = 7,
    /// Losses and delays of the replies from a node to a client.
    Answer = 8,
    /// The time that each step of a slow node takes.
    Pace = 9,
    /// The nodes that heal when the faults end.
    Survivors = 10,
    /// The samples of an experiment that are drawn again to estimate a confidence interval.
    Resample = 11,
    /// The operations of a client. They are separate from its waiting times, so a retry does not change later
    /// operations, and different protocols get the same ones.
    Operation = 12,
    /// The nodes that a point of an experiment is about.
    Members = 13,
    /// The scenario of a seed in a swarm. The entity is the name of a property.
    Swarm = 14,
}

/// The final step of SplitMix64 (Steele, Lea & Flood 2014): every bit of the input affects every bit of the output.
#[inline]
pub fn mix(mut word: u64) -> u64 {
    word = (word ^ (word >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    word = (word ^ (word >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    word ^ (word >> 31)
}

/// Makes the keys of parts different from the words at the same positions.
const PART: u64 = 0xA076_1D64_78BD_642F;

/// An endless sequence of random words, which can be read in order or by position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Stream {
    key: u64,
    drawn: u64,
}

impl Stream {
    /// A placeholder that must be replaced before anything is drawn from it.
    pub const EMPTY: Stream = Stream { key: 0, drawn: 0 };

    /// Creates the stream of an entity.
    pub fn new(seed: u64, purpose: Purpose, entity: u64) -> Self {
        let mut root = ChaCha8Rng::seed_from_u64(seed);
        root.set_stream(purpose as u64);
        // Each entity has four 32-bit words in the output of ChaCha8, and the key uses two of them.
        root.set_word_pos(u128::from(entity) * 4);
        Stream { key: root.next_u64(), drawn: 0 }
    }

    /// Returns the word at `position`. Earlier draws do not matter.
    #[inline]
    pub fn at(&self, position: u64) -> u64 {
        mix(self.key.wrapping_add(position.wrapping_add(1).wrapping_mul(0x9E37_79B9_7F4A_7C15)))
    }

    /// Returns a separate stream for part `place`, such as one occurrence of a fault or one operation of a client.
    /// However much is drawn from one part, the other parts stay the same.
    #[inline]
    pub fn part(&self, place: u64) -> Stream {
        // Keys of parts and words of the stream are computed differently, so they never coincide.
        Stream { key: mix(self.at(place) ^ PART), drawn: 0 }
    }

    /// Returns how many words were drawn in order.
    pub fn drawn(&self) -> u64 {
        self.drawn
    }

    /// Changes all words that are drawn from now on.
    pub fn rekey(&mut self, salt: u64) {
        self.key = mix(self.key ^ salt);
    }

    /// Draws the next word.
    #[inline]
    pub fn next_word(&mut self) -> u64 {
        let word = self.at(self.drawn);
        self.drawn = self.drawn.wrapping_add(1);
        word
    }

    /// Draws a number from 0 to `bound - 1`. Every draw takes exactly one word, because no word is ever rejected.
    ///
    /// # Panics
    /// Panics if `bound` is 0.
    #[inline]
    #[track_caller]
    pub fn below(&mut self, bound: u64) -> u64 {
        below(self.next_word(), bound)
    }

    /// Draws a time within `span`, including both ends.
    ///
    /// # Panics
    /// Panics if the span is empty.
    #[inline]
    #[track_caller]
    pub fn within(&mut self, span: Span) -> Nanos {
        let word = self.next_word();
        // Many timers have a fixed length. For them, the compiler only counts the word and does not compute it.
        if span.min == span.max { span.min } else { within(word, span) }
    }
}

/// Maps a word to a number from 0 to `bound - 1` with Lemire's multiplication. The bias is less than `bound` / 2^64.
///
/// # Panics
/// Panics if `bound` is 0.
#[inline]
#[track_caller]
pub fn below(word: u64, bound: u64) -> u64 {
    assert!(bound > 0, "nothing lies below 0");
    ((u128::from(word) * u128::from(bound)) >> 64) as u64
}

/// Maps a word to a time within `span`, including both ends. If the span covers all 2^64 nanoseconds, the last one is
/// never drawn.
///
/// # Panics
/// Panics if the span is empty.
#[inline]
#[track_caller]
pub fn within(word: u64, span: Span) -> Nanos {
    let length = span.max - span.min;
    // This cannot overflow: the result is never later than the end of the span.
    Nanos(span.min.0.wrapping_add(below(word, length.0.saturating_add(1))))
}

/// Maps the upper half of a random word to an exponentially distributed time. Uses only integers.
pub fn exponential(word: u64, mean: Nanos) -> Nanos {
    /// The natural logarithm of 2, in units of 2^-32.
    const LN_2: u128 = 2_977_044_472;
    let uniform = (word >> 32).max(1);
    // Each squaring of the mantissa gives one more binary digit of the logarithm.
    let (mut log, mut mantissa) = (u64::from(uniform.ilog2()), uniform << (31 - uniform.ilog2()));
    for _ in 0..20 {
        mantissa = (mantissa * mantissa) >> 31;
        let digit = mantissa >> 32;
        log = log * 2 + digit;
        mantissa >>= digit;
    }
    Nanos(u64::try_from((u128::from((32 << 20) - log) * LN_2 * u128::from(mean.0)) >> 52).unwrap_or(u64::MAX))
}

/// A probability in units of 2^-32, from 0 (never) to 2^32 (always).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Chance(u64);

impl Chance {
    /// The probability 0.
    pub const NEVER: Chance = Chance(0);
    /// The probability 1.
    pub const ALWAYS: Chance = Chance(1 << 32);

    /// Creates the probability `parts` / 2^32.
    ///
    /// # Panics
    /// Panics if `parts` is greater than 2^32.
    pub fn from_parts(parts: u64) -> Self {
        assert!(parts <= 1 << 32, "{parts} parts of 2^32 are more than certain");
        Chance(parts)
    }

    /// Returns whether the probability is 0.
    #[inline]
    pub fn is_never(&self) -> bool {
        *self == Chance::NEVER
    }

    /// Returns the probability in units of 2^-32.
    pub const fn parts(self) -> u64 {
        self.0
    }

    /// Returns whether the event happens, given 32 random bits.
    #[inline]
    pub fn happens(self, bits: u32) -> bool {
        u64::from(bits) < self.0
    }

    /// Parses a decimal number such as `0.01` and rounds it to the nearest multiple of 2^-32.
    ///
    /// # Errors
    /// Returns a message if the text is not a plain decimal number between 0 and 1.
    pub fn from_decimal(text: &str) -> Result<Self, String> {
        let wrong = || format!("`{text}` is not a probability: expected a number from 0 to 1, or `0%` to `100%`");
        let (whole, fraction) = text.split_once('.').unwrap_or((text, "0"));
        // Twelve decimals are finer than 2^-32, and more digits could overflow.
        let digits: String = fraction.chars().chain("000000000000".chars()).take(12).collect();
        if whole.is_empty() || fraction.is_empty() || !fraction.bytes().all(|b| b.is_ascii_digit()) {
            return Err(wrong());
        }
        const SCALE: u128 = 1_000_000_000_000;
        let whole: u128 = whole.parse().map_err(|_| wrong())?;
        let scaled = whole.saturating_mul(SCALE).saturating_add(digits.parse().map_err(|_| wrong())?);
        if scaled > SCALE {
            return Err(wrong());
        }
        Ok(Chance(((scaled << 32).div_euclid(SCALE) + u128::from((scaled << 32) % SCALE * 2 >= SCALE)) as u64))
    }

    /// Parses `5%`. It moves the decimal point, so that the result is exactly that of `0.05`.
    fn of_percentage(text: &str) -> Option<Self> {
        let (number, "", "%") = crate::node::split_amount(text) else { return None };
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let whole: u64 = format!("0{whole}").parse().ok().filter(|_| number.ends_with(|c: char| c.is_ascii_digit()))?;
        Chance::from_decimal(&format!("{}.{:02}{fraction}", whole / 100, whole % 100)).ok()
    }
}

impl serde::Serialize for Chance {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        // Nine decimals distinguish all probabilities, and reading them again gives the same value.
        let billionths = (u128::from(self.0) * 1_000_000_000 + (1 << 31)) >> 32;
        let decimal = format!("{}.{:09}", billionths / 1_000_000_000, billionths % 1_000_000_000);
        decimal.parse::<f64>().map_err(serde::ser::Error::custom)?.serialize(serializer)
    }
}

impl<'de> serde::Deserialize<'de> for Chance {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        const EXPECTED: &str = "expected a probability: a number from 0 to 1, or a percentage such as \"5%\"";
        let number = match serde_json::Value::deserialize(deserializer)? {
            serde_json::Value::Number(number) => number,
            serde_json::Value::String(text) if text.ends_with('%') => {
                let wrong = || format!("`{text}` is not a probability: expected `0%` to `100%`");
                return Chance::of_percentage(&text).ok_or_else(|| serde::de::Error::custom(wrong()));
            }
            serde_json::Value::String(text) if !text.starts_with('-') => {
                text.parse().map_err(|_| serde::de::Error::custom(EXPECTED))?
            }
            _ => return Err(serde::de::Error::custom(EXPECTED)),
        };
        // This is the text from the file, because a number is printed in its shortest form.
        let mut text = number.to_string();
        if let Some((mantissa, exponent)) = text.split_once("e-") {
            let zeros = exponent.parse::<usize>().unwrap_or(400).min(400);
            text = format!("0.{}{}", "0".repeat(zeros.saturating_sub(1)), mantissa.replace('.', ""));
        }
        Chance::from_decimal(&text).map_err(serde::de::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// These words decide every recorded run.
    #[test]
    fn streams_are_pinned() {
        let mut stream = Stream::new(42, Purpose::Link, 7);
        let words: Vec<u64> = (0..3).map(|_| stream.next_word()).collect();
        assert_eq!(words, [3927016787805701638, 3501240322520876828, 16053298153419164387]);
    }

    #[test]
    fn streams_differ_by_seed_purpose_and_entity() {
        let first = |seed, purpose, entity| Stream::new(seed, purpose, entity).next_word();
        let mut seen = std::collections::BTreeSet::new();
        for seed in 0..4 {
            for purpose in [Purpose::Choices, Purpose::Timer, Purpose::Link, Purpose::Client] {
                for entity in [0, 1, 2, 1 << 32, 1 << 40] {
                    assert!(seen.insert(first(seed, purpose, entity)), "{seed} {purpose:?} {entity}");
                }
            }
        }
    }

    #[test]
    fn a_draw_stays_within_its_bounds_and_reaches_both_ends() {
        assert_eq!((below(0, 10), below(u64::MAX, 10)), (0, 9));
        let span = Span::new(Nanos(5), Nanos(8));
        assert_eq!((within(0, span), within(u64::MAX, span)), (Nanos(5), Nanos(8)));
        let mut stream = Stream::new(1, Purpose::Choices, 0);
        let mut counts = [0u32; 5];
        (0..5000).for_each(|_| counts[stream.below(5) as usize] += 1);
        assert!(counts.iter().all(|c| (900..1100).contains(c)), "{counts:?}");
    }

    #[test]
    fn a_percentage_equals_its_decimal_number() {
        let read = |json: &str| serde_json::from_str::<Chance>(json).ok();
        for (percent, number) in [("5%", "0.05"), ("0.1 %", "0.001"), (".5%", "0.005"), ("100%", "1"), ("0%", "0")] {
            assert_eq!(read(&format!("{percent:?}")), Some(read(number).unwrap()), "{percent}");
        }
        for wrong in ["%", "5", "100.1%", "-5%", "5%%", "1,5%", "1.2.3%"] {
            assert_eq!(read(&format!("{wrong:?}")), None, "{wrong}");
        }
    }

    #[test]
    fn probabilities_are_read_from_their_decimal_text() {
        assert_eq!(Chance::from_decimal("0"), Ok(Chance::NEVER));
        assert_eq!(Chance::from_decimal("1"), Ok(Chance::ALWAYS));
        assert_eq!(Chance::from_decimal("0.5"), Ok(Chance(1 << 31)));
        assert_eq!(Chance::from_decimal("0.01"), Ok(Chance(42_949_673)));
        for wrong in ["1.01", "-0.1", "", ".", "0.", "2", "0.1e3", "x"] {
            assert!(Chance::from_decimal(wrong).is_err(), "{wrong}");
        }
        for text in ["0.01", "0.3", "1", "0", "0.000001", "1e-7"] {
            let chance: Chance = serde_json::from_str(text).unwrap();
            let written = serde_json::to_string(&chance).unwrap();
            assert_eq!(serde_json::from_str::<Chance>(&written).unwrap(), chance, "{text} -> {written}");
        }
    }
}

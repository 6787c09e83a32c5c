//! The digest of a run: a 128-bit hash of every step and all data in it.
//!
//! [`Digest`] is a [`Hasher`], so it accepts every type that derives `Hash`. It reads each integer as 64 bits,
//! little-endian, so the width of an integer or pointer does not matter. Rust permits one exception: a slice of plain
//! integers such as `[u64]` may be hashed as raw bytes. To avoid this, wrap the elements in a newtype that derives
//! `Hash`.

use crate::node::mix;
use std::fmt;
use std::hash::{Hash, Hasher};

/// A running 128-bit hash. Two runs with the same digest are the same run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Digest {
    first: u64,
    second: u64,
}

/// Both multipliers are odd, so multiplication loses no information. The first one is 2^64 divided by the golden ratio.
const FIRST: u64 = 0x9E37_79B9_7F4A_7C15;
const SECOND: u64 = 0xD6E8_FEB8_6659_FD93;

impl Default for Digest {
    fn default() -> Self {
        Digest { first: 0x243F_6A88_85A3_08D3, second: 0x1319_8A2E_0370_7344 }
    }
}

impl Digest {
    /// Adds a word. From the same state, different words always lead to different states, so no difference gets lost.
    #[inline]
    pub fn absorb(&mut self, word: u64) {
        let mixed = (self.first ^ word).wrapping_mul(FIRST);
        self.first = mixed ^ (mixed >> 32);
        #[expect(clippy::manual_rotate, reason = "`rotate_left` stays a call in crates that share generic code")]
        let rotated = self.second << 23 | self.second >> 41;
        self.second = (rotated ^ word).wrapping_add(self.first).wrapping_mul(SECOND);
    }

    /// Returns the digest of everything added so far.
    pub fn value(&self) -> u128 {
        let mut last = *self;
        for word in [1, 2, 3] {
            last.absorb(word);
        }
        u128::from(last.first) << 64 | u128::from(last.second ^ (last.second >> 29))
    }

    /// Returns a 64-bit hash of a single value. It is cheaper than [`Digest::of`] and serves for sets of values already
    /// seen and for sums of hashes.
    #[inline]
    pub fn fingerprint<T: Hash + ?Sized>(value: &T) -> u64 {
        let mut digest = Digest::default();
        value.hash(&mut digest);
        mix(digest.first ^ digest.second)
    }

    /// Does what [`Digest::of`] does with many bytes. It is compiled here, so it is quick in every crate.
    #[inline(never)]
    pub fn of_bytes(bytes: &[u8]) -> u128 {
        Digest::of(bytes)
    }

    /// Returns the digest of a single value.
    pub fn of<T: Hash + ?Sized>(value: &T) -> u128 {
        let mut digest = Digest::default();
        value.hash(&mut digest);
        digest.value()
    }
}

/// Prints `d4:` and 32 hexadecimal digits. The version `d4` changes when a seed leads to a different run, or when a run
/// gets a different digest.
impl fmt::Display for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "d4:{:032x}", self.value())
    }
}

impl Hasher for Digest {
    fn finish(&self) -> u64 {
        self.value() as u64
    }

    fn write(&mut self, bytes: &[u8]) {
        self.absorb(bytes.len() as u64);
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.absorb(u64::from_le_bytes(*word));
        }
        match bytes.last_chunk() {
            _ if rest.is_empty() => {}
            Some(last) => self.absorb(u64::from_le_bytes(*last) >> (64 - 8 * rest.len())),
            None => self.absorb(rest.iter().rfold(0, |word, byte| word << 8 | u64::from(*byte))),
        }
    }

    #[inline]
    fn write_u8(&mut self, word: u8) {
        self.absorb(u64::from(word));
    }
    #[inline]
    fn write_u16(&mut self, word: u16) {
        self.absorb(u64::from(word));
    }
    #[inline]
    fn write_u32(&mut self, word: u32) {
        self.absorb(u64::from(word));
    }
    #[inline]
    fn write_u64(&mut self, word: u64) {
        self.absorb(word);
    }
    #[inline]
    fn write_u128(&mut self, word: u128) {
        self.absorb(word as u64);
        self.absorb((word >> 64) as u64);
    }
    #[inline]
    fn write_usize(&mut self, word: usize) {
        self.absorb(word as u64);
    }
    #[inline]
    fn write_i8(&mut self, word: i8) {
        self.absorb(i64::from(word) as u64);
    }
    #[inline]
    fn write_i16(&mut self, word: i16) {
        self.absorb(i64::from(word) as u64);
    }
    #[inline]
    fn write_i32(&mut self, word: i32) {
        self.absorb(i64::from(word) as u64);
    }
    #[inline]
    fn write_i64(&mut self, word: i64) {
        self.absorb(word as u64);
    }
    #[inline]
    fn write_i128(&mut self, word: i128) {
        self.write_u128(word as u128);
    }
    #[inline]
    fn write_isize(&mut self, word: isize) {
        self.absorb(word as i64 as u64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// If these values change, every recorded digest changes too, and `d4` must become `d5`.
    #[test]
    fn values_are_pinned() {
        assert_eq!(Digest::default().to_string(), "d4:3a740d7336b91e8f5fa1a75a955d835b");
        assert_eq!(Digest::of(&(1u8, 2u64, "three")), 3_702_640_400_769_795_720_817_999_746_319_534_994);
    }

    #[test]
    fn every_word_counts_and_so_does_their_order() {
        let of = |words: &[u64]| {
            let mut digest = Digest::default();
            words.iter().for_each(|w| digest.absorb(*w));
            digest.value()
        };
        let mut seen = std::collections::BTreeSet::new();
        for words in [&[][..], &[0], &[0, 0], &[1], &[1, 0], &[0, 1], &[u64::MAX]] {
            assert!(seen.insert(of(words)), "{words:?}");
        }
    }

    #[test]
    fn bytes_are_their_length_and_words_filled_with_zeros() {
        let all: Vec<u8> = (1..=24).collect();
        for length in 0..=all.len() {
            let (mut digest, mut expected) = (Digest::default(), Digest::default());
            digest.write(&all[..length]);
            expected.absorb(length as u64);
            for part in all[..length].chunks(8) {
                expected.absorb(u64::from_le_bytes(std::array::from_fn(|place| *part.get(place).unwrap_or(&0))));
            }
            assert_eq!(digest, expected, "{length} bytes");
        }
    }

    #[test]
    fn the_width_of_an_integer_does_not_matter() {
        assert_eq!(Digest::of(&7u8), Digest::of(&7usize));
        assert_eq!(Digest::of(&-7i32), Digest::of(&-7isize));
    }
}

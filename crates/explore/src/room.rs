//! Computes memory sizes. They come from lengths and capacities, and are therefore the same in every run.

use splitbrain_core::node::Digest;
use std::hash::Hasher;

/// Returns the size of a list in bytes. If `more` elements make it grow, this includes both the old and the new
/// allocation.
#[inline]
pub(super) fn of_list<T>(list: &Vec<T>, more: usize) -> usize {
    let (room, needed) = (list.capacity(), list.len() + more);
    let growth = if needed > room { needed.max(2 * room) } else { 0 };
    (room + growth) * size_of::<T>()
}

/// The estimated number of bytes behind the pointers of a value, for each byte that its hash reads. A tree with one
/// entry has room for eleven, a list may have room for twice its length, and each allocation has a header. (Measured
/// for searches of every protocol: the resident memory stays below the computed size.)
const PER_BYTE_HASHED: usize = 8;

/// Computes the digest of a value and estimates its size, in one pass over it.
#[derive(Default)]
pub(super) struct Measurer {
    pub digest: Digest,
    hashed: usize,
}

impl Measurer {
    /// Returns the approximate number of bytes behind the pointers of the hashed value.
    pub fn bytes(&self) -> usize {
        PER_BYTE_HASHED * self.hashed
    }

    // A copy for every field of every state would take long to compile.
    #[inline(never)]
    fn word(&mut self, word: u64, bytes: usize) {
        self.digest.absorb(word);
        self.hashed = self.hashed.wrapping_add(bytes);
    }
}

impl Hasher for Measurer {
    fn write(&mut self, bytes: &[u8]) {
        self.digest.write(bytes);
        self.hashed += bytes.len();
    }

    #[inline]
    fn write_u8(&mut self, word: u8) {
        self.word(word.into(), 1);
    }

    #[inline]
    fn write_u32(&mut self, word: u32) {
        self.word(word.into(), 4);
    }

    #[inline]
    fn write_u64(&mut self, word: u64) {
        self.word(word, 8);
    }

    #[inline]
    fn write_usize(&mut self, word: usize) {
        self.word(word as u64, 8);
    }

    fn finish(&self) -> u64 {
        self.digest.finish()
    }
}

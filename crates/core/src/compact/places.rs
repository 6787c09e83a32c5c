//! The index of a [`Lookup`](super::Lookup): a hash table of places, with linear probing. All types of maps share it.
//!
//! Most keys end with a counter, such as the number of a request, and the latest ones are used most. Such keys get
//! neighbouring slots, so a large table needs few lines of the cache at a time.

use std::hash::{Hash, Hasher};

/// The number of consecutive keys that get neighbouring slots.
const BLOCK: u64 = 16;
/// The distance between the slots that a search tries. It passes a whole block, and is odd to reach every slot.
const STRIDE: usize = 17;
/// Multiplying by this divides by [`STRIDE`], modulo the length of any table.
const STRIDE_INVERSE: usize = 0xF0F0_F0F1;

/// Returns the hash of a key. It decides only where the key is stored, so it can change between versions.
#[inline(always)]
pub(super) fn hash_of<K: Hash + ?Sized>(key: &K) -> u64 {
    let mut hasher = Quick { earlier: 0x243F_6A88_85A3_08D3, last: 0 };
    key.hash(&mut hasher);
    hasher.finish()
}

/// A hasher that needs one multiplication for each word.
struct Quick {
    earlier: u64,
    last: u64,
}

#[inline(always)]
fn fold(word: u64) -> u64 {
    let product = u128::from(word).wrapping_mul(0x9E37_79B9_7F4A_7C15);
    product as u64 ^ (product >> 64) as u64
}

impl Hasher for Quick {
    #[inline(always)]
    fn finish(&self) -> u64 {
        let block = fold(self.earlier ^ (self.last / BLOCK)).wrapping_mul(0xD6E8_FEB8_6659_FD93);
        block.wrapping_add((self.last % BLOCK) << 32)
    }

    fn write(&mut self, bytes: &[u8]) {
        let (words, rest) = bytes.as_chunks();
        for word in words {
            self.write_u64(u64::from_le_bytes(*word));
        }
        self.write_u64(rest.iter().fold(1, |word, byte| word << 8 | u64::from(*byte)));
    }

    #[inline(always)]
    fn write_u64(&mut self, word: u64) {
        (self.earlier, self.last) = (fold(self.earlier ^ self.last), word);
    }

    #[inline(always)]
    fn write_u8(&mut self, word: u8) {
        self.write_u64(u64::from(word));
    }

    #[inline(always)]
    fn write_u32(&mut self, word: u32) {
        self.write_u64(u64::from(word));
    }

    #[inline(always)]
    fn write_usize(&mut self, word: usize) {
        self.write_u64(word as u64);
    }
}

/// The upper half of a hash, and the place of its entry.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Slot {
    hash: u32,
    place: u32,
}

const EMPTY: Slot = Slot { hash: 0, place: u32::MAX };

/// The slots. Their number is 0 or a power of two, and at most half of them are in use.
#[derive(Clone, Default)]
pub(super) struct Places(Vec<Slot>);

impl Places {
    /// Returns the place with this hash that `has_key` accepts.
    #[inline(always)]
    pub fn find(&self, hash: u64, has_key: impl Fn(usize) -> bool) -> Option<usize> {
        let (hash, mask) = ((hash >> 32) as u32, self.0.len().wrapping_sub(1));
        let mut index = hash as usize;
        loop {
            let slot = *self.0.get(index & mask)?;
            if slot.place == EMPTY.place {
                return None;
            }
            if slot.hash == hash && has_key(slot.place as usize) {
                return Some(slot.place as usize);
            }
            index = index.wrapping_add(STRIDE);
        }
    }

    /// Removes all places and keeps the memory.
    pub fn clear(&mut self) {
        self.0.fill(EMPTY);
    }

    /// Adds the place of a new last entry.
    pub fn push(&mut self, hash: u64, place: usize) {
        assert!(place < 1 << 31, "a table has more than 2^31 entries");
        if place * 2 >= self.0.len() {
            // A small table grows faster, because most of its cost is the growing.
            let length = (self.0.len() * if place < 1 << 12 { 4 } else { 2 }).max(8);
            for slot in std::mem::replace(&mut self.0, vec![EMPTY; length]) {
                if slot != EMPTY {
                    self.put(slot);
                }
            }
        }
        self.put(Slot { hash: (hash >> 32) as u32, place: place as u32 });
    }

    #[inline(always)]
    fn put(&mut self, slot: Slot) {
        let index = self.index_of(slot.hash, EMPTY.place);
        self.0[index] = slot;
    }

    /// Returns the first slot with this place, from the one at which the search for a hash starts.
    #[inline(always)]
    fn index_of(&self, hash: u32, place: u32) -> usize {
        let mask = self.0.len() - 1;
        let mut index = hash as usize & mask;
        while self.0[index].place != place {
            index = (index + STRIDE) & mask;
        }
        index
    }

    /// Removes an entry and gives its place to the last one. Each is a hash with a place.
    pub fn swap_remove(&mut self, removed: (u64, usize), last: (u64, usize)) {
        let [mut hole, moved] = [removed, last].map(|(hash, place)| self.index_of((hash >> 32) as u32, place as u32));
        self.0[moved].place = removed.1 as u32;

        // A search ends at an empty slot, so later slots move up if their search passes the hole (Knuth, algorithm R).
        let mask = self.0.len() - 1;
        let mut index = (hole + STRIDE) & mask;
        while self.0[index] != EMPTY {
            let tries_since = |start: usize| index.wrapping_sub(start).wrapping_mul(STRIDE_INVERSE) & mask;
            if tries_since(self.0[index].hash as usize) >= tries_since(hole) {
                self.0[hole] = self.0[index];
                hole = index;
            }
            index = (index + STRIDE) & mask;
        }
        self.0[hole] = EMPTY;
    }
}

//! A hash table with 128-bit keys: fingerprints and digests.
//!
//! The visited states are in such tables. The keys are in an array of their own, with open
//! addressing. A set of fingerprints takes 16 bytes per slot, and most lookups read a single cache line. The table is
//! never iterated, so its order cannot affect a result.

/// A map from 128-bit keys to values. The key 0 is not allowed. `Table<()>` is a set and stores no values.
pub(super) struct Table<V> {
    /// The keys, with 0 for a free slot. The length is a power of two.
    keys: Vec<u128>,
    values: Vec<V>,
    len: usize,
}

const SLOTS_AT_FIRST: usize = 64;

impl<V: Copy + Default> Table<V> {
    pub fn new() -> Self {
        Table { keys: vec![0; SLOTS_AT_FIRST], values: vec![V::default(); SLOTS_AT_FIRST], len: 0 }
    }

    /// Returns the size in bytes. If the next new key makes the table grow, this includes the memory needed meanwhile.
    #[inline]
    pub fn bytes(&self) -> usize {
        self.bytes_with(1)
    }

    /// Returns the size in bytes while `more` new keys are added.
    #[inline]
    pub fn bytes_with(&self, more: usize) -> usize {
        let needed = ((self.len + more) * 4).div_ceil(3).next_power_of_two();
        let slots = if needed > self.keys.len() { needed + needed / 2 } else { self.keys.len() };
        slots * (size_of::<u128>() + size_of::<V>())
    }

    /// Returns the first slot in which a key may be.
    #[inline]
    fn home(&self, key: u128) -> usize {
        // The keys are random. The upper half selects the shard.
        key as usize & self.keys.len().wrapping_sub(1)
    }

    /// Loads the slots of these keys into the cache. No load depends on another, so the processor waits for many at
    /// once.
    #[inline]
    pub fn warm(&self, keys: &[u128]) {
        let mut sum = 0;
        for key in keys {
            sum ^= self.keys[self.home(*key)] as u64;
        }
        std::hint::black_box(sum);
    }

    /// Returns the slot that contains the key, or the free slot where it belongs.
    #[inline(always)]
    fn slot(&self, key: u128) -> usize {
        assert_ne!(key, 0, "0 marks a free slot");
        let mask = self.keys.len() - 1;
        let mut slot = self.home(key);
        loop {
            slot &= mask;
            if self.keys[slot] == key || self.keys[slot] == 0 {
                return slot;
            }
            slot = slot.wrapping_add(1);
        }
    }

    #[inline]
    pub fn get(&self, key: u128) -> Option<V> {
        let slot = self.slot(key);
        (self.keys[slot] == key).then(|| self.values[slot])
    }

    /// Adds a key with its value. If the key already exists, changes nothing and returns false.
    #[inline(always)]
    pub fn insert(&mut self, key: u128, value: V) -> bool {
        let slot = self.slot(key);
        if self.keys[slot] == key {
            return false;
        }
        self.keys[slot] = key;
        self.values[slot] = value;
        self.len += 1;
        // With more than three quarters of the slots in use, runs of full slots grow quickly.
        if self.len * 4 > self.keys.len() * 3 {
            self.grow();
        }
        true
    }

    #[cold]
    fn grow(&mut self) {
        let slots = self.keys.len() * 2;
        let keys = std::mem::replace(&mut self.keys, free_slots(slots));
        let values = std::mem::replace(&mut self.values, vec![V::default(); slots]);
        for (key, value) in keys.into_iter().zip(values).filter(|(key, _)| *key != 0) {
            let slot = self.slot(key);
            self.keys[slot] = key;
            self.values[slot] = value;
        }
    }
}

/// Writes the zeros instead of asking for zeroed memory. A page that is first read and then written faults twice.
fn free_slots(count: usize) -> Vec<u128> {
    let mut slots = std::hint::black_box(Vec::with_capacity(count));
    slots.resize(count, 0);
    slots
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_keeps_the_first_value_of_each_key() {
        let mut table = Table::new();
        for key in (1..=10_000u128).chain((1..=100).map(|k| k << 64)) {
            assert!(table.insert(key, key as u32));
            assert!(!table.insert(key, 7));
        }
        assert_eq!(table.len, 10_100);
        for key in 1..=10_000u128 {
            assert_eq!(table.get(key), Some(key as u32));
            assert_eq!(table.get(key << 64), (key <= 100).then_some(0));
            assert_eq!(table.get(key << 32 | key), None);
        }
    }
}

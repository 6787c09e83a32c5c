//! A hash table whose keys are pairs of small numbers. The search looks up at least one pair in each step.
//!
//! These tables are small next to the visited states, so they spend memory on speed: a key lies next to its value, and
//! few slots are in use, so that the first one is nearly always right.

/// A key, or 0 for a free slot, and its value.
type Slot<V> = (u64, V);

pub(super) struct Pairs<V> {
    /// The length is a power of two.
    slots: Vec<Slot<V>>,
    len: usize,
}

const SLOTS_AT_FIRST: usize = 64;
/// Up to this size, at most an eighth of the slots is in use. Later, half of them are.
const SPARSE_SLOTS_MAX: usize = 1 << 14;

impl<V: Copy + Default> Pairs<V> {
    pub fn new() -> Self {
        Pairs { slots: vec![Slot::default(); SLOTS_AT_FIRST], len: 0 }
    }

    /// Returns the size in bytes. If the next new pair makes the table grow, this includes the memory needed meanwhile.
    pub fn bytes(&self) -> usize {
        self.slots.len() * size_of::<Slot<V>>() * if self.is_full() { 3 } else { 1 }
    }

    fn is_full(&self) -> bool {
        self.len >= self.slots.len() / if self.slots.len() < SPARSE_SLOTS_MAX { 8 } else { 2 }
    }

    /// Returns the index of the slot that contains the key, or of the free slot where it belongs.
    #[inline(always)]
    fn place(&self, key: u64) -> usize {
        let mask = self.slots.len().wrapping_sub(1);
        let spread = key.wrapping_mul(0x9E37_79B9_7F4A_7C15);
        let mut place = (spread ^ spread >> 32) as usize & mask;
        while self.slots[place].0 != key && self.slots[place].0 != 0 {
            place = place.wrapping_add(1) & mask;
        }
        place
    }

    #[inline(always)]
    pub fn get(&self, first: u32, second: u32) -> Option<V> {
        let (key, value) = self.slots[self.place(key(first, second))];
        (key != 0).then_some(value)
    }

    /// Adds a new pair.
    pub fn insert(&mut self, first: u32, second: u32, value: V) {
        if self.is_full() {
            self.grow();
        }
        let (key, place) = (key(first, second), self.place(key(first, second)));
        assert!(key != 0 && self.slots[place].0 == 0, "the pair is new, and its first number is below the maximum");
        self.slots[place] = (key, value);
        self.len += 1;
    }

    #[cold]
    fn grow(&mut self) {
        let larger = vec![Slot::default(); self.slots.len() * 2];
        for slot in std::mem::replace(&mut self.slots, larger).into_iter().filter(|(key, _)| *key != 0) {
            let place = self.place(slot.0);
            self.slots[place] = slot;
        }
    }
}

/// Inverts the first number, so that the pair (0, 0) does not look like a free slot.
#[inline(always)]
fn key(first: u32, second: u32) -> u64 {
    u64::from(!first) << 32 | u64::from(second)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_pair_keeps_its_value() {
        let (mut pairs, seconds) = (Pairs::new(), [0, 1, 77, u32::MAX]);
        for first in 0..10_000 {
            seconds.iter().for_each(|second| pairs.insert(first, *second, first ^ second));
        }
        for first in 0..10_000 {
            assert_eq!(seconds.map(|second| pairs.get(first, second)), seconds.map(|second| Some(first ^ second)));
            assert_eq!((pairs.get(first, 2), pairs.get(first + 10_000, 0)), (None, None));
        }
    }
}

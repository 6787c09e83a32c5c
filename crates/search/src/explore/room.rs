//! Computes memory sizes. They come from lengths and capacities, and are therefore the same in every run.

use std::hash::{Hash, Hasher};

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

/// Returns the approximate size of a value in bytes, including the data behind its pointers.
pub(super) fn of_value<T: Hash>(value: &T) -> usize {
    let mut counter = Counter(0);
    value.hash(&mut counter);
    size_of::<T>() + PER_BYTE_HASHED * counter.0
}

/// A hasher that counts the bytes it receives.
struct Counter(usize);

impl Hasher for Counter {
    fn write(&mut self, bytes: &[u8]) {
        self.0 += bytes.len();
    }

    fn finish(&self) -> u64 {
        0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_is_counted_with_its_next_growth() {
        let mut list: Vec<u32> = Vec::with_capacity(4);
        list.extend([1, 2, 3]);
        assert_eq!(of_list(&list, 1), 16);
        assert_eq!(of_list(&list, 2), 16 + 32);
        assert_eq!(of_list(&list, 100), 16 + 4 * 103);
    }

    #[test]
    fn what_lies_behind_pointers_counts() {
        let flat = of_value(&Vec::<u64>::new());
        assert!(of_value(&vec![0u64; 100]) >= flat + 800);
    }
}

//! A stable sort whose code all types share.

use std::cmp::Ordering;

/// Up to this length, insertion sort is fastest, and it allocates nothing.
const SHORT: usize = 16;

/// Sorts with the same results as `sort`, `sort_by` and `sort_by_key`.
pub trait CompactSort<T> {
    fn compact_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    fn compact_sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.compact_sort_by(|one, other| key(one).cmp(&key(other)));
    }

    fn compact_sort(&mut self)
    where
        T: Ord,
    {
        self.compact_sort_by(T::cmp);
    }
}

impl<T> CompactSort<T> for [T] {
    fn compact_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering) {
        sort(self.len(), &mut Slice { items: self, compare });
    }
}

/// A list of any type, whose items are known by their indexes.
trait Items {
    fn compare(&mut self, one: usize, other: usize) -> Ordering;
    fn swap(&mut self, one: usize, other: usize);
}

struct Slice<'s, T, F> {
    items: &'s mut [T],
    compare: F,
}

impl<T, F: FnMut(&T, &T) -> Ordering> Items for Slice<'_, T, F> {
    fn compare(&mut self, one: usize, other: usize) -> Ordering {
        (self.compare)(&self.items[one], &self.items[other])
    }

    fn swap(&mut self, one: usize, other: usize) {
        self.items.swap(one, other);
    }
}

fn sort(length: usize, items: &mut dyn Items) {
    if length <= SHORT {
        for mut place in 1..length {
            while place > 0 && items.compare(place, place - 1).is_lt() {
                items.swap(place, place - 1);
                place -= 1;
            }
        }
        return;
    }

    // Find the index from which each place gets its item.
    let mut sources: Vec<usize> = (0..length).collect();
    sources.sort_by(|one, other| items.compare(*one, *other));

    // Follow each cycle of this permutation. A place that has its item becomes its own source.
    for start in 0..length {
        let mut place = start;
        loop {
            let source = std::mem::replace(&mut sources[place], place);
            if source == start {
                break;
            }
            items.swap(place, source);
            place = source;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::mix;

    #[test]
    fn equal_keys_keep_their_order_as_in_the_standard_sort() {
        for length in 0..200 {
            let mut items: Vec<(u64, u64)> = (0..length).map(|place| (mix(length << 8 | place) % 9, place)).collect();
            let mut expected = items.clone();
            expected.sort_by_key(|(key, _)| *key);
            items.compact_sort_by_key(|(key, _)| *key);
            assert_eq!(items, expected);
        }
    }
}

//! A map in the order of its keys.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;
use std::ops::{Bound, Index, RangeBounds};

use serde::{Serialize, Serializer};

/// A map in the order of its keys.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct SortedMap<K, V>(Vec<(K, V)>);

/// The entries of a map, in the order of its keys.
pub type Entries<'a, K, V> = std::iter::Map<std::slice::Iter<'a, (K, V)>, fn(&'a (K, V)) -> (&'a K, &'a V)>;

/// The keys or the values of a map, in the order of its keys.
pub type Part<'a, K, V, P> = std::iter::Map<std::slice::Iter<'a, (K, V)>, fn(&'a (K, V)) -> &'a P>;

/// The entries of a map in the order of its keys, with values that can be changed.
pub type EntriesMut<'a, K, V> =
    std::iter::Map<std::slice::IterMut<'a, (K, V)>, fn(&'a mut (K, V)) -> (&'a K, &'a mut V)>;

/// Finds an item among sorted, distinct ones, with the result of `binary_search_by`. Most lists are short, and in a
/// long one, the newest keys are used most. So it looks at the end first, and goes through the last few candidates one
/// by one.
#[inline]
pub(super) fn search<T>(sorted: &[T], compare: impl Fn(&T) -> Ordering) -> Result<usize, usize> {
    const FEW: usize = 6;
    let (mut rest, mut skipped) = (sorted, 0_usize);
    let mut middle = if rest.len() > 5 * FEW { rest.len() - FEW } else { rest.len() / 2 };
    while rest.len() > FEW {
        if compare(&rest[middle]).is_gt() {
            rest = &rest[..middle];
        } else {
            (rest, skipped) = (&rest[middle..], skipped.wrapping_add(middle));
        }
        middle = rest.len() / 2;
    }

    while let [earlier @ .., last] = rest {
        match compare(last) {
            Ordering::Greater => rest = earlier,
            Ordering::Equal => return Ok(skipped.wrapping_add(earlier.len())),
            Ordering::Less => break,
        }
    }
    Err(skipped.wrapping_add(rest.len()))
}

/// Returns the places of the entries whose keys are in a range.
pub(super) fn bounds<K: Ord, T>(
    sorted: &[T],
    key: impl Fn(&T) -> &K,
    range: &impl RangeBounds<K>,
) -> std::ops::Range<usize> {
    let from = match range.start_bound() {
        Bound::Unbounded => 0,
        Bound::Included(start) => sorted.partition_point(|entry| key(entry) < start),
        Bound::Excluded(start) => sorted.partition_point(|entry| key(entry) <= start),
    };
    let to = match range.end_bound() {
        Bound::Unbounded => sorted.len(),
        Bound::Included(end) => sorted.partition_point(|entry| key(entry) <= end),
        Bound::Excluded(end) => sorted.partition_point(|entry| key(entry) < end),
    };
    from..to.max(from)
}

impl<K, V> SortedMap<K, V> {
    /// An empty map.
    #[must_use]
    pub const fn new() -> Self {
        Self(Vec::new())
    }

    /// The number of entries.
    #[must_use]
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Whether there is no entry.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Removes all entries and keeps the memory.
    pub fn clear(&mut self) {
        self.0.clear();
    }

    /// The entries, in the order of their keys.
    pub fn iter(&self) -> Entries<'_, K, V> {
        self.0.iter().map(|(key, value)| (key, value))
    }

    /// The entries, in the order of their keys, with values that can be changed.
    pub fn iter_mut(&mut self) -> EntriesMut<'_, K, V> {
        self.0.iter_mut().map(|(key, value)| (&*key, value))
    }

    /// The keys, in their order.
    pub fn keys(&self) -> Part<'_, K, V, K> {
        self.0.iter().map(|(key, _)| key)
    }

    /// The values, in the order of their keys.
    pub fn values(&self) -> Part<'_, K, V, V> {
        self.0.iter().map(|(_, value)| value)
    }

    /// The values, in the order of their keys, to be changed.
    pub fn values_mut(&mut self) -> impl DoubleEndedIterator<Item = &mut V> + ExactSizeIterator {
        self.0.iter_mut().map(|(_, value)| value)
    }

    /// The values alone, in the order of their keys.
    pub fn into_values(self) -> impl DoubleEndedIterator<Item = V> + ExactSizeIterator {
        self.0.into_iter().map(|(_, value)| value)
    }

    /// The entry with the smallest key.
    #[must_use]
    pub fn first_key_value(&self) -> Option<(&K, &V)> {
        self.0.first().map(|(key, value)| (key, value))
    }

    /// The entry with the largest key.
    #[must_use]
    pub fn last_key_value(&self) -> Option<(&K, &V)> {
        self.0.last().map(|(key, value)| (key, value))
    }

    /// Keeps the entries for which `keep` is true.
    pub fn retain(&mut self, mut keep: impl FnMut(&K, &mut V) -> bool) {
        self.0.retain_mut(|(key, value)| keep(key, value));
    }
}

impl<K: Ord, V> SortedMap<K, V> {
    fn place<Q: Ord + ?Sized>(&self, key: &Q) -> Result<usize, usize>
    where
        K: Borrow<Q>,
    {
        search(&self.0, |(other, _)| other.borrow().cmp(key))
    }

    #[inline]
    fn place_of_dense(&self, key: &K, number: usize) -> Result<usize, usize> {
        if self.0.get(number).is_some_and(|(other, _)| other == key) { Ok(number) } else { self.place(key) }
    }

    /// Does what [`SortedMap::get`] does. It needs no search if the map has exactly `number` smaller keys.
    #[inline]
    pub fn get_dense(&self, key: &K, number: usize) -> Option<&V> {
        self.place_of_dense(key, number).ok().map(|place| &self.0[place].1)
    }

    /// Does what [`SortedMap::entry`] does. It needs no search if the map has exactly `number` smaller keys.
    #[inline]
    pub fn entry_dense(&mut self, key: K, number: usize) -> Entry<'_, K, V> {
        match self.place_of_dense(&key, number) {
            Ok(place) => Entry::Occupied(&mut self.0[place].1),
            Err(place) => Entry::Vacant(Vacant { entries: &mut self.0, place, key }),
        }
    }

    /// The value of this key.
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.place(key).ok().map(|place| &self.0[place].1)
    }

    /// The value of this key, to be changed.
    pub fn get_mut<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<&mut V>
    where
        K: Borrow<Q>,
    {
        self.place(key).ok().map(|place| &mut self.0[place].1)
    }

    /// Whether this key has a value.
    pub fn contains_key<Q: Ord + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.place(key).is_ok()
    }

    /// Gives this key a value. Returns the one that it had.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.place(&key) {
            Ok(place) => Some(std::mem::replace(&mut self.0[place].1, value)),
            Err(place) => {
                self.0.insert(place, (key, value));
                None
            }
        }
    }

    /// Removes this key. Returns its value.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        self.place(key).ok().map(|place| self.0.remove(place).1)
    }

    /// The place of this key, with or without a value.
    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        match self.place(&key) {
            Ok(place) => Entry::Occupied(&mut self.0[place].1),
            Err(place) => Entry::Vacant(Vacant { entries: &mut self.0, place, key }),
        }
    }

    /// The entries whose keys are in this range, in the order of their keys.
    pub fn range(&self, range: impl RangeBounds<K>) -> Entries<'_, K, V> {
        self.0[bounds(&self.0, |(key, _)| key, &range)].iter().map(|(key, value)| (key, value))
    }

    /// The entries whose keys are in this range, with values that can be changed.
    pub fn range_mut(&mut self, range: impl RangeBounds<K>) -> EntriesMut<'_, K, V> {
        let range = bounds(&self.0, |(key, _)| key, &range);
        self.0[range].iter_mut().map(|(key, value)| (&*key, value))
    }

    /// Removes the entries from this key on, and returns them.
    #[must_use]
    pub fn split_off(&mut self, key: &K) -> Self {
        Self(self.0.split_off(self.0.partition_point(|(other, _)| other < key)))
    }
}

/// The place of a key in a map.
pub enum Entry<'a, K, V> {
    /// The key has this value.
    Occupied(&'a mut V),
    /// The key has no value yet.
    Vacant(Vacant<'a, K, V>),
}

/// The place of a key without a value.
pub struct Vacant<'a, K, V> {
    entries: &'a mut Vec<(K, V)>,
    place: usize,
    key: K,
}

impl<'a, K, V> Vacant<'a, K, V> {
    /// Gives the key this value.
    pub fn insert(self, value: V) -> &'a mut V {
        self.entries.insert(self.place, (self.key, value));
        &mut self.entries[self.place].1
    }
}

impl<'a, K, V> Entry<'a, K, V> {
    /// The value of the key. If it has none, it gets this one.
    pub fn or_insert(self, value: V) -> &'a mut V {
        self.or_insert_with(|| value)
    }

    /// The value of the key. If it has none, it gets what `value` returns.
    pub fn or_insert_with(self, value: impl FnOnce() -> V) -> &'a mut V {
        match self {
            Self::Occupied(known) => known,
            Self::Vacant(vacant) => vacant.insert(value()),
        }
    }

    /// The value of the key. If it has none, it gets the default one.
    pub fn or_default(self) -> &'a mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }
}

impl<K, V> Default for SortedMap<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for SortedMap<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

impl<K: Ord, V> Extend<(K, V)> for SortedMap<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
    }
}

impl<K: Ord, V> FromIterator<(K, V)> for SortedMap<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Ord, V, const N: usize> From<[(K, V); N]> for SortedMap<K, V> {
    fn from(entries: [(K, V); N]) -> Self {
        entries.into_iter().collect()
    }
}

impl<K, V> IntoIterator for SortedMap<K, V> {
    type Item = (K, V);
    type IntoIter = std::vec::IntoIter<(K, V)>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl<'a, K, V> IntoIterator for &'a SortedMap<K, V> {
    type Item = (&'a K, &'a V);
    type IntoIter = Entries<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter()
    }
}

impl<'a, K, V> IntoIterator for &'a mut SortedMap<K, V> {
    type Item = (&'a K, &'a mut V);
    type IntoIter = EntriesMut<'a, K, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.iter_mut()
    }
}

impl<Q: Ord + ?Sized, K: Ord + Borrow<Q>, V> Index<&Q> for SortedMap<K, V> {
    type Output = V;

    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("the key has a value")
    }
}

impl<K: Serialize, V: Serialize> Serialize for SortedMap<K, V> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_map(self)
    }
}

#[cfg(test)]
mod tests {
    use crate::node::{Purpose, SortedMap, SortedSet, Stream};
    use std::collections::{BTreeMap, BTreeSet};

    /// Random operations must have the same results as those of the standard library.
    #[test]
    fn they_behave_like_those_of_the_standard_library() {
        let mut draws = Stream::new(1, Purpose::Choices, 0);
        let (mut map, mut tree) = (SortedMap::new(), BTreeMap::new());
        let (mut set, mut tree_set) = (SortedSet::new(), BTreeSet::new());
        for step in 0..5000 {
            let key = draws.below(if step < 2000 { 40 } else { 100 });
            match draws.below(5) {
                0 => assert_eq!(map.remove(&key), tree.remove(&key)),
                1 => assert_eq!(map.insert(key, step), tree.insert(key, step)),
                2 => assert_eq!(map.entry(key).or_default(), tree.entry(key).or_default()),
                3 => assert_eq!(set.insert(key), tree_set.insert(key)),
                _ => assert_eq!(set.remove(&key), tree_set.remove(&key)),
            }
            let range = key..=key + 5;
            assert!(map.range(range.clone()).eq(tree.range(range.clone())));
            assert!(set.range(range.clone()).eq(tree_set.range(range)));
            assert_eq!((map.get(&key), map.first_key_value()), (tree.get(&key), tree.first_key_value()));
            assert_eq!(format!("{map:?} {set:?}"), format!("{tree:?} {tree_set:?}"));
        }
        let (above, tree_above) = (map.split_off(&20), tree.split_off(&20));
        assert!(map.iter().eq(&tree) && above.iter().eq(&tree_above) && !above.is_empty());
    }
}

//! A hash table that does not show its order, so the order can decide nothing.

use crate::node::Digest;
use hashbrown::{HashMap, hash_map};
use rustc_hash::FxBuildHasher;
use std::borrow::Borrow;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Index;

/// A map that only finds values by their keys. Its methods are those of the standard maps.
///
/// Maps with the same entries are equal and have the same hash, so an oracle can contain one. A message, a record or a
/// fact must not, because its hash is part of the digest.
#[derive(Clone)]
pub struct Lookup<K, V>(HashMap<K, V, FxBuildHasher>);

/// A key that may have a value.
pub struct Entry<'m, K, V>(hash_map::Entry<'m, K, V, FxBuildHasher>);

impl<K, V> Lookup<K, V> {
    /// Creates an empty map.
    pub fn new() -> Self {
        Lookup(HashMap::default())
    }

    /// Returns the number of keys.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns whether it has no key.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Changes every value in the same way.
    pub fn update_all(&mut self, update: impl Fn(&mut V)) {
        self.0.values_mut().for_each(update);
    }

    /// Returns the entries in the order of their keys. This sorts them, so use it only in rare steps.
    pub fn sorted(&self) -> Vec<(&K, &V)>
    where
        K: Ord,
    {
        self.sorted_where(|_, _| true)
    }

    /// Returns the entries that `wanted` accepts, in the order of their keys.
    pub fn sorted_where(&self, wanted: impl Fn(&K, &V) -> bool) -> Vec<(&K, &V)>
    where
        K: Ord,
    {
        let entries: Vec<(&K, &V)> = self.0.iter().filter(|(key, value)| wanted(key, value)).collect();
        let order = order(entries.len(), &|one, other| entries[one].0.cmp(entries[other].0));
        order.into_iter().map(|place| entries[place]).collect()
    }
}

/// Sorts the indexes of a list. Through the trait object, all types of keys share one copy of the sort.
fn order(length: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut order = Vec::from_iter(0..length);
    order.sort_unstable_by(|one, other| compare(*one, *other));
    order
}

impl<K: Eq + Hash, V> Lookup<K, V> {
    /// Returns the value of a key.
    pub fn get<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.0.get(key)
    }

    /// Returns the value of a key, to change it.
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        self.0.get_mut(key)
    }

    /// Returns whether it has this key.
    pub fn contains_key<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.0.contains_key(key)
    }

    /// Sets the value of a key, and returns the earlier one.
    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        self.0.insert(key, value)
    }

    /// Removes a key, and returns its value.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        self.0.remove(key)
    }

    /// Keeps the entries for which `keep` is true.
    pub fn retain(&mut self, keep: impl Fn(&K, &V) -> bool) {
        self.0.retain(|key, value| keep(key, value));
    }

    /// Returns the place of a key, with or without a value.
    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry(self.0.entry(key))
    }
}

impl<'m, K: Hash, V> Entry<'m, K, V> {
    pub fn or_insert_with(self, value: impl FnOnce() -> V) -> &'m mut V {
        self.0.or_insert_with(value)
    }

    pub fn or_insert(self, value: V) -> &'m mut V {
        self.0.or_insert(value)
    }

    pub fn or_default(self) -> &'m mut V
    where
        V: Default,
    {
        self.0.or_default()
    }
}

impl<K, V> Default for Lookup<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Eq + Hash, V: PartialEq> PartialEq for Lookup<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.0 == other.0
    }
}

impl<K: Eq + Hash, V: Eq> Eq for Lookup<K, V> {}

impl<K: Hash, V: Hash> Hash for Lookup<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // A sum does not depend on the order.
        state.write_u64(self.0.iter().fold(0, |sum, entry| sum.wrapping_add(Digest::fingerprint(&entry))));
    }
}

impl<K, V> fmt::Debug for Lookup<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The entries would show their order.
        f.debug_struct("Lookup").field("len", &self.len()).finish_non_exhaustive()
    }
}

impl<K: Eq + Hash, V> FromIterator<(K, V)> for Lookup<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        Lookup(HashMap::from_iter(entries))
    }
}

impl<K: Eq + Hash, V> Extend<(K, V)> for Lookup<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        self.0.extend(entries);
    }
}

impl<Q: Eq + Hash + ?Sized, K: Eq + Hash + Borrow<Q>, V> Index<&Q> for Lookup<K, V> {
    type Output = V;

    fn index(&self, key: &Q) -> &V {
        self.get(key).expect("the key is in the map")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::node::mix;
    use std::collections::BTreeMap;

    #[test]
    fn it_answers_like_a_b_tree() {
        let (mut lookup, mut tree) = (Lookup::new(), BTreeMap::new());
        for step in 0..30_000 {
            let key = (mix(step) % 500).to_string();
            match step % 4 {
                0 => assert_eq!(lookup.insert(key.clone(), step), tree.insert(key, step)),
                1 => assert_eq!(lookup.entry(key.clone()).or_insert(step), tree.entry(key).or_insert(step)),
                2 => assert_eq!(lookup.remove(&key), tree.remove(&key)),
                _ => assert_eq!(lookup.get(key.as_str()), tree.get(key.as_str())),
            }
            assert_eq!(lookup.len(), tree.len());
        }

        lookup.retain(|_, step| step % 8 == 0);
        tree.retain(|_, step| *step % 8 == 0);
        assert!(!tree.is_empty() && lookup.sorted().into_iter().eq(&tree));
    }

    #[test]
    fn only_the_entries_make_maps_differ() {
        let map = |entries: &[(u32, u32)]| entries.iter().copied().collect::<Lookup<_, _>>();
        let first = map(&[(1, 10), (2, 20)]);
        for (other, is_same) in [(&[(2, 20), (1, 10)][..], true), (&[(1, 20), (2, 10)], false), (&[(1, 10)], false)] {
            assert_eq!((map(other) == first, Digest::of(&map(other)) == Digest::of(&first)), (is_same, is_same));
        }
    }
}

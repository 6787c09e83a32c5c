//! A hash table that does not show its order, so the order can decide nothing.

use super::places::{Places, hash_of};
use crate::node::Digest;
use std::borrow::Borrow;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Index;

/// A map that only finds values by their keys. Its methods are those of the standard maps.
///
/// Maps with the same entries are equal and have the same hash, so an oracle can contain one. A message, a record or a
/// fact must not, because its hash is part of the digest.
#[derive(Clone)]
pub struct Lookup<K, V> {
    entries: Vec<(K, V)>,
    places: Places,
}

/// A key that may have a value.
pub struct Entry<'m, K, V> {
    map: &'m mut Lookup<K, V>,
    key: K,
}

impl<K, V> Lookup<K, V> {
    pub fn new() -> Self {
        Lookup { entries: Vec::new(), places: Places::default() }
    }

    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Changes every value in the same way.
    pub fn update_all(&mut self, update: impl Fn(&mut V)) {
        self.entries.iter_mut().for_each(|(_, value)| update(value));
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
        let all = self.entries.iter().map(|(key, value)| (key, value));
        let mut entries: Vec<(&K, &V)> = all.filter(|(key, value)| wanted(key, value)).collect();
        entries.sort_by_key(|(key, _)| *key);
        entries
    }
}

impl<K: Eq + Hash, V> Lookup<K, V> {
    /// Returns the place of a key in `entries`, or else its hash.
    fn find<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> Result<usize, u64>
    where
        K: Borrow<Q>,
    {
        let hash = hash_of(key);
        self.places.find(hash, |place| self.entries[place].0.borrow() == key).ok_or(hash)
    }

    fn push(&mut self, hash: u64, key: K, value: V) -> usize {
        let place = self.entries.len();
        self.places.push(hash, place);
        self.entries.push((key, value));
        place
    }

    pub fn get<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        Some(&self.entries[self.find(key).ok()?].1)
    }

    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        let place = self.find(key).ok()?;
        Some(&mut self.entries[place].1)
    }

    pub fn contains_key<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> bool
    where
        K: Borrow<Q>,
    {
        self.find(key).is_ok()
    }

    pub fn insert(&mut self, key: K, value: V) -> Option<V> {
        match self.find(&key) {
            Ok(place) => Some(std::mem::replace(&mut self.entries[place].1, value)),
            Err(hash) => {
                self.push(hash, key, value);
                None
            }
        }
    }

    pub fn remove(&mut self, key: &K) -> Option<V> {
        let place = self.find(key).ok()?;
        let last = self.entries.len() - 1;
        self.places.swap_remove((hash_of(key), place), (hash_of(&self.entries[last].0), last));
        Some(self.entries.swap_remove(place).1)
    }

    /// Keeps the entries for which `keep` is true.
    pub fn retain(&mut self, keep: impl Fn(&K, &V) -> bool) {
        self.entries.retain(|(key, value)| keep(key, value));
        self.places.clear();
        for (place, (key, _)) in self.entries.iter().enumerate() {
            self.places.push(hash_of(key), place);
        }
    }

    pub fn entry(&mut self, key: K) -> Entry<'_, K, V> {
        Entry { map: self, key }
    }
}

impl<'m, K: Eq + Hash, V> Entry<'m, K, V> {
    pub fn or_insert_with(self, value: impl FnOnce() -> V) -> &'m mut V {
        let Entry { map, key } = self;
        let place = map.find(&key).unwrap_or_else(|hash| map.push(hash, key, value()));
        &mut map.entries[place].1
    }

    pub fn or_insert(self, value: V) -> &'m mut V {
        self.or_insert_with(|| value)
    }

    pub fn or_default(self) -> &'m mut V
    where
        V: Default,
    {
        self.or_insert_with(V::default)
    }
}

impl<K, V> Default for Lookup<K, V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<K: Eq + Hash, V: PartialEq> PartialEq for Lookup<K, V> {
    fn eq(&self, other: &Self) -> bool {
        self.len() == other.len() && self.entries.iter().all(|(key, value)| other.get(key) == Some(value))
    }
}

impl<K: Eq + Hash, V: Eq> Eq for Lookup<K, V> {}

impl<K: Hash, V: Hash> Hash for Lookup<K, V> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        // A sum does not depend on the order.
        state.write_u64(self.entries.iter().fold(0, |sum, entry| sum.wrapping_add(Digest::fingerprint(entry))));
    }
}

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for Lookup<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.entries.iter().map(|(key, value)| (key, value))).finish()
    }
}

impl<K: Eq + Hash, V> FromIterator<(K, V)> for Lookup<K, V> {
    fn from_iter<I: IntoIterator<Item = (K, V)>>(entries: I) -> Self {
        let mut map = Self::new();
        map.extend(entries);
        map
    }
}

impl<K: Eq + Hash, V> Extend<(K, V)> for Lookup<K, V> {
    fn extend<I: IntoIterator<Item = (K, V)>>(&mut self, entries: I) {
        for (key, value) in entries {
            self.insert(key, value);
        }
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
    fn consecutive_keys_are_found_while_older_ones_leave() {
        let mut lookup = Lookup::new();
        for number in 0..3_000_u32 {
            for client in 0..3 {
                assert_eq!(lookup.insert((client, number), number), None);
                if let Some(old) = number.checked_sub(80) {
                    assert_eq!(lookup.remove(&(client, old)), Some(old));
                }
            }
        }

        lookup.retain(|(client, _), _| *client == 1);
        assert_eq!([0, 1].map(|client| lookup.get(&(client, 2_999))), [None, Some(&2_999)]);
    }

    /// In a small table, a search goes round several times.
    #[test]
    fn a_removal_from_a_small_table_loses_no_other_key() {
        for size in 1..=64 {
            let mut lookup: Lookup<u64, u64> = (0..size).map(|number| (mix(number), number)).collect();
            for oldest in 0..500 {
                assert_eq!(lookup.remove(&mix(oldest)), Some(oldest), "{size} entries");
                lookup.insert(mix(oldest + size), oldest + size);
            }
        }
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

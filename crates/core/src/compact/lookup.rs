//! A hash table that cannot be iterated, so its order can decide nothing.

use crate::node::Digest;
use hashbrown::HashTable;
use std::borrow::Borrow;
use std::fmt;
use std::hash::Hash;
use std::ops::Index;

/// A map that only finds values by their keys. Its methods are those of the standard maps.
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
}

impl<K: Eq + Hash, V> Lookup<K, V> {
    /// Returns the place of a key in `entries`, or else its hash.
    fn find<Q: Eq + Hash + ?Sized>(&self, key: &Q) -> Result<usize, u64>
    where
        K: Borrow<Q>,
    {
        let hash = Digest::fingerprint(key);
        self.places.find(hash, &|place| self.entries[place].0.borrow() == key).ok_or(hash)
    }

    fn push(&mut self, hash: u64, key: K, value: V) -> usize {
        let place = self.entries.len();
        self.places.insert(hash, place);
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

impl<K: fmt::Debug, V: fmt::Debug> fmt::Debug for Lookup<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.entries.fmt(f)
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

/// The places of entries, with their hashes. All types of maps share this code.
#[derive(Clone, Default)]
struct Places(HashTable<(u64, usize)>);

impl Places {
    fn find(&self, hash: u64, has_key: &dyn Fn(usize) -> bool) -> Option<usize> {
        self.0.find(hash, |(other, place)| *other == hash && has_key(*place)).map(|(_, place)| *place)
    }

    fn insert(&mut self, hash: u64, place: usize) {
        self.0.insert_unique(hash, (hash, place), |(hash, _)| *hash);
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
        for step in 0..3000 {
            let key = (mix(step) % 500).to_string();
            match step % 3 {
                0 => assert_eq!(lookup.insert(key.clone(), step), tree.insert(key, step)),
                1 => assert_eq!(lookup.entry(key.clone()).or_insert(step), tree.entry(key).or_insert(step)),
                _ => assert_eq!(lookup.get(key.as_str()), tree.get(key.as_str())),
            }
            assert_eq!(lookup.len(), tree.len());
        }
    }
}

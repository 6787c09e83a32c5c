//! A hash set that does not show its order.

use super::Lookup;
use std::hash::Hash;

/// A set that only says whether it has an element. The limits of [`Lookup`] apply.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LookupSet<T: Eq + Hash>(Lookup<T, ()>);

impl<T: Eq + Hash> LookupSet<T> {
    /// Creates an empty set.
    pub fn new() -> Self {
        LookupSet(Lookup::new())
    }

    /// Returns the number of elements.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns whether it has no element.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether it has this element.
    pub fn contains(&self, element: &T) -> bool {
        self.0.contains_key(element)
    }

    /// Adds an element. Returns whether it is new.
    pub fn insert(&mut self, element: T) -> bool {
        self.0.insert(element, ()).is_none()
    }

    /// Removes an element. Returns whether the set had it.
    pub fn remove(&mut self, element: &T) -> bool {
        self.0.remove(element).is_some()
    }
}

impl<T: Eq + Hash> Default for LookupSet<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T: Eq + Hash> Extend<T> for LookupSet<T> {
    fn extend<I: IntoIterator<Item = T>>(&mut self, elements: I) {
        for element in elements {
            self.insert(element);
        }
    }
}

impl<T: Eq + Hash> FromIterator<T> for LookupSet<T> {
    fn from_iter<I: IntoIterator<Item = T>>(elements: I) -> Self {
        LookupSet(elements.into_iter().map(|element| (element, ())).collect())
    }
}

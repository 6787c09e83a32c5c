//! Concurrent values with one version vector (Almeida et al. 2014, *Scalable and Accurate Causality Tracking for
//! Eventually Consistent Stores*). They are the siblings of Dynamo and the elements of an observed-remove set.

use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_families::version_vector::{Dot, VersionVector};
use std::fmt;

/// Values that no known write has replaced.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Dotted<V> {
    /// All known writes. Those without a value here have been replaced.
    pub seen: VersionVector,
    /// The values, each with the write that it comes from.
    pub values: SortedMap<Dot, V>,
}

impl<V> Default for Dotted<V> {
    fn default() -> Self {
        Dotted { seen: VersionVector::default(), values: SortedMap::new() }
    }
}

impl<V: Copy> Dotted<V> {
    /// Adds a value as the next write of a node.
    pub fn add(&mut self, node: NodeId, value: V) -> Dot {
        let dot = self.seen.next(node);
        self.seen.add(dot);
        self.values.insert(dot, value);
        dot
    }

    /// Keeps the values that both copies have, and those that the other side has not seen yet.
    pub fn merge(&mut self, other: &Self) {
        self.values.retain(|dot, _| other.values.contains_key(dot) || !other.seen.contains(*dot));
        let new = other.values.iter().filter(|(dot, _)| !self.seen.contains(**dot));
        self.values.extend(new.map(|(dot, value)| (*dot, *value)));
        self.seen.join(&other.seen);
    }
}

impl<V: fmt::Debug> fmt::Debug for Dotted<V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} after {}", self.values, self.seen)
    }
}

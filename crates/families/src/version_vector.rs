//! Version vectors (Parker et al. 1983) and dots, the names of single writes (Preguiça et al. 2010).

use splitbrain_core::node::{NodeId, SortedMap, debug_is_display, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use std::fmt;
use std::str::FromStr;

/// The name of a write, printed as `n2:5`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Dot {
    /// The node that accepted the write.
    pub node: NodeId,
    /// The number of the write at this node, from 1.
    pub counter: u64,
}

/// A set of writes that contains the first ones of each node. Printed as `n1:3,n2:5`, or `-` if it is empty.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct VersionVector(SortedMap<NodeId, u64>);

impl VersionVector {
    /// Returns the number of writes from a node.
    pub fn get(&self, node: NodeId) -> u64 {
        self.0.get(&node).copied().unwrap_or(0)
    }

    /// Returns the first write of a node that is not in the set.
    pub fn next(&self, node: NodeId) -> Dot {
        Dot { node, counter: self.get(node).saturating_add(1) }
    }

    /// Returns whether the set contains a write.
    pub fn contains(&self, dot: Dot) -> bool {
        self.get(dot.node) >= dot.counter
    }

    /// Returns whether the set contains all writes of another one.
    pub fn includes(&self, other: &Self) -> bool {
        other.dots().all(|dot| self.contains(dot))
    }

    /// Adds a write, and all earlier ones of its node.
    pub fn add(&mut self, dot: Dot) {
        if !self.contains(dot) {
            self.0.insert(dot.node, dot.counter);
        }
    }

    /// Adds all writes of another set.
    pub fn join(&mut self, other: &Self) {
        other.dots().for_each(|dot| self.add(dot));
    }

    /// Iterates over the last write of each node.
    pub fn dots(&self) -> impl Iterator<Item = Dot> {
        self.0.iter().map(|(node, counter)| Dot { node: *node, counter: *counter })
    }

    /// Returns the number of writes in the set.
    pub fn count(&self) -> u64 {
        self.0.values().sum()
    }
}

impl FromIterator<Dot> for VersionVector {
    fn from_iter<I: IntoIterator<Item = Dot>>(dots: I) -> Self {
        let mut vector = Self::default();
        dots.into_iter().for_each(|dot| vector.add(dot));
        vector
    }
}

impl fmt::Display for Dot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.node, self.counter)
    }
}

impl fmt::Display for VersionVector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let dots: Vec<String> = self.dots().map(|dot| dot.to_string()).collect();
        if dots.is_empty() { f.write_str("-") } else { f.write_str(&dots.join(",")) }
    }
}

impl FromStr for VersionVector {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let dot = |word: &str| {
            let (node, counter) = word.split_once(':')?;
            Some(Dot { node: node.parse().ok()?, counter: counter.parse::<u32>().ok()?.into() })
        };
        let vector: Option<Self> = text.split(',').map(dot).collect();
        vector.ok_or_else(|| format!("`{text}` is not a version vector: expected one such as `n1:3,n2:5`"))
    }
}

debug_is_display!(Dot, VersionVector);
serialised_as_text!(Dot, VersionVector);
field_values! {
    Dot: ["n1:3"];
    VersionVector: [];
}

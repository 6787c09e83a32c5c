//! Majorities.

use splitbrain_core::node::NodeId;
use std::fmt;
use std::hash::{Hash, Hasher};

/// Returns the size of the smallest majority of `nodes` nodes. Any two majorities have a node in common.
pub const fn majority(nodes: u32) -> u32 {
    nodes / 2 + 1
}

/// Returns the largest value that a majority of nodes has reached. `reached` contains the value of each node. A leader
/// uses this to compute its commit index.
///
/// # Panics
/// Panics if `reached` is empty.
pub fn reached_by_majority<T: Copy + Ord>(reached: &mut [T]) -> T {
    assert!(!reached.is_empty(), "no node, no majority");
    let needed = majority(reached.len() as u32) as usize;
    // The values are in descending order, so the first `needed` nodes have all reached this one.
    let (_, value, _) = reached.select_nth_unstable_by(needed - 1, |a, b| b.cmp(a));
    *value
}

/// Counts nodes until they form a quorum, for example with their votes. Each node counts only once.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Tally {
    /// One bit for each of the first nodes, so that a small cluster allocates nothing.
    first: u32,
    count: u32,
    /// The other nodes, in ascending order.
    others: Vec<NodeId>,
}

/// Returns the bit of a node in [`Tally::first`], if it has one.
#[inline]
fn bit(node: NodeId) -> Option<u32> {
    1_u32.checked_shl(node.index() as u32)
}

impl Tally {
    /// Creates a tally with one node.
    #[inline]
    pub fn of(node: NodeId) -> Self {
        Tally::default().with(node)
    }

    /// Returns the tally with this node added.
    #[must_use]
    #[inline]
    pub fn with(mut self, node: NodeId) -> Self {
        self.add(node);
        self
    }

    /// Adds a node.
    #[inline]
    pub fn add(&mut self, node: NodeId) {
        let Some(bit) = bit(node) else { return self.add_other(node) };
        self.count += u32::from(self.first & bit == 0);
        self.first |= bit;
    }

    fn add_other(&mut self, node: NodeId) {
        if let Err(place) = self.others.binary_search(&node) {
            self.others.insert(place, node);
            self.count += 1;
        }
    }

    /// Iterates over the counted nodes in ascending order.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        let first = NodeId::all(u32::BITS - self.first.leading_zeros()).filter(|node| self.has(*node));
        first.chain(self.others.iter().copied())
    }

    /// Returns the number of counted nodes.
    pub fn count(&self) -> u32 {
        self.count
    }

    /// Returns whether the node was counted.
    #[inline]
    pub fn has(&self, node: NodeId) -> bool {
        bit(node).map_or_else(|| self.has_other(node), |bit| self.first & bit != 0)
    }

    #[inline(never)]
    fn has_other(&self, node: NodeId) -> bool {
        self.others.binary_search(&node).is_ok()
    }

    /// Returns how many of these nodes were counted.
    pub fn count_among(&self, nodes: &[NodeId]) -> u32 {
        nodes.iter().filter(|node| self.has(**node)).count() as u32
    }

    /// Returns whether the counted nodes are a majority in a cluster of `nodes` nodes.
    pub fn is_majority_of(&self, nodes: u32) -> bool {
        self.count() >= majority(nodes)
    }
}

/// A message or a record may contain a tally, so its hash is a part of digests. It is that of the list of its nodes.
impl Hash for Tally {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_usize(self.count as usize);
        self.nodes().for_each(|node| node.hash(state));
    }
}

impl fmt::Debug for Tally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Tally").field("heard", &self.nodes().collect::<Vec<_>>()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Digest;

    #[test]
    fn two_majorities_always_meet() {
        for nodes in 1..=9 {
            assert!(2 * majority(nodes) > nodes);
            assert!(2 * (majority(nodes) - 1) <= nodes, "{} of {nodes} is not the smallest", majority(nodes));
        }
    }

    #[test]
    fn what_a_majority_has_reached() {
        assert_eq!(reached_by_majority(&mut [5]), 5);
        assert_eq!(reached_by_majority(&mut [1, 9]), 1);
        assert_eq!(reached_by_majority(&mut [7, 1, 3]), 3);
        assert_eq!(reached_by_majority(&mut [1, 2, 3, 4]), 2);
        assert_eq!(reached_by_majority(&mut [9, 9, 9, 0, 0]), 9);
    }

    #[test]
    fn a_tally_of_any_nodes_looks_like_their_sorted_list() {
        let tally = [40, 31, 0, 32, 40, 31].map(NodeId::new).into_iter().fold(Tally::default(), Tally::with);
        let list = [0, 31, 32, 40].map(NodeId::new).to_vec();
        assert!(NodeId::all(70).filter(|node| tally.has(*node)).eq(tally.nodes()));
        assert_eq!((tally.count(), Digest::of(&tally)), (4, Digest::of(&list)));
        assert_eq!(format!("{tally:?}"), "Tally { heard: [n1, n32, n33, n41] }");
    }

    #[test]
    fn a_node_counts_once() {
        let mut tally = Tally::of(NodeId::new(2));
        tally.add(NodeId::new(0));
        tally.add(NodeId::new(2));
        assert_eq!((tally.count(), tally.has(NodeId::new(0)), tally.has(NodeId::new(1))), (2, true, false));
        assert!(tally.is_majority_of(3) && !tally.is_majority_of(4));
        assert_eq!(tally.count_among(&[NodeId::new(1), NodeId::new(2)]), 1);
    }
}

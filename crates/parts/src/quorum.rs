//! Majorities.

use splitbrain_core::node::NodeId;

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
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Tally {
    heard: Vec<NodeId>,
}

impl Tally {
    /// Creates a tally with one node.
    pub fn of(node: NodeId) -> Self {
        Tally { heard: vec![node] }
    }

    /// Returns the tally with this node added.
    #[must_use]
    pub fn with(mut self, node: NodeId) -> Self {
        self.add(node);
        self
    }

    /// Adds a node.
    pub fn add(&mut self, node: NodeId) {
        if let Err(place) = self.heard.binary_search(&node) {
            self.heard.insert(place, node);
        }
    }

    /// Iterates over the counted nodes in ascending order.
    pub fn nodes(&self) -> impl Iterator<Item = NodeId> {
        self.heard.iter().copied()
    }

    /// Returns the number of counted nodes.
    pub fn count(&self) -> u32 {
        self.heard.len() as u32
    }

    /// Returns whether the node was counted.
    pub fn has(&self, node: NodeId) -> bool {
        self.heard.binary_search(&node).is_ok()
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

#[cfg(test)]
mod tests {
    use super::*;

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
    fn a_node_counts_once() {
        let mut tally = Tally::of(NodeId::new(2));
        tally.add(NodeId::new(0));
        tally.add(NodeId::new(2));
        assert_eq!((tally.count(), tally.has(NodeId::new(0)), tally.has(NodeId::new(1))), (2, true, false));
        assert!(tally.is_majority_of(3) && !tally.is_majority_of(4));
        assert_eq!(tally.count_among(&[NodeId::new(1), NodeId::new(2)]), 1);
    }
}

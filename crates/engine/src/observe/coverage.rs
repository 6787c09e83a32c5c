//! The situations that a run has reached. A hunt counts the new ones of each plan.
//!
//! A situation is the kind of a fact, together with the kinds of the two facts before it and with whether the same node
//! emitted the last one. For example, a node votes right after another node has become the leader.

use splitbrain_core::node::{NodeId, mix};

/// The number of situations that are told apart.
pub const SITUATIONS: usize = 4096;

/// A set of situations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Coverage {
    seen: [u64; SITUATIONS / 64],
    /// The kinds of the last two facts, and the node that emitted the last one.
    latest: (u64, u64, u64),
    /// A bit for each kind of fact since [`Coverage::take_kinds`].
    kinds: u64,
}

impl Default for Coverage {
    fn default() -> Self {
        Coverage { seen: [0; SITUATIONS / 64], latest: (0, 0, 0), kinds: 0 }
    }
}

impl Coverage {
    /// Adds the situation in which a node emits a fact of this kind.
    #[inline]
    pub(crate) fn see(&mut self, node: NodeId, kind: usize) {
        let (before, last, by) = self.latest;
        self.kinds |= 1 << (kind % 64);
        let kind = kind as u64 + 1;
        let situation =
            mix(before << 40 | last << 20 | kind << 1 | u64::from(by == node.index() as u64)) as usize % SITUATIONS;
        self.seen[situation / 64] |= 1 << (situation % 64);
        self.latest = (last, kind, node.index() as u64);
    }

    pub(crate) fn take_kinds(&mut self) -> u64 {
        std::mem::take(&mut self.kinds)
    }

    /// Returns the numbers of the situations, below [`SITUATIONS`], in ascending order.
    pub fn situations(&self) -> impl Iterator<Item = usize> {
        let words = self.seen.iter().enumerate().filter(|(_, word)| **word != 0);
        words.flat_map(|(place, word)| (0..64).filter(move |bit| word >> bit & 1 == 1).map(move |bit| place * 64 + bit))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_order_of_facts_and_their_nodes_matter() {
        let run = |facts: &[(u32, usize)]| {
            let mut coverage = Coverage::default();
            facts.iter().for_each(|(node, kind)| coverage.see(NodeId::new(*node), *kind));
            coverage
        };
        let seen: Vec<usize> = run(&[(0, 1), (1, 2)]).situations().collect();
        let new = |facts| run(facts).situations().filter(|situation| !seen.contains(situation)).count();
        assert_eq!((seen.len(), new(&[(0, 1), (1, 2)])), (2, 0), "the same run again");
        assert_eq!(new(&[(0, 1), (0, 2)]), 1, "the same node");
        assert_eq!(new(&[(0, 2), (1, 1)]), 2, "the other order");
    }
}

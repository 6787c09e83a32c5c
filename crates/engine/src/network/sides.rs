//! Sets of directed links that answer in constant time whether they contain a link.

use splitbrain_core::node::NodeId;

/// The links from each of some senders to each of some receivers.
#[derive(Clone, Debug)]
pub(crate) struct Sides {
    /// For each 64 nodes, one bit per sender and one bit per receiver.
    bits: Vec<[u64; 2]>,
}

impl Sides {
    pub fn new(senders: &[NodeId], receivers: &[NodeId]) -> Self {
        let words = senders.iter().chain(receivers).max().map_or(0, |last| last.index() / 64 + 1);
        let mut bits = vec![[0; 2]; words];
        for (side, nodes) in [senders, receivers].into_iter().enumerate() {
            for node in nodes {
                bits[node.index() / 64][side] |= 1 << (node.index() % 64);
            }
        }
        Sides { bits }
    }

    #[inline]
    fn has(&self, side: usize, node: NodeId) -> bool {
        self.bits.get(node.index() / 64).is_some_and(|word| word[side] >> (node.index() % 64) & 1 == 1)
    }

    #[inline]
    pub fn contain(&self, from: NodeId, to: NodeId) -> bool {
        self.has(0, from) & self.has(1, to)
    }

    /// Returns whether the node is a sender or a receiver.
    pub fn touch(&self, node: NodeId) -> bool {
        self.has(0, node) || self.has(1, node)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn links_have_a_direction_in_clusters_of_any_size() {
        let (senders, receivers) = ([0, 64, 130].map(NodeId::new), [63, 64].map(NodeId::new));
        let sides = Sides::new(&senders, &receivers);
        for from in NodeId::all(200) {
            assert_eq!(sides.touch(from), senders.contains(&from) || receivers.contains(&from));
            for to in NodeId::all(200) {
                assert_eq!(sides.contain(from, to), senders.contains(&from) && receivers.contains(&to));
            }
        }
    }
}

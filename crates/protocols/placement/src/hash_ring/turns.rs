//! The peers that a node has not contacted in its current round of gossip.

use splitbrain_core::node::{NodeId, SortedMap};

/// A list that begins with all peers in ascending order. It stores only its changes, because 10,000 whole lists would
/// take 400 MB.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Turns {
    len: u32,
    /// The indexes that have another peer than at first, each with the first index of that peer.
    moved: SortedMap<u32, u32>,
}

impl Turns {
    pub fn all(peers: u32) -> Self {
        Turns { len: peers, moved: SortedMap::new() }
    }

    pub fn len(&self) -> u32 {
        self.len
    }

    /// Returns the peer at an index in the list of the node `me`.
    pub fn peer(&self, index: u32, me: NodeId) -> NodeId {
        let first = self.moved.get(&index).copied().unwrap_or(index);
        NodeId::new(first + u32::from(first as usize >= me.index()))
    }

    /// Removes the peer at an index. The last one takes its place.
    pub fn swap_remove(&mut self, index: u32) {
        self.len -= 1;
        let last = self.moved.remove(&self.len).unwrap_or(self.len);
        if index < self.len {
            self.moved.insert(index, last);
        }
    }
}

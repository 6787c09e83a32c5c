//! The peers that a node has not contacted in its current round of gossip.

use splitbrain_core::node::{NodeId, SortedMap};

/// A list that begins with all peers in ascending order. It stores only its changes, because 10,000 whole lists would
/// take 400 MB.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Turns {
    len: u32,
    /// The places that have another peer than at first, each with the first place of that peer.
    moved: SortedMap<u32, u32>,
}

impl Turns {
    pub fn all(peers: u32) -> Self {
        Turns { len: peers, moved: SortedMap::new() }
    }

    pub fn len(&self) -> u32 {
        self.len
    }

    /// Returns the peer at a place in the list of the node `me`.
    pub fn peer(&self, place: u32, me: NodeId) -> NodeId {
        let first = self.moved.get(&place).copied().unwrap_or(place);
        NodeId::new(first + u32::from(first as usize >= me.index()))
    }

    /// Removes the peer at a place. The last one takes this place.
    pub fn swap_remove(&mut self, place: u32) {
        self.len -= 1;
        let last = self.moved.remove(&self.len).unwrap_or(self.len);
        if place < self.len {
            self.moved.insert(place, last);
        }
    }
}

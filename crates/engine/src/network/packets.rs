//! The fate of what travels between nodes without being a message of their protocol. It is in no counter of messages,
//! and no draw of a scenario changes it.

use crate::network::links::{Fate, Links};
use crate::network::state::Network;
use splitbrain_core::node::{Nanos, NodeId};

impl Network {
    /// Returns when a packet arrives, while [`Network::are_links_plain`]. Returns `None` if it is lost.
    #[inline(always)]
    pub fn plain_fate(&mut self, now: Nanos, from: NodeId, to: NodeId) -> Option<Nanos> {
        self.links.fate_fast(from.index(), to.index(), now, self.model.link(from, to)).1
    }

    /// Returns `None` if the link is cut.
    pub fn fate_of_packet(&mut self, now: Nanos, from: NodeId, to: NodeId, size: u64) -> Option<Fate> {
        (!self.is_cut(from, to)).then(|| self.changed_fate(now, from, to, size))
    }

    /// Draws the fate of a packet from the random numbers of `links`. Returns `None` if the link is cut.
    pub fn fate_on(&mut self, links: &mut Links, now: Nanos, from: NodeId, to: NodeId, size: u64) -> Option<Fate> {
        self.select_kinds(&[]);
        std::mem::swap(&mut self.links, links);
        let fate = self.fate_of_packet(now, from, to, size);
        std::mem::swap(&mut self.links, links);
        fate
    }
}

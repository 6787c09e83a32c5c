//! Rendezvous hashing, also called highest random weight (Thaler & Ravishankar 1998).
//!
//! Every member hashes the key together with its own name, and the member with the highest hash owns the key: "the
//! client picks the server that maps the request to the highest weight". The members do not influence each other, so
//! keys move only to a new member or away from one that leaves.
//!
//! A member of weight w computes w hashes and keeps the highest. If all members together compute W hashes, each of them
//! is equally likely to be the highest. The member therefore owns w of W keys on average. The method of Schindelhauer &
//! Schomaker (2005) uses logarithms instead. It is faster for large weights but needs floating-point numbers.

use crate::parts::placement::hash::hash_site;
use crate::parts::placement::{Member, Zones};
use splitbrain_core::node::NodeId;
use std::cmp::Reverse;

/// The members of a cluster that uses rendezvous hashing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rendezvous {
    zones: Zones,
}

impl Rendezvous {
    /// Adds a member. Does nothing if the node is already a member.
    pub fn join(&mut self, member: Member) {
        self.zones.insert(member);
    }

    /// Removes a member. Does nothing if the node is not a member.
    pub fn leave(&mut self, node: NodeId) {
        self.zones.remove(node);
    }

    /// Returns a value that orders members by their hashes of a key, with the highest hash first. If hashes are equal,
    /// the lower id comes first.
    fn wish(member: Member, key: u64) -> (Reverse<u64>, NodeId) {
        let highest = (0..member.weight).map(|site| hash_site(member.node, site, key)).max();
        (Reverse(highest.unwrap_or(0)), member.node)
    }

    /// Returns the owner of a key, or `None` without members.
    pub fn owner(&self, key: u64) -> Option<NodeId> {
        self.zones.iter().map(|member| Rendezvous::wish(member, key)).min().map(|(_, node)| node)
    }

    /// Iterates over all members in the order in which they are preferred for a key.
    pub fn walk(&self, key: u64) -> impl Iterator<Item = NodeId> + use<> {
        let mut wishes: Vec<_> = self.zones.iter().map(|member| Rendezvous::wish(member, key)).collect();
        wishes.sort_unstable();
        wishes.into_iter().map(|(_, node)| node)
    }

    /// Returns the members.
    pub fn members(&self) -> &Zones {
        &self.zones
    }
}

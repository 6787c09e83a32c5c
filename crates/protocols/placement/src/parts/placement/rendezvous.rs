//! Rendezvous hashing, also called highest random weight (Thaler & Ravishankar 1998).
//!
//! Every member hashes the key together with its own name, and the member with the highest hash owns the key: "the
//! client picks the server that maps the request to the highest weight". The members do not influence each other, so
//! keys move only to a new member or away from one that leaves.
//!
//! A member of weight w computes w hashes and keeps the highest. If all members together compute W hashes, each of them
//! is equally likely to be the highest. The member therefore owns w of W keys on average. The method of Schindelhauer &
//! Schomaker (2005) uses logarithms instead. It is faster for large weights but needs floating-point numbers.

use crate::parts::placement::hash::Site;
use crate::parts::placement::{Member, Salt, Zones};
use splitbrain_core::node::NodeId;
use std::cmp::Reverse;

/// The members of a cluster that uses rendezvous hashing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rendezvous {
    salt: Salt,
    zones: Zones,
}

impl Rendezvous {
    pub(super) fn salted(salt: Salt) -> Self {
        Rendezvous { salt, zones: Zones::default() }
    }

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
    fn wish(&self, member: Member, key: u64) -> (Reverse<u64>, NodeId) {
        let highest = (0..member.weight).map(|site| Site::new(member.node, site).hash(key, self.salt)).max();
        (Reverse(highest.unwrap_or(0)), member.node)
    }

    /// Returns the owner of a key, or `None` without members.
    pub fn owner(&self, key: u64) -> Option<NodeId> {
        self.zones.iter().map(|member| self.wish(member, key)).min().map(|(_, node)| node)
    }

    /// Returns the owner of each key below `keys`.
    pub(super) fn owners(&self, keys: u32) -> Vec<Option<NodeId>> {
        let mut best = vec![(0, self.zones.iter().next().map(|member| member.node)); keys as usize];
        for member in self.zones.iter() {
            for site in (0..member.weight).map(|site| Site::new(member.node, site)) {
                for (key, best) in best.iter_mut().enumerate() {
                    let hash = site.hash(key as u64, self.salt);
                    *best = std::hint::select_unpredictable(hash > best.0, (hash, Some(member.node)), *best);
                }
            }
        }
        best.into_iter().map(|(_, owner)| owner).collect()
    }

    /// Iterates over all members in the order in which they are preferred for a key.
    pub fn walk(&self, key: u64) -> impl Iterator<Item = NodeId> + use<> {
        let mut wishes: Vec<_> = self.zones.iter().map(|member| self.wish(member, key)).collect();
        wishes.sort_unstable();
        wishes.into_iter().map(|(_, node)| node)
    }

    /// Returns the members.
    pub fn members(&self) -> &Zones {
        &self.zones
    }
}

//! A common interface to all placement methods.

use crate::families::placement::{Rules, Scheme};
use crate::parts::placement::{BoundedLoad, Buckets, Member, Rendezvous, Ring, Row, Salt, Zones};
use splitbrain_core::node::NodeId;

/// The members of a cluster, with the method that assigns keys to them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Placed {
    /// Consistent hashing: [`Scheme::Ring`].
    Ring(Ring),
    /// Jump hashing and the plain modulo: [`Scheme::Jump`] and [`Scheme::Modulo`].
    Buckets(Buckets),
    /// Rendezvous hashing: [`Scheme::Rendezvous`].
    Rendezvous(Rendezvous),
    /// Consistent hashing with bounded loads: [`Scheme::BoundedLoad`].
    BoundedLoad(BoundedLoad),
}

impl Placed {
    /// Creates the placement for these rules and members. The order of the members does not matter.
    ///
    /// # Panics
    /// Panics if the rules specify no virtual nodes, no keys or an invalid size of the ring.
    pub fn of(rules: &Rules, members: impl IntoIterator<Item = Member>) -> Self {
        Placed::salted(rules, members, Salt::NONE)
    }

    /// Creates the placement for these rules and members, with points on the ring that depend on a salt.
    pub(crate) fn salted(rules: &Rules, members: impl IntoIterator<Item = Member>, salt: Salt) -> Self {
        let mut placed = match rules.scheme {
            Scheme::Ring => return Placed::Ring(Ring::salted(members, rules.virtual_nodes, rules.hash_bits, salt)),
            Scheme::BoundedLoad => {
                let ring = Ring::salted(members, rules.virtual_nodes, rules.hash_bits, salt);
                return Placed::BoundedLoad(BoundedLoad::new(ring, rules.keys, rules.slack));
            }
            Scheme::Jump => Placed::Buckets(Buckets::salted(Row::Jump, salt)),
            Scheme::Modulo => Placed::Buckets(Buckets::salted(Row::Modulo, salt)),
            Scheme::Rendezvous => Placed::Rendezvous(Rendezvous::salted(salt)),
        };
        members.into_iter().for_each(|member| placed.join(member));
        placed
    }

    /// Adds a member. Does nothing if the node is already a member.
    pub fn join(&mut self, member: Member) {
        match self {
            Placed::Ring(ring) => ring.join(member),
            Placed::Buckets(buckets) => buckets.join(member),
            Placed::Rendezvous(rendezvous) => rendezvous.join(member),
            Placed::BoundedLoad(bounded) => bounded.join(member),
        }
    }

    /// Removes a member. Does nothing if the node is not a member.
    pub fn leave(&mut self, node: NodeId) {
        match self {
            Placed::Ring(ring) => ring.leave(node),
            Placed::Buckets(buckets) => buckets.leave(node),
            Placed::Rendezvous(rendezvous) => rendezvous.leave(node),
            Placed::BoundedLoad(bounded) => bounded.leave(node),
        }
    }

    /// Returns the owner of a key, or `None` without members.
    #[inline(always)]
    pub fn owner(&self, key: u64) -> Option<NodeId> {
        match self {
            Placed::Ring(ring) => ring.owner(key),
            Placed::Buckets(buckets) => buckets.owner(key),
            Placed::Rendezvous(rendezvous) => rendezvous.owner(key),
            Placed::BoundedLoad(bounded) => bounded.owner(key),
        }
    }

    /// Returns the owner of each key below `keys`.
    pub fn owners(&self, keys: u32) -> Vec<Option<NodeId>> {
        match self {
            Placed::Rendezvous(rendezvous) => rendezvous.owners(keys),
            _ => (0..keys).map(|key| self.owner(key.into())).collect(),
        }
    }

    /// Returns the `count` nodes that store a key, with the owner first, or all members if there are fewer.
    /// [`Zones::spread`] distributes them over the zones.
    pub fn preference_list(&self, key: u64, count: u32) -> Vec<NodeId> {
        match self {
            Placed::Ring(ring) => ring.preference_list(key, count),
            Placed::Buckets(buckets) => buckets.members().spread(buckets.walk(key), count),
            Placed::Rendezvous(rendezvous) => rendezvous.members().spread(rendezvous.walk(key), count),
            Placed::BoundedLoad(bounded) => bounded.members().spread(bounded.walk(key), count),
        }
    }

    /// Returns the members.
    pub fn members(&self) -> &Zones {
        match self {
            Placed::Ring(ring) => ring.members(),
            Placed::Buckets(buckets) => buckets.members(),
            Placed::Rendezvous(rendezvous) => rendezvous.members(),
            Placed::BoundedLoad(bounded) => bounded.members(),
        }
    }
}

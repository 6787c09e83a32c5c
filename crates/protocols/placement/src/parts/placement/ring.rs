//! The ring of consistent hashing (Karger et al. 1997), with virtual nodes, weights and zones.
//!
//! "Each data item identified by a key is assigned to a node by hashing the data item's key to yield its position on
//! the ring, and then walking the ring clockwise to find the first node with a position larger than the item's
//! position" (DeCandia et al. 2007, section 4.2). Here, a node at the same position counts too. "Each node gets
//! assigned to multiple points in the ring": its virtual nodes, whose number is multiplied by the weight of the member.

use crate::parts::placement::{Member, Salt, Zones, hash_key};
use splitbrain_core::node::NodeId;
/// A point on the ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Point {
    /// The position of the point, from 0 to 2^`bits` − 1.
    pub token: u64,
    /// The node that the point belongs to.
    pub node: NodeId,
}

/// A ring with 2^`bits` positions.
///
/// The points are ordered by token and then by node. Two nodes can have the same token, because hashes can collide.
/// Both points then remain, and the node with the lower id comes first. The ring therefore depends only on its members
/// and not on the order in which they joined. A member that leaves removes only its own points.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ring {
    bits: u32,
    virtual_nodes: u32,
    salt: Salt,
    points: Vec<Point>,
    zones: Zones,
}

impl Ring {
    /// Creates a ring with 2^`bits` positions and no members. A member of weight 1 will have `virtual_nodes` points.
    ///
    /// # Panics
    /// Panics if `bits` is not between 1 and 64, or if `virtual_nodes` is 0.
    pub fn new(virtual_nodes: u32, bits: u32) -> Self {
        assert!((1..=64).contains(&bits), "a ring of 2^{bits} places");
        assert!(virtual_nodes > 0, "a member must have a point on the ring");
        Ring { bits, virtual_nodes, salt: Salt::NONE, points: Vec::new(), zones: Zones::default() }
    }

    /// Creates a ring with these members. Their order does not matter.
    ///
    /// # Panics
    /// Panics in the same cases as [`Ring::new`].
    pub fn of(members: impl IntoIterator<Item = Member>, virtual_nodes: u32, bits: u32) -> Self {
        Ring::salted(members, virtual_nodes, bits, Salt::NONE)
    }

    /// Creates a ring with these members, whose points depend on a salt. The positions of keys do not.
    pub fn salted(members: impl IntoIterator<Item = Member>, virtual_nodes: u32, bits: u32, salt: Salt) -> Self {
        let mut ring = Ring { salt, ..Ring::new(virtual_nodes, bits) };
        members.into_iter().for_each(|member| ring.extend(member));
        ring.order();
        ring
    }

    /// Adds a member. Does nothing if the node is already a member.
    pub fn join(&mut self, member: Member) {
        self.extend(member);
        self.order();
    }

    /// Removes a member and all of its points. Does nothing if the node is not a member.
    pub fn leave(&mut self, node: NodeId) {
        if self.zones.remove(node) {
            self.points.retain(|point| point.node != node);
        }
    }

    fn extend(&mut self, member: Member) {
        if self.zones.insert(member) {
            let tokens = self.tokens_of(member);
            self.points.extend(tokens.map(|token| Point { token, node: member.node }));
        }
    }

    /// Sorts the points and removes duplicates, because two virtual nodes of a member can have the same token. Sorting
    /// is fast here, because the points consist of a few sorted sequences.
    fn order(&mut self) {
        self.points.sort_unstable();
        self.points.dedup();
    }

    /// Returns the tokens of a member's virtual nodes.
    pub fn tokens_of(&self, member: Member) -> impl Iterator<Item = u64> + use<> {
        let (spare, salt) = (64 - self.bits, self.salt);
        let number = self.virtual_nodes.saturating_mul(member.weight);
        (0..number).map(move |number| salt.hash_virtual_node(member.node, number) >> spare)
    }

    /// Adds a member with the given tokens instead of computed ones.
    pub fn join_at(&mut self, member: Member, tokens: impl IntoIterator<Item = u64>) {
        self.zones.insert(member);
        self.points.extend(tokens.into_iter().map(|token| Point { token, node: member.node }));
        self.order();
    }

    /// Removes all points at a position, whichever node they belong to.
    pub fn vacate(&mut self, token: u64) {
        let first = self.points.partition_point(|point| point.token < token);
        let behind = self.points.partition_point(|point| point.token <= token);
        self.points.drain(first..behind);
    }

    /// Returns the position of a key.
    pub fn position(&self, key: u64) -> u64 {
        hash_key(key) >> (64 - self.bits)
    }

    /// Returns all points in ascending order.
    pub fn points(&self) -> &[Point] {
        &self.points
    }

    /// Iterates over all points once, clockwise from a position. A point at this position comes first.
    pub fn clockwise(&self, position: u64) -> impl Iterator<Item = Point> + '_ {
        let first = self.points.partition_point(|point| point.token < position);
        let (before, from) = self.points.split_at(first);
        from.iter().chain(before).copied()
    }

    /// Returns the owner of a key, or `None` on an empty ring.
    pub fn owner(&self, key: u64) -> Option<NodeId> {
        self.owner_at(self.position(key))
    }

    /// Returns the owner of a position, or `None` on an empty ring.
    pub fn owner_at(&self, position: u64) -> Option<NodeId> {
        let first = self.points.partition_point(|point| point.token < position);
        self.points.get(first).or(self.points.first()).map(|point| point.node)
    }

    /// Iterates over all members in the order in which they are preferred for a key.
    pub fn walk(&self, key: u64) -> impl Iterator<Item = NodeId> + '_ {
        self.walk_from(self.position(key))
    }

    /// Iterates over all members in the order in which they appear clockwise from a position.
    pub fn walk_from(&self, position: u64) -> impl Iterator<Item = NodeId> + '_ {
        // One bit for each node, because a walk can meet thousands of them.
        let mut met: Vec<u64> = Vec::new();
        let is_new = move |node: &NodeId| {
            let (word, bit) = (node.index() / 64, 1 << (node.index() % 64));
            if word >= met.len() {
                met.resize(word + 1, 0);
            }
            let before = met[word];
            met[word] |= bit;
            before & bit == 0
        };
        self.clockwise(position).map(|point| point.node).filter(is_new)
    }

    /// Returns the `count` nodes that store a key, with the owner first, or all members if there are fewer.
    /// [`Zones::spread`] distributes them over the zones.
    pub fn preference_list(&self, key: u64, count: u32) -> Vec<NodeId> {
        self.zones.spread(self.walk(key), count)
    }

    /// Returns the members.
    pub fn members(&self) -> &Zones {
        &self.zones
    }
}

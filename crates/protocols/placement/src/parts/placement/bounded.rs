//! Consistent hashing with bounded loads (Mirrokni, Thorup & Zadimoghaddam 2018).
//!
//! Keys are balls, and the members of a ring are bins. With m balls and n bins, no bin takes more than ⌈(1+ε)·m/n⌉
//! balls. Each ball goes to the first bin clockwise that has room. The balls are placed in the order of their numbers,
//! so the result depends only on the members. If a key is not smaller than the number of balls, it belongs to the ball
//! `key % balls`.

use crate::parts::placement::{Member, Ring, Zones};
use splitbrain_core::compact::Cached;
use splitbrain_core::node::{NodeId, SortedMap};
use std::sync::OnceLock;

/// A ring that limits the number of keys of each member.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct BoundedLoad {
    ring: Ring,
    /// How much a member may exceed its share, in percent: 100·ε.
    slack: u32,
    /// The owner of each ball, once somebody has asked for it. Empty without members.
    owners: Cached<OnceLock<Vec<NodeId>>>,
    balls: u32,
}

/// The owners of this many balls are found without placing the later ones.
const EARLY: u64 = 16;

impl BoundedLoad {
    /// Distributes `balls` keys over the members of a ring. `slack` is how much a member may exceed its share, in
    /// percent.
    ///
    /// # Panics
    /// Panics if `balls` is 0.
    pub fn new(ring: Ring, balls: u32, slack: u32) -> Self {
        assert!(balls > 0, "without balls there is no load to bound");
        BoundedLoad { ring, slack, owners: Cached::default(), balls }
    }

    /// Adds a member. Does nothing if the node is already a member.
    pub fn join(&mut self, member: Member) {
        self.ring.join(member);
        self.owners = Cached::default();
    }

    /// Removes a member. Does nothing if the node is not a member.
    pub fn leave(&mut self, node: NodeId) {
        self.ring.leave(node);
        self.owners = Cached::default();
    }

    /// Returns the owners of the first `balls` balls.
    fn place(&self, balls: u32) -> Vec<NodeId> {
        let mut room = Vec::new();
        for (node, capacity) in self.capacities() {
            room.resize(node.index(), 0);
            room.push(capacity);
        }
        if room.is_empty() {
            return Vec::new();
        }

        let mut owners = Vec::with_capacity(balls as usize);
        for ball in 0..balls {
            let mut bins = self.ring.clockwise(self.ring.position(u64::from(ball))).map(|point| point.node);
            let owner = bins.find(|node| room[node.index()] > 0).expect("there is room for more than all balls");
            room[owner.index()] -= 1;
            owners.push(owner);
        }
        owners
    }

    /// Returns the maximum number of balls for each member: its share by weight plus the slack, rounded up.
    pub fn capacities(&self) -> SortedMap<NodeId, u64> {
        let weights: u64 = self.ring.members().iter().map(|member| u64::from(member.weight)).sum();
        let with_slack = u64::from(self.balls) * (100 + u64::from(self.slack));
        let capacity = |member: Member| (with_slack * u64::from(member.weight)).div_ceil(100 * weights);
        self.ring.members().iter().map(|member| (member.node, capacity(member))).collect()
    }

    fn ball_of(&self, key: u64) -> u64 {
        key % u64::from(self.balls)
    }

    /// Returns the owner of a key, or `None` without members.
    pub fn owner(&self, key: u64) -> Option<NodeId> {
        let ball = self.ball_of(key);
        if ball < EARLY && self.owners.0.get().is_none() {
            return self.place(ball as u32 + 1).pop();
        }
        self.owners.0.get_or_init(|| self.place(self.balls)).get(ball as usize).copied()
    }

    /// Iterates over the owner of a key and then the other members in the order of the ring.
    pub fn walk(&self, key: u64) -> impl Iterator<Item = NodeId> + '_ {
        let owner = self.owner(key);
        let others = self.ring.walk(self.ball_of(key)).filter(move |node| Some(*node) != owner);
        owner.into_iter().chain(others)
    }

    /// Returns the members.
    pub fn members(&self) -> &Zones {
        self.ring.members()
    }
}

//! The reference implementation: it follows the definitions and looks at every point. It shares no code with the
//! protocols, not even the hash function.

use crate::families::placement::{Rules, Scheme};
use splitbrain_core::compact::{Cached, Lookup};
use splitbrain_core::node::{NodeId, SortedMap, mix};
/// The properties of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Traits {
    pub weight: u32,
    pub zone: u32,
}

/// Computes the correct owners in a cluster.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct ExpectedOwners {
    rules: Rules,
    salt: u64,
    traits: Vec<Traits>,
    /// The positions of each node's points. Only for schemes with a ring.
    points: Vec<Vec<u64>>,
    /// For each key, all nodes in the order of preference. It does not depend on who is a member.
    orders: Cached<Lookup<u32, Vec<NodeId>>>,
    /// For each set of members, the owner of each key. Only for bounded load.
    bounded: Cached<Lookup<Vec<NodeId>, Vec<NodeId>>>,
}

/// A cache starts again when it has this many names of nodes.
const CACHED_MAX: usize = 1 << 22;

/// FNV-1a, followed by the salt and the final step of SplitMix64.
fn digest(bytes: impl IntoIterator<Item = u8>, salt: u64) -> u64 {
    let mut word: u64 = 14_695_981_039_346_656_037;
    for byte in bytes {
        word ^= u64::from(byte);
        word = word.wrapping_mul(1_099_511_628_211);
    }
    mix(word ^ mix(salt))
}

/// Returns the position of a key on a ring with 64 bits.
pub(crate) fn key_position(key: u32) -> u64 {
    digest(key_bytes(key), 0)
}

/// Returns the position of one of a node's points on a ring with 64 bits.
pub(crate) fn point_position(node: NodeId, number: u32, salt: u64) -> u64 {
    digest(format!("{node}#{number}").into_bytes(), salt)
}

impl ExpectedOwners {
    pub fn new(rules: Rules, traits: Vec<Traits>, salt: u64) -> Self {
        let mut expected = ExpectedOwners {
            rules,
            salt,
            traits,
            points: Vec::new(),
            orders: Cached::default(),
            bounded: Cached::default(),
        };
        if let Scheme::Ring | Scheme::BoundedLoad = rules.scheme {
            expected.points = NodeId::all(expected.traits.len() as u32).map(|node| expected.points_of(node)).collect();
        }
        expected
    }

    pub fn rules(&self) -> &Rules {
        &self.rules
    }

    pub fn of(&self, node: NodeId) -> Traits {
        self.traits[node.index()]
    }

    /// Returns the position of one of a node's points in this cluster, on a ring with 64 bits.
    pub fn point_position(&self, node: NodeId, number: u32) -> u64 {
        point_position(node, number, self.salt)
    }

    fn points_of(&self, node: NodeId) -> Vec<u64> {
        let count = self.rules.virtual_nodes.saturating_mul(self.of(node).weight);
        (0..count).map(|number| self.point_position(node, number) >> (64 - self.rules.hash_bits)).collect()
    }

    /// Returns the owner of a key. `members` must be in ascending order, and not empty.
    pub fn owner(&mut self, members: &[NodeId], key: u32) -> NodeId {
        match self.rules.scheme {
            Scheme::BoundedLoad => self.bounded(members, key),
            Scheme::Ring | Scheme::Rendezvous => self.preferred(members, key).next().expect("there are members"),
            Scheme::Jump | Scheme::Modulo => {
                let (buckets, first) = self.buckets(members, key);
                buckets[first]
            }
        }
    }

    /// Says where a key and the points around it lie on the ring, in per cent of its length. The text begins with a
    /// semicolon, and is empty for a scheme without a ring.
    pub fn positions(&self, members: &[NodeId], key: u32) -> String {
        const FOLLOWING: usize = 4;
        if self.rules.scheme != Scheme::Ring || members.is_empty() {
            return String::new();
        }
        let (bits, position) = (self.rules.hash_bits, key_position(key) >> (64 - self.rules.hash_bits));
        let share = |position: u64| {
            let hundredths = (u128::from(position) * 10_000) >> bits;
            format!("{}.{:02} %", hundredths / 100, hundredths % 100)
        };

        let points = members.iter().flat_map(|node| self.points[node.index()].iter().map(|point| (*point, *node)));
        let mut points: Vec<(u64, NodeId)> = points.collect();
        points.sort_by_key(|(point, node)| (*point < position, *point, *node));
        let next: Vec<String> =
            points.iter().take(FOLLOWING).map(|(point, node)| format!("{node} at {}", share(*point))).collect();
        format!("; the key is at {} of the ring, and the next points are {}", share(position), next.join(", "))
    }

    /// Iterates over the members in the order of preference for a key.
    fn preferred(&mut self, members: &[NodeId], key: u32) -> impl Iterator<Item = NodeId> {
        self.order(key).iter().copied().filter(|node| members.binary_search(node).is_ok())
    }

    /// Returns all nodes in the order of preference for a key.
    fn order(&mut self, key: u32) -> &[NodeId] {
        if !self.orders.0.contains_key(&key) {
            if self.orders.0.len() * self.traits.len() > CACHED_MAX {
                self.orders = Cached::default();
            }
            let mut order: Vec<NodeId> = NodeId::all(self.traits.len() as u32).collect();
            order.sort_by_cached_key(|node| self.preference(*node, key));
            self.orders.0.insert(key, order);
        }
        &self.orders.0[&key]
    }

    /// Returns how far a node is from being the preferred one for a key; lower is better. Only for schemes that compare
    /// the nodes independently of each other.
    fn preference(&self, node: NodeId, key: u32) -> (u64, NodeId) {
        let little = match self.rules.scheme {
            Scheme::Rendezvous => self.rank(node, key),
            _ => self.distance(node, key_position(key) >> (64 - self.rules.hash_bits)),
        };
        (little, node)
    }

    /// Returns the clockwise distance from a position to the node's nearest point.
    fn distance(&self, node: NodeId, position: u64) -> u64 {
        let mask = u64::MAX >> (64 - self.rules.hash_bits);
        let mut nearest = u64::MAX;
        for point in &self.points[node.index()] {
            nearest = nearest.min(point.wrapping_sub(position) & mask);
        }
        nearest
    }

    /// Returns the complement of the highest hash of the key with one of the node's sites. A node has as many sites as
    /// its weight.
    fn rank(&self, node: NodeId, key: u32) -> u64 {
        let label = |number: u32| format!("{node}#{number}#").into_bytes().into_iter().chain(key_bytes(key));
        let site = |number: u32| digest(label(number), self.salt);
        (0..self.of(node).weight).map(|number| u64::MAX - site(number)).min().unwrap_or(u64::MAX)
    }

    /// Returns the member of each bucket, and the key's bucket. A member has as many buckets as its weight.
    fn buckets(&self, members: &[NodeId], key: u32) -> (Vec<NodeId>, usize) {
        let mut buckets = Vec::with_capacity(members.len());
        for node in members {
            buckets.resize(buckets.len() + self.of(*node).weight as usize, *node);
        }
        let hash = digest(key_bytes(key), self.salt);
        let first = match self.rules.scheme {
            Scheme::Jump => jumps(hash, buckets.len() as u64),
            _ => hash % buckets.len() as u64,
        };
        (buckets, first as usize)
    }

    /// Returns all members in order, starting with the key's bucket.
    fn in_turn(&self, members: &[NodeId], key: u32) -> Vec<NodeId> {
        let (buckets, first) = self.buckets(members, key);
        let mut met = Vec::new();
        for step in 0..buckets.len() {
            let node = buckets[(first + step) % buckets.len()];
            if !met.contains(&node) {
                met.push(node);
            }
        }
        met
    }

    /// Places all keys in order. Each goes to the first member clockwise that has room.
    fn bounded(&mut self, members: &[NodeId], key: u32) -> NodeId {
        let key = key % self.rules.keys;
        if let Some(owners) = self.bounded.0.get(members) {
            return owners[key as usize];
        }

        let mut room = vec![0; self.traits.len()];
        for member in members {
            room[member.index()] = self.most(members, *member);
        }
        let mut owners = Vec::new();
        for ball in 0..self.rules.keys {
            let mut order = self.order(ball).iter();
            let owner = *order.find(|node| room[node.index()] > 0).expect("together they have room for all");
            room[owner.index()] -= 1;
            owners.push(owner);
        }

        if self.bounded.0.len() * (owners.len() + members.len()) > CACHED_MAX {
            self.bounded = Cached::default();
        }
        self.bounded.0.entry(members.to_vec()).or_insert(owners)[key as usize]
    }

    /// Returns the maximum number of keys that a member may own with bounded load: its share plus the slack, rounded
    /// up.
    pub fn most(&self, members: &[NodeId], node: NodeId) -> u64 {
        let all = members.iter().map(|member| u64::from(self.of(*member).weight)).sum::<u64>();
        let (keys, weight) = (u64::from(self.rules.keys), u64::from(self.of(node).weight));
        (keys * weight * (100 + u64::from(self.rules.slack))).div_ceil(100 * all)
    }

    /// Returns the nodes that store a key. The members are first ordered by preference, and then by how many members of
    /// the same zone precede them.
    pub fn replicas(&mut self, members: &[NodeId], key: u32) -> Vec<NodeId> {
        let order = match self.rules.scheme {
            Scheme::Jump | Scheme::Modulo => self.in_turn(members, key),
            Scheme::Ring | Scheme::Rendezvous | Scheme::BoundedLoad => {
                let first = self.owner(members, key);
                let ball = if self.rules.scheme == Scheme::BoundedLoad { key % self.rules.keys } else { key };
                let mut order = Vec::with_capacity(members.len());
                order.push(first);
                order.extend(self.preferred(members, ball).filter(|node| *node != first));
                order
            }
        };
        let mut met: SortedMap<u32, u32> = SortedMap::new();
        let mut ranked: Vec<(u32, NodeId)> = Vec::new();
        for node in order {
            let rank = met.entry(self.of(node).zone).or_default();
            if *rank < self.rules.replicas {
                ranked.push((*rank, node));
            }
            *rank += 1;
        }
        ranked.sort_by_key(|(rank, _)| *rank);
        ranked.into_iter().take(self.rules.replicas as usize).map(|(_, node)| node).collect()
    }
}

fn key_bytes(key: u32) -> [u8; 8] {
    u64::from(key).to_le_bytes()
}

/// Lamping & Veach 2014, figure 1: returns the last bucket below `buckets` that the key jumps to.
fn jumps(key: u64, buckets: u64) -> u64 {
    let mut state = key;
    let next = |bucket: &u64| {
        state = state.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        Some((u128::from(bucket + 1) * (1 << 31) / u128::from((state >> 33) + 1)) as u64)
    };
    std::iter::successors(Some(0), next).take_while(|bucket| *bucket < buckets).last().expect("the first is bucket 0")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Compares FNV-1a with its published test vectors, and the buckets with published ones.
    #[test]
    fn hash_and_jumps_are_the_published_ones() {
        assert_eq!(digest(*b"", 0), mix(0xCBF2_9CE4_8422_2325));
        assert_eq!(digest(*b"foobar", 0), mix(0x8594_4171_F739_67E8));
        for (key, buckets, bucket) in
            [(1, 1, 0), (42, 57, 43), (0xDEAD_10CC, 1, 0), (0xDEAD_10CC, 666, 361), (256, 1024, 520)]
        {
            assert_eq!(jumps(key, buckets), bucket, "{key:x} of {buckets}");
        }
    }
}

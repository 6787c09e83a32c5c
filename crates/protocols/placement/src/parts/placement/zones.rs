//! The members of a cluster and their zones. The nodes of a zone may fail together.

use splitbrain_core::node::{NodeId, SortedMap};
/// A member of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Member {
    /// The node.
    pub node: NodeId,
    /// The member's share of the keys, relative to the other members. At least 1.
    pub weight: u32,
    /// The zone.
    pub zone: u32,
}

impl Member {
    /// Creates a member of weight 1 in zone 0.
    pub const fn plain(node: NodeId) -> Self {
        Member { node, weight: 1, zone: 0 }
    }
}

/// All members, and the number of members in each zone.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Zones {
    members: SortedMap<NodeId, Member>,
    sizes: SortedMap<u32, u32>,
}

impl Zones {
    /// Adds a member. Returns false if the node is already a member.
    pub fn insert(&mut self, member: Member) -> bool {
        if self.members.contains_key(&member.node) {
            return false;
        }
        self.members.insert(member.node, member);
        *self.sizes.entry(member.zone).or_default() += 1;
        true
    }

    /// Removes a member. Returns false if the node is not a member.
    pub fn remove(&mut self, node: NodeId) -> bool {
        let Some(member) = self.members.remove(&node) else { return false };
        let size = self.sizes.get_mut(&member.zone).expect("a member is counted in its zone");
        *size -= 1;
        if *size == 0 {
            self.sizes.remove(&member.zone);
        }
        true
    }

    /// Iterates over the members in ascending order.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = Member> + '_ {
        self.members.values().copied()
    }

    /// Returns the number of members.
    pub fn count(&self) -> u32 {
        self.members.len() as u32
    }

    /// Returns whether the node is a member.
    pub fn has(&self, node: NodeId) -> bool {
        self.members.contains_key(&node)
    }

    /// Selects `count` nodes and distributes them evenly over the zones. `walk` contains all members in order of
    /// preference, each once.
    ///
    /// The result contains the first node of each zone, then the second node of each zone, and so on. Within each
    /// round, the nodes keep the order of `walk`. The copies of a key are therefore in as many zones as possible. No
    /// zone has two copies more than another one that has nodes left.
    ///
    /// When a member joins, it replaces at most one of the selected nodes, and no other node is added.
    pub fn spread(&self, walk: impl Iterator<Item = NodeId>, count: u32) -> Vec<NodeId> {
        // The first node of `walk` is always the first of its zone, so it is always selected.
        if self.sizes.len() <= 1 || count <= 1 {
            return walk.take(count as usize).collect();
        }
        let rounds = self.rounds_for(count);
        let mut met: SortedMap<u32, u32> = SortedMap::new();
        // The number of zones that may still contribute another node.
        let mut open = self.sizes.len();
        let mut chosen: Vec<(u32, NodeId)> = Vec::new();
        for node in walk {
            let Some(Member { zone, .. }) = self.members.get(&node) else { continue };
            let round = met.entry(*zone).or_default();
            *round += 1;
            if *round <= rounds {
                chosen.push((*round, node));
            }
            if *round == rounds.min(self.sizes[zone]) {
                open -= 1;
                if open == 0 {
                    break;
                }
            }
        }
        // The sort is stable, so nodes of the same round keep the order of `walk`.
        chosen.sort_by_key(|(round, _)| *round);
        chosen.truncate(count as usize);
        chosen.into_iter().map(|(_, node)| node).collect()
    }

    /// Returns how many rounds over the zones are necessary to find `count` nodes.
    fn rounds_for(&self, count: u32) -> u32 {
        let largest = self.sizes.values().copied().max().unwrap_or(0);
        let found = |rounds: u32| self.sizes.values().map(|size| u64::from((*size).min(rounds))).sum::<u64>();
        (1..=largest).find(|rounds| found(*rounds) >= u64::from(count)).unwrap_or(largest)
    }
}

//! The nodes that must work for transactions to commit.

use crate::atomic_commit::{CommitOracle, Part, Site};
use splitbrain_core::node::{NodeId, SortedSet, Stream};

impl CommitOracle {
    /// Draws a majority or more of the nodes of each site, and of the coordinator.
    pub(super) fn survivors(&self, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        let mut chosen = SortedSet::new();
        for members in self.members.values() {
            let needed = members.len() / 2 + 1;
            let size = needed + draws.below((members.len() - needed) as u64 + 1) as usize;
            let mut left: Vec<NodeId> = members.iter().copied().collect();
            for place in 0..left.len() {
                let other = place + draws.below((left.len() - place) as u64) as usize;
                left.swap(place, other);
            }
            chosen.extend(left.into_iter().filter(|node| !lost[node.index()]).take(size));
        }
        NodeId::all(nodes).filter(|node| chosen.contains(node)).collect()
    }

    /// Returns whether these nodes include a majority of the coordinator's nodes and of each site's nodes.
    pub(super) fn suffice(&self, nodes: &[bool]) -> bool {
        let well = |members: &SortedSet<NodeId>| members.iter().filter(|node| nodes[node.index()]).count();
        !self.members.is_empty() && self.members.values().all(|members| well(members) * 2 > members.len())
    }

    /// Returns whether a majority of the site's nodes survives.
    pub(super) fn serves(&self, site: Site, survivors: &[bool]) -> bool {
        let members = self.members.get(&Part::Site(site));
        members.is_some_and(|members| {
            let within = members.iter().filter(|node| survivors[node.index()]).count();
            within * 2 > members.len()
        })
    }
}

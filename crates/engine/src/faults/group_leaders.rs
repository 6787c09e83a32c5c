//! The leaders of the groups in a cluster, for faults with a target such as `leader of g2`.

use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::family::Leadership;

/// For each group, the highest term with a leader, and this leader while it leads.
#[derive(Default)]
pub(crate) struct GroupLeaders(SortedMap<u32, (u64, Option<NodeId>)>);

impl GroupLeaders {
    pub fn of(&self, group: u32) -> Option<NodeId> {
        self.0.get(&group)?.1
    }

    /// Registers a fact. Returns whether the group has a new leader.
    pub fn see(&mut self, node: NodeId, (group, change): (u32, Leadership)) -> bool {
        let (highest, leader) = self.0.entry(group).or_default();
        match change {
            Leadership::Begins(term) if term >= *highest => (*highest, *leader) = (term, Some(node)),
            Leadership::Ends(_) if *leader == Some(node) => *leader = None,
            Leadership::Begins(_) | Leadership::Ends(_) => return false,
        }
        leader.is_some()
    }

    pub fn crashed(&mut self, node: NodeId) {
        self.0.values_mut().filter(|(_, leader)| *leader == Some(node)).for_each(|(_, leader)| *leader = None);
    }
}

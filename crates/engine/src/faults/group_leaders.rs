//! The leaders of the groups in a cluster, for faults with a target such as `leader of g2`.

use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::family::Leadership;

#[derive(Default)]
pub(crate) struct GroupLeaders {
    /// For each group, the highest term with a leader, and this leader while it leads.
    groups: SortedMap<u32, (u64, Option<NodeId>)>,
    /// Whether leaders keep their role in a crash.
    are_appointed: bool,
}

impl GroupLeaders {
    /// Begins with the leader of group 0, if it needs no election.
    pub fn new(first: Option<NodeId>) -> Self {
        GroupLeaders {
            groups: first.map(|node| (0, (0, Some(node)))).into_iter().collect(),
            are_appointed: first.is_some(),
        }
    }

    pub fn of(&self, group: u32) -> Option<NodeId> {
        self.groups.get(&group)?.1
    }

    pub fn all(&self) -> impl Iterator<Item = NodeId> {
        self.groups.values().filter_map(|(_, leader)| *leader)
    }

    /// Registers a fact. Returns whether the group has a new leader.
    pub fn see(&mut self, node: NodeId, (group, change): (u32, Leadership)) -> bool {
        let (highest, leader) = self.groups.entry(group).or_default();
        match change {
            Leadership::Begins(term) if term >= *highest => (*highest, *leader) = (term, Some(node)),
            Leadership::Ends(_) if *leader == Some(node) => *leader = None,
            Leadership::Begins(_) | Leadership::Ends(_) => return false,
        }
        leader.is_some()
    }

    pub fn on_crashed(&mut self, node: NodeId) {
        for (_, leader) in self.groups.values_mut() {
            leader.take_if(|leader| *leader == node && !self.are_appointed);
        }
    }
}

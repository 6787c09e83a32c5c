//! The choice of survivors that can serve every key.

use crate::families::replicated_store::{Placement, StoreOracle};
use splitbrain_core::node::{NodeId, Stream};

impl StoreOracle {
    /// Draws the survivors. They include the master, because only the master changes the ring. For each partition, they
    /// include enough current and next owners to read it, write it and move it. There are also enough nodes for all
    /// copies of a key. How many of the other nodes survive is random.
    pub(super) fn survivors(&self, nodes: u32, lost: &[bool], draws: &mut Stream) -> Vec<NodeId> {
        let mut order: Vec<NodeId> = NodeId::all(nodes).filter(|node| !lost[node.index()]).collect();
        for place in 0..order.len() {
            let other = place + draws.below((order.len() - place) as u64) as usize;
            order.swap(place, other);
        }
        let mut spare = draws.below(u64::from(nodes));
        let mut survivors: Vec<bool> = lost.iter().map(|lost| !lost).collect();
        for node in &order {
            if spare == 0 {
                break;
            }
            survivors[node.index()] = false;
            if self.suffices(&survivors) {
                spare -= 1;
            } else {
                survivors[node.index()] = true;
            }
        }
        NodeId::all(nodes).filter(|node| survivors[node.index()]).collect()
    }

    /// Returns whether these nodes can serve every key.
    pub(super) fn suffices(&self, survivors: &[bool]) -> bool {
        let rules = &self.rules;
        let has = |node: NodeId| survivors[node.index()];
        let count = survivors.iter().filter(|healthy| **healthy).count();
        let needed = rules.needed_of_owners() as usize;
        let whole = |owners: &[NodeId]| owners.iter().filter(|node| has(**node)).count() >= needed;
        // The next owners may become the only ones at any moment.
        let in_force =
            |placement: &Placement| whole(&placement.owners) && (!placement.moves() || whole(&placement.next));
        let table = self.tables.latest().map(|(_, table)| table);
        has(rules.master)
            && count >= rules.copies as usize
            && table.is_none_or(|table| table.iter().all(|(_, placement)| in_force(placement)))
    }
}

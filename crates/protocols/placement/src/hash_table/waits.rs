//! Describes what a node waits for. Reports show it when a cluster makes no progress.

use crate::hash_table::{Disk, HashTable, Phase};
use splitbrain_core::node::NodeId;
use splitbrain_parts::quorum::Tally;

fn named(nodes: impl Iterator<Item = NodeId>) -> String {
    let names: Vec<String> = nodes.map(|node| node.to_string()).collect();
    if names.is_empty() { "no node".to_owned() } else { names.join(", ") }
}

impl HashTable {
    /// Returns a text such as `uses v4; coordinates c1#7, has copies from n2`.
    pub(super) fn waits(&self, _: NodeId, nodes: u32, _: &Disk) -> String {
        let mut waits = vec![format!("uses {}", self.view.ring)];
        let heard = |tally: &Tally| named(NodeId::all(nodes).filter(|node| tally.has(*node)));
        if let Some((partition, from)) = self.pulled.first_key_value() {
            let others = match self.pulled.len() - 1 {
                0 => String::new(),
                1 => " and 1 other partition".to_owned(),
                count => format!(" and {count} other partitions"),
            };
            waits.push(format!("fetches {partition}{others}, has it from {}", heard(from)));
        }
        if let Some((request, pending)) = self.pending.first_key_value() {
            let what = match pending.phase {
                Phase::Read => "copies",
                Phase::Write => "acknowledgements",
            };
            waits.push(format!("coordinates {request}, has {what} from {}", heard(&pending.answers)));
        }
        if self.view.joining.is_some() && self.complete.count() > 0 {
            waits.push(format!("knows that {} have all their new data", heard(&self.complete)));
        }
        if !self.dead.is_empty() {
            waits.push(format!("considers {} dead", named(self.dead.iter().copied())));
        }
        waits.join("; ")
    }
}

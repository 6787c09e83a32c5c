//! Describes what a node waits for. Reports show it when a cluster makes no progress.

use crate::families::placement::Status;
use crate::hash_ring::HashRing;
use splitbrain_core::node::NodeId;

impl HashRing {
    /// Returns a text such as `has v{n4 left 1}, is evicted 3; still has to inform in this round: n2, n5`.
    pub(super) fn waits(&self, id: NodeId) -> String {
        let mut to_tell: Vec<NodeId> = (0..self.turns.len()).map(|index| self.turns.peer(index, id)).collect();
        to_tell.sort_unstable();
        let names: Vec<String> = to_tell.iter().map(NodeId::to_string).collect();
        let out = match self.view.standing(id) {
            Some(standing) if standing.status != Status::In => format!(", is {standing}"),
            Some(_) | None => String::new(),
        };
        let rest = if names.is_empty() { "no node".to_owned() } else { names.join(", ") };
        format!("has {}{out}; still has to inform in this round: {rest}", self.view)
    }
}

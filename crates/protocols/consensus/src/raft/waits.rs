//! Describes what a node waits for. Reports show it when a cluster makes no progress.

use crate::raft::{Disk, Raft, Role};
use splitbrain_core::node::NodeId;

fn names(nodes: impl Iterator<Item = NodeId>) -> String {
    nodes.map(|node| node.to_string()).collect::<Vec<_>>().join(", ")
}

impl Raft {
    /// Returns a text such as `candidate in t9, waits for votes from n1, n4`.
    pub(super) fn waits(&self, id: NodeId, nodes: u32, disk: &Disk) -> String {
        let (term, last) = (disk.term, disk.last_index());
        match &self.role {
            Role::Follower => match self.leader {
                None if !self.may_campaign(id) => format!("follower in {term}, not a voter, knows no leader"),
                None => format!("follower in {term}, knows no leader"),
                Some(leader) if self.commit < last => {
                    format!("follower in {term}, waits until {leader} commits {last}")
                }
                Some(leader) => format!("follower in {term} of {leader}"),
            },
            Role::Candidate { votes } => {
                let silent = NodeId::all(nodes).filter(|node| self.may_vote(*node) && !votes.has(*node));
                format!("candidate in {term}, waits for votes from {}", names(silent))
            }
            Role::PreCandidate { votes } => {
                let silent = NodeId::all(nodes).filter(|node| self.may_vote(*node) && !votes.has(*node));
                format!("pre-candidate in {term}, waits for votes from {}", names(silent))
            }
            Role::Leader { progress, .. } => {
                let behind = NodeId::all(nodes)
                    .filter(|node| *node != id && self.is_member(*node) && progress[node.index()].matched < last);
                let behind = names(behind);
                let rest = if behind.is_empty() {
                    "has no unacknowledged entries".to_owned()
                } else {
                    format!("waits for {behind} to acknowledge {last}, has committed {}", self.commit)
                };
                format!("leader in {term}, {rest}")
            }
        }
    }
}

//! Describes what a node waits for: in the report of a cluster that makes no progress, and in pictures.

use crate::raft::{Disk, Message, Raft, Role};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::picture::Votes;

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
                Some(leader) if self.commit_index < last => {
                    format!("follower in {term}, waits until {leader} commits {last}")
                }
                Some(leader) => format!("follower in {term} of {leader}"),
            },
            Role::Candidate { votes } | Role::PreCandidate { votes } => {
                let silent = NodeId::all(nodes).filter(|node| self.is_voter(*node) && !votes.has(*node));
                format!("{} in {term}, waits for votes from {}", self.to_view(disk).role, names(silent))
            }
            Role::Leader { progress, .. } => {
                let behind = NodeId::all(nodes)
                    .filter(|node| *node != id && self.is_member(*node) && progress[node.index()].matched < last);
                let behind = names(behind);
                let rest = if behind.is_empty() {
                    "has no unacknowledged entries".to_owned()
                } else {
                    format!("waits for {behind} to acknowledge {last}, has committed {}", self.commit_index)
                };
                format!("leader in {term}, {rest}")
            }
        }
    }

    /// Returns the votes of a candidate.
    pub(super) fn open_votes(&self, nodes: u32) -> Option<Votes> {
        let (Role::Candidate { votes } | Role::PreCandidate { votes }) = &self.role else { return None };
        let voters = || NodeId::all(nodes).filter(|node| self.is_voter(*node));
        Some(Votes { granted: voters().filter(|node| votes.has(*node)).count() as u32, asked: voters().count() as u32 })
    }
}

impl Message {
    /// Returns whether it grants or refuses a request.
    pub(super) fn answer(&self) -> Option<bool> {
        match *self {
            Message::Vote { granted, .. } | Message::PreVoteResponse { granted, .. } => Some(granted),
            Message::AppendResponse { success, .. } => Some(success),
            Message::Conflict { .. } => Some(false),
            Message::RequestVote { .. }
            | Message::AppendEntries { .. }
            | Message::InstallSnapshot { .. }
            | Message::PreVote { .. }
            | Message::TimeoutNow { .. }
            | Message::RequestVoteNow { .. }
            | Message::Confirm { .. }
            | Message::Confirmed { .. }
            | Message::Heartbeat { .. }
            | Message::HeartbeatResponse { .. } => None,
        }
    }
}

//! Describes what a node waits for: in the report of a cluster that makes no progress, and in pictures.

use crate::multi_paxos::{Disk, Message, MultiPaxos, Role};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::picture::Votes;
use splitbrain_families::replicated_log::Index;
use splitbrain_parts::quorum::Tally;

impl MultiPaxos {
    /// Returns a text such as `candidate in t9, waits for promises from n1, n4`.
    pub(super) fn waits(&self, id: NodeId, nodes: u32, disk: &Disk) -> String {
        let term = disk.promised;
        let silent = |slot: Index, tally: &Tally| {
            let decides = |node: &NodeId| match &self.members {
                Some(members) => members.at(slot).is_some_and(|members| members.votes(*node)),
                None => true,
            };
            let silent =
                NodeId::all(nodes).filter(decides).filter(|node| !tally.has(*node)).map(|node| node.to_string());
            silent.collect::<Vec<_>>().join(", ")
        };
        match &self.role {
            Role::Follower if !self.is_member(id) => {
                format!("not a member in {term}, knows the log up to {} and does not vote after it", self.commit_index)
            }
            Role::Follower => match self.leader {
                None => format!("follower in {term}, knows no leader"),
                Some(leader) => format!("follower in {term} of {leader}, knows the log up to {}", self.commit_index),
            },
            Role::Candidate { phase1 } => {
                let silent = silent(self.commit_index.next(), &phase1.promises);
                format!("candidate in {term}, waits for promises from {silent}")
            }
            Role::Leader { votes, phase1, next, waiting, .. } => match votes.first_key_value() {
                Some((index, tally)) => {
                    format!("leader in {term}, waits for {} to accept {index}", silent(*index, tally))
                }
                None if phase1.compacted >= *next => {
                    format!("leader in {term}, cannot fill {next}, waits for a snapshot up to {}", phase1.compacted)
                }
                None if !waiting.is_empty() || !phase1.reported.is_empty() => {
                    let silent = silent(*next, &phase1.promises);
                    format!("leader in {term}, cannot fill {next} yet, waits for promises from {silent}")
                }
                None => format!("leader in {term}, has nothing to propose, knows the log up to {}", self.commit_index),
            },
        }
    }

    /// Returns the promises of a candidate.
    pub(super) fn open_votes(&self, nodes: u32) -> Option<Votes> {
        let Role::Candidate { phase1 } = &self.role else { return None };
        let members = self.members.as_ref().and_then(|members| members.at(self.commit_index.next()));
        let voters = || NodeId::all(nodes).filter(|node| members.is_none_or(|members| members.votes(*node)));

        let granted = voters().filter(|node| phase1.promises.has(*node)).count() as u32;
        Some(Votes { granted, asked: voters().count() as u32 })
    }
}

impl Message {
    /// Returns whether it grants or refuses a request.
    pub(super) fn answer(&self) -> Option<bool> {
        match self {
            Message::Promise { .. } | Message::Accepted { .. } => Some(true),
            Message::Preempted { .. } => Some(false),
            Message::Prepare { .. }
            | Message::Accept { .. }
            | Message::CatchUp { .. }
            | Message::Decision { .. }
            | Message::Snapshot { .. }
            | Message::Confirm { .. }
            | Message::Confirmed { .. } => None,
        }
    }
}

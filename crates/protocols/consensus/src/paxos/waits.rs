//! Describes what a node waits for. Reports show it when a cluster makes no progress.

use crate::paxos::{Disk, Paxos, Phase};
use splitbrain_core::node::NodeId;

impl Paxos {
    /// Returns a text such as `waits for promises of b3.n1 for d7, has some from n1, n2`.
    pub(super) fn waits(&self, _: NodeId, nodes: u32, _: &Disk) -> String {
        let Some((decree, proposal)) = self.proposals.first_key_value() else {
            return "proposes nothing".to_owned();
        };
        let ballot = proposal.ballot;
        let more = self.proposals.len() - 1;
        let others = if more > 0 { format!("; {more} other decrees are open") } else { String::new() };
        let waits = match &proposal.phase {
            Phase::Preparing { promises, .. } => {
                let has = NodeId::all(nodes).filter(|node| promises.has(*node)).map(|node| node.to_string());
                let has: Vec<String> = has.collect();
                let has = if has.is_empty() { "no node".to_owned() } else { has.join(", ") };
                format!("waits for promises of {ballot} for {decree}, has some from {has}")
            }
            Phase::Accepting => format!("waits for votes in {ballot} for {decree}"),
            Phase::BackingOff => format!("backs off from {decree}, preempted by {}", proposal.heard),
            Phase::Idle => format!("has no value for {decree}, and no acceptor reported a vote"),
        };
        waits + &others
    }
}

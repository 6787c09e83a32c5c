//! Describes what a node waits for. Reports show it when a cluster makes no progress.

use crate::replicated_commit::state::Disk;
use crate::replicated_commit::{Phase, ReplicatedCommit};
use splitbrain_core::node::NodeId;

impl ReplicatedCommit {
    /// Returns a text such as `in doubt about t1.5: some acceptor must find out`.
    pub(super) fn waits(&self, disk: &Disk) -> String {
        if let Some(member) = &self.member {
            return member.waits();
        }
        if let Some((txn, lead)) = self.leads.first_key_value() {
            let listed =
                |nodes: &mut dyn Iterator<Item = NodeId>| nodes.map(|n| n.to_string()).collect::<Vec<_>>().join(", ");
            return match &lead.phase {
                Phase::Promises { promised, .. } => {
                    let heard = listed(&mut promised.nodes());
                    format!("leads {} for {txn}, has promises from {heard}", lead.ballot)
                }
                Phase::Votes { accepted } => {
                    let missing = lead.sites.iter().filter(|site| !accepted.contains_key(site));
                    let missing: Vec<String> = missing.map(|site| site.to_string()).collect();
                    format!("leads {} for {txn}, lacks the accepted votes of {}", lead.ballot, missing.join(", "))
                }
            };
        }
        if let Some((txn, _)) = disk.resource().in_doubt().next() {
            return format!("in doubt about {txn}: some acceptor must find out");
        }
        match self.participant.waiting().next() {
            Some(txn) => format!("waits for the locks of {txn}"),
            None => "leads no ballot, and is in doubt about no transaction".to_owned(),
        }
    }
}

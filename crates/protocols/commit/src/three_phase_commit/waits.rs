//! Describes what a node waits for. Reports show it when a cluster makes no progress.

use crate::three_phase_commit::ThreePhaseCommit;
use crate::three_phase_commit::state::{Disk, node_of, site_of};
use splitbrain_core::node::NodeId;
use splitbrain_families::atomic_commit::Site;

impl ThreePhaseCommit {
    /// Returns a text such as `uncertain about t1.5, and has crashed since it voted: waits for a node that knows the
    /// decision`.
    pub(super) fn waits(&self, id: NodeId, disk: &Disk) -> String {
        if site_of(id).is_none() {
            return self.coordinator_waits(disk);
        }
        if let Some((txn, _)) = disk.resource().in_doubt().next() {
            let state = if disk.heard.contains(&txn) { "committable in" } else { "uncertain about" };
            return match self.watched.get(&txn) {
                None => {
                    format!("{state} {txn}, and has crashed since it voted: waits for a node that knows the decision")
                }
                Some(watch) if watch.round.is_some() => format!("{state} {txn}: has taken over and waits for answers"),
                Some(_) => format!("{state} {txn}: waits for the coordinator"),
            };
        }
        match self.participant.waiting().next() {
            Some(txn) => format!("waits for the locks of {txn}"),
            None => "in doubt about no transaction".to_owned(),
        }
    }

    fn coordinator_waits(&self, disk: &Disk) -> String {
        let nodes = |sites: &mut dyn Iterator<Item = &Site>| {
            sites.map(|site| node_of(*site).to_string()).collect::<Vec<_>>().join(", ")
        };
        if let Some((txn, voting)) = self.voting.first_key_value() {
            let missing = nodes(&mut voting.sites.iter().filter(|site| !voting.yes.contains_key(site)));
            return format!("waits for votes on {txn} from {missing}");
        }
        if let Some((txn, committable)) = disk.committable.first_key_value() {
            return match self.acknowledged.get(txn) {
                Some(heard) => {
                    let missing = nodes(&mut committable.sites.iter().filter(|site| !heard.contains(site)));
                    format!("waits until {missing} have the pre-commit of {txn}")
                }
                None => {
                    format!("has crashed after the pre-commit of {txn}: waits for a site that knows the decision")
                }
            };
        }
        match self.unfinished.first_key_value() {
            Some((txn, left)) => format!("waits until {} have executed {txn}", nodes(&mut left.iter())),
            None => "has no open transactions".to_owned(),
        }
    }
}

//! The family's part of a story: the steps of a failover.

use super::facts::ReplicationFact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::Remark;

pub(super) fn remark_on(node: NodeId, fact: &ReplicationFact) -> Option<Remark> {
    Some(match fact {
        ReplicationFact::Suspected { epoch, master } => {
            Remark::about(format!("{epoch} {master}"), format!("a sentinel suspects the master {master}"))
        }
        ReplicationFact::Chosen { epoch, server, .. } => {
            Remark::about(epoch, format!("the sentinel {node} chooses {server} as the next master"))
        }
        ReplicationFact::Changed { .. } => Remark::Count("writes at a master"),
        ReplicationFact::Copied { .. } => Remark::Count("full copies to a replica"),
        ReplicationFact::Missed { .. } => Remark::Count("cache misses"),
        _ => return None,
    })
}

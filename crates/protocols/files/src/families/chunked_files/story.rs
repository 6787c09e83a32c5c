//! The family's part of a story: lost and replaced replicas.

use super::facts::FileFact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::Remark;

pub(super) fn remark_on(node: NodeId, fact: &FileFact) -> Option<Remark> {
    Some(match fact {
        FileFact::Cloned { chunk } => Remark::about(chunk, format!("{node} gets a new replica of {chunk}")),
        FileFact::Dropped { chunk, corrupt: true } => {
            Remark::about(chunk, format!("{node} drops its damaged replica of {chunk}"))
        }
        FileFact::Ordered { .. } => Remark::Count("mutations"),
        FileFact::Reclaimed { .. } => Remark::Count("leases that the master takes back"),
        _ => return None,
    })
}

//! The family's part of a story: which nodes lag behind their clients.

use super::facts::ObjectFact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::Remark;

pub(super) fn remark_on(node: NodeId, fact: &ObjectFact) -> Option<Remark> {
    Some(match fact {
        ObjectFact::Behind { .. } => {
            Remark::once(format!("{node} first makes a client wait, because it lacks updates"))
        }
        ObjectFact::Accepted { .. } => Remark::Count("updates that one node accepts alone"),
        ObjectFact::Forwarded { .. } => Remark::Count("forwarded requests"),
        ObjectFact::Supplied { keys: 1.., .. } => Remark::Count("repairs by gossip"),
        ObjectFact::Buffered { .. } => Remark::Count("buffered writes"),
        _ => return None,
    })
}

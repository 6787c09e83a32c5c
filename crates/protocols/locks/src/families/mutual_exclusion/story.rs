//! The family's part of a story: who loses a lock, and who is fenced off.

use super::facts::LockFact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::Remark;

pub(super) fn remark_on(_: NodeId, fact: &LockFact) -> Option<Remark> {
    Some(match fact {
        LockFact::Expired { lock, owner } => {
            Remark::once(format!("{owner} loses {lock}, because its time has run out"))
        }
        LockFact::Fenced { lock, owner, .. } => {
            Remark::once(format!("the resource of {lock} rejects {owner}, whose token is too old"))
        }
        LockFact::Acquired { .. } => Remark::Count("locks acquired"),
        LockFact::GaveUp { .. } => Remark::Count("attempts given up"),
        _ => return None,
    })
}

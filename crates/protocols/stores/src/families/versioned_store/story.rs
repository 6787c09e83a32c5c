//! The family's part of a story: hints, repairs and changes of the ring.

use super::facts::VersionFact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::{Remark, some_of};

pub(super) fn remark_on(node: NodeId, fact: &VersionFact) -> Option<Remark> {
    Some(match fact {
        VersionFact::Hinted { target, .. } => {
            Remark::about(target, format!("{target} is silent, so other nodes keep hints for it"))
        }
        VersionFact::HandedOff { target, .. } => {
            Remark::about(target, format!("other nodes consider the hints for {target} handed off, and delete them"))
        }
        VersionFact::Adopted { epoch, members } => {
            Remark::once(format!("ring {epoch} has the members {}", some_of(members)))
        }
        VersionFact::Released { taker, keys } if !keys.is_empty() => {
            Remark::once(format!("keys move from {node} to {taker}: {}", some_of(keys)))
        }
        VersionFact::Issued { .. } => Remark::Count("versions written"),
        VersionFact::Repaired { .. } => Remark::Count("read repairs"),
        _ => return None,
    })
}

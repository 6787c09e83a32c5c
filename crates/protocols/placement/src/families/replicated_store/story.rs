//! The family's part of a story: dead nodes, and the partitions that move.

use super::facts::StoreFact;
use splitbrain_core::node::{NodeId, SortedSet};
use splitbrain_core::spec::story::{Remark, some_of};

pub(super) fn remark_on(_: NodeId, fact: &StoreFact) -> Option<Remark> {
    Some(match fact {
        StoreFact::Suspected { node, dead } => {
            let opinion = if *dead { "dead" } else { "alive again" };
            Remark::about(node, format!("the master considers {node} {opinion}"))
        }
        StoreFact::Adopted { ring, table } if table.moves() => {
            let moving = || table.iter().map(|(_, placement)| placement).filter(|placement| placement.moves());
            let takers: SortedSet<NodeId> =
                moving().flat_map(|placement| placement.all().skip(placement.owners.len())).collect();
            let takers = if takers.is_empty() { "fewer owners".to_owned() } else { some_of(takers) };
            Remark::once(format!(
                "ring {ring} moves {} of {} partitions, to {takers}",
                moving().count(),
                table.iter().count()
            ))
        }
        StoreFact::Acknowledged { .. } => Remark::Count("acknowledged writes"),
        StoreFact::Repairing { .. } => Remark::Count("read repairs"),
        _ => return None,
    })
}

//! The family's part of a story: which shards move where.

use super::facts::ShardFact;
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::story::Remark;

pub(super) fn remark_on(_: NodeId, fact: &ShardFact) -> Option<Remark> {
    Some(match fact {
        ShardFact::Frozen { group, event, shard, .. } => {
            Remark::about(format!("{group} {event}"), format!("{group} stops serving {shard}"))
        }
        ShardFact::Received { group, event, shard, .. } => {
            Remark::about(format!("{group} {event}"), format!("{shard} has moved to {group}"))
        }
        ShardFact::Published { assignment, change, .. } => {
            Remark::once(format!("configuration {} is published ({change})", assignment.number))
        }
        _ => return None,
    })
}

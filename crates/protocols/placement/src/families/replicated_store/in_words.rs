//! Says what a node does when it emits a fact, for the explanation of a failure.

use super::StoreFact;
use splitbrain_core::spec::story::some_of;

/// Returns an empty text for a fact that is routine.
pub(super) fn fact_in_words(fact: &StoreFact) -> String {
    match fact {
        StoreFact::Adopted { ring, .. } => format!("switches to ring {ring}"),
        StoreFact::Aimed { members, .. } => format!("aims at the members {}", some_of(members)),
        StoreFact::Served { key, partition, ring } => format!("serves {key} of {partition} under ring {ring}"),
        StoreFact::Stored { key, writes, .. } => format!("stores {key} with the writes {}", some_of(writes)),
        StoreFact::Transferred { ring } => format!("considers its transfers for ring {ring} complete"),
        StoreFact::Dropped { key, partition } => format!("deletes its copy of {key} of {partition}"),
        StoreFact::Suspected { node, dead: true } => format!("considers {node} dead"),
        StoreFact::Suspected { node, dead: false } => format!("considers {node} alive again"),
        StoreFact::Wanted { members } => format!("is told to make {} the members", some_of(members)),
        StoreFact::Repairing { key, owner } => format!("repairs {key} at {owner}"),
        StoreFact::Configured { .. }
        | StoreFact::Acknowledged { .. }
        | StoreFact::Reviewed { .. }
        | StoreFact::Heard { .. }
        | StoreFact::Gossiped { .. }
        | StoreFact::Comparing { .. }
        | StoreFact::Pulling { .. }
        | StoreFact::Coordinating { .. }
        | StoreFact::Finished { .. }
        | StoreFact::Collected { .. }
        | StoreFact::Repaired { .. } => String::new(),
    }
}

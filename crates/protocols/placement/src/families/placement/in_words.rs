//! Says what a node does when it emits a fact, for the explanation of a failure.

use super::{PlacementFact, Status};

/// Returns an empty text for a fact that is routine.
pub(super) fn fact_in_words(fact: &PlacementFact) -> String {
    let change = |status: Status| match status {
        Status::In => "joins",
        Status::Left => "leaves",
        Status::Evicted => "is evicted",
    };
    match fact {
        PlacementFact::Ordered { about, standing } => format!("decides that {about} {}", change(standing.status)),
        PlacementFact::Noted { about, standing } => format!("learns that {about} {}", change(standing.status)),
        PlacementFact::Suspected { about } => format!("considers {about} dead"),
        PlacementFact::Configured { .. } | PlacementFact::Gossiped { .. } | PlacementFact::Heard { .. } => {
            String::new()
        }
    }
}

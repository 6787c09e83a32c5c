//! Says what a node does when it emits a fact, for the explanation of a failure.

use super::ConsensusFact;

/// Returns an empty text for a fact that is routine.
pub(super) fn fact_in_words(fact: &ConsensusFact) -> String {
    match fact {
        ConsensusFact::Configured { .. } | ConsensusFact::Asked { .. } => String::new(),
        ConsensusFact::Began { decree, ballot } => format!("begins ballot {ballot} for {decree}"),
        ConsensusFact::Promised { ballot, .. } => format!("promises {ballot}"),
        ConsensusFact::Issued { ballot, value, .. } => format!("proposes {value} in {ballot}"),
        ConsensusFact::Accepted { ballot, value, .. } => format!("accepts {value} in {ballot}"),
        ConsensusFact::Learned { decree, value } => format!("learns that {value} is chosen for {decree}"),
    }
}

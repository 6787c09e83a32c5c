//! Says what a node does when it emits a fact, for the explanation of a failure.

use super::{CommitFact, Decision};
use splitbrain_core::node::NodeId;

/// Returns an empty text for a fact that is routine.
pub(super) fn fact_in_words(node: NodeId, fact: &CommitFact) -> Option<String> {
    Some(match fact {
        CommitFact::Configured { .. } => String::new(),
        CommitFact::Began { txn, .. } => format!("begins transaction {txn}"),
        CommitFact::Prepared { txn, steps, .. } => {
            let steps: Vec<String> = steps.iter().map(ToString::to_string).collect();
            format!("locks and prepares its part of {txn} ({})", steps.join(", "))
        }
        CommitFact::VotedNo { txn, why, .. } => format!("votes no on {txn} ({why})"),
        CommitFact::Precommitted { txn, .. } => format!("precommits {txn}"),
        CommitFact::TimedOut { txn } => format!("stops waiting for the votes on {txn}"),
        CommitFact::InDoubt { txn, .. } => format!("is in doubt about {txn}"),
        CommitFact::Decided { txn, decision } => format!("decides to {decision} {txn}"),
        CommitFact::Finished { txn, decision: Decision::Commit, .. } => format!("commits {txn}"),
        CommitFact::Finished { txn, decision: Decision::Abort, .. } => format!("aborts {txn}"),
        CommitFact::Forgotten { txn } => format!("forgets {txn}"),
        CommitFact::Logged { fact, .. } => return fact.in_words_of_host(node),
        CommitFact::Promised { .. } | CommitFact::Accepted { .. } => return None,
    })
}

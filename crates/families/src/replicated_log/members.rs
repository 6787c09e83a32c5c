//! The checks of logs whose members change.

use crate::replicated_log::committed::Claim;
use crate::replicated_log::logs::Logs;
use crate::replicated_log::{Configuration, Index};
use splitbrain_core::node::{NodeId, SortedSet};

/// Checks a configuration that a leader writes: the logs of new voters must contain the previous configuration.
pub(super) fn caught_up(
    leader: NodeId,
    at: Index,
    configuration: Configuration,
    logs: &Logs,
    lost: &SortedSet<NodeId>,
) -> Result<(), String> {
    let earlier = logs.configurations(leader).iter().rev().find(|(before, _)| *before < at);
    let Some((before, _)) = earlier else { return Ok(()) };
    let newcomers = configuration.joining.without(configuration.voters);
    let lags = |node: &NodeId| logs.last(*node) < *before && !lost.contains(node);
    match newcomers.nodes().find(lags) {
        None => Ok(()),
        Some(node) => {
            let last = logs.last(node);
            Err(format!(
                "{leader} makes {node} a voter at {at}, but the log of {node} ends at {last}, before the previous \
                 configuration at {before}"
            ))
        }
    }
}

/// Checks that no node can still be elected without a newly committed entry. Each candidate counts by the latest
/// configuration on its own disk, and gets the votes of logs that are no more recent than its own (section 5.4.1).
pub(super) fn held_by_candidates(claim: Claim, nodes: u32, logs: &Logs) -> Result<(), String> {
    let Claim { node, index, entry_term, .. } = claim;
    let recency = |node: NodeId| (logs.term_at(node, logs.last(node)), logs.last(node));

    for candidate in NodeId::all(nodes).filter(|other| logs.term_at(*other, index) != Some(entry_term)) {
        let Some((_, members)) = logs.configurations(candidate).last() else { continue };
        if members.votes(candidate) && members.is_quorum(|voter| recency(voter) <= recency(candidate)) {
            return Err(format!(
                "{node} considers {index} of {entry_term} committed, but {members} can still elect {candidate}, which \
                 lacks it"
            ));
        }
    }
    Ok(())
}

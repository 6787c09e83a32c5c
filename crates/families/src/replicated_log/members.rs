//! The checks of logs whose members change.

use crate::replicated_log::committed::Claim;
use crate::replicated_log::logs::Logs;
use crate::replicated_log::{Configuration, Index};
use splitbrain_core::node::{NodeId, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence};

/// Checks a configuration that a leader writes: the logs of new voters must contain the previous configuration.
pub(super) fn caught_up(
    leader: NodeId,
    at: Index,
    configuration: Configuration,
    logs: &Logs,
    lost: &SortedSet<NodeId>,
) -> Result<(), Evidence> {
    let earlier = logs.configurations(leader).iter().rev().find(|(before, _)| *before < at);
    let Some((before, _)) = earlier else { return Ok(()) };
    let newcomers = configuration.joining.without(configuration.voters);
    let lags = |node: &NodeId| logs.last(*node) < *before && !lost.contains(node);
    match newcomers.nodes().find(lags) {
        None => Ok(()),
        Some(node) => {
            let last = logs.last(node);
            Err(evidence!(
                "lagging-voter",
                "{leader} makes {node} a voter at {at}, but the log of {node} ends at {last}, before the previous \
                 configuration at {before}"
            ))
        }
    }
}

/// Checks that no node can still be elected without a newly committed entry. Each candidate counts by the latest
/// configuration on its own disk, and gets the votes of logs that are no more recent than its own (section 5.4.1).
pub(super) fn held_by_candidates(claim: Claim, nodes: u32, logs: &Logs) -> Result<(), Evidence> {
    let Claim { node, index, entry_term, .. } = claim;
    let recency = |node: NodeId| (logs.term_at(node, logs.last(node)), logs.last(node));

    for candidate in NodeId::all(nodes).filter(|other| logs.term_at(*other, index) != Some(entry_term)) {
        let Some((_, members)) = logs.configurations(candidate).last() else { continue };
        if members.votes(candidate) && members.is_quorum(|voter| recency(voter) <= recency(candidate)) {
            return Err(evidence!(
                "electable-without-entry",
                "{node} considers {index} of {entry_term} committed, but {members} can still elect {candidate}, which \
                 lacks it"
            ));
        }
    }
    Ok(())
}

/// Checks that some node could be elected if any one died, unless a configuration then lacks a majority. A node that
/// cannot campaign must not have so recent a log that it refuses all those that can.
pub(super) fn electable(nodes: u32, logs: &Logs) -> Result<(), Evidence> {
    let recency = |node: NodeId| (logs.term_at(node, logs.last(node)), logs.last(node));
    let latest = |node: NodeId| logs.configurations(node).last().map(|(_, members)| members);

    for dead in NodeId::all(nodes) {
        let others = || NodeId::all(nodes).filter(|node| *node != dead);
        let candidates = || others().filter_map(|node| Some((node, latest(node).filter(|it| !it.learners.has(node))?)));
        let wins = |(candidate, members): (NodeId, &Configuration)| {
            members.is_quorum(|voter| voter != dead && recency(voter) <= recency(candidate))
        };
        let is_needed = others().filter_map(latest).any(|members| !members.is_quorum(|voter| voter != dead));
        if !is_needed && candidates().next().is_some() && !candidates().any(wins) {
            let best = others().max_by_key(|node| recency(*node)).expect("there is a candidate");
            return Err(evidence!(
                "nobody-electable",
                "without {dead}, no node could be elected: {best} has the most recent log, but cannot campaign"
            ));
        }
    }
    Ok(())
}

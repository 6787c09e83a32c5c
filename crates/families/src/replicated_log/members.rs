//! The checks of logs whose members change.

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

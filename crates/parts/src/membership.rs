//! The administrator, which changes the members of a cluster from time to time.
//!
//! The administrator is not a separate process. The leader itself chooses new voters from the sets in the
//! configuration. The protocol decides how it gets from the old voters to the new ones.

use crate::quorum::majority;
use crate::settings::{check_nodes, check_times};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Need, NodeId, Span};
use splitbrain_families::replicated_log::{Configuration, NodeSet};

/// The administrator: from time to time, the leader chooses one of the listed sets as the new voters.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Membership {
    /// The time between two changes.
    pub every: Span,
    /// The sets of voters to choose from.
    pub sets: Vec<Vec<NodeId>>,
    /// Whether voters are added and removed one at a time, without joint configurations (Ongaro's thesis 2014, section
    /// 4.1).
    #[serde(default)]
    pub single: bool,
}

/// The invalid key, and a sentence that names the value found and the values allowed.
pub type Wrong = (&'static str, String);

/// Returns the first configuration in the log: the given voters or all nodes. `None` means that all nodes are always
/// members.
pub fn first_members(voters: Option<&[NodeId]>, membership: Option<&Membership>, nodes: u32) -> Option<Configuration> {
    match (voters, membership) {
        (Some(voters), _) => Some(Configuration::of(voters.iter().copied().collect())),
        (None, Some(_)) => Some(Configuration::of(NodeId::all(nodes).collect())),
        (None, None) => None,
    }
}

/// Returns the quorum that must work after the faults: a majority of the voters. Returns nothing if the members can
/// change, because the oracle then knows them.
pub fn needed_voters(voters: Option<&[NodeId]>, membership: Option<&Membership>, nodes: u32) -> Vec<Need> {
    if membership.is_some() {
        return Vec::new();
    }
    let voters = voters.map_or_else(|| NodeId::all(nodes).collect(), <[NodeId]>::to_vec);
    let quorum = majority(voters.len() as u32);
    vec![Need::of("voters", voters, quorum)]
}

/// Returns the next set of voters on the way to `wanted`, with one voter more or less. Returns `None` at the end.
/// Majorities of sets that differ by one voter always intersect (Ongaro's thesis 2014, section 4.1).
pub fn one_step(voters: NodeSet, wanted: NodeSet) -> Option<NodeSet> {
    let added = wanted.without(voters).nodes().next().map(|node| voters.with(node));
    let removed = || voters.without(wanted).nodes().next().map(|node| voters.without(NodeSet::from_iter([node])));
    added.or_else(removed)
}

/// Checks `voters` and `membership` for a cluster of `nodes` nodes.
///
/// # Errors
/// Returns the invalid key and a sentence that explains the problem.
pub fn check_members(voters: Option<&[NodeId]>, membership: Option<&Membership>, nodes: u32) -> Result<(), Wrong> {
    if (voters.is_some() || membership.is_some()) && nodes > NodeSet::NODES_MAX {
        let key = if voters.is_some() { "voters" } else { "membership" };
        return Err((key, format!("a cluster of {nodes} cannot change: up to {} nodes can", NodeSet::NODES_MAX)));
    }
    if let Some(voters) = voters {
        check_set(voters, nodes).map_err(|why| ("voters", why))?;
    }
    let Some(membership) = membership else { return Ok(()) };
    check_times(&[("membership.every", membership.every.min)])?;
    if membership.sets.is_empty() {
        return Err(("membership.sets", "the list is empty: expected at least one set".to_owned()));
    }
    membership.sets.iter().try_for_each(|set| check_set(set, nodes)).map_err(|why| ("membership.sets", why))
}

fn check_set(set: &[NodeId], nodes: u32) -> Result<(), String> {
    if set.is_empty() {
        return Err("no voter is left: expected at least one node".to_owned());
    }
    check_nodes(set, nodes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(nodes: &[u32]) -> NodeSet {
        nodes.iter().map(|node| NodeId::new(node - 1)).collect()
    }

    #[test]
    fn newcomers_come_before_anybody_goes() {
        let mut voters = set(&[1, 2, 3]);
        let mut steps = Vec::new();
        while let Some(next) = one_step(voters, set(&[3, 4, 5])) {
            steps.push(next.to_string());
            voters = next;
        }
        assert_eq!(steps, ["{n1,n2,n3,n4}", "{n1,n2,n3,n4,n5}", "{n2,n3,n4,n5}", "{n3,n4,n5}"]);
    }
}

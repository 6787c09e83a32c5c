//! Describes the roles of the nodes for faults and reports.

use splitbrain_core::node::workload::PlainWorkload;
use splitbrain_core::node::{Harness, Leaders, NodeId, NodeRole};
use splitbrain_families::atomic_commit::Site;

/// Describes a cluster in which the nodes from the index `first` on are the sites.
pub(crate) fn with_sites_from(first: u32, nodes: u32) -> Harness {
    let mut harness = Harness::default();
    harness.aliases = (first..nodes).map(|node| (NodeId::new(node), Site(node - first).to_string())).collect();
    harness.plain_workload = Some(at_all_sites(nodes.saturating_sub(first)));
    harness
}

/// Returns the textbook's workload for this number of sites.
pub(crate) fn at_all_sites(sites: u32) -> PlainWorkload {
    let about = "every transaction writes at all sites";
    PlainWorkload { about, mix: &[("write-all", 1)], keys: Some(sites), single_clients: None }
}

/// Describes a cluster in which the first node coordinates and all others are sites.
pub(crate) fn with_coordinator(nodes: u32) -> Harness {
    let mut harness = with_sites_from(1, nodes);
    harness.notation = Some(&[('t', "transaction")]);
    harness.aliases.insert(0, (NodeId::new(0), "coordinator".to_owned()));
    harness.leaders = Some(Leaders::appointed(NodeId::new(0), nodes));
    harness
}

/// Names the sites, which are the nodes from the index `first` on.
pub(crate) fn roles_of_sites(first: u32, nodes: u32) -> Vec<NodeRole> {
    ["site", "participant"].map(|name| NodeRole::group(name, (first..nodes).map(NodeId::new))).concat()
}

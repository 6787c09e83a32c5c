//! The choice of survivors in families in which any majority of the nodes can serve all clients.

use splitbrain_core::node::{NodeId, Stream};

/// Draws a set of survivors: a majority of all nodes or more. Returns these nodes and the rest, both without the nodes
/// that are `lost`, a table indexed by node.
pub fn majority_and_rest(nodes: u32, lost: &[bool], draws: &mut Stream) -> (Vec<NodeId>, Vec<NodeId>) {
    let majority = nodes / 2 + 1;
    let size = majority + draws.below(u64::from(nodes - majority) + 1) as u32;
    let mut all: Vec<NodeId> = NodeId::all(nodes).collect();
    for place in 0..all.len() {
        let other = place + draws.below((all.len() - place) as u64) as usize;
        all.swap(place, other);
    }
    all.retain(|node| !lost[node.index()]);
    let rest = all.split_off(all.len().min(size as usize));
    (all, rest)
}

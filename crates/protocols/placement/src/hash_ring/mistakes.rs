//! The implementations of planted bugs. `lookup` calls them.

use crate::parts::placement::{Member, Ring, hash};
use splitbrain_core::node::NodeId;

/// `toy-lookup`: takes the first point, in ascending order, that is not above the key.
pub(super) fn toy_lookup(ring: &Ring, position: u64) -> Vec<NodeId> {
    let point = ring.points().iter().find(|point| position >= point.token);
    point.map(|point| point.node).into_iter().collect()
}

/// `hash-compared-with-itself`: no hash is less than itself, so the search always ends with its default.
pub(super) fn first_node(ring: &Ring) -> Vec<NodeId> {
    ring.points().iter().map(|point| point.node).min().into_iter().collect()
}

/// `no-wraparound`: stops at the last point instead of continuing at the first.
pub(super) fn without_wraparound(ring: &Ring, position: u64, count: u32) -> Vec<NodeId> {
    let points = ring.clockwise(position).take_while(|point| point.token >= position);
    let mut nodes: Vec<NodeId> = Vec::new();
    for point in points {
        if !nodes.contains(&point.node) {
            nodes.push(point.node);
        }
    }
    ring.members().spread(nodes.into_iter(), count)
}

/// `label-without-separator`: hashes labels such as `n111`, for both `n1` with 11 and `n11` with 1.
pub(super) fn tokens_run_together(member: Member, virtual_nodes: u32, bits: u32) -> impl Iterator<Item = u64> {
    let label = move |number: u32| format!("{}{number}", member.node);
    (0..virtual_nodes.saturating_mul(member.weight)).map(move |number| hash(label(number).as_bytes()) >> (64 - bits))
}

/// `points-counted`: takes the next `count` points, even if several belong to one node.
pub(super) fn points_counted(ring: &Ring, position: u64, count: u32) -> Vec<NodeId> {
    ring.clockwise(position).take(count as usize).map(|point| point.node).collect()
}

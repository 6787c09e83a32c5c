//! The state constraints of the exhaustive search. Heartbeats, starts and rings would grow without a limit.

use crate::hash_table::{Disk, HashTable};
use splitbrain_core::node::{NodeId, StateConstraint};

pub(super) const STATE_CONSTRAINTS: &[StateConstraint<HashTable>] = &[
    StateConstraint {
        name: "one-coordinator",
        text: "only n1 coordinates; no gossip or anti-entropy; 2 starts; rings up to version 3",
        within: |node, disk| {
            is_early(disk) && is_quiet(node) && (node.pending.is_empty() || node.partner == NodeId::new(0))
        },
    },
    StateConstraint {
        name: "quorums",
        text: "no gossip or anti-entropy; 2 starts; rings up to version 3",
        within: |node, disk| is_early(disk) && is_quiet(node),
    },
    StateConstraint {
        name: "gossip",
        text: "1 round of gossip after each of 2 starts; rings up to version 3",
        within: |node, disk| is_early(disk) && rounds(node) <= 1,
    },
];

fn is_early(disk: &Disk) -> bool {
    disk.generation <= 2 && disk.ring().0 <= 3
}

/// Returns the most rounds of gossip that any node is known to have run since its start.
fn rounds(node: &HashTable) -> u32 {
    // The upper half of a heartbeat counts starts.
    node.heard.iter().map(|heard| heard.beat as u32).max().unwrap_or(0)
}

/// Returns whether the node has neither gossiped nor compared copies, so that it is still its own `partner`. Without
/// gossip, it knows no heartbeat but its own.
fn is_quiet(node: &HashTable) -> bool {
    rounds(node) == 0 && node.heard[node.partner.index()].beat > 0
}

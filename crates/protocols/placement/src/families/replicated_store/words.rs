//! Partitions, versions of the ring and their owners, with their text forms.

use serde::Serialize;
use splitbrain_core::node::{NodeId, debug_is_display, serialised_as_text};
use splitbrain_core::spec::field::field_values;
use std::fmt;
use std::sync::Arc;

/// A version of the ring, printed as `v1`, `v2`, … The first version comes from the configuration.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct RingVersion(pub u64);

/// A group of keys, determined by their hashes. Printed as `p1`, `p2`, …
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Partition(pub u32);

/// The nodes that store a partition: its preference list.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Default, Serialize)]
pub struct Placement {
    /// The nodes that store it now, in order of preference.
    pub owners: Vec<NodeId>,
    /// The nodes that will store it after its move. Empty if it does not move.
    pub next: Vec<NodeId>,
}

/// The owners of all partitions in one version of the ring. Clones share the same memory, because many nodes have the
/// same table.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Table(Arc<Vec<Placement>>);

impl RingVersion {
    /// The version that all nodes start with.
    pub const FIRST: RingVersion = RingVersion(1);

    /// Returns the next version.
    pub fn next(self) -> RingVersion {
        RingVersion(self.0 + 1)
    }
}

impl Placement {
    /// Returns whether the partition moves.
    pub fn moves(&self) -> bool {
        !self.next.is_empty()
    }

    /// Iterates over the current and the next owners, without repetition.
    pub fn all(&self) -> impl Iterator<Item = NodeId> + '_ {
        let newcomers = self.next.iter().filter(|node| !self.owners.contains(node));
        self.owners.iter().chain(newcomers).copied()
    }

    /// Returns whether the node is a current or next owner.
    pub fn has(&self, node: NodeId) -> bool {
        self.owners.contains(&node) || self.next.contains(&node)
    }

    /// Returns whether the node is a next owner but not a current one.
    pub fn gains(&self, node: NodeId) -> bool {
        self.next.contains(&node) && !self.owners.contains(&node)
    }
}

impl Table {
    /// Creates a table from the owners of all partitions, in the order of the partitions.
    pub fn new(placements: Vec<Placement>) -> Self {
        Table(Arc::new(placements))
    }

    /// Returns the owners of a partition, or `None` if the partition does not exist.
    pub fn get(&self, partition: Partition) -> Option<&Placement> {
        self.0.get(partition.0 as usize)
    }

    /// Iterates over all partitions and their owners.
    pub fn iter(&self) -> impl Iterator<Item = (Partition, &Placement)> {
        self.0.iter().enumerate().map(|(place, placement)| (Partition(place as u32), placement))
    }

    /// Returns whether any partition moves.
    pub fn moves(&self) -> bool {
        self.0.iter().any(Placement::moves)
    }
}

impl fmt::Display for RingVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "v{}", self.0)
    }
}

impl fmt::Display for Partition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "p{}", u64::from(self.0) + 1)
    }
}

fn joined(nodes: &[NodeId]) -> String {
    nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(" ")
}

/// Prints `n1 n2 n3`, or `n1 n2 n3 -> n1 n2 n4` during a move.
impl fmt::Display for Placement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&joined(&self.owners))?;
        if self.moves() { write!(f, " -> {}", joined(&self.next)) } else { Ok(()) }
    }
}

/// Prints `p1: n1 n2 n3; p2: n2 n3 n4`.
impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, (partition, placement)) in self.iter().enumerate() {
            let separator = if place > 0 { "; " } else { "" };
            write!(f, "{separator}{partition}: {placement}")?;
        }
        Ok(())
    }
}

debug_is_display!(RingVersion, Partition, Table);
serialised_as_text!(RingVersion, Partition, Table);
field_values! {
    RingVersion: ["v1"];
    Partition: ["p1"];
    Table: [];
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_placement_that_moves_names_both_lists() {
        let nodes = |ids: &[u32]| ids.iter().map(|id| NodeId::new(id - 1)).collect::<Vec<_>>();
        let placement = Placement { owners: nodes(&[1, 2]), next: nodes(&[2, 3]) };
        assert_eq!(placement.all().collect::<Vec<_>>(), nodes(&[1, 2, 3]));
        assert!(placement.gains(NodeId::new(2)) && !placement.gains(NodeId::new(1)) && placement.has(NodeId::new(0)));
        let table = Table::new(vec![placement, Placement { owners: nodes(&[3]), next: Vec::new() }]);
        assert_eq!(table.to_string(), "p1: n1 n2 -> n2 n3; p2: n3");
        assert!(table.moves() && table.get(Partition(2)).is_none());
    }
}

//! The versions of the ring that the nodes have reported.

use crate::families::replicated_store::{Partition, Placement, RingVersion, Table};
use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
/// The content of each version, and the version that each node uses.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Tables {
    /// The first report of each version: the node and the content.
    known: SortedMap<RingVersion, (NodeId, Table)>,
    /// The version that each node uses.
    adopted: Vec<RingVersion>,
}

impl Tables {
    pub fn new(nodes: u32) -> Self {
        Tables { known: SortedMap::new(), adopted: vec![RingVersion::default(); nodes as usize] }
    }

    /// Checks that a version has the same content at every node. Returns `Ok(true)` for the first report of the
    /// version.
    pub fn report(&mut self, node: NodeId, ring: RingVersion, table: &Table) -> Result<bool, Evidence> {
        match self.known.get(&ring) {
            None => {
                self.known.insert(ring, (node, table.clone()));
                Ok(true)
            }
            Some((_, known)) if known == table => Ok(false),
            Some((first, known)) => Err(evidence!(
                "tables-differ",
                "{first} and {node} have different tables for {ring}: `{known}` and `{table}`"
            )),
        }
    }

    /// Records the version that a node now uses, and checks that it is later than the previous one.
    pub fn adopt(&mut self, node: NodeId, ring: RingVersion) -> Result<(), Evidence> {
        let before = std::mem::replace(&mut self.adopted[node.index()], ring);
        if ring > before { Ok(()) } else { Err(evidence!("older-ring", "{node} adopted {ring} after {before}")) }
    }

    /// Forgets the version of a node, because its disk has lost records.
    pub fn lost(&mut self, node: NodeId) {
        self.adopted[node.index()] = RingVersion::default();
    }

    /// Restores the version that is still on a node's disk.
    pub fn holds(&mut self, node: NodeId, ring: RingVersion) {
        self.adopted[node.index()] = ring;
    }

    /// Returns the version that a node uses.
    pub fn adopted(&self, node: NodeId) -> RingVersion {
        self.adopted[node.index()]
    }

    /// Returns the latest version.
    pub fn latest(&self) -> Option<(RingVersion, &Table)> {
        self.known.last_key_value().map(|(ring, (_, table))| (*ring, table))
    }

    /// Returns the content of a version.
    pub fn get(&self, ring: RingVersion) -> Option<&Table> {
        self.known.get(&ring).map(|(_, table)| table)
    }

    /// Returns the version before `ring`.
    pub fn before(&self, ring: RingVersion) -> Option<&Table> {
        self.known.range(..ring).next_back().map(|(_, (_, table))| table)
    }

    /// Returns the owners of a partition in the latest version.
    pub fn owners(&self, partition: Partition) -> &[NodeId] {
        self.latest().and_then(|(_, table)| table.get(partition)).map_or(&[], |placement| &placement.owners)
    }

    /// Checks that the node uses this version and owns the partition in it.
    pub fn may_serve(&self, node: NodeId, partition: Partition, ring: RingVersion) -> Result<(), Evidence> {
        let adopted = self.adopted(node);
        if adopted != ring {
            return Err(evidence!("old-ring", "{node} answered under {ring}, but its current version is {adopted}"));
        }
        let placement = self.known.get(&ring).and_then(|(_, table)| table.get(partition));
        match placement {
            Some(placement) if placement.has(node) => Ok(()),
            Some(placement) => Err(evidence!(
                "not-an-owner",
                "{node} answered for {partition}, but in {ring} its owners are `{placement}`"
            )),
            None => Err(evidence!("not-an-owner", "{node} answered for {partition}, which does not exist in {ring}")),
        }
    }
}

/// Checks that every list of owners in a version consists of `copies` different nodes.
pub(super) fn distinct(node: NodeId, ring: RingVersion, table: &Table, copies: u32) -> Result<(), Evidence> {
    let whole = |list: &[NodeId]| {
        let repeated = list.iter().enumerate().any(|(place, owner)| list[..place].contains(owner));
        list.len() == copies as usize && !repeated
    };
    let wrong = |placement: &Placement| !whole(&placement.owners) || placement.moves() && !whole(&placement.next);
    match table.iter().find(|(_, placement)| wrong(placement)) {
        None => Ok(()),
        Some((partition, placement)) => Err(evidence!(
            "owners-repeat",
            "{node} has the owners `{placement}` for {partition} in {ring}, but each list must name {copies} different \
             nodes"
        )),
    }
}

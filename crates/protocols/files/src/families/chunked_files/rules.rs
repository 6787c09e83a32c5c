//! What the family reads from the configuration of a protocol.

use serde::Deserialize;
use splitbrain_core::node::{Chance, Nanos, NodeId};
use std::ops::Range;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Deserialize)]
pub(super) struct Rules {
    pub masters: usize,
    pub shadows: usize,
    pub servers: Option<usize>,
    pub copies: usize,
    pub chunk_size: usize,
    pub files: u64,
    pub lease: Nanos,
    pub cache: Nanos,

    // A protocol need not have the remaining options.
    pub min_copies: Option<usize>,
    pub clones: Option<usize>,
    pub clone_time: Option<Nanos>,
    pub bit_rot: Option<Chance>,
    /// How long before the end of its lease a primary stops.
    #[serde(default)]
    pub lease_margin: Nanos,
    /// Whether the protocol emits the annotations. Without them, any location may be stale and any replica damaged.
    #[serde(default)]
    pub annotates: bool,
}

impl Rules {
    pub fn is_master(&self, node: NodeId) -> bool {
        node.index() < self.masters
    }

    /// Returns the indexes of the shadow masters.
    pub fn shadow_masters(&self) -> Range<usize> {
        self.masters..self.masters + self.shadows
    }

    /// Counts the chunk servers among the marked nodes.
    pub fn servers_among(&self, nodes: &[bool]) -> usize {
        let servers = nodes.iter().skip(self.masters + self.shadows).take(self.servers.unwrap_or(usize::MAX));
        servers.filter(|is_marked| **is_marked).count()
    }

    /// Returns whether a disk goes on damaging chunks after the faults.
    pub fn rots_for_ever(&self) -> bool {
        self.bit_rot.is_some_and(|chance| !chance.is_never())
    }
}

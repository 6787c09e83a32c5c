//! Everything that the oracle knows about one chunk.

use super::{Block, Chunk};
use splitbrain_core::node::{Nanos, NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, phrase};
use splitbrain_core::spec::oracle::ensure;

/// A version and a serial number.
pub(super) type Order = (u32, u32);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Mutation {
    pub offset: u32,
    pub blocks: Vec<Block>,
    /// Whether it begins at the end of the primary's replica.
    pub is_at_end: bool,
    pub applied_at: SortedSet<NodeId>,
    /// The number of the acknowledgement among all acknowledgements.
    pub acknowledged: Option<u64>,
}

impl Mutation {
    pub fn block(&self, place: usize) -> Option<&Block> {
        self.blocks.get(place.checked_sub(self.offset as usize)?)
    }
}

/// A version in the masters' log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Version {
    /// Its position in the log.
    pub index: u64,
    /// The servers that have it. The first one is the primary.
    pub replicas: Vec<NodeId>,
}

/// What a server's disk holds.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Replica {
    pub order: Order,
    /// The blocks as the server wrote them.
    pub blocks: Vec<Block>,
    pub is_damaged: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct KnownChunk {
    pub versions: SortedMap<u32, Version>,
    pub mutations: SortedMap<Order, Mutation>,
    pub replicas: SortedMap<NodeId, Replica>,
    /// The highest version that each server has ever had.
    pub reached: SortedMap<NodeId, u32>,
    /// The true time at which each version was first on a disk.
    pub announced: SortedMap<u32, Nanos>,
    /// The versions that some server has given to a replica that it already had.
    pub raised: SortedSet<u32>,
    /// The versions that some server has received as a clone.
    pub cloned: SortedSet<u32>,
    /// For each master, the version of its last lease, and the end by its clock.
    pub granted: SortedMap<NodeId, (u32, Nanos)>,
    /// For each version, the end of its lease by the primary's clock.
    pub usable: SortedMap<u32, Nanos>,
    pub released: SortedSet<u32>,
    /// The versions that the chunk had while several files shared it.
    pub shared: SortedSet<u32>,
    /// The number of files that contain the chunk.
    pub files: u32,
    /// The chunk that this one is a copy of. It answers reads until the copy has a version.
    pub parent: Option<Chunk>,
    pub children: Vec<Chunk>,
}

impl KnownChunk {
    /// Returns the last logged version, or 0 if the chunk has none.
    pub fn version(&self) -> u32 {
        self.versions.last_key_value().map_or(0, |(version, _)| *version)
    }

    /// Returns the same at an earlier position in the log.
    pub fn version_at(&self, index: u64) -> u32 {
        self.versions.iter().rev().find(|(_, logged)| logged.index <= index).map_or(0, |(version, _)| *version)
    }

    /// Returns the servers of a logged version.
    pub fn servers_of(&self, version: u32) -> &[NodeId] {
        self.versions.get(&version).map_or(&[], |logged| &logged.replicas)
    }

    /// Returns the blocks that the acknowledged mutations have written.
    pub fn acknowledged_blocks(&self) -> Vec<Block> {
        let mut blocks = Vec::new();
        for mutation in self.mutations.values().filter(|mutation| mutation.acknowledged.is_some()) {
            let changed = mutation.offset as usize..mutation.offset as usize + mutation.blocks.len();
            blocks.resize(blocks.len().max(changed.end), Block::default());
            blocks[changed].clone_from_slice(&mutation.blocks);
        }
        blocks
    }

    /// Checks blocks against the mutations up to a version, of which the first `acknowledged` ones must be visible.
    pub fn explains(&self, blocks: &[Block], size: usize, version: u32, acknowledged: u64) -> Result<(), Evidence> {
        (0..size.max(blocks.len())).try_for_each(|place| {
            let found = blocks.get(place).map_or("", |block| block);
            for (_, mutation) in self.mutations.range(..=(version, u32::MAX)).rev() {
                match mutation.block(place) {
                    Some(block) if **block == *found => return Ok(()),
                    Some(block) if mutation.acknowledged.is_some_and(|number| number <= acknowledged) => {
                        return Err(phrase!("block {place} is {found:?}, although {block:?} was acknowledged"));
                    }
                    Some(_) | None => {}
                }
            }
            ensure(found.is_empty(), || phrase!("block {place} is {found:?}, which nobody wrote there"))
        })
    }

    /// Checks that a replica has changed by exactly its next mutation.
    pub fn applied(&mut self, node: NodeId, order: Order, blocks: &[Block]) -> Result<(), Evidence> {
        let (before, old) = self.replicas.get(&node).map_or(((0, 0), &[][..]), |old| (old.order, &old.blocks));
        ensure(before == (order.0, order.1 - 1), || phrase!("its last one was {} of version {}", before.1, before.0))?;

        let mutation = self.mutations.get_mut(&order).ok_or("no primary has ordered it")?;
        mutation.applied_at.insert(node);

        let expected = (0..old.len().max(mutation.offset as usize + mutation.blocks.len()))
            .map(|place| mutation.block(place).or(old.get(place)).map_or("", |block| block));
        ensure(expected.eq(blocks.iter().map(|block| &**block)), || phrase!("it changed {old:?} to {blocks:?}"))
    }
}

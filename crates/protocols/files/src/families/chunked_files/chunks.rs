//! Everything that the oracle knows about one chunk.

use super::Block;
use splitbrain_core::node::{Nanos, NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::oracle::ensure;

/// A version and a serial number.
pub(super) type Order = (u32, u32);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Mutation {
    pub offset: u32,
    pub blocks: Vec<Block>,
    pub applied_at: SortedSet<NodeId>,
    /// The number of the acknowledgement among all acknowledgements.
    pub acknowledged: Option<u64>,
}

impl Mutation {
    pub fn block(&self, place: usize) -> Option<&Block> {
        self.blocks.get(place.checked_sub(self.offset as usize)?)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct KnownChunk {
    /// The logged versions with their replicas.
    pub versions: SortedMap<u32, Vec<NodeId>>,
    /// The position of the last version in the masters' log.
    pub logged_at: u64,
    pub mutations: SortedMap<Order, Mutation>,
    pub replicas: SortedMap<NodeId, (Order, Vec<Block>)>,
    /// The highest version that each server has ever had.
    pub reached: SortedMap<NodeId, u32>,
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
    pub parent: Option<super::Chunk>,
}

impl KnownChunk {
    pub fn version(&self) -> u32 {
        self.versions.last_key_value().map_or(0, |(version, _)| *version)
    }

    /// Checks blocks against the mutations up to a version, of which the first `acknowledged` ones must be visible.
    pub fn explains(&self, blocks: &[Block], size: usize, version: u32, acknowledged: u64) -> Result<(), String> {
        (0..size.max(blocks.len())).try_for_each(|place| {
            let found = blocks.get(place).map_or("", |block| block);
            for (_, mutation) in self.mutations.range(..=(version, u32::MAX)).rev() {
                match mutation.block(place) {
                    Some(block) if **block == *found => return Ok(()),
                    Some(block) if mutation.acknowledged.is_some_and(|number| number <= acknowledged) => {
                        return Err(format!("block {place} is {found:?}, although {block:?} was acknowledged"));
                    }
                    Some(_) | None => {}
                }
            }
            ensure(found.is_empty(), || format!("block {place} is {found:?}, which nobody wrote there"))
        })
    }

    /// Checks that a replica has changed by exactly its next mutation.
    pub fn applied(&mut self, node: NodeId, order: Order, blocks: &[Block]) -> Result<(), String> {
        let (before, old) = self.replicas.get(&node).map_or(((0, 0), &[][..]), |(order, old)| (*order, old));
        ensure(before == (order.0, order.1 - 1), || format!("its last one was {} of version {}", before.1, before.0))?;
        let mutation = self.mutations.get_mut(&order).ok_or("no primary has ordered it")?;
        mutation.applied_at.insert(node);
        let expected = (0..old.len().max(mutation.offset as usize + mutation.blocks.len()))
            .map(|place| mutation.block(place).or(old.get(place)).map_or("", |block| block));
        ensure(expected.eq(blocks.iter().map(|block| &**block)), || format!("it changed {old:?} to {blocks:?}"))
    }
}

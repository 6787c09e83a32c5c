//! The visited states, divided into shards by their fingerprints, so that threads need no locks.

use crate::chunk::Chunk;
use crate::room;
use crate::table::Table;

/// The number does not depend on the threads, so neither does the computed size of the memory.
pub(super) const SHARDS: usize = 32;

#[inline]
pub(super) fn shard_of(key: u128) -> usize {
    (key >> 96) as usize % SHARDS
}

/// Replaces 0, which marks a free slot in a [`Table`].
#[inline]
pub(super) fn nonzero(fingerprint: u128) -> u128 {
    fingerprint.max(1)
}

pub(super) struct Shard {
    keys: Table<()>,
    /// The indexes of the new candidates of the latest batch, and the end of each chunk's part.
    new: Vec<u32>,
    ends: Vec<usize>,
}

impl Shard {
    pub fn all() -> Vec<Shard> {
        (0..SHARDS).map(|_| Shard { keys: Table::new(), new: Vec::new(), ends: Vec::new() }).collect()
    }

    /// Records a state. Returns false if it was seen before.
    #[inline(always)]
    pub fn insert(&mut self, key: u128) -> bool {
        self.keys.insert(nonzero(key), ())
    }

    /// Records the candidates that belong to this shard. Of equal ones, the first is new.
    pub fn record(&mut self, shard: usize, chunks: &[Chunk]) {
        self.new.clear();
        self.ends.clear();
        for chunk in chunks {
            self.keys.warm(chunk.of_shard(shard).0);
        }
        for chunk in chunks {
            let (keys, indexes) = chunk.of_shard(shard);
            for (key, index) in keys.iter().zip(indexes) {
                if self.insert(*key) {
                    self.new.push(*index);
                }
            }
            self.ends.push(self.new.len());
        }
    }

    /// Returns the indexes of the new candidates of a chunk.
    pub fn new_in(&self, chunk: usize) -> &[u32] {
        let start = if chunk == 0 { 0 } else { self.ends[chunk - 1] };
        &self.new[start..self.ends[chunk]]
    }

    /// Returns the size in bytes while `more` states are added.
    pub fn bytes(&self, more: usize) -> usize {
        self.keys.bytes_with(more) + room::of_list(&self.new, 0)
    }
}

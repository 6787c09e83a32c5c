//! The database behind a cache, as a simple model, and the values that have been visible.

use crate::families::asynchronous_replication::Position;
use splitbrain_core::node::{ClientId, Digest, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_core::spec::oracle::ensure;
use splitbrain_families::store::{Element, Key, Model, Op};
use std::collections::BTreeMap;

/// What the database contains, and what it has contained.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Database {
    pub model: Model,
    /// The number of writes.
    version: u64,
    /// For each key, the version of each change and the hash of the value after it.
    changes: SortedMap<Key, Vec<(u64, u64)>>,
    /// The last write of each client.
    writes: SortedMap<ClientId, Stored>,
    /// The number of times that a value has left the database or the cache of a master.
    moment: u64,
    /// For the hash of each such value, the last moment at which it left.
    retired: BTreeMap<u64, u64>,
}

/// A write that the database has executed.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Stored {
    sequence: u32,
    key: Key,
    version: u64,
    /// In each history, the first deletion of the key that knew of this write.
    invalidations: Vec<Position>,
}

/// Returns the hash of a key with a value.
pub(super) fn hash_of(key: Key, value: &[Element]) -> u64 {
    Digest::fingerprint(&(key, value))
}

impl Database {
    /// Returns whether this is the last write of its client.
    pub(super) fn has_executed(&self, request: RequestId) -> bool {
        self.writes.get(&request.client).is_some_and(|last| last.sequence == request.sequence)
    }

    pub fn version(&self) -> u64 {
        self.version
    }

    pub fn moment(&self) -> u64 {
        self.moment
    }

    /// Executes the write of a client.
    ///
    /// # Errors
    /// Returns evidence if `claimed` is not the number of writes with this one.
    pub fn execute(&mut self, node: NodeId, request: RequestId, op: &Op, claimed: u64) -> Result<(), Evidence> {
        let key = op.key();
        self.retire(hash_of(key, self.model.value(key)));
        self.model.execute(request, op);
        self.version += 1;

        let version = self.version;
        self.changes.entry(key).or_default().push((version, hash_of(key, self.model.value(key))));
        let stored = Stored { sequence: request.sequence, key, version, invalidations: Vec::new() };
        self.writes.insert(request.client, stored);
        ensure(claimed == version, || evidence!("wrong-version", "{node} calls its write number {version} v{claimed}"))
    }

    /// Notes that a value has left the database or the cache of a master.
    pub fn retire(&mut self, hash: u64) {
        self.moment += 1;
        self.retired.insert(hash, self.moment);
    }

    /// Returns whether a value was still in the database or in the cache of a master after this moment.
    pub fn was_retired_after(&self, hash: u64, moment: u64) -> bool {
        self.retired.get(&hash).is_some_and(|retired| *retired > moment)
    }

    /// Checks that a version which a node names exists.
    pub fn has_reached(&self, node: NodeId, version: u64) -> Result<(), Evidence> {
        ensure(version <= self.version, || {
            evidence!("future-version", "{node} names v{version}, but the database is at v{}", self.version)
        })
    }

    /// Returns whether a key had this value at this version.
    pub fn had_at(&self, key: Key, value: &[Element], version: u64) -> bool {
        let changes = self.changes.get(&key).map_or(&[][..], Vec::as_slice);
        let earlier = &changes[..changes.partition_point(|(since, _)| *since <= version)];
        version <= self.version && earlier.last().map_or(value.is_empty(), |(_, hash)| *hash == hash_of(key, value))
    }

    /// Returns whether the database has changed a key after this version.
    pub fn is_newer(&self, key: Key, version: u64) -> bool {
        self.changes.get(&key).and_then(|changes| changes.last()).is_some_and(|(last, _)| *last > version)
    }

    /// Notes that a master has deleted a key, knowing of all writes up to `version`.
    pub fn invalidated(&mut self, key: Key, version: u64, position: Position) {
        for stored in self.writes.values_mut().filter(|stored| stored.key == key && stored.version <= version) {
            if stored.invalidations.iter().all(|earlier| earlier.id != position.id) {
                stored.invalidations.push(position);
            }
        }
    }

    /// Returns the deletions from the cache that have followed a write.
    pub fn invalidations(&self, request: RequestId) -> &[Position] {
        let stored = self.writes.get(&request.client).filter(|stored| stored.sequence == request.sequence);
        stored.map_or(&[], |stored| &stored.invalidations)
    }
}

//! The model of the namespace. It executes the masters' log, and remembers where each chunk was at each position.

use super::checks::Check;
use super::oracle::FileOracle;
use super::{Chunk, Op, Path, Reply};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{RequestId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;
use std::collections::{BTreeMap, BTreeSet};

/// A file and the index of a chunk in it.
pub(super) type Place = (Path, u32);

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Namespace {
    /// The last position in the masters' log that the model has executed.
    pub index: u64,
    pub files: Lookup<Path, SortedMap<u32, Chunk>>,
    /// The chunk at each place from a position in the log on.
    history: BTreeMap<(Place, u64), Option<Chunk>>,
    /// The index of the last chunk of each file from a position in the log on.
    ends: BTreeMap<(Path, u64), u32>,
    /// Every place that a chunk has ever had.
    places: BTreeSet<(Chunk, Place)>,
}

impl Namespace {
    /// Iterates over the chunks that have been at a place since a position in the log, each with the earliest such
    /// position.
    pub fn since(&self, place: Place, index: u64) -> impl Iterator<Item = (Chunk, u64)> {
        let first = self.history.range((place, 0)..=(place, index)).next_back();
        let later = self.history.range((place, index + 1)..=(place, u64::MAX));
        first.into_iter().chain(later).filter_map(move |((_, from), chunk)| Some(((*chunk)?, index.max(*from))))
    }

    /// Returns whether a chunk has been the last one of a file at some time since a position in the log.
    pub fn was_last(&self, chunk: Chunk, path: Path, index: u64) -> bool {
        let end_at = |index| self.ends.range((path, 0)..=(path, index)).next_back().map(|(_, end)| *end);
        let mut places = self.places.range((chunk, (path, 0))..=(chunk, (path, u32::MAX)));
        places.any(|&(_, place)| {
            self.since(place, index).any(|(found, from)| found == chunk && end_at(from) == Some(place.1))
        })
    }

    /// Puts a chunk into a file, and returns the chunk that it replaces.
    fn put(&mut self, (path, position): Place, chunk: Chunk) -> Option<Chunk> {
        self.history.insert(((path, position), self.index), Some(chunk));
        self.places.insert((chunk, (path, position)));

        let file = self.files.entry(path).or_default();
        let replaced = file.insert(position, chunk);
        self.ends.insert((path, self.index), file.last_key_value().map_or(position, |(last, _)| *last));
        replaced
    }
}

impl FileOracle {
    /// Executes a request that a master has found in its log.
    pub(super) fn executed(&mut self, request: RequestId, results: &mut CheckResults) {
        let open = self.requests.get(&request).filter(|open| open.result.is_none());
        results.require(Check::Namespace as usize, open.is_some(), || {
            let why = if self.requests.contains_key(&request) { "twice" } else { "although nobody has asked for it" };
            evidence!("wrong-execution", "{request} was executed {why}")
        });
        let Some(op) = open.map(|open| open.op.clone()) else { return };

        let result = self.execute(&op);
        self.requests.get_mut(&request).expect("the request is open").result = Some(result);
    }

    /// Adds a chunk to a file. It may replace only a shared chunk, of which it is a copy.
    pub(super) fn allocated(&mut self, place: Place, chunk: Chunk, results: &mut CheckResults) {
        let path = place.0;
        let is_new = self.namespace.files.contains_key(&path) && !self.chunks.contains_key(&chunk);
        results.require(Check::Namespace as usize, is_new, || {
            evidence!(
                "wrong-allocation",
                "{chunk} was added to {path}, but the file does not exist or the handle is not new"
            )
        });

        let Some(parent) = self.link(place, chunk) else { return };
        let original = self.chunk(parent);
        let was_shared = original.files > 0 || !original.children.is_empty();
        original.children.push(chunk);
        let mutations = original.mutations.clone();
        results.require(Check::CopyOnWrite as usize, was_shared, || {
            evidence!("needless-copy", "{chunk} replaces {parent} in {path}, although no snapshot shares it")
        });

        let copy = self.chunk(chunk);
        copy.parent = Some(parent);
        copy.mutations = mutations;
    }

    fn execute(&mut self, op: &Op) -> Reply {
        let files = &self.namespace.files;
        let (from, to) = match *op {
            Op::Create(path) => (None, Some(path)),
            Op::Delete(path) => (Some(path), None),
            Op::Rename(from, to) | Op::Snapshot(from, to) => (Some(from), Some(to)),
            // The log can only confirm that data is missing. `Exists` matches no valid reply to these operations.
            Op::Write(path, ..) | Op::Append(path, _) => {
                return if files.contains_key(&path) { Reply::Exists } else { Reply::NotFound };
            }
            Op::Read(path, index) => {
                let exists = files.get(&path).is_some_and(|file| file.contains_key(&index));
                return if exists { Reply::Exists } else { Reply::NotFound };
            }
        };
        let Some(content) = from.map_or(Some(SortedMap::new()), |from| files.get(&from).cloned()) else {
            return Reply::NotFound;
        };
        if to.is_some_and(|to| files.contains_key(&to)) {
            return Reply::Exists;
        }

        if let Some(from) = from.filter(|_| !matches!(op, Op::Snapshot(..))) {
            self.unlink(from);
        }
        if let Some(to) = to {
            self.namespace.files.insert(to, SortedMap::new());
            for (position, chunk) in content {
                self.link((to, position), chunk);
            }
        }
        Reply::Done
    }

    /// Puts a chunk into a file and counts the reference. Returns the chunk that it replaces.
    fn link(&mut self, place: Place, chunk: Chunk) -> Option<Chunk> {
        let known = self.chunk(chunk);
        known.files += 1;
        if known.files > 1 {
            known.shared.insert(known.version());
        }

        let replaced = self.namespace.put(place, chunk)?;
        self.chunk(replaced).files -= 1;
        Some(replaced)
    }

    fn unlink(&mut self, path: Path) {
        for (position, chunk) in self.namespace.files.remove(&path).unwrap_or_default() {
            self.namespace.history.insert(((path, position), self.namespace.index), None);
            self.chunk(chunk).files -= 1;
        }
    }
}

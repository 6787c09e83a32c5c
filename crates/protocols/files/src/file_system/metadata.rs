//! What the operation log determines (section 2.6): the namespace, the chunks of each file, and their versions.

use super::message::Versioned;
use super::{Bug, Config};
use crate::families::chunked_files::{Chunk, FileFact, Op, Path, Reply};
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedMap};
use splitbrain_parts::session::{Sessions, Standing};
use std::fmt;

/// An entry of the operation log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Command {
    /// Changes the namespace, or confirms that the file or chunk of another operation does not exist.
    Request(RequestId, Op, NodeId),
    /// Gives a file a chunk of its own at an index.
    Allocate(Path, u32),
    /// Takes a version number that no master has used.
    Reserve(Chunk),
    /// Makes all replicas with lower versions stale.
    Commit {
        chunk: Versioned,
        replicas: Vec<NodeId>,
        leased: bool,
    },
    /// Changes nothing, but proves that the master is still in office when it extends a lease.
    Extend(Versioned, Nanos),
    Restore(Box<Metadata>),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Info {
    pub version: u32,
    pub reserved: u32,
    /// Whether this version has had a lease.
    pub leased: bool,
    /// The number of files and unfinished copies that need the chunk.
    pub references: u32,
    /// The chunk that has the data until the copy after a snapshot is complete.
    pub parent: Option<Chunk>,
}

#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Metadata {
    pub index: u64,
    pub files: SortedMap<Path, SortedMap<u32, Chunk>>,
    pub chunks: SortedMap<Chunk, Info>,
    pub handles: u32,
    pub sessions: Sessions<Reply>,
}

impl fmt::Debug for Metadata {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} files after {} commands", self.files.len(), self.index)
    }
}

impl Metadata {
    pub fn new(config: &Config) -> Self {
        Metadata {
            files: (1..=config.files).map(|number| (Path(number.into()), SortedMap::new())).collect(),
            ..Metadata::default()
        }
    }

    /// Returns the chunk that has the data of this one, unless it is still empty.
    pub fn base(&self, chunk: Chunk) -> Option<Versioned> {
        let base = self.chunks.get(&chunk)?.parent.unwrap_or(chunk);
        Some((base, self.chunks[&base].version)).filter(|(_, version)| *version > 0)
    }

    /// Returns the chunks that may have a lease, or whose copy is incomplete. They delay a snapshot (section 3.4).
    pub fn unsealed(&self, op: &Op) -> Vec<Chunk> {
        let Op::Snapshot(from, to) = op else { return Vec::new() };
        let chunks =
            self.files.get(from).filter(|_| !self.files.contains_key(to)).into_iter().flat_map(SortedMap::values);
        chunks.copied().filter(|chunk| self.chunks[chunk].leased || self.chunks[chunk].parent.is_some()).collect()
    }

    fn release(&mut self, chunk: Chunk) {
        let info = self.chunks.get_mut(&chunk).expect("a chunk exists while it has references");
        info.references -= 1;
        if info.references == 0
            && let Some(parent) = self.chunks.remove(&chunk).and_then(|info| info.parent)
        {
            self.release(parent);
        }
    }

    /// Executes a request. Returns `None` if the client must try again.
    pub fn execute(&mut self, op: &Op, config: &Config) -> Option<Reply> {
        match *op {
            Op::Delete(path)
            | Op::Rename(path, _)
            | Op::Snapshot(path, _)
            | Op::Write(path, ..)
            | Op::Append(path, _)
            | Op::Read(path, _)
                if !self.files.contains_key(&path) =>
            {
                return Some(Reply::NotFound);
            }
            Op::Create(path) | Op::Rename(_, path) | Op::Snapshot(_, path) if self.files.contains_key(&path) => {
                return Some(Reply::Exists);
            }
            Op::Read(path, index) => return (!self.files[&path].contains_key(&index)).then_some(Reply::NotFound),
            Op::Write(..) | Op::Append(..) => return None,
            Op::Create(path) => drop(self.files.insert(path, SortedMap::new())),
            Op::Delete(path) => self.files.remove(&path)?.into_values().for_each(|chunk| self.release(chunk)),
            Op::Rename(from, to) => {
                let chunks = self.files.remove(&from)?;
                self.files.insert(to, chunks);
            }
            Op::Snapshot(..) if !self.unsealed(op).is_empty() && !config.bugs.makes(Bug::SnapshotKeepsLeases) => {
                return None;
            }
            Op::Snapshot(from, to) => {
                let chunks = self.files[&from].clone();
                chunks.values().for_each(|chunk| self.chunks.entry(*chunk).or_default().references += 1);
                self.files.insert(to, chunks);
            }
        }
        Some(Reply::Done)
    }

    fn allocate(&mut self, path: Path, position: u32) -> Option<Chunk> {
        let old = self.files.get(&path)?.get(&position).copied();
        if old.is_some_and(|old| self.chunks[&old].references == 1) {
            return None;
        }
        self.handles += 1;
        let (chunk, reserved) = (Chunk(self.handles), old.map_or(0, |old| self.chunks[&old].reserved));
        self.chunks.insert(chunk, Info { reserved, references: 1, parent: old, ..Info::default() });
        self.files.get_mut(&path)?.insert(position, chunk);
        Some(chunk)
    }

    /// Applies an entry, and returns the fact about its effect.
    pub fn apply(&mut self, command: &Command, config: &Config) -> Option<FileFact> {
        self.index += 1;
        let index = self.index;
        match *command {
            Command::Request(request, ref op, _) if self.sessions.standing(request) == Standing::Fresh => {
                let reply = self.execute(op, config)?;
                self.sessions.executed(request, reply);
                return Some(FileFact::Executed { index, request });
            }
            Command::Allocate(path, position) => {
                return self.allocate(path, position).map(|chunk| FileFact::Allocated { index, path, position, chunk });
            }
            Command::Reserve(chunk) => {
                let info = self.chunks.get_mut(&chunk)?;
                info.reserved += u32::from(info.version == 0 || !config.bugs.makes(Bug::VersionNotIncreased));
            }
            Command::Commit { chunk: (chunk, version), ref replicas, leased } => {
                let info = self.chunks.get_mut(&chunk).filter(|info| info.reserved == version)?;
                (info.version, info.leased) = (version, leased && info.references == 1);
                info.parent.take().into_iter().for_each(|parent| self.release(parent));
                return Some(FileFact::Versioned { index, chunk, version, replicas: replicas.clone() });
            }
            Command::Restore(ref checkpoint) => self.clone_from(checkpoint),
            Command::Request(..) | Command::Extend(..) => {}
        }
        None
    }
}

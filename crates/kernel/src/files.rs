//! Files, directories, and the changes that programs make to them.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use splitbrain_core::node::Digest;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::LazyLock;

pub use crate::cache::{Files, Remains};
pub use crate::content::{Content, PAGE};
pub use crate::journal::Kind as JournalKind;
pub use crate::losses::{Loss, losses};
pub use crate::unordered::Fate;

/// The identity of a file or a directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Inode {
    pub number: u64,
    pub is_directory: bool,
}

pub const ROOT: Inode = Inode { number: 0, is_directory: true };
/// The directory /tmp. Like a mount, it exists from the start and has no name in the root.
pub const TEMPORARY: Inode = Inode { number: u32::MAX as u64, is_directory: true };

/// A name within a directory.
pub type Name = (Inode, String);

/// A change of the file system.
#[derive(Clone, Debug, Hash)]
pub enum Change {
    Write {
        file: Inode,
        offset: usize,
        bytes: Vec<u8>,
    },
    Resize {
        file: Inode,
        size: usize,
    },
    /// Removes a name, adds one, or both.
    Link {
        inode: Inode,
        from: Option<Name>,
        to: Option<Name>,
    },
    /// Sets the attributes of an inode. This is never pending.
    Attributes {
        inode: Inode,
        attributes: Attributes,
    },
    /// Gives each of two names its inode in one step (`RENAME_EXCHANGE`).
    Exchange([(Name, Inode); 2]),
    /// Changes only the time of an inode. This is never pending either.
    Touch(Inode),
    /// Gives a file blocks up to an offset (`fallocate`). Nor is this.
    Reserve {
        file: Inode,
        end: usize,
    },
    /// Closes a file that has been truncated.
    Release(Inode),
    /// Says that the latest change of these bytes has not waited in the page cache.
    Bypass {
        file: Inode,
        bytes: Range<usize>,
        route: Route,
    },
}

/// How data gets past the page cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Route {
    /// A write with `O_DIRECT` is with the device, so the flush of the next commit makes it durable.
    Direct,
    /// A hole is a change of the file's blocks, which goes to the journal.
    Hole,
    /// So is a copy that shares its blocks with the original. Only XFS makes one.
    Shared,
}

/// What a program asks of its file system.
#[derive(Clone, Debug)]
pub enum Request {
    /// The time is that of the wall clock, in nanoseconds since 1970.
    Change { path: String, change: Change, time: i128 },
    /// A thread waits until a file, or else all files, are on the disk.
    Sync { id: u64, file: Option<Synced>, time: i128 },
}

/// The file of a sync.
#[derive(Clone, Debug, Hash)]
pub struct Synced {
    pub inode: Inode,
    pub path: String,
    pub extent: Extent,
}

/// How much of a file a sync covers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Extent {
    /// `fsync`.
    Whole,
    /// `fdatasync`.
    Data,
    /// `msync`, and a write with `O_DSYNC`: the pages with these bytes.
    Range(Range<usize>),
    /// A write with `O_SYNC`: those pages, and all that `fsync` covers of the inode.
    RangeAndInode(Range<usize>),
}

/// The type and the permissions of a file, its target if it is a symbolic link, and its extended attributes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Attributes {
    pub mode: u32,
    pub target: Option<String>,
    pub extended: BTreeMap<Vec<u8>, Vec<u8>>,
}

impl Change {
    /// Describes the change as a noun phrase.
    pub fn describe(&self, path: &str) -> String {
        match self {
            Change::Write { offset, bytes, .. } if bytes.len() == 1 => format!("1 byte at offset {offset} of {path}"),
            Change::Write { offset, bytes, .. } => format!("{} bytes at offset {offset} of {path}", bytes.len()),
            Change::Resize { size, .. } => format!("the new size {size} of {path}"),
            Change::Link { from: None, .. } => format!("the creation of {path}"),
            Change::Link { to: None, .. } => format!("the removal of {path}"),
            Change::Link { from: Some((_, old)), .. } => format!("the renaming of {old} to {path}"),
            Change::Attributes { attributes, .. } => format!("the mode {:o} of {path}", attributes.mode & 0o7777),
            Change::Exchange([((_, one), _), ((_, other), _)]) => format!("the exchange of {one} and {other}"),
            Change::Touch(_) => format!("the time of {path}"),
            Change::Reserve { end, .. } => format!("room for {end} bytes in {path}"),
            Change::Release(_) => format!("the closing of {path}"),
            Change::Bypass { bytes, .. } => format!("that the bytes {bytes:?} of {path} bypass the write-back"),
        }
    }

    /// Returns the file whose bytes or size it changes.
    pub fn file(&self) -> Option<Inode> {
        match self {
            Change::Write { file, .. } | Change::Resize { file, .. } => Some(*file),
            Change::Link { .. } | Change::Exchange(_) | Change::Attributes { .. } | Change::Touch(_) => None,
            Change::Reserve { .. } | Change::Release(_) | Change::Bypass { .. } => None,
        }
    }

    /// Returns the directories whose names it changes.
    pub fn directories(&self) -> impl Iterator<Item = Inode> {
        let names = match self {
            Change::Link { from, to, .. } => [from.as_ref(), to.as_ref()],
            Change::Exchange([(one, _), (other, _)]) => [Some(one), Some(other)],
            Change::Write { .. } | Change::Resize { .. } | Change::Attributes { .. } | Change::Touch(_) => [None; 2],
            Change::Reserve { .. } | Change::Release(_) | Change::Bypass { .. } => [None; 2],
        };
        names.into_iter().flatten().map(|(directory, _)| *directory)
    }

    /// Flips a bit of a write. Returns false for other changes.
    pub fn damage(&mut self) -> bool {
        let Change::Write { bytes, .. } = self else { return false };
        let bit = Digest::fingerprint(bytes) % (bytes.len() as u64 * 8);
        bytes[bit as usize / 8] ^= 1 << (bit % 8);
        true
    }
}

/// Files and directories.
#[derive(Clone, Default)]
pub struct Tree {
    pub(crate) names: BTreeMap<Name, Inode>,
    pub(crate) contents: BTreeMap<Inode, Content>,
    attributes: BTreeMap<Inode, Attributes>,
    pub(crate) modified: BTreeMap<Inode, i128>,
    /// The highest number of an inode so far.
    pub(crate) highest: u64,
}

impl Tree {
    pub fn find(&self, name: &Name) -> Option<Inode> {
        self.names.get(name).copied()
    }

    pub fn content(&self, file: Inode) -> &Content {
        static EMPTY: LazyLock<Content> = LazyLock::new(Content::default);
        self.contents.get(&file).unwrap_or(&EMPTY)
    }

    pub fn attributes(&self, inode: Inode) -> Option<&Attributes> {
        self.attributes.get(&inode)
    }

    /// Returns the time of the last change, if it is known.
    pub fn modified(&self, inode: Inode) -> Option<i128> {
        self.modified.get(&inode).copied()
    }

    pub fn entries(&self, directory: Inode) -> impl Iterator<Item = (&str, Inode)> {
        let from = self.names.range((directory, String::new())..);
        from.take_while(move |((of, _), _)| *of == directory).map(|((_, name), inode)| (name.as_str(), *inode))
    }

    /// Returns the directories that contain a name of the inode, once for each name.
    pub fn parents(&self, inode: Inode) -> impl Iterator<Item = Inode> {
        self.names.iter().filter(move |(_, named)| **named == inode).map(|((directory, _), _)| *directory)
    }

    pub fn new_inode(&self, is_directory: bool) -> Inode {
        Inode { number: self.highest + 1, is_directory }
    }

    pub fn apply(&mut self, change: &Change) {
        match change {
            Change::Write { file, offset, bytes } => self.write(*file, *offset, bytes),
            Change::Resize { file, size } => self.contents.entry(*file).or_default().resize(*size),
            Change::Link { inode, from, to } => {
                self.highest = self.highest.max(inode.number);
                from.iter().for_each(|name| _ = self.names.remove(name));
                self.names.extend(to.clone().map(|name| (name, *inode)));
            }
            Change::Attributes { inode, attributes } => {
                // A file from `O_TMPFILE` may never get a name.
                self.highest = self.highest.max(inode.number);
                self.attributes.insert(*inode, attributes.clone());
            }
            Change::Exchange(names) => self.names.extend(names.clone()),
            Change::Reserve { file, end } => {
                let content = self.contents.entry(*file).or_default();
                content.reserved = content.reserved.max(*end);
            }
            Change::Touch(_) | Change::Release(_) | Change::Bypass { .. } => {}
        }
    }

    /// Sets the time of the inodes that a change modifies.
    pub(crate) fn stamp(&mut self, change: &Change, time: i128) {
        let own = match change {
            Change::Touch(inode) => Some(*inode),
            Change::Attributes { inode, .. } if self.modified(*inode).is_none() => Some(*inode),
            _ => change.file(),
        };
        self.modified.extend(change.directories().chain(own).map(|inode| (inode, time)));
    }

    /// Returns whether an inode is at least as old as one that has had a name.
    pub(crate) fn has_inode(&self, inode: Inode) -> bool {
        inode.number <= self.highest
    }

    /// Completes the names and bytes that a power failure has left. Attributes and times are never lost.
    pub(crate) fn complete(&mut self, cached: &Tree) {
        let named: BTreeSet<Inode> = self.names.values().copied().collect();
        self.contents.retain(|file, _| named.contains(file));
        (self.attributes, self.modified) = (cached.attributes.clone(), cached.modified.clone());
        self.highest = cached.highest;
    }

    pub(crate) fn write(&mut self, file: Inode, offset: usize, bytes: &[u8]) {
        self.contents.entry(file).or_default().write(offset, bytes);
    }
}

//! A file system with a page cache. A change is *pending* until the program syncs its file or, for a name, its
//! directory.

use splitbrain_core::node::Digest;
use std::collections::{BTreeMap, BTreeSet};

pub use crate::content::Content;
pub use crate::crash::Fate;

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
}

/// What a program asks of its file system.
#[derive(Clone, Debug)]
pub enum Request {
    Change {
        path: String,
        change: Change,
    },
    /// A thread waits until this file, or all files, are on the disk.
    Sync {
        id: u64,
        file: Option<(Inode, String)>,
    },
}

/// The permissions of a file, and its target if it is a symbolic link.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Attributes {
    pub mode: u32,
    pub target: Option<String>,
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
            Change::Attributes { attributes, .. } => format!("the mode {:o} of {path}", attributes.mode),
        }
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
    /// The highest number of an inode so far.
    pub(crate) highest: u64,
}

impl Tree {
    pub fn find(&self, name: &Name) -> Option<Inode> {
        self.names.get(name).copied()
    }

    pub fn content(&self, file: Inode) -> &Content {
        static EMPTY: Content = Content::new();
        self.contents.get(&file).unwrap_or(&EMPTY)
    }

    pub fn attributes(&self, inode: Inode) -> Option<&Attributes> {
        self.attributes.get(&inode)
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
            Change::Attributes { inode, attributes } => _ = self.attributes.insert(*inode, attributes.clone()),
        }
    }

    pub(crate) fn write(&mut self, file: Inode, offset: usize, bytes: &[u8]) {
        self.contents.entry(file).or_default().write(offset, bytes);
    }
}

/// The files of a node.
#[derive(Clone, Default)]
pub struct Files {
    /// What a program reads.
    pub cached: Tree,
    pub(crate) durable: Tree,
    /// The pending changes, each with the path that the program used.
    pub(crate) pending: Vec<(String, Change)>,
    /// Whether a failed sync has dropped changes that are still in the cache.
    pub(crate) has_dropped: bool,
}

impl Files {
    pub fn change(&mut self, path: String, change: Change) {
        self.cached.apply(&change);
        match change {
            Change::Attributes { .. } => self.durable.apply(&change),
            _ => self.pending.push((path, change)),
        }
    }

    /// Makes all pending changes durable.
    pub fn sync_all(&mut self) {
        self.pending.drain(..).for_each(|(_, change)| self.durable.apply(&change));
    }

    /// Makes all pending changes of names durable, as the commit of a journal does.
    pub fn sync_names(&mut self) {
        let names = self.pending.extract_if(.., |(_, change)| matches!(change, Change::Link { .. }));
        names.for_each(|(_, change)| self.durable.apply(&change));
    }

    /// Makes the pending changes of a file or a directory durable. A failed sync drops those of a file instead, so that
    /// a second sync succeeds without them (Rebello et al. 2020, "Can Applications Recover from fsync Failures?").
    pub fn sync(&mut self, inode: Inode, succeeds: bool) {
        // A rename from another directory takes the earlier changes of that directory with it.
        let mut synced = BTreeSet::from([inode]);
        let mut is_synced = |change: &Change| match change {
            Change::Write { file, .. } | Change::Resize { file, .. } => *file == inode,
            Change::Link { from, to, .. } => {
                let directories = || from.iter().chain(to).map(|(directory, _)| *directory);
                let is_synced = succeeds && directories().any(|directory| synced.contains(&directory));
                synced.extend(directories().filter(|_| is_synced));
                is_synced
            }
            Change::Attributes { .. } => false,
        };
        let mut marks: Vec<bool> = self.pending.iter().rev().map(|(_, change)| is_synced(change)).collect();
        for (_, change) in self.pending.extract_if(.., |_| marks.pop() == Some(true)) {
            if succeeds {
                self.durable.apply(&change);
            }
            self.has_dropped |= !succeeds;
        }
    }
}

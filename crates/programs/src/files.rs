//! A file system with a page cache, and what a crash leaves of it.
//!
//! A change is *pending* until the program syncs its file or, for a name, its directory. A crash loses, keeps or tears
//! each pending write on its own. Changes of names reach the disk in their order, as in a journal, and a rename is
//! atomic (Pillai et al. 2014, "All File Systems Are Not Created Equal").

use splitbrain_core::node::Stream;
use std::collections::{BTreeMap, BTreeSet};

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
        }
    }
}

/// Files and directories.
#[derive(Clone, Default)]
pub struct Tree {
    names: BTreeMap<Name, Inode>,
    contents: BTreeMap<Inode, Vec<u8>>,
    /// The highest number of an inode so far.
    highest: u64,
}

impl Tree {
    pub fn find(&self, name: &Name) -> Option<Inode> {
        self.names.get(name).copied()
    }

    pub fn content(&self, file: Inode) -> &[u8] {
        self.contents.get(&file).map_or(&[], Vec::as_slice)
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
            Change::Resize { file, size } => self.contents.entry(*file).or_default().resize(*size, 0),
            Change::Link { inode, from, to } => {
                self.highest = self.highest.max(inode.number);
                from.iter().for_each(|name| _ = self.names.remove(name));
                self.names.extend(to.clone().map(|name| (name, *inode)));
            }
        }
    }

    fn write(&mut self, file: Inode, offset: usize, bytes: &[u8]) {
        let content = self.contents.entry(file).or_default();
        content.resize(content.len().max(offset + bytes.len()), 0);
        content[offset..][..bytes.len()].copy_from_slice(bytes);
    }
}

/// What a crash does with a pending change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Fate {
    Lost,
    Kept,
    /// Only the first bytes reach the disk. If the file `grows` anyway, zeros fill the rest.
    Torn {
        kept: usize,
        grows: bool,
    },
}

/// The files of a node.
#[derive(Clone, Default)]
pub struct Files {
    /// What a program reads.
    pub cached: Tree,
    durable: Tree,
    /// The pending changes, each with the path that the program used.
    pending: Vec<(String, Change)>,
    /// Whether a failed sync has dropped changes that are still in the cache.
    has_dropped: bool,
}

impl Files {
    pub fn change(&mut self, path: String, change: Change) {
        self.cached.apply(&change);
        self.pending.push((path, change));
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
        };
        let mut marks: Vec<bool> = self.pending.iter().rev().map(|(_, change)| is_synced(change)).collect();
        for (_, change) in self.pending.extract_if(.., |_| marks.pop() == Some(true)) {
            if succeeds {
                self.durable.apply(&change);
            }
            self.has_dropped |= !succeeds;
        }
    }

    /// Draws the fate of each pending change. Returns `None` if a crash changes nothing.
    pub fn draw_fates(&self, draws: &mut Stream, sector: usize) -> Option<Vec<Fate>> {
        let loses_all = draws.below(4) == 0;
        let mut journal_ended = false;
        let fate = |(_, change): &(String, Change)| match (change, draws.below(4)) {
            _ if loses_all => Fate::Lost,
            (Change::Link { .. }, draw) => {
                journal_ended |= draw == 0;
                if journal_ended { Fate::Lost } else { Fate::Kept }
            }
            (_, 0) => Fate::Lost,
            (Change::Write { offset, bytes, .. }, draw @ (1 | 2)) => {
                let end = (offset + draws.below(bytes.len() as u64) as usize) / sector * sector;
                Fate::Torn { kept: end.saturating_sub(*offset), grows: draw == 1 }
            }
            _ => Fate::Kept,
        };
        (self.has_dropped || !self.pending.is_empty()).then(|| self.pending.iter().map(fate).collect())
    }

    /// Returns one sentence for each change that does not survive.
    pub fn describe(&self, fates: &[Fate]) -> Vec<String> {
        let sentence = |((path, change), fate): (&(String, Change), &Fate)| match fate {
            Fate::Kept => None,
            Fate::Lost => Some(format!("the crash lost {}", change.describe(path))),
            Fate::Torn { kept, grows } => {
                let rest = if *grows { ", but the file has its full length" } else { "" };
                Some(format!("the crash kept only {kept} of the {}{rest}", change.describe(path)))
            }
        };
        let dropped = self.has_dropped.then(|| "the crash lost the data of a failed sync".to_owned());
        self.pending.iter().zip(fates).filter_map(sentence).chain(dropped).collect()
    }

    /// Applies the fates, and empties the cache.
    pub fn crash(&mut self, fates: &[Fate]) {
        for ((_, change), fate) in self.pending.drain(..).zip(fates) {
            match (&change, fate) {
                (_, Fate::Lost) => {}
                (Change::Write { file, offset, bytes }, Fate::Torn { kept, grows }) => {
                    self.durable.write(*file, *offset, &bytes[..*kept]);
                    if *grows {
                        self.durable.write(*file, offset + bytes.len(), &[]);
                    }
                }
                _ => self.durable.apply(&change),
            }
        }
        let named: BTreeSet<Inode> = self.durable.names.values().copied().collect();
        self.durable.contents.retain(|file, _| named.contains(file));
        self.durable.highest = self.cached.highest;
        (self.cached, self.has_dropped) = (self.durable.clone(), false);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::Purpose;

    const FILE: Inode = Inode { number: 1, is_directory: false };

    fn written() -> Files {
        let mut files = Files::default();
        files.change("a".into(), Change::Link { inode: FILE, from: None, to: Some((ROOT, "a".into())) });
        files.change("a".into(), Change::Write { file: FILE, offset: 0, bytes: b"xy".to_vec() });
        files
    }

    /// Returns everything that a restart can find in the file `a`.
    fn after_crashes(files: &Files, sector: usize) -> Vec<String> {
        let found = |seed| {
            let mut files = files.clone();
            if let Some(fates) = files.draw_fates(&mut Stream::new(seed, Purpose::Disk, 0), sector) {
                files.crash(&fates);
            }
            let file = files.cached.find(&(ROOT, "a".into()));
            file.map_or("missing".into(), |file| String::from_utf8_lossy(files.cached.content(file)).into_owned())
        };
        (0..300).map(found).collect::<BTreeSet<_>>().into_iter().collect()
    }

    #[test]
    fn data_needs_the_sync_of_its_file() {
        let mut files = written();
        files.sync(ROOT, true);
        assert_eq!(after_crashes(&files, 1), ["", "\0\0", "x", "x\0", "xy"]);
        assert_eq!(after_crashes(&files, 512), ["", "\0\0", "xy"]);
    }

    #[test]
    fn a_name_needs_the_sync_of_its_directory() {
        let mut files = written();
        files.sync(FILE, true);
        assert_eq!(after_crashes(&files, 1), ["missing", "xy"]);
        files.sync(ROOT, true);
        assert_eq!(after_crashes(&files, 1), ["xy"]);
    }

    #[test]
    fn a_second_sync_does_not_repair_a_failed_one() {
        let mut files = written();
        for (inode, succeeds) in [(ROOT, true), (FILE, false), (FILE, true)] {
            files.sync(inode, succeeds);
        }
        assert_eq!(files.cached.content(FILE), b"xy");
        assert_eq!(after_crashes(&files, 1), [""]);
    }

    #[test]
    fn the_old_name_of_a_moved_file_does_not_return() {
        let (mut files, other) = (written(), Inode { number: 2, is_directory: true });
        let (from, to) = (Some((ROOT, "a".into())), Some((other, "b".into())));
        files.change("d/b".into(), Change::Link { inode: FILE, from, to });
        files.sync(other, true);
        assert_eq!(after_crashes(&files, 1), ["missing"]);
    }
}

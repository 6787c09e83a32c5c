//! The page cache. A change is *pending* until the program syncs its file or, for a name, its directory, or until it is
//! old enough to be written back.

use crate::files::{Change, Inode, PAGE, Tree};
use std::collections::BTreeSet;
use std::ops::Range;

/// The files of a node.
#[derive(Clone, Default)]
pub struct Files {
    /// What a program reads.
    pub cached: Tree,
    pub(crate) durable: Tree,
    /// In the order of the calls.
    pub(crate) pending: Vec<Pending>,
    /// Whether a failed sync has dropped changes that are still in the cache.
    pub(crate) has_dropped: bool,
}

#[derive(Clone)]
pub(crate) struct Pending {
    /// The path that the program used.
    pub path: String,
    pub change: Change,
    /// The number of rounds of write-back that it has seen.
    age: u64,
}

impl Files {
    /// The rounds of write-back for which a change stays pending. By default, Linux looks every 5 s for data that is
    /// older than 30 s (`dirty_writeback_centisecs` and `dirty_expire_centisecs`).
    pub const ROUNDS: u64 = 6;

    /// Returns files that are all durable.
    pub fn of(tree: Tree) -> Files {
        Files { cached: tree.clone(), durable: tree, ..Files::default() }
    }

    pub fn is_dirty(&self) -> bool {
        !self.pending.is_empty()
    }

    pub fn change(&mut self, path: String, change: Change) {
        self.cached.apply(&change);
        match change {
            Change::Attributes { .. } | Change::Touch(_) => self.durable.apply(&change),
            _ => self.pending.push(Pending { path, change, age: 0 }),
        }
    }

    /// Sets the time of the inodes that a change modifies. Like the journal, it does not wait for the data.
    pub fn stamp(&mut self, change: &Change, time: i128) {
        let own = match change {
            Change::Touch(inode) => Some(*inode),
            Change::Attributes { inode, .. } if self.cached.modified(*inode).is_none() => Some(*inode),
            _ => change.file(),
        };
        for inode in change.directories().chain(own) {
            self.cached.modified.insert(inode, time);
            self.durable.modified.insert(inode, time);
        }
    }

    fn persist(&mut self, is_due: impl FnMut(&mut Pending) -> bool) {
        self.pending.extract_if(.., is_due).for_each(|due| self.durable.apply(&due.change));
    }

    /// Makes all pending changes durable.
    pub fn sync_all(&mut self) {
        self.persist(|_| true);
    }

    /// Makes all pending changes of names durable, as the commit of a journal does.
    pub fn sync_names(&mut self) {
        self.persist(|pending| pending.change.file().is_none());
    }

    /// Makes one round of write-back.
    pub fn write_back(&mut self) {
        self.pending.iter_mut().for_each(|pending| pending.age += 1);
        self.persist(|pending| pending.age > Files::ROUNDS);
    }

    /// Makes the pending changes of a file or a directory durable. A failed sync drops those of a file instead, so that
    /// a second sync succeeds without them (Rebello et al. 2020, "Can Applications Recover from fsync Failures?").
    pub fn sync(&mut self, inode: Inode, succeeds: bool) {
        let is_of_file = |pending: &mut Pending| pending.change.file() == Some(inode);
        if !succeeds {
            self.has_dropped |= self.pending.extract_if(.., is_of_file).count() > 0;
        } else if inode.is_directory {
            self.sync_directory(inode);
        } else {
            self.persist(is_of_file);
        }
    }

    fn sync_directory(&mut self, directory: Inode) {
        // A rename from another directory takes the earlier changes of that directory with it.
        let mut synced = BTreeSet::from([directory]);
        let is_synced = |Pending { change, .. }: &Pending| {
            let is_synced = change.directories().any(|directory| synced.contains(&directory));
            synced.extend(change.directories().filter(|_| is_synced));
            is_synced
        };
        let mut marks: Vec<bool> = self.pending.iter().rev().map(is_synced).collect();
        self.persist(|_| marks.pop() == Some(true));
    }

    /// Returns whether all pending changes of a file only replace durable bytes. Their sync then needs no journal.
    pub fn is_only_overwritten(&self, inode: Inode) -> bool {
        !inode.is_directory
            && self.pending.iter().all(|pending| match &pending.change {
                Change::Write { file, offset, bytes } if *file == inode => {
                    self.durable.content(inode).is_allocated(*offset..offset + bytes.len())
                }
                Change::Resize { file, .. } | Change::Link { inode: file, from: None, .. } => *file != inode,
                _ => true,
            })
    }

    /// Makes the pages durable that have these bytes of a file.
    pub fn sync_range(&mut self, file: Inode, range: Range<usize>) {
        // A new size reaches the disk only after all data before it.
        let resizes = |pending: &Pending| matches!(pending.change, Change::Resize { file: own, .. } if own == file);
        if self.cached.content(file).size() != self.durable.content(file).size() || self.pending.iter().any(resizes) {
            return self.sync(file, true);
        }

        let pages = [range.start / PAGE * PAGE, range.end.next_multiple_of(PAGE)];
        for pending in std::mem::take(&mut self.pending) {
            let (Change::Write { offset, bytes, .. }, true) = (&pending.change, pending.change.file() == Some(file))
            else {
                self.pending.push(pending);
                continue;
            };

            // The parts of the write before and after the pages stay pending.
            let [start, end] = pages.map(|edge| edge.saturating_sub(*offset).min(bytes.len()));
            self.durable.write(file, offset + start, &bytes[start..end]);
            for rest in [0..start, end..bytes.len()].into_iter().filter(|rest| !rest.is_empty()) {
                let change = Change::Write { file, offset: offset + rest.start, bytes: bytes[rest].to_vec() };
                self.pending.push(Pending { path: pending.path.clone(), change, ..pending });
            }
        }
    }
}

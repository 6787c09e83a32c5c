//! A disk that promises only what POSIX does. A change is *pending* until the program syncs its file or, for a name,
//! its directory, or until it is old enough to be written back.

mod crash;

pub use crash::Fate;

use crate::files::{Change, Files, Inode, PAGE, Tree};
use splitbrain_core::node::SortedSet;
use std::ops::Range;

#[derive(Clone, Default)]
pub(crate) struct Unordered {
    durable: Tree,
    /// In the order of the calls.
    pub pending: Vec<Pending>,
    /// Whether a failed sync has dropped changes that are still in the cache.
    has_dropped: bool,
}

#[derive(Clone)]
pub(crate) struct Pending {
    /// The path that the program used.
    path: String,
    change: Change,
    /// The number of rounds of write-back that it has seen.
    age: u64,
}

impl Unordered {
    pub fn of(durable: Tree) -> Unordered {
        Unordered { durable, ..Unordered::default() }
    }

    pub fn change(&mut self, path: String, change: Change) {
        if change.file().is_some() || change.directories().next().is_some() {
            self.pending.push(Pending { path, change, age: 0 });
        }
    }

    fn persist(&mut self, is_due: impl FnMut(&mut Pending) -> bool) {
        self.pending.extract_if(.., is_due).for_each(|due| self.durable.apply(&due.change));
    }

    /// Makes all pending changes durable.
    pub fn sync_all(&mut self) {
        self.persist(|_| true);
    }

    /// Makes one round of write-back.
    pub fn write_back(&mut self) {
        self.pending.iter_mut().for_each(|pending| pending.age += 1);
        self.persist(|pending| pending.age > Files::ROUNDS);
    }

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
        let mut synced = SortedSet::from([directory]);
        let is_synced = |Pending { change, .. }: &Pending| {
            let is_synced = change.directories().any(|directory| synced.contains(&directory));
            synced.extend(change.directories().filter(|_| is_synced));
            is_synced
        };
        let mut marks: Vec<bool> = self.pending.iter().rev().map(is_synced).collect();
        self.persist(|_| marks.pop() == Some(true));
    }

    /// Makes the pages durable that have these bytes of a file.
    pub fn sync_range(&mut self, file: Inode, range: Range<usize>, cached: &Tree) {
        // A new size reaches the disk only after all data before it.
        let resizes = |pending: &Pending| matches!(pending.change, Change::Resize { file: own, .. } if own == file);
        if cached.content(file).size() != self.durable.content(file).size() || self.pending.iter().any(resizes) {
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

//! The files of a node: what programs read, and the model of what has reached the disk.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::files::{Change, Extent, Fate, Inode, Tree};
use crate::journal::{self, Before, Journal, Luck};
use crate::unordered::Unordered;
use splitbrain_core::node::Stream;

/// The files of a node.
#[derive(Clone, Default)]
pub struct Files {
    /// What a program reads.
    pub cached: Tree,
    disk: Disk,
}

#[derive(Clone)]
enum Disk {
    Unordered(Unordered),
    /// XFS and ext4 side by side. Each power failure is that of one of them.
    Journals(Box<[Journal; 2]>),
}

impl Default for Disk {
    fn default() -> Self {
        Disk::Unordered(Unordered::default())
    }
}

/// What a power failure has left.
pub struct Remains {
    pub tree: Tree,
    /// The number of changes that it could lose.
    pub unsynced: usize,
}

impl Files {
    /// The rounds of write-back for which a change stays pending. By default, Linux looks every 5 s for data that is
    /// older than 30 s (`dirty_writeback_centisecs` and `dirty_expire_centisecs`).
    pub const ROUNDS: u64 = 6;

    /// Returns durable files on a disk that keeps only what was synced.
    pub fn of(tree: Tree) -> Files {
        Files { cached: tree.clone(), disk: Disk::Unordered(Unordered::of(tree)) }
    }

    /// Returns durable files on a disk of ext4 or XFS.
    pub fn journaled(tree: Tree) -> Files {
        let journals = [journal::Kind::Xfs, journal::Kind::Ext4].map(|kind| Journal::new(kind, tree.clone()));
        Files { cached: tree, disk: Disk::Journals(Box::new(journals)) }
    }

    pub fn is_dirty(&self) -> bool {
        match &self.disk {
            Disk::Unordered(disk) => !disk.pending.is_empty(),
            Disk::Journals(journals) => journals.iter().any(Journal::is_dirty),
        }
    }

    /// Notes a change without a time, as WASI modules make them.
    pub fn change(&mut self, path: String, change: Change) {
        self.change_at(path, change, None);
    }

    /// Notes a change at a time of the wall clock.
    pub fn change_at(&mut self, path: String, change: Change, time: Option<i128>) {
        let before = Before::of(&change, &self.cached, time);
        if let Some(time) = time {
            self.cached.stamp(&change, time);
        }
        self.cached.apply(&change);

        match &mut self.disk {
            Disk::Unordered(disk) => disk.change(path, change),
            Disk::Journals(journals) => journals.iter_mut().for_each(|one| one.change(&change, &before, &self.cached)),
        }
    }

    /// Makes the changes of a file or a directory durable. A failed sync drops the data of a file instead, so that a
    /// second sync succeeds without it (Rebello et al. 2020, "Can Applications Recover from fsync Failures?").
    pub fn sync(&mut self, inode: Inode, extent: &Extent, succeeds: bool, time: Option<i128>) {
        match (&mut self.disk, extent) {
            (Disk::Unordered(disk), Extent::Range(bytes) | Extent::RangeAndInode(bytes)) if succeeds => {
                disk.sync_range(inode, bytes.clone(), &self.cached)
            }
            (Disk::Unordered(disk), _) => disk.sync(inode, succeeds),
            (Disk::Journals(journals), _) if succeeds => {
                journals.iter_mut().for_each(|one| one.sync(inode, extent, time))
            }
            (Disk::Journals(journals), _) => journals.iter_mut().for_each(|one| one.drop_data(inode)),
        }
    }

    /// Makes all pending changes durable.
    pub fn sync_all(&mut self) {
        match &mut self.disk {
            Disk::Unordered(disk) => disk.sync_all(),
            Disk::Journals(journals) => journals.iter_mut().for_each(Journal::sync_all),
        }
    }

    /// Makes one round of write-back.
    pub fn write_back(&mut self) {
        match &mut self.disk {
            Disk::Unordered(disk) => disk.write_back(),
            Disk::Journals(journals) => journals.iter_mut().for_each(Journal::write_back),
        }
    }

    /// Draws what a power failure leaves. Returns `None` if it changes nothing.
    ///
    /// `choice` selects one of the states that show a missing barrier, and `only` one of the two journals.
    pub fn draw_remains(
        &self,
        choice: Option<u32>,
        only: Option<journal::Kind>,
        draws: &mut Stream,
        sector: usize,
    ) -> Option<Remains> {
        let Remains { mut tree, unsynced } = match &self.disk {
            Disk::Unordered(disk) => disk.draw_remains(choice, draws, sector)?,
            Disk::Journals(journals) => {
                let luck = Luck::draw(journals, choice, draws)?;
                let journal = journals.iter().find(|one| Some(one.kind) == only).unwrap_or_else(|| luck.pick(journals));
                Remains { tree: journal.clone().remains(&luck, sector), unsynced: luck.unsynced() }
            }
        };
        tree.complete(&self.cached);
        Some(Remains { tree, unsynced })
    }

    /// Starts again with what a power failure has left.
    pub fn restart(&mut self, tree: Tree) {
        *self = match self.disk {
            Disk::Unordered(_) => Files::of(tree),
            Disk::Journals(_) => Files::journaled(tree),
        };
    }
}

/// A WASI module has a simpler disk, which keeps names in their order.
impl Files {
    fn unordered(&self) -> &Unordered {
        let Disk::Unordered(disk) = &self.disk else { unreachable!("only a page cache has a journal") };
        disk
    }

    /// Draws the fate of each pending change. Returns `None` if a crash changes nothing.
    pub fn draw_fates(&self, choice: Option<u32>, draws: &mut Stream, sector: usize) -> Option<Vec<Fate>> {
        let mut fates = self.unordered().draw_fates(choice, draws, sector)?;
        self.unordered().order_names(&mut fates);
        Some(fates)
    }

    /// Returns one sentence for each change that does not survive.
    pub fn describe(&self, fates: &[Fate]) -> Vec<String> {
        self.unordered().describe(fates)
    }

    /// Applies the fates, and empties the cache.
    pub fn crash(&mut self, fates: &[Fate], sector: usize) {
        let mut tree = self.unordered().remains(fates, sector);
        tree.complete(&self.cached);
        self.restart(tree);
    }
}

#[cfg(test)]
mod tests;

//! What ext4 and XFS have on the disk, with their default options.
//!
//! Both write changes of names and sizes to one journal, in the order of the calls. Data waits in the page cache, and
//! gets its blocks only when it is written back (delayed allocation). So the journal can be far ahead of the data, but
//! data in a new block is never ahead of the journal. The names in the comments are those of the source of Linux.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

mod changes;
mod crash;

pub(crate) use changes::Before;
pub(crate) use crash::Luck;

use crate::cache::Files;
use crate::files::{Change, Extent, Inode, PAGE, Tree};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;

/// The time after which a write-back that nobody waits for is complete, in nanoseconds.
const WRITE_TIME: i128 = 10_000_000;

/// A file system with a journal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Ext4,
    Xfs,
}

/// The place of a call in the order of all calls. Odd numbers are the moments between two calls.
type Position = u64;

#[derive(Clone)]
pub(crate) struct Journal {
    pub kind: Kind,
    durable: Tree,
    /// The part of the journal that is not committed.
    entries: VecDeque<Entry>,
    inodes: BTreeMap<Inode, State>,
    /// The files whose write-back has begun, with the time at which it did.
    writing: BTreeMap<Inode, Writing>,
    now: Position,
    /// The number of rounds of write-back so far.
    round: u64,
}

#[derive(Clone)]
struct Entry {
    position: Position,
    round: u64,
    update: Update,
}

#[derive(Clone)]
enum Update {
    Names(Change),
    /// A program has set the size.
    Size {
        file: Inode,
        size: usize,
    },
    /// ext4 records a size before the data is there.
    Growth {
        file: Inode,
        size: usize,
    },
    /// A write-back is complete, so its blocks count as written.
    Written {
        file: Inode,
        up_to: Position,
        pages: Range<usize>,
        size: usize,
    },
}

/// What the disk lacks of one inode.
#[derive(Clone, Default)]
struct State {
    /// In the order of the calls.
    pieces: Vec<Piece>,
    /// The pages that have never been written back.
    new_pages: BTreeSet<usize>,
    /// The pages that a failed sync has marked as clean.
    dropped_pages: BTreeSet<usize>,
    /// The size that the whole journal gives the file (`i_disksize`, `i_disk_size`).
    logged_size: usize,
    /// The entries that `fsync` waits for (`i_sync_tid`), and those that `fdatasync` does (`i_datasync_tid`).
    changed: Position,
    data_changed: Position,
    /// Whether the next close begins a write-back (`EXT4_STATE_DA_ALLOC_CLOSE`, `XFS_ITRUNCATED`).
    is_truncated: bool,
}

/// The part of a write that lies in one page.
#[derive(Clone)]
struct Piece {
    position: Position,
    round: u64,
    offset: usize,
    bytes: Vec<u8>,
    /// The size up to which a write-back of the page with this content extends the file.
    size: usize,
    /// Whether it has made the file longer for the program.
    is_append: bool,
}

#[derive(Clone, Copy)]
struct Writing {
    up_to: Position,
    since: Option<i128>,
}

impl Piece {
    fn page(&self) -> usize {
        self.offset / PAGE
    }

    /// Returns whether it changes only bytes that are on the disk. That needs no entry in the journal.
    fn is_overwrite(&self, file: Inode, disk: &Tree) -> bool {
        disk.content(file).has_page(self.page()) && self.size <= disk.content(file).size()
    }

    /// Puts the bytes within a range on the disk, as far as the file reaches.
    fn land(&self, file: Inode, within: Range<usize>, disk: &mut Tree) {
        let start = self.offset.max(within.start);
        let end = (self.offset + self.bytes.len()).min(within.end).min(disk.content(file).size());
        if start < end {
            disk.write(file, start, &self.bytes[start - self.offset..end - self.offset]);
        }
    }

    /// Puts it on the disk, with its size.
    fn land_whole(&self, file: Inode, disk: &mut Tree) {
        disk.write(file, self.size, &[]);
        self.land(file, ALL, disk);
    }
}

const ALL: Range<usize> = 0..usize::MAX;

impl Journal {
    pub fn new(kind: Kind, durable: Tree) -> Journal {
        let (entries, inodes, writing) = Default::default();
        Journal { kind, durable, entries, inodes, writing, now: 0, round: 0 }
    }

    pub fn is_dirty(&self) -> bool {
        !self.entries.is_empty() || self.inodes.values().any(|state| !state.pieces.is_empty())
    }

    fn state(&mut self, inode: Inode) -> &mut State {
        let logged_size = self.durable.content(inode).size();
        self.inodes.entry(inode).or_insert_with(|| State { logged_size, ..State::default() })
    }

    /// Begins the next call, after the write-backs that have ended by its time.
    fn advance(&mut self, time: Option<i128>) {
        self.now += 2;

        let elapsed = |writing: &Writing| Some(time? - writing.since?);
        self.complete_writing(|_, writing| elapsed(writing).is_none_or(|time| time.abs() >= WRITE_TIME));
    }

    fn complete_writing(&mut self, is_complete: impl Fn(Inode, &Writing) -> bool) {
        let complete: Vec<_> = self.writing.extract_if(.., |file, writing| is_complete(*file, writing)).collect();
        for (file, Writing { up_to, .. }) in complete {
            self.log_written(file, up_to, ALL, self.now - 1);
        }
    }

    fn log_written(&mut self, file: Inode, up_to: Position, pages: Range<usize>, position: Position) {
        let written = |piece: &&Piece| piece.position <= up_to && pages.contains(&piece.page());
        if let Some(size) = self.state(file).pieces.iter().filter(written).map(|piece| piece.size).max() {
            self.log(position, Update::Written { file, up_to, pages, size });
        }
    }

    fn log(&mut self, position: Position, update: Update) {
        debug_assert!(self.entries.back().is_none_or(|last| last.position <= position));

        if let Some(file) = update.file() {
            let state = self.state(file);
            state.logged_size = update.size_after(state.logged_size);
            (state.changed, state.data_changed) = (position, position);
        }
        self.entries.push_back(Entry { position, round: self.round, update });
    }

    /// Makes the journal durable up to a position.
    fn commit(&mut self, up_to: Position) {
        while let Some(Entry { position, update, .. }) = self.entries.pop_front_if(|first| first.position <= up_to) {
            match update {
                Update::Names(change) => self.durable.apply(&change),
                Update::Size { file, size } => {
                    self.state(file).cut_off(size, position);
                    self.durable.apply(&Change::Resize { file, size });
                }
                Update::Growth { file, size } => self.durable.write(file, size, &[]),
                Update::Written { file, up_to, pages, .. } => {
                    self.write_out(file, |piece| piece.position <= up_to && pages.contains(&piece.page()))
                }
            }
        }
    }

    /// Makes data durable. The journal must be committed as far as that data needs it.
    fn write_out(&mut self, file: Inode, is_due: impl Fn(&Piece) -> bool) {
        let Some(state) = self.inodes.get_mut(&file) else { return };

        let mut has_grown = false;
        for piece in state.pieces.extract_if(.., |piece| is_due(piece)) {
            has_grown |= piece.size > self.durable.content(file).size();
            piece.land_whole(file, &mut self.durable);
            state.new_pages.remove(&piece.page());
        }

        if has_grown {
            let own = self.entries.iter().map(|entry| &entry.update).filter(|update| update.file() == Some(file));
            state.logged_size = own.fold(self.durable.content(file).size(), |size, update| update.size_after(size));
        }
    }

    pub fn sync(&mut self, inode: Inode, extent: &Extent, time: Option<i128>) {
        self.advance(time);

        // `ext4_fsync_journal` commits everything for a directory. `xfs_dir_fsync` commits up to its last change.
        if inode.is_directory {
            let changed = self.state(inode).changed;
            return self.commit(if self.kind == Kind::Ext4 { self.now } else { changed });
        }

        let pages = match extent {
            Extent::Range(bytes) | Extent::RangeAndInode(bytes) => bytes.start / PAGE..bytes.end.div_ceil(PAGE),
            Extent::Whole | Extent::Data => ALL,
        };
        let is_covered = |piece: &Piece| pages.contains(&piece.page());

        // While it waits for its own data, the disk completes what it had begun.
        if self.state(inode).pieces.iter().any(is_covered) {
            self.complete_writing(|_, _| true);
        }

        let is_xfs = self.kind == Kind::Xfs;
        let state = self.state(inode);
        state.is_truncated &= !is_xfs;
        let changed =
            if matches!(extent, Extent::Whole | Extent::RangeAndInode(_)) { state.changed } else { state.data_changed };
        self.commit(changed);

        // New blocks and a new size become the last entries of the journal.
        let mut covered = self.inodes[&inode].pieces.iter().filter(|piece| is_covered(piece));
        if covered.any(|piece| !piece.is_overwrite(inode, &self.durable)) {
            self.commit(self.now);
        }
        self.write_out(inode, is_covered);
    }

    /// Marks the pages of a file as clean, as a failed write-back does. The cache keeps their content.
    pub fn drop_data(&mut self, file: Inode) {
        let state = self.state(file);
        state.dropped_pages.extend(state.pieces.drain(..).map(|piece| piece.page()));
    }

    pub fn sync_all(&mut self) {
        self.persist(self.now, self.now);
    }

    /// Makes one round of write-back. It is as long as a transaction of ext4 stays open, whereas XFS commits as seldom
    /// as data is written (`commit`, `xfssyncd_centisecs`).
    pub fn write_back(&mut self) {
        self.advance(None);
        self.round += 1;

        let is_old = |round: u64| round + Files::ROUNDS < self.round;
        let entries = self.entries.iter().filter(|entry| is_old(entry.round)).map(|entry| entry.position);
        let pieces = self.inodes.values().flat_map(|state| &state.pieces).filter(|piece| is_old(piece.round));
        let old = entries.chain(pieces.map(|piece| piece.position)).max().unwrap_or(0);

        self.persist(old, if self.kind == Kind::Ext4 { self.now } else { old });
    }

    fn persist(&mut self, data_up_to: Position, journal_up_to: Position) {
        self.commit(data_up_to);
        for file in Vec::from_iter(self.inodes.keys().copied()) {
            self.write_out(file, |piece| piece.position <= data_up_to);
        }
        self.commit(journal_up_to);

        // The inodes of a long run must not slow down each round.
        if self.entries.is_empty() {
            let is_idle = |state: &State| state.pieces.is_empty() && state.dropped_pages.is_empty();
            self.inodes.retain(|_, state| state.is_truncated || !is_idle(state));
        }
    }
}

impl Update {
    /// Returns the file whose size or blocks it changes.
    fn file(&self) -> Option<Inode> {
        match self {
            Update::Names(_) => None,
            Update::Size { file, .. } | Update::Growth { file, .. } | Update::Written { file, .. } => Some(*file),
        }
    }

    fn size_after(&self, before: usize) -> usize {
        match self {
            Update::Names(_) => before,
            Update::Size { size, .. } => *size,
            Update::Growth { size, .. } | Update::Written { size, .. } => before.max(*size),
        }
    }
}

impl State {
    /// Forgets what a durable truncation has removed of the earlier writes.
    fn cut_off(&mut self, size: usize, position: Position) {
        self.pieces.retain(|piece| piece.position > position || piece.offset < size);
        for piece in self.pieces.iter_mut().filter(|piece| piece.position <= position) {
            piece.bytes.truncate(size - piece.offset);
            piece.size = piece.size.min(size);
        }
    }
}

//! What each call of a program adds to the journal and to the dirty pages.

use super::{Journal, Kind, Piece, Update, Writing};
use crate::files::{Change, Inode, PAGE, Route, Tree};
use std::ops::Range;

/// The longest tick of the clock from which files get their times, in nanoseconds (`HZ` is at least 100).
const TICK: i128 = 10_000_000;

/// What a change overwrites in the cache.
#[derive(Default)]
pub(crate) struct Before {
    time: Option<i128>,
    size: usize,
    /// The pages of a write that had no data.
    new_pages: Vec<usize>,
    /// The inode that a rename replaces.
    replaced: Option<Inode>,
    /// Whether the file gets a new time.
    is_new_tick: bool,
}

impl Before {
    pub fn of(change: &Change, cached: &Tree, time: Option<i128>) -> Before {
        let mut before = Before { time, ..Before::default() };
        if let Some(file) = change.file() {
            before.size = cached.content(file).size();
            before.is_new_tick = cached.modified(file).map(|time| time / TICK) != time.map(|time| time / TICK);
        }

        match change {
            Change::Write { file, offset, bytes } => {
                let pages = offset / PAGE..(offset + bytes.len()).div_ceil(PAGE);
                before.new_pages = pages.filter(|page| !cached.content(*file).has_page(*page)).collect();
            }
            Change::Link { from: Some(_), to: Some(name), .. } => before.replaced = cached.find(name),
            _ => {}
        }
        before
    }
}

impl Journal {
    /// Notes a change that the cache already has.
    pub fn change(&mut self, change: &Change, before: &Before, cached: &Tree) {
        self.advance(before.time);
        let now = self.now;

        match change {
            Change::Write { file, offset, bytes } => self.write(*file, *offset, bytes, before, cached),
            Change::Resize { file, size } => self.resize(*file, *size, before.size, cached),
            Change::Link { inode, from, .. } => {
                // The option `auto_da_alloc` of ext4(5).
                if self.kind == Kind::Ext4 && before.replaced.is_some() {
                    self.begin_writing(*inode, before.time, cached);
                }

                let is_new = from.is_none() && !self.durable.has_inode(*inode) && !self.inodes.contains_key(inode);
                self.log_names(change, [*inode].into_iter().chain(before.replaced));
                if is_new {
                    self.state(*inode).data_changed = now;
                }
            }
            Change::Exchange(names) => self.log_names(change, names.iter().map(|(_, inode)| *inode)),
            Change::Attributes { inode, .. } | Change::Touch(inode) => {
                // The mode of a new file is part of its creation.
                if self.inodes.contains_key(inode) || self.durable.has_inode(*inode) {
                    self.state(*inode).changed = now;
                }
            }
            Change::Release(file) if std::mem::take(&mut self.state(*file).is_truncated) => {
                self.begin_writing(*file, before.time, cached)
            }
            Change::Bypass { file, bytes, route } if *route != Route::Shared || self.kind == Kind::Xfs => {
                self.bypass(*file, bytes, *route)
            }
            Change::Release(_) | Change::Reserve { .. } | Change::Bypass { .. } => {}
        }
    }

    /// Lets the next commit make some pages durable.
    fn bypass(&mut self, file: Inode, bytes: &Range<usize>, route: Route) {
        // The edges of a hole are zeroed in the cache.
        let pages = match route {
            Route::Hole => bytes.start.div_ceil(PAGE)..bytes.end / PAGE,
            Route::Direct | Route::Shared => bytes.start / PAGE..bytes.end.div_ceil(PAGE),
        };
        self.state(file).new_pages.retain(|page| !pages.contains(page));
        self.log_written(file, self.now, pages, self.now);
    }

    /// `fdatasync` waits for a new name or count of links only on XFS, where it ignores nothing but times.
    fn log_names(&mut self, change: &Change, inodes: impl Iterator<Item = Inode>) {
        let (now, is_xfs) = (self.now, self.kind == Kind::Xfs);
        for inode in inodes.chain(change.directories()) {
            let state = self.state(inode);
            state.changed = now;
            if is_xfs {
                state.data_changed = now;
            }
        }
        self.log(now, Update::Names(change.clone()));
    }

    fn write(&mut self, file: Inode, offset: usize, bytes: &[u8], before: &Before, cached: &Tree) {
        let (now, end) = (self.now, offset + bytes.len());
        if offset / PAGE > before.size / PAGE {
            self.extend_last_page(file, before.size, cached);
        }

        let state = self.state(file);
        state.new_pages.extend(&before.new_pages);
        if before.is_new_tick {
            state.changed = now;
        }

        // `ext4_da_write_end`: within a block that is on the disk, the size does not wait for the data.
        let (logged, last) = (state.logged_size, state.logged_size / PAGE);
        let is_written = cached.content(file).has_page(last) && !state.new_pages.contains(&last);
        if self.kind == Kind::Ext4 && is_written && logged % PAGE != 0 && offset / PAGE <= last && end > logged {
            self.log(now, Update::Growth { file, size: end.min((last + 1) * PAGE) });
        }

        for page in offset / PAGE..end.div_ceil(PAGE) {
            let (start, end) = (offset.max(page * PAGE), end.min((page + 1) * PAGE));
            self.dirty(file, start, bytes[start - offset..end - offset].to_vec(), cached).is_append = end > before.size;
        }
    }

    fn resize(&mut self, file: Inode, size: usize, old_size: usize, cached: &Tree) {
        self.complete_writing(|other, _| other == file);
        let (now, kind) = (self.now, self.kind);

        // The rest of the last page becomes zeros, which can reach the disk before the size does.
        if size < old_size && !size.is_multiple_of(PAGE) && cached.content(file).has_page(size / PAGE) {
            self.dirty(file, size, vec![0; PAGE - size % PAGE], cached);

            // `ext4_block_truncate_page` lets the commit wait for that page, if it has a block.
            if kind == Kind::Ext4 && !self.state(file).new_pages.contains(&(size / PAGE)) {
                self.log_written(file, now, size / PAGE..size / PAGE + 1, now);
            }
        }

        // `xfs_setattr_size` first writes the data between the size on the disk and the new one.
        let logged = self.state(file).logged_size;
        if kind == Kind::Xfs && size > logged {
            self.extend_last_page(file, old_size, cached);
            self.log_written(file, now, logged / PAGE..size.div_ceil(PAGE), now);
            self.state(file).new_pages.split_off(&(logged / PAGE));
        }
        self.log(now, Update::Size { file, size });

        let state = self.state(file);
        state.new_pages.split_off(&size.div_ceil(PAGE));
        state.dropped_pages.split_off(&size.div_ceil(PAGE));
        state.is_truncated |= if kind == Kind::Ext4 { size == 0 } else { size < old_size };
    }

    /// If a file grows past its last page, a write-back of that page records its end as the size. XFS makes it dirty.
    fn extend_last_page(&mut self, file: Inode, old_size: usize, cached: &Tree) {
        let (page, content) = (old_size / PAGE, cached.content(file));
        let is_dirty = self.kind == Kind::Xfs || self.state(file).new_pages.contains(&page);
        if is_dirty && !old_size.is_multiple_of(PAGE) && content.has_page(page) && content.size() > old_size {
            self.dirty(file, old_size, Vec::new(), cached);
        }
    }

    fn dirty(&mut self, file: Inode, mut offset: usize, mut bytes: Vec<u8>, cached: &Tree) -> &mut Piece {
        let (position, round, page) = (self.now, self.round, offset / PAGE);
        let (state, content) = (self.state(file), cached.content(file));

        // The next write-back of a page repeats what a failed one has lost.
        if state.dropped_pages.remove(&page) {
            (offset, bytes) = (page * PAGE, content.read(page * PAGE, PAGE));
        }
        let size = content.size().min((page + 1) * PAGE);
        state.pieces.push_mut(Piece { position, round, offset, bytes, size, is_append: false })
    }

    /// Begins a write-back without waiting for it, if some data has no blocks yet. Room from `fallocate` has them.
    fn begin_writing(&mut self, file: Inode, since: Option<i128>, cached: &Tree) {
        let (now, content) = (self.now, cached.content(file));
        if self.state(file).new_pages.last().is_none_or(|page| page * PAGE < content.reserved) {
            return;
        }

        self.complete_writing(|other, _| other == file);
        self.state(file).new_pages.clear();
        self.writing.insert(file, Writing { up_to: now, since });

        // `mpage_map_and_submit_extent` records the size at once. Until they count as written, blocks read as zeros.
        if self.kind == Kind::Ext4 {
            self.log(now, Update::Growth { file, size: content.size() });
        }
    }
}

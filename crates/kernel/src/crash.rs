//! What a power failure leaves of the changes that were not synced.
//!
//! It loses, keeps or tears each pending write on its own. Changes of names reach the disk in their order, as in a
//! journal, and a rename is atomic (Pillai et al. 2014, "All File Systems Are Not Created Equal").

use crate::cache::Pending;
use crate::files::{Change, Files, Inode};
use splitbrain_core::node::Stream;
use std::collections::{BTreeMap, BTreeSet};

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
    /// Of the sectors after the first `skipped` ones, those reach the disk whose bit is set in the repeated mask.
    Scattered {
        skipped: usize,
        mask: u64,
    },
}

impl Files {
    /// Draws the fate of each pending change. Returns `None` if a crash changes nothing.
    pub fn draw_fates(&self, draws: &mut Stream, sector: usize) -> Option<Vec<Fate>> {
        let loses_all = draws.below(4) == 0;
        let mut journal_ended = false;
        let fate = |Pending { change, .. }: &Pending| match (change, draws.below(4)) {
            _ if loses_all => Fate::Lost,
            (Change::Link { .. } | Change::Exchange(_), draw) => {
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

    /// Returns the fates with this number. Among many changes, independent draws would hardly ever give the states that
    /// show a missing barrier: all changes but one, one alone, only the names, or only the data.
    pub fn choose_fates(&self, choice: u32, draws: &mut Stream, sector: usize) -> Option<Vec<Fate>> {
        let independent = self.draw_fates(draws, sector)?;
        let one = draws.below(self.pending.len().max(1) as u64) as usize;

        let mut journal_ended = false;
        let fate = |(place, Pending { change, .. }): (usize, &Pending)| {
            let is_name = matches!(change, Change::Link { .. } | Change::Exchange(_));
            let is_data = matches!(change, Change::Write { .. });
            let is_kept = match choice % 8 {
                0 => false,
                1 => is_data,
                2 => !is_data,
                3 => place != one,
                4 => place == one,
                5 => place + 1 == self.pending.len(),
                _ => return independent[place],
            };
            journal_ended |= is_name && !is_kept;
            if is_kept && !(is_name && journal_ended) { Fate::Kept } else { Fate::Lost }
        };
        Some(self.pending.iter().enumerate().map(fate).collect())
    }

    /// Restricts fates to those of ext4 in its default mode: the size of a file changes in the order of the calls, and
    /// only after the data has reached the disk. An append thus leaves neither a hole nor zeros.
    pub fn order_sizes(&self, fates: &mut [Fate]) {
        let mut sizes: BTreeMap<Inode, usize> = BTreeMap::new();
        let (mut cannot_grow, mut cannot_change) = (BTreeSet::new(), BTreeSet::new());
        for (Pending { change, .. }, fate) in self.pending.iter().zip(fates) {
            let (Change::Write { file, .. } | Change::Resize { file, .. }) = change else { continue };
            let size = sizes.entry(*file).or_insert_with(|| self.durable.content(*file).size());
            match change {
                _ if cannot_change.contains(file) => *fate = Fate::Lost,
                Change::Write { offset, bytes, .. } if offset + bytes.len() > *size => {
                    *fate = match *fate {
                        _ if cannot_grow.contains(file) => Fate::Lost,
                        Fate::Torn { kept: 0, .. } => Fate::Lost,
                        Fate::Torn { kept, .. } => Fate::Torn { kept, grows: false },
                        whole => whole,
                    };
                    if *fate == Fate::Kept {
                        *size = offset + bytes.len();
                    } else {
                        cannot_grow.insert(*file);
                    }
                }
                Change::Resize { size: new, .. } if *fate == Fate::Kept && !cannot_grow.contains(file) => *size = *new,
                // Pages below the old size do not wait for the journal.
                Change::Resize { size: new, .. } if *new >= *size => {
                    *fate = Fate::Lost;
                    cannot_grow.insert(*file);
                }
                Change::Resize { .. } => {
                    *fate = Fate::Lost;
                    cannot_change.insert(*file);
                }
                _ => {}
            }
        }
    }

    /// Lets most torn writes keep other sectors than their first ones, because a disk writes them in any order. If
    /// sizes are ordered, this leaves out appends.
    pub fn scatter(&self, fates: &mut [Fate], draws: &mut Stream, sector: usize, orders_sizes: bool) {
        let mut resized = BTreeSet::new();
        for (Pending { change, .. }, fate) in self.pending.iter().zip(fates) {
            let Change::Write { file, offset, bytes } = change else {
                resized.extend(change.file());
                continue;
            };
            let end = offset + bytes.len();
            let may_append = resized.contains(file) || end > self.durable.content(*file).size();
            let sectors = (end.div_ceil(sector) - offset / sector) as u64;
            if !matches!(fate, Fate::Torn { .. }) || sectors < 2 || (orders_sizes && may_append) {
                continue;
            }

            *fate = match draws.below(3) {
                0 => Fate::Scattered { skipped: 1 + draws.below(sectors - 1) as usize, mask: u64::MAX },
                1 => Fate::Scattered { skipped: 0, mask: draws.next_word() & !(1 << draws.below(sectors.min(64))) },
                _ => *fate,
            };
        }
    }

    /// Returns one sentence for each change that does not survive.
    pub fn describe(&self, fates: &[Fate]) -> Vec<String> {
        let sentence = |(Pending { path, change, .. }, fate): (&Pending, &Fate)| match fate {
            Fate::Kept => None,
            Fate::Scattered { .. } => Some(format!("the crash lost some sectors of the {}", change.describe(path))),
            Fate::Lost => Some(format!("the crash lost {}", change.describe(path))),
            Fate::Torn { kept, grows } => {
                let rest = if *grows { ", but the file has its full length" } else { "" };
                Some(format!("the crash kept only {kept} of the {}{rest}", change.describe(path)))
            }
        };
        let dropped = self.has_dropped.then(|| "the crash lost the data of a failed sync".to_owned());
        self.pending.iter().zip(fates).filter_map(sentence).chain(dropped).collect()
    }

    /// Applies the fates, and empties the cache. A sector reaches the disk as a whole, so a write that survives takes
    /// the earlier ones in its sectors with it.
    pub fn crash(&mut self, fates: &[Fate], sector: usize) {
        let mut cache = self.durable.clone();
        for (Pending { change, .. }, fate) in self.pending.drain(..).zip(fates) {
            cache.apply(&change);
            match (&change, *fate) {
                (_, Fate::Lost) => {}
                (Change::Write { file, offset, bytes }, Fate::Scattered { skipped, mask }) => {
                    self.durable.write(*file, offset + bytes.len(), &[]);
                    let size = self.durable.content(*file).size();
                    let starts = (offset / sector * sector..offset + bytes.len()).step_by(sector);
                    for (_, start) in
                        starts.enumerate().skip(skipped).filter(|(index, _)| mask >> (index % 64) & 1 == 1)
                    {
                        self.durable.write(*file, start, &cache.content(*file).read(start, sector.min(size - start)));
                    }
                }
                (Change::Write { file, offset, bytes }, fate) => {
                    let (kept, grows) =
                        if let Fate::Torn { kept, grows } = fate { (kept, grows) } else { (bytes.len(), true) };
                    let end = if grows { offset + bytes.len() } else { offset + kept };
                    self.durable.write(*file, end, &[]);
                    if kept > 0 {
                        let start = offset / sector * sector;
                        let end = (offset + kept).next_multiple_of(sector).min(self.durable.content(*file).size());
                        self.durable.write(*file, start, &cache.content(*file).read(start, end - start));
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
    use crate::files::ROOT;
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
        outcomes(files, sector, false)
    }

    fn outcomes(files: &Files, sector: usize, is_ordered: bool) -> Vec<String> {
        let found = |seed| {
            let mut files = files.clone();
            if let Some(mut fates) = files.draw_fates(&mut Stream::new(seed, Purpose::Disk, 0), sector) {
                if is_ordered {
                    files.order_sizes(&mut fates);
                    files.scatter(&mut fates, &mut Stream::new(seed, Purpose::Disk, 1), sector, true);
                }
                files.crash(&fates, sector);
            }
            let file = files.cached.find(&(ROOT, "a".into()));
            file.map_or("missing".into(), |file| {
                String::from_utf8_lossy(&files.cached.content(file).read(0, 9)).into_owned()
            })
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
    fn a_torn_overwrite_keeps_any_sectors() {
        let mut files = written();
        files.sync_all();
        files.change("a".into(), Change::Write { file: FILE, offset: 0, bytes: b"XY".to_vec() });
        assert_eq!(outcomes(&files, 1, true), ["XY", "Xy", "xY", "xy"]);
        assert_eq!(outcomes(&files, 2, true), ["XY", "xy"]);
    }

    #[test]
    fn only_old_changes_are_written_back() {
        let mut files = written();
        (0..Files::ROUNDS).for_each(|_| files.write_back());
        assert!(outcomes(&files, 1, true).contains(&"missing".to_owned()));

        files.change("a".into(), Change::Write { file: FILE, offset: 2, bytes: b"z".to_vec() });
        files.write_back();
        assert_eq!(outcomes(&files, 1, true), ["xy", "xyz"]);
    }

    #[test]
    fn the_sync_of_a_range_leaves_the_other_pages_of_a_write_pending() {
        let mut files = written();
        files.change("a".into(), Change::Resize { file: FILE, size: 3 * 4096 });
        files.sync_all();
        files.change("a".into(), Change::Write { file: FILE, offset: 4095, bytes: vec![7; 4098] });
        files.sync_range(FILE, 5000..5001);

        let edges =
            |files: &Files| [4095, 4096, 8191, 8192].map(|offset| files.durable.content(FILE).read(offset, 1)[0]);
        assert_eq!(edges(&files), [0, 7, 7, 0]);
        files.sync(FILE, true);
        assert_eq!(edges(&files), [7; 4]);
    }

    #[test]
    fn a_later_write_takes_its_sector_with_it() {
        let mut files = written();
        files.sync(ROOT, true);
        files.change("a".into(), Change::Write { file: FILE, offset: 2, bytes: b"z".to_vec() });
        assert!(after_crashes(&files, 1).contains(&"\0\0z".to_owned()));
        assert!(after_crashes(&files, 512).iter().all(|found| !found.contains('z') || found == "xyz"));
    }

    #[test]
    fn ordered_appends_leave_a_prefix() {
        let mut files = written();
        files.sync(ROOT, true);
        files.change("a".into(), Change::Write { file: FILE, offset: 2, bytes: b"z".to_vec() });
        assert_eq!(outcomes(&files, 1, true), ["", "x", "xy", "xyz"]);

        files.sync_all();
        files.change("a".into(), Change::Resize { file: FILE, size: 0 });
        files.change("a".into(), Change::Write { file: FILE, offset: 0, bytes: b"n".to_vec() });
        assert_eq!(outcomes(&files, 1, true), ["", "n", "xyz"]);
    }

    #[test]
    fn an_overwrite_can_overtake_the_growth_of_its_file() {
        let mut files = written();
        files.sync_all();
        files.change("a".into(), Change::Resize { file: FILE, size: 3 });
        files.change("a".into(), Change::Write { file: FILE, offset: 0, bytes: b"X".to_vec() });
        assert_eq!(outcomes(&files, 1, true), ["Xy", "Xy\0", "xy", "xy\0"]);
    }

    #[test]
    fn only_the_journal_keeps_the_name_of_a_synced_directory() {
        let (mut files, inner) = (Files::default(), Inode { number: 2, is_directory: true });
        files.change("a".into(), Change::Link { inode: inner, from: None, to: Some((ROOT, "a".into())) });
        files.sync(inner, true);
        assert_eq!(after_crashes(&files, 1), ["", "missing"]);
        files.sync_names();
        assert_eq!(after_crashes(&files, 1), [""]);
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
        assert_eq!(files.cached.content(FILE).read(0, 9), b"xy");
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

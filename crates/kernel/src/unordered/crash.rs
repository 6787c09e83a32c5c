//! What a power failure leaves of the changes that were not synced.
//!
//! It loses, keeps or tears each pending write on its own. A rename is atomic, but changes of different names reach the
//! disk in any order (Pillai et al. 2014, "All File Systems Are Not Created Equal").

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use super::{Pending, Unordered};
use crate::files::{Change, Inode, Name, Remains, Tree};
use splitbrain_core::node::{SortedSet, Stream};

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

impl Unordered {
    pub fn draw_remains(&self, choice: Option<u32>, draws: &mut Stream, sector: usize) -> Option<Remains> {
        let mut fates = self.draw_fates(choice, draws, sector)?;
        self.order_each_name(&mut fates);
        self.scatter(&mut fates, draws, sector);
        Some(Remains { tree: self.remains(&fates, sector), unsynced: fates.len() })
    }

    /// Draws the fate of each pending change. Returns `None` if a crash changes nothing.
    pub fn draw_fates(&self, choice: Option<u32>, draws: &mut Stream, sector: usize) -> Option<Vec<Fate>> {
        match choice {
            Some(choice) => self.choose_fates(choice, draws, sector),
            None => self.independent_fates(draws, sector),
        }
    }

    fn independent_fates(&self, draws: &mut Stream, sector: usize) -> Option<Vec<Fate>> {
        let loses_all = draws.below(4) == 0;
        let fate = |Pending { change, .. }: &Pending| match (change, draws.below(4)) {
            _ if loses_all => Fate::Lost,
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
    fn choose_fates(&self, choice: u32, draws: &mut Stream, sector: usize) -> Option<Vec<Fate>> {
        let independent = self.independent_fates(draws, sector)?;
        let one = draws.below(self.pending.len().max(1) as u64) as usize;

        let fate = |(place, Pending { change, .. }): (usize, &Pending)| {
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
            if is_kept { Fate::Kept } else { Fate::Lost }
        };
        Some(self.pending.iter().enumerate().map(fate).collect())
    }

    /// Lets names reach the disk in the order of the calls.
    pub fn order_names(&self, fates: &mut [Fate]) {
        let mut has_ended = false;
        for (_, fate) in self.pending.iter().zip(fates).filter(|(pending, _)| pending.change.file().is_none()) {
            has_ended |= *fate == Fate::Lost;
            *fate = if has_ended { Fate::Lost } else { Fate::Kept };
        }
    }

    /// Does so only for the changes of one name or one inode. A directory moves or goes after all earlier changes,
    /// because the result must be a tree.
    fn order_each_name(&self, fates: &mut [Fate]) {
        let (mut lost_names, mut lost_inodes) = (SortedSet::new(), SortedSet::new());
        for (Pending { change, .. }, fate) in self.pending.iter().zip(fates) {
            let (names, inodes, takes_name): (Vec<&Name>, Vec<Inode>, bool) = match change {
                Change::Link { inode, from, to } => (from.iter().chain(to).collect(), vec![*inode], from.is_some()),
                Change::Exchange([(a, one), (b, other)]) => (vec![a, b], vec![*one, *other], true),
                _ => continue,
            };

            let follows_loss = names.iter().any(|name| lost_names.contains(name))
                || inodes.iter().any(|inode| lost_inodes.contains(inode))
                || takes_name && !lost_names.is_empty() && inodes.iter().any(|inode| inode.is_directory);
            if follows_loss || *fate == Fate::Lost {
                *fate = Fate::Lost;
                lost_names.extend(names);
                lost_inodes.extend(inodes);
            }
        }
    }

    /// Lets most torn writes keep other sectors than their first ones, because a disk writes them in any order.
    fn scatter(&self, fates: &mut [Fate], draws: &mut Stream, sector: usize) {
        for (Pending { change, .. }, fate) in self.pending.iter().zip(fates) {
            let Change::Write { offset, bytes, .. } = change else { continue };
            let sectors = ((offset + bytes.len()).div_ceil(sector) - offset / sector) as u64;
            if !matches!(fate, Fate::Torn { .. }) || sectors < 2 {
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

    /// Applies the fates. A sector reaches the disk as a whole, so a write that survives takes
    /// the earlier ones in its sectors with it.
    pub fn remains(&self, fates: &[Fate], sector: usize) -> Tree {
        let (mut disk, mut cache) = (self.durable.clone(), self.durable.clone());
        for (Pending { change, .. }, fate) in self.pending.iter().zip(fates) {
            cache.apply(change);
            match (change, *fate) {
                (_, Fate::Lost) => {}
                (Change::Write { file, offset, bytes }, Fate::Scattered { skipped, mask }) => {
                    disk.write(*file, offset + bytes.len(), &[]);
                    let size = disk.content(*file).size();
                    let starts = (offset / sector * sector..offset + bytes.len()).step_by(sector);
                    for (_, start) in
                        starts.enumerate().skip(skipped).filter(|(index, _)| mask >> (index % 64) & 1 == 1)
                    {
                        disk.write(*file, start, &cache.content(*file).read(start, sector.min(size - start)));
                    }
                }
                (Change::Write { file, offset, bytes }, fate) => {
                    let (kept, grows) =
                        if let Fate::Torn { kept, grows } = fate { (kept, grows) } else { (bytes.len(), true) };
                    let end = if grows { offset + bytes.len() } else { offset + kept };
                    disk.write(*file, end, &[]);
                    if kept > 0 {
                        let start = offset / sector * sector;
                        let end = (offset + kept).next_multiple_of(sector).min(disk.content(*file).size());
                        disk.write(*file, start, &cache.content(*file).read(start, end - start));
                    }
                }
                _ => disk.apply(change),
            }
        }
        disk
    }
}

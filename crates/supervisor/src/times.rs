//! The times of a machine's own files, as in inode(7). The kernel's are real times, so no program sees them.
//!
//! Reads change none, as with the mount option `noatime`.

use crate::clock::EPOCH;
use crate::machine::Identity;
use std::collections::BTreeMap;

/// Nanoseconds since 1970. A program can set earlier times.
#[derive(Clone, Copy)]
pub struct Times {
    pub accessed: i128,
    pub born: i128,
    pub changed: i128,
    pub modified: i128,
}

impl Times {
    /// Those of the files that a machine has from its start.
    pub const INITIAL: Times = Times::all(EPOCH as i128);

    const fn all(time: i128) -> Times {
        Times { accessed: time, born: time, changed: time, modified: time }
    }
}

#[derive(Clone, Default)]
pub struct FileTimes {
    of_files: BTreeMap<Identity, Times>,
    /// The number of changes so far.
    pub changes: u64,
}

impl FileTimes {
    pub fn get(&self, file: Identity) -> Option<Times> {
        self.of_files.get(&file).copied()
    }

    /// Returns the highest inode that a program has created on a device.
    pub fn last_inode(&self, device: u64) -> u64 {
        self.of_files.keys().filter(|file| file.device == device).map(|file| file.inode).max().unwrap_or(0)
    }

    /// Returns the same times for the files of another machine.
    pub fn moved(&self, moved: impl Fn(Identity) -> Identity) -> FileTimes {
        let of_files = self.of_files.iter().map(|(file, times)| (moved(*file), *times)).collect();
        FileTimes { of_files, changes: self.changes }
    }

    /// Notes that a file is new, or that its status has changed.
    pub fn change(&mut self, file: Identity, now: i128) -> &mut Times {
        self.changes += 1;
        let times = self.of_files.entry(file).or_insert(Times::all(now));
        times.changed = now;
        times
    }

    /// Notes that its content has changed.
    pub fn modify(&mut self, file: Identity, now: i128) {
        self.change(file, now).modified = now;
    }
}

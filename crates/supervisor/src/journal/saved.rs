//! A journal in a snapshot. It fits any folder whose files have the same real inodes.

use super::{Journal, Known, Mapped};
use splitbrain_kernel::files::{Change, Name};
use std::collections::BTreeMap;
use std::fs::File;
use std::io;
use std::path::Path;

pub struct SavedJournal {
    files: BTreeMap<u64, Known>,
    names: BTreeMap<Name, u64>,
    /// The hashes of each mapped file.
    mapped: BTreeMap<u64, BTreeMap<u64, u64>>,
    highest: u64,
    changes: Vec<(u64, Change)>,
}

impl Journal {
    pub fn save(&self) -> SavedJournal {
        let Journal { files, names, mapped, highest, changes } = self;
        let mapped = mapped.iter().map(|(real, mapped)| (*real, mapped.hashes.clone())).collect();
        SavedJournal { files: files.clone(), names: names.clone(), mapped, highest: *highest, changes: changes.clone() }
    }
}

impl SavedJournal {
    /// Fails if a mapped file has lost its name.
    pub fn open(&self, root: &Path) -> io::Result<Journal> {
        let (files, names, changes) = (self.files.clone(), self.names.clone(), self.changes.clone());
        let mut journal = Journal { files, names, mapped: BTreeMap::new(), highest: self.highest, changes };
        for (real, hashes) in &self.mapped {
            let file = File::open(root.join(journal.path(*real)))?;
            if nix::sys::stat::fstat(&file)?.st_ino != *real {
                return Err(io::ErrorKind::NotFound.into());
            }
            journal.mapped.insert(*real, Mapped { file, hashes: hashes.clone() });
        }
        Ok(journal)
    }
}

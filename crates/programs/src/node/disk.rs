//! What a node keeps across crashes.

use super::services::{Call, Services};
use crate::files::{Change, Fate, Inode};
use crate::supervised::Machine;
use splitbrain_core::node::{NodeId, Stable};
use splitbrain_core::programs::external::FileChange;
use splitbrain_host::disk::{self, HasFolder};
use splitbrain_kernel::files::Extent;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use tempfile::TempDir;

#[derive(Clone, Default)]
pub struct Disk {
    pub folder: disk::Disk,
    pub directory: Option<Directory>,
    pub services: Services,
}

/// Where a native process has its files. They are deleted at the end of the run.
#[derive(Clone)]
pub enum Directory {
    Temporary(Arc<TempDir>),
    Machine(Arc<Machine>),
}

/// The name is random, so it must not be part of the digest.
impl Hash for Directory {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[derive(Clone, Hash)]
pub enum Record {
    Change {
        path: String,
        change: Change,
        is_damaged: bool,
    },
    Sync {
        path: String,
        inode: Inode,
        succeeds: bool,
    },
    /// Changes nothing. The engine can crash a node after each record, and counts a disk fault if it delays one.
    Mark(&'static str),
    Crash(Vec<Fate>),
    Directory(Directory),
    /// A service executes the call of a node, with a random number for its choices.
    Call(NodeId, Call, u64),
    /// The same, but as in Maelstrom, `seq-kv` may execute any call that changes nothing on an old state.
    LaxCall(NodeId, Call, u64),
    /// With `page_cache`. The first variants are those of a WASI module, whose file system promises less.
    Folder(disk::Record),
}

impl From<disk::Record> for Record {
    fn from(record: disk::Record) -> Self {
        Record::Folder(record)
    }
}

impl HasFolder for Disk {
    fn folder(&self) -> &disk::Disk {
        &self.folder
    }
}

/// Completes the sentence "n1 writes …".
impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Record::Change { path, change, .. } => write!(f, "{} to its cache", change.describe(path)),
            Record::Sync { path, succeeds: true, .. } => write!(f, "{path} to its disk (fsync)"),
            Record::Sync { path, succeeds: false, .. } => write!(f, "{path} in vain (fsync fails)"),
            Record::Folder(record) => record.fmt(f),
            Record::Mark(why) => write!(f, "nothing ({why})"),
            Record::Crash(_) => f.write_str("what the crash has left of its cache"),
            Record::Directory(_) => f.write_str("an empty working directory"),
            Record::Call(_, call, _) | Record::LaxCall(_, call, _) => write!(f, "the new state of {}", call.service),
        }
    }
}

impl Stable for Disk {
    type Record = Record;

    fn apply(&mut self, record: Record) {
        match record {
            Record::Change { path, change, is_damaged } => self.folder.change(path, change, None, is_damaged),
            Record::Sync { inode, succeeds, .. } => {
                self.folder.syncs += 1;
                self.folder.files.sync(inode, &Extent::Whole, succeeds, None);
            }
            Record::Folder(record) => self.folder.apply(record),
            Record::Mark(_) => {}
            Record::Crash(fates) => self.folder.files.crash(&fates, 1),
            Record::Directory(directory) => self.directory = Some(directory),
            Record::Call(node, call, random) => self.services.execute(node, &call, random, false),
            Record::LaxCall(node, call, random) => self.services.execute(node, &call, random, true),
        }
    }

    fn file_changes(record: &Record) -> Vec<FileChange> {
        if let Record::Folder(record) = record { disk::Disk::file_changes(record) } else { Vec::new() }
    }

    fn is_of_cache(record: &Record) -> bool {
        match record {
            Record::Folder(record) => disk::Disk::is_of_cache(record),
            _ => matches!(record, Record::Change { .. } | Record::Mark(_)),
        }
    }

    fn damage(record: &mut Record) -> bool {
        if let Record::Folder(record) = record {
            return disk::Disk::damage(record);
        }
        let Record::Change { change, is_damaged, .. } = record else { return false };
        *is_damaged = change.damage();
        *is_damaged
    }
}

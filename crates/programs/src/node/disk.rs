//! What a node keeps across crashes.
//!
//! The engine makes every record durable soon, even without a sync. So the records describe the page cache too, and the
//! next start draws what the crash has left of it.

use super::services::{Call, Services};
use crate::files::{Change, Fate, Files, Inode};
use crate::supervised::Machine;
use splitbrain_core::node::{NodeId, Stable};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use tempfile::TempDir;

#[derive(Clone, Default)]
pub struct Disk {
    pub files: Files,
    /// The number of syncs that the program has asked for.
    pub syncs: u64,
    /// The writes in which a `disk-corrupt` fault has flipped a bit.
    pub damaged: Vec<String>,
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
}

/// Completes the sentence "n1 writes …".
impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Record::Change { path, change, .. } => write!(f, "{} to its cache", change.describe(path)),
            Record::Sync { path, succeeds: true, .. } => write!(f, "{path} to its disk (fsync)"),
            Record::Sync { path, succeeds: false, .. } => write!(f, "{path} in vain (fsync fails)"),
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
            Record::Change { path, change, is_damaged } => {
                self.damaged.extend(is_damaged.then(|| change.describe(&path)));
                self.files.change(path, change);
            }
            Record::Sync { inode, succeeds, .. } => {
                self.syncs += 1;
                self.files.sync(inode, succeeds);
            }
            Record::Mark(_) => {}
            Record::Crash(fates) => self.files.crash(&fates, 1),
            Record::Directory(directory) => self.directory = Some(directory),
            Record::Call(node, call, random) => self.services.execute(node, &call, random, false),
            Record::LaxCall(node, call, random) => self.services.execute(node, &call, random, true),
        }
    }

    fn damage(record: &mut Record) -> bool {
        let Record::Change { change, is_damaged, .. } = record else { return false };
        *is_damaged = change.damage();
        *is_damaged
    }
}

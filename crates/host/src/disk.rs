//! The data folder, as the engine keeps it.
//!
//! The engine makes every record durable soon, even without a sync. So the records describe the page cache too, and the
//! next start draws what the power failure has left of it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Context, Node, Stable, Stream};
use splitbrain_kernel::files::{Change, Fate, Files, Inode, ROOT, Tree};
use std::collections::BTreeMap;
use std::fmt;

/// The guarantees of a file system.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FileSystem {
    /// Only what was synced is safe. An append can leave holes and zeros.
    Posix,
    /// Appends survive in their order, and the sync of any directory keeps all earlier changes of names.
    #[default]
    Journaled,
    /// The same, and so does the sync of a file.
    Ext4,
}

#[derive(Clone, Default)]
pub struct Disk {
    pub files: Files,
    /// Whether the folder has received its initial files, so that the next start is a restart.
    pub is_installed: bool,
    /// The number of syncs that servers have asked for.
    pub syncs: u64,
    /// The writes in which a `disk-corrupt` fault has flipped a bit.
    pub damaged: Vec<String>,
}

#[derive(Clone, Hash)]
pub enum Record {
    Install(BTreeMap<String, Vec<u8>>),
    Change {
        path: String,
        change: Change,
        is_damaged: bool,
    },
    /// Without a file, it covers all of them.
    Sync {
        file: Option<(Inode, String)>,
        succeeds: bool,
        with_names: bool,
    },
    /// Changes nothing. The engine counts the fault if it delays a record.
    Full,
    Crash {
        fates: Vec<Fate>,
        sector: usize,
    },
}

/// Completes the sentence "n1 writes …".
impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Record::Install(_) => f.write_str("its initial files"),
            Record::Change { path, change, .. } => write!(f, "{} to its cache", change.describe(path)),
            Record::Sync { file: None, .. } => f.write_str("all files to its disk (sync)"),
            Record::Sync { file: Some((_, path)), succeeds: true, .. } => write!(f, "{path} to its disk (fsync)"),
            Record::Sync { file: Some((_, path)), .. } => write!(f, "{path} in vain (fsync fails)"),
            Record::Full => f.write_str("nothing (the disk is full)"),
            Record::Crash { .. } => f.write_str("what the crash has left of its cache"),
        }
    }
}

impl Stable for Disk {
    type Record = Record;

    fn apply(&mut self, record: Record) {
        match record {
            Record::Install(files) => (self.files, self.is_installed) = (initial(&files), true),
            Record::Change { path, change, is_damaged } => {
                self.damaged.extend(is_damaged.then(|| change.describe(&path)));
                self.files.change(path, change);
            }
            Record::Sync { file, succeeds, with_names } => {
                self.syncs += 1;
                let Some((inode, _)) = file else { return self.files.sync_all() };
                self.files.sync(inode, succeeds);
                if succeeds && with_names {
                    self.files.sync_names();
                }
            }
            Record::Full => {}
            Record::Crash { fates, sector } => self.files.crash(&fates, sector),
        }
    }

    fn damage(record: &mut Record) -> bool {
        let Record::Change { change, is_damaged, .. } = record else { return false };
        *is_damaged = change.damage();
        *is_damaged
    }
}

/// Returns a folder in which these files are durable.
fn initial(contents: &BTreeMap<String, Vec<u8>>) -> Files {
    let mut files = Files::default();
    for (path, bytes) in contents {
        let (mut inode, depth) = (ROOT, path.split('/').count());
        for (name, level) in path.split('/').zip(1..) {
            let name = (inode, name.to_owned());
            inode = files.cached.find(&name).unwrap_or_else(|| files.cached.new_inode(level < depth));
            files.change(String::new(), Change::Link { inode, from: None, to: Some(name) });
        }
        files.change(String::new(), Change::Write { file: inode, offset: 0, bytes: bytes.clone() });
    }
    files.sync_all();
    files
}

pub fn initial_tree(contents: &BTreeMap<String, Vec<u8>>) -> Tree {
    initial(contents).cached
}

/// Draws what a power failure has left of the pending changes.
pub fn recover<N: Node<Stable = Disk>>(
    file_system: FileSystem,
    sector: usize,
    draws: &mut Stream,
    cx: &mut Context<N>,
) {
    if let Some(mut fates) = cx.stable().files.draw_fates(draws, sector) {
        if file_system != FileSystem::Posix {
            cx.stable().files.order_sizes(&mut fates);
        }

        // A server that never syncs can lose thousands of writes.
        const SHOWN: usize = 8;
        let sentences = cx.stable().files.describe(&fates);
        let more =
            sentences.len().checked_sub(SHOWN + 1).map(|more| format!("the crash damaged {} more changes", more + 1));
        sentences.into_iter().take(SHOWN).chain(more).for_each(|sentence| cx.log(|| sentence));
        cx.write(Record::Crash { fates, sector });
    }
    for write in cx.stable().damaged.clone() {
        cx.log(|| format!("a bit has flipped in the {write}"));
    }
}

//! The data folder, as the engine keeps it.
//!
//! The engine makes every record durable soon, even without a sync. So the records describe the page cache too, and the
//! next start draws what the power failure has left of it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{
    Context, Digest, Family, Nanos, Node, NodeId, Purpose, SortedMap, SortedSet, Stable, Stream,
};
use splitbrain_core::programs::external::{FileChange, FileEffect, LogKind, LogLine};
use splitbrain_core::programs::places::matches_pattern;
use splitbrain_kernel::files::{
    Change, Extent, Fate, Files, Inode, JournalKind, Loss, ROOT, Remains, Request, Synced, Tree, losses,
};
use std::borrow::Cow;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// The age at which Linux writes data back by default.
pub const WRITE_BACK: Nanos = Nanos::from_secs(30);

/// The guarantees of a file system.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FileSystem {
    /// Only what was synced is safe. An append can leave holes and zeros, and names change in any order.
    Posix,
    /// Each power failure leaves what ext4 can leave, or what XFS can.
    #[default]
    Journaled,
    /// Only what ext4 can leave, with its default options.
    Ext4,
    /// Only what XFS can leave, with its default options.
    Xfs,
}

/// What limits the damage of a power failure, apart from the file system.
#[derive(Clone, Copy)]
pub struct Medium<'a> {
    pub sector: usize,
    /// Patterns for the files that lose nothing.
    pub survivors: &'a [String],
}

/// The disk of a node that has a data folder, and perhaps more.
pub trait HasFolder: Stable<Record: From<Record>> {
    fn folder(&self) -> &Disk;
}

impl HasFolder for Disk {
    fn folder(&self) -> &Disk {
        self
    }
}

#[derive(Clone, Default)]
pub struct Disk {
    pub files: Files,
    /// A folder without one has the simple disk of a WASI module.
    pub file_system: Option<FileSystem>,
    /// Whether the folder has received its initial files, so that the next start is a restart.
    pub is_installed: bool,
    /// The number of syncs that programs have asked for.
    pub syncs: u64,
    /// The true time of the last sync of each file.
    last_syncs: SortedMap<Inode, Nanos>,
    /// The writes in which a `disk-corrupt` fault has flipped a bit.
    pub damaged: Vec<String>,
    /// The paths of their files, and of those that the fault `damage` has changed.
    pub damaged_files: Vec<String>,
}

/// The initial files of a folder. Many runs can share them.
#[derive(Clone, Default)]
pub struct Image(pub Arc<Tree>);

/// It can be large, and the digest has all that programs do with it.
impl Hash for Image {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Image {
    pub fn of(contents: &SortedMap<String, Vec<u8>>) -> Image {
        let mut tree = Tree::default();
        for (path, bytes) in contents {
            let (mut inode, depth) = (ROOT, path.split('/').count());
            for (name, level) in path.split('/').zip(1..) {
                let name = (inode, name.to_owned());
                inode = tree.find(&name).unwrap_or_else(|| tree.new_inode(level < depth));
                tree.apply(&Change::Link { inode, from: None, to: Some(name) });
            }
            tree.apply(&Change::Write { file: inode, offset: 0, bytes: bytes.clone() });
        }
        Image(Arc::new(tree))
    }

    /// Returns a hash of all names, modes and bytes.
    pub fn fingerprint(&self) -> u128 {
        fingerprint(&self.0, ROOT)
    }
}

fn fingerprint(tree: &Tree, inode: Inode) -> u128 {
    let entries = Vec::from_iter(tree.entries(inode).map(|(name, inode)| (name, fingerprint(tree, inode))));
    Digest::of(&(inode.is_directory, tree.attributes(inode), tree.content(inode).fingerprint(), entries))
}

/// What a power failure has left.
#[derive(Clone)]
pub struct AfterCrash {
    image: Image,
    /// The bytes that each file has lost. Only a run with a trace knows them.
    lost: Vec<FileChange>,
}

/// A trace must not change the digest.
impl Hash for AfterCrash {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

#[derive(Clone, Hash)]
pub enum Record {
    Install(Image, FileSystem),
    Change {
        path: String,
        change: Change,
        time: i128,
        is_damaged: bool,
    },
    /// Without a file, it covers all of them.
    Sync {
        file: Option<Synced>,
        succeeds: bool,
        /// On the wall clock.
        time: i128,
        true_time: Nanos,
    },
    /// Changes nothing. The engine counts the fault if it delays a record.
    Full,
    Crash(AfterCrash),
    WriteBack,
    /// A change by the fault `damage`. It is on the disk at once.
    Damage {
        path: String,
        change: Change,
    },
    /// Chooses the file system of a folder that has no initial files.
    Mount(FileSystem),
}

/// Completes the sentence "n1 writes …".
impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Record::Install(..) => f.write_str("its initial files"),
            Record::Change { path, change, .. } => write!(f, "{} to its cache", change.describe(path)),
            Record::Sync { file: None, .. } => f.write_str("all files to its disk (sync)"),
            Record::Sync { file: Some(file), succeeds: false, .. } => write!(f, "{} in vain (fsync fails)", file.path),
            Record::Sync {
                file: Some(Synced { path, extent: Extent::Range(bytes) | Extent::RangeAndInode(bytes), .. }),
                ..
            } => {
                write!(f, "the bytes {bytes:?} of {path} to its disk")
            }
            Record::Sync { file: Some(file), .. } => write!(f, "{} to its disk (fsync)", file.path),
            Record::Damage { path, change } => write!(f, "{} to its disk, as damage", change.describe(path)),
            Record::Mount(_) => f.write_str("the type of its file system"),
            Record::Full => f.write_str("nothing (the disk is full)"),
            Record::Crash(_) => f.write_str("what the crash has left of its cache"),
            Record::WriteBack => f.write_str("any old changes back to its disk"),
        }
    }
}

impl Stable for Disk {
    type Record = Record;

    fn apply(&mut self, record: Record) {
        match record {
            Record::Install(image, file_system) => {
                self.mount(Tree::clone(&image.0), file_system);
                self.is_installed = true;
            }
            Record::Change { path, change, time, is_damaged } => self.change(path, change, Some(time), is_damaged),
            Record::Sync { file, succeeds, time, true_time } => {
                self.syncs += 1;
                let Some(Synced { inode, extent, .. }) = file else { return self.files.sync_all() };
                self.files.sync(inode, &extent, succeeds, Some(time));
                self.last_syncs.extend(succeeds.then_some((inode, true_time)));
            }
            Record::Mount(file_system) => self.mount(self.files.cached.clone(), file_system),
            Record::Full => {}
            Record::Damage { path, change } => {
                let changed = change.file().or(change.directories().next()).expect("it changes bytes or a name");
                self.damaged_files.push(path.clone());
                self.files.change(path, change);
                self.files.sync(changed, &Extent::Whole, true, None);
            }
            Record::Crash(AfterCrash { image, .. }) => self.files.restart(Tree::clone(&image.0)),
            Record::WriteBack => self.files.write_back(),
        }
    }

    fn file_changes(record: &Record) -> Vec<FileChange> {
        let (path, change) = match record {
            Record::Change { path, change, .. } => (path, change),
            Record::Crash(AfterCrash { lost, .. }) => return lost.clone(),
            _ => return Vec::new(),
        };
        let (inode, does) = match change {
            Change::Write { file, offset, bytes } => (file, FileEffect::Writes(*offset..offset + bytes.len())),
            Change::Resize { file, size } => (file, FileEffect::Resizes(*size)),
            Change::Link { inode, from: Some(_), to: Some(_) } => (inode, FileEffect::Renames),
            Change::Link { inode, to: None, .. } => (inode, FileEffect::Removes),
            _ => return Vec::new(),
        };
        vec![FileChange { file: inode.number, path: path.clone(), does }]
    }

    fn is_of_cache(record: &Record) -> bool {
        matches!(record, Record::Change { .. })
    }

    fn damage(record: &mut Record) -> bool {
        let Record::Change { change, is_damaged, .. } = record else { return false };
        *is_damaged = change.damage();
        *is_damaged
    }
}

impl Disk {
    fn mount(&mut self, tree: Tree, file_system: FileSystem) {
        self.files = if file_system == FileSystem::Posix { Files::of(tree) } else { Files::journaled(tree) };
        self.file_system = Some(file_system);
    }

    pub fn change(&mut self, path: String, change: Change, time: Option<i128>, is_damaged: bool) {
        self.damaged_files.extend(is_damaged.then(|| path.clone()));
        self.damaged.extend(is_damaged.then(|| change.describe(&path)));
        self.files.change_at(path, change, time);
    }

    /// Draws what a power failure leaves. The files that must survive are synced just before it, with their folders.
    fn draw_remains(&self, choice: Option<u32>, draws: &mut Stream, medium: Medium) -> Option<Remains> {
        let only = match self.file_system {
            Some(FileSystem::Ext4) => Some(JournalKind::Ext4),
            Some(FileSystem::Xfs) => Some(JournalKind::Xfs),
            Some(FileSystem::Journaled | FileSystem::Posix) | None => None,
        };
        let (mut files, mut synced) = (Cow::Borrowed(&self.files), SortedSet::new());
        loop {
            let Some(remains) = files.draw_remains(choice, only, draws, medium.sector) else {
                return (!synced.is_empty()).then(|| Remains { tree: files.cached.clone(), unsynced: 0 });
            };
            let lost = if medium.survivors.is_empty() { Vec::new() } else { losses(&files.cached, &remains.tree) };
            let must_survive = |loss: &Loss| medium.survivors.iter().any(|files| matches_pattern(files, &loss.path));

            // Each file gets only one sync, so this ends.
            let Some(loss) = lost.iter().find(|loss| must_survive(loss) && !synced.contains(&loss.path)) else {
                return Some(remains);
            };
            synced.insert(loss.path.clone());
            for inode in along(&files.cached, &loss.path) {
                files.to_mut().sync(inode, &Extent::Whole, true, None);
            }
        }
    }

    /// Returns what a power failure with a `choice` leaves. That stays the same when other faults go.
    pub fn chosen_remains(&self, choice: u32, node: NodeId, medium: Medium) -> Option<Remains> {
        self.draw_remains(Some(choice), &mut draws_of(choice, node), medium)
    }

    fn describe(&self, Loss { inode, what, .. }: &Loss) -> String {
        let last_sync = self.last_syncs.get(inode).map(|time| format!(" (last synced at {})", time.rounded()));
        format!("the crash lost {what}{}", last_sync.unwrap_or_default())
    }
}

/// Returns the folders of a path and its file, as far as they exist.
fn along(tree: &Tree, path: &str) -> Vec<Inode> {
    let mut inodes = vec![ROOT];
    for name in path.split('/') {
        let Some(inode) = tree.find(&(inodes[inodes.len() - 1], name.to_owned())) else { break };
        inodes.push(inode);
    }
    inodes
}

/// Returns the time between two calls of [`write_back`] that make changes durable at this age.
pub fn write_back_period(age: Nanos) -> Nanos {
    Nanos(age.0 / Files::ROUNDS)
}

/// Makes one round of write-back. The pages that programs have changed through memory become pending first.
pub fn write_back<N: Node<Stable: HasFolder>>(dirty_pages: Vec<Request>, cx: &mut Context<N>) {
    note_dirty_pages(dirty_pages, cx);
    if cx.stable().folder().files.is_dirty() {
        cx.write_lazy(Record::WriteBack.into());
    }
}

pub fn note_dirty_pages<N: Node<Stable: HasFolder>>(dirty_pages: Vec<Request>, cx: &mut Context<N>) {
    for request in dirty_pages {
        if let Request::Change { path, change, time } = request {
            cx.write_lazy(Record::Change { path, change, time, is_damaged: false }.into());
        }
    }
}

/// Returns the `choice` of the fault that has cut the power, if it has one.
fn take_choice<N: Node>(cx: &Context<N>) -> Option<u32> {
    cx.surroundings()?.failpoints.borrow_mut().disk_states.remove(&cx.id())
}

fn draws_of(choice: u32, node: NodeId) -> Stream {
    Stream::new(choice.into(), Purpose::Disk, node.index() as u64)
}

/// Draws what a power failure does with each pending change on the simple disk of a WASI module.
pub fn draw_fates<N: Node<Stable: HasFolder>>(sector: usize, draws: &mut Stream, cx: &Context<N>) -> Option<Vec<Fate>> {
    let files = &cx.stable().folder().files;
    match take_choice(cx) {
        Some(choice) => files.draw_fates(Some(choice), &mut draws_of(choice, cx.id()), sector),
        None => files.draw_fates(None, draws, sector),
    }
}

/// Draws what a power failure has left of the pending changes.
pub fn recover<N: Node<Stable: HasFolder, Family: Family<Fact: From<LogLine>>>>(
    medium: Medium,
    draws: &mut Stream,
    cx: &mut Context<N>,
) {
    let disk = cx.stable().folder();
    let remains = match take_choice(cx) {
        Some(choice) => disk.chosen_remains(choice, cx.id(), medium),
        None => disk.draw_remains(None, draws, medium),
    };
    let Some(remains) = remains else { return };

    // The comparison reads all files.
    let losses = if cx.is_recorded() { losses(&disk.files.cached, &remains.tree) } else { Vec::new() };
    let sentences = Vec::from_iter(losses.iter().map(|loss| disk.describe(loss)));
    sentences.into_iter().for_each(|sentence| cx.log_as(LogKind::Loss, || sentence));

    let change =
        |Loss { inode, path, bytes, .. }| FileChange { file: inode.number, path, does: FileEffect::Loses(bytes) };
    let lost = losses.into_iter().map(change).collect();
    cx.write(Record::Crash(AfterCrash { image: Image(Arc::new(remains.tree)), lost }).into());
}

/// Adds the flipped bits to the trace of a start.
pub fn log_damage<N: Node<Stable: HasFolder>>(cx: &mut Context<N>) {
    for write in cx.stable().folder().damaged.clone() {
        cx.log(|| format!("a bit has flipped in the {write}"));
    }
}

//! The page cache of a program that runs without the engine, and the states that a power failure can leave of it.

use crate::disk::{Disk, FileSystem, Image, Record, WRITE_BACK, write_back_period};
use splitbrain_core::node::{Nanos, Purpose, SortedMap, Stable, Stream};
use splitbrain_kernel::files::{Files, JournalKind, Request, losses};
use std::collections::VecDeque;
use std::io;
use std::path::Path;
use std::sync::Arc;

/// Other threads run while one waits for its sync, and may rely on that too early.
const SYNC_TIME: Nanos = Nanos::from_millis(1);
/// A power failure tears a write only at multiples of this number of bytes.
const SECTOR: usize = 512;
/// The number of states that are drawn for each file system. Each of the eight kinds of loss comes twice.
const CHOICES: u32 = 16;

pub(super) struct Cache {
    /// It has all records up to the oldest sync that has not ended.
    disk: Disk,
    /// That sync, and all later records.
    backlog: VecDeque<Queued>,
    next_write_back: Nanos,
    /// The number of changes so far.
    pub changes: u64,
}

struct Queued {
    record: Record,
    sync: Option<OpenSync>,
}

#[derive(Clone, Copy)]
struct OpenSync {
    id: u64,
    ends: Nanos,
}

/// The folder after a power failure.
pub struct Leftover {
    pub folder: Image,
    /// One that can leave it. `None` if nothing is lost.
    pub file_system: Option<FileSystem>,
    /// It covers all names, modes and bytes.
    pub fingerprint: u128,
    before: Image,
}

impl Cache {
    pub fn new(folder: &Image, file_system: FileSystem, now: Nanos) -> Cache {
        let mut disk = Disk::default();
        disk.apply(Record::Install(folder.clone(), file_system));
        Cache { disk, backlog: VecDeque::new(), next_write_back: now + write_back_period(WRITE_BACK), changes: 0 }
    }

    pub fn submit(&mut self, request: Request, now: Nanos) {
        match request {
            Request::Change { path, change, time } => {
                self.changes += 1;
                self.enqueue(Record::Change { path, change, time, is_damaged: false });
            }
            Request::Sync { id, file, time } => self.backlog.push_back(Queued {
                record: Record::Sync { file, succeeds: true, time, true_time: now },
                sync: Some(OpenSync { id, ends: now + SYNC_TIME }),
            }),
        }
    }

    fn enqueue(&mut self, record: Record) {
        match self.backlog.is_empty() {
            true => self.disk.apply(record),
            false => self.backlog.push_back(Queued { record, sync: None }),
        }
    }

    pub fn end_of_next_sync(&self) -> Option<Nanos> {
        Some(self.backlog.front()?.sync?.ends)
    }

    pub fn becomes_durable_until(&self, time: Nanos) -> bool {
        self.next_write_back <= time || self.end_of_next_sync().is_some_and(|end| end <= time)
    }

    /// Lets time pass. Returns the syncs that have ended.
    pub fn advance(&mut self, now: Nanos) -> Vec<u64> {
        let period = write_back_period(WRITE_BACK);
        let rounds = (now + period).saturating_sub(self.next_write_back).0 / period.0;
        self.next_write_back += period * rounds;
        // Further rounds would find nothing to write.
        (0..rounds.min(Files::ROUNDS + 1)).for_each(|_| self.enqueue(Record::WriteBack));

        let mut ended = Vec::new();
        while let Some(Queued { record, sync }) =
            self.backlog.pop_front_if(|it| it.sync.is_none_or(|it| it.ends <= now))
        {
            self.disk.apply(record);
            ended.extend(sync.map(|sync| sync.id));
        }
        ended
    }

    /// Returns the files with all changes, but without the syncs that have not ended.
    fn files(&self) -> Files {
        let mut disk = self.disk.clone();
        let changes = self.backlog.iter().filter(|queued| matches!(queued.record, Record::Change { .. }));
        changes.for_each(|queued| disk.apply(queued.record.clone()));
        disk.files
    }

    pub fn folder(&self) -> Image {
        Image(Arc::new(self.files().cached))
    }

    pub fn leftovers(&self, seed: u64) -> Vec<Leftover> {
        let models: &[_] = match self.disk.file_system.unwrap_or_default() {
            FileSystem::Journaled => &[FileSystem::Ext4, FileSystem::Xfs],
            only => &[only],
        };
        let files = self.files();
        let before = Image(Arc::new(files.cached.clone()));
        let leftover = |folder: Image, file_system| Leftover {
            fingerprint: folder.fingerprint(),
            folder,
            file_system,
            before: before.clone(),
        };

        let mut all = vec![leftover(before.clone(), None)];
        for (choice, &model) in (0..CHOICES).flat_map(|choice| models.iter().map(move |model| (choice, model))) {
            let only = Some(if model == FileSystem::Xfs { JournalKind::Xfs } else { JournalKind::Ext4 });
            let draws = &mut Stream::new(seed, Purpose::Disk, choice.into());
            let Some(remains) = files.draw_remains(Some(choice), only, draws, SECTOR) else { break };

            let new = leftover(Image(Arc::new(remains.tree)), Some(model));
            if all.iter().all(|known| known.fingerprint != new.fingerprint) {
                all.push(new);
            }
        }
        all
    }
}

impl Leftover {
    /// Returns a noun phrase for each file that has lost something.
    pub fn losses(&self) -> Vec<String> {
        losses(&self.before.0, &self.folder.0).into_iter().map(|loss| loss.what).collect()
    }

    /// Creates `files` in a folder of the host, and next to it `printed`.
    pub fn write(&self, folder: &Path, printed: &[u8]) -> io::Result<()> {
        let files = folder.join("files");
        std::fs::create_dir_all(&files)?;
        splitbrain_supervisor::write_files(&files, &self.folder.0)?;

        let output = Image::of(&SortedMap::from([("printed".to_owned(), printed.to_vec())]));
        splitbrain_supervisor::write_files(folder, &output.0)
    }
}

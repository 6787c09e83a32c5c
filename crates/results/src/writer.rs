//! Appends lines to a new file of a shard.

#![expect(clippy::disallowed_types, reason = "the clock decides only when lines reach the disk")]

use crate::{Campaign, Shard, failed};
use std::fs::{File, OpenOptions};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Lines that follow each other within this time share one write.
const WRITE_EVERY: Duration = Duration::from_millis(100);
/// A machine that loses its power loses at most the lines of this time.
const SYNC_EVERY: Duration = Duration::from_secs(5);

pub(crate) struct Writer {
    folder: PathBuf,
    shard: Shard,
    header: String,
    /// The file, once there is something to write.
    file: Option<(File, PathBuf)>,
    pending: Vec<u8>,
    written: Instant,
    synced: Instant,
}

impl Writer {
    pub fn new(folder: &Path, campaign: &Campaign, shard: Shard) -> Self {
        let (folder, header, now) = (folder.to_owned(), campaign.header(shard), Instant::now());
        Writer { folder, shard, header, file: None, pending: Vec::new(), written: now, synced: now }
    }

    /// Creates the file under the first free name. Another copy of this shard may still be writing to its own.
    pub fn create(&mut self) -> Result<(), String> {
        std::fs::create_dir_all(&self.folder).map_err(|error| failed(&self.folder, "created", &error))?;
        for attempt in 1.. {
            let ending = if attempt == 1 { "jsonl".to_owned() } else { format!("{attempt}.jsonl") };
            let path = self.folder.join(format!("{}.{ending}", self.shard.stem()));
            let mut file = match OpenOptions::new().append(true).create_new(true).open(&path) {
                Err(error) if error.kind() == ErrorKind::AlreadyExists => continue,
                file => file.map_err(|error| failed(&path, "written", &error))?,
            };

            file.write_all(self.header.as_bytes()).map_err(|error| failed(&path, "written", &error))?;
            self.file = Some((file, path));
            break;
        }
        Ok(())
    }

    pub fn add(&mut self, line: &[u8]) -> Result<(), String> {
        self.pending.extend_from_slice(line);
        if self.written.elapsed() < WRITE_EVERY { Ok(()) } else { self.flush() }
    }

    /// Hands all lines to the operating system, where they survive a kill.
    pub fn flush(&mut self) -> Result<(), String> {
        if self.pending.is_empty() {
            return Ok(());
        }
        if self.file.is_none() {
            self.create()?;
        }

        let mut pending = std::mem::take(&mut self.pending);
        self.with_file(|file| file.write_all(&pending))?;
        pending.clear();
        (self.pending, self.written) = (pending, Instant::now());
        if self.written - self.synced < SYNC_EVERY { Ok(()) } else { self.sync() }
    }

    pub fn sync(&mut self) -> Result<(), String> {
        self.synced = Instant::now();
        self.with_file(|file| file.sync_data())
    }

    fn with_file(&mut self, action: impl FnOnce(&mut File) -> io::Result<()>) -> Result<(), String> {
        let Some((file, path)) = &mut self.file else { return Ok(()) };
        action(file).map_err(|error| failed(path, "written", &error))
    }
}

//! Counts the results in a folder while other processes add to it.

use crate::Shard;
use crate::folder::files_in;
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Seek, SeekFrom};
use std::path::{Path, PathBuf};

/// For each file, the number of bytes that were read, and the number of lines in them.
#[derive(Debug, Default)]
pub struct Counter(BTreeMap<PathBuf, (u64, u64)>);

impl Counter {
    /// Returns about how many seeds are recorded. It reads only what is new, and counts a seed with two copies twice.
    pub fn count(&mut self, folder: &Path) -> u64 {
        for path in files_in(folder).unwrap_or_default() {
            if Shard::of_file(&path).is_some() {
                // The next call tries again.
                let _ = read_on(&path, self.0.entry(path.clone()).or_default());
            }
        }
        self.0.values().map(|(_, lines)| lines.saturating_sub(1)).sum()
    }
}

fn read_on(path: &Path, (bytes, lines): &mut (u64, u64)) -> io::Result<()> {
    let mut reader = BufReader::with_capacity(1 << 16, File::open(path)?);
    reader.seek(SeekFrom::Start(*bytes))?;
    loop {
        let part = reader.fill_buf()?;
        let length = part.len();
        if length == 0 {
            return Ok(());
        }
        *lines += part.iter().filter(|byte| **byte == b'\n').count() as u64;
        *bytes += length as u64;
        reader.consume(length);
    }
}

//! Reads the lines of many files as one sorted stream.

use crate::failed;
use crate::line::{Key, Line};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

/// The memory for the buffers of all stretches together, in bytes.
const BUFFERS: usize = 32 << 20;

/// A part of a file whose lines are in order. Usually this is the whole file without its first line.
#[derive(Clone, Debug)]
pub(crate) struct Stretch {
    pub path: Arc<Path>,
    pub bytes: Range<u64>,
}

/// Reads a stretch. It keeps no file open, because there may be more files than a process may have descriptors.
struct Cursor {
    rest: Stretch,
    buffer: Vec<u8>,
    used: usize,
    /// The next line.
    head: Option<Line>,
}

impl Cursor {
    /// Reads the next intact line into `head`, and returns its key.
    fn advance(&mut self, campaign: u64, size: usize) -> io::Result<Option<Key>> {
        loop {
            let unread = &self.buffer[self.used..];
            let length = match unread.iter().position(|byte| *byte == b'\n') {
                Some(end) => end + 1,
                None if !self.rest.bytes.is_empty() => {
                    self.refill(size)?;
                    continue;
                }
                None if unread.is_empty() => return Ok(None),
                None => unread.len(),
            };

            self.head = Line::parse(campaign, &unread[..length]);
            self.used += length;
            if let Some(line) = &self.head {
                return Ok(Some(line.key));
            }
        }
    }

    fn refill(&mut self, size: usize) -> io::Result<()> {
        self.buffer.drain(..std::mem::take(&mut self.used));
        let (kept, bytes) = (self.buffer.len(), &mut self.rest.bytes);
        let length = (bytes.end - bytes.start).min(size.saturating_sub(kept).max(kept) as u64) as usize;
        self.buffer.reserve_exact(length);
        self.buffer.resize(kept + length, 0);

        let mut file = File::open(&self.rest.path)?;
        file.seek(SeekFrom::Start(bytes.start))?;
        bytes.start += length as u64;
        file.read_exact(&mut self.buffer[kept..])
    }
}

/// The lines of all stretches, in the order of their keys.
#[derive(Default)]
pub(crate) struct Lines {
    campaign: u64,
    cursors: Vec<Cursor>,
    /// The next key of each cursor that has one.
    next: BinaryHeap<Reverse<(Key, usize)>>,
}

impl Lines {
    pub fn new(campaign: u64, stretches: &[Stretch]) -> Result<Self, String> {
        let cursor = |stretch: &Stretch| Cursor { rest: stretch.clone(), buffer: Vec::new(), used: 0, head: None };
        let mut lines = Lines { campaign, cursors: stretches.iter().map(cursor).collect(), next: BinaryHeap::new() };
        for cursor in 0..stretches.len() {
            lines.advance(cursor)?;
        }
        Ok(lines)
    }

    fn advance(&mut self, place: usize) -> Result<(), String> {
        let size = (BUFFERS / self.cursors.len()).clamp(1 << 10, 1 << 18);
        let cursor = &mut self.cursors[place];
        let key = cursor.advance(self.campaign, size).map_err(|error| failed(&cursor.rest.path, "read", &error))?;
        self.next.extend(key.map(|key| Reverse((key, place))));
        Ok(())
    }

    /// Returns the key of the next line.
    pub fn peek(&self) -> Option<Key> {
        self.next.peek().map(|Reverse((key, _))| *key)
    }

    /// Returns the next line with its file.
    pub fn pop(&mut self) -> Result<Option<(Line, Arc<Path>)>, String> {
        let Some(Reverse((_, place))) = self.next.pop() else { return Ok(None) };
        let line = self.cursors[place].head.take().expect("a cursor in the heap has a line");
        self.advance(place)?;
        Ok(Some((line, self.cursors[place].rest.path.clone())))
    }

    /// Returns a line with this key, if there is one. Skips all earlier lines, and further copies.
    pub fn find(&mut self, key: Key) -> Result<Option<Line>, String> {
        let mut found = None;
        while self.peek().is_some_and(|next| next <= key) {
            let line = self.pop()?.map(|(line, _)| line).filter(|line| line.key == key);
            found = found.or(line);
        }
        Ok(found)
    }
}

//! Splits a stream into chunks that can be parsed on their own, so that a large file is never in memory as a whole.

use crate::history::BadLine;
use splitbrain_core::text::reading::{self, Decoded, NotText};
use std::io::Read;

/// The number of bytes that decide the format, and of those that are read at a time after them. The events of a small
/// block stay in the cache.
const FIRST_BLOCK: u64 = 1 << 20;
const BLOCK: u64 = 1 << 16;
/// The maximum size of a chunk. Reading stops there, because a device may never end.
const CHUNK_MAX: usize = 1 << 30;

/// Where a chunk may end.
#[derive(Clone, Copy)]
pub(super) enum Cut {
    /// After a line.
    Lines,
    /// After an event in brackets. The flag says whether another pair of brackets encloses all events.
    Brackets(bool),
    /// Only at the end.
    Never,
}

pub(super) struct Chunks<R> {
    input: Decoded<R>,
    pub buffer: Vec<u8>,
    is_finished: bool,
    /// The number of lines before the buffer.
    lines: u32,
}

impl<R: Read> Chunks<R> {
    /// Reads the first block.
    pub fn new(input: R) -> Result<Self, BadLine> {
        let mut chunks = Chunks { input: reading::decoded(input), buffer: Vec::new(), is_finished: false, lines: 0 };
        chunks.read(FIRST_BLOCK)?;
        Ok(chunks)
    }

    /// Returns the first block as text.
    pub fn head(&self) -> Result<String, BadLine> {
        reading::check_start(&self.buffer).map_err(|error| bad_line(&error, 0))?;
        as_text(&self.buffer, 0)
    }

    fn fill(&mut self) -> Result<(), BadLine> {
        if self.buffer.len() >= CHUNK_MAX {
            let message = format!("an event, or a file that is read as a whole, has at most {CHUNK_MAX} bytes");
            return Err(BadLine { line: self.lines + 1, message });
        }
        self.read((self.buffer.len() as u64).max(BLOCK))
    }

    fn read(&mut self, wanted: u64) -> Result<(), BadLine> {
        let unreadable = |error| BadLine { line: self.lines + 1, message: format!("the file cannot be read: {error}") };
        let count = self.input.by_ref().take(wanted).read_to_end(&mut self.buffer).map_err(unreadable)?;
        self.is_finished = (count as u64) < wanted;
        Ok(())
    }

    /// Returns all remaining bytes.
    pub fn rest(&mut self) -> Result<Vec<u8>, BadLine> {
        while !self.is_finished {
            self.fill()?;
        }
        Ok(std::mem::take(&mut self.buffer))
    }

    /// Returns the next chunk and the number of lines before it. Enclosing brackets are repeated in each chunk.
    pub fn next(&mut self, cut: Cut) -> Result<Option<(String, u32)>, BadLine> {
        let chunk = loop {
            if self.is_finished {
                break self.rest()?;
            }
            if let Some(chunk) = cut.take(&mut self.buffer) {
                break chunk;
            }
            self.fill()?;
        };
        let before = self.lines;
        let too_long = || BadLine { line: before, message: "a history has at most 2,000,000,000 lines".to_owned() };
        self.lines = Some(before + count_lines(&chunk)).filter(|lines| *lines <= 2_000_000_000).ok_or_else(too_long)?;

        let text = as_text(&chunk, before)?;
        Ok((!text.is_empty()).then_some((text, before)))
    }
}

// The loops over bytes are outside of `Chunks`. Generic code is compiled by its caller, which may not optimise it.
impl Cut {
    /// Removes the longest possible chunk from the start of the buffer.
    fn take(self, buffer: &mut Vec<u8>) -> Option<Vec<u8>> {
        let (end, opening) = match self {
            Cut::Lines => (buffer.iter().rposition(|byte| *byte == b'\n')? + 1, None),
            Cut::Brackets(is_enclosed) => last_event(buffer, is_enclosed)?,
            Cut::Never => return None,
        };
        let rest = [opening.as_slice(), &buffer[end..]].concat();
        let mut chunk = std::mem::replace(buffer, rest);
        chunk.truncate(end);
        chunk.extend(opening.map(|opening| if opening == b'(' { b')' } else { b']' }));
        Some(chunk)
    }
}

/// Returns the number of line breaks.
#[inline(never)]
pub(super) fn count_lines(bytes: &[u8]) -> u32 {
    // The compiler uses vector instructions for a sum of bytes.
    let count = |part: &[u8]| part.iter().fold(0_u8, |sum, byte| sum.wrapping_add(u8::from(*byte == b'\n')));
    bytes.chunks(192).map(|part| u32::from(count(part))).sum()
}

/// Returns a chunk as text. `before` is the number of lines before it.
fn as_text(chunk: &[u8], before: u32) -> Result<String, BadLine> {
    let text = reading::complete(chunk).map_err(|error| bad_line(&error, before))?;
    if text.is_ascii() {
        return Ok(text);
    }

    // Files that were joined keep their byte order marks, which would hide the first event of each.
    Ok(text.trim_start_matches('\u{feff}').replace("\n\u{feff}", "\n"))
}

fn bad_line(error: &NotText, before: u32) -> BadLine {
    BadLine { line: before + error.line, message: error.to_string() }
}

/// Returns the end of the last complete event in EDN or JSON, and the bracket that encloses it, if any does.
pub(super) fn last_event(bytes: &[u8], is_enclosed: bool) -> Option<(usize, Option<u8>)> {
    let (mut depth, mut last, mut outermost, mut end) = (0_usize, None, None, 0);
    while let Some(skipped) = bytes.get(end..).and_then(|rest| rest.iter().position(|byte| IS_MARK[*byte as usize])) {
        end += skipped + 1;
        match bytes[end - 1] {
            b'\\' => end += 1,
            b'"' => {
                while let Some(byte) = bytes.get(end).filter(|byte| **byte != b'"') {
                    end += 1 + usize::from(*byte == b'\\');
                }
                end += 1;
            }
            b';' => end += bytes[end..].iter().take_while(|byte| **byte != b'\n').count(),
            opening @ (b'[' | b'{' | b'(') => {
                outermost.get_or_insert(opening);
                depth += 1;
            }
            _ => {
                depth = depth.saturating_sub(1);
                last = if depth == usize::from(is_enclosed) { Some(end) } else { last };
            }
        }
    }
    Some((last?, outermost.filter(|_| is_enclosed)))
}

/// For each byte, whether it can change the depth of brackets or hide one.
const IS_MARK: [bool; 256] = {
    let (mut table, mut marks) = ([false; 256], b"\\\";[{(]})".as_slice());
    while let [mark, rest @ ..] = marks {
        (table[*mark as usize], marks) = (true, rest);
    }
    table
};

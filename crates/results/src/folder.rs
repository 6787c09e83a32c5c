//! Finds the files of a campaign, and checks that they belong together.

use crate::campaign::MARK;
use crate::line::Line;
use crate::lines::{Lines, Stretch};
use crate::{Campaign, Shard, failed};
use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, BufRead, BufReader, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Results are not decoded, because a shard appends to its file at an offset in bytes.
const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";
/// The maximum number of characters that a message quotes from a file.
const EXCERPT_MAX: usize = 40;

/// The files of one campaign.
#[derive(Debug, Default)]
pub struct Folder {
    /// The campaign.
    pub campaign: Campaign,
    /// The largest number of shards into which a file divides the campaign, or 0 if there are no files.
    pub shards: u32,
    /// A sentence for each file with damaged lines or without a valid header. Their seeds are treated as missing.
    pub warnings: Vec<String>,
    /// The different ways in which the files have the command.
    pub commands: BTreeSet<Vec<String>>,
    /// The source of `campaign`, if that is a file.
    pub first: Option<PathBuf>,
    /// The shards that have a file.
    pub(crate) found: Vec<Shard>,
    stretches: Vec<Stretch>,
    /// A sentence for each file that ends within its header. A kill leaves such files, so they get no warning.
    torn: Vec<String>,
}

impl Folder {
    /// Reads these files, and all files in these folders. Returns `None` if the folders have no result files.
    ///
    /// # Errors
    /// If a file cannot be read or belongs to another campaign than the first one, or if no file has a valid header.
    pub fn read(paths: &[PathBuf]) -> Result<Option<Folder>, String> {
        let mut folder = Folder::of(Campaign::default());
        for path in paths {
            let metadata = std::fs::metadata(path).map_err(|error| failed(path, "read", &error))?;
            for file in if metadata.is_file() { vec![path.clone()] } else { files_in(path)? } {
                folder.add(&file, None, metadata.is_file() || Shard::of_file(&file).is_some(), true)?;
            }
        }
        if folder.shards > 0 {
            return Ok(Some(folder));
        }

        let rejected = [folder.warnings, folder.torn].concat();
        match rejected.as_slice() {
            [] => Ok(None),
            [only] => Err(only.clone()),
            [first, ..] => Err(format!("{first}; none of the {} files has a valid header", rejected.len())),
        }
    }

    /// Reads what a folder already has for one shard of a campaign. The folder need not exist.
    ///
    /// # Errors
    /// If a file cannot be read, or belongs to another campaign.
    pub fn read_for(path: &Path, campaign: Campaign, shard: Shard) -> Result<Folder, String> {
        let mut folder = Folder::of(campaign);
        let mut has_neighbour = false;
        for path in files_in(path)? {
            // One neighbour shows whether this is the right folder. A thousand shards must not open a thousand files
            // each.
            let named = Shard::of_file(&path);
            let is_neighbour = named.is_some_and(|other| other.count == shard.count && other != shard);
            if !(is_neighbour && has_neighbour) {
                let before = folder.found.len();
                folder.add(&path, Some(shard), named.is_some(), !is_neighbour)?;
                has_neighbour |= is_neighbour && folder.found.len() > before;
            }
        }
        Ok(folder)
    }

    /// Reads what a folder already has for all `count` shards of a campaign. The folder need not exist.
    ///
    /// # Errors
    /// If a file cannot be read, or belongs to another campaign.
    pub fn read_for_all(path: &Path, campaign: Campaign, count: u32) -> Result<Folder, String> {
        let mut folder = Folder::of(campaign);
        for path in files_in(path)? {
            folder.add(&path, Some(Shard { number: 1, count }), Shard::of_file(&path).is_some(), true)?;
        }
        Ok(folder)
    }

    fn of(campaign: Campaign) -> Folder {
        Folder { campaign, ..Folder::default() }
    }

    pub(crate) fn lines(&self) -> Result<Lines, String> {
        Lines::new(self.campaign.fingerprint(), &self.stretches)
    }

    /// Adds a file, unless it has no results. `own` is the shard that is about to run. If the file `is_expected`
    /// to have results, notes why it has none.
    fn add(&mut self, path: &Path, own: Option<Shard>, is_expected: bool, with_lines: bool) -> Result<(), String> {
        let unreadable = |error: io::Error| failed(path, "read", &error);
        let mut reader = BufReader::new(File::open(path).map_err(unreadable)?);
        let start = reader.fill_buf().map_err(unreadable)?;
        let is_marked = start.strip_prefix(BYTE_ORDER_MARK).unwrap_or(start).starts_with(MARK.as_bytes());
        if !is_marked && !is_expected {
            return Ok(());
        }

        let mut line = Vec::new();
        let offset = reader.read_until(b'\n', &mut line).map_err(unreadable)? as u64;
        let header = line.strip_prefix(BYTE_ORDER_MARK).unwrap_or(&line);
        if !is_marked || !self.add_header(path, header, own)? {
            self.reject(path, header);
            return Ok(());
        }
        if with_lines { self.add_lines(path, reader, offset, own) } else { Ok(()) }
    }

    /// Notes why a file with this first line is left out.
    fn reject(&mut self, path: &Path, line: &[u8]) {
        let is_marked = line.starts_with(MARK.as_bytes());
        let is_torn = (is_marked || MARK.as_bytes().starts_with(line)) && !line.ends_with(b"\n") && !has_bare_cr(line);
        let why = match line {
            [] => "found an empty file, expected a header".to_owned(),
            _ if is_torn => "found the end of the file, expected the rest of the header".to_owned(),
            _ => mismatch(line),
        };
        let list = if is_torn { &mut self.torn } else { &mut self.warnings };
        list.push(format!("{}:1: {why}; restore the file, or run its shard again", path.display()));
    }

    /// Checks a first line. Returns whether it is complete.
    fn add_header(&mut self, path: &Path, line: &[u8], own: Option<Shard>) -> Result<bool, String> {
        let name = path.display();
        let header = Campaign::of_header(line);
        let Some((shard, campaign)) = header.map_err(|why| format!("{name}:1: {why}"))? else { return Ok(false) };
        if own.is_none() && self.first.is_none() {
            (self.campaign, self.first) = (campaign.clone(), Some(path.to_owned()));
        }

        // A hunt adapts to the seeds that it has seen, so its results depend on the division.
        let count = own.or(self.found.first().copied()).map_or(shard.count, |other| other.count);
        let is_divided_otherwise = campaign.verb() == "hunt" && shard.count != count;
        let division =
            is_divided_otherwise.then(|| format!("another number of shards: found {}, expected {count}", shard.count));
        if let Some(difference) = campaign.difference(&self.campaign).or(division) {
            return Err(match &self.first {
                Some(first) => format!("{name} has results of {difference} as in {}", first.display()),
                None => format!("{name} has results of {difference}; give --results another folder, or empty this one"),
            });
        }

        self.shards = self.shards.max(shard.count);
        self.found.push(shard);
        self.commands.insert(campaign.command);
        Ok(true)
    }

    /// Finds the stretches of a file whose lines are in order. Users may have joined several files into one.
    fn add_lines(
        &mut self,
        path: &Path,
        mut reader: impl BufRead,
        mut offset: u64,
        own: Option<Shard>,
    ) -> Result<(), String> {
        let (file, campaign): (Arc<Path>, _) = (path.into(), self.campaign.fingerprint());
        let (mut line, mut last, mut damaged) = (Vec::new(), None, (0, 0));
        for number in 2_u64.. {
            line.clear();
            let begin = offset;
            offset += reader.read_until(b'\n', &mut line).map_err(|error| failed(path, "read", &error))? as u64;
            if line.is_empty() {
                break;
            }

            if let Some(Line { key, .. }) = Line::parse(campaign, &line) {
                match self.stretches.last_mut() {
                    Some(stretch) if last.is_some_and(|last| last <= key) => stretch.bytes.end = offset,
                    _ => self.stretches.push(Stretch { path: file.clone(), bytes: begin..offset }),
                }
                last = Some(key);
                continue;
            }

            // A torn last line is what a kill or a full disk leaves.
            let is_header = line.starts_with(MARK.as_bytes()) && self.add_header(path, &line, own)?;
            if !is_header && line.ends_with(b"\n") && !line.trim_ascii().is_empty() {
                damaged = (if damaged.1 == 0 { number } else { damaged.0 }, damaged.1 + 1);
            }
        }

        if let (first, count @ 1..) = damaged {
            let others = if count > 1 { format!(", and so are {} more", count - 1) } else { String::new() };
            self.warnings.push(format!("{}:{first}: this line is damaged and left out{others}", path.display()));
        }
        Ok(())
    }
}

/// Returns whether a line has a carriage return before its end. A header has it only as an escape sequence.
fn has_bare_cr(line: &[u8]) -> bool {
    line.trim_ascii_end().contains(&b'\r')
}

/// Says how a complete first line differs from a header.
fn mismatch(line: &[u8]) -> String {
    let found = match std::str::from_utf8(line).map(str::trim_end) {
        Err(_) => return "found bytes that are not UTF-8, expected uncompressed UTF-8 text".to_owned(),
        Ok(text) if text.starts_with(MARK) && has_bare_cr(line) => {
            return "found lines that end in CR, expected LF or CRLF".to_owned();
        }
        Ok(text) if text.starts_with(MARK) => return "found a damaged header, expected valid JSON".to_owned(),
        Ok("") => "an empty line".to_owned(),
        Ok(text) => match text.char_indices().nth(EXCERPT_MAX) {
            Some((end, _)) => format!("`{} …`", &text[..end]),
            None => format!("`{text}`"),
        },
    };
    format!("found {found}, expected a header that begins with `{MARK}`")
}

/// Returns the regular files in a folder, sorted by name. Returns none if the folder does not exist.
pub(crate) fn files_in(folder: &Path) -> Result<Vec<PathBuf>, String> {
    let entries = match std::fs::read_dir(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries.and_then(Iterator::collect::<io::Result<Vec<_>>>),
    };
    let entries = entries.map_err(|error| failed(folder, "read", &error))?;
    let mut files: Vec<PathBuf> = entries.iter().map(|entry| entry.path()).filter(|path| path.is_file()).collect();
    // The first attempt of a shard has the shortest name.
    files.sort_by_cached_key(|path| (path.file_prefix().map(OsStr::to_owned), path.as_os_str().len(), path.clone()));
    Ok(files)
}

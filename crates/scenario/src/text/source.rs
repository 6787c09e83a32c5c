//! Reads the text of a scenario or a similar file, from disk or from standard input.

use crate::text::problem::{Problem, ScenarioError};
use splitbrain_core::node::SortedMap;
use splitbrain_core::text::{decode, plain};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

/// The maximum length of a scenario file, in bytes. The schedule of a long run needs this much.
const FILE_MAX: u64 = 1 << 28;

/// Reads a file as text. The path must be UTF-8, because ids, results and the commands that repeat a run contain it.
pub(crate) fn text_of(path: &Path, origin: &str) -> Result<String, ScenarioError> {
    if path.to_str().is_none() {
        return Err(ScenarioError::unread(origin, "the name of the file must be UTF-8: rename the file"));
    }
    let bytes = bytes_of(path).map_err(|why| ScenarioError::unread(origin, why))?;
    if is_binary(&bytes) {
        return Err(ScenarioError::unread(origin, "found binary data, expected a text in YAML or JSON"));
    }
    String::from_utf8(bytes).map_err(|error| {
        let at = error.utf8_error().valid_up_to();
        let text = String::from_utf8_lossy(error.as_bytes()).into_owned();
        let problem =
            Problem { at: Some(at..at + 1), ..Problem::at("", "the file is not UTF-8 or UTF-16 from here on") };
        ScenarioError { origin: origin.to_owned(), problems: vec![problem], text: Some(text) }
    })
}

/// A text in another encoding has no control characters, and its error shows the line.
fn is_binary(bytes: &[u8]) -> bool {
    let is_control = |byte: &u8| byte.is_ascii_control() && !byte.is_ascii_whitespace();
    std::str::from_utf8(bytes).is_err() && bytes.iter().any(is_control)
}

/// The path that means standard input.
pub(crate) const STDIN: &str = "-";

/// What precedes the run in a link to the site.
pub const LINK_MARK: &str = "#run=";

/// The paths that [`bytes_of`] has been asked for.
static FILES_READ: Mutex<BTreeSet<PathBuf>> = Mutex::new(BTreeSet::new());

/// Returns the paths of all scenarios, scripts and similar files that this process has read, with `-` for standard
/// input. No output may replace one of them.
pub fn files_read() -> Vec<PathBuf> {
    FILES_READ.lock().unwrap_or_else(PoisonError::into_inner).iter().cloned().collect()
}

/// Reads a file, or standard input for `-`, and converts its encoding and line ends. Stops at the length limit, because
/// a device may never end.
///
/// A stream can be read only once, so its content is cached for later calls.
pub fn bytes_of(path: &Path) -> Result<Vec<u8>, String> {
    static STREAMS: Mutex<SortedMap<PathBuf, Result<Vec<u8>, String>>> = Mutex::new(SortedMap::new());
    FILES_READ.lock().unwrap_or_else(PoisonError::into_inner).insert(path.to_owned());

    let too_long = || format!("is too long: a scenario has at most {FILE_MAX} bytes");
    if std::fs::metadata(path).is_ok_and(|found| found.len() > FILE_MAX) {
        return Err(too_long());
    }
    let all = |source: &mut dyn Read| {
        let mut bytes = Vec::new();
        match source.take(FILE_MAX + 1).read_to_end(&mut bytes) {
            Err(error) => Err(format!("the file cannot be read: {}", plain(&error).to_lowercase())),
            Ok(count) if count as u64 > FILE_MAX => Err(too_long()),
            Ok(_) => decode(&bytes),
        }
    };
    let open =
        || File::open(path).map_err(|error| format!("the file cannot be read: {}", plain(&error).to_lowercase()));
    let is_stdin = path == Path::new(STDIN);
    if !is_stdin && !std::fs::metadata(path).is_ok_and(|found| !found.is_file() && !found.is_dir()) {
        return all(&mut open()?);
    }
    let mut streams = STREAMS.lock().unwrap_or_else(PoisonError::into_inner);
    let read = || if is_stdin { all(&mut std::io::stdin().lock()) } else { all(&mut open()?) };
    streams.entry(path.to_owned()).or_insert_with(read).clone()
}

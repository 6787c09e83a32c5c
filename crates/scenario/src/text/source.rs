//! Reads the text of a scenario or a similar file, from disk or from standard input.

use crate::text::problem::ScenarioError;
use splitbrain_core::node::SortedMap;
use splitbrain_core::text::reading::{decode, plain};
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
    read_text(path).map_err(|why| ScenarioError::unread(origin, why))
}

/// The path that means standard input.
pub(crate) const STDIN: &str = "-";

/// What precedes the run in a link to the site.
pub const LINK_MARK: &str = "#run=";

/// The paths that [`read_text`] has been asked for.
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
pub fn read_text(path: &Path) -> Result<String, String> {
    static STREAMS: Mutex<SortedMap<PathBuf, Result<String, String>>> = Mutex::new(SortedMap::new());

    // This keeps the tables of encodings out of the site.
    if cfg!(target_arch = "wasm32") {
        return Err("the file cannot be read: a web page has no files".to_owned());
    }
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
            Ok(_) => decode(&bytes).map_err(|error| format!("line {}: {error}", error.line)),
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

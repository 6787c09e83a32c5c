//! Finds the histories in a store directory of Jepsen or Maelstrom, or in the results of `run --out`.

use std::path::{Path, PathBuf};

/// The files that can contain the history of a run, the most precise first.
const STORED: [&str; 6] =
    ["history.edn", "history.jsonl", "history.json", "history.bincode", "history.txt", "jepsen.log"];

/// Returns the file itself, or at least one history of a directory. Calls `warn` for each run that it skips.
pub fn histories(path: &Path, warn: &dyn Fn(&str)) -> Result<Vec<PathBuf>, String> {
    if !path.is_dir() {
        return Ok(vec![path.to_owned()]);
    }
    let found = below(path, warn);
    if found.is_empty() {
        let (path, names) = (path.display(), STORED.join(", "));
        return Err(format!("{path} is a directory without a history: expected {names}, or their .gz"));
    }
    Ok(found)
}

/// Returns the history of a run, of the latest run if a link names one, or else of all runs below a directory.
fn below(directory: &Path, warn: &dyn Fn(&str)) -> Vec<PathBuf> {
    // A run that was killed leaves an empty history, and its log.
    let has_content = |file: &PathBuf| file.metadata().is_ok_and(|found| found.is_file() && found.len() > 0);
    for run in ["", "latest", "current"].map(|link| directory.join(link)) {
        let mut files = STORED.iter().flat_map(|name| [run.join(name), run.join(format!("{name}.gz"))]);
        if let Some(file) = files.find(has_content) {
            return vec![file];
        }
    }

    if ["test.jepsen", "test.fressian"].iter().any(|name| directory.join(name).is_file()) {
        warn(&format!("{} is skipped: this run has only Jepsen's binary file", directory.display()));
    }

    let entries = directory.read_dir().into_iter().flatten().flatten();
    let inner = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_dir()));
    let mut found: Vec<PathBuf> = inner.flat_map(|entry| below(&entry.path(), warn)).collect();
    found.sort();
    found
}

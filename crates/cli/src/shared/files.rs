//! Finds files on disk.

use crate::shared::output::{Failure, plain, warn_once};
use splitbrain_core::text::reading::decoded;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

/// A folder often has other files in YAML, such as workflows, so these count only if they name a protocol.
const YAML: [&str; 2] = ["yaml", "yml"];

/// Returns whether a path may exist. This includes a broken link and a path that cannot be checked, so that reading
/// reports the error.
pub(crate) fn on_disk(path: &Path) -> bool {
    match path.symlink_metadata() {
        Ok(_) => true,
        Err(error) => !matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory),
    }
}

/// Returns the JSON files below a folder, sorted by name. Fails if it has none.
pub(crate) fn json_files(folder: &Path) -> Result<Vec<PathBuf>, Failure> {
    let found = in_folder(folder).map_err(|error| unreadable(folder, &error))?;
    if found.is_empty() {
        return Err(Failure::Bad(format!("{}: there is no JSON file in this folder", folder.display())));
    }
    Ok(found)
}

pub(crate) fn unreadable(folder: &Path, error: &io::Error) -> Failure {
    Failure::Bad(format!("{} cannot be read: {}", folder.display(), plain(error)))
}

/// Returns the JSON files in a folder and in its subfolders, sorted by name. Names other files that may be
/// meant as scenarios.
pub(crate) fn in_folder(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let mut paths = std::fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    for path in paths {
        if path.is_dir() {
            files.extend(in_folder(&path)?);
        } else if has_extension(&path, &["json", "jsonc"]) || has_extension(&path, &YAML) && resembles_scenario(&path) {
            files.push(path);
        } else if resembles_scenario(&path) {
            warn_once(format!("{} is skipped: expected a `.json`, `.jsonc` or `.yaml` file", path.display()));
        }
    }
    Ok(files)
}

fn has_extension(path: &Path, extensions: &[&str]) -> bool {
    path.extension().is_some_and(|found| extensions.iter().any(|extension| found.eq_ignore_ascii_case(extension)))
}

fn resembles_scenario(path: &Path) -> bool {
    const HEAD_BYTES: u64 = 1 << 16;
    let mut head = Vec::new();
    // Opening a pipe would block.
    let is_read = path.is_file()
        && File::open(path).and_then(|file| decoded(file).take(HEAD_BYTES).read_to_end(&mut head)).is_ok();

    let head = String::from_utf8_lossy(&head);
    let is_json = head.trim_start().starts_with(['{', '/']) && head.contains("\"protocol\"");
    is_read && (is_json || has_extension(path, &["json5", "yaml", "yml", "toml"]) && head.contains("protocol"))
}

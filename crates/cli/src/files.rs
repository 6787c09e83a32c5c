//! Finds files on disk.

use crate::output::{Failure, plain};
use std::io;
use std::path::{Path, PathBuf};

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

/// Returns the JSON files in a folder and in its subfolders, sorted by name.
pub(crate) fn in_folder(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        if path.is_dir() {
            files.extend(in_folder(&path)?);
        } else if path.extension().is_some_and(|extension| extension == "json") {
            files.push(path);
        }
    }
    files.sort();
    Ok(files)
}

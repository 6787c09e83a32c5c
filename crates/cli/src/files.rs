//! Finds the files in folders that are given on the command line.

use crate::output::{Failure, plain};
use splitbrain_registry::Entry;
use std::io;
use std::path::{Path, PathBuf};

/// Replaces each folder with the JSON files in it and in its subfolders, sorted by name. Keeps the names of protocols.
pub(crate) fn json_files(entries: &[Entry], paths: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let mut files = Vec::new();
    for path in paths {
        if !path.is_dir() || entries.iter().any(|entry| entry.is_named(path)) {
            files.push(path.clone());
            continue;
        }
        let unreadable = |error| Failure::Bad(format!("{} cannot be read: {}", path.display(), plain(&error)));
        let found = in_folder(path).map_err(unreadable)?;
        if found.is_empty() {
            return Err(Failure::Bad(format!("{}: there is no JSON file in this folder", path.display())));
        }
        files.extend(found);
    }
    Ok(files)
}

/// Does the same, and leaves out the folders `charts` and `claims`.
pub(crate) fn scenarios_in(entries: &[Entry], paths: &[PathBuf]) -> Result<Vec<PathBuf>, Failure> {
    let is_experiment =
        |file: &PathBuf| file.parent().is_some_and(|folder| folder.ends_with("charts") || folder.ends_with("claims"));
    Ok(json_files(entries, paths)?.into_iter().filter(|file| paths.contains(file) || !is_experiment(file)).collect())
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

//! Finds the entries of the host that make the paths of a run lead to the same files.

use super::{Entry, Kind, Status, check_size, is_of_kernel};
use splitbrain_core::programs::host::Access;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::MetadataExt;
use std::path::{Component, Path, PathBuf};

/// Linux gives up after this many links. See path_resolution(7).
const LINKS_MAX: u32 = 40;

#[derive(Default)]
struct Collection {
    entries: BTreeMap<PathBuf, Entry>,
    /// The place of each entry in a folder that a program has listed.
    places: BTreeMap<PathBuf, usize>,
}

/// Returns the entries on the way to each path, and at its end.
pub fn collect(paths: &BTreeMap<PathBuf, Access>) -> Result<Vec<Entry>, String> {
    let mut collection = Collection::default();
    for (path, access) in paths {
        if let Some(end) = collection.follow(PathBuf::from("/"), path, &mut 0).filter(|_| *access == Access::Read) {
            collection.read(&end)?;
        }
    }

    // JSON cannot have other names.
    let is_text = |entry: &Entry| serde_json::to_vec(entry).is_ok();
    let (mut entries, others): (Vec<Entry>, Vec<Entry>) = collection.entries.into_values().partition(is_text);
    if let Some(needed) = others.iter().find(|entry| entry.packed_size().is_some()) {
        return Err(format!("the name of {} is not UTF-8", needed.path.display()));
    }

    entries.sort_by_cached_key(|entry| (entry.path.iter().count(), collection.places.get(&entry.path).copied()));
    check_size(&entries).map(|()| entries)
}

impl Collection {
    /// Adds each name of a path, and returns where it leads. `links` counts those that it has passed.
    fn follow(&mut self, mut reached: PathBuf, path: &Path, links: &mut u32) -> Option<PathBuf> {
        for part in path.components() {
            match part {
                Component::ParentDir => _ = reached.pop(),
                Component::CurDir => {}
                Component::RootDir | Component::Prefix(_) => reached = PathBuf::from("/"),
                Component::Normal(name) => {
                    let next = reached.join(name);
                    reached = match self.add(&next)?.kind.clone() {
                        Kind::Link { .. } if *links == LINKS_MAX => return None,
                        Kind::Link { target } => {
                            *links += 1;
                            self.follow(reached, &target, links)?
                        }
                        Kind::Folder | Kind::File(_) | Kind::Stub(_) => next,
                    };
                }
            }
        }
        Some(reached)
    }

    fn add(&mut self, path: &Path) -> Option<&mut Entry> {
        let found = fs::symlink_metadata(path).ok().filter(|_| !is_of_kernel(path))?;
        let kind = match found.file_type() {
            kind if kind.is_dir() => Kind::Folder,
            kind if kind.is_symlink() => Kind::Link { target: path.read_link().ok()? },
            _ => Kind::Stub(Status { size: found.len(), modified: [found.mtime(), found.mtime_nsec()] }),
        };
        let entry = Entry { path: path.to_owned(), kind, mode: found.mode() & 0o777 };
        Some(self.entries.entry(path.to_owned()).or_insert(entry))
    }

    /// Adds the content of a file, or the names in a folder.
    fn read(&mut self, path: &Path) -> Result<(), String> {
        for (place, entry) in path.read_dir().into_iter().flatten().flatten().enumerate() {
            self.add(&entry.path());
            self.places.insert(entry.path(), place);
        }

        let Some(entry) = self.entries.get_mut(path) else { return Ok(()) };
        match entry.kind {
            Kind::Stub(_) if !path.is_file() => return Err(format!("{} is no regular file", path.display())),
            // Whoever unpacks it will own it, and must not be able to read it either.
            Kind::Stub(_) if File::open(path).is_err() => entry.mode = 0,
            Kind::Stub(status) => entry.kind = Kind::File(status),
            Kind::Folder | Kind::Link { .. } | Kind::File(_) => {}
        }
        Ok(())
    }
}

//! Follows the working directory of a machine, so that a model can decide what a power failure leaves of it.
//!
//! The files are real, which keeps `mmap`, locks and all reads working. They have a file system of their own, which
//! never uses the number of an inode again. After a call, the journal compares the names in it with what it knew.

mod restore;
mod saved;

pub use saved::SavedJournal;

use crate::paths::{Entry, path_of};
use nix::fcntl::readlinkat;
use nix::libc::{S_IFDIR, S_IFLNK, S_IFMT, S_IFREG};
use nix::sys::stat::fstat;
use nix::unistd::{Whence, lseek};
use splitbrain_core::node::Digest;
use splitbrain_kernel::files::{Attributes, Change, Inode, Name, PAGE, Route};
use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fs::{self, File, Permissions};
use std::io;
use std::ops::Range;
use std::os::fd::OwnedFd;
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::fs::{FileExt, MetadataExt, PermissionsExt};
use std::path::Path;

/// The limit of Linux for the value of an extended attribute, and for the list of their names.
const ATTRIBUTE_MAX: usize = 1 << 16;

#[derive(Default)]
pub struct Journal {
    /// The files by their real inodes. A file stays here after it has lost its names, because it may still be open.
    files: BTreeMap<u64, Known>,
    names: BTreeMap<Name, u64>,
    /// The files to which the program can write through memory.
    mapped: BTreeMap<u64, Mapped>,
    highest: u64,
    /// The changes that nobody has taken yet, each with the real inode of its file.
    changes: Vec<(u64, Change)>,
}

#[derive(Clone)]
pub struct Known {
    pub inode: Inode,
    /// The size after the last change that has been reported.
    pub size: u64,
    /// The offset up to which `fallocate` has reserved room.
    pub reserved: u64,
    /// Whether it has been truncated since it was last closed.
    pub is_truncated: bool,
    /// The real inode of its directory and its name there, when it last had one.
    link: Option<(u64, String)>,
    attributes: Option<Attributes>,
}

struct Mapped {
    file: File,
    /// The hash of each page by its offset.
    hashes: BTreeMap<u64, u64>,
}

/// A name with its real inodes before and after a call.
struct Difference {
    name: Name,
    old: Option<u64>,
    new: Option<u64>,
}

impl Journal {
    fn add(&mut self, real: u64, inode: Inode) -> &mut Known {
        let new = Known { inode, size: 0, reserved: 0, is_truncated: false, link: None, attributes: None };
        self.files.entry(real).or_insert(new)
    }

    pub fn find(&mut self, real: u64) -> Option<&mut Known> {
        self.files.get_mut(&real)
    }

    /// Returns the path of a file for a report.
    pub fn path(&self, real: u64) -> String {
        let links =
            std::iter::successors(self.files[&real].link.as_ref(), |(parent, _)| self.files[parent].link.as_ref());
        let path = links.map(|(_, name)| name.replace('\0', "\\x")).reduce(|inner, outer| format!("{outer}/{inner}"));
        path.unwrap_or_else(|| {
            if self.files[&real].inode.is_directory { "." } else { "a file without a name" }.to_owned()
        })
    }

    /// Returns the changes since the last call, each with the path of its file.
    pub fn take_changes(&mut self) -> Vec<(String, Change)> {
        std::mem::take(&mut self.changes).into_iter().map(|(real, change)| (self.path(real), change)).collect()
    }

    /// Notes that the supervisor has written to a file.
    pub fn written(&mut self, real: u64, offset: u64, bytes: Vec<u8>) {
        let Some(known) = self.files.get_mut(&real).filter(|_| !bytes.is_empty()) else { return };
        let end = offset + bytes.len() as u64;
        known.size = known.size.max(end);

        // The program may undo this write through its mapping.
        if let Some(mapped) = self.mapped.get_mut(&real) {
            mapped.hashes.extend((page_of(offset)..end).step_by(PAGE).map(|page| (page, 0)));
        }
        self.changes.push((real, Change::Write { file: known.inode, offset: offset as usize, bytes }));
    }

    pub fn bypassed(&mut self, real: u64, bytes: Range<u64>, route: Route) {
        let Some(known) = self.files.get(&real).filter(|_| !bytes.is_empty()) else { return };
        let bytes = bytes.start as usize..bytes.end as usize;
        self.changes.push((real, Change::Bypass { file: known.inode, bytes, route }));
    }

    pub fn resized(&mut self, real: u64, size: u64) {
        let Some(known) = self.files.get_mut(&real).filter(|known| known.size != size) else { return };
        // Truncation frees the space that `fallocate` has reserved.
        if size < known.size {
            (known.reserved, known.is_truncated) = (0, true);
        }
        known.size = size;
        if let Some(mapped) = self.mapped.get_mut(&real) {
            mapped.hashes.split_off(&page_of(size));
        }
        self.changes.push((real, Change::Resize { file: known.inode, size: size as usize }));
    }

    /// Notes a truncation. ext4 treats that of an empty file like any other.
    pub fn truncated(&mut self, file: &OwnedFd) -> io::Result<()> {
        let count = self.changes.len();
        let real = self.inspect(file, false)?;
        if let Some(known) = self.files.get_mut(&real).filter(|known| known.size == 0 && self.changes.len() == count) {
            (known.reserved, known.is_truncated) = (0, true);
            self.changes.push((real, Change::Resize { file: known.inode, size: 0 }));
        }
        Ok(())
    }

    pub fn released(&mut self, real: u64) {
        let Some(known) = self.files.get_mut(&real) else { return };
        known.is_truncated = false;
        self.changes.push((real, Change::Release(known.inode)));
    }

    pub fn reserved(&mut self, real: u64, end: u64) {
        let Some(known) = self.files.get_mut(&real).filter(|known| known.reserved < end) else { return };
        known.reserved = end;
        self.changes.push((real, Change::Reserve { file: known.inode, end: end as usize }));
    }

    /// Makes a change of the model in the real folder too.
    pub fn damage(&mut self, folder: &Path, path: &str, change: &Change) -> io::Result<()> {
        let path = folder.join(decode(path));
        if let Change::Link { from: Some(name), .. } = change {
            self.names.remove(name);
            return fs::remove_file(path);
        }

        // A disk does not ask for permission.
        let status = fs::symlink_metadata(&path)?;
        fs::set_permissions(&path, Permissions::from_mode(0o600))?;
        let file = File::options().write(true).open(&path)?;
        file.set_permissions(status.permissions())?;

        match change {
            Change::Write { offset, bytes, .. } => file.write_all_at(bytes, *offset as u64),
            Change::Resize { size, .. } => {
                let count = self.changes.len();
                self.resized(status.ino(), *size as u64);
                self.changes.truncate(count);
                file.set_len(*size as u64)
            }
            _ => unreachable!("{change:?} is no damage"),
        }
    }

    pub fn touched(&mut self, real: u64) {
        self.changes.extend(self.files.get(&real).map(|known| (real, Change::Touch(known.inode))));
    }

    /// Notes what a call has done with one name, or with the old and the new name of a rename.
    pub fn renamed(&mut self, entries: &[Entry]) -> io::Result<()> {
        let mut differences = Vec::new();
        for entry in entries {
            differences.extend(self.compare(entry)?);
        }

        let inode = |real: &u64| self.files[real].inode;
        self.changes.push(match &differences[..] {
            [] => return Ok(()),
            [Difference { name, new: Some(new), .. }] => {
                (*new, Change::Link { inode: inode(new), from: None, to: Some(name.clone()) })
            }
            [Difference { name, old: Some(old), new: None }, target @ ..] => {
                let to = target.first().map(|target| target.name.clone());
                (*old, Change::Link { inode: inode(old), from: Some(name.clone()), to })
            }
            [Difference { name, new: Some(new), .. }, Difference { name: other, new: Some(old), .. }] => {
                (*new, Change::Exchange([(name.clone(), inode(new)), (other.clone(), inode(old))]))
            }
            _ => return Err(io::Error::other("a name has changed without a call")),
        });
        Ok(())
    }

    fn compare(&mut self, entry: &Entry) -> io::Result<Option<Difference>> {
        let directory = self.find(entry.directory.inode).ok_or_else(|| io::Error::other("a directory is unknown"))?;
        let name = (directory.inode, encode(&entry.name));

        let new = entry.open().map(|file| self.inspect(&file, false)).transpose()?;
        let old = match new {
            Some(real) => self.names.insert(name.clone(), real),
            None => self.names.remove(&name),
        };
        if let Some(known) = new.and_then(|real| self.find(real)) {
            known.link = Some((entry.directory.inode, name.1.clone()));
        }
        Ok((old != new).then_some(Difference { name, old, new }))
    }

    /// Notes the attributes and the size of a file, which may be new. Returns its real inode.
    pub fn inspect(&mut self, file: &OwnedFd, with_extended: bool) -> io::Result<u64> {
        let status = fstat(file)?;
        let (real, kind) = (status.st_ino, status.st_mode & S_IFMT);
        self.highest += u64::from(!self.files.contains_key(&real));
        let known = self.add(real, Inode { number: self.highest, is_directory: kind == S_IFDIR });

        let target = (kind == S_IFLNK).then(|| readlinkat(file, "")).transpose()?.map(|target| encode(&target));
        let extended = match &known.attributes {
            _ if with_extended => extended_attributes(file)?,
            former => former.as_ref().map(|former| former.extended.clone()).unwrap_or_default(),
        };
        let (inode, attributes) = (known.inode, Attributes { mode: status.st_mode, target, extended });
        if known.attributes.replace(attributes.clone()).as_ref() != Some(&attributes) {
            self.changes.push((real, Change::Attributes { inode, attributes }));
        }

        if kind == S_IFREG {
            self.resized(real, status.st_size as u64);
        }
        Ok(real)
    }

    /// Notes that the program can write to a file through memory.
    pub fn map(&mut self, real: u64, file: &OwnedFd) -> io::Result<()> {
        if self.files.contains_key(&real) && !self.mapped.contains_key(&real) {
            // A duplicate would share its position with the program, and keep its locks.
            self.mapped.insert(real, Mapped { file: File::open(path_of(file))?, hashes: BTreeMap::new() });

            // The model already has the current content.
            let count = self.changes.len();
            self.find_dirty_pages(Some(real))?;
            self.changes.truncate(count);
        }
        Ok(())
    }

    /// Notes the pages of one file, or of all, that the program has changed through memory since the last call.
    pub fn find_dirty_pages(&mut self, only: Option<u64>) -> io::Result<()> {
        for (real, Mapped { file, hashes }) in self.mapped.range_mut(only.map_or(0..=u64::MAX, |real| real..=real)) {
            for offset in data_within(file, 0..u64::MAX).flat_map(|data| data.step_by(PAGE)) {
                let mut bytes = vec![0; PAGE];
                let count = file.read_at(&mut bytes, offset)?;
                bytes.truncate(count);

                let hash = Digest::fingerprint(&bytes);
                if hashes.insert(offset, hash) != Some(hash) {
                    let write = Change::Write { file: self.files[real].inode, offset: offset as usize, bytes };
                    self.changes.push((*real, write));
                }
            }
        }
        Ok(())
    }
}

/// Returns the parts of a range that are no holes. This moves the position of the file.
pub fn data_within(file: &File, mut range: Range<u64>) -> impl Iterator<Item = Range<u64>> {
    std::iter::from_fn(move || {
        let start = lseek(file, range.start as i64, Whence::SeekData).ok()?;
        range.start = lseek(file, start, Whence::SeekHole).ok()? as u64;
        Some(start as u64..range.start.min(range.end)).filter(|data| !data.is_empty())
    })
}

fn page_of(offset: u64) -> u64 {
    offset - offset % PAGE as u64
}

fn extended_attributes(file: &OwnedFd) -> io::Result<BTreeMap<Vec<u8>, Vec<u8>>> {
    let (mut names, mut value) = (vec![0_u8; ATTRIBUTE_MAX], vec![0; ATTRIBUTE_MAX]);
    let length = rustix::fs::listxattr(path_of(file), &mut names[..])?;

    // The others belong to the host's security modules.
    let mut attributes = BTreeMap::new();
    for name in names[..length].split(|byte| *byte == 0).filter(|name| name.starts_with(b"user.")) {
        let length = rustix::fs::getxattr(path_of(file), name, &mut value[..])?;
        attributes.insert(name.to_vec(), value[..length].to_vec());
    }
    Ok(attributes)
}

/// Turns a name into text. A byte that is not UTF-8 becomes a null character, which no name has, and two digits.
fn encode(name: &OsStr) -> String {
    let mut text = String::new();
    for chunk in name.as_bytes().utf8_chunks() {
        text += chunk.valid();
        text.extend(chunk.invalid().iter().map(|byte| format!("\0{byte:02x}")));
    }
    text
}

fn decode(text: &str) -> OsString {
    let mut parts = text.split('\0');
    let mut bytes = Vec::from(parts.next().unwrap_or_default());
    for (digits, rest) in parts.filter_map(|part| part.split_at_checked(2)) {
        bytes.extend(u8::from_str_radix(digits, 16).into_iter().chain(rest.bytes()));
    }
    OsString::from_vec(bytes)
}

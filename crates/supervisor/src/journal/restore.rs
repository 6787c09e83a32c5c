//! Fills an empty folder with the files of a model.

use super::{Journal, decode};
use crate::machine::Identity;
use crate::times::{FileTimes, Times};
use nix::libc::{S_IFIFO, S_IFMT, S_IFSOCK};
use nix::sys::stat::{Mode, SFlag, lstat, mknod};
use rustix::fs::XattrFlags;
use splitbrain_kernel::files::{Content, Inode, PAGE, ROOT, Tree};
use std::collections::BTreeMap;
use std::fs::{self, File, Permissions};
use std::io::{self, IoSlice};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

struct Restoration<'a> {
    journal: Journal,
    tree: &'a Tree,
    times: &'a mut FileTimes,
    /// The first path of each file, and its real inode.
    created: BTreeMap<Inode, (PathBuf, u64)>,
}

impl Journal {
    pub fn restore(root: &Path, tree: &Tree, times: &mut FileTimes) -> io::Result<Journal> {
        let journal = Journal { highest: tree.new_inode(false).number, ..Journal::default() };
        let mut restoration = Restoration { journal, tree, times, created: BTreeMap::new() };

        // A folder can forbid access, so the modes come last and from the inside.
        let mut paths = vec![(ROOT, root.to_owned())];
        restoration.register(root, ROOT, None)?;
        for index in 0.. {
            let Some((inode, _)) = paths.get(index) else { break };
            paths.extend(restoration.fill(*inode)?);
        }
        for (inode, path) in paths.into_iter().rev() {
            set_attributes(&path, inode, tree)?;
        }
        Ok(restoration.journal)
    }
}

impl Restoration<'_> {
    /// Creates the entries of a folder, and returns the new files.
    fn fill(&mut self, folder: Inode) -> io::Result<Vec<(Inode, PathBuf)>> {
        let ((inside, parent), mut new) = (self.created[&folder].clone(), Vec::new());
        for (name, inode) in self.tree.entries(folder) {
            let path = inside.join(decode(name));
            match self.created.get(&inode) {
                Some(_) if inode.is_directory => continue,
                Some((first, _)) => fs::hard_link(first, &path)?,
                None => {
                    create(&path, inode, self.tree)?;
                    self.register(&path, inode, Some((parent, name.to_owned())))?;
                    new.push((inode, path));
                }
            }
            self.journal.names.insert((folder, name.to_owned()), self.created[&inode].1);
        }
        Ok(new)
    }

    fn register(&mut self, path: &Path, inode: Inode, link: Option<(u64, String)>) -> io::Result<()> {
        let real = Identity::from(lstat(path)?);
        self.times.modify(real, self.tree.modified(inode).unwrap_or(Times::INITIAL.modified));
        self.created.insert(inode, (path.to_owned(), real.inode));

        let known = self.journal.add(real.inode, inode);
        known.link = link;
        known.attributes = self.tree.attributes(inode).cloned();
        known.size = self.tree.content(inode).size() as u64;
        Ok(())
    }
}

fn create(path: &Path, inode: Inode, tree: &Tree) -> io::Result<()> {
    let attributes = tree.attributes(inode);
    if let Some(target) = attributes.and_then(|attributes| attributes.target.as_ref()) {
        return std::os::unix::fs::symlink(decode(target), path);
    }

    match attributes.map(|attributes| attributes.mode & S_IFMT) {
        _ if inode.is_directory => fs::create_dir(path),
        Some(kind @ (S_IFSOCK | S_IFIFO)) => Ok(mknod(path, SFlag::from_bits_retain(kind), Mode::S_IRWXU, 0)?),
        _ => write_content(&File::create_new(path)?, tree.content(inode)),
    }
}

/// Writes adjacent pages in one call, and leaves the holes.
fn write_content(file: &File, content: &Content) -> io::Result<()> {
    let (pages, mut end) = (Vec::from_iter(content.pages()), 0);
    for adjacent in pages.chunk_by(|(one, _), (next, _)| one + PAGE == *next) {
        let mut buffers = Vec::from_iter(adjacent.iter().map(|(_, bytes)| IoSlice::new(bytes)));
        let mut rest = &mut buffers[..];
        (end, _) = adjacent[0];
        while !rest.is_empty() {
            let written = rustix::io::pwritev(file, rest, end as u64)?;
            IoSlice::advance_slices(&mut rest, written);
            end += written;
        }
    }
    if end < content.size() { file.set_len(content.size() as u64) } else { Ok(()) }
}

fn set_attributes(path: &Path, inode: Inode, tree: &Tree) -> io::Result<()> {
    let attributes = tree.attributes(inode);
    // The calls below would follow a link, even to the host.
    if attributes.is_some_and(|attributes| attributes.target.is_some()) {
        return Ok(());
    }

    for (name, value) in attributes.iter().flat_map(|attributes| &attributes.extended) {
        rustix::fs::setxattr(path, &name[..], value, XattrFlags::empty())?;
    }
    fs::set_permissions(path, Permissions::from_mode(attributes.map_or(0o755, |attributes| attributes.mode & 0o7777)))
}

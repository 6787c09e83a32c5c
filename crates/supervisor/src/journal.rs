//! Follows the working directory of a machine, so that a model can decide what a power failure leaves of it.
//!
//! The files are real, which keeps `mmap`, locks and all reads working. After a call that may have changed a name, the
//! journal compares the folder with what it knew. It thus never has to resolve a path as the program would.

use nix::fcntl::{OFlag, open};
use nix::sys::stat::Mode;
use nix::unistd::{Whence, lseek};
use splitbrain_core::node::Digest;
use splitbrain_kernel::files::{Attributes, Change, Inode, Name, ROOT, Tree};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

const PAGE: usize = 4096;

/// Changes, each with the path of its file.
pub type Changes = Vec<(String, Change)>;

pub struct Journal {
    /// The path under which the host reaches the folder.
    root: PathBuf,
    /// The files by their real inodes. A file stays here after it has lost its names, because it may still be open.
    files: BTreeMap<u64, Known>,
    names: BTreeMap<Name, u64>,
    highest: u64,
}

struct Known {
    inode: Inode,
    path: String,
    attributes: Option<Attributes>,
    /// The size after the last change that has been reported.
    size: u64,
    /// If the program can write to the file through memory: the file, and the hash of each page by its offset.
    mapped: Option<(File, BTreeMap<u64, u64>)>,
}

impl Journal {
    /// Fills an empty folder with the files of a model.
    pub fn restore(root: PathBuf, tree: &Tree) -> io::Result<Journal> {
        let highest = tree.new_inode(false).number;
        let mut journal = Journal { root, files: BTreeMap::new(), names: BTreeMap::new(), highest };
        journal.add(fs::metadata(&journal.root)?.ino(), ROOT, ".".to_owned());

        let (mut folders, mut created) = (vec![(ROOT, PathBuf::new())], BTreeMap::<Inode, PathBuf>::new());
        while let Some((folder, inside)) = folders.pop() {
            for (name, inode) in tree.entries(folder) {
                let (relative, path) = (inside.join(name), journal.root.join(&inside).join(name));
                match created.get(&inode) {
                    Some(_) if inode.is_directory => continue,
                    Some(first) => fs::hard_link(first, &path)?,
                    None => create(&path, inode, tree)?,
                }
                folders.extend(inode.is_directory.then(|| (inode, relative.clone())));

                let real = fs::symlink_metadata(&path)?.ino();
                let known = journal.add(real, inode, relative.to_string_lossy().into_owned());
                (known.attributes, known.size) = (tree.attributes(inode).cloned(), tree.content(inode).size() as u64);
                journal.names.insert((folder, name.to_owned()), real);
                created.insert(inode, path);
            }
        }
        Ok(journal)
    }

    fn add(&mut self, real: u64, inode: Inode, path: String) -> &mut Known {
        self.files.entry(real).or_insert(Known { inode, path, attributes: None, size: 0, mapped: None })
    }

    /// Returns the inode and the path of a real file, if it belongs to the folder.
    pub fn find(&self, real: u64) -> Option<(Inode, String)> {
        self.files.get(&real).map(|known| (known.inode, known.path.clone()))
    }

    pub fn size(&self, real: u64) -> u64 {
        self.files[&real].size
    }

    /// Notes that the supervisor has written to a file of the folder.
    pub fn written(&mut self, real: u64, offset: u64, bytes: Vec<u8>) -> (String, Change) {
        let known = self.files.get_mut(&real).expect("the file has been found");
        known.size = known.size.max(offset + bytes.len() as u64);
        // The program may undo this write through its mapping.
        if let Some((_, hashes)) = &mut known.mapped {
            hashes.extend(
                (offset / PAGE as u64..=(offset + bytes.len() as u64) / PAGE as u64)
                    .map(|page| (page * PAGE as u64, 0)),
            );
        }
        (known.path.clone(), Change::Write { file: known.inode, offset: offset as usize, bytes })
    }

    /// Notes the size of a file of the folder.
    pub fn resized(&mut self, real: u64, size: u64) -> Option<(String, Change)> {
        let known = self.files.get_mut(&real).filter(|known| known.size != size)?;
        known.size = size;
        known.mapped.iter_mut().for_each(|(_, hashes)| _ = hashes.split_off(&(size / PAGE as u64 * PAGE as u64)));
        Some((known.path.clone(), Change::Resize { file: known.inode, size: size as usize }))
    }

    /// Returns the changes of names, modes and sizes since the last call.
    pub fn scan(&mut self) -> io::Result<Changes> {
        let (mut changes, mut names, mut order) = (Vec::new(), BTreeMap::new(), Vec::new());
        let mut folders = vec![(ROOT, PathBuf::new())];
        while let Some((folder, inside)) = folders.pop() {
            let mut entries = fs::read_dir(self.root.join(&inside))?.collect::<io::Result<Vec<_>>>()?;
            entries.sort_by_key(fs::DirEntry::file_name);
            for entry in entries {
                let (status, relative) = (entry.metadata()?, inside.join(entry.file_name()));
                // Sockets and pipes do not survive a power failure.
                if !status.is_file() && !status.is_dir() && !status.is_symlink() {
                    continue;
                }
                let name = entry.file_name().into_string().map_err(|_| io::Error::other("a name is not UTF-8"))?;
                let inode = self.inspect(&relative, &status, &mut changes)?;
                folders.extend(inode.is_directory.then_some((inode, relative)));
                names.insert((folder, name.clone()), status.ino());
                order.push((folder, name));
            }
        }

        // A name that has gone and a new one for the same file are a rename.
        let old = std::mem::replace(&mut self.names, names);
        let mut gone: BTreeSet<&Name> = old.keys().filter(|name| !self.names.contains_key(name)).collect();
        for name in order.into_iter().filter(|name| old.get(name) != self.names.get(name)) {
            let real = self.names[&name];
            let from = gone.iter().find(|other| old[**other] == real).copied().inspect(|from| _ = gone.remove(from));
            let Known { inode, path, .. } = &self.files[&real];
            changes.push((path.clone(), Change::Link { inode: *inode, from: from.cloned(), to: Some(name) }));
        }
        for name in gone {
            let Known { inode, path, .. } = &self.files[&old[name]];
            changes.push((path.clone(), Change::Link { inode: *inode, from: Some(name.clone()), to: None }));
        }
        Ok(changes)
    }

    /// Adds the changes of one file, and returns its inode.
    fn inspect(&mut self, relative: &Path, status: &fs::Metadata, changes: &mut Changes) -> io::Result<Inode> {
        let (real, path, on_host) = (status.ino(), relative.to_string_lossy().into_owned(), self.root.join(relative));
        let is_new = !self.files.contains_key(&real);
        self.highest += u64::from(is_new);
        let known = self.add(real, Inode { number: self.highest, is_directory: status.is_dir() }, String::new());
        known.path.clone_from(&path);

        let target = status.is_symlink().then(|| fs::read_link(&on_host)).transpose()?;
        let target = target.map(|target| target.to_string_lossy().into_owned());
        let (inode, attributes) = (known.inode, Attributes { mode: status.mode() & 0o7777, target });
        if known.attributes.replace(attributes.clone()).as_ref() != Some(&attributes) {
            changes.push((path, Change::Attributes { inode, attributes }));
        }

        if status.is_file() {
            // A file from `O_TMPFILE` has its content before its name.
            if is_new && status.len() > 0 {
                changes.push(self.written(real, 0, fs::read(&on_host)?));
            }
            changes.extend(self.resized(real, status.len()));
        }
        Ok(inode)
    }

    /// Notes that the program can write to a file of the folder through memory.
    pub fn map(&mut self, real: u64, file: File) -> io::Result<()> {
        if let Some(known) = self.files.get_mut(&real).filter(|known| known.mapped.is_none()) {
            known.mapped = Some((file, BTreeMap::new()));
            self.mapped_changes(Some(real))?;
        }
        Ok(())
    }

    /// Returns the pages of one file, or of all, that the program has changed through memory since the last call.
    pub fn mapped_changes(&mut self, only: Option<u64>) -> io::Result<Changes> {
        let mut changes = Vec::new();
        for (_, known) in self.files.iter_mut().filter(|(real, _)| only.is_none_or(|only| only == **real)) {
            let Some((file, hashes)) = &mut known.mapped else { continue };
            let mut next = 0;
            while let Ok(offset) = lseek(&*file, next, Whence::SeekData) {
                let mut bytes = vec![0; PAGE];
                let count = file.read_at(&mut bytes, offset as u64)?;
                bytes.truncate(count);

                let hash = Digest::fingerprint(&bytes);
                if hashes.insert(offset as u64, hash) != Some(hash) {
                    changes.push((
                        known.path.clone(),
                        Change::Write { file: known.inode, offset: offset as usize, bytes },
                    ));
                }
                next = offset + PAGE as i64;
            }
        }
        Ok(changes)
    }
}

fn create(path: &Path, inode: Inode, tree: &Tree) -> io::Result<()> {
    let attributes = tree.attributes(inode);
    if let Some(target) = attributes.and_then(|attributes| attributes.target.as_ref()) {
        return std::os::unix::fs::symlink(target, path);
    }

    if inode.is_directory {
        fs::create_dir(path)?;
    } else {
        let file =
            File::from(open(path, OFlag::O_WRONLY | OFlag::O_CREAT | OFlag::O_EXCL | OFlag::O_CLOEXEC, Mode::S_IRWXU)?);
        file.set_len(tree.content(inode).size() as u64)?;
        tree.content(inode).pages().try_for_each(|(offset, bytes)| file.write_all_at(bytes, offset as u64))?;
    }
    fs::set_permissions(path, Permissions::from_mode(attributes.map_or(0o755, |attributes| attributes.mode)))
}

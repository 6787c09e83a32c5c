//! The machine's own file systems in a snapshot. Programs see the real numbers of inodes and the real order of a
//! folder, so both must come out the same.

use super::store::{Piece, Store};
use super::{require, unsupported};
use crate::journal::data_within;
use crate::machine::{Machine, PRIVATE_ROOT, WORKING_DIRECTORY};
use nix::libc::{S_IFDIR, S_IFLNK, S_IFMT, S_IFREG};
use splitbrain_core::node::SortedMap;
use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

/// The names of files that have no place yet begin with this.
const STAGED: &str = ".staged-";
/// The number of bytes that are read at once.
const PIECE_MAX: usize = 1 << 20;

pub struct Tree {
    root: &'static str,
    entries: Vec<Entry>,
    contents: SortedMap<u64, Content>,
    /// The last inode that has been created, even if it has gone.
    last: u64,
}

/// A name. It comes after that of its folder, and the names in a folder have their order.
#[derive(PartialEq, Eq)]
struct Entry {
    path: PathBuf,
    inode: u64,
    mode: u32,
    size: u64,
}

enum Content {
    Folder,
    Link(PathBuf),
    File { size: u64, pieces: Vec<Piece> },
    Special,
}

/// Lists the root and all below it, without the file systems that are mounted there.
fn entries(root: &Path) -> io::Result<Vec<Entry>> {
    let entry =
        |path, status: fs::Metadata| Entry { path, inode: status.ino(), mode: status.mode(), size: status.len() };
    let status = fs::metadata(root)?;
    let (device, mut all) = (status.dev(), vec![entry(PathBuf::new(), status)]);

    for index in 0.. {
        let Some(Entry { path, mode, .. }) = all.get(index) else { break };
        let folder = path.clone();
        for inner in
            (mode & S_IFMT == S_IFDIR).then(|| root.join(&folder).read_dir()).transpose()?.into_iter().flatten()
        {
            let inner = inner?;
            let status = inner.metadata()?;
            all.extend((status.dev() == device).then(|| entry(folder.join(inner.file_name()), status)));
        }
    }
    Ok(all)
}

impl Content {
    fn of(path: &Path, entry: &Entry, store: &mut Store) -> io::Result<Content> {
        let mut names = [0_u8; 1024];
        let length = rustix::fs::llistxattr(path, &mut names[..])?;
        require(
            !names[..length].split(|byte| *byte == 0).any(|name| name.starts_with(b"user.")),
            "extended attributes",
        )?;

        Ok(match entry.mode & S_IFMT {
            S_IFDIR => Content::Folder,
            S_IFLNK => Content::Link(fs::read_link(path)?),
            S_IFREG => {
                let (file, mut pieces) = (File::open(path)?, Vec::new());
                for data in data_within(&file, 0..entry.size) {
                    for offset in data.clone().step_by(PIECE_MAX) {
                        let mut bytes = vec![0; PIECE_MAX.min((data.end - offset) as usize)];
                        file.read_exact_at(&mut bytes, offset)?;
                        pieces.push(store.put(offset, &bytes)?);
                    }
                }
                Content::File { size: entry.size, pieces }
            }
            _ => Content::Special,
        })
    }

    /// Creates it empty. The kernel gives out the inodes in order, so this uses up all lower ones.
    fn create_as(&self, inode: u64, path: &Path) -> io::Result<()> {
        loop {
            match self {
                Content::Folder => fs::create_dir(path)?,
                Content::Link(target) => std::os::unix::fs::symlink(target, path)?,
                Content::File { .. } => drop(File::create_new(path)?),
                Content::Special => return Err(unsupported("a named pipe or socket")),
            }

            let status = fs::symlink_metadata(path)?;
            if status.ino() >= inode {
                return require(status.ino() == inode, "the inodes of these files");
            }
            if status.is_dir() { fs::remove_dir(path)? } else { fs::remove_file(path)? }
        }
    }
}

impl Tree {
    pub fn all(machine: &Machine, store: &mut Store) -> io::Result<Vec<Tree>> {
        let roots = [(WORKING_DIRECTORY, machine.devices.data), (PRIVATE_ROOT, machine.devices.private)];
        let tree = |(root, device)| {
            let (entries, mut contents) = (entries(&machine.path(root))?, SortedMap::new());
            for entry in &entries {
                contents.insert(entry.inode, Content::of(&machine.path(root).join(&entry.path), entry, store)?);
            }
            Ok(Tree { root, entries, contents, last: machine.times().last_inode(device) })
        };
        roots.into_iter().map(tree).collect()
    }

    /// Adds all that a new machine lacks.
    pub fn rebuild(&self, machine: &Machine, store: &Store) -> io::Result<()> {
        let root = &machine.path(self.root);
        let given = entries(root)?.iter().map(|entry| entry.inode).max().unwrap_or(0);
        let staged = |inode: u64| root.join(format!("{STAGED}{inode}"));

        let new = self.contents.range(given + 1..);
        for (inode, content) in new.clone() {
            content.create_as(*inode, &staged(*inode))?;
            if let Content::File { size, pieces } = content {
                let file = File::options().write(true).open(staged(*inode))?;
                file.set_len(*size)?;
                store.copy(pieces, |offset, bytes| file.write_all_at(bytes, offset))?;
            }
        }
        if self.contents.last_key_value().is_some_and(|(highest, _)| *highest < self.last) {
            Content::Folder.create_as(self.last, &staged(self.last))?;
            fs::remove_dir(staged(self.last))?;
        }

        // Some kernels list the newest name of a folder first, and others the oldest.
        let names = root.read_dir()?.flatten().map(|entry| entry.path());
        let first_staged = names.into_iter().find(|path| new.clone().any(|(inode, _)| *path == staged(*inode)));
        let lists_oldest_first = first_staged == new.clone().next().map(|(inode, _)| staged(*inode));

        let added = Vec::from_iter(self.entries.iter().filter(|entry| entry.inode > given));
        for folder in added.chunk_by(|one, next| one.path.parent() == next.path.parent()) {
            for index in 0..folder.len() {
                let Entry { path, inode, mode, .. } =
                    folder[if lists_oldest_first { index } else { folder.len() - 1 - index }];
                let place = if mode & S_IFMT == S_IFDIR { fs::rename } else { fs::hard_link };
                place(staged(*inode), root.join(path))?;
            }
        }
        new.filter(|(_, it)| !matches!(it, Content::Folder))
            .try_for_each(|(inode, _)| fs::remove_file(staged(*inode)))?;

        // A folder can forbid access, so the modes come last and from the inside.
        let has_own_mode =
            |entry: &&Entry| (entry.inode > given || entry.path == Path::new("")) && entry.mode & S_IFMT != S_IFLNK;
        for Entry { path, mode, .. } in self.entries.iter().rev().filter(has_own_mode) {
            fs::set_permissions(root.join(path), Permissions::from_mode(mode & 0o7777))?;
        }
        require(entries(root)? == self.entries, "the state of these files")
    }
}

//! Calls on open files and on the standard streams.

use super::abi::{AGAIN, BADF, Buffer, Call, FBIG, INVAL, IO, ISDIR, Memory, NOSPC, NOTCAPABLE, NOTDIR, SPIPE, Stop};
use super::system::System;
use splitbrain_programs::files::{Change, Inode, ROOT, TEMPORARY};
use splitbrain_programs::process::{Output, Wait};
use std::collections::BTreeMap;

/// The descriptor of the root directory. That of /tmp follows.
pub const PREOPENED: u64 = 3;

/// Returns the path of a directory that is open from the start.
pub fn preopened(number: u64) -> Call<&'static str> {
    ["/", "/tmp"].get(number.wrapping_sub(PREOPENED) as usize).copied().ok_or(BADF)
}

const APPEND: u64 = 1;
const NONBLOCK: u64 = 4;
/// `O_DSYNC` and `O_SYNC`.
const SYNC: u64 = 2 | 16;

const MAY_READ: u64 = 1 << 1;
pub const MAY_WRITE: u64 = 1 << 6;

/// The maximum size of a file. Files are kept in memory, several times.
const SIZE_MAX: u64 = 256 << 20;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Target {
    Stdin,
    Stdout,
    Stderr,
    /// The file for the assertions of Antithesis' SDKs.
    Assertions,
    Inode(Inode),
}

/// An open file.
#[derive(Clone)]
pub struct Descriptor {
    pub target: Target,
    /// The path under which it was opened, for the trace.
    pub path: String,
    pub flags: u64,
    pub rights: u64,
    pub position: u64,
    /// The entries of a directory when the program began to list them. It may remove some in the meantime.
    pub listing: Vec<(String, Inode)>,
}

impl Descriptor {
    pub fn new(target: Target, path: String, flags: u64, rights: u64) -> Self {
        Descriptor { target, path, flags, rights, position: 0, listing: Vec::new() }
    }

    /// Returns the descriptors of a new process.
    pub fn initial(input_blocks: bool) -> BTreeMap<u64, Descriptor> {
        let open = |target| {
            let flags = if target == Target::Stdin && !input_blocks { NONBLOCK } else { 0 };
            Descriptor::new(target, ".".to_owned(), flags, u64::MAX)
        };
        (0..)
            .zip(
                [Target::Stdin, Target::Stdout, Target::Stderr, Target::Inode(ROOT), Target::Inode(TEMPORARY)]
                    .map(open),
            )
            .collect()
    }

    pub fn inode(&self) -> Option<Inode> {
        if let Target::Inode(inode) = self.target { Some(inode) } else { None }
    }

    /// Returns its `fdstat`.
    pub fn status(&self) -> [u64; 3] {
        [file_type(self.inode()) | self.flags << 16, self.rights, u64::MAX]
    }

    /// Returns the regular file, if it was opened with this right.
    fn file(&self, right: u64) -> Call<Inode> {
        match self.inode() {
            Some(inode) if inode.is_directory => Err(ISDIR),
            Some(inode) if self.rights & right != 0 => Ok(inode),
            _ => Err(BADF),
        }
    }
}

/// Returns the `filetype` of a directory, a regular file or a character device.
fn file_type(inode: Option<Inode>) -> u64 {
    inode.map_or(2, |inode| if inode.is_directory { 3 } else { 4 })
}

impl System {
    pub fn descriptor(&mut self, number: u64) -> Call<&mut Descriptor> {
        self.descriptors.get_mut(&number).ok_or(BADF)
    }

    pub fn renumber(&mut self, from: u64, to: u64) -> Call {
        self.descriptor(to)?;
        let moved = self.descriptors.remove(&from).ok_or(BADF)?;
        self.descriptors.insert(to, moved);
        Ok(())
    }

    /// Takes rights from a descriptor. It cannot gain any.
    pub fn restrict(&mut self, number: u64, rights: u64) -> Call {
        let open = self.descriptor(number)?;
        if rights & !open.rights != 0 {
            return Err(NOTCAPABLE);
        }
        open.rights = rights;
        Ok(())
    }

    pub fn change(&mut self, path: &str, change: Change) {
        self.tree.apply(&change);
        self.outputs.push(Output::Changed(path.to_owned(), change));
    }

    /// Fails if the disk is full.
    pub fn need_space(&self) -> Call {
        if self.has_space.ok_or(Stop::Wait(Wait::Space))? { Ok(()) } else { Err(NOSPC) }
    }

    fn size(&self, file: Inode) -> u64 {
        self.tree.content(file).size() as u64
    }

    /// Checks that a file can have this size.
    fn allow_size(&mut self, file: Inode, size: u64) -> Call {
        if size > SIZE_MAX {
            return Err(FBIG);
        }
        if size > self.size(file) {
            self.need_space()?;
            self.written += size - self.size(file);
        }
        Ok(())
    }

    pub fn read(&mut self, number: u64, vectors: Buffer, offset: Option<u64>, memory: &mut Memory) -> Call<usize> {
        let open = self.descriptors.get_mut(&number).ok_or(BADF)?;
        if offset.is_some() && open.inode().is_none() {
            return Err(SPIPE);
        }
        let count = if open.target != Target::Stdin {
            let content = self.tree.content(open.file(MAY_READ)?);
            let room = memory.buffers(vectors)?.iter().map(|(_, length)| *length as usize).sum();
            let count = memory.scatter(vectors, &content.read(offset.unwrap_or(open.position) as usize, room))?;
            open.position += if offset.is_none() { count as u64 } else { 0 };
            count
        } else if self.input.is_empty() {
            return Err(if open.flags & NONBLOCK == 0 { Stop::Wait(Wait::Input(None)) } else { AGAIN });
        } else {
            let count = memory.scatter(vectors, &self.input)?;
            self.input.drain(..count).len()
        };
        self.clocks.spins = 0;
        Ok(count)
    }

    pub fn write(&mut self, number: u64, bytes: Vec<u8>, offset: Option<u64>) -> Call<usize> {
        let count = bytes.len();
        self.clocks.spins = 0;
        match self.descriptor(number)?.target {
            Target::Stdout | Target::Stderr if offset.is_some() => return Err(SPIPE),
            Target::Stdout => self.outputs.extend(self.stdout.add(&bytes).into_iter().map(Output::Line)),
            Target::Stderr => self.outputs.extend(self.stderr.add(&bytes).into_iter().map(Output::Log)),
            Target::Assertions => self.outputs.extend(self.assertions.add(&bytes).into_iter().map(Output::Assertion)),
            Target::Stdin | Target::Inode(_) => return self.write_file(number, bytes, offset).map(|()| count),
        }
        self.printed += count as u64;
        Ok(count)
    }

    fn write_file(&mut self, number: u64, bytes: Vec<u8>, offset: Option<u64>) -> Call {
        let open = self.descriptor(number)?.clone();
        let file = open.file(MAY_WRITE)?;
        // With `O_SYNC`, the call is repeated after its sync.
        if self.synced.is_none() && !bytes.is_empty() {
            let start = offset.unwrap_or(if open.flags & APPEND == 0 { open.position } else { self.size(file) });
            let end = start.saturating_add(bytes.len() as u64);
            self.allow_size(file, end)?;
            self.written += bytes.len() as u64;
            self.change(&open.path, Change::Write { file, offset: start as usize, bytes });
            self.descriptor(number)?.position = if offset.is_none() { end } else { open.position };
        }
        if open.flags & SYNC == 0 { Ok(()) } else { self.sync(number) }
    }

    pub fn sync(&mut self, number: u64) -> Call {
        let synced = self.synced.take();
        let open = self.descriptor(number)?;
        match synced {
            None => Err(Stop::Wait(Wait::Sync(open.path.clone(), open.inode().ok_or(INVAL)?))),
            Some(true) => Ok(()),
            Some(false) => Err(IO),
        }
    }

    pub fn seek(&mut self, number: u64, offset: i64, whence: u64) -> Call<u64> {
        let inode = self.descriptor(number)?.inode().ok_or(SPIPE)?;
        let (size, open) = (self.size(inode), self.descriptor(number)?);
        let base = *[0, open.position, size].get(whence as usize).ok_or(INVAL)?;
        open.position = base.checked_add_signed(offset).filter(|position| *position <= i64::MAX as u64).ok_or(INVAL)?;
        Ok(open.position)
    }

    pub fn resize(&mut self, number: u64, new_size: impl Fn(u64) -> u64) -> Call {
        let open = self.descriptor(number)?.clone();
        if open.target == Target::Assertions {
            return Ok(());
        }
        let file = open.file(MAY_WRITE)?;
        let size = new_size(self.size(file));
        self.allow_size(file, size)?;
        self.change(&open.path, Change::Resize { file, size: size as usize });
        Ok(())
    }

    /// Writes the `filestat` of an inode or a standard stream. Programs treat the inode number 0 as unknown.
    pub fn stat(&self, inode: Option<Inode>, at: u64, memory: &mut Memory) -> Call {
        let links = |inode| self.tree.parents(inode).count() as u64 + u64::from(inode == ROOT || inode == TEMPORARY);
        let [number, links, size] = inode.map_or([0, 1, 0], |inode| [inode.number + 1, links(inode), self.size(inode)]);
        memory.put_words(at, &[1, number, file_type(inode), links, size, 0, 0, 0])
    }

    /// Fills a buffer with the `dirent`s from `cookie` on. Returns the number of bytes.
    pub fn read_directory(&mut self, number: u64, cookie: u64, buffer: &mut [u8]) -> Call<usize> {
        let open = self.descriptors.get_mut(&number).ok_or(BADF)?;
        let directory = open.inode().filter(|inode| inode.is_directory).ok_or(NOTDIR)?;
        if cookie == 0 {
            let dots = [(".", directory), ("..", self.tree.parents(directory).next().unwrap_or(ROOT))];
            let entries = dots.into_iter().chain(self.tree.entries(directory));
            open.listing = entries.map(|(name, inode)| (name.to_owned(), inode)).collect();
        }
        let bytes = open.listing.iter().zip(1..).skip(cookie as usize).flat_map(|((name, inode), next)| {
            let head = [next, inode.number + 1, name.len() as u64 | file_type(Some(*inode)) << 32];
            head.into_iter().flat_map(u64::to_le_bytes).chain(name.bytes())
        });
        let bytes: Vec<u8> = bytes.take(buffer.len()).collect();
        buffer[..bytes.len()].copy_from_slice(&bytes);
        Ok(bytes.len())
    }
}

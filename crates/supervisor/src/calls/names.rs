//! Changes of names, attributes and times. The kernel executes them, and the supervisor then looks at the result.

use super::call::{Action, After, Call, DONE, Handled, RUN, unsupported};
use super::disk;
use crate::descriptor::Descriptor;
use crate::machine::{Identity, Machine};
use crate::memory::SECOND;
use crate::output::Channel;
use crate::paths::{Entry, Named, path_of};
use crate::program::Program;
use nix::fcntl::readlink;
use nix::libc::{self, AT_FDCWD, AT_SYMLINK_NOFOLLOW};
use nix::sys::stat::{FileStat, fstat};
use std::os::fd::OwnedFd;
use std::path::PathBuf;

impl Call {
    /// Returns the path in the argument with this index.
    pub(super) fn path(&self, index: usize) -> Named {
        Named::new(self.memory.0, AT_FDCWD, self.memory.path(self.arguments[index]))
    }

    /// Returns the path that follows the descriptor of its directory.
    pub(super) fn path_at(&self, index: usize) -> Named {
        Named::new(self.memory.0, self.arguments[index] as i32, self.memory.path(self.arguments[index + 1]))
    }

    /// Returns the file of the descriptor in the first argument.
    pub(super) fn open_file(&self) -> Named {
        Named::new(self.memory.0, self.arguments[0] as i32, PathBuf::new())
    }

    pub(super) fn changed_names(&self) -> Option<Vec<Named>> {
        Some(match self.number {
            libc::SYS_mkdir | libc::SYS_rmdir | libc::SYS_unlink | libc::SYS_mknod => vec![self.path(0)],
            libc::SYS_mkdirat | libc::SYS_unlinkat | libc::SYS_mknodat => vec![self.path_at(0)],
            libc::SYS_link | libc::SYS_symlink => vec![self.path(1)],
            libc::SYS_symlinkat => vec![self.path_at(1)],
            libc::SYS_linkat => vec![self.path_at(2)],
            libc::SYS_rename => vec![self.path(0), self.path(1)],
            libc::SYS_renameat | libc::SYS_renameat2 => vec![self.path_at(0), self.path_at(2)],
            _ => return None,
        })
    }

    pub(super) fn changed_file(&self) -> Option<nix::Result<OwnedFd>> {
        Some(match self.number {
            libc::SYS_chmod | libc::SYS_truncate | libc::SYS_utime | libc::SYS_utimes => self.path(0).open(true),
            libc::SYS_setxattr | libc::SYS_removexattr => self.path(0).open(true),
            libc::SYS_lsetxattr | libc::SYS_lremovexattr => self.path(0).open(false),
            libc::SYS_fchmod | libc::SYS_fsetxattr | libc::SYS_fremovexattr => self.open_file().open(true),
            libc::SYS_fchmodat | libc::SYS_futimesat => self.path_at(0).open(true),
            libc::SYS_fchmodat2 | libc::SYS_utimensat => {
                self.path_at(0).open(self.arguments[3] as i32 & AT_SYMLINK_NOFOLLOW == 0)
            }
            _ => return None,
        })
    }

    /// Returns the times of the last access and of the last modification that the call sets.
    fn new_times(&self, now: i128) -> nix::Result<[Option<i128>; 2]> {
        let (address, unit) = match self.number {
            libc::SYS_utime | libc::SYS_utimes => (self.arguments[1], 1000),
            libc::SYS_futimesat => (self.arguments[2], 1000),
            libc::SYS_utimensat => (self.arguments[2], 1),
            libc::SYS_truncate => return Ok([None, Some(now)]),
            _ => return Ok([None; 2]),
        };
        let time = |[seconds, fraction]: [u64; 2]| match fraction as i64 {
            libc::UTIME_NOW => Some(now),
            libc::UTIME_OMIT => None,
            _ => Some(i128::from(seconds as i64) * i128::from(SECOND) + i128::from(fraction) * unit),
        };
        Ok(match self.number {
            _ if address == 0 => [Some(now); 2],
            libc::SYS_utime => self.memory.words(address)?.map(|seconds| time([seconds, 0])),
            _ => [self.memory.words(address)?, self.memory.words(address + 16)?].map(time),
        })
    }
}

/// The file of the assertions must keep its names, or later ones would go unheard. It is always empty, so its removal
/// needs no effect.
pub fn change_unless_report(machine: &Machine, call: &Call, names: &[Named]) -> Handled {
    let is_report = |named: &Named| {
        let is_it = |status: FileStat| machine.outputs.contains(&(status.into(), Channel::Report));
        named.ends_with(&["report", "sdk.jsonl"]) && named.open(true).and_then(fstat).is_ok_and(is_it)
    };
    match call.number {
        libc::SYS_unlink | libc::SYS_unlinkat if is_report(&names[0]) => DONE,
        _ if names.len() > 1 && names.iter().any(is_report) => unsupported("renames the file of its assertions"),
        _ => change_names(machine, names),
    }
}

/// The directories must be found first, because a rename can move them.
pub fn change_names(machine: &Machine, names: &[Named]) -> Handled {
    let entries: Vec<Entry> = names.iter().filter_map(Named::entry).collect();
    let is_own = entries.first().is_some_and(|entry| machine.devices.own(entry.directory));
    if is_own { Ok(Action::Run(After::Names(entries))) } else { RUN }
}

pub fn names_changed(program: &mut Program, entries: &[Entry]) {
    let now = program.clock.stamp();
    for entry in entries {
        program.machine.times().modify(entry.directory, now);
        if let Some(Ok(status)) = entry.open().map(fstat) {
            program.machine.times().change(status.into(), now);
        }
    }
    disk::report(program, entries[0].directory, now, |journal| journal.renamed(entries));
}

pub fn attributes_changed(program: &mut Program, call: &Call, file: &OwnedFd) -> nix::Result<()> {
    let (identity, now) = (Identity::from(fstat(file)?), program.clock.stamp());
    let [accessed, modified] = call.new_times(now)?;
    if program.machine.devices.own(identity) {
        let mut all = program.machine.times();
        let times = all.change(identity, now);
        times.accessed = accessed.unwrap_or(times.accessed);
        times.modified = modified.unwrap_or(times.modified);
    }

    let is_extended = (libc::SYS_setxattr..=libc::SYS_fremovexattr).contains(&call.number);
    disk::report(program, identity, modified.unwrap_or(now), |journal| {
        if modified.is_some() {
            journal.touched(identity.inode);
        }
        journal.inspect(file, is_extended).map(drop)
    });
    Ok(())
}

/// Completes an `open` that may have created or truncated a file.
pub fn opened(program: &mut Program, call: &Call, number: u64, flags: i32) -> nix::Result<()> {
    let descriptor = program.descriptor(call, number)?;
    let Descriptor::Private(open) = &*descriptor else { return Ok(()) };
    let is_new = program.machine.times().get(open.identity).is_none();

    // The path in the call may have been a link.
    if is_new && flags & libc::O_CREAT != 0 {
        let named = Named::new(call.memory.0, AT_FDCWD, readlink(&path_of(&open.file))?.into());
        if let Some(entry) = named.entry() {
            names_changed(program, &[entry]);
        }
    } else if flags & libc::O_TMPFILE == libc::O_TMPFILE {
        disk::modified(program, open, |journal| journal.inspect(&open.file, false).map(drop));
    } else if flags & libc::O_TRUNC != 0 {
        disk::modified(program, open, |journal| journal.truncated(&open.file));
    }
    Ok(())
}

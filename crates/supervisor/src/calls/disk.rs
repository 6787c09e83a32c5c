//! Changes of files, and syncs. On a machine with a journal, those in the working directory become outputs.

use super::dispatch::{Action, After, Call, DONE, Handled, RUN, unsupported};
use super::futex::origin;
use super::io::TRANSFER_MAX;
use crate::descriptor::Descriptor;
use crate::journal::{Changes, Journal};
use crate::output::{Output, Status};
use crate::supervisor::Supervisor;
use crate::thread::{Blocker, Reason};
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::libc::{self, FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE};
use nix::sys::stat::{fstat, major, minor};
use nix::sys::uio::pwrite;
use nix::unistd::{Whence, ftruncate, lseek, write};
use splitbrain_kernel::files::Request;
use std::fs::File;
use std::io;
use std::os::fd::{AsRawFd, OwnedFd};

impl Supervisor {
    /// Uses the journal, and passes on the changes that it reports.
    fn report(&mut self, find: impl FnOnce(&mut Journal) -> io::Result<Changes>) {
        match self.machine.journal().as_mut().map(find) {
            None => {}
            Some(Ok(changes)) => self
                .outputs
                .extend(changes.into_iter().map(|(path, change)| Output::Disk(Request::Change { path, change }))),
            Some(Err(error)) => {
                self.end = Some(Status::Unsupported(format!("has files that cannot be followed: {error}")))
            }
        }
    }

    pub(super) fn scan_folder(&mut self) {
        self.report(Journal::scan);
    }

    /// Returns the size of a file if the journal follows it.
    fn followed_size(&self, real: u64) -> Option<u64> {
        self.machine.journal().as_ref().filter(|journal| journal.find(real).is_some()).map(|journal| journal.size(real))
    }

    /// Handles a call that can change a name, a mode or a size through a path.
    pub(super) fn change_folder(&self) -> Handled {
        if self.machine.journal().is_some() { Ok(Action::Run(After::Folder)) } else { RUN }
    }

    /// Returns what must happen instead if a file cannot grow now.
    fn without_space(&self) -> Option<Handled> {
        match self.has_space {
            None => Some(Ok(Action::AskForSpace)),
            Some(false) => Some(Err(Errno::ENOSPC)),
            Some(true) => None,
        }
    }

    /// Handles a call whose first argument may be a file of the working directory.
    pub(super) fn on_file(&mut self, call: &Call) -> Handled {
        let descriptor = self.descriptor(call, call.arguments[0])?;
        let Descriptor::Private(file, real) = &*descriptor else { return RUN };
        let Some(size) = self.followed_size(*real) else { return RUN };
        match call.number {
            libc::SYS_fsync | libc::SYS_fdatasync => self.sync(call, Some(*real), 0),
            libc::SYS_fallocate => self.allocate(call, file, *real, size),
            libc::SYS_ftruncate => self.resize(file, *real, call.arguments[1]),
            _ => self.write_file(call, file, *real),
        }
    }

    pub(super) fn write_file(&mut self, call: &Call, file: &OwnedFd, real: u64) -> Handled {
        let Some(size) = self.followed_size(real) else { return self.has_worked(call, RUN) };
        let bytes = call.gather(0, TRANSFER_MAX)?;
        if call.woken_by.is_some() {
            return self.sync(call, Some(real), bytes.len() as i64);
        }

        // Linux appends even with `pwrite`.
        let flags = OFlag::from_bits_retain(fcntl(file, FcntlArg::F_GETFL)?);
        let has_offset = matches!(call.number, libc::SYS_pwrite64 | libc::SYS_pwritev);
        let offset = match has_offset {
            _ if flags.contains(OFlag::O_APPEND) => size,
            true => call.arguments[3],
            false => lseek(file, 0, Whence::SeekCur)? as u64,
        };
        if let Some(instead) = self.without_space().filter(|_| offset.saturating_add(bytes.len() as u64) > size) {
            return instead;
        }

        let count = if has_offset { pwrite(file, &bytes, offset as i64)? } else { write(file, &bytes)? };
        if count > 0 {
            self.report(|journal| Ok(vec![journal.written(real, offset, bytes[..count].to_vec())]));
        }
        if flags.contains(OFlag::O_DSYNC) && count == bytes.len() {
            return self.sync(call, Some(real), 0);
        }
        self.has_worked(call, Ok(Action::Return(count as i64)))
    }

    fn resize(&mut self, file: &OwnedFd, real: u64, size: u64) -> Handled {
        ftruncate(file, size as i64)?;
        self.report(|journal| Ok(journal.resized(real, size).into_iter().collect()));
        DONE
    }

    /// Reserves no memory, because logs are often preallocated to much more than a run writes.
    fn allocate(&mut self, call: &Call, file: &OwnedFd, real: u64, size: u64) -> Handled {
        let [_, mode, offset, length, ..] = call.arguments;
        let end = offset.checked_add(length).filter(|end| length > 0 && *end as i64 > 0).ok_or(Errno::EINVAL)?;
        match mode as i32 {
            0 | FALLOC_FL_KEEP_SIZE if end <= size => DONE,
            0 => self.without_space().unwrap_or_else(|| self.resize(file, real, end)),
            FALLOC_FL_KEEP_SIZE => self.without_space().unwrap_or(DONE),
            // Programs must expect that a file system lacks these.
            mode if mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE) != 0 => Err(Errno::EOPNOTSUPP),
            mode => unsupported(&format!("makes the system call `fallocate` with the mode {mode:#x}")),
        }
    }

    /// Waits until one file, or all, are on the disk. The call then has this result.
    pub(super) fn sync(&mut self, call: &Call, real: Option<u64>, result: i64) -> Handled {
        match call.woken_by {
            _ if self.machine.journal().is_none() => return DONE,
            Some(Reason::Failure) => return Err(Errno::EIO),
            Some(_) => return Ok(Action::Return(result)),
            None => {}
        }

        self.report(|journal| journal.mapped_changes(real));
        let file = real.and_then(|real| self.machine.journal().as_ref()?.find(real));
        self.syncs += 1;
        self.outputs.push(Output::Disk(Request::Sync { id: self.syncs, file }));
        Ok(Action::Park(Blocker::Disk(self.syncs), None))
    }

    /// Handles an `mmap` through which the program can write to a file.
    pub(super) fn map_file(&mut self, call: &Call) -> Handled {
        let descriptor = self.descriptor(call, call.arguments[4])?;
        if let Descriptor::Private(file, real) = &*descriptor
            && self.followed_size(*real).is_some()
        {
            // A duplicate would share its position with the program, and keep its locks.
            self.report(|journal| {
                journal.map(*real, File::open(format!("/proc/self/fd/{}", file.as_raw_fd()))?).map(|()| Vec::new())
            });
        }
        RUN
    }

    pub(super) fn sync_mapping(&mut self, call: &Call) -> Handled {
        let own = self.machine.devices.private;
        let is_private = |device: &str| device == format!("{:02x}:{:02x}", major(own), minor(own));
        let mapping = origin(call.process, call.arguments[0]).filter(|(device, ..)| is_private(device));
        match mapping.and_then(|(_, inode, _)| inode.parse().ok()).filter(|real| self.followed_size(*real).is_some()) {
            Some(real) if call.arguments[2] as i32 & libc::MS_SYNC != 0 => self.sync(call, Some(real), 0),
            Some(_) | None => RUN,
        }
    }

    /// Completes an `open` that may have created or truncated a file.
    pub(super) fn opened(&mut self, call: &Call, number: u64) -> nix::Result<()> {
        if self.machine.journal().is_none() {
            return Ok(());
        }
        if let Descriptor::Private(file, real) = &*self.descriptor(call, number)? {
            let size = fstat(file)?.st_size as u64;
            if self.followed_size(*real) != Some(size) {
                self.scan_folder();
            }
        }
        Ok(())
    }
}

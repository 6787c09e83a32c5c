//! The content of files, and syncs. On a machine with a journal, those in the working directory become outputs.

use super::call::{Action, Call, DONE, Handled, RUN};
use super::io::TRANSFER_MAX;
use crate::descriptor::{Descriptor, OpenFile};
use crate::instructions;
use crate::journal::{Journal, Known, data_within};
use crate::machine::Identity;
use crate::mappings::Mapping;
use crate::output::{Output, Status};
use crate::paths::path_of;
use crate::supervisor::Supervisor;
use crate::thread::{Blocker, Reason};
use nix::errno::Errno;
use nix::fcntl::{FallocateFlags, FcntlArg, fallocate, fcntl};
use nix::libc::{self, FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE};
use nix::sys::stat::fstat;
use nix::sys::uio::pwrite;
use nix::unistd::{Whence, ftruncate, lseek, write};
use splitbrain_kernel::files::{Extent, PAGE, Request, Synced};
use std::fs::File;
use std::io;
use std::ops::Range;

const PUNCH_HOLE: i32 = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;

impl Supervisor {
    /// Tells the journal about a file if it follows that one, and passes on the changes.
    pub(super) fn report(&mut self, file: Identity, time: i128, tell: impl FnOnce(&mut Journal) -> io::Result<()>) {
        let mut journal = self.machine.journal();
        let Some(journal) = journal.as_mut().filter(|_| file.device == self.machine.devices.data) else { return };
        if let Err(error) = tell(journal) {
            self.end = Some(Status::Unsupported(format!("has files that cannot be followed: {error}")));
        }
        let changes = journal.take_changes().into_iter();
        self.outputs.extend(changes.map(|(path, change)| Output::Disk(Request::Change { path, change, time })));
    }

    /// Does the same for a file whose content has changed now.
    pub(super) fn modified(&mut self, open: &OpenFile, tell: impl FnOnce(&mut Journal) -> io::Result<()>) {
        self.machine.times().modify(open.identity, self.clock.stamp());
        self.report(open.identity, self.clock.stamp(), tell);
    }

    /// Looks at a file if the journal follows it.
    pub(super) fn followed<T>(&self, file: Identity, look: impl FnOnce(&mut Known) -> T) -> Option<T> {
        self.machine.journal().as_mut().filter(|_| file.device == self.machine.devices.data)?.find(file.inode).map(look)
    }

    /// Returns what must happen instead if a file cannot grow to this size now.
    fn without_space(&self, file: Identity, size: u64) -> Option<Handled> {
        match self.has_space {
            _ if self.followed(file, |known| size <= known.size.max(known.reserved))? => None,
            None => Some(Ok(Action::AskForSpace)),
            Some(false) => Some(Err(Errno::ENOSPC)),
            Some(true) => None,
        }
    }

    /// Handles a call whose first argument may be a file of the machine.
    pub(super) fn on_file(&mut self, call: &Call) -> Handled {
        let descriptor = self.descriptor(call, call.arguments[0])?;
        let Descriptor::Private(open) = &*descriptor else { return RUN };
        match call.number {
            libc::SYS_fsync => self.sync_file(call, open, Extent::Whole, 0),
            libc::SYS_fdatasync => self.sync_file(call, open, Extent::Data, 0),
            libc::SYS_fallocate => self.allocate(call, open),
            libc::SYS_ftruncate => self.resize(open, call.arguments[1]),
            _ => self.write_file(call, open),
        }
    }

    pub(super) fn write_file(&mut self, call: &Call, open: &OpenFile) -> Handled {
        let Some(size) = self.followed(open.identity, |known| known.size) else {
            self.modified(open, |_| Ok(()));
            return self.has_worked(call, RUN);
        };
        if call.woken_by.is_some() {
            let count = *self.moved(call);
            return self.sync_file(call, open, Extent::Data, count as i64);
        }

        // Linux appends even with `pwrite`.
        let flags = fcntl(&open.file, FcntlArg::F_GETFL)?;
        let appends = flags & libc::O_APPEND != 0 || call.has_vector_flag(libc::RWF_APPEND);
        let offset = call.offset().map(|offset| if appends { size } else { offset });
        if appends && offset.is_none() {
            lseek(&open.file, 0, Whence::SeekEnd)?;
        }

        let is_synchronous = flags & libc::O_DSYNC != 0 || call.has_vector_flag(libc::RWF_DSYNC | libc::RWF_SYNC);
        match self.store(open, offset, call.gather(0, TRANSFER_MAX)?)? {
            Action::Return(count @ 1..) if is_synchronous => {
                let end =
                    offset.map_or_else(|| lseek(&open.file, 0, Whence::SeekCur), |start| Ok(start as i64 + count))?;
                *self.moved(call) = count as usize;
                self.sync_file(call, open, Extent::Range((end - count) as usize..end as usize), count)
            }
            action => self.has_worked(call, Ok(action)),
        }
    }

    /// Writes at an offset, or else at the position of the file.
    pub(super) fn store(&mut self, open: &OpenFile, offset: Option<u64>, mut bytes: Vec<u8>) -> Handled {
        let start = offset.map_or_else(|| lseek(&open.file, 0, Whence::SeekCur).map(|position| position as u64), Ok)?;
        if let Some(instead) = self.without_space(open.identity, start.saturating_add(bytes.len() as u64)) {
            return instead;
        }

        let count =
            if offset.is_some() { pwrite(&open.file, &bytes, start as i64) } else { write(&open.file, &bytes) }?;
        bytes.truncate(count);
        self.modified(open, |journal| {
            journal.written(open.identity.inode, start, bytes);
            Ok(())
        });
        Ok(Action::Return(count as i64))
    }

    fn resize(&mut self, open: &OpenFile, size: u64) -> Handled {
        ftruncate(&open.file, size as i64)?;
        self.modified(open, |journal| journal.inspect(&open.file, false).map(drop));
        DONE
    }

    /// Reserves no memory, because logs are often preallocated to much more than a run writes.
    fn allocate(&mut self, call: &Call, open: &OpenFile) -> Handled {
        let [_, mode, offset, length, ..] = call.arguments.map(|argument| argument as i64);
        let end = offset.checked_add(length).filter(|_| offset >= 0 && length > 0).ok_or(Errno::EINVAL)? as u64;
        if fcntl(&open.file, FcntlArg::F_GETFL)? & libc::O_ACCMODE == libc::O_RDONLY {
            return Err(Errno::EBADF);
        }

        let mode = mode as i32;
        if mode == PUNCH_HOLE {
            return self.punch_hole(open, offset as u64..end);
        }
        // Programs must expect that a file system lacks the modes that shift data.
        if mode & !(FALLOC_FL_KEEP_SIZE | FALLOC_FL_ZERO_RANGE) != 0 {
            return Err(Errno::EOPNOTSUPP);
        }
        if let Some(instead) = self.without_space(open.identity, end) {
            return instead;
        }

        self.followed(open.identity, |known| known.reserved = known.reserved.max(end));
        if mode & FALLOC_FL_ZERO_RANGE != 0 {
            self.punch_hole(open, offset as u64..end)?;
        }
        if mode & FALLOC_FL_KEEP_SIZE == 0 && end > fstat(&open.file)?.st_size as u64 {
            self.resize(open, end)
        } else {
            DONE
        }
    }

    /// For the model, this overwrites the data with zeros.
    fn punch_hole(&mut self, open: &OpenFile, range: Range<u64>) -> Handled {
        self.modified(open, |journal| {
            for data in data_within(&File::open(path_of(&open.file))?, range.clone()) {
                journal.written(open.identity.inode, data.start, vec![0; (data.end - data.start) as usize]);
            }
            Ok(())
        });
        let (start, end) = (range.start as i64, range.end as i64);
        fallocate(&open.file, FallocateFlags::from_bits_retain(PUNCH_HOLE), start, end - start).and(DONE)
    }

    /// Linux reports a failed write-back once to each open file description.
    fn sync_file(&mut self, call: &Call, open: &OpenFile, extent: Extent, result: i64) -> Handled {
        let synced = self.sync(call, Some((open.identity, extent)), result);
        if call.woken_by.is_some() && open.has_error.take() { Err(Errno::EIO) } else { synced }
    }

    /// Waits until one file, or all, are on the disk. The call then has this result.
    pub(super) fn sync(&mut self, call: &Call, file: Option<(Identity, Extent)>, result: i64) -> Handled {
        match call.woken_by {
            Some(Reason::Failure) => return Err(Errno::EIO),
            Some(_) => return Ok(Action::Return(result)),
            None => {}
        }

        let (real, extent) = file.unzip();
        let inode = real.and_then(|real| self.followed(real, |known| known.inode));
        if self.machine.journal().is_none() || real.is_some() != inode.is_some() {
            return Ok(Action::Return(result));
        }

        let (folder, mut path) = (Identity { device: self.machine.devices.data, inode: 0 }, String::new());
        self.report(folder, self.clock.stamp(), |journal| {
            path.extend(real.map(|real| journal.path(real.inode)));
            journal.find_dirty_pages(real.map(|real| real.inode))
        });

        self.syncs += 1;
        let file = inode.zip(extent).map(|(inode, extent)| Synced { inode, path, extent });
        self.outputs.push(Output::Disk(Request::Sync { id: self.syncs, file }));
        Ok(Action::Park(Blocker::Disk { id: self.syncs, file: real }, None))
    }

    /// Lets the thread continue that waits for a sync.
    pub fn end_sync(&mut self, number: u64, succeeds: bool) {
        let mut failed = None;
        for thread in &mut self.threads {
            if let Some(&Blocker::Disk { id, file }) = thread.parked.as_ref().map(|parked| &parked.blocker)
                && id == number
            {
                failed = file.filter(|_| !succeeds);
                thread.wake(if succeeds { Reason::Event } else { Reason::Failure });
            }
        }

        let Some(failed) = failed else { return };
        for descriptor in self.processes.iter().flat_map(|process| process.descriptors.all()) {
            if let Descriptor::Private(open) = &**descriptor
                && open.identity == failed
            {
                open.has_error.set(true);
            }
        }
    }

    /// Handles an `mmap` through which the program can write to a file.
    pub(super) fn map_file(&mut self, call: &Call) -> Handled {
        if let Descriptor::Private(open) = &*self.descriptor(call, call.arguments[4])? {
            self.report(open.identity, self.clock.stamp(), |journal| journal.map(open.identity.inode, &open.file));
        }
        RUN
    }

    pub(super) fn code_mapped(&mut self, call: &Call, start: u64) -> nix::Result<()> {
        self.process(call.process).places = None;

        let [_, length, _, _, number, offset] = call.arguments;
        let file = self.descriptors(call.process).duplicate(number as i32)?.into();
        instructions::trap_in_mapping(call.memory.0, &file, offset, start..start + length).map_err(|_| Errno::EIO)
    }

    pub(super) fn sync_mapping(&mut self, call: &Call) -> Handled {
        let [address, length, flags, ..] = call.arguments;
        let waits =
            flags as i32 & (libc::MS_SYNC | libc::MS_ASYNC) == libc::MS_SYNC && address.is_multiple_of(PAGE as u64);
        let Some(mapping) = Mapping::at(call.memory.0, address).filter(|mapping| waits && mapping.is_shared) else {
            return RUN;
        };

        let start = mapping.offset_of(address) as usize;
        let extent = if length <= mapping.addresses.end - address {
            Extent::Range(start..start + length as usize)
        } else {
            Extent::Data
        };
        self.sync(call, Some((mapping.file, extent)), 0)
    }
}

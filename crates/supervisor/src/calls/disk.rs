//! The content of files, and syncs. On a machine with a journal, those in the working directory become outputs.

use super::acts::name_in_folder;
use super::call::{Action, After, Call, DONE, Handled, RUN};
use super::direct;
use super::io::{TRANSFER_MAX, collect};
use crate::descriptor::{Descriptor, Descriptors, OpenFile};
use crate::instructions;
use crate::journal::{Journal, Known, data_within};
use crate::machine::{Identity, Machine};
use crate::mappings::Mapping;
use crate::output::{Channel, Output};
use crate::paths::path_of;
use crate::program::Program;
use crate::tasks::Tasks;
use crate::thread::{Blocker, Reason};
use nix::errno::Errno;
use nix::fcntl::{FallocateFlags, FcntlArg, fallocate, fcntl};
use nix::libc::{self, FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE};
use nix::sys::stat::fstat;
use nix::sys::uio::pwrite;
use nix::unistd::{Whence, ftruncate, lseek, write};
use splitbrain_kernel::files::{Extent, PAGE, Request, Route, Synced};
use std::fs::File;
use std::io;
use std::ops::Range;
use std::os::fd::RawFd;
use std::rc::{Rc, Weak};

const PUNCH_HOLE: i32 = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE;

/// What a program knows of its files. Their content and their journal outlive it, and belong to the machine.
#[derive(Default)]
pub struct Files {
    /// The number of syncs so far.
    pub syncs: u64,
    /// Whether the disk has room in this step, once the caller has said so.
    pub has_space: Option<bool>,
    /// Whether a call waits for that answer.
    pub needs_space: bool,
    /// Whether any descriptor has had `O_DIRECT`.
    pub has_direct_io: bool,
    /// The last file of the host that the program has tried to open for writing.
    pub read_only_path: Option<String>,
    /// The paths in the data folder of the files that faults have damaged.
    pub damaged: Vec<String>,
    /// The pipes, sockets and files of `/proc` that the program has seen.
    seen: Vec<Identity>,
    /// The open files that have been changed since a truncation. Closing one begins a write-back.
    rewritten: Vec<(Identity, Weak<()>)>,
}

/// The same in a snapshot, which is taken between two steps and before any fault.
pub struct SavedFiles {
    syncs: u64,
    has_direct_io: bool,
    read_only_path: Option<String>,
    seen: Vec<Identity>,
    /// A descriptor of each.
    rewritten: Vec<RawFd>,
}

impl SavedFiles {
    /// `moved` gives the identity that a file has on the new machine.
    pub fn restore(&self, descriptors: &Descriptors, moved: impl Fn(Identity) -> Identity) -> Files {
        let rewritten = |number: &RawFd| match descriptors.known(*number).as_deref() {
            Some(Descriptor::Private(open)) => (open.identity, Rc::downgrade(&open.life)),
            _ => unreachable!("the same descriptors are known"),
        };
        Files {
            syncs: self.syncs,
            has_direct_io: self.has_direct_io,
            read_only_path: self.read_only_path.clone(),
            seen: self.seen.iter().copied().map(moved).collect(),
            rewritten: self.rewritten.iter().map(rewritten).collect(),
            ..Files::default()
        }
    }
}

impl Files {
    /// Returns `None` if a rewritten file is open without any of these descriptors.
    pub fn save(&self, descriptors: &Descriptors) -> Option<SavedFiles> {
        let Files { syncs, has_space: _, needs_space: _, has_direct_io, read_only_path, damaged: _, seen, rewritten } =
            self;
        let number_of = |(_, life): &(Identity, Weak<()>)| {
            let is_it =
                |it: &Descriptor| matches!(it, Descriptor::Private(open) if Rc::as_ptr(&open.life) == life.as_ptr());
            descriptors.numbered().find(|(_, descriptor)| is_it(descriptor)).map(|(number, _)| number)
        };
        let rewritten = rewritten.iter().map(number_of).collect::<Option<_>>()?;
        Some(SavedFiles {
            syncs: *syncs,
            has_direct_io: *has_direct_io,
            read_only_path: read_only_path.clone(),
            seen: seen.clone(),
            rewritten,
        })
    }

    /// Returns the number that replaces the real inode of such a file, which differs between runs.
    pub fn shown_inode(&mut self, file: Identity) -> u64 {
        if let Some(index) = self.seen.iter().position(|other| *other == file) {
            return index as u64 + 1;
        }
        self.seen.push(file);
        self.seen.len() as u64
    }
}

/// Tells the journal about a file if it follows that one, and passes on the changes.
pub fn report(program: &mut Program, file: Identity, time: i128, tell: impl FnOnce(&mut Journal) -> io::Result<()>) {
    let mut journal = program.machine.journal();
    let Some(journal) = journal.as_mut().filter(|_| file.device == program.machine.devices.data) else { return };
    if let Err(error) = tell(journal) {
        program.outbox.give_up(format!("has files that cannot be followed: {error}"));
    }
    let changes = journal.take_changes().into_iter();
    program.outbox.outputs.extend(changes.map(|(path, change)| Output::Disk(Request::Change { path, change, time })));
}

/// Tells the journal about a file whose content has changed now, and passes on the changes.
pub fn modified(program: &mut Program, open: &OpenFile, tell: impl FnOnce(&mut Journal) -> io::Result<()>) {
    program.machine.times().modify(open.identity, program.clock.stamp());
    report(program, open.identity, program.clock.stamp(), tell);

    let is_truncated = followed(&program.machine, open.identity, |known| known.is_truncated) == Some(true);
    if is_truncated && program.files.rewritten.iter().all(|(file, _)| *file != open.identity) {
        program.files.rewritten.push((open.identity, Rc::downgrade(&open.life)));
    }
}

/// Reports the truncated files that have been closed.
pub fn report_closed(program: &mut Program) {
    let closed: Vec<_> = program.files.rewritten.extract_if(.., |(_, life)| life.strong_count() == 0).collect();
    for (file, _) in closed {
        report(program, file, program.clock.stamp(), |journal| {
            journal.released(file.inode);
            Ok(())
        });
    }
}

/// Looks at a file if the journal follows it.
pub fn followed<T>(machine: &Machine, file: Identity, look: impl FnOnce(&mut Known) -> T) -> Option<T> {
    machine.journal().as_mut().filter(|_| file.device == machine.devices.data)?.find(file.inode).map(look)
}

/// Returns what must happen instead if a file cannot grow to this size now.
fn without_space(program: &Program, file: Identity, size: u64) -> Option<Handled> {
    match program.files.has_space {
        _ if followed(&program.machine, file, |known| size <= known.size.max(known.reserved))? => None,
        None => Some(Ok(Action::AskForSpace)),
        Some(false) => Some(Err(Errno::ENOSPC)),
        Some(true) => None,
    }
}

/// Returns whether a call shows its caller a fault of the disk.
pub fn meets_error(program: &Program, call: &Call, action: &Action) -> bool {
    let is_damaged =
        |named| name_in_folder(&program.machine, &named).is_some_and(|path| program.files.damaged.contains(&path));
    match (call.number, action) {
        // This is the end of a terminal.
        (libc::SYS_read, _) => false,
        (_, Action::Return(result)) if [Errno::ENOSPC, Errno::EIO].contains(&Errno::from_raw(-result as i32)) => true,
        (_, Action::Run(After::FileSystem { is_data: true })) => program.files.has_space == Some(false),
        _ if program.files.damaged.is_empty() => false,
        (libc::SYS_open | libc::SYS_creat, _) => is_damaged(call.path(0)),
        (libc::SYS_openat | libc::SYS_openat2, _) => is_damaged(call.path_at(0)),
        _ => false,
    }
}

/// Handles a call whose first argument may be a file of the machine.
pub fn on_file(program: &mut Program, call: &Call) -> Handled {
    let descriptor = program.descriptor(call, call.arguments[0])?;
    // .NET appends to a file by writing at its end.
    if let Descriptor::Output(Channel::Report) = *descriptor
        && matches!(call.number, libc::SYS_pwrite64 | libc::SYS_pwritev | libc::SYS_pwritev2)
    {
        return collect(program, call, Channel::Report, call.gather(0, TRANSFER_MAX)?);
    }
    let Descriptor::Private(open) = &*descriptor else { return RUN };
    match call.number {
        libc::SYS_fsync => sync_file(program, call, open, Extent::Whole, 0),
        libc::SYS_fdatasync => sync_file(program, call, open, Extent::Data, 0),
        libc::SYS_fallocate => allocate(program, call, open),
        libc::SYS_ftruncate => resize(program, open, call.arguments[1]),
        _ => write_file(program, call, open),
    }
}

pub fn write_file(program: &mut Program, call: &Call, open: &OpenFile) -> Handled {
    if call.woken_by.is_none() {
        direct::check_write(program, call, open)?;
    }
    let Some(size) = followed(&program.machine, open.identity, |known| known.size) else {
        modified(program, open, |_| Ok(()));
        return program.tasks.has_worked(call, RUN);
    };
    if call.woken_by.is_some() {
        let count = *program.tasks.moved(call);
        return sync_file(program, call, open, Extent::Data, count as i64);
    }

    // Linux appends even with `pwrite`.
    let flags = fcntl(&open.file, FcntlArg::F_GETFL)?;
    let appends = flags & libc::O_APPEND != 0 || call.has_vector_flag(libc::RWF_APPEND);
    let offset = call.offset().map(|offset| if appends { size } else { offset });
    if appends && offset.is_none() {
        lseek(&open.file, 0, Whence::SeekEnd)?;
    }

    let start = offset.map_or_else(|| lseek(&open.file, 0, Whence::SeekCur).map(|position| position as u64), Ok)?;
    let count = match store(program, open, offset, call.gather(0, TRANSFER_MAX)?)? {
        Action::Return(count @ 1..) => count,
        action => return program.tasks.has_worked(call, Ok(action)),
    };
    if flags & libc::O_DIRECT != 0 {
        bypassed(program, open, start..start + count as u64, Route::Direct);
    }

    let bytes = start as usize..start as usize + count as usize;
    let extent = if flags & libc::O_SYNC == libc::O_SYNC || call.has_vector_flag(libc::RWF_SYNC) {
        Extent::RangeAndInode(bytes)
    } else if flags & libc::O_DSYNC != 0 || call.has_vector_flag(libc::RWF_DSYNC) {
        Extent::Range(bytes)
    } else {
        return program.tasks.has_worked(call, Ok(Action::Return(count)));
    };
    *program.tasks.moved(call) = count as usize;
    sync_file(program, call, open, extent, count)
}

pub fn bypassed(program: &mut Program, open: &OpenFile, bytes: Range<u64>, route: Route) {
    report(program, open.identity, program.clock.stamp(), |journal| {
        journal.bypassed(open.identity.inode, bytes, route);
        Ok(())
    });
}

/// Writes at an offset, or else at the position of the file.
pub fn store(program: &mut Program, open: &OpenFile, offset: Option<u64>, mut bytes: Vec<u8>) -> Handled {
    let start = offset.map_or_else(|| lseek(&open.file, 0, Whence::SeekCur).map(|position| position as u64), Ok)?;
    if let Some(instead) = without_space(program, open.identity, start.saturating_add(bytes.len() as u64)) {
        return instead;
    }

    let count = if offset.is_some() { pwrite(&open.file, &bytes, start as i64) } else { write(&open.file, &bytes) }?;
    bytes.truncate(count);
    modified(program, open, |journal| {
        journal.written(open.identity.inode, start, bytes);
        Ok(())
    });
    Ok(Action::Return(count as i64))
}

fn resize(program: &mut Program, open: &OpenFile, size: u64) -> Handled {
    ftruncate(&open.file, size as i64)?;
    modified(program, open, |journal| journal.truncated(&open.file));
    DONE
}

/// Reserves no memory, because logs are often preallocated to much more than a run writes.
fn allocate(program: &mut Program, call: &Call, open: &OpenFile) -> Handled {
    let [_, mode, offset, length, ..] = call.arguments.map(|argument| argument as i64);
    let end = offset.checked_add(length).filter(|_| offset >= 0 && length > 0).ok_or(Errno::EINVAL)? as u64;
    if fcntl(&open.file, FcntlArg::F_GETFL)? & libc::O_ACCMODE == libc::O_RDONLY {
        return Err(Errno::EBADF);
    }

    let mode = mode as i32;
    if mode == PUNCH_HOLE {
        return punch_hole(program, open, offset as u64..end);
    }
    // Programs must expect that a file system lacks the modes that shift data.
    if mode & !(FALLOC_FL_KEEP_SIZE | FALLOC_FL_ZERO_RANGE) != 0 {
        return Err(Errno::EOPNOTSUPP);
    }
    if let Some(instead) = without_space(program, open.identity, end) {
        return instead;
    }

    report(program, open.identity, program.clock.stamp(), |journal| {
        journal.reserved(open.identity.inode, end);
        Ok(())
    });
    if mode & FALLOC_FL_ZERO_RANGE != 0 {
        punch_hole(program, open, offset as u64..end)?;
    }
    if mode & FALLOC_FL_KEEP_SIZE == 0 && end > fstat(&open.file)?.st_size as u64 {
        resize(program, open, end)
    } else {
        DONE
    }
}

/// For the model, this overwrites the data with zeros.
fn punch_hole(program: &mut Program, open: &OpenFile, range: Range<u64>) -> Handled {
    modified(program, open, |journal| {
        for data in data_within(&File::open(path_of(&open.file))?, range.clone()) {
            journal.written(open.identity.inode, data.start, vec![0; (data.end - data.start) as usize]);
            journal.bypassed(open.identity.inode, data, Route::Hole);
        }
        Ok(())
    });
    let (start, end) = (range.start as i64, range.end as i64);
    fallocate(&open.file, FallocateFlags::from_bits_retain(PUNCH_HOLE), start, end - start).and(DONE)
}

/// Linux reports a failed write-back once to each open file description.
fn sync_file(program: &mut Program, call: &Call, open: &OpenFile, extent: Extent, result: i64) -> Handled {
    let synced = sync(program, call, Some((open.identity, extent)), result);
    if call.woken_by.is_some() && open.has_error.take() { Err(Errno::EIO) } else { synced }
}

/// Waits until one file, or all, are on the disk. The call then has this result.
pub fn sync(program: &mut Program, call: &Call, file: Option<(Identity, Extent)>, result: i64) -> Handled {
    match call.woken_by {
        Some(Reason::Failure) => return Err(Errno::EIO),
        Some(_) => return Ok(Action::Return(result)),
        None => {}
    }

    let (real, extent) = file.unzip();
    let inode = real.and_then(|real| followed(&program.machine, real, |known| known.inode));
    if program.machine.journal().is_none() || real.is_some() != inode.is_some() {
        return Ok(Action::Return(result));
    }

    let (folder, mut path) = (Identity { device: program.machine.devices.data, inode: 0 }, String::new());
    report(program, folder, program.clock.stamp(), |journal| {
        path.extend(real.map(|real| journal.path(real.inode)));
        journal.find_dirty_pages(real.map(|real| real.inode))
    });

    program.files.syncs += 1;
    let file = inode.zip(extent).map(|(inode, extent)| Synced { inode, path, extent });
    let time = program.clock.stamp();
    program.outbox.outputs.push(Output::Disk(Request::Sync { id: program.files.syncs, file, time }));
    Ok(Action::Park(Blocker::Disk { id: program.files.syncs, file: real }, None))
}

/// Handles an `mmap` through which the program can write to a file.
pub fn map_file(program: &mut Program, call: &Call) -> Handled {
    if let Descriptor::Private(open) = &*program.descriptor(call, call.arguments[4])? {
        report(program, open.identity, program.clock.stamp(), |journal| journal.map(open.identity.inode, &open.file));
    }
    RUN
}

pub fn code_mapped(tasks: &mut Tasks, call: &Call, start: u64) -> nix::Result<()> {
    tasks.process(call.process).places = None;

    let [_, length, _, _, number, offset] = call.arguments;
    let file = tasks.descriptors(call.process).duplicate(number as i32)?.into();
    instructions::trap_in_mapping(call.memory.0, &file, offset, start..start + length).map_err(|_| Errno::EIO)
}

pub fn sync_mapping(program: &mut Program, call: &Call) -> Handled {
    let [address, length, flags, ..] = call.arguments;
    let waits = flags as i32 & (libc::MS_SYNC | libc::MS_ASYNC) == libc::MS_SYNC && address.is_multiple_of(PAGE as u64);
    let Some(mapping) = Mapping::at(call.memory.0, address).filter(|mapping| waits && mapping.is_shared) else {
        return RUN;
    };

    let start = mapping.offset_of(address) as usize;
    let extent = if length <= mapping.addresses.end - address {
        Extent::Range(start..start + length as usize)
    } else {
        Extent::Data
    };
    sync(program, call, Some((mapping.file, extent)), 0)
}

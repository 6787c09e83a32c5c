//! `sendfile`, `splice` and `copy_file_range`. The supervisor looks at the input, writes what fits, and takes that.

use super::call::{Action, Call, Handled};
use super::streams::write_now;
use super::{disk, io, sockets, transfer};
use crate::descriptor::Descriptor;
use crate::program::Program;
use crate::socket::errno;
use crate::tasks::Tasks;
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, SpliceFFlags, fcntl, tee};
use nix::libc::{self, S_IFIFO, S_IFMT, S_IFREG, S_IFSOCK};
use nix::poll::PollFlags;
use nix::sys::socket::{MsgFlags, recv};
use nix::sys::stat::fstat;
use nix::sys::uio::pread;
use nix::unistd::{Whence, lseek, pipe2, read};
use splitbrain_kernel::files::{PAGE, Route};
use std::os::fd::{AsRawFd, OwnedFd};
use std::rc::Rc;

/// The bytes of one attempt.
const PIECE: usize = 1 << 18;
/// The most that Linux transfers in one call.
const COUNT_MAX: u64 = 0x7fff_f000;

/// The input or the output of a call.
struct End {
    descriptor: Rc<Descriptor>,
    file: OwnedFd,
    /// `S_IFREG` or another type.
    kind: u32,
    /// The address of its offset, or 0 for the position of the descriptor.
    offset_at: u64,
}

impl End {
    /// Returns where in its file the call goes on.
    fn position(&self, call: &Call) -> nix::Result<u64> {
        self.offset(call)?.map_or_else(|| lseek(&self.file, 0, Whence::SeekCur).map(|position| position as u64), Ok)
    }

    fn offset(&self, call: &Call) -> nix::Result<Option<u64>> {
        match call.word(self.offset_at)? {
            Some(_) if self.kind != S_IFREG => Err(Errno::ESPIPE),
            Some(offset) if (offset as i64) < 0 => Err(Errno::EINVAL),
            offset => Ok(offset),
        }
    }
}

pub fn splice(program: &mut Program, call: &Call) -> Handled {
    let [from, from_offset, to, to_offset, count, flags] = match call.arguments {
        [to, from, offset, count, ..] if call.number == libc::SYS_sendfile => [from, offset, to, 0, count, 0],
        arguments => arguments,
    };
    let (input, output) = (end_of(program, call, from, from_offset)?, end_of(program, call, to, to_offset)?);
    check(call, &input, &output)?;

    let wait = |program: &mut Program, end: &End, event| match end.kind {
        S_IFIFO if flags as u32 & libc::SPLICE_F_NONBLOCK != 0 => Err(Errno::EAGAIN),
        _ => sockets::await_socket(program, call, &end.descriptor, event, None),
    };

    let starts = (call.number == libc::SYS_copy_file_range).then(|| [&input, &output].map(|end| end.position(call)));

    // Only a file is read until the count is reached.
    program.hints.has_moved_data = true;
    while let missing @ 1.. = count.min(COUNT_MAX) as usize - *program.tasks.moved(call) {
        let bytes = match peek(call, &input, missing.min(PIECE)) {
            Ok(bytes) if bytes.is_empty() => break,
            Err(Errno::EAGAIN) => {
                program.stdin.is_awaited |= matches!(*input.descriptor, Descriptor::Input(_));
                return wait(program, &input, PollFlags::POLLIN);
            }
            bytes => bytes?,
        };
        match put(program, call, &output, bytes) {
            Ok(Action::Return(written)) => consume(&mut program.tasks, call, &input, &output, written as usize)?,
            Err(Errno::EAGAIN) => {
                return transfer::await_rest(program, call, |program| wait(program, &output, PollFlags::POLLOUT));
            }
            other => return transfer::await_rest(program, call, |_| other),
        }
        if input.kind != S_IFREG || output.kind == S_IFIFO {
            break;
        }
    }
    let moved = *program.tasks.moved(call);
    if let Some([Ok(from), Ok(to)]) = starts {
        share_blocks(program, (&input, from), (&output, to), moved as u64);
    }
    program.tasks.has_worked(call, Ok(Action::Return(moved as i64)))
}

/// `generic_remap_file_range_prep`: a copy shares whole blocks, and a last one that ends both files.
fn share_blocks(program: &mut Program, (input, from): (&End, u64), (output, to): (&End, u64), count: u64) {
    let (Descriptor::Private(source), Descriptor::Private(copy)) = (&*input.descriptor, &*output.descriptor) else {
        return;
    };
    let sizes = [source, copy].map(|open| disk::followed(&program.machine, open.identity, |known| known.size));

    let block = PAGE as u64;
    if sizes[0].is_some() && from.is_multiple_of(block) && to.is_multiple_of(block) {
        let shared = if sizes == [Some(from + count), Some(to + count)] { count } else { count / block * block };
        // The original must be on the disk for that.
        disk::bypassed(program, source, from..from + shared, Route::Shared);
        disk::bypassed(program, copy, to..to + shared, Route::Shared);
    }
}

fn end_of(program: &mut Program, call: &Call, number: u64, offset_at: u64) -> nix::Result<End> {
    let file = program.tasks.descriptors(call.process).duplicate(number as i32)?;
    Ok(End { descriptor: program.descriptor(call, number)?, kind: fstat(&file)?.st_mode & S_IFMT, file, offset_at })
}

fn peek(call: &Call, input: &End, most: usize) -> nix::Result<Vec<u8>> {
    let offset = input.offset(call)?;
    if let Descriptor::Socket(socket) = &*input.descriptor {
        return Ok(socket.network.borrow_mut().receive(socket.id, most, true).map_err(errno)?.bytes);
    }

    crate::copies::await_closes();
    let mut bytes = vec![0; most];
    let count = match input.kind {
        S_IFSOCK => recv(input.file.as_raw_fd(), &mut bytes, MsgFlags::MSG_PEEK | MsgFlags::MSG_DONTWAIT)?,
        S_IFIFO => {
            let (reader, writer) = pipe2(OFlag::O_CLOEXEC)?;
            let count = tee(&input.file, &writer, most, SpliceFFlags::SPLICE_F_NONBLOCK)?;
            read(reader, &mut bytes[..count])?
        }
        _ => pread(
            &input.file,
            &mut bytes,
            offset.map_or_else(|| lseek(&input.file, 0, Whence::SeekCur), |at| Ok(at as i64))?,
        )?,
    };
    bytes.truncate(count);
    Ok(bytes)
}

fn put(program: &mut Program, call: &Call, output: &End, bytes: Vec<u8>) -> Handled {
    let offset = output.offset(call)?;
    let count = match &*output.descriptor {
        Descriptor::Output(channel) => return io::collect(program, call, *channel, bytes),
        Descriptor::Private(open) => return disk::store(program, open, offset, bytes),
        Descriptor::Socket(socket) => socket.network.borrow_mut().send(socket.id, &bytes, None).map_err(errno)?,
        _ if let Some(offset) = offset => nix::sys::uio::pwrite(&output.file, &bytes, offset as i64)?,
        _ => write_now(&output.file, &bytes)?,
    };
    Ok(Action::Return(count as i64))
}

fn consume(tasks: &mut Tasks, call: &Call, input: &End, output: &End, count: usize) -> nix::Result<()> {
    *tasks.moved(call) += count;
    for end in [input, output] {
        call.memory.put_words(end.offset_at, [end.offset(call)?.unwrap_or(0) + count as u64])?;
    }

    match &*input.descriptor {
        Descriptor::Socket(socket) => {
            socket.network.borrow_mut().receive(socket.id, count, false).map(drop).map_err(errno)
        }
        _ if input.offset_at != 0 => Ok(()),
        _ => read(&input.file, &mut vec![0; count]).map(drop),
    }
}

/// Rejects the ends that a call does not take. Programs then fall back to `read` and `write`.
fn check(call: &Call, input: &End, output: &End) -> nix::Result<()> {
    let fits = match call.number {
        libc::SYS_sendfile => input.kind == S_IFREG,
        libc::SYS_splice => matches!((input.kind, output.kind), (S_IFIFO, _) | (S_IFREG | S_IFSOCK, S_IFIFO)),
        _ => (input.kind, output.kind) == (S_IFREG, S_IFREG) && call.arguments[5] as u32 == 0,
    };
    let flags = if output.kind == S_IFREG { fcntl(&output.file, FcntlArg::F_GETFL)? } else { 0 };
    if fits && flags & libc::O_APPEND != 0 && call.number == libc::SYS_copy_file_range {
        return Err(Errno::EBADF);
    }

    // The fallback also handles synchronous files, ranges that may overlap, and the simulated content of `/proc`.
    let is_special = match (&*input.descriptor, &*output.descriptor) {
        (Descriptor::Private(from), Descriptor::Private(to)) => from.identity == to.identity,
        (from, _) => matches!(from, Descriptor::Volatile(..)),
    };
    if fits && !is_special && flags & (libc::O_APPEND | libc::O_DSYNC) == 0 { Ok(()) } else { Err(Errno::EINVAL) }
}

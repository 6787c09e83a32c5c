//! Reading and writing, which may have to wait.

use super::dispatch::{Action, Call, Handled, RUN, unsupported};
use crate::descriptor::Descriptor;
use crate::memory::{Buffer, Memory};
use crate::output::{Channel, Output, Status};
use crate::supervisor::Supervisor;
use crate::thread::Blocker;
use crate::volatile::Volatile;
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::libc::{self, PIPE_BUF};
use nix::poll::PollFlags;
use nix::unistd::{Whence, lseek, write};
use std::os::fd::OwnedFd;
use std::rc::Rc;

/// The maximum number of writes to outputs before the program waits again.
const WRITES_MAX: u64 = 100_000;
/// The maximum number of bytes that one call transfers. The program repeats the call for the rest.
pub(super) const TRANSFER_MAX: usize = 1 << 25;

impl Supervisor {
    pub(super) fn read(&mut self, call: &Call) -> Handled {
        let descriptor = self.descriptor(call, call.arguments[0])?;
        let is_empty = call.number == libc::SYS_read && call.arguments[2] == 0;
        match &*descriptor {
            Descriptor::Entropy => self.fill_randomly(call.memory, &call.buffers()?),
            Descriptor::Volatile(file, kind) => self.read_volatile(call, file, *kind),
            Descriptor::File | Descriptor::Private(..) | Descriptor::Output(_) => RUN,
            Descriptor::Socket(socket) if matches!(call.number, libc::SYS_accept | libc::SYS_accept4) => {
                self.accept(call, &descriptor, socket.id)
            }
            Descriptor::Signals(_, mask) => self.read_signal(call, &descriptor, mask.get()),
            Descriptor::Socket(socket) => self.receive(call, &descriptor, socket.id),
            _ if is_empty || descriptor.is_ready(PollFlags::POLLIN) => self.has_worked(call, RUN),
            _ if call.blocks_on(&descriptor) => {
                call.wait(Blocker::Descriptors(vec![(descriptor, PollFlags::POLLIN)], None))
            }
            _ => self.in_vain(call, Err(Errno::EAGAIN)),
        }
    }

    pub(super) fn has_worked(&mut self, call: &Call, result: Handled) -> Handled {
        let thread = &mut self.threads[call.index];
        (thread.vain_calls, thread.idle_sleeps) = (0, 0);
        result
    }

    pub(super) fn fill_randomly(&mut self, memory: Memory, buffers: &[Buffer]) -> Handled {
        let mut count = 0;
        for (address, length) in buffers {
            let length = (*length).min(TRANSFER_MAX - count);
            let words: Vec<[u8; 8]> = (0..length.div_ceil(8)).map(|_| self.entropy.next_word().to_le_bytes()).collect();
            memory.write(*address, &words.as_flattened()[..length])?;
            count += length;
        }
        Ok(Action::Return(count as i64))
    }

    /// Reads a file of `/proc` whose real content differs between runs.
    fn read_volatile(&mut self, call: &Call, file: &OwnedFd, kind: Volatile) -> Handled {
        let text = kind.content(file, &mut self.entropy);
        let rest = text.as_bytes().get(lseek(file, 0, Whence::SeekCur)? as usize..).unwrap_or_default();

        let count = rest.len().min(call.length()?);
        call.scatter(0, &rest[..count])?;
        lseek(file, count as i64, Whence::SeekCur)?;
        Ok(Action::Return(count as i64))
    }

    pub(super) fn write(&mut self, call: &Call) -> Handled {
        let descriptor = self.descriptor(call, call.arguments[0])?;
        match &*descriptor {
            Descriptor::Output(channel) if matches!(call.number, libc::SYS_write | libc::SYS_writev) => {
                self.collect(call, *channel)
            }
            Descriptor::Socket(socket) => self.send(call, &descriptor, socket),
            Descriptor::Private(file, real) if matches!(call.number, libc::SYS_write | libc::SYS_writev) => {
                self.write_file(call, file, *real)
            }
            Descriptor::Stream(_) if self.passes_socket(call)? => {
                unsupported("passes a TCP or UDP socket to a process")
            }
            Descriptor::Stream(_) if let Some((address, length)) = call.receiver()? => {
                self.reach(call, address, length)
            }
            Descriptor::Stream(_) if call.blocks_on(&descriptor) => self.write_blocking(call, descriptor),
            _ => self.has_worked(call, RUN),
        }
    }

    fn passes_socket(&mut self, call: &Call) -> nix::Result<bool> {
        let descriptors = self.descriptors(call.process);
        let is_socket =
            |number: &u32| descriptors.stand_in(*number as i32).is_some_and(|it| matches!(*it, Descriptor::Socket(_)));
        Ok(call.passed_descriptors()?.iter().any(is_socket))
    }

    fn collect(&mut self, call: &Call, channel: Channel) -> Handled {
        let bytes = call.gather(0, TRANSFER_MAX)?;
        let count = bytes.len();
        self.written = (self.written.0 + count as u64, self.written.1 + 1);
        if self.written.0 > self.machine.options.output_max || self.written.1 > WRITES_MAX {
            return Ok(Action::End(Status::Floods));
        }
        self.outputs.push(Output::Written(channel, bytes));
        self.has_worked(call, Ok(Action::Return(count as i64)))
    }

    /// Writes to a pipe or a socket. The kernel would block in the middle of a long write, so the supervisor writes
    /// that one itself, piece by piece.
    fn write_blocking(&mut self, call: &Call, descriptor: Rc<Descriptor>) -> Handled {
        let pending = self.threads[call.index].call.as_mut().expect("the thread is in this call");
        let length = call.length()?;
        if let Some(stream) = descriptor.stream().filter(|_| length > PIPE_BUF) {
            let bytes = call.gather(0, TRANSFER_MAX)?;
            let flags = OFlag::from_bits_retain(fcntl(stream, FcntlArg::F_GETFL)?);
            fcntl(stream, FcntlArg::F_SETFL(flags | OFlag::O_NONBLOCK))?;
            let result = write(stream, &bytes[pending.moved.min(bytes.len())..]);
            fcntl(stream, FcntlArg::F_SETFL(flags))?;

            pending.moved += result.unwrap_or(0);
            self.has_moved_data = true;
            let has_failed = result.is_err_and(|error| error != Errno::EAGAIN);
            if pending.moved >= bytes.len() || (pending.moved > 0 && (has_failed || call.is_interrupted())) {
                return Ok(Action::Return(pending.moved as i64));
            }
            // The real call fails in the same way, and raises `SIGPIPE`.
            if has_failed {
                return RUN;
            }
        } else if descriptor.is_ready(PollFlags::POLLOUT) {
            return self.has_worked(call, RUN);
        }
        call.wait(Blocker::Descriptors(vec![(descriptor, PollFlags::POLLOUT)], None))
    }
}

//! Reading and writing, which may have to wait, and the sockets that lead nowhere.

use super::dispatch::{Action, Call, Handled, RUN, unsupported};
use crate::descriptor::Descriptor;
use crate::memory::{Buffer, Memory};
use crate::supervisor::{Channel, Output, Status, Supervisor};
use crate::thread::Blocker;
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::libc::{self, AF_INET, AF_INET6, AF_NETLINK, AF_UNIX, MSG_DONTWAIT, PIPE_BUF};
use nix::poll::PollFlags;
use nix::unistd::{Whence, lseek, write};
use std::os::fd::OwnedFd;
use std::rc::Rc;

/// The maximum number of writes to outputs before the program waits again.
const WRITES_MAX: u64 = 100_000;
/// The maximum number of bytes that one call transfers. The program repeats the call for the rest.
const TRANSFER_MAX: usize = 1 << 25;

impl Call {
    fn buffers(&self) -> nix::Result<Vec<Buffer>> {
        let [_, address, length, ..] = self.arguments;
        match self.number {
            libc::SYS_readv | libc::SYS_writev => self.memory.buffers(address, length),
            libc::SYS_sendmsg => {
                self.memory.words(address).and_then(|[_, _, list, count]| self.memory.buffers(list, count))
            }
            _ => Ok(vec![(address, length as usize)]),
        }
    }

    /// Returns the bytes that the call writes.
    fn bytes(&self) -> nix::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        for (address, length) in self.buffers()? {
            let start = bytes.len();
            bytes.resize(start + length.min(TRANSFER_MAX - start), 0);
            self.memory.read_into(address, &mut bytes[start..])?;
        }
        Ok(bytes)
    }

    fn blocks_on(&self, descriptor: &Descriptor) -> bool {
        let flags = match self.number {
            libc::SYS_recvfrom | libc::SYS_sendto => self.arguments[3],
            libc::SYS_recvmsg | libc::SYS_sendmsg => self.arguments[2],
            _ => 0,
        };
        flags as i32 & MSG_DONTWAIT == 0 && descriptor.blocks()
    }

    /// Returns the address of the socket address to which the call sends, or 0.
    fn receiver(&self) -> nix::Result<u64> {
        match self.number {
            libc::SYS_sendto => Ok(self.arguments[4]),
            libc::SYS_sendmsg => self.memory.words(self.arguments[1]).map(|[address]| address),
            _ => Ok(0),
        }
    }
}

impl Supervisor {
    pub(super) fn read(&mut self, call: &Call) -> Handled {
        let descriptor = self.descriptor(call, call.arguments[0])?;
        let is_empty = call.number == libc::SYS_read && call.arguments[2] == 0;
        match &*descriptor {
            Descriptor::Entropy => self.fill_randomly(call.memory, &call.buffers()?),
            Descriptor::Uuid(file) => self.read_uuid(call, file),
            Descriptor::File | Descriptor::Output(_) => RUN,
            _ if is_empty || descriptor.is_ready(PollFlags::POLLIN) => self.has_worked(call, RUN),
            _ if call.blocks_on(&descriptor) => {
                call.wait(Blocker::Descriptors(vec![(descriptor, PollFlags::POLLIN)], None))
            }
            _ => self.in_vain(call, Err(Errno::EAGAIN)),
        }
    }

    fn has_worked(&mut self, call: &Call, result: Handled) -> Handled {
        self.threads[call.place].vain_calls = 0;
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

    fn read_uuid(&mut self, call: &Call, file: &OwnedFd) -> Handled {
        let mut digits = |count: usize| format!("{:016x}", self.entropy.next_word())[..count].to_owned();
        let text = format!("{}-{}-4{}-8{}-{}\n", digits(8), digits(4), digits(3), digits(3), digits(12));
        let rest = text.as_bytes().get(lseek(file, 0, Whence::SeekCur)? as usize..).unwrap_or_default();

        let (address, length) = call.buffers()?.first().copied().unwrap_or_default();
        let count = rest.len().min(length);
        call.memory.write(address, &rest[..count])?;
        lseek(file, count as i64, Whence::SeekCur)?;
        Ok(Action::Return(count as i64))
    }

    pub(super) fn write(&mut self, call: &Call) -> Handled {
        let descriptor = self.descriptor(call, call.arguments[0])?;
        match &*descriptor {
            Descriptor::Output(channel) if matches!(call.number, libc::SYS_write | libc::SYS_writev) => {
                self.collect(call, *channel)
            }
            Descriptor::Stream(_) if call.receiver()? != 0 => self.reach(call, call.receiver()?),
            Descriptor::Stream(_) if call.blocks_on(&descriptor) => self.write_blocking(call, descriptor),
            _ => self.has_worked(call, RUN),
        }
    }

    fn collect(&mut self, call: &Call, channel: Channel) -> Handled {
        let bytes = call.bytes()?;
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
        let pending = self.threads[call.place].call.as_mut().expect("the thread is in this call");
        let length = call.buffers()?.iter().fold(0, |sum: usize, (_, length)| sum.saturating_add(*length));
        if let Some(stream) = descriptor.stream().filter(|_| length > PIPE_BUF) {
            let bytes = call.bytes()?;
            let flags = OFlag::from_bits_retain(fcntl(stream, FcntlArg::F_GETFL)?);
            fcntl(stream, FcntlArg::F_SETFL(flags | OFlag::O_NONBLOCK))?;
            let result = write(stream, &bytes[pending.written.min(bytes.len())..]);
            fcntl(stream, FcntlArg::F_SETFL(flags))?;

            pending.written += result.unwrap_or(0);
            self.has_moved_data = true;
            let has_failed = result.is_err_and(|error| error != Errno::EAGAIN);
            if pending.written >= bytes.len() || (pending.written > 0 && (has_failed || call.is_interrupted())) {
                return Ok(Action::Return(pending.written as i64));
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

    pub(super) fn socket(&mut self, call: &Call) -> Handled {
        let [first, address, ..] = call.arguments;
        match call.number {
            // Other families, such as vsock, can lead out of a network namespace.
            libc::SYS_socket if ![AF_UNIX, AF_INET, AF_INET6, AF_NETLINK].contains(&(first as i32)) => {
                Err(Errno::EAFNOSUPPORT)
            }
            libc::SYS_bind => {
                self.has_bound |= family(call, address)? != AF_NETLINK;
                RUN
            }
            libc::SYS_connect => self.reach(call, address),
            _ => RUN,
        }
    }

    /// Answers a call that names a socket address. The host's sockets in the file system must not be reached either.
    fn reach(&mut self, call: &Call, address: u64) -> Handled {
        match family(call, address)? {
            AF_NETLINK => RUN,
            _ if self.has_bound => unsupported("uses sockets with addresses among its own threads or processes"),
            AF_UNIX => Err(Errno::ENOENT),
            _ => Err(Errno::ENETUNREACH),
        }
    }
}

fn family(call: &Call, address: u64) -> nix::Result<i32> {
    call.memory.half_word(address).map(|start| i32::from(start as u16))
}

//! Reading and writing, which may have to wait.

use super::call::{Action, Call, Handled, RUN};
use crate::descriptor::Descriptor;
use crate::memory::{Buffer, Memory};
use crate::output::{Channel, Output, Status};
use crate::supervisor::Supervisor;
use crate::volatile::Volatile;
use nix::libc;
use nix::unistd::{Whence, lseek};
use std::os::fd::OwnedFd;

/// The maximum number of writes to outputs before the program waits again.
const WRITES_MAX: u64 = 100_000;
/// The maximum number of bytes that one call transfers. The program repeats the call for the rest.
pub(super) const TRANSFER_MAX: usize = 1 << 25;

impl Supervisor {
    pub(super) fn read(&mut self, call: &Call) -> Handled {
        let descriptor = self.hold(call)?;
        match &*descriptor {
            Descriptor::Entropy => self.fill_randomly(call.memory, &call.buffers()?),
            Descriptor::Volatile(file, kind) => self.read_volatile(call, file, *kind),
            Descriptor::File | Descriptor::Private(..) | Descriptor::Output(_) => RUN,
            Descriptor::Socket(socket) if matches!(call.number, libc::SYS_accept | libc::SYS_accept4) => {
                self.accept(call, &descriptor, socket)
            }
            Descriptor::Signals(_, mask) => self.read_signal(call, &descriptor, mask.get()),
            Descriptor::Socket(socket) => self.receive(call, &descriptor, socket),
            Descriptor::Stream(stream) | Descriptor::Input(stream) | Descriptor::Timer(stream) => {
                self.read_stream(call, &descriptor, stream)
            }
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
        let text = kind.content(file, &self.machine, &mut self.entropy);
        let rest = text.as_bytes().get(lseek(file, 0, Whence::SeekCur)? as usize..).unwrap_or_default();

        let count = rest.len().min(call.length()?);
        call.scatter(0, &rest[..count])?;
        lseek(file, count as i64, Whence::SeekCur)?;
        Ok(Action::Return(count as i64))
    }

    pub(super) fn write(&mut self, call: &Call) -> Handled {
        let descriptor = self.hold(call)?;
        match &*descriptor {
            Descriptor::Socket(socket) => self.send(call, &descriptor, socket),
            Descriptor::Stream(stream) => self.write_stream(call, &descriptor, stream),
            _ if matches!(call.number, libc::SYS_sendto | libc::SYS_sendmsg) => RUN,
            Descriptor::Output(channel) => self.collect(call, *channel, call.gather(0, TRANSFER_MAX)?),
            Descriptor::Private(open) => self.write_file(call, open),
            _ => self.has_worked(call, RUN),
        }
    }

    pub(super) fn collect(&mut self, call: &Call, channel: Channel, bytes: Vec<u8>) -> Handled {
        let count = bytes.len();
        self.written = (self.written.0 + count as u64, self.written.1 + 1);
        if self.machine.options.output_max.is_some_and(|most| self.written.0 > most || self.written.1 > WRITES_MAX) {
            return Ok(Action::End(Status::Floods));
        }

        let id = self.threads[call.index].process;
        let process = self.processes.iter_mut().find(|process| process.id == id).expect("it makes a call");
        self.outputs.push(match (channel, process.guest) {
            (Channel::Report, _) => {
                let end = bytes.iter().rposition(|byte| *byte == b'\n').map_or(0, |end| process.report.len() + end + 1);
                process.report.extend(bytes);
                Output::Written(channel, process.report.drain(..end).collect())
            }
            (_, Some(guest)) => Output::GuestWrote(guest, channel, bytes),
            (_, None) => Output::Written(channel, bytes),
        });
        self.has_worked(call, Ok(Action::Return(count as i64)))
    }
}

//! Reading and writing, which may have to wait.

use super::call::{Action, Call, Handled, RUN};
use super::{direct, disk, signalfd, sockets, streams, transfer};
use crate::descriptor::Descriptor;
use crate::memory::Buffer;
use crate::output::{Channel, Status};
use crate::program::Program;
use crate::volatile::Volatile;
use nix::libc;
use nix::unistd::{Whence, lseek};
use std::os::fd::OwnedFd;
use std::rc::Rc;

/// The maximum number of bytes that one call transfers. The program repeats the call for the rest.
pub(super) const TRANSFER_MAX: usize = 1 << 25;

/// What a program reads from the host is mostly code for an interpreter. This many bytes cost about as much as a turn.
const CODE_PER_TURN: u64 = 128;
/// A larger buffer says nothing about the size of the file.
const CODE_MAX: u64 = 8 << 10;

/// Returns the descriptor through which a call reads or writes. A socket stays the same while the call waits.
fn hold(program: &mut Program, call: &Call) -> nix::Result<Rc<Descriptor>> {
    let descriptor = program.tasks.threads[call.index]
        .held
        .take()
        .map_or_else(|| program.descriptor(call, call.arguments[0]), Ok)?;
    program.tasks.threads[call.index].held = matches!(*descriptor, Descriptor::Socket(_)).then(|| descriptor.clone());
    Ok(descriptor)
}

pub fn read(program: &mut Program, call: &Call) -> Handled {
    let descriptor = hold(program, call)?;
    match &*descriptor {
        Descriptor::Entropy => fill_randomly(program, call, &call.buffers()?),
        Descriptor::Volatile(file, kind) => read_volatile(program, call, file, *kind),
        Descriptor::File if call.number == libc::SYS_read => {
            program.monitor.work.update(|work| work + call.arguments[2].min(CODE_MAX) / CODE_PER_TURN);
            RUN
        }
        Descriptor::Private(..) => direct::check_read(program, call).and(RUN),
        Descriptor::File | Descriptor::Output(_) => RUN,
        Descriptor::Socket(socket) if matches!(call.number, libc::SYS_accept | libc::SYS_accept4) => {
            sockets::accept(program, call, &descriptor, socket)
        }
        Descriptor::Signals(_, mask) => signalfd::read_signal(&mut program.tasks, call, &descriptor, mask.get()),
        Descriptor::Socket(socket) => transfer::receive(program, call, &descriptor, socket),
        Descriptor::Stream(stream) | Descriptor::Input(stream) | Descriptor::Timer(stream) => {
            streams::read_stream(program, call, &descriptor, stream)
        }
    }
}

pub fn fill_randomly(program: &mut Program, call: &Call, buffers: &[Buffer]) -> Handled {
    let entropy = program.entropy(call.process);
    let mut count = 0;
    for (address, length) in buffers {
        let length = (*length).min(TRANSFER_MAX - count);
        let words: Vec<[u8; 8]> = (0..length.div_ceil(8)).map(|_| entropy.next_word().to_le_bytes()).collect();
        call.memory.write(*address, &words.as_flattened()[..length])?;
        count += length;
    }
    Ok(Action::Return(count as i64))
}

/// Reads a file of `/proc` whose real content differs between runs.
fn read_volatile(program: &mut Program, call: &Call, file: &OwnedFd, kind: Volatile) -> Handled {
    let text = match kind {
        Volatile::Sockets { transport, is_ipv6 } => program.sockets.listing(transport, is_ipv6, &mut program.files),
        _ => kind.content(file, &program.machine.clone(), program.entropy(call.process)),
    };
    let rest = text.as_bytes().get(lseek(file, 0, Whence::SeekCur)? as usize..).unwrap_or_default();

    let count = rest.len().min(call.length()?);
    call.scatter(0, &rest[..count])?;
    lseek(file, count as i64, Whence::SeekCur)?;
    Ok(Action::Return(count as i64))
}

pub fn write(program: &mut Program, call: &Call) -> Handled {
    let descriptor = hold(program, call)?;
    match &*descriptor {
        Descriptor::Socket(socket) => transfer::send(program, call, &descriptor, socket),
        Descriptor::Stream(stream) => streams::write_stream(program, call, &descriptor, stream),
        _ if matches!(call.number, libc::SYS_sendto | libc::SYS_sendmsg) => RUN,
        Descriptor::Output(channel) => collect(program, call, *channel, call.gather(0, TRANSFER_MAX)?),
        Descriptor::Private(open) => disk::write_file(program, call, open),
        _ => program.tasks.has_worked(call, RUN),
    }
}

pub fn collect(program: &mut Program, call: &Call, channel: Channel, bytes: Vec<u8>) -> Handled {
    let count = bytes.len();
    if program.outbox.floods(count, program.machine.options.output_max) {
        return Ok(Action::End(Status::Floods));
    }
    program.outbox.collect(program.tasks.process(call.process), channel, bytes);
    program.tasks.has_worked(call, Ok(Action::Return(count as i64)))
}

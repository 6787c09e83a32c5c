//! Pipes, Unix sockets and terminals. They are real, so the kernel executes a call once it cannot block.
//!
//! It would block in the middle of a long transfer. The supervisor makes that one itself, piece by piece.

use super::call::{Action, After, Call, Handled, RUN};
use super::{names, sockets, transfer};
use crate::descriptor::Descriptor;
use crate::machine::Machine;
use crate::paths::Named;
use crate::program::Program;
use crate::socket::SetOptions;
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::libc::{self, AT_FDCWD, MSG_PEEK, MSG_WAITALL, PIPE_BUF};
use nix::poll::PollFlags;
use nix::sys::socket::{ControlMessage, MsgFlags, SockType, getsockopt, recv, sendmsg, sockopt};
use nix::sys::stat::fstat;
use nix::sys::time::{TimeVal, TimeValLike};
use splitbrain_core::node::Nanos;
use splitbrain_kernel::network::Received;
use std::io::IoSlice;
use std::os::fd::{AsRawFd, OwnedFd};
use std::rc::Rc;

/// More than a pipe or a Unix socket takes at once.
const PIECE: usize = 1 << 20;

/// Writes as many bytes as fit.
pub fn write_now(stream: &OwnedFd, bytes: &[u8]) -> nix::Result<usize> {
    let flags = OFlag::from_bits_retain(fcntl(stream, FcntlArg::F_GETFL)?);
    fcntl(stream, FcntlArg::F_SETFL(flags | OFlag::O_NONBLOCK))?;
    let result = nix::unistd::write(stream, bytes);
    fcntl(stream, FcntlArg::F_SETFL(flags)).and(result)
}

fn timeout(option: nix::Result<TimeVal>) -> Option<Nanos> {
    let is_set = |time: &TimeVal| *time != TimeVal::zero() && time.tv_sec() < i32::MAX.into();
    option.ok().filter(is_set).map(|time| Nanos(time.num_nanoseconds() as u64))
}

pub fn read_stream(program: &mut Program, call: &Call, descriptor: &Rc<Descriptor>, stream: &OwnedFd) -> Handled {
    let wants_all = call.flags() & (MSG_WAITALL | MSG_PEEK) == MSG_WAITALL
        && getsockopt(stream, sockopt::SockType) == Ok(SockType::Stream);
    let is_empty = call.number == libc::SYS_read && call.arguments[2] == 0;

    if wants_all
        && (*program.tasks.moved(call) > 0 || rustix::io::ioctl_fionread(stream).unwrap_or(0) < call.length()? as u64)
    {
        if receive_pieces(program, call, stream)? {
            call.describe_message(&Received { bytes: Vec::new(), header: None, length: 0 }, &SetOptions::new(), false)?;
            return Ok(Action::Return(*program.tasks.moved(call) as i64));
        }
    } else if is_empty || descriptor.is_ready(PollFlags::POLLIN) || descriptor.is_only(OFlag::O_WRONLY) {
        let may_get_socket = call.number == libc::SYS_recvmsg && !program.sockets.in_transit.is_empty();
        return program.tasks.has_worked(call, if may_get_socket { Ok(Action::Run(After::Received)) } else { RUN });
    }

    program.stdin.is_awaited |= matches!(**descriptor, Descriptor::Input(_));
    let timeout = timeout(getsockopt(stream, sockopt::ReceiveTimeout));
    transfer::await_rest(program, call, |program| {
        sockets::await_socket(program, call, descriptor, PollFlags::POLLIN, timeout)
    })
}

/// Takes what has arrived, and returns whether the call is over.
fn receive_pieces(program: &mut Program, call: &Call, stream: &OwnedFd) -> nix::Result<bool> {
    crate::copies::await_closes();
    program.hints.has_moved_data = true;
    while let missing @ 1.. = call.length()?.saturating_sub(*program.tasks.moved(call)) {
        let mut bytes = vec![0; missing.min(PIECE)];
        match recv(stream.as_raw_fd(), &mut bytes, MsgFlags::MSG_DONTWAIT) {
            Err(Errno::EAGAIN) => return Ok(false),
            Err(error) if *program.tasks.moved(call) == 0 => return Err(error),
            Ok(0) | Err(_) => break,
            Ok(count) => {
                call.scatter(*program.tasks.moved(call), &bytes[..count])?;
                *program.tasks.moved(call) += count;
            }
        }
    }
    Ok(true)
}

pub fn write_stream(program: &mut Program, call: &Call, descriptor: &Rc<Descriptor>, stream: &OwnedFd) -> Handled {
    if let Some((address, length)) = call.receiver()? {
        return reach(&program.machine, call, address, length);
    }

    let (length, blocks) = (call.length()?, call.blocks_on(descriptor));
    if blocks && length > PIPE_BUF {
        match send_pieces(program, call, stream, length) {
            Err(Errno::EAGAIN) => {}
            _ if *program.tasks.moved(call) > 0 => return Ok(Action::Return(*program.tasks.moved(call) as i64)),
            // The real call fails in the same way, and raises `SIGPIPE`.
            _ => return RUN,
        }
    } else if !blocks || descriptor.is_ready(PollFlags::POLLOUT) || descriptor.is_only(OFlag::O_RDONLY) {
        pass_sockets(program, call)?;
        return program.tasks.has_worked(call, RUN);
    }

    let timeout = timeout(getsockopt(stream, sockopt::SendTimeout));
    transfer::await_rest(program, call, |program| {
        sockets::await_socket(program, call, descriptor, PollFlags::POLLOUT, timeout)
    })
}

fn send_pieces(program: &mut Program, call: &Call, stream: &OwnedFd, length: usize) -> nix::Result<()> {
    crate::copies::await_closes();
    program.hints.has_moved_data = true;
    while *program.tasks.moved(call) < length {
        let bytes = call.gather(*program.tasks.moved(call), PIECE)?;

        // The descriptors travel with the first byte.
        let passed = if *program.tasks.moved(call) == 0 { call.passed_descriptors()? } else { Vec::new() };
        if passed.is_empty() {
            *program.tasks.moved(call) += write_now(stream, &bytes)?;
            continue;
        }
        let descriptors = program.tasks.descriptors(call.process);
        let own = passed.into_iter().map(|number| descriptors.duplicate(number)).collect::<nix::Result<Vec<_>>>()?;
        let numbers: Vec<_> = own.iter().map(AsRawFd::as_raw_fd).collect();
        let (rights, flags) = ([ControlMessage::ScmRights(&numbers)], MsgFlags::MSG_DONTWAIT | MsgFlags::MSG_NOSIGNAL);
        *program.tasks.moved(call) += sendmsg::<()>(stream.as_raw_fd(), &[IoSlice::new(&bytes)], &rights, flags, None)?;
        pass_sockets(program, call)?;
    }
    Ok(())
}

/// Keeps the simulated sockets in a message open until they are received.
fn pass_sockets(program: &mut Program, call: &Call) -> nix::Result<()> {
    for number in call.passed_descriptors()? {
        let known = program.tasks.descriptors(call.process).known(number);
        program.sockets.in_transit.extend(known.filter(|known| matches!(**known, Descriptor::Socket(_))));
    }
    Ok(())
}

pub fn adopt_sockets(program: &mut Program, call: &Call) -> nix::Result<()> {
    let descriptors = program.tasks.descriptors(call.process);
    for number in call.passed_descriptors()? {
        if let Some(socket) = program.sockets.arrive(&descriptors.duplicate(number)?) {
            descriptors.insert(number, socket);
        }
    }
    Ok(())
}

/// Answers a call that names the address of a real socket. Those of the host in the file system are out of reach.
pub fn reach(machine: &Machine, call: &Call, address: u64, length: u64) -> Handled {
    let Some(path) = call.memory.socket_path(address, length)? else { return RUN };
    let status = fstat(Named::new(call.memory.0, AT_FDCWD, path).open(true)?)?;
    if machine.devices.own(status.into()) { RUN } else { Err(Errno::ENOENT) }
}

pub fn bind_to_path(machine: &Machine, call: &Call) -> Handled {
    let path = call.memory.socket_path(call.arguments[1], call.arguments[2])?;
    names::change_names(machine, path.map(|path| Named::new(call.memory.0, AT_FDCWD, path)).as_slice())
}

//! Sending and receiving on simulated sockets.

use super::call::{Action, Call, Handled, RUN};
use super::control::Control;
use super::sockets;
use crate::clock::Clock;
use crate::descriptor::Descriptor;
use crate::program::Program;
use crate::socket::{SetOptions, Socket, errno};
use crate::tasks::Tasks;
use crate::thread::Blocker;
use nix::errno::Errno;
use nix::libc::{self, MSG_ERRQUEUE, MSG_NOSIGNAL, MSG_OOB, MSG_PEEK, MSG_TRUNC, MSG_WAITALL};
use nix::poll::PollFlags;
use nix::sys::socket::{Shutdown, shutdown};
use splitbrain_kernel::network::{Error, Received, Transport};
use std::os::fd::AsRawFd;
use std::rc::Rc;

/// More than any socket takes at once.
const CHUNK: usize = 1 << 19;

// The offsets of fields in a `msghdr`.
const NAME_LENGTH: u64 = 8;
const FLAGS: u64 = 48;

pub fn send(program: &mut Program, call: &Call, descriptor: &Rc<Descriptor>, socket: &Socket) -> Handled {
    program.sockets.has_called_out = true;
    let (id, length) = (socket.id, call.length()?);
    let to = call.receiver()?.map(|(address, _)| call.memory.socket_address(address, socket.is_ipv6())).transpose()?;
    let usual = socket.settings().marks;
    let marks = call.marks(usual)?;

    let error = loop {
        if let Some(partly) = before_error(&mut program.tasks, call, socket) {
            return partly;
        }
        let bytes = call.gather(*program.tasks.moved(call), CHUNK)?;
        socket.settings().marks = marks;
        let sent = socket.network.borrow_mut().send(id, &bytes, to);
        socket.settings().marks = usual;
        match sent {
            Ok(count) => *program.tasks.moved(call) += count,
            Err(error) => break error,
        }
        if *program.tasks.moved(call) == length {
            return program.tasks.has_worked(call, Ok(Action::Return(length as i64)));
        }
    };

    let timeout = socket.settings().send_timeout;
    match error {
        Error::WouldBlock => await_rest(program, call, |program| {
            sockets::await_socket(program, call, descriptor, PollFlags::POLLOUT, timeout)
        }),
        _ if *program.tasks.moved(call) > 0 => Ok(Action::Return(*program.tasks.moved(call) as i64)),
        // The real call then fails in the same way, and raises `SIGPIPE`.
        Error::BrokenPipe if call.flags() & MSG_NOSIGNAL == 0 && to.is_none() => {
            shutdown(socket.near.as_raw_fd(), Shutdown::Write).and(RUN)
        }
        error => Err(errno(error)),
    }
}

/// Ends a call that has moved bytes before an error. The next call reports that.
fn before_error(tasks: &mut Tasks, call: &Call, socket: &Socket) -> Option<Handled> {
    let moved = *tasks.moved(call);
    (moved > 0 && socket.network.borrow().readiness(socket.id).has_error).then_some(Ok(Action::Return(moved as i64)))
}

/// Lets a call wait that wants to see all its bytes without taking them. Its socket is readable meanwhile.
fn await_whole_peek(clock: &Clock, call: &Call, socket: &Socket, length: usize) -> Option<Action> {
    let deadline = socket.settings().receive_timeout.map(|timeout| call.began + timeout.0);
    let network = socket.network.borrow();
    let is_short = (1..length).contains(&network.available(socket.id)) && !network.readiness(socket.id).is_at_end;
    let has_time = !call.is_interrupted() && deadline.is_none_or(|deadline| deadline > clock.now());
    (is_short && has_time).then_some(Action::Park(Blocker::Network, deadline))
}

/// Waits if possible. Otherwise a call that has moved some bytes returns their number.
pub fn await_rest(program: &mut Program, call: &Call, wait: impl FnOnce(&mut Program) -> Handled) -> Handled {
    let moved = *program.tasks.moved(call);
    let partly = Ok(Action::Return(moved as i64));
    if moved > 0 && call.is_interrupted() {
        return partly;
    }
    match wait(program) {
        Err(_) if moved > 0 => program.tasks.has_worked(call, partly),
        waits => waits,
    }
}

pub fn receive(program: &mut Program, call: &Call, descriptor: &Rc<Descriptor>, socket: &Socket) -> Handled {
    let (id, flags, length) = (socket.id, call.flags(), call.length()?);
    let is_stream = socket.network.borrow().kind(id).0 == Transport::Tcp;
    if flags & (MSG_ERRQUEUE | MSG_OOB) != 0 {
        return Err(Errno::EAGAIN);
    }

    if is_stream
        && flags & MSG_WAITALL != 0
        && flags & MSG_PEEK != 0
        && call.blocks_on(descriptor)
        && let Some(waits) = await_whole_peek(&program.clock, call, socket, length)
    {
        return Ok(waits);
    }

    let needed = match flags & (MSG_WAITALL | MSG_PEEK) {
        MSG_WAITALL if is_stream => length,
        0 if is_stream => length.min(socket.settings().low_water_mark),
        _ => 0,
    };
    loop {
        if let Some(partly) = before_error(&mut program.tasks, call, socket) {
            return partly;
        }
        let moved = *program.tasks.moved(call);
        let received = socket.network.borrow_mut().receive(id, length - moved, flags & MSG_PEEK != 0);
        let received = match received {
            Ok(received) => received,
            Err(Error::WouldBlock) if length > 0 || !is_stream => break,
            Err(error) if moved == 0 && error != Error::WouldBlock => return Err(errno(error)),
            Err(_) => return Ok(Action::Return(moved as i64)),
        };

        call.scatter(moved, &received.bytes)?;
        *program.tasks.moved(call) += received.bytes.len();
        if received.bytes.is_empty() || *program.tasks.moved(call) >= needed {
            call.describe_message(&received, &socket.options.borrow(), socket.is_ipv6())?;
            let count = if flags & MSG_TRUNC != 0 { received.length } else { *program.tasks.moved(call) };
            return program.tasks.has_worked(call, Ok(Action::Return(count as i64)));
        }
    }

    let timeout = socket.settings().receive_timeout;
    await_rest(program, call, |program| sockets::await_socket(program, call, descriptor, PollFlags::POLLIN, timeout))
}

impl Call {
    /// Writes the results of `recvfrom` and `recvmsg` other than the bytes.
    pub(super) fn describe_message(&self, received: &Received, options: &SetOptions, is_ipv6: bool) -> nix::Result<()> {
        let [_, header, _, _, address, length_at] = self.arguments;
        let from = received.header.map(|header| header.from);
        match self.number {
            libc::SYS_recvfrom => self.memory.put_socket_address(address, length_at, from, is_ipv6),
            libc::SYS_recvmsg => {
                let [address] = self.memory.words(header)?;
                self.memory.put_socket_address(address, header + NAME_LENGTH, from, is_ipv6)?;
                let controls = received.header.map(|header| Control::of(header, options)).unwrap_or_default();
                let flags =
                    self.put_controls(&controls)? | if received.length > received.bytes.len() { MSG_TRUNC } else { 0 };
                self.memory.write(header + FLAGS, &flags.to_le_bytes())
            }
            _ => Ok(()),
        }
    }
}

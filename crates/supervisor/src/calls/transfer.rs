//! Sending and receiving on simulated sockets.

use super::call::{Action, Call, Handled, RUN};
use super::control::Control;
use crate::descriptor::Descriptor;
use crate::socket::{SetOptions, Socket, errno};
use crate::supervisor::Supervisor;
use crate::thread::Blocker;
use nix::errno::Errno;
use nix::libc::{self, MSG_ERRQUEUE, MSG_NOSIGNAL, MSG_OOB, MSG_PEEK, MSG_TRUNC, MSG_WAITALL};
use nix::poll::PollFlags;
use nix::sys::socket::{Shutdown, shutdown};
use splitbrain_kernel::network::{Error, Received, SocketId, Transport};
use std::os::fd::AsRawFd;
use std::rc::Rc;

/// More than any socket takes at once.
const CHUNK: usize = 1 << 19;

// The offsets of fields in a `msghdr`.
const NAME_LENGTH: u64 = 8;
const FLAGS: u64 = 48;

impl Supervisor {
    /// Returns the number of bytes that earlier attempts of a call have moved.
    pub(super) fn moved(&mut self, call: &Call) -> &mut usize {
        &mut self.threads[call.index].call.as_mut().expect("the thread is in this call").moved
    }

    pub(super) fn send(&mut self, call: &Call, descriptor: &Rc<Descriptor>, socket: &Socket) -> Handled {
        let (id, length) = (socket.id, call.length()?);
        let to =
            call.receiver()?.map(|(address, _)| call.memory.socket_address(address, self.is_ipv6(id))).transpose()?;
        let usual = self.network.borrow_mut().settings(id).marks;
        let marks = call.marks(usual)?;

        let error = loop {
            if let Some(partly) = self.before_error(call, id) {
                return partly;
            }
            let bytes = call.gather(*self.moved(call), CHUNK)?;
            self.network.borrow_mut().settings(id).marks = marks;
            let sent = self.network.borrow_mut().send(id, &bytes, to);
            self.network.borrow_mut().settings(id).marks = usual;
            match sent {
                Ok(count) => *self.moved(call) += count,
                Err(error) => break error,
            }
            if *self.moved(call) == length {
                return self.has_worked(call, Ok(Action::Return(length as i64)));
            }
        };

        let timeout = self.network.borrow_mut().settings(id).send_timeout;
        match error {
            Error::WouldBlock => {
                self.await_rest(call, |this| this.await_socket(call, descriptor, PollFlags::POLLOUT, timeout))
            }
            _ if *self.moved(call) > 0 => Ok(Action::Return(*self.moved(call) as i64)),
            // The real call then fails in the same way, and raises `SIGPIPE`.
            Error::BrokenPipe if call.flags() & MSG_NOSIGNAL == 0 && to.is_none() => {
                shutdown(socket.near.as_raw_fd(), Shutdown::Write).and(RUN)
            }
            error => Err(errno(error)),
        }
    }

    /// Ends a call that has moved bytes before an error. The next call reports that.
    fn before_error(&mut self, call: &Call, id: SocketId) -> Option<Handled> {
        let moved = *self.moved(call);
        (moved > 0 && self.network.borrow().readiness(id).has_error).then_some(Ok(Action::Return(moved as i64)))
    }

    /// Lets a call wait that wants to see all its bytes without taking them. Its socket is readable meanwhile.
    fn await_whole_peek(&self, call: &Call, id: SocketId, length: usize) -> Option<Action> {
        let mut network = self.network.borrow_mut();
        let deadline = network.settings(id).receive_timeout.map(|timeout| call.began + timeout.0);
        let is_short = (1..length).contains(&network.available(id)) && !network.readiness(id).is_at_end;
        let has_time = !call.is_interrupted() && deadline.is_none_or(|deadline| deadline > self.clock.now());
        (is_short && has_time).then_some(Action::Park(Blocker::Network, deadline))
    }

    /// Waits if possible. Otherwise a call that has moved some bytes returns their number.
    pub(super) fn await_rest(&mut self, call: &Call, wait: impl FnOnce(&mut Self) -> Handled) -> Handled {
        let moved = *self.moved(call);
        let partly = Ok(Action::Return(moved as i64));
        if moved > 0 && call.is_interrupted() {
            return partly;
        }
        match wait(self) {
            Err(_) if moved > 0 => self.has_worked(call, partly),
            waits => waits,
        }
    }

    pub(super) fn receive(&mut self, call: &Call, descriptor: &Rc<Descriptor>, socket: &Socket) -> Handled {
        let (id, flags, length) = (socket.id, call.flags(), call.length()?);
        let is_stream = self.network.borrow().kind(id).0 == Transport::Tcp;
        if flags & (MSG_ERRQUEUE | MSG_OOB) != 0 {
            return Err(Errno::EAGAIN);
        }

        if is_stream
            && flags & MSG_WAITALL != 0
            && flags & MSG_PEEK != 0
            && call.blocks_on(descriptor)
            && let Some(waits) = self.await_whole_peek(call, id, length)
        {
            return Ok(waits);
        }

        let wants_all = is_stream && flags & (MSG_WAITALL | MSG_PEEK) == MSG_WAITALL;
        loop {
            if let Some(partly) = self.before_error(call, id) {
                return partly;
            }
            let moved = *self.moved(call);
            let received = self.network.borrow_mut().receive(id, length - moved, flags & MSG_PEEK != 0);
            let received = match received {
                Ok(received) => received,
                Err(Error::WouldBlock) if length > 0 || !is_stream => break,
                Err(error) if moved == 0 && error != Error::WouldBlock => return Err(errno(error)),
                Err(_) => return Ok(Action::Return(moved as i64)),
            };

            call.scatter(moved, &received.bytes)?;
            *self.moved(call) += received.bytes.len();
            if !wants_all || received.bytes.is_empty() || *self.moved(call) == length {
                call.describe_message(&received, &socket.options.borrow(), self.is_ipv6(id))?;
                let count = if flags & MSG_TRUNC != 0 { received.length } else { *self.moved(call) };
                return self.has_worked(call, Ok(Action::Return(count as i64)));
            }
        }

        let timeout = self.network.borrow_mut().settings(id).receive_timeout;
        self.await_rest(call, |this| this.await_socket(call, descriptor, PollFlags::POLLIN, timeout))
    }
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

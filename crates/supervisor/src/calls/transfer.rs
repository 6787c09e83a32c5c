//! Sending and receiving on simulated sockets.

use super::dispatch::{Action, Call, Handled, RUN};
use crate::descriptor::Descriptor;
use crate::socket::{Socket, errno};
use crate::supervisor::Supervisor;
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
const CONTROL_LENGTH: u64 = 40;
const FLAGS: u64 = 48;

impl Supervisor {
    /// Returns the number of bytes that earlier attempts of a call have moved.
    fn moved(&mut self, call: &Call) -> &mut usize {
        &mut self.threads[call.index].call.as_mut().expect("the thread is in this call").moved
    }

    pub(super) fn send(&mut self, call: &Call, descriptor: &Rc<Descriptor>, socket: &Socket) -> Handled {
        let (id, length) = (socket.id, call.length()?);
        let to = call.receiver()?.map(|(address, _)| call.memory.socket_address(address)).transpose()?;
        let error = loop {
            let bytes = call.gather(*self.moved(call), CHUNK)?;
            let sent = self.network.borrow_mut().send(id, &bytes, to);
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

    /// Waits if possible. Otherwise a call that has moved some bytes returns their number.
    fn await_rest(&mut self, call: &Call, wait: impl FnOnce(&mut Self) -> Handled) -> Handled {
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

    pub(super) fn receive(&mut self, call: &Call, descriptor: &Rc<Descriptor>, id: SocketId) -> Handled {
        let (flags, length) = (call.flags(), call.length()?);
        let is_stream = self.network.borrow().kind(id).0 == Transport::Tcp;
        if flags & (MSG_ERRQUEUE | MSG_OOB) != 0 {
            return Err(Errno::EAGAIN);
        }

        let wants_all = is_stream && flags & (MSG_WAITALL | MSG_PEEK) == MSG_WAITALL;
        loop {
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
                call.describe_message(&received)?;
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
    fn describe_message(&self, received: &Received) -> nix::Result<()> {
        let [_, header, _, _, address, length_at] = self.arguments;
        match self.number {
            libc::SYS_recvfrom => self.memory.put_socket_address(address, length_at, received.from),
            libc::SYS_recvmsg => {
                let [address] = self.memory.words(header)?;
                self.memory.put_socket_address(address, header + NAME_LENGTH, received.from)?;
                self.memory.put_words(header + CONTROL_LENGTH, [0])?;
                let flags = if received.length > received.bytes.len() { MSG_TRUNC } else { 0 };
                self.memory.write(header + FLAGS, &flags.to_le_bytes())
            }
            _ => Ok(()),
        }
    }
}

//! Creating sockets, giving them addresses, and connecting them. TCP and UDP are simulated, and Unix sockets are real.

use super::call::{Action, After, Call, DONE, Handled, RUN};
use crate::descriptor::Descriptor;
use crate::socket::{SetOptions, Socket, errno};
use crate::supervisor::Supervisor;
use crate::thread::Blocker;
use nix::errno::Errno;
use nix::libc::{
    self, AF_INET, AF_INET6, AF_NETLINK, AF_UNIX, SOCK_CLOEXEC, SOCK_DGRAM, SOCK_NONBLOCK, SOCK_STREAM,
    user_regs_struct,
};
use nix::poll::PollFlags;
use nix::sys::ptrace;
use splitbrain_core::node::Nanos;
use splitbrain_kernel::network::{Error, SocketId, Transport};
use std::rc::Rc;

impl Supervisor {
    pub(super) fn create_socket(&mut self, call: &Call) -> Handled {
        let [family, kind, protocol, ..] = call.arguments.map(|argument| argument as i32);
        let flags = kind & (SOCK_NONBLOCK | SOCK_CLOEXEC);
        let transport = match (family, kind & !flags, protocol) {
            (AF_UNIX | AF_NETLINK, ..) => return RUN,
            (AF_INET | AF_INET6, SOCK_STREAM, 0 | libc::IPPROTO_TCP) => Transport::Tcp,
            (AF_INET | AF_INET6, SOCK_DGRAM, 0 | libc::IPPROTO_UDP) => Transport::Udp,
            (AF_INET | AF_INET6, ..) => return Err(Errno::EPROTONOSUPPORT),
            // Other families, such as vsock, can lead out of a network namespace.
            _ => return Err(Errno::EAFNOSUPPORT),
        };
        let id = self.network.borrow_mut().open(transport);
        self.network.borrow_mut().settings(id).is_ipv6 = family == AF_INET6;
        self.create_descriptor(call, id, SetOptions::new(), flags)
    }

    /// Turns the call into one that creates a Unix socket.
    fn create_descriptor(&mut self, call: &Call, id: SocketId, options: SetOptions, flags: i32) -> Handled {
        self.rewrite(call, |registers| {
            (registers.orig_rax, registers.rdi) = (libc::SYS_socket as u64, AF_UNIX as u64);
            (registers.rsi, registers.rdx) = ((SOCK_STREAM | flags) as u64, 0);
        })?;
        Ok(Action::Run(After::Socket(id, options)))
    }

    pub(super) fn add_socket(
        &mut self,
        call: &Call,
        before: &user_regs_struct,
        id: SocketId,
        options: SetOptions,
        result: i64,
    ) -> nix::Result<()> {
        if result < 0 {
            self.network.borrow_mut().close(id);
        } else {
            let near = self.descriptors(call.process).duplicate(result as i32)?;
            let far = self.machine.connect(&near)?;
            let socket = Socket::new(id, self.network.clone(), near, far)?;
            socket.options.replace(options);
            socket.show();

            let descriptor = Rc::new(Descriptor::Socket(socket));
            self.sockets.push(Rc::downgrade(&descriptor));
            self.descriptors(call.process).insert(result as i32, descriptor);
        }
        ptrace::setregs(call.memory.0, user_regs_struct { rax: result as u64, ..*before })
    }

    /// Handles a call whose first argument may be a simulated socket.
    pub(super) fn on_socket(&mut self, call: &Call) -> Handled {
        let [number, second, third, ..] = call.arguments;
        let (descriptor, memory) = (self.descriptor(call, number)?, call.memory);
        let Descriptor::Socket(socket) = &*descriptor else {
            return match call.number {
                libc::SYS_connect => self.reach(call, second, third),
                libc::SYS_bind => self.bind_to_path(call),
                _ => RUN,
            };
        };

        let (network, id) = (self.network.clone(), socket.id);
        let is_ipv6 = self.is_ipv6(id);
        match call.number {
            libc::SYS_connect => return self.connect(call, &descriptor, socket),
            libc::SYS_setsockopt => return self.set_option(call, socket),
            libc::SYS_getsockopt => return self.get_option(call, socket),
            libc::SYS_bind => network.borrow_mut().bind(id, memory.socket_address(second, is_ipv6)?).map_err(errno)?,
            libc::SYS_listen => network.borrow_mut().listen(id, second as u32 as usize).map_err(errno)?,
            libc::SYS_shutdown if second as u32 > libc::SHUT_RDWR as u32 => return Err(Errno::EINVAL),
            libc::SYS_shutdown => {
                let (input, output) = (second as i32 != libc::SHUT_WR, second as i32 != libc::SHUT_RD);
                network.borrow_mut().shut_down(id, input, output).map_err(errno)?;
            }
            libc::SYS_getsockname => {
                memory.put_socket_address(second, third, Some(network.borrow().local_address(id)), is_ipv6)?
            }
            libc::SYS_getpeername => {
                memory.put_socket_address(
                    second,
                    third,
                    Some(network.borrow().peer_address(id).map_err(errno)?),
                    is_ipv6,
                )?;
            }
            // Only `FIONREAD` stops a thread.
            _ => memory.write(third, &(network.borrow().available(id) as u32).to_le_bytes())?,
        }
        DONE
    }

    pub(super) fn is_ipv6(&self, id: SocketId) -> bool {
        self.network.borrow_mut().settings(id).is_ipv6
    }

    fn connect(&mut self, call: &Call, descriptor: &Rc<Descriptor>, socket: &Socket) -> Handled {
        let (network, id) = (self.network.clone(), socket.id);
        if call.memory.family(call.arguments[1])? == libc::AF_UNSPEC {
            network.borrow_mut().disconnect(id);
            return DONE;
        }

        let peer = call.memory.socket_address(call.arguments[1], self.is_ipv6(id))?;
        let is_new = match network.borrow_mut().connect(id, peer) {
            Err(Error::IsConnected) => false,
            begun => begun.map(|()| true).map_err(errno)?,
        };
        if is_new && socket.is_spent() {
            self.renew_descriptor(call, socket, descriptor.blocks())?;
        }

        // Linux does not look for the result yet, even within one host.
        if is_new && !descriptor.blocks() && network.borrow().tcp_state(id).is_some() {
            return Err(Errno::EINPROGRESS);
        }

        let timeout = network.borrow_mut().settings(id).send_timeout;
        let connected = network.borrow_mut().connected(id);
        match connected {
            Err(Error::WouldBlock) => match self.await_socket(call, descriptor, PollFlags::POLLOUT, timeout) {
                Err(Errno::EAGAIN) if call.woken_by.is_some() => Err(Errno::EINPROGRESS),
                Err(Errno::EAGAIN) => Err(Errno::EALREADY),
                waits => waits,
            },
            ended => ended.map_err(errno).and(DONE),
        }
    }

    /// Returns until when a `close` waits for the peer of a socket with `SO_LINGER`, if it does.
    pub(super) fn lingers_until(&mut self, call: &Call) -> Option<u64> {
        // The table has one reference and we another, so this is the last descriptor.
        let descriptor = self.descriptors(call.process).known(call.arguments[0] as i32)?;
        let (Descriptor::Socket(socket), 2) = (&*descriptor, Rc::strong_count(&descriptor)) else { return None };

        // Unread input ends the connection with a reset.
        let mut network = self.network.borrow_mut();
        let deadline = call.began + network.settings(socket.id).linger?.0;
        let is_sending = network.unacknowledged(socket.id) > 0 && network.available(socket.id) == 0;
        (is_sending && deadline > self.clock.now() && !call.is_interrupted()).then_some(deadline)
    }

    pub(super) fn accept(&mut self, call: &Call, descriptor: &Rc<Descriptor>, listener: &Socket) -> Handled {
        let ([_, address, length_at, flags, ..], id) = (call.arguments, listener.id);
        let accepted = self.network.borrow_mut().accept(id);
        let (new, peer) = match accepted {
            Err(Error::WouldBlock) => {
                let timeout = self.network.borrow_mut().settings(id).receive_timeout;
                return self.await_socket(call, descriptor, PollFlags::POLLIN, timeout);
            }
            accepted => accepted.map_err(errno)?,
        };

        let written = call.memory.put_socket_address(address, length_at, Some(peer), self.is_ipv6(id));
        written.inspect_err(|_| self.network.borrow_mut().close(new))?;
        self.threads[call.index].vain_calls = 0;
        self.create_descriptor(
            call,
            new,
            listener.options.borrow().clone(),
            if call.number == libc::SYS_accept4 { flags as i32 } else { 0 },
        )
    }

    /// Decides about a call on a socket that cannot continue now.
    pub(super) fn await_socket(
        &mut self,
        call: &Call,
        descriptor: &Rc<Descriptor>,
        event: PollFlags,
        timeout: Option<Nanos>,
    ) -> Handled {
        let deadline = timeout.map(|timeout| call.began + timeout.0);
        if !call.blocks_on(descriptor) || deadline.is_some_and(|deadline| deadline <= self.clock.now()) {
            return self.in_vain(call, Err(Errno::EAGAIN));
        }
        if !call.is_interrupted() {
            return Ok(Action::Park(Blocker::Descriptors(vec![(descriptor.clone(), event)], None), deadline));
        }
        if deadline.is_some() {
            return Err(Errno::EINTR);
        }

        // Only the kernel knows whether the handler of the signal lets the call restart.
        self.rewrite(call, |registers| registers.orig_rax = libc::SYS_getpid as u64)?;
        Ok(Action::Run(After::Interruption))
    }
}

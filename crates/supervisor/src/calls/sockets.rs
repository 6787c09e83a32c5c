//! Creating sockets, giving them addresses, and connecting them. TCP and UDP are simulated, and Unix sockets are real.

use super::dispatch::{Action, After, Call, DONE, Handled, RUN};
use crate::descriptor::Descriptor;
use crate::memory::Memory;
use crate::socket::{Socket, errno};
use crate::supervisor::Supervisor;
use crate::thread::Blocker;
use nix::errno::Errno;
use nix::libc::{
    self, AF_INET, AF_NETLINK, AF_UNIX, SOCK_CLOEXEC, SOCK_DGRAM, SOCK_NONBLOCK, SOCK_STREAM, user_regs_struct,
};
use nix::poll::PollFlags;
use nix::sys::ptrace;
use splitbrain_core::node::Nanos;
use splitbrain_kernel::network::{Error, SocketId, Transport};
use std::net::SocketAddrV4;
use std::rc::Rc;

impl Memory {
    pub(super) fn family(self, address: u64) -> nix::Result<i32> {
        self.read((address, 2)).map(|start| i32::from(u16::from_le_bytes([start[0], start[1]])))
    }

    /// Reads a `sockaddr_in`.
    pub(super) fn socket_address(self, address: u64) -> nix::Result<SocketAddrV4> {
        let [family, 0, high, low, a, b, c, d] = self.words::<1>(address)?[0].to_le_bytes() else {
            return Err(Errno::EAFNOSUPPORT);
        };
        let read = SocketAddrV4::new([a, b, c, d].into(), u16::from_be_bytes([high, low]));
        if i32::from(family) == AF_INET { Ok(read) } else { Err(Errno::EAFNOSUPPORT) }
    }

    /// Writes a `sockaddr_in` and its length, unless the address is null. Without a value, the length is 0.
    pub(super) fn put_socket_address(
        self,
        address: u64,
        length_at: u64,
        value: Option<SocketAddrV4>,
    ) -> nix::Result<()> {
        if address == 0 {
            return Ok(());
        }
        let bytes = value.map_or(Vec::new(), |value| {
            [&[AF_INET as u8, 0][..], &value.port().to_be_bytes(), &value.ip().octets(), &[0; 8]].concat()
        });
        self.write(address, &bytes[..bytes.len().min(self.half_word(length_at)? as usize)])?;
        self.write(length_at, &(bytes.len() as u32).to_le_bytes())
    }
}

impl Supervisor {
    pub(super) fn create_socket(&mut self, call: &Call) -> Handled {
        let [family, kind, protocol, ..] = call.arguments.map(|argument| argument as i32);
        let flags = kind & (SOCK_NONBLOCK | SOCK_CLOEXEC);
        let transport = match (family, kind & !flags, protocol) {
            (AF_UNIX | AF_NETLINK, ..) => return RUN,
            (AF_INET, SOCK_STREAM, 0 | libc::IPPROTO_TCP) => Transport::Tcp,
            (AF_INET, SOCK_DGRAM, 0 | libc::IPPROTO_UDP) => Transport::Udp,
            (AF_INET, ..) => return Err(Errno::EPROTONOSUPPORT),
            // As on a host without IPv6. Other families, such as vsock, can lead out of a network namespace.
            _ => return Err(Errno::EAFNOSUPPORT),
        };
        let id = self.network.borrow_mut().open(transport);
        self.create_descriptor(call, id, flags)
    }

    /// Turns the call into one that creates a Unix socket.
    fn create_descriptor(&mut self, call: &Call, id: SocketId, flags: i32) -> Handled {
        self.rewrite(call, |registers| {
            (registers.orig_rax, registers.rdi) = (libc::SYS_socket as u64, AF_UNIX as u64);
            (registers.rsi, registers.rdx) = ((SOCK_STREAM | flags) as u64, 0);
        })?;
        Ok(Action::Run(After::Socket(id)))
    }

    pub(super) fn add_socket(
        &mut self,
        call: &Call,
        before: &user_regs_struct,
        id: SocketId,
        result: i64,
    ) -> nix::Result<()> {
        if result < 0 {
            self.network.borrow_mut().close(id);
        } else {
            let near = self.descriptors(call.process).duplicate(result as i32)?;
            let far = self.machine.connect(&near)?;
            let socket = Socket::new(id, self.network.clone(), near, far)?;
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
            return if call.number == libc::SYS_connect { self.reach(call, second, third) } else { RUN };
        };

        let (network, id) = (self.network.clone(), socket.id);
        match call.number {
            libc::SYS_connect => return self.connect(call, &descriptor, id),
            libc::SYS_setsockopt => return self.set_option(call, socket),
            libc::SYS_getsockopt => return self.get_option(call, socket),
            libc::SYS_bind => network.borrow_mut().bind(id, memory.socket_address(second)?).map_err(errno)?,
            libc::SYS_listen => network.borrow_mut().listen(id, second as u32 as usize).map_err(errno)?,
            libc::SYS_shutdown => {
                let (input, output) = (second as i32 != libc::SHUT_WR, second as i32 != libc::SHUT_RD);
                network.borrow_mut().shut_down(id, input, output).map_err(errno)?;
            }
            libc::SYS_getsockname => {
                memory.put_socket_address(second, third, Some(network.borrow().local_address(id)))?
            }
            libc::SYS_getpeername => {
                memory.put_socket_address(second, third, Some(network.borrow().peer_address(id).map_err(errno)?))?;
            }
            // Only `FIONREAD` stops a thread.
            _ => memory.write(third, &(network.borrow().available(id) as u32).to_le_bytes())?,
        }
        DONE
    }

    fn connect(&mut self, call: &Call, descriptor: &Rc<Descriptor>, id: SocketId) -> Handled {
        let mut network = self.network.borrow_mut();
        if call.memory.family(call.arguments[1])? == libc::AF_UNSPEC {
            network.disconnect(id);
            return DONE;
        }
        let is_new = match network.connect(id, call.memory.socket_address(call.arguments[1])?) {
            Err(Error::IsConnected) => false,
            begun => begun.map(|()| true).map_err(errno)?,
        };

        let (connected, timeout) = (network.connected(id), network.settings(id).send_timeout);
        drop(network);
        match connected {
            Ok(()) if is_new || call.woken_by.is_some() => DONE,
            Ok(()) => Err(Errno::EISCONN),
            Err(Error::WouldBlock) => match self.await_socket(call, descriptor, PollFlags::POLLOUT, timeout) {
                Err(Errno::EAGAIN) if is_new || call.woken_by.is_some() => Err(Errno::EINPROGRESS),
                Err(Errno::EAGAIN) => Err(Errno::EALREADY),
                waits => waits,
            },
            Err(error) => Err(errno(error)),
        }
    }

    pub(super) fn accept(&mut self, call: &Call, descriptor: &Rc<Descriptor>, id: SocketId) -> Handled {
        let [_, address, length_at, flags, ..] = call.arguments;
        let accepted = self.network.borrow_mut().accept(id);
        let (new, peer) = match accepted {
            Err(Error::WouldBlock) => {
                let timeout = self.network.borrow_mut().settings(id).receive_timeout;
                return self.await_socket(call, descriptor, PollFlags::POLLIN, timeout);
            }
            accepted => accepted.map_err(errno)?,
        };

        let written = call.memory.put_socket_address(address, length_at, Some(peer));
        written.inspect_err(|_| self.network.borrow_mut().close(new))?;
        self.threads[call.index].vain_calls = 0;
        self.create_descriptor(call, new, if call.number == libc::SYS_accept4 { flags as i32 } else { 0 })
    }

    /// Decides about a call on a simulated socket that cannot continue now.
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

    /// Answers a call that names the address of a real socket. Those of the host in the file system are out of reach.
    pub(super) fn reach(&mut self, call: &Call, address: u64, length: u64) -> Handled {
        if call.memory.family(address)? != AF_UNIX {
            return RUN;
        }
        let name = call.memory.read((address + 2, (length as u32 as usize).clamp(2, 110) - 2))?;
        let path = name.split(|byte| *byte == 0).next().unwrap_or_default();

        // An abstract name belongs to the machine's network namespace.
        if path.is_empty() || self.machine.is_private(call.memory.0, path) { RUN } else { Err(Errno::ENOENT) }
    }
}

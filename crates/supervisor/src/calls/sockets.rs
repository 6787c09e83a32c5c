//! Creating sockets, giving them addresses, and connecting them. TCP and UDP are simulated, and Unix sockets are real.

use super::call::{Action, After, Call, DONE, Handled, RUN};
use super::{renewal, socket_options, streams};
use crate::descriptor::Descriptor;
use crate::program::Program;
use crate::socket::{SetOptions, Socket, errno};
use crate::sockets::Sockets;
use crate::thread::Blocker;
use nix::errno::Errno;
use nix::libc::{self, AF_INET, AF_INET6, AF_NETLINK, AF_UNIX, SOCK_CLOEXEC, SOCK_DGRAM, SOCK_NONBLOCK, SOCK_STREAM};
use nix::poll::PollFlags;
use splitbrain_core::node::Nanos;
use splitbrain_kernel::network::{Error, SocketId, Transport};
use std::rc::Rc;

pub fn create_socket(sockets: &mut Sockets, call: &Call) -> Handled {
    let [family, kind, protocol, ..] = call.arguments.map(|argument| argument as i32);
    let flags = kind & (SOCK_NONBLOCK | SOCK_CLOEXEC);
    let transport = match (family, kind & !flags, protocol) {
        // The real kernel knows no simulated socket. Without this protocol, `ss` reads the tables in /proc/net.
        (AF_NETLINK, _, libc::NETLINK_SOCK_DIAG) => return Err(Errno::EPROTONOSUPPORT),
        (AF_UNIX | AF_NETLINK, ..) => return RUN,
        (AF_INET | AF_INET6, SOCK_STREAM, 0 | libc::IPPROTO_TCP) => Transport::Tcp,
        (AF_INET | AF_INET6, SOCK_DGRAM, 0 | libc::IPPROTO_UDP) => Transport::Udp,
        (AF_INET | AF_INET6, ..) => return Err(Errno::EPROTONOSUPPORT),
        // Other families, such as vsock, can lead out of a network namespace.
        _ => return Err(Errno::EAFNOSUPPORT),
    };
    let id = sockets.network.borrow_mut().open(transport);
    sockets.network.borrow_mut().settings(id).is_ipv6 = family == AF_INET6;
    create_descriptor(call, id, SetOptions::new(), flags)
}

/// Turns the call into one that creates a Unix socket.
fn create_descriptor(call: &Call, id: SocketId, options: SetOptions, flags: i32) -> Handled {
    call.replace(libc::SYS_socket, &[AF_UNIX as u64, (SOCK_STREAM | flags) as u64, 0])?;
    Ok(Action::Run(After::Socket(id, options)))
}

pub fn add_socket(
    program: &mut Program,
    call: &Call,
    id: SocketId,
    options: SetOptions,
    result: i64,
) -> nix::Result<()> {
    let accepts = matches!(call.number, libc::SYS_accept | libc::SYS_accept4);
    if result < 0
        && accepts
        && let Ok(Descriptor::Socket(listener)) = program.descriptor(call, call.arguments[0]).as_deref()
    {
        listener.network.borrow_mut().put_back(listener.id, id);
    } else if result < 0 {
        program.sockets.network.borrow_mut().close(id);
    } else {
        let near = program.tasks.descriptors(call.process).duplicate(result as i32)?;
        let far = program.machine.connect(&near)?;
        let socket = Socket::new(id, program.sockets.network.clone(), near, far)?;
        socket.options.replace(options);
        program.tasks.descriptors(call.process).insert(result as i32, program.sockets.add(socket));
    }
    call.restore(result)
}

/// Handles a call whose first argument may be a simulated socket.
pub fn on_socket(program: &mut Program, call: &Call) -> Handled {
    let [number, second, third, ..] = call.arguments;
    let (descriptor, memory) = (program.descriptor(call, number)?, call.memory);
    let Descriptor::Socket(socket) = &*descriptor else {
        return match call.number {
            libc::SYS_connect => streams::reach(&program.machine, call, second, third),
            libc::SYS_bind => streams::bind_to_path(&program.machine, call),
            _ => RUN,
        };
    };

    program.sockets.has_called_out |= call.number == libc::SYS_connect;
    let (network, id) = (&socket.network, socket.id);
    let is_ipv6 = socket.is_ipv6();
    match call.number {
        libc::SYS_connect => return connect(program, call, &descriptor, socket),
        libc::SYS_setsockopt => return socket_options::set_option(call, socket),
        libc::SYS_getsockopt => return socket_options::get_option(call, socket),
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
            let peer = network.borrow().peer_address(id).map_err(errno)?;
            memory.put_socket_address(second, third, Some(peer), is_ipv6)?;
        }
        // Only `FIONREAD` stops a thread.
        _ => memory.write(third, &(network.borrow().available(id) as u32).to_le_bytes())?,
    }
    DONE
}

fn connect(program: &mut Program, call: &Call, descriptor: &Rc<Descriptor>, socket: &Socket) -> Handled {
    let (network, id) = (&socket.network, socket.id);
    if call.memory.family(call.arguments[1])? == libc::AF_UNSPEC {
        network.borrow_mut().disconnect(id);
        return DONE;
    }

    let peer = call.memory.socket_address(call.arguments[1], socket.is_ipv6())?;
    let is_new = match network.borrow_mut().connect(id, peer) {
        Err(Error::IsConnected) => false,
        begun => begun.map(|()| true).map_err(errno)?,
    };
    if is_new && socket.is_spent() {
        renewal::renew_descriptor(&mut program.tasks, &program.machine, call, socket, descriptor.blocks())?;
    }

    // Linux does not look for the result yet, even within one host.
    if is_new && !descriptor.blocks() && network.borrow().tcp_state(id).is_some() {
        return Err(Errno::EINPROGRESS);
    }

    let timeout = socket.settings().send_timeout;
    let connected = network.borrow_mut().connected(id);
    match connected {
        Err(Error::WouldBlock) => match await_socket(program, call, descriptor, PollFlags::POLLOUT, timeout) {
            Err(Errno::EAGAIN) if call.woken_by.is_some() => Err(Errno::EINPROGRESS),
            Err(Errno::EAGAIN) => Err(Errno::EALREADY),
            waits => waits,
        },
        ended => ended.map_err(errno).and(DONE),
    }
}

/// Returns until when a `close` waits for the peer of a socket with `SO_LINGER`, if it does.
pub fn lingers_until(program: &mut Program, call: &Call) -> Option<u64> {
    // The table has one reference and we another, so this is the last descriptor.
    let descriptor = program.tasks.descriptors(call.process).known(call.arguments[0] as i32)?;
    let (Descriptor::Socket(socket), 2) = (&*descriptor, Rc::strong_count(&descriptor)) else { return None };

    // Unread input ends the connection with a reset.
    let mut network = socket.network.borrow_mut();
    let deadline = call.began + network.settings(socket.id).linger?.0;
    let is_sending = network.unacknowledged(socket.id) > 0 && network.available(socket.id) == 0;
    (is_sending && deadline > program.clock.now() && !call.is_interrupted()).then_some(deadline)
}

pub fn accept(program: &mut Program, call: &Call, descriptor: &Rc<Descriptor>, listener: &Socket) -> Handled {
    let ([_, address, length_at, flags, ..], id) = (call.arguments, listener.id);
    let accepted = listener.network.borrow_mut().accept(id);
    let (new, peer) = match accepted {
        Err(Error::WouldBlock) => {
            let timeout = listener.settings().receive_timeout;
            return await_socket(program, call, descriptor, PollFlags::POLLIN, timeout);
        }
        accepted => accepted.map_err(errno)?,
    };

    let written = call.memory.put_socket_address(address, length_at, Some(peer), listener.is_ipv6());
    written.inspect_err(|_| listener.network.borrow_mut().close(new))?;
    program.tasks.threads[call.index].activity.vain_calls = 0;
    let flags = if call.number == libc::SYS_accept4 { flags as i32 } else { 0 };
    create_descriptor(call, new, listener.options.borrow().clone(), flags)
}

/// Decides about a call on a socket that cannot continue now.
pub fn await_socket(
    program: &mut Program,
    call: &Call,
    descriptor: &Rc<Descriptor>,
    event: PollFlags,
    timeout: Option<Nanos>,
) -> Handled {
    let deadline = timeout.map(|timeout| call.began + timeout.0);
    if !call.blocks_on(descriptor) || deadline.is_some_and(|deadline| deadline <= program.clock.now()) {
        return program.tasks.in_vain(call, Err(Errno::EAGAIN));
    }
    if !call.is_interrupted() {
        return Ok(Action::Park(Blocker::Descriptors(vec![(descriptor.clone(), event)], None), deadline));
    }
    if deadline.is_some() {
        return Err(Errno::EINTR);
    }

    // Only the kernel knows whether the handler of the signal lets the call restart.
    call.replace(libc::SYS_getpid, &[])?;
    Ok(Action::Run(After::Interruption))
}

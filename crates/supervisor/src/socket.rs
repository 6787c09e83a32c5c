//! The descriptor of a simulated TCP or UDP socket.
//!
//! The program holds one end of a pair of Unix sockets, which carries no data. The supervisor keeps it exactly as ready
//! as the simulated socket, so the kernel's `epoll`, its flags and its `dup` all work unchanged.

use nix::errno::Errno;
use nix::poll::PollFlags;
use nix::sys::socket::{MsgFlags, Shutdown, recv, send, setsockopt, shutdown, sockopt};
use splitbrain_core::node::SortedMap;
use splitbrain_kernel::network::{Error, Network, Readiness, Settings, SocketId, TcpState};
use std::cell::{Cell, RefCell, RefMut};
use std::os::fd::{AsRawFd, OwnedFd};
use std::rc::Rc;

/// The network of a machine. The supervisors of several programs can share it.
pub type SharedNetwork = Rc<RefCell<Network>>;

/// This many unread bytes make an end with the smallest buffer unwritable.
const PLUG: usize = 2048;

pub struct Socket {
    pub id: SocketId,
    pub network: SharedNetwork,
    /// A duplicate of the program's end, and the other end until the connection is over.
    pub near: OwnedFd,
    far: RefCell<Option<OwnedFd>>,
    shown: Cell<Readiness>,
    pub options: RefCell<SetOptions>,
}

/// The values that the program has set, by level and name.
pub type SetOptions = SortedMap<(i32, i32), Vec<u8>>;

fn put(end: &OwnedFd, count: usize) {
    let _ = send(end.as_raw_fd(), &[0; PLUG][..count], MsgFlags::MSG_DONTWAIT | MsgFlags::MSG_NOSIGNAL);
}

fn drain(end: &OwnedFd) {
    let _ = recv(end.as_raw_fd(), &mut [0; 2 * PLUG], MsgFlags::MSG_DONTWAIT);
}

impl Socket {
    pub fn new(id: SocketId, network: SharedNetwork, near: OwnedFd, far: OwnedFd) -> nix::Result<Self> {
        setsockopt(&near, sockopt::SndBuf, &0)?;
        let shown = Cell::new(Readiness { is_writable: true, ..Readiness::default() });
        Ok(Socket { id, network, near, far: RefCell::new(Some(far)), shown, options: RefCell::default() })
    }

    pub fn settings(&self) -> RefMut<'_, Settings> {
        RefMut::map(self.network.borrow_mut(), |network| network.settings(self.id))
    }

    pub fn is_ipv6(&self) -> bool {
        self.settings().is_ipv6
    }

    /// Returns whether its end has reported a hang-up, which cannot be undone.
    pub fn is_spent(&self) -> bool {
        self.far.borrow().is_none()
    }

    /// Continues with a new pair.
    pub fn renew(&self, near: OwnedFd, far: OwnedFd) -> nix::Result<()> {
        setsockopt(&near, sockopt::SndBuf, &0)?;
        self.shown.set(Readiness { is_writable: true, ..Readiness::default() });
        self.far.replace(Some(far));
        crate::sys::replace(&self.near, near)
    }

    /// Returns all events that `poll` can report now.
    pub fn events(&self) -> PollFlags {
        let network = self.network.borrow();
        let Readiness { is_readable, is_writable, is_at_end, is_over, has_error, .. } = network.readiness(self.id);
        let events = [
            (is_readable || is_at_end, PollFlags::POLLIN | PollFlags::POLLRDNORM),
            (is_writable, PollFlags::POLLOUT | PollFlags::POLLWRNORM),
            (is_at_end, PollFlags::from_bits_retain(nix::libc::POLLRDHUP)),
            (is_over || network.tcp_state(self.id) == Some(TcpState::Closed), PollFlags::POLLHUP),
            (has_error, PollFlags::POLLERR),
        ];
        events.into_iter().filter_map(|(holds, events)| holds.then_some(events)).collect()
    }

    /// Makes the program's end as ready as the simulated socket. Returns whether that may wake a thread.
    pub fn show(&self) -> bool {
        let new = self.network.borrow().readiness(self.id);
        let old = self.shown.replace(new);
        if new == old {
            return false;
        }
        let mut open = self.far.borrow_mut();
        let Some(far) = open.as_ref() else {
            // A read clears `POLLERR`.
            drain(&self.near);
            return false;
        };

        // One byte stands for all that can be read. Each arrival needs a new one, or an edge would be missing.
        let has_arrival = new.is_readable && (!old.is_readable || new.arrivals != old.arrivals);
        if old.is_readable && (has_arrival || !new.is_readable) {
            drain(&self.near);
        }
        if has_arrival {
            put(far, 1);
        }

        match (old.is_writable, new.is_writable) {
            (true, false) => put(&self.near, PLUG),
            (false, true) => drain(far),
            _ => {}
        }

        if new.is_over {
            // An end that closes with unread bytes gives the other one `POLLERR`.
            put(&self.near, usize::from(new.has_error));
            *open = None;
        } else if new.is_at_end && !old.is_at_end {
            let _ = shutdown(far.as_raw_fd(), Shutdown::Write);
        }
        has_arrival || new.is_at_end || (new.is_writable && !old.is_writable)
    }
}

/// The last descriptor has been closed.
impl Drop for Socket {
    fn drop(&mut self) {
        self.network.borrow_mut().close(self.id);
    }
}

pub fn errno(error: Error) -> Errno {
    match error {
        Error::WouldBlock => Errno::EAGAIN,
        Error::Refused => Errno::ECONNREFUSED,
        Error::Reset => Errno::ECONNRESET,
        Error::TimedOut => Errno::ETIMEDOUT,
        Error::BrokenPipe => Errno::EPIPE,
        Error::InUse => Errno::EADDRINUSE,
        Error::NotAvailable => Errno::EADDRNOTAVAIL,
        Error::Unreachable => Errno::ENETUNREACH,
        Error::HostUnreachable => Errno::EHOSTUNREACH,
        Error::Aborted => Errno::ECONNABORTED,
        Error::NotConnected => Errno::ENOTCONN,
        Error::IsConnected => Errno::EISCONN,
        Error::NoDestination => Errno::EDESTADDRREQ,
        Error::TooLong => Errno::EMSGSIZE,
        Error::Invalid => Errno::EINVAL,
    }
}

//! The open files of a process. The supervisor has a duplicate of each one that can block, and polls that instead.

use crate::machine::{Identity, Machine};
use crate::output::Channel;
use crate::paths::path_of;
use crate::socket::Socket;
use crate::sys;
use crate::volatile::Volatile;
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::libc::{S_IFCHR, S_IFDIR, S_IFIFO, S_IFMT, S_IFREG};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::stat::{fstat, major, makedev};
use nix::unistd::Pid;
use splitbrain_core::programs::monitor::Monitor;
use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::os::fd::{AsFd, OwnedFd, RawFd};
use std::rc::Rc;

/// What a descriptor refers to.
pub enum Descriptor {
    /// A file that is always ready.
    File,
    /// An output that the supervisor collects.
    Output(Channel),
    /// `/dev/random` or `/dev/urandom`.
    Entropy,
    /// A file or a folder of the machine itself.
    Private(OpenFile),
    /// The standard input of the first process.
    Input(OwnedFd),
    /// A file of `/proc` whose content the supervisor replaces. The duplicate has the position.
    Volatile(OwnedFd, Volatile),
    Socket(Socket),
    /// A pipe, a Unix socket or another object that can block.
    Stream(OwnedFd),
    /// The eventfd that stands in for a timerfd. A read of either returns a count.
    Timer(OwnedFd),
    /// The eventfd that stands in for a signalfd, and its set of signals.
    Signals(OwnedFd, Cell<u64>),
}

/// An open file description, which duplicates and children share.
pub struct OpenFile {
    pub file: OwnedFd,
    pub identity: Identity,
    /// Whether a write-back has failed that no sync through this description has reported.
    pub has_error: Cell<bool>,
    /// Ends when the last descriptor is closed.
    pub life: Rc<()>,
}

/// The major numbers of /dev/ptmx, and of the other ends of pseudo-terminals.
const TERMINALS: [u64; 2] = [5, 136];

impl Descriptor {
    fn of(duplicate: OwnedFd, machine: &Machine, monitor: &Monitor) -> nix::Result<Self> {
        let status = fstat(&duplicate)?;
        if let Some((_, channel)) = machine.outputs.iter().find(|(file, _)| *file == status.into()) {
            return Ok(Descriptor::Output(*channel));
        }
        let path = || std::fs::read_link(path_of(&duplicate)).unwrap_or_default();
        Ok(match status.st_mode & S_IFMT {
            S_IFCHR if [makedev(1, 8), makedev(1, 9)].contains(&status.st_rdev) => Descriptor::Entropy,
            S_IFREG if status.st_dev == machine.devices.proc => {
                Volatile::of(&path(), monitor).map_or(Descriptor::File, |kind| Descriptor::Volatile(duplicate, kind))
            }
            S_IFREG | S_IFDIR if machine.devices.own(status.into()) => {
                let (has_error, life) = Default::default();
                Descriptor::Private(OpenFile { file: duplicate, identity: status.into(), has_error, life })
            }
            S_IFCHR if TERMINALS.contains(&major(status.st_rdev)) => Descriptor::Stream(duplicate),
            S_IFIFO if Identity::from(fstat(&machine.input)?) == status.into() => Descriptor::Input(duplicate),
            // Some kernels report objects such as an eventfd as empty regular files. They have no path.
            S_IFREG if status.st_size == 0 && !path().is_absolute() => Descriptor::Stream(duplicate),
            S_IFREG | S_IFDIR | S_IFCHR => Descriptor::File,
            _ => Descriptor::Stream(duplicate),
        })
    }

    /// Returns the duplicate, if the descriptor can block.
    pub fn stream(&self) -> Option<&OwnedFd> {
        match self {
            Descriptor::Stream(duplicate)
            | Descriptor::Input(duplicate)
            | Descriptor::Timer(duplicate)
            | Descriptor::Signals(duplicate, _) => Some(duplicate),
            Descriptor::Socket(socket) => Some(&socket.near),
            Descriptor::File | Descriptor::Private(..) | Descriptor::Output(_) => None,
            Descriptor::Entropy | Descriptor::Volatile(..) => None,
        }
    }

    /// Returns the events that `poll` would report.
    pub fn poll(&self, events: PollFlags) -> PollFlags {
        if let Descriptor::Socket(socket) = self {
            return socket.events() & (events | PollFlags::POLLERR | PollFlags::POLLHUP);
        }
        let Some(stream) = self.stream() else {
            let reads = if matches!(self, Descriptor::Output(_)) { PollFlags::empty() } else { PollFlags::POLLIN };
            return events & (reads | PollFlags::POLLOUT);
        };
        crate::copies::await_closes();
        let ask = |events| {
            let mut polled = [PollFd::new(stream.as_fd(), events)];
            // A signal to the supervisor must not change the answer.
            while poll(&mut polled, PollTimeout::ZERO) == Err(Errno::EINTR) {}
            polled[0].revents()
        };

        // nix has no name for `POLLRDHUP`, and returns nothing if it is among the events.
        ask(events).unwrap_or_else(|| {
            let others = ask(events & PollFlags::all()).unwrap_or(PollFlags::empty());
            others | PollFlags::from_bits_retain(nix::libc::POLLRDHUP)
        })
    }

    pub fn is_ready(&self, events: PollFlags) -> bool {
        !self.poll(events).is_empty()
    }

    /// Returns whether it was opened only for this direction. A call in the other one fails at once.
    pub fn is_only(&self, access: OFlag) -> bool {
        let flags = self.stream().and_then(|stream| fcntl(stream, FcntlArg::F_GETFL).ok());
        flags.is_some_and(|flags| flags & OFlag::O_ACCMODE.bits() == access.bits())
    }

    pub fn blocks(&self) -> bool {
        let flags = self.stream().and_then(|stream| fcntl(stream, FcntlArg::F_GETFL).ok());
        flags.is_some_and(|flags| flags & OFlag::O_NONBLOCK.bits() == 0)
    }
}

/// The descriptors of a process that have been looked at. A duplicate keeps its file open, so it must be dropped when
/// the process closes the original.
pub struct Descriptors {
    process: OwnedFd,
    known: BTreeMap<RawFd, Rc<Descriptor>>,
}

impl Descriptors {
    pub fn new(process: Pid, parent: Option<&Descriptors>) -> nix::Result<Self> {
        let known = parent.map(|parent| parent.known.clone()).unwrap_or_default();
        Ok(Descriptors { process: sys::open_process(process)?, known })
    }

    pub fn get(&mut self, number: RawFd, machine: &Machine, monitor: &Monitor) -> nix::Result<Rc<Descriptor>> {
        if let Some(known) = self.known.get(&number) {
            return Ok(known.clone());
        }
        let descriptor = Rc::new(Descriptor::of(self.duplicate(number)?, machine, monitor)?);
        self.insert(number, descriptor.clone());
        Ok(descriptor)
    }

    pub fn duplicate(&self, number: RawFd) -> nix::Result<OwnedFd> {
        sys::copy_descriptor(self.process.as_fd(), number)
    }

    /// Returns the descriptor if it has been looked at. What a stand-in means cannot be recognized later.
    pub fn known(&self, number: RawFd) -> Option<Rc<Descriptor>> {
        self.known.get(&number).cloned()
    }

    pub fn all(&self) -> impl Iterator<Item = &Rc<Descriptor>> {
        self.known.values()
    }

    pub fn numbered(&self) -> impl Iterator<Item = (RawFd, &Rc<Descriptor>)> {
        self.known.iter().map(|(number, descriptor)| (*number, descriptor))
    }

    pub fn for_signals(&self) -> impl Iterator<Item = &Rc<Descriptor>> {
        self.known.values().filter(|known| matches!(***known, Descriptor::Signals(..)))
    }

    pub fn insert(&mut self, number: RawFd, descriptor: Rc<Descriptor>) {
        self.known.insert(number, descriptor);
    }

    pub fn forget(&mut self, numbers: RangeInclusive<u32>) {
        self.known.retain(|number, _| !numbers.contains(&(*number as u32)));
    }

    /// Forgets those that `exec` has closed.
    pub fn forget_closed(&mut self) {
        self.known.retain(|number, _| sys::copy_descriptor(self.process.as_fd(), *number).is_ok());
    }
}

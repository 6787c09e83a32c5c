//! The descriptors of a process in a snapshot.

use super::{require, unsupported};
use crate::descriptor::{Descriptor, Descriptors};
use crate::inject::AtCall;
use crate::interest::Interest;
use crate::machine::{Identity, Machine};
use crate::memory::Memory;
use crate::program::Program;
use crate::sys;
use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::libc::{self, AF_UNIX, O_ACCMODE, O_CLOEXEC, S_IFCHR, S_IFDIR, S_IFIFO, S_IFMT, S_IFREG, S_IFSOCK};
use nix::poll::PollFlags;
use nix::sys::socket::{UnixAddr, getpeername, getsockname, getsockopt, sockopt};
use nix::sys::stat::{fstat, major};
use splitbrain_core::node::{Entry, SortedMap};
use std::fs::{read_dir, read_link, read_to_string};
use std::io;
use std::os::fd::{AsRawFd, OwnedFd};
use std::path::PathBuf;

/// The major number of `/dev/null` and its like.
const MEMORY_DEVICES: u64 = 1;

pub struct OpenFiles {
    /// By their numbers.
    all: SortedMap<u64, Open>,
    identities: Vec<Identity>,
}

/// A descriptor. It is equal in the saved process and the rebuilt one.
#[derive(PartialEq, Eq)]
struct Open {
    source: Source,
    flags: i32,
    events: PollFlags,
    locks: Vec<Lock>,
}

#[derive(PartialEq, Eq)]
enum Source {
    /// The standard stream of the machine that a new process has under this number.
    Standard(u64),
    DuplicateOf(u64),
    Path {
        path: PathBuf,
        position: u64,
    },
    /// An end of a pipe, or with a type, of a pair of Unix sockets. `first` is the lowest descriptor of both ends.
    End {
        first: u64,
        side: usize,
        socket_type: Option<i32>,
    },
    Counter {
        count: u64,
        is_semaphore: bool,
    },
    Epoll(Vec<Interest>),
    /// That of a simulated socket.
    StandIn,
}

#[derive(PartialEq, Eq)]
struct Lock {
    /// That of `fcntl`, or `None` for `flock`.
    command: Option<i32>,
    is_exclusive: bool,
    start: u64,
    /// 0 is the rest of the file.
    length: u64,
}

/// What the kernel shows of a descriptor.
struct Seen {
    number: u64,
    duplicate: OwnedFd,
    status: libc::stat,
    target: PathBuf,
    description: String,
    events: PollFlags,
    is_stand_in: bool,
}

impl Seen {
    fn all(program: &Program) -> io::Result<Vec<Seen>> {
        let (process, descriptors) = (program.first_process, &program.tasks.processes[0].descriptors);
        let mut all = Vec::new();
        for entry in read_dir(format!("/proc/{process}/fd"))? {
            let entry = entry?;
            let number: u64 = entry.file_name().to_string_lossy().parse().map_err(io::Error::other)?;
            let duplicate = descriptors.duplicate(number as i32)?;
            all.push(Seen {
                number,
                status: fstat(&duplicate)?,
                target: read_link(entry.path())?,
                description: read_to_string(format!("/proc/{process}/fdinfo/{number}"))?,
                events: Descriptor::Stream(duplicate.try_clone()?).poll(PollFlags::POLLIN | PollFlags::POLLOUT),
                is_stand_in: matches!(descriptors.known(number as i32).as_deref(), Some(Descriptor::Socket(_))),
                duplicate,
            });
        }
        Ok(all)
    }

    fn value(&self, key: &str, radix: u32) -> io::Result<u64> {
        let value =
            self.description.lines().find_map(|line| u64::from_str_radix(line.strip_prefix(key)?.trim(), radix).ok());
        value.ok_or_else(|| unsupported(&format!("a descriptor whose `{key}` this kernel does not show")))
    }

    fn is(&self, other: &Seen) -> bool {
        Identity::from(self.status) == other.status.into()
    }

    fn source(&self, all: &[Seen], machine: &Machine) -> io::Result<Source> {
        for lower in all.iter().filter(|other| other.number < self.number && self.is(other)) {
            if sys::is_same_file(&self.duplicate, &lower.duplicate)? {
                return Ok(Source::DuplicateOf(lower.number));
            }
        }
        if self.is_stand_in {
            return Ok(Source::StandIn);
        }

        let kind = self.status.st_mode & S_IFMT;
        let is_empty = || rustix::io::ioctl_fionread(&self.duplicate) == Ok(0);
        require(!matches!(kind, S_IFIFO | S_IFSOCK) || is_empty(), "unread bytes in a pipe or a Unix socket")?;
        let standard = [fstat(&machine.input)?.into(), machine.outputs[0].0, machine.outputs[1].0];
        if let Some(number) = standard.iter().position(|stream| *stream == self.status.into()) {
            return Ok(Source::Standard(number as u64));
        }

        match (self.target.to_str().unwrap_or_default(), kind) {
            ("anon_inode:[eventfd]", _) => Ok(Source::Counter {
                count: self.value("eventfd-count:", 16)?,
                is_semaphore: self.value("eventfd-semaphore:", 10)? != 0,
            }),
            // Only taking the events would show their order.
            ("anon_inode:[eventpoll]", _) if self.events.is_empty() => {
                Ok(Source::Epoll(Interest::all(self.number, &self.description)))
            }
            (_, S_IFIFO) if !self.target.is_absolute() => {
                let first = all.iter().find(|other| self.is(other)).map_or(self.number, |first| first.number);
                let side = usize::from(self.value("flags:", 8)? as i32 & O_ACCMODE != libc::O_RDONLY);
                Ok(Source::End { first, side, socket_type: None })
            }
            (_, S_IFSOCK) => self.end_of_pair(all),
            (_, S_IFREG | S_IFDIR | S_IFCHR) if self.target.is_absolute() => self.path(machine),
            (target, _) => Err(unsupported(&format!("the descriptor of {target}"))),
        }
    }

    fn path(&self, machine: &Machine) -> io::Result<Source> {
        let (kind, position) = (self.status.st_mode & S_IFMT, self.value("pos:", 10)?);
        require(self.status.st_nlink > 0, "an open file without a name")?;
        require(self.status.st_dev != machine.devices.proc, "an open file of /proc")?;
        require(kind != S_IFCHR || major(self.status.st_rdev) == MEMORY_DEVICES, "a terminal")?;
        require(kind != S_IFDIR || position == 0, "a folder that is being read")?;
        Ok(Source::Path { path: self.target.clone(), position })
    }

    /// The two sockets of a `socketpair` have consecutive inodes. One that reports a hang-up has lost its peer.
    fn end_of_pair(&self, all: &[Seen]) -> io::Result<Source> {
        let is_unnamed = |address: nix::Result<UnixAddr>| address.is_ok_and(|address| address.is_unnamed());
        let socket = self.duplicate.as_raw_fd();
        require(is_unnamed(getsockname(socket)) && is_unnamed(getpeername(socket)), "a Unix socket with a name")?;
        let socket_type = Some(getsockopt(&self.duplicate, sockopt::SockType)? as i32);
        if self.events.contains(PollFlags::POLLHUP) {
            return Ok(Source::End { first: self.number, side: 0, socket_type });
        }

        let is_open = |it: &&Seen| {
            it.status.st_mode & S_IFMT == S_IFSOCK && !it.is_stand_in && !it.events.contains(PollFlags::POLLHUP)
        };
        let sockets = SortedMap::from_iter(all.iter().rev().filter(is_open).map(|it| (it.status.st_ino, it.number)));
        let rank = sockets.range(..self.status.st_ino).count();
        let peer = sockets.iter().nth(rank ^ 1).filter(|(inode, _)| inode.abs_diff(self.status.st_ino) == 1);
        let (_, peer) = peer.ok_or_else(|| unsupported("a Unix socket whose peer is unknown"))?;
        Ok(Source::End { first: self.number.min(*peer), side: rank % 2, socket_type })
    }
}

impl Lock {
    fn parse(line: &str) -> Option<Lock> {
        let ["lock:", _, kind, _, mode, _, _, start, end] = line.split_whitespace().collect::<Vec<_>>()[..] else {
            return None;
        };
        let command = (kind != "FLOCK").then_some(if kind == "POSIX" { libc::F_SETLK } else { libc::F_OFD_SETLK });
        let start = start.parse().ok()?;
        let length = end.parse().map_or(0, |end: u64| end + 1 - start);
        Some(Lock { command, is_exclusive: mode == "WRITE", start, length })
    }

    fn take(&self, thread: AtCall, number: u64) -> nix::Result<u64> {
        let Some(command) = self.command else {
            let operation = libc::LOCK_NB | if self.is_exclusive { libc::LOCK_EX } else { libc::LOCK_SH };
            return thread.inject(libc::SYS_flock, [number, operation as u64]);
        };
        let kind = if self.is_exclusive { libc::F_WRLCK } else { libc::F_RDLCK };
        let range = [kind as u64, self.start, self.length, 0].map(u64::to_le_bytes);
        thread.with_bytes(range.as_flattened(), |range| thread.inject(libc::SYS_fcntl, [number, command as u64, range]))
    }
}

impl OpenFiles {
    pub fn of(program: &Program) -> io::Result<OpenFiles> {
        let seen = Seen::all(program)?;
        let open = |it: &Seen| {
            let (source, flags) = (it.source(&seen, &program.machine)?, it.value("flags:", 8)? as i32);
            let locks = it.description.lines().filter_map(Lock::parse).collect();
            Ok((it.number, Open { source, flags, events: it.events, locks }))
        };
        let all = seen.iter().map(open).collect::<io::Result<_>>()?;
        Ok(OpenFiles { all, identities: seen.iter().map(|it| it.status.into()).collect() })
    }

    /// Gives a new process all descriptors under their numbers.
    pub fn create(&self, thread: AtCall) -> nix::Result<()> {
        // The new ones wait above all numbers until they get their own.
        let above = self.all.last_key_value().map_or(0, |(highest, _)| highest + 1).max(3);
        let lift = |low| thread.inject(libc::SYS_fcntl, [low, libc::F_DUPFD as u64, above]);
        let lifted = |low| lift(low).and_then(|high| thread.inject(libc::SYS_close, [low]).and(Ok(high)));
        let standard = [lifted(0)?, lifted(1)?, lifted(2)?];

        let (mut ends, mut waiting) = (SortedMap::new(), Vec::new());
        for Open { source, flags, .. } in self.all.values() {
            waiting.push(match *source {
                Source::Standard(number) => standard[number as usize],
                Source::DuplicateOf(original) => original,
                Source::End { first, side, socket_type } => {
                    if let Entry::Vacant(both) = ends.entry(first) {
                        let [one, other] = create_ends(thread, socket_type)?;
                        both.insert([lifted(one)?, lifted(other)?]);
                    }
                    ends[&first][side]
                }
                _ => lifted(source.create(thread, *flags)?)?,
            });
        }

        for ((number, open), new) in self.all.iter().zip(waiting) {
            thread.inject(libc::SYS_dup3, [new, *number, (open.flags & O_CLOEXEC) as u64])?;
        }
        thread.inject(libc::SYS_close_range, [above, u32::MAX.into(), 0]).map(drop)
    }

    /// Sets their flags, locks and interests, once the stand-ins are connected. Returns the new identity of each file.
    pub fn complete(&self, thread: AtCall, program: &Program) -> io::Result<SortedMap<Identity, Identity>> {
        let descriptors: &Descriptors = &program.tasks.processes[0].descriptors;
        for (number, Open { source, flags, locks, .. }) in &self.all {
            if flags & libc::O_PATH == 0 {
                fcntl(descriptors.duplicate(*number as i32)?, FcntlArg::F_SETFL(OFlag::from_bits_retain(*flags)))?;
            }
            locks.iter().try_for_each(|lock| lock.take(thread, *number).map(drop))?;

            if let Source::Epoll(interests) = source {
                interests.iter().try_for_each(|interest| interest.add(thread))?;
                // A file that is ready has just made an edge, which the program has had before.
                let room = vec![0; (interests.len() + 1) * size_of::<libc::epoll_event>()];
                let most = interests.len() as u64 + 1;
                thread.with_bytes(&room, |to| thread.inject(libc::SYS_epoll_wait, [*number, to, most, 0]))?;
            }
        }

        let rebuilt = OpenFiles::of(program)?;
        require(rebuilt.all == self.all, "the state of these descriptors")?;
        Ok(self.identities.iter().copied().zip(rebuilt.identities).collect())
    }
}

impl Source {
    /// Returns the lowest free descriptor with a new file of this kind.
    fn create(&self, thread: AtCall, flags: i32) -> nix::Result<u64> {
        match self {
            Source::Path { path, position } => {
                let file = thread.open(path, flags)?;
                if *position > 0 {
                    thread.inject(libc::SYS_lseek, [file, *position, libc::SEEK_SET as u64])?;
                }
                Ok(file)
            }
            Source::Counter { count, is_semaphore } => {
                let flags = if *is_semaphore { libc::EFD_SEMAPHORE } else { 0 };
                thread.inject(libc::SYS_eventfd2, [*count, flags as u64])
            }
            Source::Epoll(_) => thread.inject(libc::SYS_epoll_create1, [0]),
            Source::StandIn => thread.inject(libc::SYS_socket, [AF_UNIX as u64, libc::SOCK_STREAM as u64, 0]),
            Source::Standard(_) | Source::DuplicateOf(_) | Source::End { .. } => unreachable!("others share its file"),
        }
    }
}

fn create_ends(thread: AtCall, socket_type: Option<i32>) -> nix::Result<[u64; 2]> {
    thread.with_bytes(&[0; 8], |to| {
        match socket_type {
            Some(kind) => thread.inject(libc::SYS_socketpair, [AF_UNIX as u64, kind as u64, 0, to])?,
            None => thread.inject(libc::SYS_pipe2, [to, 0])?,
        };
        Memory(thread.id).words(to).map(|[both]| [both & u64::from(u32::MAX), both >> 32])
    })
}

//! Gives a socket that connects again a new stand-in. The old one has reported a hang-up, which cannot be undone.

use super::call::Call;
use crate::machine::Machine;
use crate::socket::Socket;
use crate::tasks::Tasks;
use nix::libc::{self, AF_UNIX, SOCK_CLOEXEC, SOCK_NONBLOCK, SOCK_STREAM};
use nix::unistd::Pid;

/// An entry in the interest list of an epoll instance.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Interest {
    epoll: u64,
    events: u32,
    data: u64,
}

impl Interest {
    /// Returns all entries for a descriptor. See proc_pid_fdinfo(5).
    fn all(thread: Pid, descriptor: u64) -> Vec<Interest> {
        let mut all = Vec::new();
        for entry in std::fs::read_dir(format!("/proc/{thread}/fdinfo")).into_iter().flatten().flatten() {
            let Some(epoll) = entry.file_name().to_str().and_then(|name| name.parse().ok()) else { continue };
            let text = std::fs::read_to_string(entry.path()).unwrap_or_default();
            all.extend(text.lines().filter_map(|line| Interest::parse(epoll, line, descriptor)));
        }
        all.sort();
        all
    }

    fn parse(epoll: u64, line: &str, descriptor: u64) -> Option<Interest> {
        let ["tfd:", target, "events:", events, "data:", data, ..] = line.split_whitespace().collect::<Vec<_>>()[..]
        else {
            return None;
        };
        let (events, data) = (u32::from_str_radix(events, 16).ok()?, u64::from_str_radix(data, 16).ok()?);
        (target.parse() == Ok(descriptor)).then_some(Interest { epoll, events, data })
    }

    /// Returns its `epoll_event`, which has no padding.
    fn event(&self) -> Vec<u8> {
        [&self.events.to_le_bytes()[..], &self.data.to_le_bytes()].concat()
    }
}

/// The descriptor keeps its number, its flags and its place in interest lists.
pub fn renew_descriptor(
    tasks: &mut Tasks,
    machine: &Machine,
    call: &Call,
    socket: &Socket,
    blocks: bool,
) -> nix::Result<()> {
    let (thread, number) = (&tasks.threads[call.index], call.arguments[0]);
    let kind = if blocks { SOCK_STREAM } else { SOCK_STREAM | SOCK_NONBLOCK };
    let closes_on_exec = thread.inject(libc::SYS_fcntl, [number, libc::F_GETFD as u64, 0, 0])? != 0;
    let interests = Interest::all(thread.id, number);

    let new = thread.inject(libc::SYS_socket, [AF_UNIX as u64, kind as u64, 0, 0])?;
    thread.inject(libc::SYS_dup3, [new, number, if closes_on_exec { SOCK_CLOEXEC as u64 } else { 0 }, 0])?;
    thread.inject(libc::SYS_close, [new, 0, 0, 0])?;

    let near = tasks.descriptors(call.process).duplicate(number as i32)?;
    let far = machine.connect(&near)?;
    socket.renew(near, far)?;
    socket.show();

    let thread = &tasks.threads[call.index];
    for interest in interests {
        let add =
            |event| thread.inject(libc::SYS_epoll_ctl, [interest.epoll, libc::EPOLL_CTL_ADD as u64, number, event]);
        thread.with_bytes(&interest.event(), add)?;
    }
    Ok(())
}

//! Gives a socket that connects again a new stand-in. The old one has reported a hang-up, which cannot be undone.

use super::call::Call;
use crate::interest::Interest;
use crate::machine::Machine;
use crate::socket::Socket;
use crate::tasks::Tasks;
use nix::libc::{self, AF_UNIX, SOCK_CLOEXEC, SOCK_NONBLOCK, SOCK_STREAM};
use nix::unistd::Pid;

/// Returns the entries for a descriptor in the interest lists of all epoll instances.
fn interests_in(thread: Pid, descriptor: u64) -> Vec<Interest> {
    let mut all = Vec::new();
    for entry in std::fs::read_dir(format!("/proc/{thread}/fdinfo")).into_iter().flatten().flatten() {
        let Some(epoll) = entry.file_name().to_str().and_then(|name| name.parse().ok()) else { continue };
        all.extend(Interest::all(epoll, &std::fs::read_to_string(entry.path()).unwrap_or_default()));
    }
    all.retain(|interest| interest.target == descriptor);
    all.sort_unstable();
    all
}

/// The descriptor keeps its number, its flags and its place in interest lists.
pub fn renew_descriptor(
    tasks: &mut Tasks,
    machine: &Machine,
    call: &Call,
    socket: &Socket,
    blocks: bool,
) -> nix::Result<()> {
    let (thread, number) = (tasks.threads[call.index].at_call(), call.arguments[0]);
    let kind = if blocks { SOCK_STREAM } else { SOCK_STREAM | SOCK_NONBLOCK };
    let closes_on_exec = thread.inject(libc::SYS_fcntl, [number, libc::F_GETFD as u64, 0, 0])? != 0;
    let interests = interests_in(thread.id, number);

    let new = thread.inject(libc::SYS_socket, [AF_UNIX as u64, kind as u64, 0, 0])?;
    thread.inject(libc::SYS_dup3, [new, number, if closes_on_exec { SOCK_CLOEXEC as u64 } else { 0 }, 0])?;
    thread.inject(libc::SYS_close, [new, 0, 0, 0])?;

    let near = tasks.descriptors(call.process).duplicate(number as i32)?;
    let far = machine.connect(&near)?;
    socket.renew(near, far)?;
    socket.show();

    interests.iter().try_for_each(|interest| interest.add(thread))
}

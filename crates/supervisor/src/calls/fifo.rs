//! The `open` of a named pipe, which waits until the other end is open too. See fifo(7).
//!
//! The kernel cannot let two opens meet, because only one thread runs at a time. Once both ends are there, the
//! supervisor therefore holds a *bridge*: a descriptor for both directions, which lasts until each open has returned.

use super::call::{Action, After, Call, Handled};
use crate::descriptor::Descriptor;
use crate::machine::Identity;
use crate::paths::path_of;
use crate::tasks::Tasks;
use crate::thread::{Blocker, Reason};
use nix::errno::Errno;
use nix::fcntl::{OFlag, open};
use nix::libc;
use nix::sys::stat::Mode;
use nix::unistd::read;
use std::os::fd::OwnedFd;
use std::rc::Rc;

fn reopen(fifo: &OwnedFd, access: OFlag) -> nix::Result<OwnedFd> {
    open(&path_of(fifo), access | OFlag::O_NONBLOCK | OFlag::O_CLOEXEC, Mode::empty())
}

/// Returns whether an open in this direction would find its other end.
fn has_other_end(fifo: &OwnedFd, access: OFlag) -> nix::Result<bool> {
    crate::copies::await_closes();
    match reopen(fifo, access) {
        Err(Errno::ENXIO) => Ok(false),
        // An empty pipe without a writer is at its end.
        Ok(end) if access == OFlag::O_RDONLY => {
            Ok(rustix::io::ioctl_fionread(&end).unwrap_or(0) > 0 || read(&end, &mut [0]) == Err(Errno::EAGAIN))
        }
        end => end.map(|_| true),
    }
}

/// Returns `None` if the kernel can execute the call like any other `open`.
pub fn open_fifo(tasks: &mut Tasks, call: &Call, handle: &OwnedFd, fifo: Identity, flags: i32) -> Option<Handled> {
    let access = OFlag::from_bits_retain(flags & libc::O_ACCMODE);
    let is_partner = |index: &usize| match tasks.threads[*index].blocker() {
        Some(&Blocker::Fifo { fifo: awaited, access: own }) => awaited == fifo && own != access,
        _ => false,
    };
    let partners: Vec<usize> = (0..tasks.threads.len()).filter(is_partner).collect();

    if partners.is_empty() {
        let may_wait = access != OFlag::O_RDWR && flags & libc::O_NONBLOCK == 0;
        let waits = may_wait && !has_other_end(handle, access).ok()?;
        return waits.then(|| call.wait(Blocker::Fifo { fifo, access }));
    }

    let bridge = Rc::new(Descriptor::Stream(reopen(handle, OFlag::O_RDWR).ok()?));
    for partner in partners {
        tasks.threads[partner].held = Some(bridge.clone());
        tasks.threads[partner].wake(Reason::Event);
    }
    Some(Ok(Action::Run(After::Fifo(bridge))))
}

//! Finds the file that an `open` would get, and keeps programs from the named pipes and the devices of the host.
//!
//! A read-only mount protects neither. The check must come before the call, because opening a pipe already wakes the
//! process at its other end. Only one thread runs at a time, so the program cannot change the path in between.

use super::call::Call;
use crate::machine::Devices;
use crate::tasks::Tasks;
use nix::errno::Errno;
use nix::libc::{self, AT_FDCWD, O_CLOEXEC, O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_PATH};
use nix::sys::stat::{major, minor};
use std::os::fd::OwnedFd;

/// The numbers of `null`, `zero`, `full`, `random` and `urandom`, which every machine has.
const HARMLESS_DEVICES: [(u64, u64); 5] = [(1, 3), (1, 5), (1, 7), (1, 8), (1, 9)];

/// Returns a handle of the file, or `None` if the call can open only a folder, a new file or nothing.
pub fn target(tasks: &mut Tasks, call: &Call, flags: i32) -> nix::Result<Option<OwnedFd>> {
    let is_new = flags & (O_CREAT | O_EXCL) == O_CREAT | O_EXCL;
    if is_new || flags & (O_PATH | O_DIRECTORY) != 0 {
        return Ok(None);
    }

    // This takes no further stop of the thread. It finds most files, but none behind a link of `/proc`.
    let named = match call.number {
        libc::SYS_open | libc::SYS_creat => Some(call.path(0)),
        libc::SYS_openat => Some(call.path_at(0)),
        // `openat2` can have its own rules for paths.
        _ => None,
    };
    if let Some(handle) = named.and_then(|named| named.open(flags & O_NOFOLLOW == 0).ok()) {
        return Ok(Some(handle));
    }
    as_thread(tasks, call, flags)
}

/// Lets the thread itself follow the path. A handle has no effect on its file.
fn as_thread(tasks: &mut Tasks, call: &Call, flags: i32) -> nix::Result<Option<OwnedFd>> {
    let thread = tasks.threads[call.index].at_call();
    let [first, second, third, ..] = call.arguments;
    let flags = (O_PATH | O_CLOEXEC | flags & O_NOFOLLOW) as u64;

    let opened = match call.number {
        libc::SYS_openat => thread.inject(libc::SYS_openat, [first, second, flags]),
        libc::SYS_openat2 => {
            let [_, _, rules] = call.memory.words(third)?;
            let how = [flags, 0, rules].map(u64::to_le_bytes);
            let open = |address| thread.inject(libc::SYS_openat2, [first, second, address, size_of_val(&how) as u64]);
            thread.with_bytes(how.as_flattened(), open)
        }
        _ => thread.inject(libc::SYS_openat, [AT_FDCWD as u64, first, flags]),
    };
    let number = match opened {
        // The call may create the file.
        Err(Errno::ENOENT) => return Ok(None),
        opened => opened?,
    };

    let handle = tasks.descriptors(call.process).duplicate(number as i32);
    thread.inject(libc::SYS_close, [number])?;
    handle.map(Some)
}

/// Returns whether a file leads to a process or a device of the host.
pub fn leads_outside(status: &libc::stat, devices: &Devices) -> bool {
    match status.st_mode & libc::S_IFMT {
        libc::S_IFIFO => !devices.own((*status).into()) && status.st_dev != devices.pipes,
        libc::S_IFCHR => {
            let is_harmless = HARMLESS_DEVICES.contains(&(major(status.st_rdev), minor(status.st_rdev)));
            !is_harmless && status.st_dev != devices.terminals
        }
        libc::S_IFBLK => true,
        _ => false,
    }
}

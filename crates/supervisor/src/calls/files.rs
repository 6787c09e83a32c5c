//! Opening, closing and duplicating descriptors.

use super::call::{Action, After, Call, Handled, RUN};
use super::{fifo, sockets};
use crate::program::Program;
use crate::tasks::Tasks;
use crate::thread::Blocker;
use nix::libc::{self, CLOSE_RANGE_CLOEXEC, F_DUPFD, F_DUPFD_CLOEXEC, O_ACCMODE, O_CREAT, O_TRUNC, O_WRONLY};
use std::sync::atomic::Ordering::Relaxed;

pub fn open(program: &mut Program, call: &Call) -> Handled {
    let (path, flags) = match (call.number, call.arguments) {
        (libc::SYS_creat, [path, ..]) => (path, O_WRONLY | O_CREAT | O_TRUNC),
        (libc::SYS_openat2, [_, path, how, ..]) => (path, call.memory.words::<1>(how)?[0] as i32),
        (libc::SYS_open, [path, flags, ..]) | (_, [_, path, flags, ..]) => (path, flags as i32),
    };

    program.files.has_direct_io |= flags & libc::O_DIRECT != 0;

    // Finding the file costs as much as opening it, and most machines never have a named pipe.
    if program.machine.has_fifos.load(Relaxed) {
        let has_folder = matches!(call.number, libc::SYS_openat | libc::SYS_openat2);
        let named = if has_folder { call.path_at(0) } else { call.path(0) };
        if let Some(handled) = fifo::open_fifo(&mut program.tasks, &program.machine, call, &named, flags) {
            return handled;
        }
    }
    if flags & (O_ACCMODE | O_CREAT | O_TRUNC) == 0 { RUN } else { Ok(Action::Run(After::Open { path, flags })) }
}

pub fn close(program: &mut Program, call: &Call) -> Handled {
    let [first, last, flags, ..] = call.arguments.map(|argument| argument as u32);
    if call.number == libc::SYS_close {
        if let Some(deadline) = sockets::lingers_until(program, call) {
            return Ok(Action::Park(Blocker::Network, Some(deadline)));
        }
        program.tasks.descriptors(call.process).forget(first..=first);
    } else if flags & CLOSE_RANGE_CLOEXEC == 0 {
        program.tasks.descriptors(call.process).forget(first..=last);
    }
    program.tasks.retry_locks();
    RUN
}

pub fn duplicate(tasks: &mut Tasks, call: &Call) -> Handled {
    let [old, second, ..] = call.arguments.map(|argument| argument as u32);
    if call.number == libc::SYS_fcntl && !matches!(second as i32, F_DUPFD | F_DUPFD_CLOEXEC) {
        return RUN;
    }
    let descriptors = tasks.descriptors(call.process);
    let known = descriptors.known(old as i32);
    if matches!(call.number, libc::SYS_dup2 | libc::SYS_dup3) {
        // The call leaves the second descriptor alone if the first one is bad.
        descriptors.duplicate(old as i32)?;
        descriptors.forget(second..=second);
        tasks.retry_locks();
    }
    Ok(Action::Run(known.map_or(After::Nothing, After::Duplicate)))
}

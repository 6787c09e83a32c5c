//! Opening, closing and duplicating descriptors.

use super::call::{Action, After, Call, Handled, RUN};
use super::{fifo, opening, sockets};
use crate::program::Program;
use crate::tasks::Tasks;
use crate::thread::Blocker;
use nix::errno::Errno;
use nix::libc::{self, CLOSE_RANGE_CLOEXEC, F_DUPFD, F_DUPFD_CLOEXEC, O_ACCMODE, O_CREAT, O_TRUNC, O_WRONLY};
use nix::sys::stat::fstat;

pub fn open(program: &mut Program, call: &Call) -> Handled {
    let (path, flags) = match (call.number, call.arguments) {
        (libc::SYS_creat, [path, ..]) => (path, O_WRONLY | O_CREAT | O_TRUNC),
        (libc::SYS_openat2, [_, path, how, ..]) => (path, call.memory.words::<1>(how)?[0] as i32),
        (libc::SYS_open, [path, flags, ..]) | (_, [_, path, flags, ..]) => (path, flags as i32),
    };

    program.files.has_direct_io |= flags & libc::O_DIRECT != 0;

    // The thread has waited for the other end of a named pipe, which has come.
    if let Some(bridge) = program.tasks.threads[call.index].held.take() {
        return Ok(Action::Run(After::Fifo(bridge)));
    }

    if let Some(handle) = opening::target(&mut program.tasks, call, flags)? {
        let (status, devices) = (fstat(&handle)?, &program.machine.devices);
        if opening::leads_outside(&status, devices) {
            return Err(Errno::EACCES);
        }

        let is_named_pipe = status.st_mode & libc::S_IFMT == libc::S_IFIFO && devices.own(status.into());
        if is_named_pipe && let Some(handled) = fifo::open_fifo(&mut program.tasks, call, &handle, status.into(), flags)
        {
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

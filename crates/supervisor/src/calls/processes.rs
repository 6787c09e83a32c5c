//! Creating threads and processes, and waiting for children and signals.

use super::call::{Action, After, Call, Handled, RUN, unsupported};
use crate::inject::rewound;
use crate::tasks::Tasks;
use crate::thread::{Blocker, Reason, pending_signals};
use nix::errno::Errno;
use nix::libc::{self, WNOHANG};
use nix::sys::ptrace;

impl Call {
    /// Returns which argument of `wait4` or `waitid` has its options. The address for the use of resources follows.
    fn index_of_options(&self) -> usize {
        if self.number == libc::SYS_waitid { 3 } else { 2 }
    }

    fn waits_for_child(&self) -> bool {
        self.arguments[self.index_of_options()] as i32 & WNOHANG == 0
    }
}

pub fn create(call: &Call) -> Handled {
    const NAMESPACES: i32 = libc::CLONE_NEWNS
        | libc::CLONE_NEWCGROUP
        | libc::CLONE_NEWUTS
        | libc::CLONE_NEWIPC
        | libc::CLONE_NEWUSER
        | libc::CLONE_NEWPID
        | libc::CLONE_NEWNET;
    let flags = call.arguments[0] as i32;

    // The supervisor keeps one table of descriptors for each process.
    let shares_as_usual = (flags & libc::CLONE_THREAD == 0) == (flags & libc::CLONE_FILES == 0);
    if flags & (NAMESPACES | libc::CLONE_UNTRACED) != 0 || !shares_as_usual {
        return unsupported(&format!("makes the system call `clone` with the flags {flags:#x}"));
    }
    RUN
}

/// The kernel reports the end of a process's first thread only after all others, so that thread must be the last.
pub fn exit_thread(tasks: &Tasks, call: &Call) -> Handled {
    let has_siblings = tasks.count_threads(call.process) > 1;
    if call.memory.0 == call.process && has_siblings { Ok(Action::Park(Blocker::Siblings, None)) } else { RUN }
}

pub fn await_child(tasks: &mut Tasks, call: &Call) -> Handled {
    if std::mem::take(&mut tasks.threads[call.index].lacks_child) && call.waits_for_child() {
        tasks.threads[call.index].lacks_child = !call.is_interrupted();
        return call.wait(Blocker::Child);
    }

    let mut arguments = call.arguments;
    arguments[call.index_of_options()] |= WNOHANG as u64;
    call.replace(call.number, &arguments)?;
    Ok(Action::Run(After::Child))
}

/// If no child has ended and the call should block, makes the thread repeat the call. That one then waits.
pub fn looked_for_child(tasks: &mut Tasks, call: &Call, result: i64) -> nix::Result<()> {
    // `waitid` also returns 0 if it has found a child, whose ID is then in the third word of its result.
    let found = if call.number == libc::SYS_waitid && result == 0 {
        call.memory.half_word(call.arguments[2] + 16).unwrap_or(1).into()
    } else {
        result
    };

    match found {
        0 if call.waits_for_child() => {
            tasks.threads[call.index].lacks_child = true;
            return ptrace::setregs(call.memory.0, rewound(call.registers));
        }
        0 => tasks.threads[call.index].activity.vain_calls += 1,
        1.. => call.memory.put_words(call.arguments[call.index_of_options() + 1], [0; 18])?,
        _ => {}
    }
    call.restore(result)
}

pub fn await_signal(call: &Call) -> Handled {
    if call.number == libc::SYS_pause {
        return call.wait(Blocker::Time);
    }
    let [set] = call.memory.words(call.arguments[0])?;
    if call.number == libc::SYS_rt_sigsuspend {
        return call.wait(Blocker::Descriptors(Vec::new(), Some(set)));
    }

    let deadline = call.memory.time(call.arguments[2], 1)?.map(|timeout| call.began + timeout);
    match call.woken_by {
        _ if pending_signals(call.memory.0) & set != 0 => Ok(Action::Run(After::Signal)),
        Some(Reason::Timeout) => Err(Errno::EAGAIN),
        Some(Reason::Signal) => Err(Errno::EINTR),
        Some(Reason::Event | Reason::Failure) | None => Ok(Action::Park(Blocker::Signals(set), deadline)),
    }
}

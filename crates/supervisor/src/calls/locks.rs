//! Locks on files. The kernel keeps them, and the supervisor does the waiting.

use super::call::{Call, DONE, Handled, RUN};
use crate::tasks::Tasks;
use crate::thread::Blocker;
use nix::errno::Errno;
use nix::libc::{self, F_OFD_SETLK, F_OFD_SETLKW, F_SETLK, F_SETLKW, LOCK_NB};

impl Call {
    pub(super) fn is_lock(&self) -> bool {
        self.number == libc::SYS_flock
            || matches!(self.arguments[1] as i32, F_SETLK | F_SETLKW | F_OFD_SETLK | F_OFD_SETLKW)
    }
}

pub fn lock(tasks: &mut Tasks, call: &Call) -> Handled {
    let [descriptor, command, range, ..] = call.arguments;
    let without_wait = match command as i32 {
        operation if call.number == libc::SYS_flock => operation | LOCK_NB,
        F_SETLKW => F_SETLK,
        F_OFD_SETLKW => F_OFD_SETLK,
        command => command,
    };

    // Any of these calls can release a lock or make it weaker. A repeated failure cannot.
    if call.woken_by.is_none() {
        tasks.retry_locks();
    }
    if without_wait == command as i32 {
        return RUN;
    }
    match tasks.threads[call.index].at_call().inject(call.number, [descriptor, without_wait as u64, range, 0]) {
        Err(Errno::EAGAIN) => call.wait(Blocker::Lock),
        result => {
            tasks.retry_locks();
            result.and(DONE)
        }
    }
}

//! The semaphores of System V. The kernel keeps them, and the supervisor does the waiting. See semop(2).

use super::call::{Action, Call, DONE, Handled, RUN};
use crate::tasks::Tasks;
use crate::thread::{Blocker, Reason};
use nix::errno::Errno;
use nix::libc::{self, IPC_NOWAIT};

/// A `timespec` with which the call never waits.
const NO_TIME: [u8; 16] = [0; 16];

pub fn semaphores(tasks: &mut Tasks, call: &Call) -> Handled {
    // It can set a value or remove the set.
    if call.number == libc::SYS_semctl {
        tasks.retry_locks();
        return RUN;
    }

    let [set, operations, count, timeout, ..] = call.arguments;
    let timeout = if call.number == libc::SYS_semtimedop { call.memory.time(timeout, 1)? } else { None };

    let thread = tasks.threads[call.index].at_call();
    let attempt = |no_time| thread.inject(libc::SYS_semtimedop, [set, operations, count, no_time]);
    match thread.with_bytes(&NO_TIME, attempt) {
        Ok(_) => {
            tasks.retry_locks();
            DONE
        }
        Err(Errno::EINVAL) if call.woken_by.is_some() => Err(Errno::EIDRM),
        Err(Errno::EAGAIN) if call.is_interrupted() => Err(Errno::EINTR),
        Err(Errno::EAGAIN) if call.woken_by != Some(Reason::Timeout) && call.may_wait_for_semaphores()? => {
            Ok(Action::Park(Blocker::Lock, timeout.map(|timeout| call.began + timeout)))
        }
        Err(error) => Err(error),
    }
}

impl Call {
    /// Each operation is a `sembuf`, whose last field has its flags.
    fn may_wait_for_semaphores(&self) -> nix::Result<bool> {
        let bytes = self.memory.read((self.arguments[1], self.arguments[2] as usize * size_of::<libc::sembuf>()))?;
        let flags = |&[.., low, high]: &[u8; size_of::<libc::sembuf>()]| i32::from(u16::from_le_bytes([low, high]));
        Ok(bytes.as_chunks().0.iter().all(|operation| flags(operation) & IPC_NOWAIT == 0))
    }
}

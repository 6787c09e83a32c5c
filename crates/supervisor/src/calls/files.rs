//! Opening, closing and duplicating descriptors.

use super::call::{Action, After, Call, Handled, RUN};
use crate::supervisor::Supervisor;
use crate::thread::Blocker;
use nix::libc::{self, CLOSE_RANGE_CLOEXEC, F_DUPFD, F_DUPFD_CLOEXEC, O_ACCMODE, O_CREAT, O_TRUNC};

impl Supervisor {
    pub(super) fn open(call: &Call) -> Handled {
        if call.number == libc::SYS_creat {
            return Ok(Action::Run(After::Open { path: call.arguments[0], flags: O_CREAT | O_TRUNC }));
        }
        let [path, flags, ..] = call.arguments[usize::from(call.number == libc::SYS_openat)..] else { return RUN };
        if flags as i32 & (O_ACCMODE | O_CREAT | O_TRUNC) == 0 {
            RUN
        } else {
            Ok(Action::Run(After::Open { path, flags: flags as i32 }))
        }
    }

    pub(super) fn close(&mut self, call: &Call) -> Handled {
        let [first, last, flags, ..] = call.arguments.map(|argument| argument as u32);
        if call.number == libc::SYS_close {
            if let Some(deadline) = self.lingers_until(call) {
                return Ok(Action::Park(Blocker::Network, Some(deadline)));
            }
            self.descriptors(call.process).forget(first..=first);
        } else if flags & CLOSE_RANGE_CLOEXEC == 0 {
            self.descriptors(call.process).forget(first..=last);
        }
        self.retry_locks();
        RUN
    }

    pub(super) fn duplicate(&mut self, call: &Call) -> Handled {
        let [old, second, ..] = call.arguments.map(|argument| argument as u32);
        if call.number == libc::SYS_fcntl && !matches!(second as i32, F_DUPFD | F_DUPFD_CLOEXEC) {
            return RUN;
        }
        let descriptors = self.descriptors(call.process);
        let known = descriptors.known(old as i32);
        if matches!(call.number, libc::SYS_dup2 | libc::SYS_dup3) {
            // The call leaves the second descriptor alone if the first one is bad.
            descriptors.duplicate(old as i32)?;
            descriptors.forget(second..=second);
            self.retry_locks();
        }
        Ok(Action::Run(known.map_or(After::Nothing, After::Duplicate)))
    }
}

//! Creating threads and processes, and waiting for children and signals.

use super::call::{Action, After, Call, Handled, RUN, unsupported};
use crate::stops::rewound;
use crate::supervisor::Supervisor;
use crate::thread::{self, Blocker, Reason};
use nix::errno::Errno;
use nix::libc::{self, WNOHANG, user_regs_struct};
use nix::sys::ptrace;

impl Call {
    /// Returns whether a `wait4` or `waitid` blocks, and the address for the use of resources.
    fn of_wait(&self) -> (bool, u64) {
        let [options, usage, ..] = self.arguments[2 + usize::from(self.number == libc::SYS_waitid)..] else {
            unreachable!("a call has six arguments")
        };
        (options as i32 & WNOHANG == 0, usage)
    }
}

impl Supervisor {
    pub(super) fn create(call: &Call) -> Handled {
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
    pub(super) fn exit_thread(&mut self, call: &Call) -> Handled {
        let has_siblings = self.threads.iter().filter(|thread| thread.process == call.process).count() > 1;
        if call.memory.0 == call.process && has_siblings { Ok(Action::Park(Blocker::Siblings, None)) } else { RUN }
    }

    pub(super) fn await_child(&mut self, call: &Call) -> Handled {
        if std::mem::take(&mut self.threads[call.index].lacks_child) && call.of_wait().0 {
            self.threads[call.index].lacks_child = !call.is_interrupted();
            return call.wait(Blocker::Child);
        }
        self.rewrite(call, |registers| {
            *if call.number == libc::SYS_wait4 { &mut registers.rdx } else { &mut registers.r10 } |= WNOHANG as u64;
        })?;
        Ok(Action::Run(After::Child))
    }

    /// If no child has ended and the call should block, makes the thread repeat the call. That one then waits.
    pub(super) fn looked_for_child(&mut self, call: &Call, before: &user_regs_struct, result: i64) -> nix::Result<()> {
        let (blocks, usage) = call.of_wait();
        // `waitid` also returns 0 if it has found a child, whose ID is then in the third word of its result.
        let found = if call.number == libc::SYS_waitid && result == 0 {
            call.memory.half_word(call.arguments[2] + 16).unwrap_or(1).into()
        } else {
            result
        };

        let mut registers = user_regs_struct { rax: result as u64, ..*before };
        match found {
            0 if blocks => {
                registers = rewound(*before);
                self.threads[call.index].lacks_child = true;
            }
            0 => self.threads[call.index].vain_calls += 1,
            1.. => call.memory.put_words(usage, [0; 18])?,
            _ => {}
        }
        ptrace::setregs(call.memory.0, registers)
    }

    pub(super) fn await_signal(&mut self, call: &Call) -> Handled {
        if call.number == libc::SYS_pause {
            return call.wait(Blocker::Time);
        }
        let [set] = call.memory.words(call.arguments[0])?;
        if call.number == libc::SYS_rt_sigsuspend {
            return call.wait(Blocker::Descriptors(Vec::new(), Some(set)));
        }

        let [own, shared] = thread::status(call.memory.0, ["SigPnd:", "ShdPnd:"], 16);
        let deadline = call.memory.time(call.arguments[2], 1)?.map(|timeout| call.began + timeout);
        match call.woken_by {
            _ if (own | shared) & set != 0 => Ok(Action::Run(After::Signal)),
            Some(Reason::Timeout) => Err(Errno::EAGAIN),
            Some(Reason::Signal) => Err(Errno::EINTR),
            Some(Reason::Event | Reason::Failure) | None => Ok(Action::Park(Blocker::Signals(set), deadline)),
        }
    }
}

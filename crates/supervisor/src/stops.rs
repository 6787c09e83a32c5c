//! Lets one thread run until its next call, and follows the threads and processes that begin and end on the way.
//!
//! When a function here returns, everything that the thread has set off is complete. No part of the program ever runs
//! while the supervisor decides something.

use crate::calls::After;
use crate::descriptor::Descriptors;
use crate::memory::Memory;
use crate::output::{Exit, Status};
use crate::supervisor::Supervisor;
use crate::thread::{Blocker, Parked, Pending, Process, Thread};
use crate::{sys, vdso};
use nix::errno::Errno;
use nix::libc::{self, CLOCK_MONOTONIC, CLONE_THREAD, SIGSEGV, SIGSTOP, SIGTRAP, WIFSTOPPED, WSTOPSIG};
use nix::sys::ptrace;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// The code segment of programs with 64 bits.
const LONG_MODE: u64 = 0x33;

/// Waits until a thread that is dying has gone, and returns its last status.
fn reap(thread: Pid) -> Option<i32> {
    loop {
        // It may be stopped at its exit. If it is not, this fails.
        let _ = sys::resume(thread, 0, false);
        let (_, status) = sys::wait(Some(thread)).ok()?;
        if !WIFSTOPPED(status) {
            return Some(status);
        }
    }
}

impl Supervisor {
    /// Lets a thread continue until it is stopped before its next call, waits, or has ended.
    pub(crate) fn resume(&mut self, index: usize, mut after: After) -> nix::Result<()> {
        let Thread { id, process, .. } = self.threads[index];
        let call = self.threads[index].call.take().map(|call| call.registers);
        let number = call.map_or(-1, |registers| registers.orig_rax as i64);
        let mut signal = 0;
        loop {
            crate::copies::await_closes();
            sys::resume(id, std::mem::take(&mut signal), !matches!(after, After::Nothing))?;
            let status =
                if matches!(after, After::Execute) { self.await_exec(id, process)? } else { sys::wait(Some(id))?.1 };
            match (status >> 16, WSTOPSIG(status)) {
                _ if !WIFSTOPPED(status) => self.remove_process(process, Some(status)),
                (libc::PTRACE_EVENT_SECCOMP, _) => self.threads[index].call = Some(Pending::new(ptrace::getregs(id)?)),
                (libc::PTRACE_EVENT_EXEC, _) => self.executed(index)?,
                (libc::PTRACE_EVENT_EXIT, _) if number == libc::SYS_exit && id != process => self.remove_thread(index),
                (libc::PTRACE_EVENT_EXIT, _) => self.remove_process(process, None),

                (event @ (libc::PTRACE_EVENT_CLONE | libc::PTRACE_EVENT_FORK | libc::PTRACE_EVENT_VFORK), _) => {
                    let flags = call.filter(|_| number == libc::SYS_clone).map_or(0, |registers| registers.rdi);
                    let child = self.adopt(id, process, flags & CLONE_THREAD as u64 != 0)?;
                    if event != libc::PTRACE_EVENT_VFORK {
                        continue;
                    }
                    self.threads[index].parked = Some(Parked { blocker: Blocker::Vfork(child), deadline: None });
                }

                (_, stop) if stop == SIGTRAP | 0x80 => {
                    let call = call.expect("only a call has an end");
                    self.finish(index, &call, std::mem::replace(&mut after, After::Nothing))?;
                    if self.threads.get(index).is_some_and(|thread| thread.id == id) && !self.has_killed(number) {
                        continue;
                    }
                }

                (_, SIGSEGV) if self.emulate_rdtsc(id)? => self.threads[index].vain_calls += 1,
                (_, SIGSTOP) => self.end = Some(Status::Unsupported("stops a process with `SIGSTOP`".to_owned())),
                (_, delivered) => {
                    // Without a terminal, the kernel discards the other signals that would stop a process.
                    signal = delivered;
                    self.has_signalled |= self.has_pending_signals;
                    continue;
                }
            }
            return Ok(());
        }
    }

    /// Removes the processes that a call has killed. Returns whether there were any.
    fn has_killed(&mut self, call: i64) -> bool {
        if !matches!(call, libc::SYS_kill | libc::SYS_tkill | libc::SYS_tgkill | libc::SYS_pidfd_send_signal) {
            return false;
        }
        // ptrace refuses a thread with a pending `SIGKILL`, but accepts it again when it has stopped at its exit.
        let is_dying = |thread: &&Thread| match ptrace::getsiginfo(thread.id) {
            Ok(stop) => stop.si_code == SIGTRAP | libc::PTRACE_EVENT_EXIT << 8,
            Err(error) => error == Errno::ESRCH,
        };
        let count = self.processes.len();
        while let Some(process) = self.threads.iter().find(is_dying).map(|thread| thread.process) {
            self.remove_process(process, None);
        }
        self.processes.len() < count
    }

    /// Waits for the next stop of a thread in `exec`. That kills its siblings and waits until they have gone, and the
    /// thread then has the ID of the process.
    fn await_exec(&mut self, id: Pid, process: Pid) -> nix::Result<i32> {
        loop {
            let (changed, status) = sys::wait(None)?;
            if changed == id || (changed == process && status >> 16 == libc::PTRACE_EVENT_EXEC) {
                return Ok(status);
            }
            if status >> 16 == libc::PTRACE_EVENT_EXIT {
                sys::resume(changed, 0, false)?;
            }
        }
    }

    fn executed(&mut self, index: usize) -> nix::Result<()> {
        let Thread { process, number, .. } = self.threads[index];
        self.threads[index].id = process;
        self.threads.retain(|thread| thread.process != process || thread.number == number);
        self.timers.retain(|timer| timer.survives_exec(process));
        self.descriptors(process).forget_closed();
        self.wake_all(|_, blocker| matches!(blocker, Blocker::Vfork(child) if *child == process));

        if ptrace::getregs(process)?.cs != LONG_MODE {
            self.end = Some(Status::Unsupported("executes a program with 32 bits".to_owned()));
            return Ok(());
        }
        vdso::install(process, [self.entropy.next_word(), self.entropy.next_word()])
    }

    /// Adds the thread or process that `parent` has just created, and returns its ID.
    fn adopt(&mut self, parent: Pid, process: Pid, is_thread: bool) -> nix::Result<Pid> {
        let child = Pid::from_raw(ptrace::getevent(parent)? as i32);
        self.threads_created += 1;
        self.threads.push(Thread::new(child, if is_thread { process } else { child }, self.threads_created));
        sys::wait(Some(child))?;
        if !is_thread {
            let descriptors = Descriptors::new(child, Some(self.descriptors(process)))?;
            self.processes.push(Process { id: child, descriptors });
        }
        Ok(child)
    }

    /// Answers `rdtsc` or `rdtscp` with the monotonic clock. Returns false if the thread is at another instruction.
    fn emulate_rdtsc(&mut self, id: Pid) -> nix::Result<bool> {
        let mut registers = ptrace::getregs(id)?;
        let mut code = [0; 3];
        let _ = Memory(id).read_into(registers.rip, &mut code);
        match code {
            [0x0f, 0x31, _] => registers.rip += 2,
            [0x0f, 0x01, 0xf9] => (registers.rip, registers.rcx) = (registers.rip + 3, 0),
            _ => return Ok(false),
        }
        let time = self.clock.read(CLOCK_MONOTONIC);
        (registers.rax, registers.rdx) = (time & u64::from(u32::MAX), time >> 32);
        ptrace::setregs(id, registers).map(|()| true)
    }

    fn remove_thread(&mut self, index: usize) {
        let Thread { id, process, .. } = self.threads.remove(index);
        reap(id);

        // The kernel has cleared the word on which `pthread_join` waits, but its wake-up reaches no parked thread.
        let is_last = self.threads.iter().filter(|thread| thread.process == process).count() == 1;
        self.wake_all(|thread, blocker| match blocker {
            _ if thread.process != process => false,
            Blocker::Futex(futex) => {
                futex.is_shared && Memory(thread.id).half_word(futex.address) != Ok(futex.expected)
            }
            Blocker::Siblings => is_last,
            _ => false,
        });
    }

    pub(crate) fn kill_process(&mut self, process: Pid) {
        let _ = kill(process, Signal::SIGKILL);
        self.remove_process(process, None);
    }

    /// Waits until all threads of a dying process have gone. `status` is its status, if that has been reported.
    fn remove_process(&mut self, process: Pid, status: Option<i32>) {
        // The kernel reports the first thread only after all others.
        for thread in self.threads.extract_if(.., |thread| thread.process == process) {
            if thread.id != process {
                reap(thread.id);
            }
        }
        let status = reap(process).or(status).unwrap_or_default();
        self.processes.retain(|other| other.id != process);
        self.timers.retain(|timer| !timer.belongs_to(process));

        if process == self.first_process {
            let has_exited = libc::WIFEXITED(status);
            let exit =
                if has_exited { Exit::Code(libc::WEXITSTATUS(status)) } else { Exit::Signal(libc::WTERMSIG(status)) };
            self.end = Some(Status::Ended(exit));
        }

        // Its pipes have closed, and its parent has got `SIGCHLD`.
        (self.has_moved_data, self.has_signalled) = (true, true);
        self.threads.iter_mut().for_each(|thread| thread.lacks_child = false);
        self.wake_all(|_, blocker| match blocker {
            Blocker::Vfork(child) => *child == process,
            _ => matches!(blocker, Blocker::Child),
        });
    }
}

//! Lets one thread run until its next call, and follows the threads and processes that begin and end on the way.
//!
//! When a function here returns, everything that the thread has set off is complete. No part of the program ever runs
//! while the supervisor decides something.

use crate::calls::After;
use crate::descriptor::Descriptors;
use crate::instructions::{self, Emulated};
use crate::memory::Memory;
use crate::output::{Channel, Exit, Output, Status};
use crate::spin::{self, Looked};
use crate::supervisor::Supervisor;
use crate::thread::{Blocker, Parked, Pending, Process, Thread};
use crate::{sys, vdso};
use nix::errno::Errno;
use nix::libc::{self, CLONE_THREAD, SIGSEGV, SIGSTOP, SIGTRAP, WIFSTOPPED, WSTOPSIG};
use nix::sys::ptrace;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::mem::offset_of;

/// The code segment of programs with 64 bits.
const LONG_MODE: u64 = 0x33;
const STOPS_A_PROCESS: &str = "stops a process with `SIGSTOP`, which the supervisor cannot simulate";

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

/// The length of the instruction `syscall`.
const SYSCALL: u64 = 2;
/// The bytes below the stack pointer that a function may use. The arguments of its call can lie there.
const RED_ZONE: u64 = 128;

/// Returns the registers with which a thread skips or leaves its call, and then makes it again.
pub fn rewound(call: libc::user_regs_struct) -> libc::user_regs_struct {
    libc::user_regs_struct { rax: call.orig_rax, orig_rax: u64::MAX, rip: call.rip - SYSCALL, ..call }
}

fn maps_code(call: &libc::user_regs_struct) -> bool {
    call.orig_rax == libc::SYS_mmap as u64 && call.r10 as i32 & libc::MAP_SHARED == 0
}

impl Thread {
    fn begin_call(&mut self, registers: libc::user_regs_struct) -> nix::Result<()> {
        self.call = Some(Pending::new(registers));
        self.follows_wall_clock = false;
        self.end_spin()
    }

    /// Gives its call a result without executing it. Setting two registers is quicker than setting all.
    pub fn skip_call(&self, result: i64) -> nix::Result<()> {
        let set = |offset: usize, value| ptrace::write_user(self.id, offset as ptrace::AddressType, value);
        set(offset_of!(libc::user_regs_struct, orig_rax), -1)?;
        set(offset_of!(libc::user_regs_struct, rax), result)
    }

    /// Takes the `SIGSTOP` of the watchdog from a thread that has stopped on its own first. It runs no instruction but
    /// that of its call.
    pub fn discard_stop(&self) -> nix::Result<()> {
        let proceed = || sys::resume(self.id, 0, false).and_then(|()| sys::wait(Some(self.id))).map(drop);
        if let Some(call) = self.call {
            ptrace::setregs(self.id, rewound(call.registers))?;
            proceed()?;
        }
        proceed()
    }

    /// Makes a thread that has stopped before a call make another one first, which must not block.
    pub fn inject(&self, number: i64, [rdi, rsi, rdx, r10]: [u64; 4]) -> nix::Result<u64> {
        let own = self.call.expect("the thread has stopped before a call").registers;
        let proceed = |registers, stops_after_call| {
            ptrace::setregs(self.id, registers)?;
            sys::resume(self.id, 0, stops_after_call)?;
            sys::wait(Some(self.id))
        };

        // No handler of a signal may run in between.
        crate::copies::await_closes();
        let mask = sys::change_mask(self.id, |_| u64::MAX)?;
        proceed(libc::user_regs_struct { orig_rax: number as u64, rdi, rsi, rdx, r10, ..own }, true)?;
        let result = ptrace::getregs(self.id)?.rax as i64;
        proceed(rewound(own), false)?;
        sys::change_mask(self.id, |_| mask)?;

        u64::try_from(result).map_err(|_| Errno::from_raw(-result as i32))
    }

    /// Lends an injected call some bytes on the thread's stack, and restores the stack afterwards.
    pub fn with_bytes<T>(&self, bytes: &[u8], call: impl FnOnce(u64) -> nix::Result<T>) -> nix::Result<T> {
        let stack = self.call.expect("the thread has stopped before a call").registers.rsp;
        let (memory, address) = (Memory(self.id), stack.wrapping_sub(RED_ZONE + bytes.len() as u64));
        let former = memory.read((address, bytes.len()))?;

        memory.write(address, bytes)?;
        let result = call(address);
        memory.write(address, &former).and(result)
    }
}

impl Supervisor {
    /// Lets a thread continue until it is stopped before its next call, waits, or has ended.
    pub(crate) fn resume(&mut self, index: usize, mut after: After) -> nix::Result<()> {
        let Thread { id, process, .. } = self.threads[index];
        let mut call = self.threads[index].call.take().map(|call| call.registers);
        let number = call.map_or(-1, |registers| registers.orig_rax as i64);
        let (mut signal, mut known_stop) = (0, None);
        // A signal would make the kernel begin these calls again.
        let mut is_forking = matches!(number, libc::SYS_clone | libc::SYS_fork | libc::SYS_vfork);
        loop {
            let status = match known_stop.take() {
                Some(status) => status,
                None => self.next_stop(index, std::mem::take(&mut signal), &after, std::mem::take(&mut is_forking))?,
            };
            match (status >> 16, WSTOPSIG(status)) {
                _ if !WIFSTOPPED(status) => self.remove_process(process, Some(status)),
                (libc::PTRACE_EVENT_SECCOMP, _) => match ptrace::getregs(id)? {
                    // No other thread can notice this call, so it ends no turn.
                    next if maps_code(&next) => {
                        (call, after) = (Some(next), After::Code);
                        continue;
                    }
                    next => self.threads[index].begin_call(next)?,
                },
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
                    let lives = self.threads.get(index).is_some_and(|thread| thread.id == id);
                    if lives && !self.has_killed(number) && !self.after_call(index) {
                        continue;
                    }
                }

                (_, SIGSEGV) if let Some(emulated) = self.emulate(id)? => match emulated {
                    Emulated::TimeStamp => self.threads[index].vain_calls += 1,
                    Emulated::Other => continue,
                },
                (_, SIGTRAP) if spin::is_at_breakpoint(id) => match self.pass_breakpoint(index)? {
                    true => {}
                    false => continue,
                },
                (_, SIGSTOP) if let Some(look) = self.watch.take_look() => match self.look_at(index, look)? {
                    Looked::EndsTurn => {}
                    Looked::Continues(stop) => {
                        known_stop = stop;
                        continue;
                    }
                },
                (_, SIGSTOP) => self.end = Some(Status::Unsupported(STOPS_A_PROCESS.to_owned())),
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

    fn next_stop(&mut self, index: usize, signal: i32, after: &After, is_forking: bool) -> nix::Result<i32> {
        let Thread { id, process, .. } = self.threads[index];
        let stops_after_call = !matches!(after, After::Nothing);
        crate::copies::await_closes();

        self.watch.turn().may_stop = !stops_after_call && !is_forking;
        let status = sys::resume(id, signal, stops_after_call).and_then(|()| match after {
            After::Execute => self.await_exec(id, process),
            _ => sys::wait(Some(id)).map(|(_, status)| status),
        });
        self.watch.turn().may_stop = false;
        status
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
        self.process(process).places = None;
        self.wake_all(|_, blocker| matches!(blocker, Blocker::Vfork(child) if *child == process));

        if ptrace::getregs(process)?.cs != LONG_MODE {
            self.end = Some(Status::Unsupported("executes a program with 32 bits".to_owned()));
            return Ok(());
        }

        // The program may have held locks through the descriptors that it has lost.
        self.retry_locks();
        spin::arm(process, &self.monitor)?;
        instructions::trap_in_program(process);
        vdso::install(process, [self.entropy.next_word(), self.entropy.next_word()])
    }

    /// Adds the thread or process that `parent` has just created, and returns its ID.
    fn adopt(&mut self, parent: Pid, process: Pid, is_thread: bool) -> nix::Result<Pid> {
        let child = Pid::from_raw(ptrace::getevent(parent)? as i32);
        self.threads_created += 1;
        self.threads.push(Thread::new(child, if is_thread { process } else { child }, self.threads_created));
        sys::wait(Some(child))?;
        spin::arm(child, &self.monitor)?;
        if !is_thread {
            let descriptors = Descriptors::new(child, Some(self.descriptors(process)))?;
            self.processes.push(Process::new(child, descriptors, self.guest_of(process)));
        }
        Ok(child)
    }

    fn remove_thread(&mut self, index: usize) {
        let Thread { id, process, .. } = self.threads.remove(index);
        reap(id);

        self.wake_for_dead_owners();
        let is_last = self.threads.iter().filter(|thread| thread.process == process).count() == 1;
        self.wake_all(|thread, blocker| is_last && thread.process == process && matches!(blocker, Blocker::Siblings));
    }

    /// At the end of a thread, the kernel changes the word on which `pthread_join` waits, and those of its robust
    /// mutexes. Its wake-ups reach no parked thread.
    fn wake_for_dead_owners(&mut self) {
        self.wake_all(|thread, blocker| match blocker {
            Blocker::Futex(futex) => {
                futex.is_shared && Memory(thread.id).half_word(futex.address) != Ok(futex.expected)
            }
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
        self.machine.reap_orphans();
        let removed = self.processes.extract_if(.., |other| other.id == process).next();
        self.timers.retain(|timer| !timer.belongs_to(process));

        let has_exited = libc::WIFEXITED(status);
        let exit =
            if has_exited { Exit::Code(libc::WEXITSTATUS(status)) } else { Exit::Signal(libc::WTERMSIG(status)) };
        if let Some(Process { guest, report, .. }) = removed {
            // A signal can cut a line short, but an exit completes it.
            if has_exited && !report.is_empty() {
                self.outputs.push(Output::Written(Channel::Report, [&report[..], b"\n"].concat()));
            }
            guest.into_iter().for_each(|guest| self.note_exit_in(guest, process, exit));
        }
        if process == self.first_process {
            self.end = Some(Status::Ended(exit));
        }

        // Its pipes have closed, and its parent has got `SIGCHLD`.
        (self.has_moved_data, self.has_signalled) = (true, true);
        self.threads.iter_mut().for_each(|thread| thread.lacks_child = false);
        self.wake_all(|_, blocker| match blocker {
            Blocker::Vfork(child) => *child == process,
            _ => matches!(blocker, Blocker::Child | Blocker::Lock),
        });
        self.wake_for_dead_owners();
    }
}

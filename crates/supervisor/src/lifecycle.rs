//! Follows threads and processes that begin, execute another program, or end.

use crate::descriptor::Descriptors;
use crate::output::{Channel, Exit, Output, Status};
use crate::program::Program;
use crate::tasks::Tasks;
use crate::thread::{Blocker, Process, Thread};
use crate::{instructions, spin, sys, vdso};
use nix::errno::Errno;
use nix::libc::{self, SIGTRAP, WIFSTOPPED};
use nix::sys::ptrace;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// The code segment of programs with 64 bits.
const LONG_MODE: u64 = 0x33;

/// Adds the thread or process that `parent` has just created, and returns its ID.
pub fn adopt(program: &mut Program, parent: Pid, process: Pid, is_thread: bool) -> nix::Result<Pid> {
    let child = Pid::from_raw(ptrace::getevent(parent)? as i32);
    program.tasks.add_thread(child, if is_thread { process } else { child });
    sys::wait(Some(child))?;
    spin::arm(child, &program.monitor)?;
    if !is_thread {
        let descriptors = Descriptors::new(child, Some(program.tasks.descriptors(process)))?;
        let guest = program.tasks.process(process).guest;
        program.tasks.processes.push(Process::new(child, descriptors, guest));
    }
    Ok(child)
}

/// Completes an `exec`. The thread is now the only one of its process, and has its ID.
pub fn executed(program: &mut Program, index: usize) -> nix::Result<()> {
    let Thread { process, number, .. } = program.tasks.threads[index];
    program.tasks.threads[index].id = process;
    program.tasks.threads.retain(|thread| thread.process != process || thread.number == number);
    program.timers.remove_at_exec(process);
    program.tasks.descriptors(process).forget_closed();
    program.tasks.process(process).places = None;
    program.tasks.wake_all(|_, blocker| matches!(blocker, Blocker::Vfork(child) if *child == process));

    if ptrace::getregs(process)?.cs != LONG_MODE {
        program.outbox.give_up("executes a program with 32 bits");
        return Ok(());
    }

    // The program may have held locks through the descriptors that it has lost.
    program.tasks.retry_locks();
    spin::arm(process, &program.monitor)?;
    instructions::trap_in_program(process);

    let entropy = program.entropy(process);
    vdso::install(process, [entropy.next_word(), entropy.next_word()], &program.machine.options)
}

pub fn remove_thread(tasks: &mut Tasks, index: usize) {
    let Thread { id, process, .. } = tasks.threads.remove(index);
    assert_ne!(id, process, "the first thread ends with its process");
    reap(id);

    tasks.wake_for_dead_owners();
    let is_last = tasks.count_threads(process) == 1;
    tasks.wake_all(|thread, blocker| is_last && thread.process == process && matches!(blocker, Blocker::Siblings));
}

/// Removes the processes that a call has killed. Returns whether there were any.
pub fn remove_killed(program: &mut Program, call: i64) -> bool {
    if !matches!(call, libc::SYS_kill | libc::SYS_tkill | libc::SYS_tgkill | libc::SYS_pidfd_send_signal) {
        return false;
    }
    // ptrace refuses a thread with a pending `SIGKILL`, but accepts it again when it has stopped at its exit.
    let is_dying = |thread: &&Thread| match ptrace::getsiginfo(thread.id) {
        Ok(stop) => stop.si_code == SIGTRAP | libc::PTRACE_EVENT_EXIT << 8,
        Err(error) => error == Errno::ESRCH,
    };
    let count = program.tasks.processes.len();
    while let Some(process) = program.tasks.threads.iter().find(is_dying).map(|thread| thread.process) {
        remove_process(program, process, None);
    }
    program.tasks.processes.len() < count
}

pub fn kill_process(program: &mut Program, process: Pid) {
    let _ = kill(process, Signal::SIGKILL);
    remove_process(program, process, None);
}

/// Waits until all threads of a dying process have gone. `status` is its status, if that has been reported.
pub fn remove_process(program: &mut Program, process: Pid, status: Option<i32>) {
    // The kernel reports the first thread only after all others.
    for thread in program.tasks.threads.extract_if(.., |thread| thread.process == process) {
        if thread.id != process {
            reap(thread.id);
        }
    }
    let status = reap(process).or(status).unwrap_or_default();
    program.machine.reap_orphans();
    let removed = program.tasks.processes.extract_if(.., |other| other.id == process).next();
    program.timers.remove_at_exit(process);

    let has_exited = libc::WIFEXITED(status);
    let exit = if has_exited { Exit::Code(libc::WEXITSTATUS(status)) } else { Exit::Signal(libc::WTERMSIG(status)) };
    if let Some(Process { guest, report, .. }) = removed {
        // A signal can cut a line short, but an exit completes it.
        if let Some(line) = report.rest().filter(|_| has_exited) {
            program.outbox.outputs.push(Output::Written(Channel::Report, line));
        }
        if let Some(guest) = guest
            && program.guests.ends_with(guest, process)
        {
            program.outbox.outputs.push(Output::GuestEnded(guest, exit));
        }
    }
    if process == program.first_process {
        program.outbox.end = Some(Status::Ended(exit));
    }

    // Its pipes have closed, and its parent has got `SIGCHLD`.
    program.hints.has_moved_data = true;
    program.hints.has_signalled = true;
    for thread in &mut program.tasks.threads {
        thread.lacks_child = false;
    }
    program.tasks.wake_all(|_, blocker| match blocker {
        Blocker::Vfork(child) => *child == process,
        _ => matches!(blocker, Blocker::Child | Blocker::Lock),
    });
    program.tasks.wake_for_dead_owners();
}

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

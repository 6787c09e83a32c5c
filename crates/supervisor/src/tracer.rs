//! Lets one thread run until its next call, through all the stops that ptrace reports on the way.
//!
//! When a function here returns, everything that the thread has set off is complete. No part of the program ever runs
//! while the supervisor decides something.

use crate::calls::{self, Action, After};
use crate::descriptor::Descriptors;
use crate::failpoints::Exposure;
use crate::guests::GuestId;
use crate::instructions::{Emulated, emulate};
use crate::machine::{Machine, StartError};
use crate::output::{Exit, Output, Status};
use crate::pin::Pin;
use crate::program::Program;
use crate::tasks::Tasks;
use crate::thread::{Blocker, Pending, Process, Thread};
use crate::watchdog::Watch;
use crate::{autopsy, lifecycle, snapshot, spin, sys, table};
use nix::errno::Errno;
use nix::libc::{self, CLONE_THREAD, SIGSEGV, SIGSTOP, SIGTRAP, WIFSTOPPED, WSTOPSIG};
use nix::sys::ptrace::{self, Options as Trace};
use nix::unistd::Pid;
use std::rc::Rc;
use std::sync::Arc;

/// The signal of a stop at the end of a call, with `PTRACE_O_TRACESYSGOOD`.
const END_OF_CALL: i32 = SIGTRAP | 0x80;
const NO_SIGNAL: i32 = 0;

const NO_INTERPRETER: &str = "its interpreter does not exist: see `ldd`, or its `#!` line, which must not end in CRLF";
const STOPS_A_PROCESS: &str = "stops a process with `SIGSTOP`, which the supervisor cannot simulate";

/// The real processor and the real time of a program.
pub struct Tracer {
    pub watch: Arc<Watch>,
    pin: Option<Rc<Pin>>,
}

/// What a thread does after a stop.
pub enum Next {
    EndsTurn,
    Continues,
    /// It continues with this signal.
    Receives(i32),
    /// It has already stopped again, with this status.
    HasStopped(i32),
}

/// The thread that has the turn.
struct Tracee {
    index: usize,
    id: Pid,
    process: Pid,
    /// The number of the call with which its turn began.
    number: Option<i64>,
    /// The registers before its latest call, and what remains to be done after that call.
    call: Option<libc::user_regs_struct>,
    after: After,
}

impl Tracer {
    pub fn new(machine: &Machine) -> Tracer {
        Tracer { watch: Watch::new(machine.options.patience, machine.options.interrupt), pin: Pin::get() }
    }

    /// Takes over a process that the machine has just created, and lets it run until its `exec` has succeeded.
    pub fn start(
        &self,
        program: &mut Program,
        exposure: &mut Exposure,
        process: Pid,
        guest: Option<GuestId>,
    ) -> Result<(), StartError> {
        let index = program.tasks.threads.len();
        self.attach(&mut program.tasks, process, guest).map_err(StartError::of_tracing)?;

        let mut has_tried = false;
        loop {
            let is_trying = program.tasks.threads[index].call.is_some();
            has_tried |= is_trying;
            calls::note_inputs(program, index);
            self.resume(program, exposure, index, After::Nothing).map_err(StartError::of_tracing)?;

            let is_own_end = |last: &mut Output| matches!(last, Output::GuestEnded(id, _) if Some(*id) == guest);
            if let Some(Output::GuestEnded(_, exit)) = program.outbox.outputs.pop_if(is_own_end) {
                return Err(start_error(Status::Ended(exit), has_tried));
            }
            if let Some(end) = program.outbox.end.take() {
                return Err(start_error(end, has_tried));
            }
            // After a failed `exec`, the process would have run on to another call.
            if is_trying && program.tasks.threads[index].call.is_none() {
                return Ok(());
            }
        }
    }

    fn attach(&self, tasks: &mut Tasks, process: Pid, guest: Option<GuestId>) -> nix::Result<()> {
        if let Some(pin) = &self.pin {
            pin.add(process);
        }
        tasks.add_thread(process, process);

        sys::wait(Some(process))?;
        let children = Trace::PTRACE_O_TRACECLONE | Trace::PTRACE_O_TRACEFORK | Trace::PTRACE_O_TRACEVFORK;
        let life = Trace::PTRACE_O_TRACEEXEC | Trace::PTRACE_O_TRACEEXIT | Trace::PTRACE_O_EXITKILL;
        ptrace::setoptions(process, children | life | Trace::PTRACE_O_TRACESECCOMP | Trace::PTRACE_O_TRACESYSGOOD)?;

        let descriptors = Descriptors::new(process, None)?;
        descriptors.duplicate(0)?;
        tasks.processes.push(Process::new(process, descriptors, guest));
        Ok(())
    }

    /// Lets a thread continue until it is stopped before its next call, waits, or has ended.
    pub fn resume(
        &self,
        program: &mut Program,
        exposure: &mut Exposure,
        index: usize,
        after: After,
    ) -> nix::Result<()> {
        let Thread { id, process, .. } = program.tasks.threads[index];
        let call = program.tasks.threads[index].call.take().map(|call| call.registers);
        let number = call.map(|registers| registers.orig_rax as i64);
        let mut tracee = Tracee { index, id, process, number, call, after };

        let is_forking = matches!(number, Some(libc::SYS_clone | libc::SYS_fork | libc::SYS_vfork));
        let mut status = self.next_stop(&tracee, NO_SIGNAL, is_forking)?;
        while WIFSTOPPED(status) {
            let next = match (event_of(status), WSTOPSIG(status)) {
                (0, END_OF_CALL) => tracee.on_end_of_call(program, exposure)?,
                (0, signal) => tracee.on_signal(program, signal, &self.watch)?,
                (event, _) => tracee.on_event(program, exposure, event)?,
            };
            status = match next {
                Next::EndsTurn => return Ok(()),
                Next::Continues => self.next_stop(&tracee, NO_SIGNAL, false)?,
                Next::Receives(signal) => self.next_stop(&tracee, signal, false)?,
                Next::HasStopped(status) => status,
            };
        }

        lifecycle::remove_process(program, process, Some(status));
        Ok(())
    }

    fn next_stop(&self, tracee: &Tracee, signal: i32, is_forking: bool) -> nix::Result<i32> {
        let stops_after_call = !matches!(tracee.after, After::Nothing);
        crate::copies::await_closes();

        // A signal of the watchdog would make the kernel begin a fork again.
        self.watch.turn().may_stop = !stops_after_call && !is_forking;
        let status = sys::resume(tracee.id, signal, stops_after_call).and_then(|()| match tracee.after {
            After::Execute => await_exec(tracee.id, tracee.process),
            _ => sys::wait(Some(tracee.id)).map(|(_, status)| status),
        });
        self.watch.turn().may_stop = false;
        status
    }
}

impl Tracee {
    fn on_event(&mut self, program: &mut Program, exposure: &mut Exposure, event: i32) -> nix::Result<Next> {
        match event {
            libc::PTRACE_EVENT_SECCOMP => {
                // No other thread can notice the mapping of code, so it ends no turn.
                let registers = ptrace::getregs(self.id)?;
                if maps_code(&registers) {
                    self.call = Some(registers);
                    self.after = After::Code;
                    return Ok(Next::Continues);
                }

                snapshot::note_call(program, self.process, &registers);
                if table::is_only_noted(registers.orig_rax as i64, registers.rsi) {
                    return Ok(Next::Continues);
                }

                let thread = &mut program.tasks.threads[self.index];
                thread.call = Some(Pending::new(registers));
                if matches!(registers.orig_rax as i64, libc::SYS_pread64 | libc::SYS_preadv) {
                    return self.on_read(program, exposure);
                }
                thread.follows_wall_clock = false;
                thread.end_spin()?;
            }
            libc::PTRACE_EVENT_CLONE | libc::PTRACE_EVENT_FORK | libc::PTRACE_EVENT_VFORK => {
                let clone = self.call.filter(|_| self.number == Some(libc::SYS_clone));
                let is_thread = clone.is_some_and(|registers| registers.rdi & CLONE_THREAD as u64 != 0);
                let child = lifecycle::adopt(program, self.id, self.process, is_thread)?;
                if event != libc::PTRACE_EVENT_VFORK {
                    return Ok(Next::Continues);
                }
                program.tasks.threads[self.index].park(Blocker::Vfork(child), None);
                program.outbox.close_call(|| "waits for its child".to_owned());
            }
            libc::PTRACE_EVENT_EXEC => {
                program.outbox.close_call(|| "succeeds".to_owned());
                lifecycle::executed(program, self.index)?
            }
            libc::PTRACE_EVENT_EXIT if self.number == Some(libc::SYS_exit) && self.id != self.process => {
                lifecycle::remove_thread(&mut program.tasks, self.index);
            }
            libc::PTRACE_EVENT_EXIT => lifecycle::remove_process(program, self.process, None),
            _ => unreachable!("the tracer has not asked for the event {event}"),
        }
        Ok(Next::EndsTurn)
    }

    /// A read at an offset never waits, so it ends a turn only if a failpoint holds its thread.
    fn on_read(&mut self, program: &mut Program, exposure: &mut Exposure) -> nix::Result<Next> {
        let instead = calls::before_read(program, exposure, self.index);
        let thread = &mut program.tasks.threads[self.index];
        match instead {
            Some(Action::Park(blocker, deadline)) => {
                thread.park(blocker, deadline);
                return Ok(Next::EndsTurn);
            }
            Some(Action::Return(error)) => thread.skip_call(error)?,
            _ if thread.strike.is_some() => self.after = After::Watched,
            _ => {}
        }
        self.call = thread.call.take().map(|call| call.registers);
        Ok(Next::Continues)
    }

    fn on_end_of_call(&mut self, program: &mut Program, exposure: &mut Exposure) -> nix::Result<Next> {
        let call = self.call.expect("only a call has an end");
        calls::finish(program, self.index, &call, std::mem::replace(&mut self.after, After::Nothing))?;
        assert_eq!(program.tasks.threads[self.index].id, self.id, "a handler removes no thread");

        // The thread may be among the killed ones, or have another index now.
        if self.number.is_some_and(|number| lifecycle::remove_killed(program, number)) {
            return Ok(Next::EndsTurn);
        }
        let is_held = exposure.after_call(&mut program.tasks.threads[self.index]);
        Ok(if is_held { Next::EndsTurn } else { Next::Continues })
    }

    fn on_signal(&self, program: &mut Program, signal: i32, watch: &Watch) -> nix::Result<Next> {
        match signal {
            SIGSEGV if let Some(emulated) = emulate(program, self.id, self.process)? => {
                if emulated != Emulated::TimeStamp {
                    return Ok(Next::Continues);
                }
                program.tasks.threads[self.index].activity.vain_calls += 1;
                Ok(Next::EndsTurn)
            }
            SIGTRAP if spin::is_at_breakpoint(self.id) => spin::pass_breakpoint(program, self.index),
            SIGSTOP if let Some(look) = watch.take_look() => spin::look_at(program, self.index, look),
            SIGSTOP => {
                program.outbox.give_up(STOPS_A_PROCESS);
                Ok(Next::EndsTurn)
            }
            // Without a terminal, the kernel discards the other signals that would stop a process.
            _ => {
                autopsy::before_signal(program, self.index, signal);
                program.hints.note_delivery();
                Ok(Next::Receives(signal))
            }
        }
    }
}

/// Returns the `PTRACE_EVENT_` of a stop, or 0.
fn event_of(status: i32) -> i32 {
    status >> 16
}

fn maps_code(call: &libc::user_regs_struct) -> bool {
    call.orig_rax == libc::SYS_mmap as u64 && call.r10 as i32 & libc::MAP_SHARED == 0
}

/// Waits for the next stop of a thread in `exec`. That kills its siblings and waits until they have gone, and the
/// thread then has the ID of the process.
fn await_exec(id: Pid, process: Pid) -> nix::Result<i32> {
    loop {
        let (changed, status) = sys::wait(None)?;
        if changed == id || (changed == process && event_of(status) == libc::PTRACE_EVENT_EXEC) {
            return Ok(status);
        }
        if event_of(status) == libc::PTRACE_EVENT_EXIT {
            sys::resume(changed, NO_SIGNAL, false)?;
        }
    }
}

/// Explains why a process has ended before its program began. Its exit code is the error of its last call.
fn start_error(end: Status, has_tried_exec: bool) -> StartError {
    StartError::Program(match end {
        Status::Ended(Exit::Code(error)) if !has_tried_exec => return StartError::of_tracing(Errno::from_raw(error)),
        Status::Ended(Exit::Code(libc::ENOENT)) => NO_INTERPRETER.to_owned(),
        Status::Ended(Exit::Code(error)) => format!("it cannot be executed: {}", Errno::from_raw(error).desc()),
        Status::Unsupported(why) => format!("it {why}"),
        _ => "it is killed before its first instruction".to_owned(),
    })
}

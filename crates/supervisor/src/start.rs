//! Executes a command of a machine.

use crate::calls::After;
use crate::clock::Clock;
use crate::descriptor::Descriptors;
use crate::failpoints::Exposure;
use crate::guests::GuestId;
use crate::machine::{CLOCK_FILE, Input, Machine, StartError};
use crate::output::{Exit, Output, Status};
use crate::pin::Pin;
use crate::socket::SharedNetwork;
use crate::supervisor::{LEAD_MAX, Supervisor};
use crate::sys::{self, SharedWords};
use crate::thread::{Process, Thread};
use crate::watchdog::Watch;
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl, open};
use nix::sys::ptrace::{self, Options as Trace};
use nix::sys::stat::Mode;
use nix::unistd::{Pid, read};
use splitbrain_core::node::monitor::Monitor;
use splitbrain_core::node::{Nanos, Stream};
use std::collections::VecDeque;
use std::os::fd::AsFd;
use std::rc::Rc;
use std::sync::Arc;

const NO_INTERPRETER: &str = "its interpreter does not exist: see `ldd`, or its `#!` line, which must not end in CRLF";

impl Supervisor {
    /// Executes one of the commands of a machine, and stops it before its first instruction. The last program on this
    /// machine must have been dropped.
    ///
    /// # Errors
    /// Returns an error if the system does not allow tracing, or if the file cannot be executed.
    pub fn start(
        machine: Arc<Machine>,
        command: u8,
        network: SharedNetwork,
        random: Stream,
        now: Nanos,
        monitor: Rc<Monitor>,
    ) -> Result<Supervisor, StartError> {
        let mut supervisor =
            Supervisor::attach(machine, command, network, random, monitor).map_err(StartError::of_tracing)?;

        // Real nodes never start in the same nanosecond, and programs seed generators with that time.
        let now = supervisor.clock.follow(now);
        supervisor.clock.advance_to(now + supervisor.choices.below(LEAD_MAX / 2));

        supervisor.await_execution(None)?;
        Ok(supervisor)
    }

    fn attach(
        machine: Arc<Machine>,
        command: u8,
        network: SharedNetwork,
        random: Stream,
        monitor: Rc<Monitor>,
    ) -> nix::Result<Supervisor> {
        let page = open(&machine.path(CLOCK_FILE), OFlag::O_RDWR | OFlag::O_CLOEXEC, Mode::empty())?;
        let clock = Clock::new(SharedWords::map(page.as_fd())?);

        // The last program may have left input in the pipe, and changed its flags.
        fcntl(&machine.input, FcntlArg::F_SETFL(OFlag::O_NONBLOCK))?;
        while read(&machine.input, &mut [0; 4096]).is_ok() {}
        fcntl(&machine.input, FcntlArg::F_SETFL(OFlag::empty()))?;

        let process = machine.fork(command, Input::Pipe)?;
        let mut supervisor = Supervisor {
            clock,
            entropy: random.part(0),
            choices: random.part(1),
            first_process: process,
            processes: Vec::new(),
            guests: Vec::new(),
            threads: Vec::new(),
            threads_created: 0,
            current: process,
            timers: Vec::new(),
            inodes: Vec::new(),
            read_only_path: None,
            network,
            sockets: Vec::new(),
            shown_version: 0,
            syncs: 0,
            has_space: None,
            needs_space: false,
            has_moved_data: false,
            has_signalled: false,
            has_pending_signals: false,
            calls: 0,
            written: (0, 0),
            input: VecDeque::new(),
            wants_input: false,
            watches_input: false,
            is_input_over: false,
            passed_sockets: Vec::new(),
            outputs: Vec::new(),
            describes_calls: false,
            exposure: Exposure::default(),
            end: None,
            watch: Watch::new(machine.options.patience, machine.options.interrupt),
            pin: Pin::get(),
            machine,
            monitor,
        };

        supervisor.trace(process, None)?;
        Ok(supervisor)
    }

    /// Takes over a process that the machine has just created.
    pub(crate) fn trace(&mut self, process: Pid, guest: Option<GuestId>) -> nix::Result<()> {
        self.pin.iter().for_each(|pin| pin.add(process));
        self.threads_created += 1;
        self.threads.push(Thread::new(process, process, self.threads_created));

        sys::wait(Some(process))?;
        let children = Trace::PTRACE_O_TRACECLONE | Trace::PTRACE_O_TRACEFORK | Trace::PTRACE_O_TRACEVFORK;
        let life = Trace::PTRACE_O_TRACEEXEC | Trace::PTRACE_O_TRACEEXIT | Trace::PTRACE_O_EXITKILL;
        ptrace::setoptions(process, children | life | Trace::PTRACE_O_TRACESECCOMP | Trace::PTRACE_O_TRACESYSGOOD)?;
        let descriptors = Descriptors::new(process, None)?;
        descriptors.duplicate(0)?;
        self.processes.push(Process::new(process, descriptors, guest));
        Ok(())
    }

    /// Lets the new process run until its `exec` has succeeded. If it exits before, its code is the error.
    pub(crate) fn await_execution(&mut self, guest: Option<GuestId>) -> Result<(), StartError> {
        let (index, mut has_tried) = (self.threads.len() - 1, false);
        loop {
            let is_trying = self.threads[index].call.is_some();
            has_tried |= is_trying;
            self.on_behalf_of(guest, |supervisor| supervisor.resume(index, After::Nothing))
                .map_err(StartError::of_tracing)?;

            let end = match self.outputs.pop_if(|last| matches!(last, Output::GuestEnded(id, _) if Some(*id) == guest))
            {
                Some(Output::GuestEnded(_, exit)) => Some(Status::Ended(exit)),
                _ => self.end.take(),
            };
            return match end {
                None if is_trying && self.threads[index].call.is_none() => Ok(()),
                None => continue,
                Some(Status::Ended(Exit::Code(error))) if has_tried => {
                    Err(StartError::Program(match Errno::from_raw(error) {
                        Errno::ENOENT => NO_INTERPRETER.to_owned(),
                        error => format!("it cannot be executed: {}", error.desc()),
                    }))
                }
                Some(Status::Ended(Exit::Code(error))) => Err(StartError::of_tracing(Errno::from_raw(error))),
                Some(Status::Unsupported(why)) => Err(StartError::Program(format!("it {why}"))),
                Some(_) => Err(StartError::Program("it is killed before its first instruction".to_owned())),
            };
        }
    }
}

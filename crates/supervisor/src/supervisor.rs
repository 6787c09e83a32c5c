//! The scheduler: gives the threads of a program their turns, until all of them wait.

use crate::calls::{self, Action, After, Timer};
use crate::clock::Clock;
use crate::descriptor::{Descriptor, Descriptors};
use crate::machine::{CLOCK_FILE, Identity, Machine, StartError};
use crate::output::{Exit, Output, Status};
use crate::pin::Pin;
use crate::socket::SharedNetwork;
use crate::sys::{self, SharedWords};
use crate::thread::{Blocker, Parked, Process, Reason, Thread};
use crate::watchdog::{Stuck, Watch};
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, OFlag, fcntl, open};
use nix::sys::ptrace::{self, Options as Trace};
use nix::sys::stat::Mode;
use nix::unistd::{Pid, read};
use splitbrain_core::node::{Nanos, Stream};
use std::collections::VecDeque;
use std::os::fd::AsFd;
use std::rc::{Rc, Weak};
use std::sync::Arc;

/// How far the clock of a program may run ahead of its node. Go's runtime hands a message to its handler through
/// several sleeps of 20 µs, and those belong to the step that delivers the message.
pub const LEAD_MAX: u64 = 100_000;
/// The k-th call since all threads have last waited takes k nanoseconds, but at most this many. Short work thus takes
/// next to no time, and time still passes for a program that never waits.
const CALL_MAX: u64 = 20_000;
/// After this many calls that achieve nothing, a thread pauses before each further one, for up to [`PAUSE_MAX`].
const VAIN_CALLS_MAX: u64 = 100;
const PAUSE_MAX: u64 = 1_000_000;
/// Before and after a call, with a probability of one in this number, another thread may take over although the current
/// one could continue.
const TURN_LENGTH: u64 = 8;
/// After one in this many calls, a thread pauses for up to [`PAUSE_MAX`]. Otherwise the work for one message would
/// nearly always end before the next one arrives, and races between their threads would not show.
const PREEMPTION_INTERVAL: u64 = 256;

const NO_INTERPRETER: &str = "its interpreter does not exist: see `ldd`, or its `#!` line, which must not end in CRLF";

/// A running program. Dropping it kills all its processes, and resets their connections.
pub struct Supervisor {
    pub(crate) machine: Arc<Machine>,
    pub(crate) clock: Clock,
    /// The random bytes of the program, and the choices of the scheduler.
    pub(crate) entropy: Stream,
    pub(crate) choices: Stream,

    pub(crate) first_process: Pid,
    pub(crate) processes: Vec<Process>,
    pub(crate) threads: Vec<Thread>,
    pub(crate) threads_created: u32,
    /// The thread that had the last turn.
    pub(crate) current: Pid,
    pub(crate) timers: Vec<Timer>,
    /// The pipes, sockets and files of `/proc` that the program has seen. Their places replace their real inodes.
    pub(crate) inodes: Vec<Identity>,
    pub(crate) read_only_path: Option<String>,

    pub(crate) network: SharedNetwork,
    /// The program's sockets, and the version of the network that they show.
    pub(crate) sockets: Vec<Weak<Descriptor>>,
    pub(crate) shown_version: u64,
    /// The number of syncs so far, and whether the disk has room in this step.
    pub(crate) syncs: u64,
    pub(crate) has_space: Option<bool>,
    needs_space: bool,

    /// Whether a descriptor may have become ready, a signal may have been sent, and one may be pending.
    pub(crate) has_moved_data: bool,
    pub(crate) has_signalled: bool,
    pub(crate) has_pending_signals: bool,

    /// The numbers of calls, of written bytes and of writes since all threads have last waited.
    calls: u64,
    pub(crate) written: (u64, u64),

    /// The input that does not fit into the pipe yet.
    pub(crate) input: VecDeque<u8>,
    pub(crate) outputs: Vec<Output>,
    pub(crate) describes_calls: bool,
    pub(crate) end: Option<Status>,
    watch: Arc<Watch>,
    _pin: Option<Rc<Pin>>,
}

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
    ) -> Result<Supervisor, StartError> {
        let mut supervisor = Supervisor::attach(machine, command, network, random).map_err(StartError::of_tracing)?;

        // Real nodes never start in the same nanosecond, and programs seed generators with that time.
        let now = supervisor.clock.follow(now);
        supervisor.clock.advance_to(now + supervisor.choices.below(LEAD_MAX / 2));

        supervisor.await_execution()?;
        Ok(supervisor)
    }

    fn attach(machine: Arc<Machine>, command: u8, network: SharedNetwork, random: Stream) -> nix::Result<Supervisor> {
        let page = open(&machine.path(CLOCK_FILE), OFlag::O_RDWR | OFlag::O_CLOEXEC, Mode::empty())?;
        let clock = Clock::new(SharedWords::map(page.as_fd())?);

        // The last program may have left input in the pipe, and changed its flags.
        fcntl(&machine.input.0, FcntlArg::F_SETFL(OFlag::O_NONBLOCK))?;
        while read(&machine.input.0, &mut [0; 4096]).is_ok() {}
        fcntl(&machine.input.0, FcntlArg::F_SETFL(OFlag::empty()))?;

        let process = machine.fork(command)?;
        let mut supervisor = Supervisor {
            clock,
            entropy: random.part(0),
            choices: random.part(1),
            first_process: process,
            processes: Vec::new(),
            threads: vec![Thread::new(process, process, 1)],
            threads_created: 1,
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
            outputs: Vec::new(),
            describes_calls: false,
            end: None,
            watch: Watch::new(machine.options.patience),
            _pin: Pin::get().inspect(|pin| pin.add(process)),
            machine,
        };

        sys::wait(Some(process))?;
        let children = Trace::PTRACE_O_TRACECLONE | Trace::PTRACE_O_TRACEFORK | Trace::PTRACE_O_TRACEVFORK;
        let life = Trace::PTRACE_O_TRACEEXEC | Trace::PTRACE_O_TRACEEXIT | Trace::PTRACE_O_EXITKILL;
        ptrace::setoptions(process, children | life | Trace::PTRACE_O_TRACESECCOMP | Trace::PTRACE_O_TRACESYSGOOD)?;
        let descriptors = Descriptors::new(process, None)?;
        descriptors.duplicate(0)?;
        supervisor.processes.push(Process { id: process, descriptors });
        Ok(supervisor)
    }

    /// Lets the new process run until its `exec` has succeeded. If it exits before, its code is the error.
    fn await_execution(&mut self) -> Result<(), StartError> {
        let mut has_tried = false;
        loop {
            let is_trying = self.threads[0].call.is_some();
            has_tried |= is_trying;
            self.resume(0, After::Nothing).map_err(StartError::of_tracing)?;
            return match self.end.take() {
                None if is_trying && self.threads[0].call.is_none() => Ok(()),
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

    /// Adds bytes to the standard input.
    pub fn give(&mut self, bytes: &[u8]) {
        self.input.extend(bytes);
    }

    /// Sets whether the outputs contain a description of each call.
    pub fn describe_calls(&mut self, describes: bool) {
        self.describes_calls = describes;
    }

    /// Returns the last file that the program could not open for writing, because the host's files are read-only.
    pub fn read_only_path(&self) -> Option<&str> {
        self.read_only_path.as_deref()
    }

    /// Lets the program run until it needs input or a later time. `now` is the time on the node's clock.
    pub fn run(&mut self, now: Nanos) -> (Vec<Output>, Status) {
        let horizon = self.clock.follow(now) + LEAD_MAX;
        self.network.borrow_mut().advance(now);
        let status = self.run_until(horizon);
        self.has_space = self.has_space.filter(|_| status == Status::NeedsSpace);
        (std::mem::take(&mut self.outputs), status)
    }

    /// Returns whether something has happened in the network since the program last ran.
    pub fn has_news(&self) -> bool {
        self.network.borrow().version() != self.shown_version
    }

    /// Lets the thread continue that waits for a sync.
    pub fn end_sync(&mut self, number: u64, succeeds: bool) {
        let waits = |thread: &&mut Thread| matches!(thread.parked, Some(Parked { blocker: Blocker::Disk(awaited), .. }) if awaited == number);
        if let Some(thread) = self.threads.iter_mut().find(waits) {
            thread.wake(if succeeds { Reason::Event } else { Reason::Failure });
        }
    }

    /// Sets whether files can grow during the next [`Supervisor::run`].
    pub fn set_space(&mut self, has_space: bool) {
        self.has_space = Some(has_space);
    }

    fn run_until(&mut self, horizon: u64) -> Status {
        loop {
            if let Some(end) = &self.end {
                return end.clone();
            }
            if std::mem::take(&mut self.needs_space) {
                return Status::NeedsSpace;
            }
            if self.clock.now() > horizon {
                self.show_sockets();
                return Status::Waits(Some(self.clock.on_node(self.clock.now())));
            }

            if let Some(thread) = self.wake().or_else(|| self.pick()) {
                self.take_turn(thread);
                continue;
            }

            if !self
                .threads
                .iter()
                .any(|thread| matches!(thread.parked, Some(Parked { blocker: Blocker::Preempted, .. })))
            {
                (self.calls, self.written) = (0, (0, 0));
            }
            match self.next_deadline() {
                Some(deadline) if deadline <= horizon => self.clock.advance_to(deadline),
                deadline => {
                    let deadlines = [deadline.map(|due| self.clock.on_node(due)), self.network.borrow().deadline()];
                    return Status::Waits(deadlines.into_iter().flatten().min());
                }
            }
        }
    }

    /// Returns the index of the thread that runs next.
    fn pick(&mut self) -> Option<usize> {
        let ready = || (0..self.threads.len()).filter(|index| self.threads[*index].parked.is_none());
        let count = ready().count() as u64;
        if count <= 1 {
            return ready().next();
        }

        // A thread that spins is waiting for another one.
        let current = ready().find(|index| self.threads[*index].id == self.current);
        let current = current.filter(|index| self.threads[*index].vain_calls == 0);
        if current.is_some() && self.choices.below(TURN_LENGTH) > 0 {
            return current;
        }
        ready().nth(self.choices.below(count) as usize)
    }

    /// Handles the call of a thread, and lets the thread run to its next one unless it must wait.
    fn take_turn(&mut self, index: usize) {
        let Thread { id, vain_calls, call, .. } = self.threads[index];
        self.current = id;
        self.calls += u64::from(call.is_some());
        self.clock.advance_to(self.clock.after(self.calls.min(CALL_MAX)));
        self.clock.allow_readings();

        self.watch.begin_turn(id);
        let action = if call.is_some() { self.handle(index) } else { Action::Run(After::Nothing) };
        let result = self.carry_out(index, action);
        self.watch.end_turn();

        let seconds = self.machine.options.patience;
        let name = || call.map_or("a call", |call| calls::name(&call));
        let why = match (self.watch.alarm.get(), result) {
            (None, Ok(())) => return self.hold_back(id, vain_calls),
            (None, Err(error)) => format!("has slipped from the supervisor in `{}`: {error}", name()),
            (Some(Stuck::Computes), _) => {
                format!(
                    "computes for {seconds} s without a system call, so no other thread can run and no time can pass"
                )
            }
            (Some(Stuck::Blocks), _) => {
                format!("blocks for {seconds} s in or after `{}`, in a way that the supervisor cannot simulate", name())
            }
        };
        self.end = Some(Status::Unsupported(why));
    }

    fn carry_out(&mut self, index: usize, action: Action) -> nix::Result<()> {
        let thread = &mut self.threads[index];
        match action {
            Action::Return(result) => {
                let mut registers = thread.call.expect("only a call has a result").registers;
                // The kernel skips a call with this number.
                (registers.orig_rax, registers.rax) = (u64::MAX, result as u64);
                ptrace::setregs(thread.id, registers)?;

                // Another thread may run before this one returns, unless this one has been chosen for a signal.
                thread.call = None;
                if self.has_signalled { self.resume(index, After::Nothing) } else { Ok(()) }
            }
            Action::Run(after) => {
                self.has_moved_data = true;
                self.resume(index, after)
            }
            Action::Park(blocker, deadline) => {
                self.park(index, blocker, deadline);
                Ok(())
            }
            Action::AskForSpace => {
                self.needs_space = true;
                Ok(())
            }
            Action::End(status) => {
                self.end = Some(status);
                Ok(())
            }
        }
    }

    /// Decides whether a thread that could continue pauses first.
    fn hold_back(&mut self, id: Pid, vain_before: u64) {
        let may_preempt = self.machine.options.preempts && self.threads.len() > 1;
        let thread = self.threads.iter_mut().find(|thread| thread.id == id && thread.parked.is_none());
        let Some(thread) = thread else { return };

        // For a thread that polls in a loop, a simulated second would otherwise take millions of calls.
        if thread.vain_calls > vain_before.max(VAIN_CALLS_MAX) {
            let pause = ((thread.vain_calls - VAIN_CALLS_MAX) * 5000).min(PAUSE_MAX);
            thread.parked = Some(Parked { blocker: Blocker::Throttle, deadline: Some(self.clock.after(pause)) });
        } else if may_preempt && self.choices.below(PREEMPTION_INTERVAL) == 0 {
            thread.parked = Some(Parked {
                blocker: Blocker::Preempted,
                deadline: Some(self.clock.after(self.choices.below(PAUSE_MAX))),
            });
        }
    }

    pub(crate) fn descriptors(&mut self, process: Pid) -> &mut Descriptors {
        let process = self.processes.iter_mut().find(|other| other.id == process);
        &mut process.expect("each thread belongs to a process").descriptors
    }
}

impl Drop for Supervisor {
    fn drop(&mut self) {
        for descriptor in self.sockets.iter().filter_map(Weak::upgrade) {
            if let Descriptor::Socket(socket) = &*descriptor {
                self.network.borrow_mut().abort(socket.id);
            }
        }
        while let Some(thread) = self.threads.last() {
            self.kill_process(thread.process);
        }
    }
}

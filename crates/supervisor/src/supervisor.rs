//! The scheduler: gives the threads of a program their turns, until all of them wait.

use crate::calls::{self, Action, After, Timer};
use crate::clock::Clock;
use crate::descriptor::{Descriptor, Descriptors};
use crate::failpoints::Exposure;
use crate::guests::Guest;
use crate::machine::{Identity, Machine};
use crate::output::{Output, Status};
use crate::pin::Pin;
use crate::socket::SharedNetwork;
use crate::thread::{Blocker, Parked, Process, Thread};
use crate::watchdog::{Stuck, Watch};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use splitbrain_core::node::monitor::Monitor;
use splitbrain_core::node::{Nanos, Stream};
use std::collections::VecDeque;
use std::rc::{Rc, Weak};
use std::sync::Arc;
use std::sync::atomic::Ordering;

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

/// A running program. Dropping it kills all its processes, which closes their sockets.
pub struct Supervisor {
    pub(crate) machine: Arc<Machine>,
    pub(crate) monitor: Rc<Monitor>,
    pub(crate) clock: Clock,
    /// The random bytes of the program, and the choices of the scheduler.
    pub(crate) entropy: Stream,
    pub(crate) choices: Stream,

    pub(crate) first_process: Pid,
    pub(crate) guests: Vec<Guest>,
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
    /// Those that are on their way to another process.
    pub(crate) passed_sockets: Vec<Rc<Descriptor>>,
    /// The number of syncs so far, and whether the disk has room in this step.
    pub(crate) syncs: u64,
    pub(crate) has_space: Option<bool>,
    pub(crate) needs_space: bool,

    /// Whether a descriptor may have become ready, a signal may have been sent, and one may be pending.
    pub(crate) has_moved_data: bool,
    pub(crate) has_signalled: bool,
    pub(crate) has_pending_signals: bool,

    /// The numbers of calls, of written bytes and of writes since all threads have last waited.
    pub(crate) calls: u64,
    pub(crate) written: (u64, u64),

    /// The input that does not fit into the pipe yet.
    pub(crate) input: VecDeque<u8>,
    /// Whether the program has found no input since it last got some, and whether an epoll instance waits for it.
    pub(crate) wants_input: bool,
    pub(crate) watches_input: bool,
    pub(crate) is_input_over: bool,
    pub(crate) outputs: Vec<Output>,
    pub(crate) describes_calls: bool,
    pub(crate) exposure: Exposure,
    pub(crate) end: Option<Status>,
    pub(crate) watch: Arc<Watch>,
    pub(crate) pin: Option<Rc<Pin>>,
}

impl Supervisor {
    /// Adds bytes to the standard input.
    pub fn give(&mut self, bytes: &[u8]) {
        self.input.extend(bytes);
        self.wants_input = false;
    }

    /// Closes the standard input after these bytes, also for later programs on this machine.
    pub fn end_input(&mut self) {
        self.is_input_over = true;
    }

    /// Returns whether the program has taken all its input and looks for more, which can still follow.
    pub fn wants_input(&self) -> bool {
        let is_drained = || self.input.is_empty() && rustix::io::ioctl_fionread(&self.machine.input) == Ok(0);
        (self.wants_input || self.watches_input) && !self.is_input_over && is_drained()
    }

    /// Asks the first process to end, with `SIGTERM`.
    pub fn terminate(&mut self) {
        self.has_signalled |= self.end.is_none() && kill(self.first_process, Signal::SIGTERM).is_ok();
    }

    /// Sets how far the wall clock has been set ahead in all. Only waits for a time on that clock move with it.
    pub fn set_clock_steps(&mut self, steps: i64) {
        let step = self.clock.set_steps(steps);
        let waits = self.threads.iter_mut().filter(|thread| thread.follows_wall_clock && thread.call.is_some());
        let timers =
            self.timers.iter_mut().filter(|timer| timer.follows_wall_clock).filter_map(|timer| timer.due.as_mut());
        for deadline in waits.filter_map(|thread| thread.parked.as_mut()?.deadline.as_mut()).chain(timers) {
            *deadline = deadline.saturating_sub_signed(step);
        }
    }

    /// Returns a line for each thread that waits, with its call.
    pub fn describe_waits(&self) -> Vec<String> {
        let line = |thread: &Thread| Some(format!("{} waits in `{}`", thread.describe(), calls::name(&thread.call?)));
        self.threads.iter().filter(|thread| thread.parked.is_some()).filter_map(line).collect()
    }

    /// Sets whether the outputs contain a description of each call, even if the run does not log details.
    pub fn describe_calls(&mut self, describes: bool) {
        self.describes_calls = describes || self.monitor.logs_details;
    }

    /// Returns the last file that the program could not open for writing, because the host's files are read-only.
    pub fn read_only_path(&self) -> Option<&str> {
        self.read_only_path.as_deref()
    }

    /// Lets the program run until it needs input or a later time. `now` is the time on the node's monotonic clock.
    pub fn run(&mut self, now: Nanos) -> (Vec<Output>, Status) {
        let horizon = self.clock.follow(now) + LEAD_MAX;
        self.network.borrow_mut().advance(now);
        self.thaw();
        let status = self.run_until(horizon);
        self.has_space = self.has_space.filter(|_| status == Status::NeedsSpace);
        (std::mem::take(&mut self.outputs), status)
    }

    /// Returns whether something has happened in the network since the program last ran.
    pub fn has_news(&self) -> bool {
        self.network.borrow().version() != self.shown_version
    }

    /// Sets whether files can grow during the next [`Supervisor::run`].
    pub fn set_space(&mut self, has_space: bool) {
        self.has_space = Some(has_space);
    }

    fn run_until(&mut self, horizon: u64) -> Status {
        loop {
            if self.machine.options.interrupt.load(Ordering::Relaxed) {
                return Status::Unsupported("is interrupted".to_owned());
            }
            if let Some(end) = &self.end {
                return end.clone();
            }
            if std::mem::take(&mut self.needs_space) {
                return Status::NeedsSpace;
            }
            if self.is_frozen() {
                self.show_sockets();
                return Status::Waits(self.network.borrow().deadline());
            }
            if self.clock.now() > horizon {
                self.show_sockets();
                return Status::Waits(Some(self.clock.on_node(self.clock.now())));
            }

            if let Some(thread) = self.wake().or_else(|| self.pick()) {
                let guest = self.guest_of(self.threads[thread].process);
                self.on_behalf_of(guest, |supervisor| supervisor.take_turn(thread));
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
        let began = self.clock.now();
        self.current = id;
        self.calls += u64::from(call.is_some());
        self.clock.advance_to(self.clock.after(self.calls.min(CALL_MAX)));
        self.clock.allow_readings();

        self.watch.begin_turn(id);
        let action = if call.is_some() { self.handle(index) } else { Action::Run(After::Nothing) };
        let result = self.carry_out(index, action);
        let turn = self.watch.end_turn();
        let stopped_late = turn.look.and_then(|_| self.threads.iter().find(|thread| thread.id == id));
        let result = result.and_then(|()| stopped_late.map_or(Ok(()), Thread::discard_stop));

        let seconds = self.machine.options.patience;
        let name = || call.map_or("a call", |call| calls::name(&call));
        let why = match (turn.alarm, result) {
            (None, Ok(())) => {
                self.hold_back(id, vain_calls);
                return self.count_processor_time(id, began);
            }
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
        if !matches!(action, Action::Park(..)) {
            thread.held = None;
        }
        match action {
            Action::Return(result) => {
                thread.skip_call(result)?;

                // Another thread may run before this one returns, unless this one has been chosen for a signal.
                thread.call = None;
                if !self.after_call(index) && self.has_signalled { self.resume(index, After::Nothing) } else { Ok(()) }
            }
            Action::Run(After::Nothing) if thread.strike.is_some() => {
                self.carry_out(index, Action::Run(After::Failpoint))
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

    /// Adds a turn to the processor time. A thread that spins would have used its pause too.
    fn count_processor_time(&mut self, id: Pid, began: u64) {
        let Some(thread) = self.threads.iter_mut().find(|thread| thread.id == id) else { return };
        let pause = thread.parked.as_ref().filter(|parked| matches!(parked.blocker, Blocker::Throttle));
        let time = pause.and_then(|pause| pause.deadline).unwrap_or(self.clock.now()).saturating_sub(began);

        thread.processor_time += time;
        if let Some(process) = self.processes.iter_mut().find(|process| process.id == thread.process) {
            process.processor_time += time;
        }
    }

    pub(crate) fn descriptors(&mut self, process: Pid) -> &mut Descriptors {
        &mut self.process(process).descriptors
    }

    pub(crate) fn process(&mut self, id: Pid) -> &mut Process {
        self.processes.iter_mut().find(|process| process.id == id).expect("each thread belongs to a process")
    }
}

impl Drop for Supervisor {
    fn drop(&mut self) {
        while let Some(thread) = self.threads.last() {
            self.kill_process(thread.process);
        }
    }
}

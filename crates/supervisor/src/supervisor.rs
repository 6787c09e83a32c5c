//! The interface of a running program, and the loop that gives its threads their turns.

mod starts;

use crate::calls::{self, Action, After};
use crate::failpoints::Exposure;
use crate::guests::GuestId;
use crate::lifecycle::kill_process;
use crate::machine::{Input, Machine, StartError};
use crate::output::{Output, Status};
use crate::program::Program;
use crate::refusals::Refusals;
use crate::socket::SharedNetwork;
use crate::thread::Thread;
use crate::tracer::Tracer;
use crate::watchdog::Stuck;
use crate::{autopsy, scheduler, wake};
use nix::sys::signal::{Signal, kill};
use splitbrain_core::node::order::StopSignal;
use splitbrain_core::node::{Nanos, NodeId, Stream};
use splitbrain_core::programs::failpoints::SharedFailpoints;
use splitbrain_core::programs::monitor::Monitor;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// A running program. Dropping it kills all its processes, which closes their sockets.
pub struct Supervisor {
    program: Program,
    tracer: Tracer,
    exposure: Exposure,
    describes_calls: bool,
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
        monitor: Rc<Monitor>,
    ) -> Result<Supervisor, StartError> {
        let program = Program::fork(machine, command, network, random, now, monitor).map_err(StartError::of_tracing)?;
        let process = program.first_process;
        let tracer = Tracer::new(&program.machine);

        // From here on, a failure drops the supervisor, which kills the process.
        let mut supervisor = Supervisor { program, tracer, exposure: Exposure::default(), describes_calls: false };
        supervisor.tracer.start(&mut supervisor.program, &mut supervisor.exposure, process, None)?;
        Ok(supervisor)
    }

    /// Executes another command of the machine, without input.
    ///
    /// # Errors
    /// Returns an error if its file cannot be executed.
    pub fn start_guest(&mut self, command: u8, entropy: Stream, now: Nanos) -> Result<GuestId, StartError> {
        self.program.clock.follow(now);
        let process = self.program.machine.fork(command, Input::Nothing).map_err(StartError::of_tracing)?;
        let id = self.program.guests.add(process, entropy);
        self.tracer.start(&mut self.program, &mut self.exposure, process, Some(id))?;
        Ok(id)
    }

    /// Kills all processes of a guest. No output reports that.
    pub fn kill_guest(&mut self, id: GuestId) {
        let program = &mut self.program;
        program.guests.forget(id);
        while let Some(process) = program.tasks.processes.iter().rfind(|process| process.guest == Some(id)) {
            kill_process(program, process.id);
        }
    }

    /// Asks the first process to end.
    pub fn terminate(&mut self, signal: StopSignal) {
        let signal = Signal::try_from(signal.number()).expect("Linux has this signal");
        // After its end, the host may have given its ID to another process.
        if self.program.outbox.end.is_none() {
            self.program.hints.has_signalled |= kill(self.program.first_process, signal).is_ok();
        }
    }

    /// Names damaged files of the data folder. Opening one counts as an [error of the disk](Output::DiskError).
    pub fn add_damaged(&mut self, paths: impl IntoIterator<Item = String>) {
        self.program.files.damaged.extend(paths);
    }

    /// Adds bytes to the standard input.
    pub fn give(&mut self, bytes: &[u8]) {
        self.program.stdin.give(bytes);
    }

    /// Closes the standard input after these bytes, also for later programs on this machine.
    pub fn end_input(&mut self) {
        self.program.stdin.is_over = true;
    }

    /// Returns whether the program has taken all its input and looks for more, which can still follow.
    pub fn wants_input(&self) -> bool {
        self.program.stdin.is_wanted(&self.program.machine)
    }

    /// Returns whether something has happened in the network since the program last ran.
    pub fn has_news(&self) -> bool {
        self.program.sockets.has_news()
    }

    /// Sets how far the wall clock has been set ahead in all. Only waits for a time on that clock move with it.
    pub fn set_clock_steps(&mut self, steps: i64) {
        let Program { clock, tasks, timers, .. } = &mut self.program;
        let step = clock.set_steps(steps);
        let waiting = tasks.threads.iter_mut().filter(|thread| thread.follows_wall_clock && thread.call.is_some());
        let of_threads = waiting.filter_map(|thread| thread.parked.as_mut()?.deadline.as_mut());
        for deadline in of_threads.chain(timers.wall_clock_deadlines()) {
            *deadline = deadline.saturating_sub_signed(step);
        }
    }

    /// Sets whether files can grow during the next [`Supervisor::run`].
    pub fn set_space(&mut self, has_space: bool) {
        self.program.files.has_space = Some(has_space);
    }

    /// Lets the thread continue that waits for a sync.
    pub fn end_sync(&mut self, number: u64, succeeds: bool) {
        self.program.tasks.end_sync(number, succeeds);
    }

    /// Returns the last file that the program could not open for writing, because the host's files are read-only.
    pub fn read_only_path(&self) -> Option<&str> {
        self.program.files.read_only_path.as_deref()
    }

    /// Returns the calls that the machine has refused to this program.
    pub fn refusals(&self) -> &Refusals {
        &self.program.refusals
    }

    /// Lets the failpoints of a node strike this program.
    pub fn expose(&mut self, node: NodeId, failpoints: &SharedFailpoints) {
        self.exposure.expose(node, failpoints);
    }

    /// Returns whether a failpoint has struck the sync with this number.
    pub fn must_fail(&self, sync: u64) -> bool {
        self.exposure.must_fail(sync)
    }

    /// Lets the inspection of the run, if there is one, keep the core of a process that ends badly on this node.
    pub fn belong_to(&mut self, node: NodeId) {
        self.program.inspected = self.program.monitor.inspection_of(node).map(|_| node);
    }

    /// Tells an inspection that this is the node's driver with this number.
    pub fn mark_as_driver(&mut self, number: usize) {
        self.program.driver = Some(number);
    }

    /// Adds the stacks and the core files of all processes to that inspection.
    pub fn dump(&self) {
        if let Some((node, inspection)) = self.program.inspected.zip(self.program.monitor.inspection.as_ref()) {
            autopsy::dump_all(&self.program, node, inspection);
        }
    }

    /// Returns a line for each thread that waits, with its call.
    pub fn describe_waits(&self) -> Vec<String> {
        let line = |thread: &Thread| Some(format!("{} waits in `{}`", thread.describe(), calls::name(&thread.call?)));
        self.program.tasks.threads.iter().filter(|thread| thread.parked.is_some()).filter_map(line).collect()
    }

    /// Sets whether the outputs contain a description of each call, even if the run does not log details.
    pub fn describe_calls(&mut self, describes: bool) {
        self.describes_calls = describes || self.program.monitor.logs_details;
    }

    /// Lets the program run until it needs input or a later time. `now` is the time on the node's monotonic clock.
    pub fn run(&mut self, now: Nanos) -> (Vec<Output>, Status) {
        let horizon = scheduler::horizon(self.program.clock.follow(now));
        self.program.sockets.network.borrow_mut().advance(now);
        self.exposure.thaw(&mut self.program.tasks);

        let status = self.run_until(horizon);
        // The disk may be full in the next step.
        self.program.files.has_space = None;
        (std::mem::take(&mut self.program.outbox.outputs), status)
    }

    fn run_until(&mut self, horizon: u64) -> Status {
        loop {
            if let Some(status) = self.reason_to_stop(horizon) {
                return status;
            }

            let program = &mut self.program;
            let signalled = wake::wake_threads(program);
            if let Some(index) = program.scheduler.pick(&program.tasks.threads, signalled) {
                self.take_turn(index);
                continue;
            }

            if program.scheduler.rest(&program.tasks.threads) {
                program.outbox.renew_limits();
            }
            match wake::next_deadline(program) {
                Some(deadline) if deadline <= horizon => program.clock.advance_to(deadline),
                deadline => {
                    let own = deadline.map(|due| program.clock.on_node(due));
                    return Status::Waits(own.into_iter().chain(program.sockets.network.borrow().deadline()).min());
                }
            }
        }
    }

    /// Returns why no thread may run now, even if one is ready.
    fn reason_to_stop(&mut self, horizon: u64) -> Option<Status> {
        let program = &mut self.program;
        if program.machine.options.interrupt.load(Ordering::Relaxed) {
            return Some(Status::Unsupported("is interrupted".to_owned()));
        }
        if program.outbox.end.is_some() {
            return program.outbox.end.clone();
        }
        if std::mem::take(&mut program.files.needs_space) {
            return Some(Status::NeedsSpace);
        }

        // In both cases, news that the program has not seen would make the caller run it again at once.
        if self.exposure.is_frozen() {
            wake::show_network(program);
            return Some(Status::Waits(program.sockets.network.borrow().deadline()));
        }
        if program.clock.now() > horizon {
            wake::show_network(program);
            return Some(Status::Waits(Some(program.clock.on_node(program.clock.now()))));
        }
        None
    }

    fn take_turn(&mut self, index: usize) {
        let Thread { id, process, call, .. } = self.program.tasks.threads[index];
        let start = self.program.scheduler.begin_turn(&self.program.tasks.threads[index], &self.program.clock);

        self.program.monitor.work.update(|turns| turns + 1);
        self.tracer.watch.begin_turn(id);
        let action = match call {
            Some(_) => calls::handle(&mut self.program, &mut self.exposure, index, self.describes_calls),
            None => Action::Run(After::Nothing),
        };
        let mut result = self.carry_out(index, action);
        let watched = self.tracer.watch.end_turn();
        self.program.outbox.open_call = None;
        calls::report_closed(&mut self.program);

        // The thread may have ended, or moved in the table because others have.
        let Program { tasks, scheduler, clock, outbox, machine, .. } = &mut self.program;
        let index = tasks.index_of(id);
        if let (Some(index), Some(_), Ok(())) = (index, watched.look, result) {
            result = tasks.threads[index].discard_stop();
        }

        let name = || call.map_or("a call", |call| calls::name(&call));
        if let Some(stuck) = watched.alarm {
            outbox.give_up(describe(stuck, machine.options.patience, name()));
        } else if let Err(error) = result {
            outbox.give_up(format!("has slipped from the supervisor in `{}`: {error}", name()));
        } else if let Some(index) = index {
            let is_alone = tasks.threads.len() == 1;
            let time = scheduler.end_turn(&mut tasks.threads[index], is_alone, start, clock);
            tasks.threads[index].processor_time += time;
            tasks.process(process).processor_time += time;
        }
    }

    fn carry_out(&mut self, index: usize, action: Action) -> nix::Result<()> {
        let Supervisor { program, tracer, exposure, .. } = self;
        let thread = &mut program.tasks.threads[index];
        // Only a call that waits keeps its descriptor open.
        if !matches!(action, Action::Park(..)) {
            thread.held = None;
        }

        match action {
            Action::Return(result) => {
                thread.skip_call(result)?;
                thread.call = None;

                // Another thread may run before this one returns, unless this one has been chosen for a signal.
                if !exposure.after_call(thread) && program.hints.has_signalled {
                    tracer.resume(program, exposure, index, After::Nothing)?;
                }
            }
            Action::Run(mut after) => {
                // The thread must stop at the end of its call if a failpoint waits there.
                if matches!(after, After::Nothing) && thread.strike.is_some() {
                    after = After::Watched;
                }
                program.hints.has_moved_data = true;
                tracer.resume(program, exposure, index, after)?;
            }
            Action::Park(blocker, deadline) => {
                scheduler::park_in_call(thread, blocker, deadline, &program.clock);
                program.hints.note_parked(thread);
            }
            Action::AskForSpace => {
                assert!(program.files.has_space.is_none(), "a step asks for space only once");
                program.files.needs_space = true;
            }
            Action::End(status) => program.outbox.end = Some(status),
        }
        Ok(())
    }
}

fn describe(stuck: Stuck, seconds: u32, call: &str) -> String {
    match stuck {
        Stuck::Computes => {
            format!("computes for {seconds} s without a system call, so no other thread can run and no time can pass")
        }
        Stuck::Blocks => {
            format!("blocks for {seconds} s in or after `{call}`, in a way that the supervisor cannot simulate")
        }
    }
}

impl Drop for Supervisor {
    fn drop(&mut self) {
        while let Some(&Thread { process, .. }) = self.program.tasks.threads.last() {
            kill_process(&mut self.program, process);
        }
    }
}

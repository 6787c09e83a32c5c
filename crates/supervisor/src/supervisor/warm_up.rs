//! The *warm-up* of a program: all that it does before it first waits for its standard input.
//!
//! If that needs nothing from outside, it can happen at the time 0, with random numbers of its own. It is then the same
//! in every run, and a snapshot can replace it.

use super::Supervisor;
use crate::calls::Files;
use crate::descriptor::Descriptors;
use crate::mappings::Mapping;
use crate::output::{Output, Status};
use crate::program::Program;
use crate::scheduler::{self, Scheduler};
use crate::snapshot::Snapshot;
use crate::socket::SharedNetwork;
use crate::sockets::Sockets;
use crate::thread::{Pending, Thread};
use crate::wake::Hints;
use nix::libc;
use splitbrain_core::node::{Nanos, Stream};

/// A program that waits for longer probably waits for something from outside.
const TIME_MAX: Nanos = Nanos::from_secs(1);
/// A start with fewer turns costs no more than a snapshot.
const TURNS_MIN: u64 = 200;

/// What a warm-up has left.
pub struct WarmUp {
    /// The number of programs that the process has executed, such as `env` and then `python3`.
    executions: u32,
    time: u64,
    processor_time: u64,
    outputs: Vec<Output>,
    snapshot: Option<Snapshot>,
}

impl WarmUp {
    /// Returns the number of bytes in its snapshot, if it has one.
    pub fn size(&self) -> Option<usize> {
        self.snapshot.as_ref().map(Snapshot::size)
    }
}

/// What a snapshot cannot repeat: the changes of files, and the process IDs that are used up.
fn traces(program: &Program) -> (u64, u32) {
    (program.machine.changes(), program.tasks.threads_created)
}

fn only_thread(program: &Program) -> Option<&Thread> {
    program.tasks.threads.first().filter(|_| program.tasks.threads.len() == 1)
}

impl Supervisor {
    /// Runs the warm-up of a program that has been started at the time 0. Returns `None` if it has none that is worth
    /// keeping apart from its run. That never depends on `saves`, which asks for a snapshot.
    pub fn warm_up(&mut self, saves: bool) -> Option<WarmUp> {
        let (turns, mut executions, mut at_exec) = (self.program.monitor.work.get(), 0, None);
        self.run_alone(|program| {
            if std::mem::replace(&mut executions, program.executions) != program.executions {
                at_exec = Some(traces(program));
            }
            false
        })?;

        let program = &self.program;
        let thread = only_thread(program)?;
        let registers = thread.call?.registers;
        let reads_input = (registers.orig_rax, registers.rdi) == (libc::SYS_read as u64, 0) && self.wants_input();
        let needs_others = program.sockets.has_called_out || program.sockets.is_any_open();
        if !reads_input || needs_others || program.timers.is_any_set() || program.monitor.work.get() < turns + TURNS_MIN
        {
            return None;
        }

        let can_save = saves && at_exec == Some(traces(program)) && program.timers.is_empty();
        Some(WarmUp {
            executions,
            time: program.clock.now(),
            processor_time: thread.processor_time,
            outputs: program.outbox.outputs.clone(),
            snapshot: can_save.then(|| Snapshot::of(thread)).flatten(),
        })
    }

    /// Replaces that by a snapshot. Returns whether this has succeeded. If not, the machine is spoilt.
    pub fn restore(&mut self, warm_up: &WarmUp) -> bool {
        // The last program must have begun, after the code in the vDSO that maps the clock.
        let has_begun = |program: &Program| {
            let call = only_thread(program).and_then(|thread| Some((thread.id, thread.call?.registers.rip)));
            let is_own = |(id, address)| Mapping::at(id, address).is_some_and(|mapping| mapping.path().is_some());
            program.executions == warm_up.executions && call.is_some_and(is_own)
        };
        let Some(snapshot) = &warm_up.snapshot else { return false };
        self.run_alone(has_begun).is_some()
            && has_begun(&self.program)
            && snapshot.restore(&mut self.program.tasks.threads[0]).is_ok()
    }

    /// Runs until the program waits without a deadline. Returns `None` if it does not.
    fn run_alone(&mut self, mut is_far_enough: impl FnMut(&Program) -> bool) -> Option<()> {
        let mut now = Nanos::ZERO;
        loop {
            let horizon = scheduler::horizon(self.program.clock.follow(now));
            match self.run_until(horizon, &mut is_far_enough) {
                Status::Waits(None) => return Some(()),
                Status::Waits(Some(due)) if due < TIME_MAX && !self.program.sockets.has_called_out => now = due,
                _ => return None,
            }
        }
    }

    /// Lets a program join a run after its warm-up or its restoration. It forgets all in which these two differ.
    ///
    /// # Errors
    /// Returns an error if its process has gone.
    pub fn join(&mut self, warm_up: &WarmUp, network: SharedNetwork, random: Stream, now: Nanos) -> nix::Result<()> {
        let program = &mut self.program;
        let (id, preempts) = (program.first_process, program.machine.options.preempts);

        let Thread { number, call, affinity, .. } = program.tasks.threads[0];
        let (call, processor_time) = (call.map(|call| Pending::new(call.registers)), warm_up.processor_time);
        program.tasks.threads[0] = Thread { call, affinity, processor_time, ..Thread::new(id, id, number) };
        let process = program.tasks.process(id);
        (process.descriptors, process.processor_time) = (Descriptors::new(id, None)?, processor_time);

        program.clock.advance_to(warm_up.time);
        program.scheduler = Scheduler::start(id, random.part(1), preempts, &program.clock, now);
        program.entropy = random.part(0);
        (program.sockets, program.files, program.hints) = (Sockets::new(network), Files::default(), Hints::default());
        program.stdin.is_awaited = false;
        program.outbox.outputs.clone_from(&warm_up.outputs);
        program.outbox.renew_limits();
        Ok(())
    }
}

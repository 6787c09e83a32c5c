//! Starts that several runs can share, because they have their own random numbers. A snapshot can then replace them.
//!
//! One such start is the *warm-up* of a program: all that it does before it first waits for its standard input. If that
//! needs nothing from outside, it can happen at the time 0, apart from any run.

use super::Supervisor;
use crate::calls::After;
use crate::machine::Machine;
use crate::output::Status;
use crate::scheduler::{self, Scheduler};
use crate::snapshot::Snapshot;
use crate::socket::SharedNetwork;
use crate::sockets::Sockets;
use crate::thread::{Blocker, Thread};
use nix::libc;
use splitbrain_core::node::{Nanos, Purpose, Stream};
use splitbrain_core::programs::monitor::Monitor;
use std::io;
use std::rc::Rc;
use std::sync::Arc;

/// A program that waits for longer probably waits for something from outside.
const TIME_MAX: Nanos = Nanos::from_secs(1);
/// A start with fewer turns costs no more than a snapshot.
const TURNS_MIN: u64 = 200;

impl Supervisor {
    /// Runs the warm-up of a program that has been started at the time 0. Returns whether it has one that is worth
    /// keeping apart from its run.
    pub fn warm_up(&mut self) -> bool {
        let (turns, mut now) = (self.program.monitor.work.get(), Nanos::ZERO);
        loop {
            let horizon = scheduler::horizon(self.program.clock.follow(now));
            match self.run_until(horizon) {
                Status::Waits(None) => break,
                Status::Waits(Some(due)) if due < TIME_MAX && !self.program.sockets.has_called_out => now = due,
                _ => return false,
            }
        }

        let program = &self.program;
        let [Thread { call: Some(call), .. }] = program.tasks.threads[..] else { return false };
        let reads_input = (call.registers.orig_rax, call.registers.rdi) == (libc::SYS_read as u64, 0);
        let needs_others = program.sockets.has_called_out || program.sockets.all().next().is_some();
        let is_long = program.monitor.work.get() >= turns + TURNS_MIN;
        reads_input && self.wants_input() && !needs_others && !program.timers.is_any_set() && is_long
    }

    /// Moves a program into the network of its run, after its warm-up.
    pub fn join(&mut self, network: SharedNetwork) {
        assert!(self.program.sockets.all().next().is_none(), "a warm-up leaves no socket");
        self.program.sockets = Sockets::new(network);
    }

    /// Replaces all random numbers that the program has yet to get.
    pub fn reseed(&mut self, random: Stream, now: Nanos) {
        let program = &mut self.program;
        let (first, preempts) = (program.first_process, program.machine.options.preempts);
        program.entropy = random.part(0);
        program.scheduler = Scheduler::start(first, random.part(1), preempts, &program.clock, now);
    }

    /// Returns whether all threads wait in calls, and none only pauses.
    pub fn is_at_rest(&self) -> bool {
        let pauses = |thread: &Thread| matches!(thread.blocker(), None | Some(Blocker::Preempted | Blocker::Throttle));
        !self.program.tasks.threads.iter().any(pauses)
    }

    /// Returns the machine of the program.
    pub fn machine(&self) -> &Arc<Machine> {
        &self.program.machine
    }

    /// Saves the first program of a machine, which goes on as if nothing had happened.
    ///
    /// # Errors
    /// Returns an error if it has a state that a snapshot cannot hold.
    pub fn save(&self) -> io::Result<Snapshot> {
        Snapshot::of(&self.program)
    }

    /// Rebuilds a program on a new machine. It needs a copy of its network, and then [`Supervisor::reseed`].
    ///
    /// # Errors
    /// Returns an error if the result would differ from the saved program. The network is then spoilt.
    pub fn restore(snapshot: &Snapshot, network: SharedNetwork, monitor: Rc<Monitor>) -> io::Result<Supervisor> {
        let machine = Arc::new(Machine::new(snapshot.options.clone()).map_err(io::Error::other)?);
        let command = u8::try_from(snapshot.options.commands.len() - 1).map_err(io::Error::other)?;
        let unused = Stream::new(0, Purpose::Choices, 0);
        let started = Supervisor::start(machine, command, network, unused, Nanos::ZERO, monitor);

        let mut supervisor = started.map_err(io::Error::other)?;
        let Supervisor { program, tracer, exposure, .. } = &mut supervisor;
        tracer.resume(program, exposure, 0, After::Nothing)?;
        if program.outbox.end.is_some() {
            return Err(io::Error::other("the new process has ended"));
        }
        snapshot.rebuild(program)?;
        Ok(supervisor)
    }
}

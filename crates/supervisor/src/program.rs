//! The parts of a running program's state. Each one has its own module, and the handlers of calls combine them.

use crate::calls::{Call, Files, Timers};
use crate::clock::Clock;
use crate::descriptor::Descriptor;
use crate::guests::Guests;
use crate::machine::{CLOCK_FILE, Input, Machine};
use crate::output::Outbox;
use crate::refusals::Refusals;
use crate::scheduler::Scheduler;
use crate::socket::SharedNetwork;
use crate::sockets::Sockets;
use crate::stdin::Stdin;
use crate::sys::SharedWords;
use crate::tasks::Tasks;
use crate::wake::Hints;
use nix::fcntl::{OFlag, open};
use nix::sys::stat::Mode;
use nix::unistd::Pid;
use splitbrain_core::node::{Nanos, NodeId, Stream};
use splitbrain_core::programs::monitor::Monitor;
use std::os::fd::AsFd;
use std::rc::Rc;
use std::sync::Arc;

pub struct Program {
    pub machine: Arc<Machine>,
    pub monitor: Rc<Monitor>,
    /// Its node, if an inspection is about that.
    pub inspected: Option<NodeId>,
    /// Its number among the drivers of that node, if it is one.
    pub driver: Option<usize>,
    /// The program ends with this one.
    pub first_process: Pid,
    pub entropy: Stream,
    pub guests: Guests,
    /// Describes its first call that rules out a snapshot.
    pub unsaved_call: Option<String>,
    pub refusals: Refusals,

    pub tasks: Tasks,
    pub scheduler: Scheduler,
    pub hints: Hints,
    pub clock: Clock,
    pub timers: Timers,

    pub sockets: Sockets,
    pub files: Files,
    pub stdin: Stdin,
    pub outbox: Outbox,
}

impl Program {
    /// Lets the machine create the first process, which then waits for its tracer.
    pub fn fork(
        machine: Arc<Machine>,
        command: u8,
        network: SharedNetwork,
        random: Stream,
        now: Nanos,
        monitor: Rc<Monitor>,
    ) -> nix::Result<Program> {
        let page = open(&machine.path(CLOCK_FILE), OFlag::O_RDWR | OFlag::O_CLOEXEC, Mode::empty())?;
        let clock = Clock::new(SharedWords::map(page.as_fd())?);
        let stdin = Stdin::open(&machine)?;

        let first_process = machine.fork(command, Input::Pipe)?;
        Ok(Program {
            first_process,
            entropy: random.part(0),
            guests: Guests::default(),
            unsaved_call: None,
            refusals: Refusals::default(),
            tasks: Tasks::default(),
            scheduler: Scheduler::start(first_process, random.part(1), machine.options.preempts, &clock, now),
            hints: Hints::default(),
            clock,
            timers: Timers::default(),
            sockets: Sockets::new(network),
            files: Files::default(),
            stdin,
            outbox: Outbox::default(),
            machine,
            monitor,
            inspected: None,
            driver: None,
        })
    }

    /// Returns the random bytes of a process: those of its guest, or else those of the program.
    pub fn entropy(&mut self, process: Pid) -> &mut Stream {
        match self.tasks.process(process).guest {
            Some(guest) => self.guests.entropy(guest),
            None => &mut self.entropy,
        }
    }

    pub fn descriptor(&mut self, call: &Call, number: u64) -> nix::Result<Rc<Descriptor>> {
        self.tasks.descriptors(call.process).get(number as i32, &self.machine, &self.monitor)
    }
}

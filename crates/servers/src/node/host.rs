//! The machine of a node, and the loop that lets its programs run.

use super::clients::Driver;
use super::commands::Backlog;
use super::inspection::note_tests;
use super::service::Service;
use super::setup::{self, Job};
use super::shared::Shared;
use crate::config::{Plan, address};
use crate::family::Fact;
use splitbrain_core::node::order::Order;
use splitbrain_core::node::{Context, Nanos, NodeId, SortedSet, Stream};
use splitbrain_core::programs::failpoints::Milestone;
use splitbrain_core::programs::monitor::{Monitor, Obstacle};
use splitbrain_host::clock::Clock;
use splitbrain_host::disk::{self, Image};
use splitbrain_host::log::short;
use splitbrain_host::machine;
use splitbrain_host::process::Process;
use splitbrain_host::syncs::Syncs;
use splitbrain_kernel::files::Request;
use splitbrain_kernel::network::Network;
use splitbrain_supervisor::{Command, Machine, SharedNetwork, StartError, Supervisor};
use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

/// The server starts in a step of its own, so that a crash can interrupt its very first writes.
pub(super) const START_DELAY: Nanos = Nanos(1_000);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Starts the server at a boot, or after it has ended by itself.
    Start,
    /// A program or a connection has waited long enough.
    Wake,
    /// The fault `kill` begins.
    Kill,
    /// That fault ends, or another one that keeps the server down.
    Restart,
    /// A fault has set the wall clock.
    ClockStep,
    /// Old changes of files reach the disk.
    WriteBack,
    /// The fault `stop`, `action` or `damage` begins.
    Order(Order),
    /// A server that has got a signal has had its time.
    Grace,
    /// A test command may be able to start.
    Compose,
    /// The workload is over.
    WindDown,
    /// A `finally_` command has waited long enough for the others.
    Overdue,
    /// A failpoint has ended.
    Release,
    /// The run has stopped for an inspection.
    Inspect,
    /// The command of that inspection begins.
    Errand,
}

/// A machine with a server. A crash is a power failure, and ends all of it.
pub struct Server {
    pub(super) plan: Plan,
    pub(super) random: Stream,
    pub(super) network: SharedNetwork,
    pub(super) service: Option<Service>,
    /// It outlives a killed server, and with it the page cache and `/tmp`.
    pub(super) machine: Option<Arc<Machine>>,
    /// Whether a fault keeps the server from starting.
    pub(super) is_killed: bool,
    pub(super) shared: Shared,
    pub(super) monitor: Rc<Monitor>,
    /// The fingerprints of the assertions that have become facts.
    pub(super) asserted: SortedSet<u64>,
    pub(super) backlog: Backlog,
    pub(super) drivers: Vec<Driver>,
    pub(super) last_answer: Option<String>,
    /// The time for which the timer `Wake` is set.
    pub(super) due: Option<Nanos>,
    pub(super) syncs: Syncs,
    pub(super) clock: Clock,

    /// A command of the set-up.
    pub(super) job: Option<Job>,
    /// What the set-up has left: the data folder, and the time that it has taken.
    pub(super) image: Option<Image>,
    pub(super) origin: Nanos,
    /// Whether the server has already run in that folder.
    pub(super) has_run_before: bool,
    /// Whether the first event must fetch the result of the set-up.
    pub(super) awaits_setup: bool,
}

/// Blames the scenario if this is its trial run. Returns the end of a sentence about the node.
pub(super) fn no_start(monitor: &Monitor, node: NodeId, rest: &str) -> String {
    let words = format!("does not start{rest}");
    monitor.report(Obstacle::NoStart(format!("{node} {words}")));
    words
}

/// Tells a hunt what this node is doing.
pub(super) fn note(event: Milestone, cx: &Context<Server>) {
    cx.surroundings().iter().for_each(|surroundings| surroundings.failpoints.borrow_mut().note(cx.id(), event));
}

impl Server {
    /// Returns a machine on which nothing runs yet.
    pub(super) fn boot(random: Stream, shared: Shared, cx: &mut Context<Self>) -> Server {
        let monitor = Monitor::of(cx);
        // A file can have gone since the scenario was checked.
        let plan = Plan::of(cx.config(), cx.nodes(), cx.id()).unwrap_or_else(|(key, why)| {
            cx.fact(Fact::Undecided { why: no_start(&monitor, cx.id(), &format!(": `{key}`: {why}")) });
            Plan::default()
        });
        let mut network =
            Network::new(address(cx.id()), NodeId::all(cx.nodes()).map(address).collect(), random.part(0));
        network.seen = monitor.packets.borrow().is_some().then(Vec::new);
        note_tests(&plan, &monitor);

        Server {
            plan,
            random,
            network: Rc::new(RefCell::new(network)),
            service: None,
            machine: None,
            is_killed: false,
            shared,
            monitor,
            asserted: SortedSet::new(),
            backlog: Backlog::default(),
            drivers: Vec::new(),
            last_answer: None,
            due: None,
            syncs: Syncs::default(),
            clock: Clock::of(cx),
            job: None,
            image: None,
            origin: Nanos::ZERO,
            has_run_before: false,
            awaits_setup: false,
        }
    }

    pub(super) fn fetch_setup(&mut self, cx: &mut Context<Self>) {
        if std::mem::take(&mut self.awaits_setup) {
            setup::hand_over(self, cx);
        }
    }

    /// Returns the time on the machine's monotonic clock.
    pub(super) fn now(&self, cx: &Context<Self>) -> Nanos {
        self.origin + self.clock.monotonic(cx)
    }

    pub(super) fn new_machine(
        &self,
        commands: &[Command],
        number: u32,
        cx: &Context<Self>,
    ) -> Result<Machine, StartError> {
        let mut options = cx.config().machine(commands, &self.plan, (cx.id(), cx.nodes()), number);
        options.has_whole_vdso = true;
        // This command comes last, and must not change what the others see.
        options.commands.extend(self.errand(cx).and_then(Result::ok));
        machine::create(options, &cx.config().host, &self.monitor)
    }

    /// Starts a command of a machine in this node's network.
    pub(super) fn spawn(
        &mut self,
        machine: Arc<Machine>,
        command: u8,
        cx: &Context<Self>,
    ) -> Result<Process, StartError> {
        let life = self.random.next_word();
        let random = self.random.part(life);
        let supervisor =
            Supervisor::start(machine, command, self.network.clone(), random, self.now(cx), self.monitor.clone())?;
        Ok(self.process_of(supervisor, cx))
    }

    pub(super) fn process_of(&self, mut supervisor: Supervisor, cx: &Context<Self>) -> Process {
        supervisor.set_clock_steps(self.clock.steps);
        supervisor.belong_to(cx.id());
        Process::new(supervisor, cx.config().trace_calls)
    }

    pub(super) fn processes(&mut self) -> impl Iterator<Item = &mut Process> {
        let drivers = self.drivers.iter_mut().filter_map(|driver| driver.program.as_mut());
        let service = self.service.iter_mut().map(|service| &mut service.program);
        self.job.iter_mut().map(|job| &mut job.process).chain(service).chain(drivers)
    }

    /// Shows the programs the new wall clock. They find their new deadlines when they run next.
    pub(super) fn follow_clock(&mut self, cx: &mut Context<Self>) {
        self.clock = Clock::of(cx);
        let (steps, now) = (self.clock.steps, self.now(cx));
        for process in self.processes() {
            process.supervisor.set_clock_steps(steps);
            process.due = Some(now);
        }
    }

    pub(super) fn dirty_pages(&self, cx: &Context<Self>) -> Vec<Request> {
        self.machine.as_ref().map(|machine| machine.dirty_pages(self.now(cx))).unwrap_or_default()
    }

    pub(super) fn write_back(&mut self, cx: &mut Context<Self>) {
        disk::write_back(self.dirty_pages(cx), cx);
        cx.set_timer(Timer::WriteBack, disk::write_back_period(cx.config().write_back));
    }

    /// Lets the threads continue whose syncs are among the first `count`. Returns whether there were any.
    pub(super) fn end_syncs(&mut self, count: u64, cx: &mut Context<Self>) -> bool {
        let now = self.now(cx);
        let Some(Service { program, .. }) = &mut self.service else { return false };
        let Some(due) = self.syncs.complete(count, now, |id, succeeds| program.supervisor.end_sync(id, succeeds))
        else {
            return false;
        };

        program.due = Some(due);
        if due == now {
            self.work(now, cx)
        } else {
            self.set_timer(cx)
        }
        true
    }

    /// Lets all programs run until they wait, and passes on what they have done.
    pub(super) fn work(&mut self, now: Nanos, cx: &mut Context<Self>) {
        self.network.borrow_mut().advance(now);

        let mut later = Vec::new();
        loop {
            let must_run = |driver: &Driver| driver.program.as_ref().is_some_and(|program| program.must_run(now));
            if self.service.as_ref().is_some_and(|service| service.program.must_run(now)) {
                self.run_service(now, &mut later, cx);
            } else if let Some(index) = self.drivers.iter().position(must_run) {
                self.run_driver(index, now, cx);
            } else if self.job.as_ref().is_some_and(|job| job.process.must_run(now)) {
                self.run_job(now, cx);
            } else {
                break;
            }
        }

        // A sync has only begun, so a crash must be able to come between it and everything that has left.
        for packet in self.network.borrow_mut().take_packets() {
            let receiver = NodeId::all(cx.nodes()).find(|node| packet.is_for(address(*node)));
            cx.send(receiver.expect("the network reaches only nodes"), packet);
        }
        later.into_iter().for_each(|output| self.write(output, cx));
        self.set_timer(cx);
        self.capture_packets(cx);

        if let Some(show) = self.monitor.progress {
            let line = self.processes().find_map(|process| process.log.last()).unwrap_or("no log yet");
            show(&format!("{} at {}: {}", cx.id(), now.rounded(), short(line)));
        }
    }

    pub(super) fn set_timer(&mut self, cx: &mut Context<Self>) {
        let of_network = self.network.borrow().deadline();
        self.due = self.processes().filter_map(|process| process.due).chain(of_network).min();
        match self.due {
            Some(due) => cx.set_timer(Timer::Wake, due.saturating_sub(self.now(cx))),
            None => cx.cancel_timer(Timer::Wake),
        }
    }
}

//! The start of a node, and the dispatch of its events.

use super::clients::Driver;
use super::service::Service;
use super::setup::{self, Job};
use crate::config::{Config, Plan, address};
use crate::family::{Fact, Servers};
use serde::Serialize;
use serde_json::{Value, json};
use splitbrain_core::node::external::{self, Event, Obstacle};
use splitbrain_core::node::{Context, Nanos, Node, NodeId, NotDurable, Purpose, RequestId, Requires, Stream};
use splitbrain_families::store::Op;
use splitbrain_host::clock::Clock;
use splitbrain_host::disk::{self, Disk, Image, Record};
use splitbrain_host::log::short;
use splitbrain_host::process::Process;
use splitbrain_host::syncs::Syncs;
use splitbrain_kernel::network::{Network, Packet};
use splitbrain_supervisor::{Machine, SharedNetwork, StartError, Supervisor};
use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

/// The server starts in a step of its own, so that a crash can interrupt its very first writes.
const START_DELAY: Nanos = Nanos(1_000);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Starts the server at a boot, or after it has ended by itself.
    Start,
    /// A program or a connection has waited long enough.
    Wake,
    /// The fault `kill` begins.
    Kill,
    /// That fault ends.
    Restart,
    /// A fault has set the wall clock.
    ClockStep,
    /// Old changes of files reach the disk.
    WriteBack,
}

/// A machine with a server. A crash is a power failure, and ends all of it.
pub struct Server {
    pub(super) plan: Plan,
    pub(super) random: Stream,
    pub(super) network: SharedNetwork,
    pub(super) service: Option<Service>,
    /// It outlives a killed server, and with it the page cache and `/tmp`.
    pub(super) machine: Option<Arc<Machine>>,
    pub(super) is_killed: bool,
    pub(super) drivers: Vec<Driver>,
    pub(super) last_answer: Option<String>,
    /// The time for which the timer `Wake` is set.
    due: Option<Nanos>,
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
    awaits_setup: bool,
}

/// The state of a node in traces.
#[derive(Serialize)]
pub struct View {
    role: &'static str,
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.role)
    }
}

/// Blames the scenario if this is its trial run. Returns the end of a sentence about the node.
pub(super) fn no_start(node: NodeId, rest: &str) -> String {
    let words = format!("does not start{rest}");
    external::report(Obstacle::NoStart(format!("{node} {words}")));
    words
}

impl Server {
    /// Returns a machine on which nothing runs yet.
    pub(super) fn boot(random: Stream, cx: &mut Context<Self>) -> Server {
        // A file can have gone since the scenario was checked.
        let plan = Plan::of(cx.config(), cx.nodes(), cx.id()).unwrap_or_else(|(key, why)| {
            cx.fact(Fact::Undecided { why: no_start(cx.id(), &format!(": `{key}`: {why}")) });
            Plan::default()
        });
        let network = Network::new(address(cx.id()), NodeId::all(cx.nodes()).map(address).collect(), random.part(0));

        Server {
            plan,
            random,
            network: Rc::new(RefCell::new(network)),
            service: None,
            machine: None,
            is_killed: false,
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

    fn fetch_setup(&mut self, cx: &mut Context<Self>) {
        if std::mem::take(&mut self.awaits_setup) {
            setup::hand_over(self, cx);
        }
    }

    /// Returns the time on the machine's monotonic clock.
    pub(super) fn now(&self, cx: &Context<Self>) -> Nanos {
        self.origin + self.clock.monotonic(cx)
    }

    /// Starts a command of a machine in this node's network.
    pub(super) fn spawn(
        &mut self,
        machine: Arc<Machine>,
        command: u8,
        cx: &Context<Self>,
    ) -> Result<Process, StartError> {
        let life = self.random.next_word();
        let mut supervisor =
            Supervisor::start(machine, command, self.network.clone(), self.random.part(life), self.now(cx))?;
        supervisor.set_clock_steps(self.clock.steps);
        Ok(Process::new(supervisor, cx.config().trace_calls))
    }

    fn processes(&mut self) -> impl Iterator<Item = &mut Process> {
        let drivers = self.drivers.iter_mut().filter_map(|driver| driver.program.as_mut());
        let service = self.service.iter_mut().map(|service| &mut service.program);
        self.job.iter_mut().map(|job| &mut job.process).chain(service).chain(drivers)
    }

    /// Shows the programs the new wall clock. They find their new deadlines when they run next.
    fn follow_clock(&mut self, cx: &mut Context<Self>) {
        self.clock = Clock::of(cx);
        let (steps, now) = (self.clock.steps, self.now(cx));
        for process in self.processes() {
            process.supervisor.set_clock_steps(steps);
            process.due = Some(now);
        }
        self.set_timer(cx);
    }

    pub(super) fn write_back(&mut self, cx: &mut Context<Self>) {
        let dirty_pages = self.machine.as_ref().map(|machine| machine.dirty_pages(self.origin + cx.now()));
        disk::write_back(dirty_pages.unwrap_or_default(), cx);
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

        external::progress(|| {
            let line = self.processes().find_map(|process| process.log.last()).unwrap_or("no log yet");
            format!("{} at {}: {}", cx.id(), now.rounded(), short(line))
        });
    }

    fn set_timer(&mut self, cx: &mut Context<Self>) {
        let of_network = self.network.borrow().deadline();
        self.due = self.processes().filter_map(|process| process.due).chain(of_network).min();
        match self.due {
            Some(due) => cx.set_timer(Timer::Wake, due.saturating_sub(self.now(cx))),
            None => cx.cancel_timer(Timer::Wake),
        }
    }
}

impl Node for Server {
    type Family = Servers;
    type Config = Config;
    type Stable = Disk;
    type Message = Packet;
    type Timer = Timer;
    type View = View;

    const NOTIFY_ON_SYNC: bool = true;

    fn start(cx: &mut Context<Self>) -> Self {
        // One choice seeds everything, so that a schedule needs only one line for it.
        let mut random = Stream::new(cx.choose(1 << 48), Purpose::Choices, cx.id().index() as u64);
        disk::recover(cx.config().sector as usize, &mut random, cx);
        disk::log_damage(cx);

        cx.set_timer(Timer::Start, START_DELAY);
        cx.set_timer(Timer::WriteBack, disk::write_back_period(cx.config().write_back));
        let awaits_setup = cx.config().has_setup();
        if awaits_setup {
            setup::enrol(random.part(1), cx);
        }
        Server { awaits_setup, ..Server::boot(random, cx) }
    }

    fn on_message(&mut self, _: NodeId, packet: Packet, cx: &mut Context<Self>) {
        self.fetch_setup(cx);
        self.network.borrow_mut().advance(self.now(cx));
        self.network.borrow_mut().deliver(packet);
        self.work(self.now(cx), cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        self.fetch_setup(cx);
        match timer {
            Timer::Start => self.launch(cx),
            // A schedule can fire a timer before it is due, and the programs must still find it expired.
            Timer::Wake => return self.work(self.due.unwrap_or_default().max(self.now(cx)), cx),
            Timer::Kill => {
                (self.service, self.is_killed) = (None, true);
                cx.fact(Fact::Killed);
            }
            Timer::Restart => {
                self.is_killed = false;
                self.launch(cx);
            }
            Timer::ClockStep => return self.follow_clock(cx),
            Timer::WriteBack => return self.write_back(cx),
        }
        self.work(self.now(cx), cx);
    }

    fn timer_for(event: Event) -> Option<Timer> {
        match event {
            Event::Kill => Some(Timer::Kill),
            Event::Restart => Some(Timer::Restart),
            Event::ClockStep => Some(Timer::ClockStep),
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, cx: &mut Context<Self>) {
        self.fetch_setup(cx);
        self.take_request(id, op, cx);
        self.work(self.now(cx), cx);
    }

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        self.end_syncs(durable.syncs, cx);
    }

    fn view(&self, _: &Disk) -> View {
        let role = match &self.service {
            Some(Service { leads: Some(_), .. }) => "leader",
            Some(Service { is_ready: true, .. }) => "ready",
            None if self.is_killed => "killed",
            None if self.machine.is_some() => "ended",
            Some(_) | None => "starting",
        };
        View { role }
    }

    fn waits_for(&self, id: NodeId, _: u32, _: &Disk) -> Option<String> {
        let service = self.service.as_ref()?;
        let state = match self.awaited().filter(|_| !service.is_ready) {
            Some(awaited) if service.is_first => {
                return Some(no_start(id, &format!(": it {awaited}{}", service.program.log.excerpt())));
            }
            Some(awaited) => format!("is not ready: it {awaited}"),
            None => format!("is ready{}", self.describe_drivers()),
        };
        Some(state + &service.program.log.excerpt())
    }

    fn configuration(config: &Config) -> Option<Value> {
        let Config { operations, may_lose, convergence, .. } = config;
        let facts = config.fact_names();
        Some(json!({ "operations": operations, "may_lose": may_lose, "convergence": convergence, "facts": facts }))
    }

    /// The bytes of a server mean nothing to the node.
    fn facts_of(_: &Record, _: &mut impl FnMut(Fact)) {}

    /// For the same reason, a missing sync shows only after a crash. `not_guaranteed` switches this check off.
    fn check_durable(_: &Packet, _: NodeId, _: NodeId, _: &Disk) -> Result<Requires<Fact>, NotDurable> {
        Ok(Requires::Nothing)
    }
}

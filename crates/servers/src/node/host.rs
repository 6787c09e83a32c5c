//! The start of a node, and the dispatch of its events.

use super::clients::Driver;
use super::service::Service;
use crate::config::{Config, Plan, address};
use crate::family::{Fact, Servers};
use serde::Serialize;
use serde_json::{Value, json};
use splitbrain_core::node::external::{self, Event, Obstacle};
use splitbrain_core::node::{Context, Nanos, Node, NodeId, NotDurable, Purpose, RequestId, Requires, Stream};
use splitbrain_families::store::Op;
use splitbrain_host::disk::{self, Disk, Record};
use splitbrain_kernel::network::{Network, Packet};
use splitbrain_supervisor::{Machine, SharedNetwork};
use std::cell::RefCell;
use std::fmt;
use std::rc::Rc;
use std::sync::Arc;

/// The server starts in a step of its own, so that a crash can interrupt its very first writes.
const START_DELAY: Nanos = Nanos(1_000);
/// After this many syncs in one instant, the next one takes a moment. A server can sync in a loop.
const SYNCS_MAX: u32 = 100;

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
    /// The time of the last sync, and the number of syncs at that time.
    syncs: (Nanos, u32),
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
    pub(super) fn new_stream(&mut self) -> Stream {
        let index = self.random.next_word();
        self.random.part(index)
    }

    /// Lets all programs run until they wait, and passes on what they have done.
    fn work(&mut self, now: Nanos, cx: &mut Context<Self>) {
        self.network.borrow_mut().advance(now);

        let mut later = Vec::new();
        loop {
            let must_run = |driver: &Driver| driver.program.as_ref().is_some_and(|program| program.must_run(now));
            if self.service.as_ref().is_some_and(|service| service.program.must_run(now)) {
                self.run_service(now, &mut later, cx);
            } else if let Some(index) = self.drivers.iter().position(must_run) {
                self.run_driver(index, now, cx);
            } else {
                break;
            }
        }

        // A sync has only begun, so a crash must be able to come between it and everything that has left.
        for packet in self.network.borrow_mut().take_packets() {
            let receiver = NodeId::all(cx.nodes()).find(|node| address(*node) == *packet.to.ip());
            cx.send(receiver.expect("the network reaches only nodes"), packet);
        }
        later.into_iter().for_each(|output| self.write(output, cx));
        self.set_timer(cx);
    }

    fn set_timer(&mut self, cx: &mut Context<Self>) {
        let drivers = self.drivers.iter().filter_map(|driver| driver.program.as_ref());
        let programs = self.service.iter().map(|service| &service.program).chain(drivers);
        self.due = programs.filter_map(|program| program.due).chain(self.network.borrow().deadline()).min();
        match self.due {
            Some(due) => cx.set_timer(Timer::Wake, due.saturating_sub(cx.now())),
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
        disk::recover(cx.config().file_system, cx.config().sector as usize, &mut random, cx);

        // A file can have gone since the scenario was checked.
        let plan = Plan::of(cx.config(), cx.nodes(), cx.id()).unwrap_or_else(|(key, why)| {
            cx.fact(Fact::Undecided { why: no_start(cx.id(), &format!(": `{key}`: {why}")) });
            Plan::default()
        });
        let network = Network::new(address(cx.id()), NodeId::all(cx.nodes()).map(address).collect(), random.part(0));

        cx.set_timer(Timer::Start, START_DELAY);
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
            syncs: (Nanos::ZERO, 0),
        }
    }

    fn on_message(&mut self, _: NodeId, packet: Packet, cx: &mut Context<Self>) {
        self.network.borrow_mut().advance(cx.now());
        self.network.borrow_mut().deliver(packet);
        self.work(cx.now(), cx);
    }

    fn on_timer(&mut self, timer: Timer, cx: &mut Context<Self>) {
        match timer {
            Timer::Start => self.launch(cx),
            // A schedule can fire a timer before it is due, and the programs must still find it expired.
            Timer::Wake => return self.work(self.due.unwrap_or_default().max(cx.now()), cx),
            Timer::Kill => {
                (self.service, self.is_killed) = (None, true);
                cx.fact(Fact::Killed);
            }
            Timer::Restart => {
                self.is_killed = false;
                self.launch(cx);
            }
        }
        self.work(cx.now(), cx);
    }

    fn timer_for(event: Event) -> Option<Timer> {
        match event {
            Event::Kill => Some(Timer::Kill),
            Event::Restart => Some(Timer::Restart),
            Event::ClockStep => None,
        }
    }

    fn on_request(&mut self, id: RequestId, op: Op, cx: &mut Context<Self>) {
        self.take_request(id, op, cx);
        self.work(cx.now(), cx);
    }

    fn on_synced(&mut self, durable: &Disk, cx: &mut Context<Self>) {
        let now = cx.now();
        let Some(Service { program, syncs, .. }) = &mut self.service else { return };
        if syncs.front().is_none_or(|(count, ..)| *count > durable.syncs) {
            return;
        }
        while let Some((_, number, succeeds)) = syncs.pop_front_if(|(count, ..)| *count <= durable.syncs) {
            program.supervisor.end_sync(number, succeeds);
        }

        self.syncs = (now, if self.syncs.0 == now { self.syncs.1 + 1 } else { 1 });
        if self.syncs.1 < SYNCS_MAX {
            program.due = Some(now);
            self.work(now, cx);
        } else {
            program.due = Some(now + Nanos::from_millis(1));
            self.set_timer(cx);
        }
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

//! The handlers of a node.

use super::host::{START_DELAY, Server, Timer, no_start};
use super::service::{Phase, Service};
use super::setup;
use crate::config::Config;
use crate::family::{Fact, Op, Servers, Settings};
use serde::Serialize;
use serde_json::{Value, json};
use splitbrain_core::node::order::{Order, StopSignal};
use splitbrain_core::node::{Context, Nanos, Node, NodeId, NotDurable, Purpose, RequestId, Requires, Stream};
use splitbrain_core::programs::external::{Event, LogLine};
use splitbrain_host::disk::{self, Disk, Record};
use splitbrain_kernel::network::Packet;
use std::fmt;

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
        disk::recover(cx.config().medium(), &mut random, cx);
        disk::log_damage(cx);

        cx.set_timer(Timer::Start, START_DELAY);
        cx.set_timer(Timer::WriteBack, disk::write_back_period(cx.config().write_back));
        let awaits_setup = cx.config().has_setup();
        if awaits_setup {
            setup::enrol(random.part(1), cx);
        }
        Server { awaits_setup, ..Server::boot(random, setup::shared(cx), cx) }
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
                self.end_service(cx);
                self.is_killed = true;
                cx.fact(Fact::Killed);
            }
            Timer::Restart => {
                self.is_killed = false;
                if matches!(self.phase(), Some(Phase::Leaving(_))) {
                    let _ = self.terminate(StopSignal::Term, cx);
                }
                self.launch(cx);
            }
            Timer::Grace => {
                if let Some(Phase::Stopping(signal)) = self.phase() {
                    let how = format!("still runs {} after {signal}, and is killed", cx.config().grace);
                    cx.fact(Fact::StoppedBadly { how });
                }
                self.end_service(cx);
                cx.fact(Fact::Killed);
                self.launch(cx);
            }
            Timer::Compose => self.start_tests(cx),
            Timer::Order(order) => self.on_order(order, cx),
            Timer::WindDown => self.wind_down(cx),
            Timer::Overdue => self.stop_waiting(cx),
            Timer::ClockStep => self.follow_clock(cx),
            Timer::Release => self.service.iter_mut().for_each(|service| service.program.due = Some(Nanos::ZERO)),
            Timer::Inspect => return self.inspect(cx),
            Timer::Errand => self.begin_errand(cx),
            Timer::WriteBack => return self.write_back(cx),
        }

        // These also reach a machine that is paused.
        match timer {
            Timer::Order(_) | Timer::WindDown | Timer::ClockStep | Timer::Release => self.set_timer(cx),
            _ => self.work(self.now(cx), cx),
        }
    }

    fn line_of(fact: &Fact) -> Option<&LogLine> {
        if let Fact::Printed(line) = fact { Some(line) } else { None }
    }

    fn order_of(timer: Timer) -> Option<Order> {
        if let Timer::Order(order) = timer { Some(order) } else { None }
    }

    fn timer_for(event: Event) -> Option<Timer> {
        match event {
            Event::Kill => Some(Timer::Kill),
            Event::Restart => Some(Timer::Restart),
            Event::ClockStep => Some(Timer::ClockStep),
            Event::Order(order) => Some(Timer::Order(order)),
            Event::Release => Some(Timer::Release),
            Event::Inspect => Some(Timer::Inspect),
            Event::Errand => Some(Timer::Errand),
            Event::WindDown => Some(Timer::WindDown),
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
        if let Some(action) = self.shared.borrow().removed.get(&id) {
            return Some(format!("has not come back after `{action}`: `--show logs` has the output of its `rejoin`"));
        }
        if let Some(command) = self.describe_guests() {
            return Some(command);
        }
        if self.service.is_none() && self.shared.borrow().damaged.contains(&id) {
            return Some(
                "does not start with its damaged file, which is allowed if others can serve the clients".to_owned(),
            );
        }
        let service = self.service.as_ref()?;
        let state = match self.awaited().filter(|_| !service.is_ready) {
            Some(awaited) if service.is_first => {
                let (refused, log) = (service.program.supervisor.refusals().clause(), service.program.log.excerpt());
                return Some(no_start(&self.monitor, id, &format!(": it {awaited}{refused}{log}")));
            }
            Some(awaited) => format!("is not ready: it {awaited}"),
            None => format!("is ready{}", self.describe_drivers()),
        };
        Some(if self.plan.has_server { state + &service.program.log.excerpt() } else { state })
    }

    fn configuration(config: &Config) -> Option<Value> {
        Some(json!(Settings::of(config)))
    }

    /// The bytes of a server mean nothing to the node.
    fn facts_of(_: &Record, _: &mut impl FnMut(Fact)) {}

    /// For the same reason, a missing sync shows only after a crash. `not_guaranteed` switches this check off.
    fn check_durable(_: &Packet, _: NodeId, _: NodeId, _: &Disk) -> Result<Requires<Fact>, NotDurable> {
        Ok(Requires::Nothing)
    }
}

//! Runs machines without the engine: no packet is lost, and a sync takes no time.
//!
//! Each error is a sentence for the user.

use super::Prepared;
use crate::config::Config;
use crate::family::Fact;
use crate::node::host::{Server, Timer};
use crate::node::shared::Shared;
use splitbrain_core::node::{Choices, Context, Effect, Nanos, Node, NodeId, StepEnv, Stream};
use splitbrain_core::programs::external::{LogKind, LogLine, Surroundings};
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_core::spec::evidence::{Evidence, phrase};
use splitbrain_host::disk::{Disk, Image};
use splitbrain_kernel::network::Packet;
use std::cell::Cell;
use std::collections::VecDeque;
use std::rc::Rc;
use std::sync::Arc;

const LATENCY: Nanos = Nanos(100_000);
/// A command may take this many times `config.recovery`.
const JOB_FACTOR: u64 = 10;

pub struct Bench<'a> {
    configs: &'a [Config],
    pub seats: Vec<Seat>,
    pub shared: Shared,
    monitor: &'a Rc<Monitor>,
    pub now: Nanos,
    /// How a server has ended, if that has stopped the bench.
    pub ended: Option<Evidence>,
}

/// A machine, and what it has done on the bench.
pub struct Seat<S = Server> {
    pub server: Option<S>,
    pub disk: Disk,
    pub log: Vec<LogLine>,
    pub facts: Vec<Fact>,
    /// Those that it has sent and that have not arrived.
    pub packets: VecDeque<Sent>,
    /// Whether its server has been asked to end.
    pub may_end: bool,
    wakes: Option<Nanos>,
    /// The time at which its server starts again, after an exit that the scenario allows.
    restarts: Option<Nanos>,
}

#[derive(Clone)]
pub struct Sent {
    pub to: NodeId,
    pub packet: Packet,
    arrives: Nanos,
}

impl<S> Seat<S> {
    fn new(facts: Vec<Fact>) -> Self {
        let (disk, log, packets) = Default::default();
        Seat { server: None, disk, log, facts, packets, may_end: false, wakes: None, restarts: None }
    }

    /// Returns a copy with another server.
    pub fn with<T>(&self, server: T) -> Seat<T> {
        let Seat { server: _, disk, log, facts, packets, may_end, wakes, restarts } = self;
        let (disk, log, facts, packets) = (disk.clone(), log.clone(), facts.clone(), packets.clone());
        Seat { server: Some(server), disk, log, facts, packets, may_end: *may_end, wakes: *wakes, restarts: *restarts }
    }
}

impl<'a> Bench<'a> {
    pub fn new(
        configs: &'a [Config],
        streams: &[Stream],
        from: &Prepared,
        shared: Shared,
        monitor: &'a Rc<Monitor>,
    ) -> Result<Self, String> {
        let seats = configs.iter().map(|_| Seat::new(Vec::new())).collect();
        let mut bench = Bench { configs, seats, shared, monitor, now: from.time, ended: None };
        for (node, random) in bench.nodes().into_iter().zip(streams) {
            bench.seats[node.index()].facts = from.assertions.get(node.index()).cloned().unwrap_or_default();
            bench.boot(node, *random, from.images.get(node.index()).cloned())?;
        }
        Ok(bench)
    }

    pub fn nodes(&self) -> Vec<NodeId> {
        NodeId::all(self.seats.len() as u32).collect()
    }

    pub fn server(&self, node: NodeId) -> &Server {
        self.seats[node.index()].server.as_ref().expect("it has booted")
    }

    fn assertions(&self, node: NodeId) -> Vec<Fact> {
        self.seats[node.index()].facts.iter().filter(|fact| matches!(fact, Fact::Asserted { .. })).cloned().collect()
    }

    /// Replaces a machine with a new one.
    pub fn boot(&mut self, node: NodeId, random: Stream, image: Option<Image>) -> Result<(), String> {
        let (facts, shared) = (self.assertions(node), self.shared.clone());
        self.seats[node.index()] = Seat::new(facts);
        self.with_context(node, |server, cx| server.insert(Server::boot(random, shared, cx)).image = image)
    }

    /// Calls a handler, and lets the programs run until they wait for something other than the disk.
    pub fn step(&mut self, node: NodeId, handle: impl FnOnce(&mut Server, &mut Context<Server>)) -> Result<(), String> {
        self.with_context(node, |server, cx| {
            let server = server.as_mut().expect("it has booted");
            handle(server, cx);
            server.work(server.now(cx), cx);
            while server.end_syncs(u64::MAX, cx) {}
        })
    }

    fn with_context(
        &mut self,
        node: NodeId,
        handle: impl FnOnce(&mut Option<Server>, &mut Context<Server>),
    ) -> Result<(), String> {
        let (seat, mut effects) = (&mut self.seats[node.index()], Vec::new());
        let env = StepEnv {
            id: node,
            nodes: self.configs.len() as u32,
            now: self.now,
            steps: 0,
            now_read: &Cell::new(false),
            config: &self.configs[node.index()],
            stable: &mut seat.disk,
            choices: &mut Choices::scripted([]),
            effects: &mut effects,
            note_choices: true,
            disk_is_full: false,
            shadow: None,
        };
        let surroundings = Surroundings { monitor: self.monitor.clone(), ..Surroundings::default() };
        handle(&mut seat.server, &mut Context::new(env).within(&surroundings));
        seat.disk.files.sync_all();

        for effect in effects {
            match effect {
                Effect::Send { to, message: packet } => {
                    seat.packets.push_back(Sent { to, packet, arrives: self.now + LATENCY })
                }
                Effect::SetTimer { timer: Timer::Wake, after } => seat.wakes = Some(self.now + after.min),
                Effect::CancelTimer { timer: Timer::Wake } => seat.wakes = None,
                Effect::SetTimer { timer: Timer::Start, after } if !seat.may_end => {
                    seat.restarts = Some(self.now + after.min)
                }
                Effect::Fact(Fact::Ended { .. }) if seat.may_end => {}
                Effect::Fact(fact @ Fact::Ended { .. }) if self.monitor.allows_exits => seat.facts.push(fact),
                Effect::Fact(Fact::Ended { how, .. }) => {
                    let ended = self.ended.insert(phrase!("{node} {how}"));
                    return Err(ended.to_string());
                }
                Effect::Fact(Fact::Undecided { why }) => return Err(format!("{node} {why}")),
                Effect::Fact(Fact::Printed(line)) => seat.log.push(line),
                Effect::Fact(fact) => seat.facts.push(fact),
                Effect::Log(text) => seat.log.push(LogLine { kind: LogKind::Remark, text: text.into() }),
                _ => {}
            }
        }
        Ok(())
    }

    /// Handles events for at most `limit`. Returns whether the condition holds by then.
    pub fn run_until(&mut self, limit: Nanos, holds: impl Fn(&Self) -> bool) -> Result<bool, String> {
        let (end, nodes) = (self.now + limit, self.nodes());
        while !holds(self) {
            let next_of = |seat: &Seat| {
                [seat.packets.front().map(|sent| sent.arrives), seat.wakes, seat.restarts].into_iter().flatten().min()
            };
            let next = nodes.iter().filter_map(|node| Some((next_of(&self.seats[node.index()])?, *node))).min();
            let Some((time, node)) = next.filter(|(time, _)| *time <= end) else { return Ok(false) };

            self.now = time;
            let seat = &mut self.seats[node.index()];
            match seat.packets.pop_front_if(|sent| sent.arrives == time) {
                Some(Sent { to, packet, .. }) => self.step(to, |server, cx| server.on_message(node, packet, cx))?,
                None if seat.restarts.take_if(|at| *at == time).is_some() => self.step(node, Server::launch)?,
                None => self.step(node, |_, _| {})?,
            }
        }
        Ok(true)
    }

    /// Starts all servers. Returns whether a program calls `setup_complete` within `recovery`.
    pub fn await_signal(&mut self) -> Result<bool, String> {
        self.nodes().into_iter().try_for_each(|node| self.step(node, Server::launch))?;
        self.run_until(self.configs[0].recovery, |bench| bench.shared.borrow().is_setup_complete)
    }

    /// Runs the first test command, if there is one.
    pub fn begin_tests(&mut self) -> Result<(), String> {
        let limit = self.configs[0].recovery * JOB_FACTOR;
        for node in self.nodes() {
            self.step(node, Server::begin_tests)?;
            self.run_until(limit, |bench| bench.server(node).guests().next().is_none())?;
            if let Some(first) = self.server(node).guests().next() {
                return Err(format!("`{}` does not end within {limit}{}", first.task.name(), first.log.excerpt()));
            }
        }
        Ok(())
    }

    /// Starts these servers, and waits until they are ready.
    pub fn start_servers(&mut self, nodes: &[NodeId]) -> Result<(), String> {
        nodes.iter().try_for_each(|node| self.step(*node, Server::launch))?;

        let is_ready = |server: &Server| server.service.as_ref().is_some_and(|service| service.is_ready);
        let late = |bench: &Self| nodes.iter().copied().find(|node| !is_ready(bench.server(*node)));
        self.run_until(self.configs[0].recovery, |bench| late(bench).is_none())?;

        let Some(node) = late(self) else { return Ok(()) };
        let Seat { disk, facts, .. } = &self.seats[node.index()];
        let last_exit = facts.iter().rev().find_map(|fact| match fact {
            Fact::Ended { how, .. } => Some(how.to_string()),
            _ => None,
        });
        let why = last_exit.or_else(|| self.server(node).waits_for(node, self.seats.len() as u32, disk));
        Err(format!("{node} {}", why.unwrap_or_default()))
    }

    /// Waits until the command of a node has succeeded, unless a condition holds before.
    pub fn await_job(&mut self, node: NodeId, holds: impl Fn(&Self) -> bool) -> Result<(), String> {
        let limit = self.configs[0].recovery * JOB_FACTOR;
        let is_over = self.run_until(limit, |bench| bench.server(node).job.is_none() || holds(bench))?;
        match self.server(node).job.as_ref().filter(|_| !is_over) {
            Some(job) => Err(format!("{node} {}", job.failure(&format!("does not end within {limit}")))),
            None => Ok(()),
        }
    }

    pub fn image(&self, node: NodeId) -> Image {
        Image(Arc::new(self.seats[node.index()].disk.files.cached.clone()))
    }

    pub fn prepared(&mut self) -> Result<Prepared, String> {
        for node in self.nodes() {
            self.step(node, |server, cx| {
                server.install(cx);
                server.write_back(cx);
            })?;
        }
        let images = self.nodes().into_iter().map(|node| self.image(node));
        let assertions = self.nodes().into_iter().map(|node| self.assertions(node)).collect();
        Ok(Prepared { images: images.collect(), assertions, time: self.now, ..Prepared::default() })
    }
}

//! The drivers of a node. Each has one request at a time, and keeps its process until a client gives one up.

use super::Server;
use super::answer::{Age, Question, Stream, Violation, Wrong};
use super::host::{no_start, note};
use super::inspection::log_crash;
use super::warm_drivers::Desk;
use crate::config::Workload;
use crate::family::{Call, Fact, Op, Reply};
use splitbrain_core::node::{ClientId, Context, Nanos, NodeId, Outcome, RequestId};
use splitbrain_core::programs::external::LogKind;
use splitbrain_core::programs::failpoints::Milestone;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::sometimes::PropertyKind;
use splitbrain_host::assertions::is_notice;
use splitbrain_host::log::{plain, short};
use splitbrain_host::process::{Event, Process, ending};
use splitbrain_supervisor::{Channel, StartError, Status};

pub struct Driver {
    pub program: Option<Process>,
    desk: Option<Desk>,
    /// The only client that it serves. The clients of a store share the drivers next to a server.
    owner: Option<ClientId>,
    /// The servers that it asks in turn, beginning with the current one.
    servers: Vec<NodeId>,
    request: Option<Question>,
    asked_at: Nanos,
    /// Whether that request has already followed a redirect.
    is_redirected: bool,
    stream: Option<Stream>,
}

impl Driver {
    /// Kills the process, and returns the request that it had.
    pub fn end(&mut self) -> Option<RequestId> {
        (self.program, self.stream) = (None, None);
        self.request.take().map(|question| question.id)
    }
}

impl Server {
    pub(super) fn take_request(&mut self, id: RequestId, op: Op, cx: &mut Context<Self>) {
        if self.plan.driver.is_none() && self.plan.tests.is_empty() && !cx.config().is_unattended() {
            let others = cx.config().entry_nodes(cx.nodes());
            return cx.reply(id, Outcome::Redirect(others[id.client.index() % others.len()]));
        }
        let Some(service) = self.service.as_mut().filter(|service| service.is_ready) else {
            return self.answer(id, &op, Outcome::Refused("the server is not ready"), cx);
        };
        service.has_been_asked = true;
        if self.plan.driver.is_none() {
            return self.take_command(id, op.call, cx);
        }

        // The client has given up its last request. As in Jepsen, its driver is replaced, so it needs no timeout.
        let is_shared = cx.config().workload() == Workload::KeyValue && !cx.config().is_client(cx.id());
        let owner = (!is_shared).then(|| op.call.watcher().unwrap_or(id.client));
        let is_in_the_way = |driver: &Driver| {
            let is_needed = owner.is_some() && driver.owner == owner;
            driver.request.as_ref().is_some_and(|open| open.id.client == id.client || is_needed)
        };

        // A driver with timeouts of its own gets its time.
        let (now, limit) = (self.now(cx), cx.config().driver_timeout.unwrap_or_default());
        if self.drivers.iter().any(|driver| is_in_the_way(driver) && now < driver.asked_at + limit) {
            return self.answer(id, &op, Outcome::Refused("the driver is busy"), cx);
        }
        for driver in self.drivers.iter_mut().filter(|driver| is_in_the_way(driver)) {
            driver.end();
            driver.servers.rotate_left(1);
        }

        match self.idle_driver(owner, cx) {
            Ok(index) => {
                self.drivers[index].is_redirected = false;
                self.ask(index, id, op, cx);
            }
            Err(why) => {
                cx.fact(Fact::Undecided { why: no_start(&self.monitor, cx.id(), &format!(" its driver: {why}")) })
            }
        }
    }

    fn idle_driver(&mut self, owner: Option<ClientId>, cx: &Context<Self>) -> Result<usize, StartError> {
        let idle =
            self.drivers.iter().enumerate().filter(|(_, driver)| driver.request.is_none() && driver.owner == owner);
        let index =
            idle.min_by_key(|(_, driver)| driver.program.is_none()).map_or(self.drivers.len(), |(index, _)| index);
        if index == self.drivers.len() {
            let mut servers = cx.config().servers(cx.nodes());
            if servers.is_empty() || servers.contains(&cx.id()) {
                servers = vec![cx.id()];
            }
            let first = owner.map_or(0, ClientId::index) % servers.len();
            servers.rotate_left(first);
            self.drivers.push(Driver {
                program: None,
                desk: None,
                owner,
                servers,
                request: None,
                asked_at: Nanos::ZERO,
                is_redirected: false,
                stream: None,
            });
        }

        if self.drivers[index].program.is_none() {
            let desk = self.drivers[index].desk.take();
            let (desk, program) = self.start_driver(index, desk, cx)?;
            (self.drivers[index].desk, self.drivers[index].program) = (Some(desk), Some(program));
        }
        Ok(index)
    }

    fn ask(&mut self, index: usize, id: RequestId, op: Op, cx: &Context<Self>) {
        self.drivers[index].asked_at = self.now(cx);
        let driver = &mut self.drivers[index];
        let server = op.finally_at.unwrap_or(driver.servers[0]);

        // A stream goes on only if its watcher has been nowhere else meanwhile.
        let stream = op.call.watcher().map(|watcher| {
            let from = self.shared.borrow().positions.get(&watcher).copied().unwrap_or(1);
            match (&op.call, driver.stream.take()) {
                (Call::Resume { back, .. }, _) => {
                    Stream { server, from: from.saturating_sub(*back).max(1), age: Age::Unopened }
                }
                (_, Some(open)) if open.server == server && open.from == from => open,
                _ => Stream { server, from, age: Age::Unopened },
            }
        });

        let question = driver.request.insert(Question { id, op, server, stream });
        let program = driver.program.as_mut().expect("the driver has been started");
        program.supervisor.give(question.line(cx.config().is_client(cx.id())).as_bytes());
        program.due = Some(Nanos::ZERO);
    }

    /// Lets a driver run until it waits.
    pub(super) fn run_driver(&mut self, index: usize, now: Nanos, cx: &mut Context<Self>) {
        let Some(program) = &mut self.drivers[index].program else { return };
        let (outputs, status) = program.run(now);
        let (mut mistake, mut has_reported) = (None, false);
        for output in outputs {
            match output {
                Event::Called(call) => cx.log(|| format!("driver: {call}")),
                Event::Line(Channel::Out, line) if mistake.is_some() || is_notice(&line) => {}
                Event::Line(Channel::Out, line) => match Violation::in_line(&line) {
                    Some(Ok(Violation { check, text })) => {
                        has_reported = true;
                        let failure = format!("has a driver that reports: {text}");
                        self.assert(&check, PropertyKind::AlwaysOrUnreachable, false, Some(failure), cx);
                    }
                    Some(Err(what)) => mistake = Some(format!("prints `{}`: expected {what}", short(&line))),
                    None => mistake = self.take_answer(index, &plain(&line), cx).err(),
                },
                Event::Line(Channel::Report, line) => self.read_report(&line, cx),
                Event::Line(Channel::Error, line) => {
                    cx.log_as(LogKind::Output, || format!("driver: {}", plain(&line)));
                    self.drivers[index].program.iter_mut().for_each(|program| program.log.note(now, plain(&line)));
                }
                Event::DiskError(_) => {}
                Event::Crashed(crash) => log_crash(crash, cx),
                Event::Disk(_) | Event::Reached(_) | Event::GuestLine(..) | Event::GuestEnded(..) => {
                    unreachable!("a driver is alone, and has no disk")
                }
            }
        }

        let has_ended = !matches!(status, Status::Waits(_)) && !has_reported;
        if let Some(how) =
            mistake.or_else(|| has_ended.then(|| ending(status).map_or_else(|why| why, |how| how.to_string())))
        {
            self.blame_driver(index, &how, cx);
        } else if has_reported && let Some(id) = self.drivers[index].end() {
            // If the check does not count, the run goes on. Nobody knows whether an answer would still follow.
            cx.reply(id, Outcome::Unknown);
        }
    }

    /// Ends the run as undecided, because a broken driver says nothing about the server.
    fn blame_driver(&mut self, index: usize, how: &str, cx: &mut Context<Self>) {
        let Driver { program, request, .. } = &mut self.drivers[index];
        let log = program.take().map(|program| program.log.excerpt() + &program.stack()).unwrap_or_default();
        let asked = request.take().map(|open| format!(" after `{}`", open.line(cx.config().is_client(cx.id())).trim()));

        let rest = format!("{how}{}{}{log}", asked.unwrap_or_default(), self.plan.hint(&log));
        let why = match self.last_answer {
            None => no_start(&self.monitor, cx.id(), &format!(" to serve: its driver {rest}")),
            Some(_) => format!("has a driver that {rest}"),
        };
        cx.fact(Fact::Undecided { why });
    }

    /// The error completes a sentence about the driver.
    fn take_answer(&mut self, index: usize, line: &str, cx: &mut Context<Self>) -> Result<(), String> {
        let driver = &mut self.drivers[index];
        let unasked = || format!("prints `{}` without a request: write logs to standard error", short(line));
        let question = driver.request.take().ok_or_else(unasked)?;
        let (outcome, Question { id, op, .. }) = (question.outcome(line, cx.config(), cx.nodes()), question);
        let mut outcome = match outcome {
            Ok(outcome) => outcome,
            Err(Wrong::Garbled(value)) => {
                cx.fact(Fact::Garbled {
                    how: evidence!("garbled", "returns a value that no client has written: {value} for {id} {op}"),
                });
                Outcome::Unknown
            }
            Err(Wrong::Expected(what)) => {
                return Err(format!("answers `{op}` with `{}`: expected {what}", short(line)));
            }
        };
        self.last_answer = Some(short(line));
        if !matches!(outcome, Outcome::Done(_)) {
            cx.log_as(LogKind::Output, || format!("driver: {id} {op}: {line}"));
        }

        match (&outcome, op.call.watcher()) {
            (Outcome::Done(Reply::Events(batch)), Some(watcher)) => {
                let age = if batch.is_resumed && batch.events.is_empty() { Age::Silent } else { Age::HasDelivered };
                driver.stream =
                    batch.compacted.is_none().then(|| Stream { server: batch.server, from: batch.next(), age });
                self.shared.borrow_mut().positions.insert(watcher, batch.next());
            }
            // A client on a machine of its own stays there, and its driver turns to the other server.
            (Outcome::Redirect(other), _) if cx.config().is_client(cx.id()) && op.finally_at.is_none() => {
                let place = driver.servers.iter().position(|server| server == other);
                driver.servers.rotate_left(place.unwrap_or(0));
                if !std::mem::replace(&mut driver.is_redirected, true) {
                    self.ask(index, id, op, cx);
                    return Ok(());
                }
                outcome = Outcome::Refused("the servers redirect twice");
            }
            (Outcome::Refused(_) | Outcome::Unknown, _) => driver.servers.rotate_left(1),
            (Outcome::Done(_) | Outcome::Redirect(_), _) => {}
        }
        self.answer(id, &op, outcome, cx);
        Ok(())
    }

    fn answer(&self, id: RequestId, op: &Op, outcome: Outcome<Reply>, cx: &mut Context<Self>) {
        let is_damaged = |server| self.shared.borrow().damaged.contains(&server);
        match (&outcome, op.finally_at) {
            (Outcome::Done(reply), _) => {
                let has_changed_data = !op.call.reads_only() && !reply.is_refusal();
                cx.reply(id, outcome);
                cx.fact(Fact::Acknowledged { request: id });
                if has_changed_data {
                    note(Milestone::Acknowledges, cx);
                }
            }
            (Outcome::Redirect(_), Some(_)) => cx.reply(id, Outcome::Done(Reply::Excused)),
            // A drain of unknown outcome may have taken elements.
            (Outcome::Unknown, _) if !op.call.reads_only() => cx.reply(id, outcome),
            (_, Some(server)) if is_damaged(server) => cx.reply(id, Outcome::Done(Reply::Excused)),
            _ => cx.reply(id, outcome),
        }
    }

    /// Describes what the drivers have last done.
    pub(super) fn describe_drivers(&self) -> String {
        let open = self.drivers.iter().find_map(|driver| driver.request.as_ref());
        match (open, &self.last_answer) {
            (Some(Question { id, op, .. }), None) => {
                format!("; its driver has never answered, last {id} {op}: does it flush its output?")
            }
            (Some(Question { id, op, .. }), _) => format!("; its driver has not answered {id} {op}"),
            (None, Some(line)) => format!("; its driver has last answered `{line}`"),
            (None, None) => String::new(),
        }
    }
}

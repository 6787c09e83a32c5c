//! The drivers of a node. Each has one request at a time, so there are as many as clients ask at once.

use super::Server;
use super::answer::{self, Wrong};
use super::host::no_start;
use crate::family::Fact;
use splitbrain_core::node::external::LogKind;
use splitbrain_core::node::{Context, Nanos, NodeId, Outcome, RequestId};
use splitbrain_families::store::Op;
use splitbrain_host::disk::Image;
use splitbrain_host::log::{plain, short};
use splitbrain_host::process::{Event, Process, ending};
use splitbrain_supervisor::{Channel, Machine, StartError, Status};
use std::sync::Arc;

/// A machine for drivers. It shares the server's network, and has its own copy of the initial files.
pub struct Driver {
    machine: Arc<Machine>,
    pub program: Option<Process>,
    request: Option<(RequestId, Op)>,
}

impl Server {
    pub(super) fn take_request(&mut self, id: RequestId, op: Op, cx: &mut Context<Self>) {
        if self.plan.driver.is_none() {
            let others: Vec<NodeId> = NodeId::all(cx.nodes()).filter(|node| cx.config().has_driver(*node)).collect();
            return cx.reply(id, Outcome::Redirect(others[id.client.index() % others.len()]));
        }
        let Some(service) = self.service.as_mut().filter(|service| service.is_ready) else {
            return cx.reply(id, Outcome::Refused("the server is not ready"));
        };
        service.has_been_asked = true;

        // The client has given up its last request. As in Jepsen, its driver is replaced, so it needs no timeout.
        for driver in &mut self.drivers {
            if driver.request.take_if(|(open, _)| open.client == id.client).is_some() {
                driver.program = None;
            }
        }

        match self.idle_driver(cx) {
            Ok(Driver { program: Some(program), request, .. }) => {
                program.supervisor.give(answer::question(&op).as_bytes());
                (program.due, *request) = (Some(Nanos::ZERO), Some((id, op)));
            }
            Ok(_) => unreachable!("the driver has been started"),
            Err(why) => cx.fact(Fact::Undecided { why: no_start(cx.id(), &format!(" its driver: {why}")) }),
        }
    }

    fn idle_driver(&mut self, cx: &Context<Self>) -> Result<&mut Driver, StartError> {
        let idle = self.drivers.iter().enumerate().filter(|(_, driver)| driver.request.is_none());
        let index =
            idle.min_by_key(|(_, driver)| driver.program.is_none()).map_or(self.drivers.len(), |(index, _)| index);
        if index == self.drivers.len() {
            let machine = Machine::new(cx.config().machine(
                self.plan.driver.as_slice(),
                (cx.id(), cx.nodes()),
                index as u32 + 1,
            ))?;
            machine.fill(&Image::of(&self.plan.files).0)?;
            self.drivers.push(Driver { machine: Arc::new(machine), program: None, request: None });
        }

        if self.drivers[index].program.is_none() {
            self.drivers[index].program = Some(self.spawn(self.drivers[index].machine.clone(), 0, cx)?);
        }
        Ok(&mut self.drivers[index])
    }

    /// Lets a driver run until it waits.
    pub(super) fn run_driver(&mut self, index: usize, now: Nanos, cx: &mut Context<Self>) {
        let Some(mut program) = self.drivers[index].program.take() else { return };
        let (outputs, status) = program.run(now);
        let mut mistake = None;
        for output in outputs {
            match output {
                Event::Called(call) => cx.log(|| format!("driver: {call}")),
                Event::Line(Channel::Out, line) => {
                    mistake = mistake.or_else(|| self.take_answer(index, &plain(&line), cx).err());
                }
                Event::Line(_, line) => {
                    cx.log_as(LogKind::Output, || format!("driver: {}", plain(&line)));
                    program.log.note(now, plain(&line));
                }
                Event::Disk(_) => unreachable!("the files of a driver are not followed"),
            }
        }

        let has_ended = !matches!(status, Status::Waits(_));
        match mistake.or_else(|| has_ended.then(|| ending(status).unwrap_or_else(|why| why))) {
            None => self.drivers[index].program = Some(program),
            // A broken driver says nothing about the server.
            Some(how) => {
                let log = program.log.excerpt();
                let rest = format!("{how}{}{log}", self.plan.hint(&log));
                let why = match self.last_answer {
                    None => no_start(cx.id(), &format!(" to serve: its driver {rest}")),
                    Some(_) => format!("has a driver that {rest}"),
                };
                cx.fact(Fact::Undecided { why });
            }
        }
    }

    /// The error completes a sentence about the driver.
    fn take_answer(&mut self, index: usize, line: &str, cx: &mut Context<Self>) -> Result<(), String> {
        let unasked = || format!("prints `{}` without a request: write logs to standard error", short(line));
        let (id, op) = self.drivers[index].request.take().ok_or_else(unasked)?;
        match answer::outcome(&op, line, cx.nodes()) {
            Ok(outcome @ Outcome::Done(_)) => {
                cx.reply(id, outcome);
                cx.fact(Fact::Acknowledged { request: id });
            }
            Ok(outcome) => {
                cx.log_as(LogKind::Output, || format!("driver: {id} {op}: {line}"));
                cx.reply(id, outcome);
            }
            Err(Wrong::Garbled(value)) => {
                cx.fact(Fact::Garbled {
                    how: format!("returns a value that no client has written: {value} for {id} {op}"),
                });
                cx.reply(id, Outcome::Unknown);
            }
            Err(Wrong::Expected(what)) => {
                return Err(format!("answers `{op}` with `{}`: expected {what}", short(line)));
            }
        }
        self.last_answer = Some(short(line));
        Ok(())
    }

    /// Describes what the drivers have last done.
    pub(super) fn describe_drivers(&self) -> String {
        let open = self.drivers.iter().find_map(|driver| driver.request);
        match (open, &self.last_answer) {
            (Some((id, op)), None) => {
                format!("; its driver has never answered, last {id} {op}: does it flush its output?")
            }
            (Some((id, op)), _) => format!("; its driver has not answered {id} {op}"),
            (None, Some(line)) => format!("; its driver has last answered `{line}`"),
            (None, None) => String::new(),
        }
    }
}

//! The server of a node: its starts and its end, its log, and its files.

use super::Server;
use super::guests::Guest;
use super::host::{START_DELAY, Timer, no_start, note};
use super::inspection::log_crash;
use super::orders::{acted, last_words};
use crate::family::Fact;
use splitbrain_core::node::order::StopSignal;
use splitbrain_core::node::{Chance, Context, Nanos, Outcome};
use splitbrain_core::programs::external::LogKind;
use splitbrain_core::programs::failpoints::{Milestone, Strike};
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_core::programs::places::form_of_cause;
use splitbrain_core::spec::evidence::{Evidence, evidence};
use splitbrain_host::disk::{Image, Record};
use splitbrain_host::log::plain;
use splitbrain_host::log::with_log;
use splitbrain_host::process::{Event, Process, SavedProcess, ending};
use splitbrain_kernel::files::Request;
use splitbrain_supervisor::{Channel, Exit, SharedNetwork, StartError, Status, WORKING_DIRECTORY};
use std::io;
use std::rc::Rc;
use std::sync::Arc;

/// A server that ends this soon after its first start, and before any request, has not started properly.
const START_UP: Nanos = Nanos::from_secs(1);

/// The names of `config.facts` that have a meaning of their own.
pub(super) const OF_SERVERS: [&str; 4] = ["leader", "follower", "stored", "committed"];

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    Serving,
    /// This action takes the server out of the cluster, so it may end.
    Leaving(&'static str),
    /// It has got this signal.
    Stopping(StopSignal),
    /// The `rejoin` of this action runs instead of the server.
    Rejoining(&'static str),
}

/// A running server, and everything that ends with it.
pub struct Service {
    pub program: Process,
    pub phase: Phase,
    pub guests: Vec<Guest>,
    started: Nanos,
    pub is_first: bool,
    pub is_ready: bool,
    pub has_logged_ready: bool,
    pub has_been_asked: bool,
    /// The term in which it leads, according to its log.
    pub leads: Option<u64>,
    /// Whether one of its own calls has failed because of the disk. Exiting is then a correct reaction.
    pub disk_has_failed: bool,
    /// Its index in the history of the disks, if that is kept.
    pub life: Option<usize>,
}

/// The same in a snapshot. The server is ready, and has had neither a request nor a fault.
pub struct SavedService {
    pub program: SavedProcess,
    started: Nanos,
    is_first: bool,
    has_logged_ready: bool,
    leads: Option<u64>,
    disk_has_failed: bool,
}

impl Service {
    fn new(program: Process, started: Nanos, is_first: bool) -> Service {
        Service {
            program,
            phase: Phase::Serving,
            guests: Vec::new(),
            started,
            is_first,
            is_ready: false,
            has_logged_ready: false,
            has_been_asked: false,
            leads: None,
            disk_has_failed: false,
            life: None,
        }
    }

    pub fn save(&self) -> io::Result<SavedService> {
        assert!(self.is_ready && self.phase == Phase::Serving && !self.has_been_asked, "the run has not begun");
        let Service { started, is_first, has_logged_ready, leads, disk_has_failed, .. } = *self;
        Ok(SavedService { program: self.program.save()?, started, is_first, has_logged_ready, leads, disk_has_failed })
    }
}

impl SavedService {
    pub fn restore(&self, network: SharedNetwork, monitor: Rc<Monitor>) -> io::Result<Service> {
        let SavedService { started, is_first, has_logged_ready, leads, disk_has_failed, .. } = *self;
        let new = Service::new(self.program.restore(network, monitor)?, started, is_first);
        Ok(Service { is_ready: true, has_logged_ready, leads, disk_has_failed, ..new })
    }
}

fn is_stopped_by(signal: StopSignal, exit: Exit) -> bool {
    matches!(exit, Exit::Code(_)) || exit == Exit::Signal(signal.number())
}

impl Server {
    pub(super) fn launch(&mut self, cx: &mut Context<Self>) {
        if self.service.is_some() || self.is_killed {
            return;
        }
        let is_first = !cx.stable().is_installed && !self.has_run_before;
        self.install(cx);
        self.syncs = Default::default();

        let removed_by = self.shared.borrow().removed.get(&cx.id()).copied();
        let rejoin = removed_by.and_then(|name| self.plan.actions.get(name)?.rejoin);
        match self.start_program(rejoin.unwrap_or(u8::from(!is_first)), cx) {
            Ok(mut program) => {
                program.supervisor.add_damaged(cx.stable().damaged_files.clone());
                self.service = Some(Service {
                    phase: removed_by.map_or(Phase::Serving, Phase::Rejoining),
                    disk_has_failed: !cx.stable().damaged.is_empty(),
                    ..Service::new(program, self.now(cx), is_first)
                });
                note(Milestone::Starts, cx);
            }
            Err(why) => cx.fact(Fact::Undecided { why: no_start(&self.monitor, cx.id(), &format!(": {why}")) }),
        }
    }

    /// Gives an empty disk its initial files.
    pub(super) fn install(&mut self, cx: &mut Context<Self>) {
        if !cx.stable().is_installed {
            let image = self.image.clone().unwrap_or_else(|| Image::of(&self.plan.files));
            cx.write(Record::Install(image, cx.config().file_system));
        }
    }

    pub(super) fn start_program(&mut self, program: u8, cx: &Context<Self>) -> Result<Process, StartError> {
        let machine = match self.machine.clone() {
            Some(machine) => machine,
            None => {
                let machine = self.new_machine(&self.plan.programs, 0, cx)?;
                machine.restore(&cx.stable().files.cached)?;
                self.machine.insert(Arc::new(machine)).clone()
            }
        };
        self.spawn(machine, program, cx)
    }

    /// Lets the server run until it waits. Its first sync, and the changes after it, go to `later`.
    pub(super) fn run_service(&mut self, now: Nanos, later: &mut Vec<Request>, cx: &mut Context<Self>) {
        let Some(service) = &mut self.service else { return };
        let failpoints = &cx.surroundings().expect("the engine or the set-up runs the node").failpoints;
        service.program.supervisor.expose(cx.id(), failpoints);
        let (outputs, status) = service.program.run(now);
        self.keep_history(&outputs, now, cx);

        let cuts_power = |strike: &Strike| strike.call.node == cx.id() && strike.action.is_power_failure();
        let loses_power = failpoints.borrow().struck.iter().any(cuts_power);

        for output in outputs {
            match output {
                Event::Called(call) => cx.log(|| call),
                Event::Line(Channel::Report, line) => self.read_report(&line, cx),
                Event::GuestLine(guest, line) => self.read_guest_line(guest, plain(&line), now, cx),
                Event::GuestEnded(guest, exit) => self.on_guest_ended(guest, exit, cx),
                Event::Crashed(crash) => log_crash(crash, cx),
                Event::DiskError(guest) => self.on_disk_error(guest),
                Event::Reached(_) => {}
                Event::Line(_, line) => self.read_line(plain(&line), cx),
                Event::Disk(change @ Request::Change { .. }) if later.is_empty() => self.write(change, cx),
                Event::Disk(request) => later.push(request),
            }
        }
        // The pages of a mapped file can reach the disk too.
        if loses_power {
            later.extend(self.dirty_pages(cx));
        }

        let Some(service) = &mut self.service else { return };
        match status {
            Status::Waits(_) => self.notice_readiness(cx),
            Status::NeedsSpace => {
                let is_full = cx.disk_is_full();
                if is_full {
                    cx.write_lazy(Record::Full);
                }
                service.program.supervisor.set_space(!is_full);
            }
            Status::Ended(_) | Status::Floods | Status::Unsupported(_) => self.on_end(status, cx),
        }
    }

    /// Turns a change or a sync into a record.
    pub(super) fn write(&mut self, request: Request, cx: &mut Context<Self>) {
        let failures = match (&request, &self.service) {
            (Request::Sync { id, .. }, Some(service)) if service.program.supervisor.must_fail(*id) => Chance::ALWAYS,
            _ => cx.config().sync_failures,
        };
        self.syncs.submit(request, failures, &cx.config().safe_files, &mut self.random, cx);
    }

    fn read_line(&mut self, line: String, cx: &mut Context<Self>) {
        let now = self.now(cx);
        let Some(service) = &mut self.service else { return };
        cx.log_as(LogKind::Output, || line.clone());
        if !service.has_logged_ready {
            service.has_logged_ready = self.plan.ready_line.as_ref().is_some_and(|pattern| pattern.is_match(&line));
        }

        for (name, pattern) in &self.plan.facts {
            let Some(found) = pattern.captures(&line) else { continue };
            let group = found.iter().skip(1).flatten().next().map_or("", |group| group.as_str());
            match name.as_str() {
                "leader" => {
                    // The engine counts terms from 1.
                    let term = group.parse().unwrap_or(1).max(1);
                    if service.leads.replace(term) != Some(term) {
                        cx.fact(Fact::Elected { term });
                        note(Milestone::Leads, cx);
                    }
                }
                "follower" => service.leads.take().into_iter().for_each(|_| cx.fact(Fact::Deposed)),
                "stored" => cx.fact(Fact::Stored { entry: group.to_owned() }),
                "committed" => cx.fact(Fact::Committed { entry: group.to_owned() }),
                _ => cx.fact(Fact::Logged { name: name.clone() }),
            }
        }
        service.program.log.note(now, line);
    }

    pub(super) fn notice_readiness(&mut self, cx: &mut Context<Self>) {
        if self.service.as_ref().is_some_and(|service| !service.is_ready && service.phase == Phase::Serving)
            && self.awaited().is_none()
        {
            self.service.iter_mut().for_each(|service| service.is_ready = true);
            cx.fact(Fact::Ready);
            note(Milestone::IsReady, cx);
        }
    }

    /// Returns the condition for readiness that the server does not meet.
    pub(super) fn awaited(&self) -> Option<String> {
        let has_logged = self.service.as_ref().is_some_and(|service| service.has_logged_ready);
        match (&self.plan.ready_line, self.plan.ready_port) {
            (Some(pattern), _) if !has_logged => Some(format!("has logged no line that matches `{pattern}`")),
            (Some(_), None) => None,
            (None, None) if !self.plan.needs_port || self.shared.borrow().has_begun_on_signal => None,
            (_, port) if self.network.borrow().listens(port) => None,
            (_, Some(port)) => Some(format!("does not listen on port {port}")),
            (None, None) => Some("listens on no port; a program without one needs `config.ready.log`".to_owned()),
        }
    }

    pub(super) fn phase(&self) -> Option<Phase> {
        self.service.as_ref().map(|service| service.phase)
    }

    /// Kills the server and the commands next to it. On a machine of clients, the drivers die too.
    pub(super) fn end_service(&mut self, cx: &mut Context<Self>) -> Option<Service> {
        let mut service = self.service.take()?;
        note(Milestone::Ends, cx);
        service.guests.drain(..).for_each(|guest| guest.abandon(cx));
        self.clear_backlog(cx);
        if cx.config().is_client(cx.id()) {
            self.drivers.iter_mut().filter_map(|driver| driver.end()).for_each(|id| cx.reply(id, Outcome::Unknown));
        }
        if matches!(service.phase, Phase::Stopping(_)) {
            cx.cancel_timer(Timer::Grace);
        }
        Some(service)
    }

    fn on_end(&mut self, status: Status, cx: &mut Context<Self>) {
        let Some(service) = self.end_service(cx) else { return };
        let mut pause = START_DELAY;
        match (service.phase, status) {
            // Runtimes differ in their exit codes, but a segmentation fault is no way to stop.
            (Phase::Stopping(signal), Status::Ended(exit)) if is_stopped_by(signal, exit) => {
                // A shell and the JVM add the number of the signal to 128.
                if matches!(exit, Exit::Code(code) if code != 0 && code != 128 + signal.number()) {
                    cx.fact(Fact::StoppedBadly {
                        how: format!("{exit} after {signal}{}", last_words(&service.program.log)),
                    });
                }
                cx.fact(Fact::Stopped);
            }
            (Phase::Leaving(action), Status::Ended(exit)) if is_stopped_by(StopSignal::Term, exit) => {
                cx.fact(Fact::Acted { action, succeeds: true, failure: None });
                cx.fact(Fact::Stopped);
            }
            (Phase::Rejoining(_), Status::Ended(Exit::Code(0))) => {
                _ = self.shared.borrow_mut().removed.remove(&cx.id())
            }
            (Phase::Rejoining(action), Status::Ended(exit)) => {
                cx.fact(acted(action, exit, &service.program.log));
                pause = cx.config().timeout;
            }
            (_, status) => {
                self.report_end(service, status, cx);
                pause = cx.config().timeout;
            }
        }

        // A service manager would start it again.
        cx.set_timer(Timer::Start, pause);
    }

    fn report_end(&self, service: Service, status: Status, cx: &mut Context<Self>) {
        let Service { program, started, is_first, is_ready, has_been_asked, disk_has_failed, .. } = service;
        let disk_has_failed = disk_has_failed || self.shared.borrow().damaged.contains(&cx.id());
        let (log, is_allowed) = (program.log.excerpt(), disk_has_failed && status != Status::Floods);
        let log = format!("{}{log}", self.plan.hint(&log));
        let is_starting =
            is_first && !self.has_run_before && !has_been_asked && (!is_ready || self.now(cx) < started + START_UP);
        let refusals = program.supervisor.refusals();
        let failed_start = |how: String| no_start(&self.monitor, cx.id(), &format!(": it {how}{}", program.stack()));
        let ended_at_start = |how: Evidence| {
            let words = failed_start(format!("{how}{}{log}", refusals.clause()));
            evidence!(format!("no-start{}", form_of_cause(&words)), "{words}")
        };

        let fact = match ending(status) {
            Err(why) => Fact::Undecided { why: format!("{why}{log}") },
            Ok(how) if !is_starting => Fact::Ended { how: with_log(&how, &log), is_allowed },
            // Its next start may succeed, or a failed disk explains the exit.
            Ok(how) if is_allowed || self.monitor.allows_exits => Fact::Ended { how: ended_at_start(how), is_allowed },
            // The program may be sound, and only need more than this machine has.
            Ok(how) if refusals.is_recent() => {
                Fact::Undecided { why: format!("does not start: it {how}{}{log}", refusals.clause()) }
            }
            // Many servers try such a file at their start, and do without it. Only then can it be the cause.
            Ok(how) if let Some(path) = program.supervisor.read_only_path() => {
                let cause =
                    format!("after it could not write to {path}, which is outside {WORKING_DIRECTORY} and /tmp");
                Fact::Undecided { why: failed_start(format!("{how} {cause}{}{log}", refusals.clause())) }
            }
            Ok(how) => Fact::Ended { how: ended_at_start(how), is_allowed },
        };
        cx.fact(fact);
    }
}

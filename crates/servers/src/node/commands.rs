//! Runs test commands as the operations of clients, so that scripts can name them and shrinking can remove them.

use super::Server;
use super::composer::Ticket;
use super::guests::Task;
use super::host::{Timer, note};
use crate::config::{Prefix, TestCommand};
use crate::family::{Call, Fact, Reply};
use splitbrain_core::node::{Context, Nanos, Outcome, Purpose, RequestId, Stream};
use splitbrain_core::programs::external::LongRequest;
use splitbrain_core::programs::failpoints::Milestone;
use splitbrain_core::spec::sometimes::PropertyKind;
use splitbrain_core::text::names::unknown;
use splitbrain_host::log::Log;
use splitbrain_supervisor::Exit;

/// A command can wait for one on another node, whose end it does not see.
const POLL: Nanos = Nanos::from_millis(20);

/// A test command that waits or runs.
pub struct Test {
    pub name: String,
    /// `None` for the first command, which belongs to the set-up.
    request: Option<RequestId>,
    entropy: Stream,
    ticket: Ticket,
}

/// The requests that a node cannot start yet.
#[derive(Default)]
pub struct Backlog {
    tests: Vec<Test>,
    /// Those that wait for the end of the faults.
    idle: Vec<(RequestId, Call)>,
}

fn property_of(command: &str) -> String {
    format!("{command} exits with 0")
}

fn mark(id: RequestId, state: LongRequest, cx: &Context<Server>) {
    let Some(surroundings) = cx.surroundings() else { return };
    let mut requests = surroundings.long_requests.borrow_mut();
    requests.retain(|other, _| other.client != id.client || *other > id);
    requests.insert(id, state);
}

fn reply(id: RequestId, outcome: Outcome<Reply>, cx: &mut Context<Server>) {
    mark(id, LongRequest::Answered, cx);
    cx.reply(id, outcome);
}

impl Test {
    pub fn abandon(self, outcome: Outcome<Reply>, cx: &mut Context<Server>) {
        if let Some(id) = self.request {
            reply(id, outcome, cx);
        }
    }
}

impl Server {
    /// Declares that each command of this node must succeed in some run, and starts the first one.
    pub(super) fn begin_tests(&mut self, cx: &mut Context<Self>) {
        for name in self.plan.tests.iter().map(|test| property_of(&test.command.name)).collect::<Vec<_>>() {
            self.assert(&name, PropertyKind::Always, false, None, cx);
        }
        let first = self.shared.borrow().composer.with(Prefix::First);
        if let Some(first) = first.filter(|first| first.node == cx.id()) {
            let number = self.random.next_word();
            self.enqueue(first, None, number, cx);
        }
    }

    pub(super) fn take_command(&mut self, id: RequestId, call: Call, cx: &mut Context<Self>) {
        mark(id, LongRequest::Open, cx);
        self.shared.borrow_mut().composer.is_listed |= call == Call::List;
        let shared = self.shared.borrow();
        let composer = &shared.composer;
        let workload = || composer.drawn.iter().filter(|command| command.prefix.is_of_workload());

        let (command, number) = match &call {
            Call::List => {
                if composer.only_watches() {
                    note(Milestone::Acknowledges, cx);
                }
                return reply(id, Outcome::Done(Reply::Commands(workload().cloned().collect())), cx);
            }
            Call::Wait if cx.config().is_unattended() => {
                note(Milestone::Acknowledges, cx);
                reply(id, Outcome::Done(Reply::Done), cx);
                return cx.fact(Fact::Acknowledged { request: id });
            }
            Call::Wait | Call::Finish if !composer.is_over => return self.backlog.idle.push((id, call)),
            Call::Finish => (composer.last.as_ref(), self.random.next_word()),
            Call::Run { name, number } => {
                let known = composer.all.iter().filter(|command| command.prefix.is_of_workload());
                let known: Vec<&str> = known.map(|command| command.name.as_str()).collect();
                if !known.contains(&name.as_str()) {
                    cx.fact(Fact::Undecided {
                        why: format!("cannot run the script: {}", unknown("command", name, &known)),
                    });
                }
                let nearest = workload().filter(|one| one.name == *name).min_by_key(|one| one.node != cx.id());
                if nearest.is_none() || composer.is_over {
                    return reply(id, Outcome::Refused("this run does not have the command, or is over"), cx);
                }
                (nearest, *number)
            }
            _ => (None, 0),
        };

        let command = command.filter(|command| !composer.is_used_up(command.prefix)).cloned();
        drop(shared);
        match command {
            None => reply(id, Outcome::Done(Reply::Done), cx),
            Some(command) if command.node != cx.id() => reply(id, Outcome::Redirect(command.node), cx),
            Some(command) => self.enqueue(command, Some(id), number, cx),
        }
    }

    fn enqueue(&mut self, command: TestCommand, request: Option<RequestId>, number: u64, cx: &mut Context<Self>) {
        let (entropy, ticket) = (Stream::new(number, Purpose::Choices, 0), Ticket::new(&self.shared, command.prefix));
        self.backlog.tests.push(Test { name: command.name, request, entropy, ticket });
        self.start_tests(cx);
    }

    /// Starts the commands whose turn has come.
    pub(super) fn start_tests(&mut self, cx: &mut Context<Self>) {
        for test in self.backlog.tests.extract_if(.., |test| test.ticket.try_start()).collect::<Vec<_>>() {
            let Some(known) = self.plan.tests.iter().find(|known| known.command.name == test.name) else {
                return cx.fact(Fact::Undecided { why: format!("no longer finds `{}`", test.name) });
            };
            cx.fact(Fact::Started { command: test.name.clone() });
            self.start_guest(known.program, test.entropy, Task::Test(test), cx);
        }
        if !self.backlog.tests.is_empty() {
            cx.set_timer(Timer::Compose, POLL);
        }
    }

    pub(super) fn on_test_ended(&mut self, test: Test, exit: Exit, log: &Log, cx: &mut Context<Self>) {
        let failure = (exit != Exit::Code(0)).then(|| format!("runs the command, which {exit}{}", log.excerpt()));
        self.assert(&property_of(&test.name), PropertyKind::Always, failure.is_none(), failure, cx);

        // Nobody knows what a test command writes.
        if test.ticket.prefix.is_of_workload() {
            note(Milestone::Acknowledges, cx);
        }
        test.ticket.complete();
        if let Some(request) = test.request {
            reply(request, Outcome::Done(Reply::Value(format!("{} {exit}", test.name).into())), cx);
            cx.fact(Fact::Acknowledged { request });
        }
    }

    /// Refuses all requests that have not started.
    pub(super) fn clear_backlog(&mut self, cx: &mut Context<Self>) {
        const REFUSAL: Outcome<Reply> = Outcome::Refused("the command has not started");
        self.backlog.tests.drain(..).for_each(|test| test.abandon(REFUSAL, cx));
        self.backlog.idle.drain(..).for_each(|(id, _)| reply(id, REFUSAL, cx));
    }

    pub(super) fn stop_waiting(&mut self, cx: &mut Context<Self>) {
        if self.shared.borrow_mut().composer.stop_waiting() {
            self.wind_down(cx);
        }
    }

    /// Ends the workload. The running commands die only for an `eventually_`.
    pub(super) fn wind_down(&mut self, cx: &mut Context<Self>) {
        self.shared.borrow_mut().composer.wind_down();
        let idle = std::mem::take(&mut self.backlog.idle);
        self.clear_backlog(cx);

        if self.shared.borrow().composer.ends_with(Prefix::Finally) {
            cx.set_timer(Timer::Overdue, Nanos(cx.config().recovery.0 / 2));
        }
        let kills = self.shared.borrow().composer.ends_with(Prefix::Eventually);
        if let Some(service) = self.service.as_mut().filter(|_| kills) {
            service.program.due = Some(Nanos::ZERO);
            for guest in service.guests.extract_if(.., |guest| matches!(guest.task, Task::Test(_))) {
                service.program.supervisor.kill_guest(guest.id);
                guest.abandon(cx);
            }
        }
        idle.into_iter().for_each(|(id, call)| self.take_command(id, call, cx));
    }
}

//! The commands that run next to a server: actions and tests. They see its files and processes, and end with it.

use super::Server;
use super::commands::Test;
use super::host::no_start;
use super::service::OF_SERVERS;
use crate::family::Fact;
use splitbrain_core::node::{Context, Nanos, Outcome, Stream};
use splitbrain_core::programs::external::LogKind;
use splitbrain_host::log::Log;
use splitbrain_supervisor::{Exit, GuestId};

pub struct Guest {
    pub id: GuestId,
    pub task: Task,
    pub log: Log,
    /// Whether one of its own calls has met a fault of the disk. It may then give up, like a server.
    pub disk_has_failed: bool,
}

pub enum Task {
    Action(&'static str),
    Test(Test),
}

impl Task {
    pub fn name(&self) -> &str {
        match self {
            Task::Action(name) => name,
            Task::Test(test) => &test.name,
        }
    }
}

impl Guest {
    /// Tells its client that it has been killed.
    pub fn abandon(self, cx: &mut Context<Server>) {
        if let Task::Test(test) = self.task {
            test.abandon(Outcome::Unknown, cx);
        }
    }
}

impl Server {
    /// Starts a program of the plan, which runs from the next `work` on.
    pub(super) fn start_guest(&mut self, program: u8, entropy: Stream, task: Task, cx: &mut Context<Self>) {
        let now = self.now(cx);
        let service = self.service.as_mut().expect("a guest needs a server");
        service.program.due = Some(now);
        match service.program.supervisor.start_guest(program, entropy, now) {
            Ok(id) => service.guests.push(Guest { id, task, log: Log::default(), disk_has_failed: false }),
            Err(why) => cx
                .fact(Fact::Undecided { why: no_start(&self.monitor, cx.id(), &format!(" `{}`: {why}", task.name())) }),
        }
    }

    pub(super) fn guests(&self) -> impl Iterator<Item = &Guest> {
        self.service.iter().flat_map(|service| &service.guests)
    }

    pub(super) fn read_guest_line(&mut self, id: GuestId, line: String, now: Nanos, cx: &mut Context<Self>) {
        let guest = self.service.iter_mut().flat_map(|service| &mut service.guests).find(|guest| guest.id == id);
        // A command can leave a process behind.
        let name = guest.as_ref().map_or("background", |guest| guest.task.name());
        cx.log_as(LogKind::Output, || format!("{name}: {line}"));

        // Only a server leads, stores and commits.
        let own = self.plan.facts.iter().filter(|(name, _)| !OF_SERVERS.contains(&name.as_str()));
        for (name, _) in own.filter(|(_, pattern)| pattern.is_match(&line)) {
            cx.fact(Fact::Logged { name: name.clone() });
        }
        if let Some(guest) = guest {
            guest.log.note(now, line);
        }
    }

    /// Notes that the server, or a command next to it, has met a fault of the disk.
    pub(super) fn on_disk_error(&mut self, guest: Option<GuestId>) {
        let Some(service) = &mut self.service else { return };
        match guest {
            None => service.disk_has_failed = true,
            Some(id) => service.guests.iter_mut().for_each(|guest| guest.disk_has_failed |= guest.id == id),
        }
    }

    pub(super) fn on_guest_ended(&mut self, id: GuestId, exit: Exit, cx: &mut Context<Self>) {
        let Some(service) = &mut self.service else { return };
        let Some(Guest { task, log, disk_has_failed, .. }) =
            service.guests.extract_if(.., |guest| guest.id == id).next()
        else {
            return;
        };
        match task {
            Task::Action(name) => self.on_action_ended(name, exit, &log, cx),
            Task::Test(test) if disk_has_failed && exit != Exit::Code(0) => {
                cx.log(|| format!("{} {exit} after an error of the disk", test.name));
                cx.fact(Fact::Excused { command: test.name.clone() });
                test.abandon(Outcome::Unknown, cx);
            }
            Task::Test(test) => self.on_test_ended(test, exit, &log, cx),
        }
    }

    /// Describes a command that is still running.
    pub(super) fn describe_guests(&self) -> Option<String> {
        let guest = self.guests().find(|guest| matches!(guest.task, Task::Test(_)))?;
        let limit = "a command has `config.recovery` after the faults";
        Some(format!("`{}` has not ended; {limit}{}", guest.task.name(), guest.log.excerpt()))
    }
}

//! A command of the set-up, which must end with the code 0.

use crate::family::Fact;
use crate::node::Server;
use splitbrain_core::node::{Context, Nanos};
use splitbrain_core::programs::external::LogKind;
use splitbrain_host::disk::{self, Image, Record};
use splitbrain_host::log::plain;
use splitbrain_host::process::{Event, Process, ending};
use splitbrain_kernel::files::Request;
use splitbrain_supervisor::{Channel, Command, Exit, Machine, StartError, Status};
use std::sync::Arc;

/// Its process IDs differ from those of the server, which may find them in a file.
const MACHINE_NUMBER: u32 = 64;

pub struct Job {
    pub process: Process,
    machine: Arc<Machine>,
    /// The key of `config` with the command.
    key: &'static str,
}

impl Job {
    /// Returns the end of a sentence about the node.
    pub fn failure(&self, how: &str) -> String {
        let (refused, log) = (self.process.supervisor.refusals().clause(), self.process.log.excerpt());
        format!("cannot be set up: `{}` {how}{refused}{log}{}", self.key, self.process.stack())
    }
}

impl Server {
    pub(super) fn start_setup(&mut self, cx: &mut Context<Self>) {
        self.install(cx);
        let files = cx.stable().files.cached.clone();
        self.start_job("setup", self.plan.setup.clone(), |machine| machine.restore(&files), cx);
    }

    /// Like a driver, this command has its own copy of the initial files.
    pub(super) fn start_cluster_setup(&mut self, cx: &mut Context<Self>) {
        let image = Image::of(&self.plan.files);
        self.start_job("cluster_setup", self.plan.cluster_setup.clone(), |machine| machine.fill(&image.0), cx);
    }

    fn start_job(
        &mut self,
        key: &'static str,
        command: Option<Command>,
        fill: impl FnOnce(&Machine) -> Result<(), StartError>,
        cx: &mut Context<Self>,
    ) {
        let Some(command) = command else { return };
        let machine = self.new_machine(&[command], MACHINE_NUMBER, cx).map(Arc::new);
        let job = machine.and_then(|machine| {
            fill(&machine)?;
            let mut process = self.spawn(machine.clone(), 0, cx)?;
            process.supervisor.end_input();
            Ok(Job { process, machine, key })
        });

        match job {
            Ok(job) => self.job = Some(job),
            Err(why) => cx.fact(Fact::Undecided { why: format!("cannot be set up: `{key}`: {why}") }),
        }
    }

    /// Lets a command run like one of the set-up, but on the machine of the server.
    pub(in crate::node) fn adopt_job(&mut self, key: &'static str, process: Process) {
        self.job = self.machine.clone().map(|machine| Job { process, machine, key });
    }

    /// Lets the command run until it waits.
    pub(in crate::node) fn run_job(&mut self, now: Nanos, cx: &mut Context<Self>) {
        let Some(mut job) = self.job.take() else { return };
        job.process.supervisor.set_space(true);
        let (events, status) = job.process.run(now);

        for event in events {
            match event {
                Event::Called(call) => cx.log(|| format!("{}: {call}", job.key)),
                Event::Line(Channel::Report, line) => self.read_report(&line, cx),
                Event::DiskError(_) | Event::Crashed(_) | Event::Reached(_) => {}
                Event::GuestLine(..) | Event::GuestEnded(..) => unreachable!("the command is alone"),
                Event::Line(_, line) => {
                    cx.log_as(LogKind::Output, || format!("{}: {}", job.key, plain(&line)));
                    job.process.log.note(now, plain(&line));
                }
                Event::Disk(Request::Change { path, change, time }) => {
                    cx.write_lazy(Record::Change { path, change, time, is_damaged: false })
                }
                Event::Disk(Request::Sync { id, .. }) => {
                    job.process.supervisor.end_sync(id, true);
                    job.process.due = Some(now);
                }
            }
        }

        match status {
            Status::Waits(_) | Status::NeedsSpace => self.job = Some(job),
            Status::Ended(Exit::Code(0)) => disk::write_back(job.machine.dirty_pages(now), cx),
            status => {
                let how = ending(status).map_or_else(|why| why, |how| how.to_string())
                    + &self.plan.hint(&job.process.log.excerpt());
                cx.fact(Fact::Undecided { why: job.failure(&how) });
            }
        }
    }
}

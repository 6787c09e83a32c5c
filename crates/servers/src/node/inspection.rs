//! What a node shows to somebody who looks inside: its files, its processes, its packets, and a command's output.

use super::Server;
use crate::config::Plan;
use splitbrain_core::node::Context;
use splitbrain_core::programs::host::Access;
use splitbrain_core::programs::monitor::{Captured, Monitor};
use splitbrain_host::disk;
use splitbrain_host::inspection::{Tap, write_disk};
use splitbrain_host::process::crash_lines;
use splitbrain_kernel::network::Seen;
use splitbrain_supervisor::{Command, Crash};
use std::path::Path;

/// Notes the folders in which splitbrain itself has looked for tests.
pub(super) fn note_tests(plan: &Plan, monitor: &Monitor) {
    let Some(folder) = plan.test_folder.as_deref().filter(|_| monitor.records_inputs()) else { return };
    let entries = folder.read_dir().into_iter().flatten().flatten().map(|entry| entry.path());
    for folder in entries.filter(|path| path.is_dir()).chain([Path::to_owned(folder)]) {
        monitor.note_path(std::path::absolute(&folder).unwrap_or(folder), Access::Read);
    }
}

pub(super) fn log_crash(crash: Crash, cx: &mut Context<Server>) {
    crash_lines(crash).for_each(|line| cx.log_as(line.kind, || line.text));
}

impl Server {
    pub(super) fn capture_packets(&self, cx: &Context<Self>) {
        let (Some(all), Some(seen)) = (&mut *self.monitor.packets.borrow_mut(), &mut self.network.borrow_mut().seen)
        else {
            return;
        };

        // The node's own clock can be wrong.
        let time = cx.surroundings().map_or(cx.now(), |surroundings| surroundings.failpoints.borrow().now);
        let captured =
            |Seen { packet, is_incoming }| Captured { time, node: cx.id(), is_incoming, bytes: packet.to_bytes() };
        all.extend(seen.drain(..).map(captured));
    }

    pub(super) fn inspect(&mut self, cx: &mut Context<Self>) {
        let Some(inspection) = self.monitor.inspection_of(cx.id()) else { return };
        for (number, program) in
            (1..).zip(&mut self.drivers).filter_map(|(number, it)| Some((number, it.program.as_mut()?)))
        {
            program.supervisor.mark_as_driver(number);
        }
        self.processes().for_each(|process| process.supervisor.dump());

        self.install(cx);
        disk::note_dirty_pages(self.dirty_pages(cx), cx);
        write_disk(&inspection, cx.id(), cx.stable());
    }

    /// Returns the command of the inspection, if it is for this node.
    pub(super) fn errand(&self, cx: &Context<Self>) -> Option<Result<Command, String>> {
        let errand = self.monitor.inspection.as_ref()?.errand_of(cx.id())?;
        Some(self.plan.errand(cx.config(), (cx.id(), cx.nodes()), &errand.words))
    }

    pub(super) fn begin_errand(&mut self, cx: &mut Context<Self>) {
        let Some(inspection) = self.monitor.inspection_of(cx.id()) else { return };
        if let Err(why) = self.start_errand(Tap { inspection: inspection.clone(), guest: None }, cx) {
            inspection.end_errand(Err(format!("cannot start: {why}")));
        }
    }

    fn start_errand(&mut self, tap: Tap, cx: &mut Context<Self>) -> Result<(), String> {
        self.errand(cx).transpose()?;
        let index = u8::try_from(self.plan.programs.len()).map_err(|_| "the node has too many actions and tests")?;

        let now = self.now(cx);
        if let Some(service) = self.service.as_mut().filter(|_| !tap.inspection.is_held.get()) {
            let program = &mut service.program;
            let guest =
                program.supervisor.start_guest(index, self.random.part(0), now).map_err(|why| why.to_string())?;
            (program.tap, program.due) = (Some(Tap { guest: Some(guest), ..tap }), Some(now));
            return Ok(());
        }

        // A server that starts or goes on now would change the files.
        self.service = None;
        self.is_killed = true;
        tap.inspection.findings.borrow_mut().ran_alone = true;

        let mut process = self.start_program(index, cx).map_err(|why| why.to_string())?;
        process.supervisor.end_input();
        process.tap = Some(tap);
        self.adopt_job("inspect", process);
        Ok(())
    }
}

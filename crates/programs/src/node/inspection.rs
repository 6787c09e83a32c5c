//! What a node shows to somebody who looks inside: its files, its processes, and a command's output.

use super::disk::Directory;
use super::host::Hosting;
use super::launch::Boot;
use super::names::Names;
use crate::program::Program;
use crate::supervised::{self, Machine};
use splitbrain_core::node::Context;
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_host::disk;
use splitbrain_host::inspection::{copy_folder, write_disk};
use splitbrain_host::process::Process;
use std::sync::Arc;

pub fn inspect<H: Hosting>(process: Option<&mut Process>, boot: &Boot, cx: &mut Context<H>) {
    let Some(inspection) = Monitor::of(cx).inspection_of(cx.id()) else { return };
    process.iter().for_each(|process| process.supervisor.dump());

    if let Some(Directory::Machine(machine)) = &cx.stable().directory {
        return copy_folder(&inspection, cx.id(), machine);
    }
    if let Some(machine) = &boot.machine {
        disk::note_dirty_pages(machine.dirty_pages(boot.clock.monotonic(cx)), cx);
    }
    write_disk(&inspection, cx.id(), &cx.stable().folder);
}

pub fn run_errand<H: Hosting>(process: Option<&mut Process>, boot: &Boot, cx: &mut Context<H>) {
    let monitor = Monitor::of(cx);
    let Some(inspection) = monitor.inspection_of(cx.id()) else { return };

    let place = (cx.config(), cx.id(), boot.clock.monotonic(cx));
    let ran = machine(boot, &monitor, cx).and_then(|machine| supervised::run_errand(process, machine, place, monitor));
    if let Err(why) = ran {
        inspection.end_errand(Err(format!("cannot start: {why}")));
    }
}

/// After a power failure, the machine does not exist before the program starts.
fn machine<H: Hosting>(boot: &Boot, monitor: &Monitor, cx: &Context<H>) -> Result<Arc<Machine>, String> {
    if let Some(Directory::Machine(machine)) =
        boot.machine.clone().map(Directory::Machine).or(cx.stable().directory.clone())
    {
        return Ok(machine);
    }
    let Program::Supervised(path) = Program::of(cx.config()) else { return Err("it needs the supervisor".to_owned()) };

    let names = Names::of(cx.config(), cx.nodes());
    let machine = supervised::machine(&path, cx.config(), cx.id(), names.name(cx.id()), monitor)
        .map_err(|why| why.to_string())?;
    machine.restore(&cx.stable().folder.files.cached).map_err(|why| why.to_string())?;
    Ok(machine)
}

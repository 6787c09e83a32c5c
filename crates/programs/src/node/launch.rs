//! Starts the process of a node. A native one finds the files of its earlier lives.

use super::disk::{Directory, Record};
use super::host::Hosting;
use crate::process::{Output, Process, Wait, Wake};
use crate::program::Program;
use crate::{native, supervised};
use splitbrain_core::node::{Context, Nanos, Stream};
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_host::clock::Clock;
use std::path::Path;
use std::sync::Arc;

/// What outlives a killed process, but not a power failure.
pub struct Boot {
    pub clock: Clock,
    /// The machine with the page cache, if there is one.
    pub machine: Option<Arc<supervised::Machine>>,
}

pub fn launch<H: Hosting>(boot: &mut Boot, name: &str, random: Stream, cx: &mut Context<H>) -> Box<dyn Process> {
    let started = match Program::of(cx.config()) {
        Program::Wasi(module) => Ok(module.start(cx.config(), cx.stable().folder.files.cached.clone(), random)),
        Program::Supervised(path) | Program::Native(path) => launch_native(boot, &path, name, random, cx),
    };
    started.unwrap_or_else(|why| Box::new(NotStarted(why)))
}

fn launch_native<H: Hosting>(
    boot: &mut Boot,
    path: &Path,
    name: &str,
    random: Stream,
    cx: &mut Context<H>,
) -> Result<Box<dyn Process>, String> {
    let (config, monitor) = (cx.config(), Monitor::of(cx));
    let directory = match boot.machine.clone().map(Directory::Machine).or(cx.stable().directory.clone()) {
        Some(directory) => directory,
        None if config.page_cache => {
            let machine = supervised::machine(path, config, cx.id(), name, &monitor).map_err(|why| why.to_string())?;
            machine.restore(&cx.stable().folder.files.cached).map_err(|why| why.to_string())?;
            Directory::Machine(boot.machine.insert(machine).clone())
        }
        None => {
            let directory = if config.is_supervised() {
                Directory::Machine(
                    supervised::machine(path, config, cx.id(), name, &monitor).map_err(|why| why.to_string())?,
                )
            } else {
                Directory::Temporary(Arc::new(tempfile::tempdir().map_err(|why| why.to_string())?))
            };
            cx.write(Record::Directory(directory.clone()));
            directory
        }
    };
    match directory {
        Directory::Machine(machine) => {
            supervised::start(machine, (config, cx.id()), random, boot.clock.monotonic(cx), monitor)
                .map_err(|why| why.to_string())
        }
        Directory::Temporary(folder) => native::spawn(path, config, folder.path()).map_err(|why| why.to_string()),
    }
}

/// A process that the host could not create, for example because it is out of memory. The program is not to blame.
struct NotStarted(String);

impl Process for NotStarted {
    fn give(&mut self, _: &str) {}

    fn resume(&mut self, _: Nanos, _: Wake) -> (Vec<Output>, Wait) {
        (Vec::new(), Wait::Unsupported(format!("cannot start: {}", self.0)))
    }
}

//! Runs one program on one machine, without the engine.

mod cache;
mod heard;
mod input;
mod on_disk;
mod streams;

use crate::config::HostConfig;
use crate::machine;
use splitbrain_core::node::{Nanos, NodeId, Purpose, Stream};
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_kernel::network::Network;
use splitbrain_supervisor::{Channel, Command, Machine, Options, Output, Status, Supervisor};
use std::cell::RefCell;
use std::ffi::OsString;
use std::net::Ipv4Addr;
use std::rc::Rc;
use std::sync::Arc;

pub use cache::Leftover;
pub use heard::Heard;
pub use on_disk::{Cut, CutPoint, Feed, Observer, Ran, Start};
pub use splitbrain_supervisor::{Exit, await_machines};
pub use streams::Streams;

const NAME: &str = "n1";
const ADDRESS: Ipv4Addr = Ipv4Addr::new(10, 0, 0, 1);
const OTHER_PROCESSES: u32 = 10_000;

pub struct Exec {
    options: Options,
    /// The simulated time after which the program counts as stalled.
    pub timeout: Option<Nanos>,
    pub traces_calls: bool,
}

/// The texts complete a sentence about the program.
pub enum Ending {
    Exited(Exit),
    Stalled { why: String, threads: Vec<String> },
    Unsupported(String),
}

impl Exec {
    /// Finds the program. It starts in the current directory, with the variables of a server.
    pub fn new(
        program: &str,
        arguments: &[OsString],
        processors: Option<u32>,
        patience: Nanos,
        host: &HostConfig,
    ) -> Result<Exec, String> {
        let here = std::env::current_dir().map_err(|error| format!("the current directory cannot be used: {error}"))?;
        let mut environment = machine::environment(host, processors);
        environment.insert("PWD".into(), here.clone().into());
        environment.extend(machine::OF_SDKS.map(|[name, path]| (name.into(), path.into())));

        let command =
            Command { program: machine::find(program, &environment)?, arguments: arguments.to_vec(), environment };
        let usual = machine::options(vec![command], NodeId::new(0), NAME, processors, patience);
        let options =
            Options { hosts: vec![(NAME.to_owned(), ADDRESS)], start_in: Some(here), output_max: None, ..usual };
        Ok(Exec { options: machine::on_host(options, host), timeout: None, traces_calls: false })
    }

    /// Gives its processes other IDs than those of the usual machine. A lock file may name one that has died.
    pub fn with_other_process_ids(mut self) -> Exec {
        self.options.first_process += OTHER_PROCESSES;
        self
    }

    fn machine(&self) -> Result<Machine, String> {
        Machine::new(self.options.clone()).map_err(|why| why.to_string())
    }

    fn start(machine: Arc<Machine>, seed: u64, now: Nanos, monitor: Rc<Monitor>) -> Result<Supervisor, String> {
        let random = Stream::new(seed, Purpose::Choices, 0);
        let network = Rc::new(RefCell::new(Network::new(ADDRESS, Vec::new(), random.part(2))));
        Supervisor::start(machine, 0, network, random, now, monitor).map_err(|why| why.to_string())
    }

    /// The error says why the program cannot start.
    pub fn run(&self, seed: u64, streams: &mut Streams) -> Result<(Ending, Heard), String> {
        let monitor = Rc::new(Monitor::default());
        monitor.settle(|| {
            let mut heard = Heard::default();
            Ok((self.attempt(seed, streams.rewind(), &mut heard, monitor.clone())?, heard))
        })
    }

    fn attempt(
        &self,
        seed: u64,
        streams: &mut Streams,
        heard: &mut Heard,
        monitor: Rc<Monitor>,
    ) -> Result<Ending, String> {
        const SIGPIPE: i32 = 13;
        let mut now = Nanos::ZERO;
        let mut supervisor = Exec::start(Arc::new(self.machine()?), seed, now, monitor)?;
        supervisor.describe_calls(self.traces_calls);

        let why = loop {
            let (outputs, status) = supervisor.run(now);
            let is_read = outputs.into_iter().all(|output| match output {
                Output::Written(Channel::Report, bytes) => {
                    heard.add(&bytes);
                    true
                }
                Output::DiskError(_) => true,
                Output::Written(channel, bytes) => streams.output(channel, &bytes),
                Output::Called(call) => streams.output(Channel::Error, format!("{call}\n").as_bytes()),
                Output::Crashed(crash) => {
                    heard.note_crash(crash);
                    true
                }
                Output::GuestWrote(..) | Output::GuestEnded(..) => unreachable!("the program is alone"),
                Output::Disk(_) | Output::Reached(_) => unreachable!("no journal follows the files"),
            });

            match status {
                _ if !is_read => return Ok(Ending::Exited(Exit::Signal(SIGPIPE))),
                Status::Waits(_) if supervisor.wants_input() => match streams.input() {
                    [] => supervisor.end_input(),
                    piece => supervisor.give(piece),
                },
                Status::Waits(Some(due)) => match self.timeout.filter(|timeout| due > *timeout) {
                    Some(timeout) => break format!("has not ended after {timeout}"),
                    None => now = due,
                },
                Status::Waits(None) => break "waits forever".to_owned(),
                Status::Ended(exit) => return Ok(Ending::Exited(exit)),
                Status::Unsupported(why) => return Ok(Ending::Unsupported(why)),
                Status::NeedsSpace | Status::Floods => unreachable!("neither the disk nor the output has a limit"),
            }
        };
        Ok(Ending::Stalled { why, threads: supervisor.describe_waits() })
    }
}

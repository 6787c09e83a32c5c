//! A native process under the supervisor, which simulates its clocks, threads and random numbers.

use crate::config::Config;
use crate::process::{ASSERTIONS_VARIABLE, Output, Process, Wait, Wake, flood};
use splitbrain_core::node::{Nanos, NodeId, Purpose, Stream};
use splitbrain_core::programs::monitor::Monitor;
use splitbrain_core::spec::evidence::evidence;
use splitbrain_host::inspection::Tap;
use splitbrain_host::machine::{self, Environment};
use splitbrain_host::process::{self, Event};
use splitbrain_kernel::files::Request;
use splitbrain_kernel::network::Network;
use splitbrain_supervisor::{Channel, Command, Options, REPORT_FILE, StartError, Status, Supervisor};
use std::cell::RefCell;
use std::net::Ipv4Addr;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

pub use splitbrain_supervisor::Machine;

/// A wait up to this long is part of the program's work.
const BUSY: Nanos = Nanos::from_millis(1);

/// Creates the machine of a node.
pub fn machine(
    path: &Path,
    config: &Config,
    node: NodeId,
    name: &str,
    monitor: &Monitor,
) -> Result<Arc<Machine>, StartError> {
    let mut environment = machine::environment(&config.host, config.processors);
    let own = [("TMPDIR", "/tmp"), ("PYTHONDONTWRITEBYTECODE", "1"), (ASSERTIONS_VARIABLE, REPORT_FILE)];
    environment.extend(own.map(|(name, value)| (name.into(), value.into())));
    environment.extend(config.env.iter().map(|(name, value)| (name.into(), value.into())));

    let errand = errand(monitor, node, &environment).and_then(Result::ok);
    let command =
        Command { program: path.to_owned(), arguments: config.args.iter().map(Into::into).collect(), environment };
    let usual = machine::options(vec![command], node, name, config.processors, config.patience);
    let [user, group] = Options::own_ids(false);
    let mut options =
        machine::on_host(Options { user, group, output_max: Some(config.output.0), ..usual }, &config.host);

    // This command must not change what the program sees.
    options.commands.extend(errand);
    machine::create(options, &config.host, monitor).map(Arc::new)
}

/// Returns the command of an inspection, if it is for this node.
fn errand(monitor: &Monitor, node: NodeId, environment: &Environment) -> Option<Result<Command, String>> {
    let (program, arguments) = monitor.inspection.as_ref()?.errand_of(node)?.words.split_first()?;
    let (arguments, environment) = (arguments.iter().map(Into::into).collect(), environment.clone());
    Some(machine::find(program, &environment).map(|program| Command { program, arguments, environment }))
}

/// Runs that command to its end, next to the program if that runs. The other nodes wait.
pub fn run_errand(
    program: Option<&mut process::Process>,
    machine: Arc<Machine>,
    (config, node, now): (&Config, NodeId, Nanos),
    monitor: Rc<Monitor>,
) -> Result<(), String> {
    const INDEX: u8 = 1;
    let environment = machine::environment(&config.host, config.processors);
    errand(&monitor, node, &environment).transpose()?;
    let (Some(inspection), random) = (monitor.inspection_of(node), Stream::new(0, Purpose::Choices, 0)) else {
        return Ok(());
    };

    let (mut alone, mut guest) = (None, None);
    let process = match program {
        Some(program) => {
            guest = Some(program.supervisor.start_guest(INDEX, random, now).map_err(|why| why.to_string())?);
            program
        }
        None => {
            let mut supervisor = supervise(machine, INDEX, random, now, monitor).map_err(|why| why.to_string())?;
            supervisor.end_input();
            inspection.findings.borrow_mut().ran_alone = true;
            alone.insert(process::Process::new(supervisor, false))
        }
    };
    (process.tap, process.due) = (Some(Tap { inspection: inspection.clone(), guest }), Some(now));

    let timeout = inspection.errand_of(node).map_or(Nanos::ZERO, |errand| errand.timeout);
    while let Some(due) = process.due.filter(|due| *due <= now + timeout && inspection.findings.borrow().exit.is_none())
    {
        process.supervisor.set_space(true);
        for event in process.run(due).0 {
            if let Event::Disk(Request::Sync { id, .. }) = event {
                process.supervisor.end_sync(id, true);
                process.due = Some(due);
            }
        }
    }
    inspection.end_errand(Err(format!("has not ended after {timeout}: see `--timeout`")));
    Ok(())
}

/// Checks that the program can start. None of its instructions runs.
pub fn check(path: &Path, config: &Config) -> Result<(), String> {
    machine::check_format(path)?;

    let machine = machine(path, config, NodeId::new(0), "n1", &Monitor::default());
    let random = Stream::new(0, Purpose::Choices, 0);
    match machine.and_then(|machine| supervise(machine, 0, random, Nanos::ZERO, Rc::default())) {
        Ok(_) => Ok(()),
        Err(StartError::Program(why)) => Err(why),
        Err(StartError::System(why)) => Err(format!("{why}. {}", crate::program::WITHOUT_SUPERVISOR)),
    }
}

/// Starts the program with a network that reaches only its own machine.
fn supervise(
    machine: Arc<Machine>,
    command: u8,
    random: Stream,
    now: Nanos,
    monitor: Rc<Monitor>,
) -> Result<Supervisor, StartError> {
    let network = Network::new(Ipv4Addr::LOCALHOST, Vec::new(), random.part(2));
    Supervisor::start(machine, command, Rc::new(RefCell::new(network)), random, now, monitor)
}

pub fn start(
    machine: Arc<Machine>,
    (config, node): (&Config, NodeId),
    random: Stream,
    now: Nanos,
    monitor: Rc<Monitor>,
) -> Result<Box<dyn Process>, StartError> {
    let mut process = process::Process::new(supervise(machine, 0, random, now, monitor)?, config.trace_calls);
    process.supervisor.belong_to(node);
    Ok(Box::new(Supervised { process, is_busy: false, has_spoken: false }))
}

struct Supervised {
    process: process::Process,
    is_busy: bool,
    /// Whether the program has written to its standard output.
    has_spoken: bool,
}

impl Process for Supervised {
    fn give(&mut self, line: &str) {
        self.process.supervisor.give(line.as_bytes());
        self.process.supervisor.give(b"\n");
    }

    fn resume(&mut self, now: Nanos, wake: Wake) -> (Vec<Output>, Wait) {
        // A schedule can fire a timer before it is due, and the program must still find it expired.
        let now = self.process.due.filter(|_| wake == Wake::Time).map_or(now, |due| due.max(now));
        if let Wake::Disk(has_space) = wake {
            self.process.supervisor.set_space(has_space);
        }
        let (events, status) = self.process.run(now);

        self.has_spoken |= events.iter().any(|event| matches!(event, Event::Line(Channel::Out, _)));
        let output = |event| {
            Some(match event {
                Event::DiskError(_) => return None,
                Event::Crashed(crash) => Output::Crashed(process::crash_lines(crash).collect()),
                Event::Called(call) => Output::Called(call),
                Event::Line(Channel::Out, line) => Output::Line(line),
                Event::Line(Channel::Error, line) => Output::Log(line),
                Event::Line(Channel::Report, line) => Output::Assertion(line),
                Event::GuestLine(..) | Event::GuestEnded(..) | Event::Reached(_) => {
                    unreachable!("the program is alone")
                }
                Event::Disk(request) => Output::Disk(request),
            })
        };
        let outputs = events.into_iter().filter_map(output).collect();

        self.is_busy = self.process.due.is_some_and(|due| due <= now + BUSY);
        (outputs, self.wait(status))
    }

    fn set_clock_steps(&mut self, steps: i64) {
        self.process.supervisor.set_clock_steps(steps);
    }

    fn end_sync(&mut self, id: u64, succeeds: bool) {
        self.process.supervisor.end_sync(id, succeeds);
    }

    fn is_busy(&self) -> bool {
        self.is_busy
    }

    fn supervised(&mut self) -> Option<&mut process::Process> {
        Some(&mut self.process)
    }
}

impl Supervised {
    fn wait(&self, status: Status) -> Wait {
        let how = match status {
            Status::Waits(due) => return Wait::Input(due),
            Status::NeedsSpace => return Wait::Space,
            Status::Floods => return Wait::Killed(flood()),
            Status::Unsupported(why) => return Wait::Unsupported(why),
            Status::Ended(exit) => process::exited(exit),
        };
        match self.process.supervisor.read_only_path() {
            Some(path) => Wait::Unsupported(format!(
                "{how} after it could not write to {path}: use /tmp or the working directory"
            )),
            None if self.has_spoken => Wait::Ended(how),
            None => Wait::Ended(evidence!(
                "no-start",
                "{how} before its first message (relative paths refer to a private folder)"
            )),
        }
    }
}

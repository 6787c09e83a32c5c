//! A native process under the supervisor, which simulates its clocks, threads and random numbers.

use crate::config::Config;
use crate::process::{ASSERTIONS_VARIABLE, FLOOD, Lines, Output, Process, Wait, Wake};
use splitbrain_core::node::{Nanos, NodeId, Purpose, Stream, details};
use splitbrain_kernel::network::Network;
use splitbrain_supervisor::{
    self as supervisor, Channel, Command, Exit, Options, REPORT_FILE, StartError, Status, Supervisor,
};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::File;
use std::io::Read;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::sync::Arc;

pub use splitbrain_supervisor::Machine;

/// The variables of the user that a program gets unchanged are all but these. They differ between two terminals, and
/// the size of the environment decides the addresses on the stack.
const VOLATILE: [&str; 12] =
    ["_", "OLDPWD", "SHLVL", "DISPLAY", "WINDOWID", "COLUMNS", "LINES", "TMUX", "TMUX_PANE", "STY", "GPG_TTY", "TERM"];
const VOLATILE_PREFIXES: [&str; 4] = ["SSH_", "XDG_SESSION", "DBUS_", "TERM_"];

/// The default. Programs rely on having several: with one, a task that sleeps with its thread stops all of tokio.
const PROCESSORS: u32 = 4;

/// The field `e_machine` of an executable for this platform.
const ELF_X86_64: [u8; 2] = [62, 0];

const NO_JOURNAL: &str = "the files of a Maelstrom program are not followed";

/// A wait up to this long is part of the program's work.
const BUSY: Nanos = Nanos::from_millis(1);

fn environment(config: &Config) -> BTreeMap<OsString, OsString> {
    let is_volatile =
        |name: &str| VOLATILE.contains(&name) || VOLATILE_PREFIXES.iter().any(|start| name.starts_with(start));
    let mut variables: BTreeMap<_, _> =
        std::env::vars_os().filter(|(name, _)| !is_volatile(&name.to_string_lossy())).collect();
    let own = [
        ("PWD", supervisor::WORKING_DIRECTORY),
        ("TMPDIR", "/tmp"),
        ("PYTHONDONTWRITEBYTECODE", "1"),
        (ASSERTIONS_VARIABLE, REPORT_FILE),
    ];
    variables.extend(own.map(|(name, value)| (name.into(), value.into())));
    if config.processors.is_none() {
        // No goroutine can starve the others, and each further processor makes Go's scheduler spin.
        variables.entry("GOMAXPROCS".into()).or_insert("1".into());
    }
    variables.extend(config.env.iter().map(|(name, value)| (name.into(), value.into())));
    variables
}

/// Creates the machine of a node.
pub fn machine(path: &Path, config: &Config, node: NodeId, name: &str) -> Result<Arc<Machine>, StartError> {
    let environment = environment(config);

    // The program may need whatever the user has named, even if that is in a folder such as /tmp.
    let texts = environment.values().map(|value| value.to_string_lossy()).chain(config.args.iter().map(Into::into));
    let mut visible: Vec<PathBuf> = [path.to_owned()].into_iter().chain(std::env::current_dir()).collect();
    for text in texts {
        visible.extend(text.split([':', '=', ' ']).filter(|part| part.starts_with('/')).map(PathBuf::from));
    }

    let arguments = config.args.iter().map(Into::into).collect();
    let options = Options {
        commands: vec![Command { program: path.to_owned(), arguments, environment }],
        visible,
        host_name: name.to_owned(),
        hosts: vec![(name.to_owned(), Ipv4Addr::LOCALHOST)],
        // Programs use their process ID to make values unique among the nodes.
        first_process: 1000 + 128 * node.index() as u32,
        processors: config.processors.unwrap_or(PROCESSORS),
        avoids_root: false,
        preempts: true,
        patience: u32::try_from(config.patience.0.div_ceil(1_000_000_000)).unwrap_or(u32::MAX),
        output_max: config.output.0,
    };
    Machine::new(options).map(Arc::new)
}

/// Returns whether a file contains binary data that is no program for this platform. The shell would take it for a
/// script without a `#!` line, and its syntax error would be reported as a violation.
fn is_foreign(path: &Path) -> bool {
    let mut start = Vec::new();
    let _ = File::open(path).and_then(|file| file.take(256).read_to_end(&mut start));
    match start.as_slice() {
        [b'#', b'!', ..] => false,
        [0x7f, b'E', b'L', b'F', ..] => start.get(18..20) != Some(&ELF_X86_64),
        _ => start.contains(&0) || str::from_utf8(&start).is_err_and(|error| error.error_len().is_some()),
    }
}

/// Checks that the program can start. None of its instructions runs.
pub fn check(path: &Path, config: &Config) -> Result<(), String> {
    if is_foreign(path) {
        return Err("found other binary data, expected a script or an executable for Linux on x86-64".to_owned());
    }

    let machine = machine(path, config, NodeId::new(0), "n1");
    match machine.and_then(|machine| supervise(machine, Stream::new(0, Purpose::Choices, 0), Nanos::ZERO)) {
        Ok(_) => Ok(()),
        Err(StartError::Program(why)) => Err(why),
        Err(StartError::System(why)) => Err(format!("{why}. {}", crate::program::WITHOUT_SUPERVISOR)),
    }
}

/// Starts the program with a network that reaches only its own machine.
fn supervise(machine: Arc<Machine>, random: Stream, now: Nanos) -> Result<Supervisor, StartError> {
    let network = Network::new(Ipv4Addr::LOCALHOST, Vec::new(), random.part(2));
    Supervisor::start(machine, 0, Rc::new(RefCell::new(network)), random, now)
}

pub fn start(
    machine: Arc<Machine>,
    config: &Config,
    random: Stream,
    now: Nanos,
) -> Result<Box<dyn Process>, StartError> {
    let mut supervisor = supervise(machine, random, now)?;
    supervisor.describe_calls(config.trace_calls || details::are_wanted());
    Ok(Box::new(Supervised { supervisor, lines: Default::default(), due: None, is_busy: false, has_spoken: false }))
}

struct Supervised {
    supervisor: Supervisor,
    /// The unfinished line of each channel.
    lines: [Lines; 3],
    due: Option<Nanos>,
    is_busy: bool,
    /// Whether the program has written to its standard output.
    has_spoken: bool,
}

impl Process for Supervised {
    fn give(&mut self, line: &str) {
        self.supervisor.give(line.as_bytes());
        self.supervisor.give(b"\n");
    }

    fn resume(&mut self, now: Nanos, wake: Wake) -> (Vec<Output>, Wait) {
        // A schedule can fire a timer before it is due, and the program must still find it expired.
        let now = self.due.filter(|_| wake == Wake::Time).map_or(now, |due| due.max(now));
        let (mut happened, status) = self.supervisor.run(now);
        if matches!(status, Status::Ended(_)) {
            happened.push(supervisor::Output::Written(Channel::Error, b"\n".to_vec()));
        }

        let mut outputs = Vec::new();
        for output in happened {
            match output {
                supervisor::Output::Called(call) => outputs.push(Output::Called(call)),
                supervisor::Output::Changed(..) | supervisor::Output::Syncs(..) => unreachable!("{NO_JOURNAL}"),
                supervisor::Output::Written(channel, bytes) => {
                    self.has_spoken |= channel == Channel::Out;
                    outputs.extend(self.lines[channel as usize].add(&bytes).into_iter().map(match channel {
                        Channel::Out => Output::Line,
                        Channel::Error => Output::Log,
                        Channel::Report => Output::Assertion,
                    }));
                }
            }
        }

        self.due = if let Status::Waits(due) = status { due } else { None };
        self.is_busy = self.due.is_some_and(|due| due <= now + BUSY);
        (outputs, self.wait(status))
    }

    fn is_busy(&self) -> bool {
        self.is_busy
    }
}

impl Supervised {
    fn wait(&self, status: Status) -> Wait {
        let how = match status {
            Status::Waits(due) => return Wait::Input(due),
            Status::NeedsSpace => unreachable!("{NO_JOURNAL}"),
            Status::Floods => return Wait::Killed(FLOOD.to_owned()),
            Status::Unsupported(why) => return Wait::Unsupported(why),
            Status::Ended(Exit::Code(code)) => format!("exits with code {code}"),
            Status::Ended(Exit::Signal(signal)) => format!("dies of signal {signal}"),
        };
        match self.supervisor.read_only_path() {
            Some(path) => Wait::Unsupported(format!(
                "{how} after it could not write to {path}: use /tmp or the working directory"
            )),
            None if self.has_spoken => Wait::Ended(how),
            None => Wait::Ended(format!("{how} before its first message (relative paths refer to a private folder)")),
        }
    }
}

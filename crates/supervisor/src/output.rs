//! What a supervisor reports about its program.

use crate::guests::GuestId;
use crate::thread::Process;
use splitbrain_core::node::Nanos;
use splitbrain_kernel::files::Request;
use std::fmt;

/// The maximum number of writes to outputs before the program is idle again.
const WRITES_MAX: u64 = 100_000;

/// Where a program writes to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Channel {
    /// Its standard output.
    Out,
    /// Its standard error.
    Error,
    /// The file [`REPORT_FILE`](crate::REPORT_FILE).
    Report,
}

/// Something that a program has done.
#[derive(Clone, Debug)]
pub enum Output {
    /// It wrote these bytes.
    Written(Channel, Vec<u8>),
    /// It made the call with this description. See [`describe_calls`](crate::Supervisor::describe_calls).
    Called(String),
    /// It changed or synced its working directory. See [`restore`](crate::Machine::restore).
    Disk(Request),
    /// It is about to make a call on that folder, which has this index among the observed ones.
    Reached(usize),
    /// A guest wrote these bytes to its standard output or its standard error.
    GuestWrote(GuestId, Channel, Vec<u8>),
    /// The first process of a guest has ended.
    GuestEnded(GuestId, Exit),
    /// The program itself, or this guest, has found the disk full, got `EIO`, or opened a damaged file.
    DiskError(Option<GuestId>),
    /// A signal kills one of its processes.
    Crashed(Crash),
}

/// The last moment of a thread.
#[derive(Clone, Debug)]
pub struct Crash {
    /// A sentence with the thread and the signal.
    pub what: String,
    /// Its functions, with the innermost first.
    pub frames: Vec<String>,
}

/// How a process has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Exit {
    /// It has exited with this code.
    Code(i32),
    /// This signal has killed it.
    Signal(i32),
}

/// Completes a sentence about the program.
impl fmt::Display for Exit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Exit::Code(code) => write!(f, "exits with code {code}"),
            Exit::Signal(signal) => write!(f, "dies of signal {signal}"),
        }
    }
}

/// Why a program does not run any further for now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Status {
    /// It waits for input, but at most until this time on the node's clock.
    Waits(Option<Nanos>),
    /// It wants a file to grow, and needs [`set_space`](crate::Supervisor::set_space) first.
    NeedsSpace,
    /// Its first process has ended.
    Ended(Exit),
    /// It has exceeded [`Options::output_max`](crate::Options::output_max), or written 100,000 times without waiting.
    Floods,
    /// It cannot be simulated. The text completes a sentence that starts with the name of the node.
    Unsupported(String),
}

/// What the caller of the supervisor has yet to learn.
#[derive(Clone, Default)]
pub struct Outbox {
    pub outputs: Vec<Output>,
    /// Why the program cannot continue.
    pub end: Option<Status>,
    /// The call that the kernel is executing, if the outputs describe it: its place among them, and its words.
    pub open_call: Option<(usize, String)>,
    /// What the program has written since it was last idle.
    bytes: u64,
    writes: u64,
}

impl Outbox {
    pub fn give_up(&mut self, why: impl Into<String>) {
        self.end = Some(Status::Unsupported(why.into()));
    }

    /// Completes the description of the call that the kernel has executed.
    pub fn close_call(&mut self, outcome: impl FnOnce() -> String) {
        if let Some((place, request)) = self.open_call.take() {
            self.outputs[place] = Output::Called(format!("{request}: {}", outcome()));
        }
    }

    /// Counts a write, and returns whether it exceeds the limits.
    pub fn floods(&mut self, bytes: usize, bytes_max: Option<u64>) -> bool {
        self.bytes += bytes as u64;
        self.writes += 1;
        bytes_max.is_some_and(|most| self.bytes > most || self.writes > WRITES_MAX)
    }

    pub fn renew_limits(&mut self) {
        self.bytes = 0;
        self.writes = 0;
    }

    pub fn collect(&mut self, process: &mut Process, channel: Channel, bytes: Vec<u8>) {
        self.outputs.push(match (channel, process.guest) {
            (Channel::Report, _) => Output::Written(channel, process.report.add(&bytes)),
            (_, Some(guest)) => Output::GuestWrote(guest, channel, bytes),
            (_, None) => Output::Written(channel, bytes),
        });
    }
}

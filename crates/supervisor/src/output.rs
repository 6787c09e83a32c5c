//! What a supervisor reports about its program.

use crate::guests::GuestId;
use splitbrain_core::node::Nanos;
use splitbrain_kernel::files::Request;
use std::fmt;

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
    /// A guest wrote these bytes to its standard output or its standard error.
    GuestWrote(GuestId, Channel, Vec<u8>),
    /// The first process of a guest has ended.
    GuestEnded(GuestId, Exit),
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

//! The interface between a node and its running program.

pub use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};

use crate::files::{Change, Inode, Request};
use splitbrain_core::node::Nanos;
use splitbrain_core::programs::external::LogLine;
use splitbrain_host::log::FLOOD;

pub use splitbrain_host::assertions::ASSERTIONS_VARIABLE;
pub use splitbrain_host::log::Lines;

/// A running program. Dropping it kills it.
pub trait Process {
    /// Adds a line to the standard input. The program reads it when it runs next.
    fn give(&mut self, line: &str);
    /// Lets the program run until it waits again. `now` is the time on the node's monotonic clock.
    fn resume(&mut self, now: Nanos, wake: Wake) -> (Vec<Output>, Wait);
    /// Sets how far its wall clock is ahead of the monotonic one.
    fn set_clock_steps(&mut self, _: i64) {}
    /// Answers a sync in [`Output::Disk`].
    fn end_sync(&mut self, _id: u64, _succeeds: bool) {}
    /// Returns whether the program waits only because its work takes time, so that its last output may be incomplete.
    fn is_busy(&self) -> bool {
        false
    }
    /// Returns the process under the supervisor, if this is one.
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    fn supervised(&mut self) -> Option<&mut splitbrain_host::process::Process> {
        None
    }
}

/// Something that a program has done.
pub enum Output {
    /// It wrote a line to its standard output.
    Line(String),
    /// It wrote a line to its standard error.
    Log(String),
    /// It wrote a line to the file in [`ASSERTIONS_VARIABLE`].
    Assertion(String),
    /// It made the system call with this description.
    Called(String),
    /// It changed the file with this path.
    Changed(String, Change),
    /// One of its threads used the page cache.
    Disk(Request),
    /// A signal has killed one of its processes, whose stack is in these lines.
    Crashed(Vec<LogLine>),
}

/// What a program waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Wait {
    /// Input, but at most until this time on the node's monotonic clock.
    Input(Option<Nanos>),
    /// This time on the node's monotonic clock.
    Time(Nanos),
    /// The sync of the file or directory with this path.
    Sync(String, Inode),
    /// The answer whether the disk is full.
    Space,
    /// Nothing, because it has exited or trapped. The text completes a sentence that starts with the node's name.
    Ended(Evidence),
    /// Nothing, because it has exceeded a limit. The text has the same form.
    Killed(Evidence),
    /// Nothing, because it cannot be simulated. The text has the same form.
    Unsupported(String),
}

/// Why a program runs again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wake {
    /// It has just started, or has new input.
    Input,
    /// The time that it waited for has come.
    Time,
    /// The disk has answered, with success or with an error.
    Disk(bool),
}

/// The maximum number of lines and changes of files before a program waits again.
pub const OUTPUTS_MAX: usize = 100_000;

/// The end of a program that exceeds this limit, or `config.output`.
pub fn flood() -> Evidence {
    evidence!(FLOOD, "floods its output: it writes more than `config.output` or 100,000 times without waiting")
}

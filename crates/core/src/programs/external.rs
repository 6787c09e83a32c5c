//! All that the simulator knows about nodes that run external programs.
//!
//! The engine tells such a node about the [`Event`]s of its machine, and shows it its [`Surroundings`]. The node tells
//! the [`Monitor`] about obstacles, and the trace about the [`LogKind`] of each line.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::node::order::Order;
use crate::node::{Nanos, NodeId, RequestId};
use crate::programs::failpoints::SharedFailpoints;
use crate::programs::monitor::Monitor;
use std::any::Any;
use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::rc::Rc;

/// Something that happens to a machine while it stays up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Event {
    /// The fault `kill` begins.
    Kill,
    /// That fault ends.
    Restart,
    /// Its wall clock has been set. The machine may be paused, so no program may run.
    ClockStep,
    /// A fault asks something of it. No program may run either.
    Order(Order),
    /// The faults and the workload are over, and clients begin their last operations.
    WindDown,
    /// A failpoint no longer holds its threads. No program may run yet.
    Release,
    /// The run has stopped for an inspection. No program may run.
    Inspect,
    /// The command of that inspection begins.
    Errand,
}

impl Event {
    /// The events without data.
    pub const PLAIN: [Event; 4] = [Event::Kill, Event::Restart, Event::ClockStep, Event::WindDown];
}

/// What a machine knows besides its disk, even after a power failure.
#[derive(Clone, Default)]
pub struct Surroundings {
    /// The sum of all steps of the node's clock, in nanoseconds. A monotonic clock has none of them.
    pub clock_steps: i64,
    /// The reading at which the node's clock has started. It leaves room for a fault that sets the clock back.
    pub epoch: Nanos,
    /// See [`Context::salt`](crate::node::Context::salt).
    pub salt: u64,
    /// Whether a recording also gets the messages and the facts in words.
    pub wants_words: bool,
    /// A value that all machines of a run share, so that they can be set up together.
    pub shared: Rc<OnceCell<Rc<dyn Any>>>,
    /// Those of all machines.
    pub failpoints: SharedFailpoints,
    pub monitor: Rc<Monitor>,
    /// Why the node has declined the latest [`Order`], if it has.
    pub refusal: RefCell<Option<String>>,
    /// The requests that may take any time. Their clients wait beyond their timeout, unless the node crashes.
    pub long_requests: RefCell<BTreeMap<RequestId, LongRequest>>,
}

/// The state of a request that may take any time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LongRequest {
    Open,
    /// The reply may still be on its way.
    Answered,
}

/// What a scenario of servers lets its clients and its faults do.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Abilities {
    /// The operations of the chosen workload. They replace those of the family.
    pub operations: Option<Operations>,
    /// Those among them that the driver does not have.
    pub unsupported: Vec<&'static str>,
    /// The setting that they need, unless that is another driver.
    pub how_to_support: Option<&'static str>,
    /// The setting that chooses every operation, so that a mix cannot.
    pub operations_chosen_by: Option<&'static str>,
    /// The only nodes that clients ask. Empty if they ask all.
    pub entry_nodes: Vec<NodeId>,
    /// Whether operations are whole programs, which need long pauses between them.
    pub runs_commands: bool,
    /// Whether a client that settles may have to read before the write that shows that the cluster works.
    pub reads_first: bool,
    /// The time from which all clients do that, if it is before the end of the faults.
    pub reads_from: Option<Nanos>,
    /// Whether clients that settle go through all kinds of operation, because each must be served.
    pub tours_kinds: bool,
    /// The checks of the family that mean nothing for this workload.
    pub unused_checks: Vec<&'static str>,
    /// Whether the configuration allows the servers to lose their latest writes in a power failure.
    pub may_lose_writes: bool,
    /// Whether nothing calls the servers, so that only their own assertions can test them.
    pub is_unattended: bool,
    pub actions: Vec<NamedAction>,
    /// The faults that every plan gets, in the notation of plans.
    pub planned_faults: Vec<serde_json::Value>,
    /// Whether the checks assume right clocks, so that plans leave them alone.
    pub trusts_clocks: bool,
    /// Whether the servers must survive a power failure.
    pub is_durable: bool,
    /// Whether a crash keeps all that the programs have written, because they have no page cache.
    pub keeps_all_writes: bool,
    /// Whether they become ready before the run begins.
    pub has_setup: bool,
    /// Sentences about files of the user that nothing uses.
    pub warnings: Vec<String>,
    /// For each node that needs a program which this host lacks: the key of `config`, and the reason.
    pub missing_programs: Vec<(&'static str, String)>,
}

/// The names of the operations of a workload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operations {
    /// Those that `workload.mix` can have. The first one reads.
    pub mixed: &'static [&'static str],
    /// Those among them that show that the cluster works.
    pub proving: &'static [&'static str],
    /// The first words of operations in a script.
    pub scripted: &'static [&'static str],
}

/// A command that the fault `action` can run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedAction {
    pub name: String,
    /// Whether it takes its node out of the cluster until the fault ends.
    pub lasts: bool,
}

/// What a record does to a file, as far as that can store or destroy bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileChange {
    /// The number of its inode.
    pub file: u64,
    /// After a rename, the new one.
    pub path: String,
    pub does: FileEffect,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FileEffect {
    Writes(Range<usize>),
    Resizes(usize),
    Renames,
    Removes,
    /// A power failure has taken these bytes.
    Loses(Vec<Range<usize>>),
}

/// What a line is that a node adds to the trace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum LogKind {
    Remark,
    /// A program has printed it.
    Output,
    /// It says what a fault has done to a file.
    Damage,
    /// It says what a file has lost in a power failure.
    Loss,
    /// It says that a signal kills a process. A line for each frame of its stack follows.
    Crash,
    Frame,
    /// A planted bug has changed what the node does in this step. The text is its name.
    Mistake,
}

/// A line that a node adds to the trace.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LogLine {
    pub kind: LogKind,
    pub text: String,
}

impl fmt::Display for LogLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            LogKind::Output => write!(f, "logs: {}", self.text),
            LogKind::Frame => write!(f, "  {}", self.text),
            LogKind::Mistake => write!(f, "planted bug {} takes effect", self.text),
            LogKind::Remark | LogKind::Damage | LogKind::Loss | LogKind::Crash => f.write_str(&self.text),
        }
    }
}

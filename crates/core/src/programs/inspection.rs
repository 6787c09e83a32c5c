//! A request to stop a run and look inside its machines, and what that has shown.

#![expect(missing_docs, reason = "the names of these fields say what they hold")]

use crate::node::{Nanos, NodeId};
use std::cell::{Cell, RefCell};
use std::path::PathBuf;

/// Where a run stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Breakpoint {
    /// After all steps up to this time.
    Time(Nanos),
    /// After the step with this number.
    Step(u64),
    /// When a failpoint strikes for the n-th time, before its fault has any effect.
    Strike(u64),
    /// Where the run ends anyway.
    End,
}

/// A time of a run, and the number of steps until then.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Point {
    pub time: Nanos,
    pub step: u64,
}

pub struct Inspection {
    pub moment: Breakpoint,
    pub nodes: Vec<NodeId>,
    /// An empty folder. Each node writes to one of its own within it.
    pub folder: PathBuf,
    /// Whether each core file gets copies of its program and its libraries, which the host lacks.
    pub copies_code: bool,
    /// A command for the first of the nodes.
    pub command: Option<Errand>,
    /// The time of the event that is running, and the last step before it. One event can take several steps.
    pub now: Cell<Point>,
    /// Whether a fault holds the threads of the node that gets the command. They must not run next to it.
    pub is_held: Cell<bool>,
    pub findings: RefCell<Findings>,
}

/// A command of the user.
pub struct Errand {
    pub words: Vec<String>,
    /// The simulated time that it may take.
    pub timeout: Nanos,
    /// Receive its standard output and its standard error.
    pub print: fn(&[u8]),
    pub print_error: fn(&[u8]),
}

#[derive(Debug, Default)]
pub struct Findings {
    /// Where the run has ended, and whether that is the moment.
    pub end: Point,
    pub is_reached: bool,
    /// The number of strikes until then.
    pub strikes: u64,
    /// The nodes that were down, and have been booted to show what the crash has left.
    pub booted: Vec<NodeId>,
    /// Sentences about what a power failure could lose at a node.
    pub unsynced: Vec<(NodeId, String)>,
    pub cores: Vec<Core>,
    /// Whether the command has run without the node's server.
    pub ran_alone: bool,
    /// The exit code of the command, or why it has none. `None` while it runs.
    pub exit: Option<Result<u8, String>>,
    /// Why something could not be written.
    pub errors: Vec<String>,
}

/// The memory of a process, in a file.
#[derive(Debug)]
pub struct Core {
    pub node: NodeId,
    /// The ID of the process on its machine.
    pub process: u64,
    pub executable: PathBuf,
    /// Whether it belongs to a driver, whose machine has process IDs of its own.
    pub is_driver: bool,
    /// The name of the core file, and the folder with copies of its code, which is the sysroot for gdb.
    pub name: String,
    pub root: Option<String>,
    /// A line for each thread, and then one for each of its frames.
    pub stacks: Vec<Vec<String>>,
    /// If it has ended before the moment: when, and the end of a sentence that says how.
    pub end: Option<(Point, String)>,
}

impl Inspection {
    pub fn folder_of(&self, node: NodeId) -> PathBuf {
        self.folder.join(node.to_string())
    }

    /// Returns the command if it is for this node.
    pub fn errand_of(&self, node: NodeId) -> Option<&Errand> {
        self.command.as_ref().filter(|_| self.nodes.first() == Some(&node))
    }

    /// Notes how the command has ended, unless that is known.
    pub fn end_errand(&self, exit: Result<u8, String>) {
        self.findings.borrow_mut().exit.get_or_insert(exit);
    }
}

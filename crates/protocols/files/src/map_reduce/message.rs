//! The messages between the master and the workers.

use super::programs::Pair;
use crate::families::batch_jobs::{Program, Task};
use crate::file_system::FileSystem;
use splitbrain_core::kinds_of;
use splitbrain_core::node::{Node, NodeId, debug_is_inner};
use std::fmt;
use std::sync::Arc;

pub const MASTER: NodeId = NodeId::new(0);

/// One execution of a task: the number of the master's starts, and a counter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Attempt(pub u32, pub u32);

/// For each map task, the worker and the attempt that have its output.
pub type Sources = Arc<[(NodeId, Attempt)]>;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Assignment {
    pub attempt: Attempt,
    /// The number of the worker's starts. The master has given up the attempts of its earlier lives.
    pub life: u32,
    pub job: u32,
    pub program: Program,
    /// The seed of the input.
    pub seed: u64,
    pub task: Task,
    pub skip: Vec<u32>,
    pub sources: Sources,
}

/// A worker runs one reduce task and one other task at a time. Waiting reduce tasks can thus never block a map task.
pub fn slot_of(task: Task) -> usize {
    usize::from(matches!(task, Task::Reduce(_)))
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum End {
    /// Names the servers that have an input file.
    Done(Vec<NodeId>),
    /// The map function has crashed on this record.
    Failed(u32),
}

/// `life` is the number of the worker's starts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ToMaster {
    Heartbeat { life: u32, running: [Option<Attempt>; 2], is_stuck: bool },
    Ended { life: u32, attempt: Attempt, task: Task, end: End },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ToWorker {
    Assign(Assignment),
    Cancel(Attempt),
    Sources(Attempt, Sources),
    Fetch { attempt: Attempt, partition: u32, maps: Vec<(u32, Attempt)> },
    Fetched(Attempt, Vec<(u32, Vec<Pair>)>),
}

#[derive(Clone, Hash)]
pub enum Message {
    Master(ToMaster),
    Worker(ToWorker),
    Files(OfFiles<<FileSystem as Node>::Message>),
}

debug_is_inner!(Message: Master, Worker, Files);

/// A message of the file system. Its kind is printed as `fs:Heartbeat`.
#[derive(Clone, Hash)]
pub struct OfFiles<T>(pub T);

impl<T: fmt::Debug> fmt::Debug for OfFiles<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "fs:{:?}", self.0)
    }
}

/// Returns the kinds of messages as a trace names them.
pub(crate) fn message_kinds() -> Vec<&'static str> {
    let to_master = kinds_of!(ToMaster: Heartbeat Ended);
    let to_worker = kinds_of!(ToWorker: Assign Cancel Sources Fetch Fetched);
    [to_master, to_worker, vec!["fs"], crate::file_system::message::message_kinds()].concat()
}

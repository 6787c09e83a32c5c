//! The operations and facts of the family.

use super::checks::INVARIANTS;
use super::load::Clients;
use super::oracle::JobOracle;
use crate::families::chunked_files::{Block, ChunkedFiles, FileFact, Op, Path, Reply};
use serde::Serialize;
use splitbrain_core::node::{ClientId, Family, Nanos, NodeId, RequestId, Stream, debug_is_display, serialised_as_text};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Generator, Invariant, Leadership, facts};
use splitbrain_core::spec::field::field_values;
use splitbrain_core::spec::story::{Narrator, Remarks, Setting};
use splitbrain_core::text::names::unknown;
use std::fmt;

/// A job that a client can request.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Program {
    /// Counts how often each word occurs.
    WordCount,
    /// Lists the records that contain each word.
    InvertedIndex,
    /// Sorts the records by their words.
    Sort,
    /// Pairs the records of two tables that have the same key.
    Join,
    /// Returns the output of the job with this number again, or nothing if that job is not finished.
    Reread(u32),
}

pub(super) const PROGRAMS: [Program; 4] = [Program::WordCount, Program::InvertedIndex, Program::Sort, Program::Join];

/// A part of a job. All tasks of one kind must be complete before the next kind starts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Task {
    /// Writes an input file of the job.
    Load(u32),
    /// Maps a part of the input.
    Map(u32),
    /// Reduces one partition of the keys.
    Reduce(u32),
}

/// Lines of output, each in the form `key=value`.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Output(pub Vec<Block>);

impl fmt::Display for Program {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Program::WordCount => f.write_str("word-count"),
            Program::InvertedIndex => f.write_str("inverted-index"),
            Program::Sort => f.write_str("sort"),
            Program::Join => f.write_str("join"),
            Program::Reread(job) => write!(f, "reread {job}"),
        }
    }
}

impl fmt::Display for Task {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Task::Load(number) => write!(f, "load{number}"),
            Task::Map(number) => write!(f, "map{number}"),
            Task::Reduce(number) => write!(f, "reduce{number}"),
        }
    }
}

impl fmt::Display for Output {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}]", self.0.join(", "))
    }
}

debug_is_display!(Program, Task, Output);
serialised_as_text!(Program, Task, Output);
field_values! {
    Program: ["word-count", "inverted-index", "sort", "join"];
    Task: ["load1", "map1", "reduce1"];
    Output: [];
    FileFact: [];
}

facts! {
    /// An event at a node.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum JobFact {
        /// The master has begun a job, or has resumed it from a checkpoint.
        Began {
            /// The number of the job.
            job: u32,
            /// Its program.
            program: Program,
            /// Whether the master has restarted.
            resumed: bool,
        },
        /// The master has given a task to a worker.
        Started {
            /// The task.
            task: Task,
            /// The worker.
            worker: NodeId,
            /// Whether another worker is already running it.
            backup: bool,
            /// Whether the worker stores the input.
            local: bool,
        },
        /// The master no longer waits for an attempt at a task.
        Stopped {
            /// The task.
            task: Task,
            /// The worker.
            worker: NodeId,
        },
        /// The master considers a task complete.
        Completed {
            /// The task.
            task: Task,
        },
        /// The master must run a completed task again, because its output is lost.
        Reopened {
            /// The task.
            task: Task,
        },
        /// The master has decided to skip a record on which tasks have failed.
        Skipped {
            /// The number of the record.
            line: u32,
        },
        /// A worker has made the output of a reduce task visible.
        Committed {
            /// The job.
            job: u32,
            /// The task.
            task: Task,
            /// The map tasks whose output it has used.
            maps: Vec<u32>,
            /// The output.
            output: Output,
        },
        /// The master has read the whole output of a job.
        Finished {
            /// The time since the input was complete, by its clock.
            took: Nanos,
        },
        /// The master has chosen the input of a job.
        Drew {
            /// The job.
            job: u32,
            /// The number from which all records follow.
            seed: u64,
        },
        /// A worker has stored the output of a map task.
        Mapped {
            /// The job.
            job: u32,
            /// The task.
            task: Task,
            /// The number of pairs.
            pairs: u32,
        },
        /// The master has no task for a free worker, although the job is not complete.
        Idle {
            /// The worker.
            worker: NodeId,
        },
        /// The master still relies on a worker that has been silent for several heartbeats.
        Missed {
            /// The worker.
            worker: NodeId,
            /// The number of heartbeats.
            heartbeats: u64,
        },
        /// An event in the file system.
        Files {
            /// The fact of the file system.
            fact: FileFact,
        },
        /// A node has made a request to the file system.
        Called {
            /// The request.
            request: RequestId,
            /// Its operation.
            op: Op,
            /// The time on the node's clock.
            at: Nanos,
        },
        /// The file system has answered a request of this node.
        Returned {
            /// The request.
            request: RequestId,
            /// Its result.
            reply: Reply,
        },
        /// The master has heard from a worker for the first time, or from another life of it.
        Registered {
            /// The worker.
            worker: NodeId,
            /// The number of its starts.
            life: u32,
        },
        /// A worker has begun an attempt at a task.
        Accepted {
            /// The task.
            task: Task,
            /// The number of the master's starts when it made the assignment.
            epoch: u32,
            /// The number of the attempt since that start.
            number: u32,
            /// The life of the worker that the master meant.
            meant: u32,
            /// The number of the worker's starts.
            life: u32,
        },
        /// The map function has crashed on a record.
        Failed {
            /// The job.
            job: u32,
            /// The number of the record.
            line: u32,
        },
        /// A worker has ended an attempt at a reduce task, whether or not another one was faster.
        Reduced {
            /// The temporary file of the attempt.
            file: Path,
        },
        /// The time between two checkpoints is over, and the master has saved its state if it has changed.
        Checkpointed {
            /// The number of the current job.
            job: u32,
        },
    }
}

/// The family of batch jobs. It is also a workload, which reads nothing back.
#[derive(Clone, Copy, Debug)]
pub struct BatchJobs;

impl Family for BatchJobs {
    type Op = Program;
    type Reply = Output;
    type Fact = JobFact;
}

impl Generator<BatchJobs> for BatchJobs {
    fn new(_: u32) -> Self {
        BatchJobs
    }

    fn draw(&mut self, kind: usize, _: ClientId, _: &mut Stream) -> Program {
        PROGRAMS[kind]
    }
}

impl FamilySpec for BatchJobs {
    const NAME: &'static str = "batch-jobs";
    const ABOUT: &'static str =
        "workers execute the tasks of a job, and the output equals that of a sequential program";
    const INVARIANTS: &'static [Invariant] = INVARIANTS;
    const FACTS: &'static [FactShape] = JobFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["word-count", "inverted-index", "sort", "join"];
    const HAS_LEADERS: bool = false;
    const READS_TIME: bool = ChunkedFiles::READS_TIME;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Committed"), promise: Some("Committed"), lead: None, suspect: Some("Reopened") };
    type Oracle = JobOracle;
    type Generator = Clients;

    fn fact_kind(fact: &JobFact) -> usize {
        fact.kind()
    }

    fn can_be_required(_: &JobFact) -> bool {
        false
    }

    fn is_annotation(fact: &JobFact) -> bool {
        use JobFact::{
            Accepted, Called, Checkpointed, Drew, Failed, Files, Idle, Mapped, Missed, Reduced, Registered, Returned,
        };
        matches!(
            fact,
            Drew { .. }
                | Mapped { .. }
                | Idle { .. }
                | Missed { .. }
                | Files { .. }
                | Called { .. }
                | Returned { .. }
                | Registered { .. }
                | Accepted { .. }
                | Failed { .. }
                | Reduced { .. }
                | Checkpointed { .. }
        )
    }

    fn suffice(oracle: &JobOracle, nodes: &[bool]) -> bool {
        oracle.can_serve(nodes)
    }

    fn leads(_: &JobFact) -> Option<Leadership> {
        None
    }

    fn reads_only(program: &Program) -> bool {
        matches!(program, Program::Reread(_))
    }

    fn narrator(_: &Setting) -> Box<dyn Narrator<Self>> {
        Remarks::narrator(super::story::remark_on)
    }

    fn parse_op(text: &str) -> Result<Program, String> {
        if let Some(Ok(job)) = text.strip_prefix("reread ").map(str::parse) {
            return Ok(Program::Reread(job));
        }
        PROGRAMS
            .into_iter()
            .find(|program| program.to_string() == text)
            .ok_or_else(|| unknown("program", text, Self::OPERATIONS))
    }
}

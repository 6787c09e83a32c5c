//! The file system and MapReduce as victims.

use super::saboteur::{Sabotage, Vocabulary};
use super::victim::Victim;
use splitbrain::protocols::{file_system::FileSystem, map_reduce::MapReduce};
use splitbrain::spec::batch_jobs::BatchJobs;
use splitbrain::spec::chunked_files::{ChunkedFiles, Op, Reply};
use splitbrain_files::families::batch_jobs::{Output, Program};

struct Files;

impl Vocabulary<ChunkedFiles> for Files {
    fn acknowledgement(op: &Op) -> Option<Reply> {
        match op {
            Op::Read(..) => None,
            Op::Write(..) | Op::Append(..) => Some(Reply::Written(Vec::new())),
            Op::Create(_) | Op::Delete(_) | Op::Rename(..) | Op::Snapshot(..) => Some(Reply::Done),
        }
    }

    /// The reply keeps the right chunk, which makes it harder to notice than `NotFound`.
    fn nothing(_: &Op, reply: &Reply) -> Option<Reply> {
        let Reply::Data(chunk, ..) = reply else { return None };
        Some(Reply::Data(*chunk, 0, Vec::new()))
    }
}

struct Jobs;

impl Vocabulary<BatchJobs> for Jobs {
    fn acknowledgement(program: &Program) -> Option<Output> {
        (!matches!(program, Program::Reread(_))).then(Output::default)
    }

    fn nothing(_: &Program, _: &Output) -> Option<Output> {
        Some(Output::default())
    }
}

pub fn victims() -> Vec<Victim> {
    vec![
        Victim::of::<FileSystem, Files>("file-system"),
        Victim::of::<MapReduce, Jobs>("map-reduce")
            .with_shared_effects()
            .exempt(Sabotage::ExecuteTwice, "a request starts a job at least once, and each job has its own files"),
    ]
}

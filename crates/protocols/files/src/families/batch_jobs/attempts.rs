//! The checks of single attempts: late messages start none, and a loser leaves no file behind (section 3.3).
//!
//! Each check compares facts of one node since its last start, so neither delays nor lost records affect it.

use super::Task;
use super::checks::Check;
use crate::families::chunked_files::{Op, Path, Reply};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

const STATES: usize = Check::TaskStates as usize;

/// What a node has done since its last start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Attempts {
    /// At the master, the life of each worker.
    lives: SortedMap<NodeId, u32>,
    /// At a worker, the latest attempt at a reduce task and at any other task. The two kinds run side by side.
    latest: [Option<(u32, u32)>; 2],
    /// The files that it could not rename, and has not deleted.
    leftovers: SortedSet<Path>,
}

impl Attempts {
    /// Checks that the master does not return to an earlier life of a worker. At the next heartbeat, it would discard
    /// everything that the worker has done since its restart.
    pub fn registered(&mut self, worker: NodeId, life: u32, results: &mut CheckResults) {
        let before = self.lives.insert(worker, life).unwrap_or(0);
        results.require(STATES, life >= before, || {
            evidence!(
                "old-life",
                "the master used a message from life {life} of {worker}, although it knows life {before}"
            )
        });
    }

    /// Checks that a worker begins no attempt that it knows to be given up. That would replace the one that counts.
    pub fn accepted(
        &mut self,
        worker: NodeId,
        task: Task,
        attempt: (u32, u32),
        (meant, life): (u32, u32),
        results: &mut CheckResults,
    ) {
        results.require(STATES, meant == life, || {
            evidence!("other-life", "{worker} began {task} in life {life}, but the assignment is for life {meant}")
        });

        let before = self.latest[usize::from(matches!(task, Task::Reduce(_)))].replace(attempt);
        results.require(STATES, before < Some(attempt), || {
            evidence!(
                "old-attempt",
                "{worker} began {task} as attempt {attempt:?}, which is not after {:?}",
                before.unwrap_or_default()
            )
        });
    }

    /// Notes the result of an operation on a file.
    pub fn returned(&mut self, op: &Op, reply: &Reply) {
        match (op, reply) {
            (Op::Rename(file, _), Reply::Exists) => drop(self.leftovers.insert(*file)),
            (Op::Rename(file, _) | Op::Delete(file), _) => drop(self.leftovers.remove(file)),
            _ => {}
        }
    }

    /// Checks that an attempt that runs to its end cleans up. One that is cancelled or crashes may leave its file.
    pub fn reduced(&self, worker: NodeId, file: Path, results: &mut CheckResults) {
        results.require(Check::CommitOnce as usize, !self.leftovers.contains(&file), || {
            evidence!("kept-temporary-file", "{worker} lost the race to commit, but kept its temporary file {file}")
        });
    }
}

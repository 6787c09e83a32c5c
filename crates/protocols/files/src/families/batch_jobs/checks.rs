//! The checks of the family. They follow those of the file system.

use crate::families::chunked_files::ChunkedFiles;
use splitbrain_core::spec::family::{FamilySpec, Invariant, invariant};

/// The indexes into [`INVARIANTS`].
#[derive(Clone, Copy)]
pub(super) enum Check {
    Reference = OF_FILES.len() as isize,
    ExactlyOnce,
    CommitOnce,
    Sorted,
    TaskStates,
    Locality,
    Backups,
    MapOutput,
}

const OF_FILES: &[Invariant] = ChunkedFiles::INVARIANTS;

const OWN: [Invariant; 8] = [
    invariant(
        "output-equals-reference",
        "a job has the same keys and values as a sequential run, each key once",
        "Dean & Ghemawat 2004, section 3.3",
    ),
    invariant(
        "each-map-once",
        "a reduce task uses the output of each map task exactly once",
        "Dean & Ghemawat 2004, section 3.3",
    ),
    invariant(
        "commit-once",
        "one attempt at a reduce task makes its output visible, nothing changes it later, and losers delete theirs",
        "Dean & Ghemawat 2004, section 3.3",
    ),
    invariant(
        "sorted-output",
        "each output file is sorted by key, and so is the whole output of `sort`",
        "Dean & Ghemawat 2004, section 4.2",
    ),
    invariant(
        "task-states",
        "reduces follow all maps, a task has at most one backup, only completed maps reopen, late messages are \
         ignored, and the master keeps taking checkpoints",
        "Dean & Ghemawat 2004, section 3.2",
    ),
    invariant(
        "local-maps-first",
        "a worker gets a map task whose input it stores, if one is idle",
        "Dean & Ghemawat 2004, section 3.4",
    ),
    invariant(
        "backup-tasks",
        "a free worker gets an idle task; if none is left, it gets a backup attempt exactly if `backups` is on",
        "Dean & Ghemawat 2004, section 3.6",
    ),
    invariant(
        "map-output",
        "a map task emits its records' pairs, combined if `combiner` is on, and skips only those that failed twice",
        "Dean & Ghemawat 2004, sections 4.3 and 4.6",
    ),
];

pub(super) const INVARIANTS: &[Invariant] = &{
    let mut all = [OWN[0]; OF_FILES.len() + OWN.len()];
    let (of_files, own) = all.split_at_mut(OF_FILES.len());
    of_files.copy_from_slice(OF_FILES);
    own.copy_from_slice(&OWN);
    all
};

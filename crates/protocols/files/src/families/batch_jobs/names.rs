//! The names of the files of a job. The last digit tells the three kinds apart.

use crate::families::chunked_files::Path;

const INPUTS_MAX: u64 = 10_000_000;
const OUTPUTS_MAX: u64 = 100_000;

pub(crate) fn input_file(job: u32, number: u32) -> Path {
    Path((u64::from(job - 1) * INPUTS_MAX + u64::from(number)) * 10 + 1)
}

pub(crate) fn output_file(job: u32, partition: u32) -> Path {
    Path((u64::from(job) * OUTPUTS_MAX + u64::from(partition)) * 10 + 2)
}

/// Returns the private file of an attempt, from the number of the master's starts and the master's counter.
pub(crate) fn temporary_file(life: u32, number: u32) -> Path {
    Path((u64::from(life) * 10_000_000_000 + u64::from(number)) * 10 + 3)
}

/// Returns the job and the number of an input file.
pub(super) fn as_input(Path(name): Path) -> Option<(u32, u32)> {
    (name % 10 == 1).then_some(((name / 10 / INPUTS_MAX) as u32 + 1, (name / 10 % INPUTS_MAX) as u32))
}

/// Returns the job and the partition of an output file.
pub(super) fn as_output(Path(name): Path) -> Option<(u32, u32)> {
    (name % 10 == 2).then_some(((name / 10 / OUTPUTS_MAX) as u32, (name / 10 % OUTPUTS_MAX) as u32))
}

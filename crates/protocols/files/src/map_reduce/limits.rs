//! The time limits, derived from the timeouts and from the stages of a job.

use super::Config;
use super::master::PATIENCE;
use crate::families::batch_jobs::BatchJobs;
use crate::file_system::limits as of_files;
use splitbrain_core::node::{Delays, Nanos};
use splitbrain_core::spec::family::FamilySpec;

/// The file system recovers while the master gives up on silent workers. It then repeats lost assignments at the next
/// heartbeats.
pub fn recovery(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    let workers = config.heartbeat * u64::from(PATIENCE + 1);
    of_files::recovery(&config.file_system, nodes, delays).max(workers) + config.heartbeat * 2
}

/// The time for one job without faults, if one worker is missing.
pub fn job(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    let round = delays.round_trip();
    let waves = |tasks: u32| u64::from(tasks.div_ceil(nodes.saturating_sub(2).max(1)));
    let compute = config.work.max * u64::from(config.slowdown);
    let write = of_files::mutation(&config.file_system, delays);

    // No program has many more lines of output than of input, and each file ends with a partly filled chunk.
    let output_chunks = config.input_files() + config.reduces;

    // Each task takes one round to assign and report it, and two to create, read or fetch its data.
    let loads = (round * 3 + write) * waves(config.input_files());
    // A bad record crashes two attempts.
    let maps = (round * 3 + compute) * (waves(config.maps) + 2 * config.bad_records.len() as u64);
    // The rename and the deletion of a losing attempt take two more rounds each.
    let reduces = (round * 7 + compute) * waves(config.reduces) + write * waves(output_chunks);
    // The master locates and reads each chunk, and finds the end of each file.
    let reads = round * 2 * u64::from(output_chunks + config.reduces);

    loads + maps + reduces + reads
}

/// A client waits for at most one job of each program, including its own.
pub fn client(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
    job(config, nodes, delays) * BatchJobs::OPERATIONS.len() as u64
}

//! Runs shards on other machines: their commands, job files for schedulers, and the submission to Slurm.

mod auto;
mod command;
mod files;
mod github;
mod sbatch;
mod slurm;

pub use auto::shard_of_task;
pub use command::{ShardCommand, ranges, short_name, split_off, utf8, with_options};
pub use files::Job;
pub use github::Nightly;
pub use sbatch::{JobIds, Queue, SbatchOptions};
pub use slurm::{Merged, Submission};

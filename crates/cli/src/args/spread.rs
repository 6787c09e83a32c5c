//! The arguments that record results and spread work over several machines.

use super::{PerSeed, Permission, Which};
use clap::{ArgGroup, Args, ValueEnum};
use splitbrain_results::{SHARDS_MAX, Shard};
use std::path::PathBuf;

/// The value of `--shard`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Share {
    Auto,
    Given(Shard),
}

fn share(text: &str) -> Result<Share, String> {
    if text.eq_ignore_ascii_case("auto") { Ok(Share::Auto) } else { text.parse().map(Share::Given) }
}

/// A scheduler to which splitbrain submits jobs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Scheduler {
    /// A job array, and a job that merges its results
    Slurm,
}

/// A kind of job file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum JobFile {
    /// A script for sbatch
    Slurm,
    /// An Indexed Job
    Kubernetes,
    /// A workflow of GitHub Actions
    Github,
}

#[derive(Clone, Debug, Default, Args)]
#[command(next_help_heading = "Several machines")]
#[command(group = ArgGroup::new("divided").args(["shard", "on", "emit"]))]
pub(crate) struct Spread {
    /// Record each seed in this folder. The same command then continues where it stopped [default with --on and --emit:
    /// a folder in output/results]
    #[arg(long, value_name = "DIR")]
    pub results: Option<PathBuf>,
    /// Run only share I of N, from 1, for `merge`. `auto` takes both from Slurm, Kubernetes, AWS Batch or GitLab
    #[arg(long, value_name = "I/N", requires = "results", value_parser = share)]
    pub shard: Option<Share>,
    /// Run the shards on a cluster, wait for them, and print the merged report
    #[arg(long, value_name = "SCHEDULER", value_enum, ignore_case = true, requires = "shards")]
    pub on: Option<Scheduler>,
    /// Run nothing, but print a job file that runs the shards
    #[arg(long, value_name = "KIND", value_enum, ignore_case = true, requires = "shards")]
    pub emit: Option<JobFile>,
    /// Number of shards for --on and --emit, and for `--shard auto` on Kubernetes
    #[arg(long, value_name = "N", requires = "divided")]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=i64::from(SHARDS_MAX)))]
    pub shards: Option<u32>,
    /// Further options for sbatch, such as '--partition short --time 30'. May be repeated
    #[arg(long, value_name = "OPTIONS", allow_hyphen_values = true)]
    pub sbatch: Vec<String>,
    /// Container image for `--emit kubernetes` [default: the name and the version of this program]
    #[arg(long)]
    pub image: Option<String>,
}

impl Spread {
    /// All options of this group. Each takes a value.
    pub const OPTIONS: &[&str] = &["--results", "--shard", "--on", "--emit", "--shards", "--sbatch", "--image"];

    /// Returns whether this command writes its reports on this machine, as opposed to a later merge anywhere.
    pub fn reports_here(&self) -> bool {
        self.shard.is_none() && self.emit.is_none()
    }
}

#[derive(Debug, Args)]
pub(crate) struct MergeArgs {
    /// The folder of `--results`, or several folders or files that together have all shards
    #[arg(required = true, value_name = "DIR")]
    pub results: Vec<PathBuf>,
    /// As --out of `hunt` or `chart`
    #[arg(long, short, value_name = "PATH")]
    pub out: Option<String>,
    /// As --failures of `sweep` or `hunt`
    #[arg(long, value_name = "DIR")]
    pub failures: Option<String>,
    /// As --junit of `sweep`
    #[arg(long, value_name = "FILE")]
    pub junit: Option<String>,
    /// As --per-seed of `sweep`
    #[arg(long, value_name = "FORMAT", value_enum, conflicts_with = "json")]
    pub per_seed: Option<PerSeed>,
    /// As --shrink of `sweep`
    #[arg(long, value_name = "WHICH", value_enum)]
    pub shrink: Option<Which>,
    /// Print the report as text, even if the shards had --json or --per-seed
    #[arg(long, conflicts_with_all = ["json", "per_seed"])]
    pub text: bool,
    /// Number of worker threads for shrinking and for the controls of charts [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
    #[command(flatten)]
    pub permission: Permission,
}

//! The arguments of the commands that search for failures.

use crate::args::{Changes, OneRun, Permission, ScenarioArgs, Spread};
use clap::{Args, ValueEnum};
use splitbrain_scenario::SeedRange;
use std::path::PathBuf;

/// The failures to shrink.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Which {
    /// The shortest failure
    First,
    /// The shortest failure of each kind
    All,
}

/// The format of the line that is printed for each seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum PerSeed {
    /// CSV, with a line of column names at the start
    Csv,
    /// A JSON object on each line
    Json,
}

#[derive(Debug, Args)]
pub(crate) struct SweepArgs {
    /// Scenario files, folders with scenarios, built-in names, or - for standard input
    #[arg(required = true)]
    pub scenarios: Vec<PathBuf>,
    #[command(flatten)]
    pub changes: Changes,
    /// Run seeds A to B-1; A..=B includes B [default: the scenario's `seeds`; or 1,000 seeds starting with its `seed`;
    /// or 0..1000]
    #[arg(long, value_name = "A..B")]
    pub seeds: Option<SeedRange>,
    /// Repeat the sweep for each of these values, such as `loss=0,0.01,0.1`. If given several times, every
    /// combination runs
    #[arg(long, value_name = "PATH=VALUES")]
    pub vary: Vec<String>,
    /// Instead of a report, print the result and the measurements of each seed. Times are in nanoseconds
    #[arg(long, value_name = "FORMAT", value_enum, conflicts_with_all = ["json", "shrink", "compare_without_faults"])]
    pub per_seed: Option<PerSeed>,
    /// Run one seed again and again, each time with a crash at another point: after each write and each message of
    /// every kind of step
    #[arg(long, conflicts_with_all = ["json", "shrink", "compare_without_faults", "per_seed", "junit", "failures"])]
    #[arg(conflicts_with_all = ["swarm", "time", "max_fail", "until_failure", "twice", "results", "on", "emit"])]
    pub crash_points: bool,
    /// Stop after this time, such as 90s
    #[arg(long, value_name = "TIME")]
    pub time: Option<splitbrain_core::node::Nanos>,
    /// Stop soon after this number of failures
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    pub max_fail: Option<u64>,
    /// Stop soon after the first failure
    #[arg(long, conflicts_with = "max_fail")]
    pub until_failure: bool,
    /// Shrink the first failure, or one of each kind
    #[arg(long, value_name = "WHICH", value_enum, conflicts_with = "json")]
    pub shrink: Option<Which>,
    /// Write a file about each kind of failure to this folder, for `replay`. Failures that are already there run first
    #[arg(long, value_name = "DIR")]
    pub failures: Option<PathBuf>,
    /// Write the results as JUnit XML, for CI servers
    #[arg(long, value_name = "FILE")]
    pub junit: Option<PathBuf>,
    /// Also run the same seeds without faults, and compare the results
    #[arg(long)]
    pub compare_without_faults: bool,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Run every seed twice and compare the runs [default: all for real programs, else multiples of 64]
    #[arg(long)]
    pub twice: bool,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
    /// Also show the set-up and all counters
    #[arg(long, short)]
    pub verbose: bool,
    #[command(flatten)]
    pub spread: Spread,
}

#[derive(Debug, Args)]
pub(crate) struct HuntArgs {
    #[command(flatten)]
    pub scenario: ScenarioArgs,
    /// Run seeds A to B-1; A..=B includes B [default: 0..1000; with --time, as many as fit]
    #[arg(long, value_name = "A..B")]
    pub seeds: Option<SeedRange>,
    /// Begin no run after this time, such as 90s [default: 10m for real servers without --seeds or shards]
    #[arg(long, value_name = "TIME")]
    pub time: Option<splitbrain_core::node::Nanos>,
    /// For real servers: add no failpoints, but only faults at random times
    #[arg(long)]
    pub no_failpoints: bool,
    /// Leave out this plan of faults; may be repeated
    #[arg(long, value_name = "NAME")]
    pub skip_plan: Vec<String>,
    /// Run all seeds and list the different failures. By default, the hunt ends at the first one and shrinks it
    #[arg(long)]
    pub all: bool,
    /// Write the shrunk failure to this file [default: one in `output/shrunk`, or none with --json]
    #[arg(long, short, value_name = "FILE", conflicts_with = "all")]
    pub out: Option<PathBuf>,
    /// Do not shrink the failure
    #[arg(long, conflicts_with = "out")]
    pub no_shrink: bool,
    /// Write a file about each failure to this folder, for `replay`. Those that are already there do not end the hunt
    #[arg(long, value_name = "DIR")]
    pub failures: Option<PathBuf>,
    /// Pass if all failures are already in that folder, and none has come back or become far more frequent
    #[arg(long, requires = "failures")]
    pub allow_known: bool,
    /// Continue the earlier hunts of this folder, with new seeds and with what they have not tried, and add this one
    #[arg(long, value_name = "DIR")]
    pub coverage: Option<PathBuf>,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
    /// Also show the set-up, what each plan has found, and the failure before it was shrunk
    #[arg(long, short)]
    pub verbose: bool,
    #[command(flatten)]
    pub spread: Spread,
}

#[derive(Debug, Args)]
pub(crate) struct LintArgs {
    #[command(flatten)]
    pub scenario: ScenarioArgs,
    /// Run seeds A to B-1; A..=B includes B
    #[arg(long, value_name = "A..B", default_value = "0..10")]
    pub seeds: SeedRange,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct CauseArgs {
    #[command(flatten)]
    pub run: OneRun,
    /// Number of futures to try after each step
    #[arg(long, value_name = "N", default_value_t = 24, value_parser = clap::value_parser!(u64).range(2..=10_000))]
    pub futures: u64,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Default, Args)]
pub(crate) struct ReplayArgs {
    /// Failure files, scenarios, schedules, folders with them, or archives from `pack`
    #[arg(required = true, value_name = "FILE")]
    pub failures: Vec<PathBuf>,
    /// Note in each file whether it still fails, so that a fixed failure is recognised if it comes back. If it does
    /// fail, measure its control where that is missing, or with --search. Replace a schedule whose protocol has changed
    #[arg(long)]
    pub update: bool,
    /// The number of other seeds to try [default: as many as decide, up to 10,000, or 1,000 for programs]
    #[arg(long, value_name = "SEEDS")]
    pub search: Option<u64>,
    /// Note in each file that its failure is accepted for this reason. It then fails no hunt and no replay, unless it
    /// becomes far more frequent
    #[arg(long, value_name = "REASON", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub accept: Option<String>,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
    /// Also list the places that the search has reached
    #[arg(long, short)]
    pub verbose: bool,
    #[command(flatten)]
    pub permission: Permission,
}

#[derive(Debug, Args)]
pub(crate) struct BugsArgs {
    /// Protocol whose bugs are hunted [default: all protocols]
    pub protocol: Option<String>,
    /// Hunt only this bug
    #[arg(long, value_name = "BUG", requires = "protocol")]
    pub bug: Option<String>,
    /// Number of hunts for each bug. Each uses different seeds, and the table shows the median
    #[arg(long, value_name = "N", default_value_t = 5, value_parser = clap::value_parser!(u64).range(1..=1000))]
    pub starts: u64,
    /// Maximum number of seeds of a hunt
    #[arg(long, value_name = "N", default_value_t = 1000, value_parser = clap::value_parser!(u64).range(1..=1_000_000))]
    pub most: u64,
    /// Use only this plan of faults, to compare it with the default hunt
    #[arg(long, visible_alias = "plan", value_name = "PLAN")]
    pub only_plan: Option<String>,
    /// Override a value of each scenario with JSON or a plain string, such as `nodes=5`
    #[arg(long, value_name = "PATH=VALUE")]
    pub set: Vec<String>,
    /// Do not shrink the failures, which takes most of the time
    #[arg(long)]
    pub no_shrink: bool,
    /// Print CSV instead of text
    #[arg(long)]
    pub csv: bool,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long, conflicts_with = "csv")]
    pub json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ShrinkArgs {
    #[command(flatten)]
    pub run: OneRun,
    /// Write the result to this file [default: one in `output/shrunk`, or none with --json]
    #[arg(long, short, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Simplify only the scenario, and keep its time and its seed. By default, the result is a schedule
    #[arg(long)]
    pub no_schedule: bool,
    /// Number of worker threads [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
    /// Also show the size before and after, and the parts that the failure needs
    #[arg(long, short)]
    pub verbose: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ViewArgs {
    #[command(flatten)]
    pub run: OneRun,
    /// Show a second run below the first one, from their first difference on: another seed, the same seed with an
    /// override such as `config.bugs=[]`, or another scenario file
    #[arg(long, value_name = "SEED|PATH=VALUE|FILE")]
    pub diff: Option<String>,
    /// Path of the page [default: the name of the scenario with the seed, such as `leader-crash-42.html`]
    #[arg(long, short, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

//! The arguments of `explore`.

use crate::args::Planted;
use clap::Args;
use splitbrain_core::node::NodeId;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub(crate) struct ExploreArgs {
    /// Scenario file, script, built-in name, protocol, or - for standard input. Faults, workload and times are ignored
    pub scenario: PathBuf,
    /// Override a value of the scenario with JSON or a plain string, such as `nodes=2` or `config.bugs=[]`
    #[arg(long, value_name = "PATH=VALUE")]
    pub set: Vec<String>,
    #[command(flatten)]
    pub planted: Planted,
    /// Maximum number of steps in a schedule
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub depth: Option<u32>,
    /// Maximum number of distinct states
    #[arg(long, value_name = "N", default_value_t = 2_000_000, value_parser = clap::value_parser!(u64).range(1..))]
    pub states: u64,
    /// Maximum amount of memory, such as 512MB or 4GiB [default: half of the free memory, or 1GB if that is unknown]
    #[arg(long, value_name = "SIZE")]
    pub memory: Option<splitbrain_engine::units::Size>,
    /// Maximum number of crashes
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(..=1000))]
    pub crashes: u32,
    /// Number of client requests, or the requests themselves: `put,get,get` or `'put at n1,get k1'`
    #[arg(long, value_name = "REQUESTS", default_value = "0")]
    pub requests: Requests,
    /// Nodes at which requests arrive, such as `n1,n2` [default: all]
    #[arg(long, value_name = "NODES", value_delimiter = ',', requires = "requests")]
    pub requests_at: Vec<NodeId>,
    /// Named state constraint, which limits the search [default: the protocol's first]
    #[arg(long, value_name = "NAME")]
    pub constraint: Option<String>,
    /// Maximum number of timers that fire. Replaces the default constraint of a built-in protocol
    #[arg(long, value_name = "N", conflicts_with = "eventually")]
    pub timers: Option<u32>,
    /// Begin at the end of the scenario's schedule, and count all limits from there. `--timers` is then 1 by default
    #[arg(long, conflicts_with = "symmetry")]
    pub after_schedule: bool,
    /// Deliver each message at most once instead of any number of times
    #[arg(long = "at-most-once")]
    pub bag: bool,
    /// Maximum number of messages in flight. The search tries every way to lose the others
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1000))]
    pub in_flight: Option<u32>,
    /// Leave a message in the network while its delivery would have no effect. This saves states
    #[arg(long, requires = "bag")]
    pub skip_ignored: bool,
    /// Treat states as one if they differ only in the names of interchangeable nodes
    #[arg(long)]
    pub symmetry: bool,
    /// Check the history of the clients, such as for linearizability
    #[arg(long)]
    pub histories: bool,
    /// Let nodes also crash between the writes, messages and replies of a step
    #[arg(long)]
    pub crashes_in_steps: bool,
    /// Check that running nodes never wait forever if their messages arrive and their timers fire
    #[arg(long, conflicts_with_all = ["symmetry", "in_flight", "skip_ignored"])]
    pub eventually: bool,
    /// With `--eventually`: assume that every crashed node restarts
    #[arg(long, requires = "eventually")]
    pub fair_restarts: bool,
    /// With `--eventually`: the number of messages that may be lost [default: 0]
    #[arg(long, value_name = "N", requires = "eventually", value_parser = clap::value_parser!(u32).range(..=1000))]
    pub losses: Option<u32>,
    /// Number of worker threads. It changes no result [default: one per core]
    #[arg(long, short, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1024))]
    pub jobs: Option<u32>,
    /// Write a scenario that replays the violation
    #[arg(long, short, value_name = "FILE")]
    pub out: Option<PathBuf>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
}

/// The requests of a search.
#[derive(Clone, Debug)]
pub(crate) struct Requests {
    pub count: u32,
    /// Empty if the workload draws them.
    pub listed: Vec<String>,
}

impl std::str::FromStr for Requests {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        const MAX: u32 = 1000;
        let is_list = text.trim_start().starts_with(char::is_alphabetic);
        let listed: Vec<String> = text.split(',').filter(|_| is_list).map(str::to_owned).collect();

        let count = if is_list { u32::try_from(listed.len()).ok() } else { text.parse().ok() };
        let expected = || format!("expected a number from 0 to {MAX}, or a list such as `put,get,get`");
        Ok(Requests { count: count.filter(|count| *count <= MAX).ok_or_else(expected)?, listed })
    }
}

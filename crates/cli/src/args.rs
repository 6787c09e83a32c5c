//! The command-line arguments. Doc comments on commands and options are the text of `--help`.

pub(crate) use chart::{ChartArgs, ClaimsArgs, ProfileArgs};
pub(crate) use check::{CheckArgs, Converted};
use clap::{Args, Parser, Subcommand, ValueEnum};
pub(crate) use explore::ExploreArgs;
pub(crate) use help::{command, command_with};
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
pub(crate) use inspect::Stop;
pub(crate) use inspect::{InspectArgs, PackArgs};
pub(crate) use nines::NinesArgs;
pub(crate) use scenario::{Changes, OneRun, Permission, Planted, ScenarioArgs, Settings};
pub(crate) use search::{
    BugsArgs, CauseArgs, HuntArgs, LintArgs, PerSeed, ReplayArgs, ShrinkArgs, SweepArgs, ViewArgs, Which,
};
use splitbrain_report::text::selection::Place;
pub(crate) use spread::{JobFile, MergeArgs, Share, Spread};
use std::path::PathBuf;

mod chart;
mod check;
mod explore;
mod help;
mod inspect;
pub(crate) mod nines;
mod scenario;
mod search;
mod spread;

/// Simulate a distributed system in one process, inject faults, and check it after every step
#[derive(Debug, Parser)]
#[command(name = "splitbrain", version, arg_required_else_help = true, propagate_version = true)]
pub(crate) struct Cli {
    #[command(subcommand)]
    pub command: Command,
    /// Hide progress messages
    #[arg(long, short, global = true, display_order = 900)]
    pub quiet: bool,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Watch a cluster in the browser, break it by hand, and save the result
    Play(PlayArgs),
    /// Run a scenario once, or from several seeds until the first failure
    Run(RunArgs),
    /// Run many seeds in parallel and group the failures
    Sweep(SweepArgs),
    /// Measure how much failure protocols tolerate, and write a web page with charts
    #[cfg_attr(not(feature = "charts"), command(hide = true))]
    Profile(ProfileArgs),
    /// Compute the yearly downtime and data loss from failure rates, and compare layouts
    #[cfg_attr(not(feature = "charts"), command(hide = true))]
    Nines(NinesArgs),
    /// Measure an experiment and draw a chart as SVG, PNG and CSV
    #[cfg_attr(not(feature = "charts"), command(hide = true))]
    Chart(ChartArgs),
    /// Test what textbooks and blog posts claim
    #[cfg_attr(not(feature = "charts"), command(hide = true))]
    Claims(ClaimsArgs),
    /// Print a run with one line per event
    Trace(TraceArgs),
    /// Write a run as a web page, to see it step by step
    View(ViewArgs),
    /// Reduce a failing run to the few steps that it needs
    Shrink(ShrinkArgs),
    /// Find the steps after which a failure became likely
    Cause(CauseArgs),
    /// Repeat recorded failures and see which still occur
    Replay(ReplayArgs),
    /// Stop a run of real programs at a moment, and write their files, stacks and core files
    Inspect(InspectArgs),
    /// Write one archive with a failure and the files of this host that it needs
    Pack(PackArgs),
    /// Hunt for a failure with many faults and settings, and shrink it
    Hunt(HuntArgs),
    /// Combine the results of shards into the report of one machine
    Merge(MergeArgs),
    /// Hunt the planted bugs, to measure how many seeds each needs
    Bugs(BugsArgs),
    /// Find nodes that use something hidden, such as a global variable or the system clock
    Lint(LintArgs),
    /// Search every order of events in a small cluster
    Explore(ExploreArgs),
    /// Check recorded histories against a consistency model
    Check(CheckArgs),
    /// Run a Maelstrom program in any language under a seed
    #[command(disable_help_flag = true)]
    Maelstrom {
        /// Options of the program: see `splitbrain maelstrom --help`
        #[arg(allow_hyphen_values = true, trailing_var_arg = true)]
        options: Vec<String>,
    },
    /// Check scenarios and experiments without running them
    Validate(ValidateArgs),
    /// Write a scenario or a crate to start from, or copy a built-in scenario, experiment or claim
    New(NewArgs),
    /// List protocols, faults, plans, facts, checks, bugs, metrics, scenarios or claims
    List(ListArgs),
    /// Explain a name in scenarios and reports, or a general term such as `quorum`
    Explain(ExplainArgs),
    /// Print a JSON Schema, so that an editor can complete and check files
    Schema(SchemaArgs),
    /// Print a completion script for a shell
    Completions(CompletionsArgs),
    /// Write the man pages of all commands
    Man(ManArgs),
}

#[derive(Debug, Args)]
pub(crate) struct PlayArgs {
    #[command(flatten)]
    pub run: OneRun,
    /// Port on 127.0.0.1 [default: a free one]
    #[arg(long)]
    pub port: Option<u16>,
}

#[derive(Debug, Args)]
pub(crate) struct RunArgs {
    #[command(flatten)]
    pub scenario: ScenarioArgs,
    /// Seed, decimal or 0x hexadecimal [default: the scenario's `seed`; or each of its `seeds` until one fails or shows
    /// the expected violation; or 0]
    #[arg(long, conflicts_with = "seeds", allow_negative_numbers = true)]
    pub seed: Option<splitbrain_scenario::Seed>,
    /// Run seeds A to B-1 until one fails; A..=B includes B
    #[arg(long, value_name = "A..B")]
    pub seeds: Option<splitbrain_scenario::SeedRange>,
    /// Run each seed twice, compare the runs, and show the first difference
    #[arg(long)]
    pub twice: bool,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
    /// Also show the set-up, every check and every counter
    #[arg(long, short)]
    pub verbose: bool,
    /// Also run the same seed without faults, and compare the results
    #[arg(long)]
    pub compare_without_faults: bool,
    /// Skip the lines of a schedule that are impossible, for example after a change of the protocol
    #[arg(long, conflicts_with_all = ["seed", "seeds"])]
    pub lenient: bool,
    /// Intervene as in `play` and show the first effect: `crash n1 at 3s`, `cut n1 n2 at 1s for 2s`,
    /// `drop n1->n2 Vote#17`, or a changed line of `trace --format draws`. May be repeated
    #[arg(long, value_name = "CHANGE")]
    #[arg(conflicts_with_all = ["seeds", "twice", "json", "compare_without_faults", "out"])]
    pub what_if: Vec<String>,
    /// Use new random numbers from this time on, except for planned faults, and show the first effect
    #[arg(long, value_name = "TIME")]
    #[arg(conflicts_with_all = ["seeds", "twice", "json", "compare_without_faults", "out"])]
    pub redraw_from: Option<splitbrain_core::node::Nanos>,
    /// Write verdict.json, trace.txt, history.jsonl, requests.csv, schedule.json and logs to DIR/SCENARIO/SEED/
    #[arg(long, short, value_name = "DIR")]
    pub out: Option<PathBuf>,
    /// Print these lines of the trace to standard error
    #[arg(long, value_name = "LINES", value_delimiter = ',')]
    pub show: Vec<Shown>,
}

/// The lines of a trace that `run` can print.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Shown {
    /// What nodes log
    Logs,
    /// Messages and replies when they are sent
    Sent,
    /// Messages and requests when they are received
    Received,
    /// The places of servers at which a failpoint can strike, each once
    Places,
}

/// The kind of file that a schema describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Described {
    /// Scenario files, for `run` and `sweep`
    Scenarios,
    /// Experiment files, for `chart`
    Experiments,
}

#[derive(Debug, Args)]
pub(crate) struct SchemaArgs {
    /// Type of file that the schema describes
    #[arg(value_name = "KIND", value_enum, default_value = "scenarios")]
    pub of: Described,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum TraceFormat {
    /// One line per event
    Text,
    /// One JSON object per event
    Json,
    /// A scenario that replays this run exactly
    Schedule,
    /// All random draws, in the form that `run --what-if` and `run.draws` in a scenario take
    Draws,
    /// The history of the clients as EDN, for Jepsen's checkers and for `check`
    Jepsen,
    /// A sequence diagram of a short run, which GitHub draws inside issues
    Mermaid,
    /// Chrome's trace events as JSON, for ui.perfetto.dev
    Perfetto,
    /// Events with vector clocks, for ShiViz
    Shiviz,
    /// The packets of real servers, for Wireshark and tcpdump: all that are sent, or with --node all at these nodes
    Pcap,
}

#[derive(Clone, Debug, Args)]
pub(crate) struct TraceArgs {
    #[command(flatten)]
    pub run: OneRun,
    /// Output format
    #[arg(long, value_enum, default_value = "text")]
    pub format: TraceFormat,
    /// Show only these nodes, such as `n1,n3`, and their messages
    #[arg(long, value_name = "NODES", value_delimiter = ',')]
    pub node: Vec<splitbrain_core::node::NodeId>,
    /// Show only lines that mention this name: a request (`c2#17`), a client, a key (`k3`), a type of message or a
    /// fact. If repeated, a line must mention all names
    #[arg(long, value_name = "NAME")]
    pub about: Vec<String>,
    /// Show only facts, that is, what the protocol reports to the checks
    #[arg(long)]
    pub facts: bool,
    /// Tell only the steps that explain the failure: those that a violation needs, or the prefix and the cycle of a
    /// stall
    #[arg(long, conflicts_with = "causes")]
    pub why: bool,
    /// With --why, show all of these steps, each with all its lines
    #[arg(long, short, requires = "why")]
    pub verbose: bool,
    /// Show only steps that could have caused the violation: earlier steps of the same nodes, and those that sent them
    /// messages
    #[arg(long)]
    pub causes: bool,
    /// Start with this step (`120`) or time (`3.2s`)
    #[arg(long, value_name = "STEP|TIME")]
    pub from: Option<Place>,
    /// Stop after this step or time
    #[arg(long, value_name = "STEP|TIME")]
    pub until: Option<Place>,
    /// Show only the last steps. A violation ends the run, so these are the steps that led to it
    #[arg(long, value_name = "N")]
    pub last: Option<u64>,
    /// Show only the first difference from another run: another seed, the same seed with an override such as
    /// `config.bugs=[]`, or another scenario file
    #[arg(long, value_name = "SEED|PATH=VALUE|FILE")]
    #[arg(conflicts_with_all = ["format", "node", "about", "facts", "causes", "why", "from", "until", "last"])]
    pub diff: Option<String>,
    /// The same as `--format json`
    #[arg(long, conflicts_with_all = ["format", "diff"])]
    pub json: bool,
    /// Write to this file instead of standard output
    #[arg(long, short, value_name = "FILE", conflicts_with = "diff")]
    pub out: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Listed {
    /// Protocols, by family
    Protocols,
    /// Faults that a scenario can declare
    Faults,
    /// Plans: ready-made sets of faults
    Plans,
    /// Facts, by family
    Facts,
    /// Checks, by family
    Checks,
    /// Planted bugs, by protocol
    Bugs,
    /// Metrics for charts
    Metrics,
    /// Built-in scenarios and experiments, and those in ./scenarios
    Scenarios,
    /// Claims of textbooks and blog posts, which `claims` tests
    Claims,
}

#[derive(Debug, Args)]
pub(crate) struct ListArgs {
    /// What to list [default: everything except scenarios and claims]
    #[arg(value_name = "KIND", value_enum)]
    pub what: Option<Listed>,
    /// Protocol or family to which the list is limited
    #[arg(value_name = "PROTOCOL")]
    pub of: Option<String>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ValidateArgs {
    /// Scenario and experiment files, folders with them, built-in names, or - for standard input
    #[arg(required = true)]
    pub scenarios: Vec<PathBuf>,
    #[command(flatten)]
    pub changes: Changes,
    /// Print the scenario with every default filled in. Its runs have the same digests
    #[arg(long)]
    pub resolved: bool,
    /// Seed whose variant `--resolved` prints with `--swarm` [default: 0]
    #[arg(long, requires_all = ["resolved", "swarm"])]
    pub seed: Option<splitbrain_scenario::Seed>,
    /// Print JSON instead of text
    #[arg(long, conflicts_with = "resolved")]
    pub json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct NewArgs {
    /// Protocol of the scenario, or the name of a file to copy, such as `raft/leader-crash`, `charts/cap` or
    /// `claims/58`. The projects `shop`, `postgres`, `etcd-watch`, `nats`, `zookeeper` and `valkey-cluster` get a
    /// folder. The default is `raft`, or else the first protocol of the program
    pub protocol: Option<String>,
    /// Write an experiment for `chart` instead of a scenario
    #[arg(long, conflicts_with = "maelstrom")]
    pub experiment: bool,
    /// Write a scenario for a Maelstrom program. The options of `splitbrain maelstrom` follow
    #[arg(long, value_name = "OPTION", num_args = 0.., allow_hyphen_values = true, conflicts_with = "protocol")]
    pub maelstrom: Option<Vec<String>>,
    /// Write a Rust crate with a small protocol and its tests into this new folder
    #[arg(long = "crate", value_name = "NAME", group = "code")]
    #[arg(conflicts_with_all = ["protocol", "experiment", "maelstrom", "out", "set", "plan", "Planted"])]
    pub crate_folder: Option<String>,
    /// Write a protocol in JavaScript into this new file, such as `saga.js`
    #[arg(long, value_name = "FILE", group = "code")]
    #[arg(conflicts_with_all = ["protocol", "experiment", "maelstrom", "out", "set", "plan", "Planted"])]
    pub script: Option<String>,
    /// With `--crate`: copy the source of a built-in protocol, without its planted bugs: `raft`, `paxos`,
    /// `multi-paxos`, `two-phase-commit`, `hash-ring` or `hash-table`. With `--script`: `saga` (the default),
    /// `election`, `abd`, `paxos` or `two-phase-commit`
    #[arg(long, value_name = "PROTOCOL", requires = "code")]
    pub from: Option<String>,
    /// With `--crate`: the splitbrain repository to depend on [default: the one that this program was built from]
    #[arg(long, value_name = "FOLDER", requires = "crate_folder")]
    pub source: Option<PathBuf>,
    #[command(flatten)]
    pub settings: Settings,
    /// Write to a new file instead of standard output
    #[arg(long, short, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(crate) struct ExplainArgs {
    /// Name to explain
    pub name: String,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct CompletionsArgs {
    /// Shell that will run the script
    #[arg(value_enum)]
    pub shell: clap_complete::Shell,
}

#[derive(Debug, Args)]
pub(crate) struct ManArgs {
    /// Folder for the pages
    #[arg(value_name = "DIR")]
    pub folder: PathBuf,
}

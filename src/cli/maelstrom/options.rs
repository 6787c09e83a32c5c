//! The options of `maelstrom` and `new --maelstrom`.

use clap::builder::{PossibleValue, PossibleValuesParser, TypedValueParser};
use clap::{Args, Parser, ValueEnum, value_parser};
use schemars::{JsonSchema, schema_for};
use serde::de::DeserializeOwned;
use serde_json::from_value;
use splitbrain_core::node::{Chance, Nanos};
use splitbrain_programs::config::{Topology, Workload};
use std::path::PathBuf;

/// Run a Maelstrom program under a seed. `new --maelstrom` takes the same options and writes a scenario instead
///
/// `maelstrom test` behaves like Maelstrom. Without `test`, clients roam among the nodes, and the second of two
/// defaults applies.
#[derive(Parser)]
#[command(name = "maelstrom", args_override_self = true, disable_version_flag = true)]
#[command(override_usage = "splitbrain maelstrom [test] [OPTIONS] --bin <FILE> [ARGS]...")]
pub struct Options {
    /// Executable file or WASI module
    #[arg(long, value_name = "FILE")]
    pub bin: String,
    /// Requests of the clients, and their checks
    #[arg(long, short, default_value = "lin-kv", value_parser = variant::<Workload>(&[]))]
    pub workload: Workload,
    /// Number of nodes; `test` then calls them n0, n1 and so on [default: 5 or 3, from n1]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..200))]
    pub node_count: Option<u32>,
    /// Names of the nodes, separated by commas
    #[arg(long, short, visible_alias = "node", value_name = "NAMES", value_delimiter = ',')]
    pub nodes: Vec<String>,
    /// File with one name of a node per line
    #[arg(long, value_name = "FILE", value_parser = lines)]
    pub nodes_file: Option<std::vec::Vec<String>>,
    /// Number of clients; `2n` means two per node
    #[arg(long, value_name = "N", default_value = "1n", value_parser = concurrency)]
    pub concurrency: (u32, bool),
    /// Simulated time with requests and faults [default: 60 or 10]
    #[arg(long, value_name = "SECONDS")]
    pub time_limit: Option<u32>,
    /// Requests per second, as far as clients are free [default: 5 or 30]
    #[arg(long, value_parser = rate)]
    pub rate: Option<f64>,
    /// Mean delay of a message between nodes [default: 0, or 1 to 10]
    #[arg(long, value_name = "MILLISECONDS")]
    pub latency: Option<u32>,
    /// Distribution of the delays
    #[arg(long, default_value = "constant")]
    pub latency_dist: Distribution,
    /// Let messages on a link overtake each other. In `test`, a constant latency otherwise keeps their order
    #[arg(long)]
    pub reorder: bool,
    /// Faults, separated by commas
    #[arg(long, value_delimiter = ',')]
    pub nemesis: Vec<Nemesis>,
    /// Mean length of a fault, and of the time between two faults [default: 10 or 1]
    #[arg(long, value_name = "SECONDS", value_parser = seconds)]
    pub nemesis_interval: Option<Nanos>,
    /// Share of the operations that must succeed: `total`, or a number from 0 to 1
    #[arg(long, value_name = "SHARE", value_parser = availability)]
    pub availability: Option<Chance>,
    /// Neighbours that the broadcast workload suggests [default: grid]
    #[arg(long, value_parser = variant::<Topology>(&[("tree", "tree2")]))]
    pub topology: Option<Topology>,
    /// Models that transactions must satisfy, separated by commas [default: strict-serializable]
    #[arg(long, value_name = "MODELS", value_delimiter = ',')]
    pub consistency_models: Option<Vec<String>>,
    /// Number of keys in use at a time [default: 10 or 8]
    #[arg(long, value_name = "N")]
    pub key_count: Option<u32>,
    /// Maximum number of steps in a transaction [default: 4]
    #[arg(long, value_name = "N")]
    pub max_txn_length: Option<u32>,
    /// Number of writes after which transactions and logs move on to a new key [default: 16]
    #[arg(long, value_name = "N")]
    pub max_writes_per_key: Option<u32>,
    /// Plan of faults, such as `default` or `swarm`
    #[arg(long)]
    pub plan: Option<String>,
    /// Leave the crashes out of plans, for a program that keeps its data only in memory. `test` has crashes
    /// only with `--nemesis kill` or `--plan`
    #[arg(long)]
    pub no_crashes: bool,
    /// Override a value of the scenario, such as `network.loss=0.1`
    #[arg(long, value_name = "PATH=VALUE")]
    pub set: Vec<String>,
    /// Seed of a single run [default: 0]
    #[arg(long, conflicts_with_all = ["seeds", "hunt", "test_count"])]
    pub seed: Option<String>,
    /// Run the seeds from 0 on until one fails, but at most this many
    #[arg(long, value_name = "N", conflicts_with_all = ["seeds", "hunt"], value_parser = value_parser!(u32).range(1..))]
    pub test_count: Option<u32>,
    /// Run seeds A to B-1, as `sweep` does
    #[arg(long, value_name = "A..B")]
    pub seeds: Option<String>,
    /// Try all plans of faults and shrink the first failure, as `hunt` does
    #[arg(long)]
    pub hunt: bool,
    /// Print what the nodes write to standard error
    #[arg(long, conflicts_with_all = ["seeds", "hunt"])]
    pub log_stderr: bool,
    /// Print each message when it is sent
    #[arg(long, conflicts_with_all = ["seeds", "hunt"])]
    pub log_net_send: bool,
    /// Print each message when it is received
    #[arg(long, conflicts_with_all = ["seeds", "hunt"])]
    pub log_net_recv: bool,
    /// Folder for the files of a run [default: store, or none]; with --hunt or `new`, file for the scenario
    #[arg(long, short, value_name = "PATH")]
    pub out: Option<PathBuf>,
    /// Number of threads for --seeds and --hunt
    #[arg(long, short, value_name = "N")]
    pub jobs: Option<String>,
    /// Print JSON instead of text
    #[arg(long, conflicts_with = "hunt")]
    pub json: bool,
    /// Hide progress messages
    #[arg(long, short, global = true)]
    pub quiet: bool,
    #[command(flatten)]
    _ignored: Ignored,
    /// Arguments of the program
    pub args: Vec<String>,
}

// Maelstrom inherits these from Jepsen, and they mean nothing without real machines.
#[derive(Args)]
struct Ignored {
    #[arg(long, hide = true)]
    username: Option<String>,
    #[arg(long, hide = true)]
    password: Option<String>,
    #[arg(long, hide = true)]
    ssh_private_key: Option<String>,
    #[arg(long, hide = true)]
    strict_host_key_checking: bool,
    #[arg(long, hide = true)]
    no_ssh: bool,
    #[arg(long, hide = true)]
    leave_db_running: bool,
    #[arg(long, hide = true)]
    logging_json: bool,
}

#[derive(Clone, Copy, ValueEnum)]
pub enum Distribution {
    Constant,
    Uniform,
    Exponential,
}

#[derive(Clone, Copy, ValueEnum)]
pub enum Nemesis {
    Partition,
    Kill,
    Pause,
}

/// Parses a variant of an enum by its name in scenarios, or by an alias for that name.
fn variant<T>(aliases: &'static [(&str, &str)]) -> impl TypedValueParser<Value = T>
where
    T: Clone + Send + Sync + JsonSchema + DeserializeOwned + 'static,
{
    let names: Vec<String> = from_value(schema_for!(T).to_value()["enum"].take()).expect("the variants are only names");
    // Clap needs static names.
    let listed = names.into_iter().map(|name| PossibleValue::new(&*name.leak()));
    let hidden = aliases.iter().map(|(alias, _)| PossibleValue::new(alias).hide(true));

    PossibleValuesParser::new(listed.chain(hidden)).try_map(|word| {
        let name = aliases.iter().find(|(alias, _)| *alias == word).map_or(word.as_str(), |(_, name)| name);
        from_value(name.into())
    })
}

/// Parses a number of clients, and whether it is per node.
fn concurrency(text: &str) -> Result<(u32, bool), &'static str> {
    let count = text.strip_suffix('n').unwrap_or(text).parse().ok().filter(|count| (1..=10_000).contains(count));
    Ok((count.ok_or("expected a number from 1 to 10000, such as `4` or `2n`")?, text.ends_with('n')))
}

fn lines(path: &str) -> Result<Vec<String>, String> {
    Ok(splitbrain_scenario::read_text(path.as_ref())?.split_whitespace().map(str::to_owned).collect())
}

fn rate(text: &str) -> Result<f64, &'static str> {
    text.parse().ok().filter(|rate| (0.0..=1e6).contains(rate)).ok_or("expected a number from 0 to 1000000")
}

fn seconds(text: &str) -> Result<Nanos, &'static str> {
    let seconds = text.parse().ok().filter(|seconds: &f64| (0.001..=1e6).contains(seconds));
    seconds
        .map(|seconds| Nanos::from_millis((seconds * 1e3).round() as u64))
        .ok_or("expected a number from 0.001 to 1000000")
}

fn availability(text: &str) -> Result<Chance, &'static str> {
    let share = if text == "total" { Ok(Chance::ALWAYS) } else { Chance::from_decimal(text) };
    share.map_err(|_| "expected `total`, or a number from 0 to 1")
}

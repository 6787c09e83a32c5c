//! The commands `maelstrom` and `new --maelstrom`, which translate Maelstrom's options into a scenario.

use crate::config::{Topology, Workload};
use crate::node::{NEEDS_LOG, NEEDS_SERVICES};
use crate::program::is_module;
use clap::error::ErrorKind;
use clap::{CommandFactory, Parser, ValueEnum, value_parser};
use serde_json::{Value, json};
use splitbrain_core::node::Nanos;
use splitbrain_engine::observe::summary::Ending;
use splitbrain_registry::{Entry, find};
use splitbrain_scenario::{Runnable, Scenario, apply_override};
use std::ffi::OsString;
use std::path::PathBuf;

/// Run a Maelstrom program under a seed. `new --maelstrom` takes the same options and writes a scenario instead
#[derive(Parser)]
#[command(name = "splitbrain maelstrom", bin_name = "splitbrain maelstrom", no_binary_name = true)]
struct Options {
    /// WASI module or executable file
    #[arg(long, value_name = "FILE")]
    bin: String,
    /// Requests of the clients, and their checks
    #[arg(long, short, default_value = "lin-kv")]
    workload: Workload,
    /// Number of nodes that run the program
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = value_parser!(u32).range(1..200))]
    node_count: u32,
    /// Number of clients; `2n` means two per node
    #[arg(long, value_name = "N", default_value = "1n", value_parser = concurrency)]
    concurrency: (u32, bool),
    /// Simulated time with requests and faults
    #[arg(long, value_name = "SECONDS", default_value_t = 10)]
    time_limit: u32,
    /// Requests per second if all answers are immediate
    #[arg(long, default_value_t = 30, value_parser = value_parser!(u32).range(1..))]
    rate: u32,
    /// Mean delay of a message [default: 1 ms to 10 ms]
    #[arg(long, value_name = "MILLISECONDS")]
    latency: Option<u32>,
    /// Distribution of the delays
    #[arg(long, default_value = "constant", requires = "latency")]
    latency_dist: Distribution,
    /// Faults, separated by commas
    #[arg(long, value_delimiter = ',')]
    nemesis: Vec<Nemesis>,
    /// Mean length of a fault, and of the time between two faults
    #[arg(long, value_name = "SECONDS", default_value_t = 1, value_parser = value_parser!(u32).range(1..))]
    nemesis_interval: u32,
    /// Neighbours that the broadcast workload suggests [default: grid]
    #[arg(long)]
    topology: Option<Topology>,
    /// Models that transactions must satisfy, separated by commas [default: strict-serializable]
    #[arg(long, value_name = "MODELS", value_delimiter = ',')]
    consistency_models: Option<Vec<String>>,
    /// Number of keys in use at a time [default: 8]
    #[arg(long, value_name = "N")]
    key_count: Option<u32>,
    /// Maximum number of steps in a transaction [default: 4]
    #[arg(long, value_name = "N")]
    max_txn_length: Option<u32>,
    /// Number of writes after which transactions and logs move on to a new key [default: 16]
    #[arg(long, value_name = "N")]
    max_writes_per_key: Option<u32>,
    /// Plan of faults, such as `default` or `swarm`
    #[arg(long)]
    plan: Option<String>,
    /// Leave the crashes out of plans, for a program that keeps its data only in memory
    #[arg(long)]
    no_crashes: bool,
    /// Override a value of the scenario, such as `network.loss=0.1`
    #[arg(long, value_name = "PATH=VALUE")]
    set: Vec<String>,
    /// Seed of a single run [default: 0]
    #[arg(long, conflicts_with_all = ["seeds", "hunt"])]
    seed: Option<String>,
    /// Run seeds A to B-1, as `sweep` does
    #[arg(long, value_name = "A..B")]
    seeds: Option<String>,
    /// Try all plans of faults and shrink the first failure, as `hunt` does
    #[arg(long)]
    hunt: bool,
    /// Folder for the files of a run; with --hunt or `new`, file for the scenario
    #[arg(long, short, value_name = "PATH")]
    out: Option<PathBuf>,
    /// Number of threads for --seeds and --hunt
    #[arg(long, short, value_name = "N")]
    jobs: Option<String>,
    /// Print JSON instead of text
    #[arg(long, conflicts_with = "hunt")]
    json: bool,
    /// Hide progress messages
    #[arg(long, short)]
    quiet: bool,
    /// Arguments of the program
    #[arg(last = true)]
    args: Option<Vec<String>>,
}

#[derive(Clone, Copy, ValueEnum)]
enum Distribution {
    Constant,
    Uniform,
    Exponential,
}

#[derive(Clone, Copy, ValueEnum)]
enum Nemesis {
    Partition,
    Kill,
    Pause,
}

/// Parses a number of clients, and whether it is per node.
fn concurrency(text: &str) -> Result<(u32, bool), &'static str> {
    let count = text.strip_suffix('n').unwrap_or(text).parse().ok().filter(|count| (1..=10_000).contains(count));
    Ok((count.ok_or("expected a number from 1 to 10000, such as `4` or `2n`")?, text.ends_with('n')))
}

/// A protocol, and the overrides that turn its default scenario into the requested one.
struct Settings {
    protocol: &'static str,
    overrides: Vec<String>,
}

impl Options {
    fn settings(&self, has_log: bool, has_services: bool) -> Settings {
        let clients = self.concurrency.0 * if self.concurrency.1 { self.node_count } else { 1 };
        let mean = self.latency.map(|mean| Nanos::from_millis(mean.into()));
        let latency = mean.map(|mean| match self.latency_dist {
            Distribution::Constant => json!({ "constant": mean }),
            Distribution::Uniform => json!({ "uniform": [Nanos::ZERO, mean * 2] }),
            Distribution::Exponential => json!({ "exponential": { "min": Nanos::ZERO, "mean": mean } }),
        });
        let timeout = mean.map(|mean| (mean * 50).max(Nanos::from_secs(1)));
        let half = Nanos::from_millis(500) * u64::from(self.nemesis_interval);
        let (every, length) = ([half * 3, half * 5], [half, half * 3]);
        let fault = |nemesis: &Nemesis| match nemesis {
            Nemesis::Partition => json!({ "partition": { "every": every, "shape": "any", "for": length } }),
            Nemesis::Kill => {
                json!({ "crash": { "every": every, "target": "random", "unsynced": "any", "for": length } })
            }
            Nemesis::Pause => json!({ "pause": { "every": every, "target": "random", "for": length } }),
        };
        let faults: Vec<Value> = self.nemesis.iter().map(fault).collect();
        let think = Nanos(2_000_000 * u64::from(clients) / u64::from(self.rate) * 1000);
        let values = [
            ("config.bin", json!(self.bin)),
            ("config.args", json!(self.args)),
            ("config.workload", json!(self.workload)),
            ("config.services", json!(has_services.then_some(true))),
            ("config.durable", json!(self.no_crashes.then_some(false))),
            ("config.topology", json!(self.topology)),
            ("config.consistency_models", json!(self.consistency_models)),
            ("config.max_txn_length", json!(self.max_txn_length)),
            ("config.max_writes_per_key", json!(self.max_writes_per_key)),
            ("nodes", json!(self.node_count + u32::from(has_services))),
            ("network.latency", json!(latency)),
            ("faults", json!((!faults.is_empty()).then_some(faults))),
            ("plan", json!(self.plan)),
            ("workload.clients", json!(clients)),
            ("workload.keys", json!(self.key_count)),
            ("workload.operations", json!(2 * u64::from(self.rate) * u64::from(self.time_limit))),
            ("workload.roam", json!(1)),
            ("workload.think", json!([Nanos::ZERO, think])),
            ("workload.timeout", json!(timeout)),
            ("workload.deadline", json!(timeout.map(|timeout| timeout * 2))),
            ("run.for", json!(Nanos::from_secs(self.time_limit.into()))),
        ];
        let given = values.into_iter().filter(|(_, value)| !value.is_null());
        let overrides = given.map(|(path, value)| match value.as_str() {
            Some(text) if serde_json::from_str::<Value>(text).is_err() => format!("{path}={text}"),
            _ => format!("{path}={value}"),
        });
        let protocol = if has_log { "maelstrom-log" } else { "maelstrom" };
        Settings { protocol, overrides: overrides.chain(self.set.iter().cloned()).collect() }
    }

    /// Runs the program briefly to see whether it reports facts or uses services.
    fn detected(&self, entries: &[Entry]) -> Settings {
        let (mut has_log, mut has_services) = (false, false);
        loop {
            let mut trial = self.settings(has_log, has_services);
            trial.overrides.retain(|change| !change.starts_with("faults") && !change.starts_with("plan="));
            trial.overrides.extend(["run.for=1s", "workload.operations=20"].map(str::to_owned));
            match trial.ready(entries).map(|ready| ready.run(0, false).summary.ending) {
                Some(Ending::Violated(found)) if !has_log && found.evidence.contains(NEEDS_LOG) => has_log = true,
                Some(Ending::Violated(found)) if !has_services && found.evidence.contains(NEEDS_SERVICES) => {
                    has_services = true
                }
                _ => return self.settings(has_log, has_services),
            }
        }
    }

    /// Returns the arguments of the command that runs the scenario.
    fn arguments(&self, settings: &Settings) -> Vec<OsString> {
        let verb = match (self.hunt, &self.seeds) {
            (true, _) => "hunt",
            (false, Some(_)) => "sweep",
            (false, None) => "run",
        };
        let mut args: Vec<OsString> = ["splitbrain-maelstrom", verb, settings.protocol].map(Into::into).into();
        args.extend(settings.overrides.iter().map(|change| format!("--set={change}").into()));
        for (option, value) in [("--seed", &self.seed), ("--seeds", &self.seeds), ("--jobs", &self.jobs)] {
            args.extend(value.iter().map(|value| format!("{option}={value}").into()));
        }
        args.extend(self.out.iter().flat_map(|out| ["--out".into(), out.into()]));
        args.extend(
            [self.json.then_some("--json"), self.quiet.then_some("--quiet")].into_iter().flatten().map(Into::into),
        );
        args
    }
}

impl Settings {
    fn scenario(&self) -> Option<Value> {
        let mut scenario = json!({ "about": "A Maelstrom program serves its workload", "protocol": self.protocol });
        self.overrides.iter().try_for_each(|change| apply_override(&mut scenario, change)).ok()?;
        Some(scenario)
    }

    fn ready(&self, entries: &[Entry]) -> Option<Box<dyn Runnable>> {
        let scenario = Scenario::parse(&self.scenario()?.to_string(), self.protocol, &[]).ok()?;
        find(entries, &scenario).ok()?.load(scenario).ok()
    }
}

/// What a command line with Maelstrom's options comes to.
pub enum Translation {
    /// This other command line.
    Run(Vec<OsString>),
    /// A scenario to write to this file, or else to print.
    Write(Value, Option<PathBuf>),
}

/// Translates the commands `maelstrom` and `new --maelstrom`. Other command lines stay as they are, and so does one
/// that names a WASI module although `entries` cannot run it. Exits if the options are invalid.
pub fn translate(entries: &[Entry], has_wasi: bool, all: Vec<OsString>) -> Translation {
    let mut args: Vec<&OsString> = all.iter().skip(1).collect();
    let verb = args.iter().position(|arg| *arg != "--quiet" && *arg != "-q").map(|place| args.remove(place));
    let flag = args.iter().position(|arg| ["--maelstrom", "maelstrom", "maelstrom-log"].iter().any(|name| arg == name));
    let is_new = match (verb.and_then(|verb| verb.to_str()), flag) {
        (Some("maelstrom"), _) => false,
        (Some("new"), Some(flag)) => {
            args.remove(flag);
            true
        }
        _ => return Translation::Run(all),
    };
    // Maelstrom's own command is `maelstrom test`.
    let options = Options::parse_from(args.into_iter().skip_while(|arg| *arg == "test"));
    if is_new && (options.hunt || options.seed.is_some() || options.seeds.is_some()) {
        Options::command()
            .error(ErrorKind::ArgumentConflict, "`new` runs nothing: omit --seed, --seeds and --hunt")
            .exit();
    }
    if !has_wasi && is_module(&options.bin) {
        return Translation::Run(all);
    }

    let settings = options.detected(entries);
    // If the scenario is invalid, `run` explains why.
    match settings.scenario().filter(|_| is_new && settings.ready(entries).is_some()) {
        Some(mut scenario) => {
            scenario["$schema"] = json!("./scenario.schema.json");
            Translation::Write(scenario, options.out)
        }
        None => Translation::Run(options.arguments(&settings)),
    }
}

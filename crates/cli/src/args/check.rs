//! The arguments of `check`.

use clap::{Args, ValueEnum};
use splitbrain_consistency::format::{Format, Meaning, edn};
use splitbrain_consistency::history::Value;
use splitbrain_consistency::linearizable::translate::Model;
use splitbrain_consistency::workloads::Workload;
use splitbrain_consistency::{transactions, weak};
use splitbrain_core::spec::names::unknown;
use splitbrain_engine::units::Size;
use std::path::PathBuf;

#[derive(Clone, Debug, Args)]
pub(crate) struct CheckArgs {
    /// History files, store directories of Jepsen or Maelstrom, or - for standard input
    #[arg(required_unless_present = "models", value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// File format: jepsen-log, edn, jsonl, json, plume, polysi, awdit or dbcop [default: detected]
    #[arg(long, value_parser = |word: &str| named("format", word, Format::ALL))]
    pub format: Option<Format>,
    /// Say what a field means, as in `key=path` or `key=value.id`: process, type, f, key, value, result, error, time,
    /// start or end
    #[arg(long, value_name = "MEANING=NAME", value_delimiter = ',')]
    pub field: Vec<NamedField>,
    /// Fields that say nothing about the operations, separated by commas
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    pub ignore_field: Vec<String>,
    /// Type of the objects, or workload: register, key-value, queue, mutex, lock, consensus, bank, counter,
    /// eventual-counter, set, set-full, total-queue, unique-ids, kafka, monotonic, lease, watch, list-append,
    /// rw-register, multi-register or long-fork [default: detected]
    #[arg(long, visible_alias = "workload", value_name = "TYPE")]
    pub model: Option<DataType>,
    /// Consistency model, or `all` to test each: see --models [default: linearizable or strict-serializable]
    #[arg(long, value_name = "MODEL")]
    pub consistency: Option<Consistency>,
    /// Initial value of registers and counters, or total of a bank, in EDN
    #[arg(long, value_name = "VALUE", allow_negative_numbers = true)]
    #[arg(value_parser = |text: &str| edn::parse_value(text, 1).map_err(|bad| bad.message))]
    pub initial: Option<Value>,
    /// Let each register of transactions begin with the only value that is read from it but never written
    #[arg(long, conflicts_with_all = ["initial", "convert"])]
    pub unknown_initial: bool,
    /// What decides the order of events if their times and their lines disagree [default: that is an error]
    #[arg(long, value_name = "BY")]
    pub order: Option<Order>,
    /// Allow negative balances in a bank
    #[arg(long)]
    pub negative_balances: bool,
    /// Assume that each process sees the versions of a register in their order, like Elle's `sequential-keys`
    #[arg(long)]
    pub sequential_keys: bool,
    /// Assume that the versions of a register agree with real time, like Elle's `linearizable-keys`
    #[arg(long)]
    pub linearizable_keys: bool,
    /// Assume that a write overwrites the version that its transaction has read, like Elle's `wfr-keys`
    #[arg(long)]
    pub wfr_keys: bool,
    /// Approximate limit for the history and the search, such as 512MB or 4GiB [default: 1GiB for the search]
    #[arg(long, value_name = "SIZE")]
    pub memory: Option<Size>,
    /// Maximum number of steps of each search for linearizability or for an order of transactions
    #[arg(long, value_name = "N")]
    pub steps: Option<u64>,
    /// Print JSON instead of text
    #[arg(long)]
    pub json: bool,
    /// Also write the history as a web page, with the operations that violate the model
    #[arg(long, value_name = "FILE")]
    pub html: Option<PathBuf>,
    /// Also write the anomalies of transactions as a graph for Graphviz
    #[arg(long, value_name = "FILE")]
    pub dot: Option<PathBuf>,
    /// Print the history in another format instead of checking it
    #[arg(long, value_name = "FORMAT", conflicts_with_all = ["json", "html", "dot", "model", "consistency", "initial"])]
    pub convert: Option<Converted>,
    /// List the consistency models and their hierarchy
    #[arg(long, conflicts_with_all = ["files", "json"])]
    pub models: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Converted {
    /// EDN maps, as Jepsen and Elle read them
    Edn,
    /// The same fields as JSON, one object per line
    Jsonl,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Order {
    /// Sort the events by time, as for the joined logs of several clients
    Time,
    /// Keep the order of the lines, as for clients whose clocks differ
    Lines,
}

/// A field whose meaning the user gives.
#[derive(Clone, Debug)]
pub(crate) struct NamedField {
    pub meaning: Meaning,
    pub name: String,
}

impl std::str::FromStr for NamedField {
    type Err = String;
    fn from_str(text: &str) -> Result<Self, String> {
        let (meaning, name) = text.split_once('=').ok_or("expected a meaning and a name, such as `key=path`")?;
        Ok(NamedField { meaning: named("meaning", meaning, Meaning::ALL)?, name: name.trim_start_matches(':').into() })
    }
}

/// What the operations of a history mean.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DataType {
    Object(Model),
    Workload(Workload),
    /// Transactions, with the default model if it is not the strongest one.
    Transactions(Option<transactions::Model>),
}

impl std::str::FromStr for DataType {
    type Err = String;
    fn from_str(word: &str) -> Result<Self, String> {
        let objects = Model::ALL.iter().chain(&[("cas-register", Model::Register)]);
        let mut all: Vec<_> = objects.map(|(name, model)| (*name, DataType::Object(*model))).collect();
        all.extend(Workload::ALL.iter().map(|(name, workload)| (*name, DataType::Workload(*workload))));
        let names = ["list-append", "append", "rw-register", "multi-register"];
        all.extend(names.map(|name| (name, DataType::Transactions(None))));
        all.push(("long-fork", DataType::Transactions(Some(transactions::Model::Prefix))));
        named("model", word, &all)
    }
}

/// The consistency model for a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Consistency {
    /// There is an order of all operations that respects their calls and returns.
    Linearizable,
    /// A model weaker than linearizability.
    Weak(weak::Model),
    /// A model for transactions.
    Transactions(transactions::Model),
    /// Each read returns the last write before it, or a concurrent one.
    Regular,
    /// All models, to find out which of them hold.
    All,
}

impl std::str::FromStr for Consistency {
    type Err = String;
    fn from_str(word: &str) -> Result<Self, String> {
        let word = &word.to_ascii_lowercase();
        if word == "all" {
            return Ok(Consistency::All);
        }
        if word == "regular" {
            return Ok(Consistency::Regular);
        }
        // `causal` is also a model of single operations. The history decides which one is meant.
        if let Some(model) = transactions::Model::named(word).filter(|_| word != "causal") {
            return Ok(Consistency::Transactions(model));
        }
        let weak = weak::Model::all(splitbrain_core::node::Nanos::ZERO, 0);
        let names = weak.iter().map(|model| model.name()).chain(transactions::MODELS.map(transactions::Model::name));
        let mut names: Vec<&str> = names.chain(["regular", "all"]).collect();
        names.dedup();
        let name = word.split('=').next().unwrap_or_default();
        if !names.contains(&name) {
            return Err(unknown("consistency model", name, &names));
        }
        Ok(match weak::Model::parse(word)? {
            weak::Model::Linearizable => Consistency::Linearizable,
            model => Consistency::Weak(model),
        })
    }
}

/// Finds the value with this name. The error suggests the nearest name.
fn named<T: Copy>(what: &str, word: &str, all: &[(&str, T)]) -> Result<T, String> {
    let names: Vec<&str> = all.iter().map(|(name, _)| *name).collect();
    let found = all.iter().find(|(name, _)| name.eq_ignore_ascii_case(word));
    found.map(|(_, named)| *named).ok_or_else(|| unknown(what, word, &names))
}

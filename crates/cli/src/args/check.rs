//! The arguments of `check`.

use crate::checker::{CheckOptions, Consistency, DataType, NamedField, Order, format_named};
use clap::{Args, ValueEnum};
use splitbrain_consistency::format::{Format, edn};
use splitbrain_consistency::history::Value;
use splitbrain_consistency::transactions::Assume;
use splitbrain_engine::units::Size;
use std::path::PathBuf;

#[derive(Clone, Debug, Args)]
pub(crate) struct CheckArgs {
    /// History files, store directories of Jepsen or Maelstrom, or - for standard input
    #[arg(required_unless_present = "models", value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// File format: jepsen-log, edn, jsonl, json, plume, polysi, awdit or dbcop [default: detected]
    #[arg(long, value_parser = format_named)]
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
    pub order: Option<OrderBy>,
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
pub(crate) enum OrderBy {
    /// Sort the events by time, as for the joined logs of several clients
    Time,
    /// Keep the order of the lines, as for clients whose clocks differ
    Lines,
}

impl CheckArgs {
    pub fn options(&self) -> CheckOptions {
        CheckOptions {
            format: self.format,
            fields: self.field.clone(),
            ignored_fields: self.ignore_field.clone(),
            order: self.order.map(|order| if order == OrderBy::Time { Order::Time } else { Order::Lines }),

            model: self.model,
            consistency: self.consistency,
            initial: self.initial.clone(),
            unknown_initial: self.unknown_initial,
            negative_balances: self.negative_balances,
            assume: Assume { sequential_keys: self.sequential_keys, linearizable_keys: self.linearizable_keys },
            writes_follow_reads: self.wfr_keys,

            memory: self.memory.map(|size| size.0),
            steps: self.steps,
            keeps_events: self.html.is_some() || self.convert.is_some(),
            draws_graph: self.dot.is_some(),
        }
    }
}

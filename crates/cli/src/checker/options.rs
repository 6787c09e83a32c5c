//! The choices for the check of a history, and their names.

use splitbrain_consistency::format::{Format, Meaning};
use splitbrain_consistency::history::Value;
use splitbrain_consistency::linearizable::translate::Model;
use splitbrain_consistency::workloads::Workload;
use splitbrain_consistency::{transactions, weak};
use splitbrain_core::text::names::unknown;

/// How to read and check a history. By default, everything is detected. Errors name the options of `check`.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct CheckOptions {
    /// The format of the file.
    pub format: Option<Format>,
    /// The meanings of fields with unusual names.
    pub fields: Vec<NamedField>,
    /// The fields that say nothing about the operations.
    pub ignored_fields: Vec<String>,
    /// What orders the events. By default, times and lines must not give opposite verdicts.
    pub order: Option<Order>,
    /// The type of the objects, or the workload.
    pub model: Option<DataType>,
    /// The consistency model. The default is the one that the history names, or else the strongest one.
    pub consistency: Option<Consistency>,
    /// The initial value of registers and counters, or the total of a bank.
    pub initial: Option<Value>,
    /// Whether each register of transactions begins with the only value that is read from it but never written.
    pub unknown_initial: bool,
    /// Whether a bank allows negative balances.
    pub negative_balances: bool,
    /// What is known about the order of the versions of a register.
    pub assume: transactions::Assume,
    /// Whether a write overwrites the version that its transaction has read.
    pub writes_follow_reads: bool,
    /// The approximate limit for the history and the search, in bytes.
    pub memory: Option<u64>,
    /// The maximum number of steps of each search.
    pub steps: Option<u64>,
    /// Whether all events stay in memory. A web page and a conversion need them.
    pub keeps_events: bool,
    /// Whether to draw the anomalies of transactions for Graphviz.
    pub draws_graph: bool,
}

/// What decides the order of events if their times and their lines disagree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Order {
    /// Their times, as for the joined logs of several clients.
    Time,
    /// Their lines, as for clients whose clocks differ.
    Lines,
}

/// A field whose meaning the user gives. It is parsed from a text such as `key=path`.
#[derive(Clone, Debug)]
pub struct NamedField {
    pub(super) meaning: Meaning,
    pub(super) name: String,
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
#[non_exhaustive]
pub enum DataType {
    /// Operations on objects of one type, such as registers.
    Object(Model),
    /// A workload with its own check.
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
#[non_exhaustive]
pub enum Consistency {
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

/// Returns the format with this name, or an error that suggests the nearest name.
pub fn format_named(word: &str) -> Result<Format, String> {
    named("format", word, Format::ALL)
}

/// Finds the value with this name. The error suggests the nearest name.
fn named<T: Copy>(what: &str, word: &str, all: &[(&str, T)]) -> Result<T, String> {
    let names: Vec<&str> = all.iter().map(|(name, _)| *name).collect();
    let found = all.iter().find(|(name, _)| name.eq_ignore_ascii_case(word));
    found.map(|(_, named)| *named).ok_or_else(|| unknown(what, word, &names))
}

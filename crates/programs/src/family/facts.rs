//! What a node tells the checks: its own observations, and the facts and assertions that its program prints.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use splitbrain_core::node::{Digest, NodeId, RequestId};
use splitbrain_core::programs::external::LogLine;
use splitbrain_core::spec::evidence::Evidence;
use splitbrain_core::spec::family::{FactShape, fact};
use splitbrain_families::replicated_log::{Command, Entry, Index, LogFact, Term};
use splitbrain_host::assertions::Assertion;
use std::fmt;

#[derive(Clone, PartialEq, Eq, Hash, Serialize)]
pub enum Fact {
    /// The program has answered a request with success.
    Acknowledged { request: RequestId },
    /// An assertion has been declared or evaluated. `details` is set if it is violated.
    Asserted { name: String, is_true: bool, must_occur: bool, details: Option<String> },
    /// The program has ended or exceeded a limit. It may end after an error of its disk.
    Ended { how: Evidence, is_allowed: bool },
    /// The program has broken a rule of Maelstrom's protocol.
    Malformed { how: Evidence },
    /// The program has found this on its disk when it started. The entries begin at index `first`.
    Recovered { term: Term, vote: Option<NodeId>, first: Index, entries: Vec<Entry> },
    #[serde(untagged)]
    Log(LogFact),
    /// The program has done something that cannot be simulated. The run is undecided.
    #[serde(untagged)]
    Unsupported { why: String },
    /// A line of the program or its machine, for the trace.
    #[serde(untagged, skip)]
    Printed(LogLine),
}

impl From<LogLine> for Fact {
    fn from(line: LogLine) -> Self {
        Fact::Printed(line)
    }
}

/// The variants before [`Fact::Log`], in their order.
pub const SHAPES: &[FactShape] = &[
    FactShape { about: "The program has answered a request with success.", ..fact("Acknowledged", &["request"]) },
    FactShape {
        about: "The program has declared or evaluated an assertion.",
        ..fact("Asserted", &["name", "is_true"])
    },
    FactShape {
        about: "The program has exited, trapped or exceeded a limit, or cannot be simulated.",
        ..fact("Ended", &[])
    },
    FactShape { about: "The program has broken a rule of Maelstrom's protocol.", ..fact("Malformed", &[]) },
    FactShape { about: "The program has read its term, its vote and its log.", ..fact("Recovered", &["term"]) },
];

impl fmt::Debug for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Fact::Acknowledged { request } => write!(f, "Acknowledged {{ request: {request} }}"),
            Fact::Asserted { name, is_true, .. } => write!(f, "Asserted {{ name: {name:?}, is_true: {is_true} }}"),
            Fact::Ended { .. } | Fact::Unsupported { .. } => f.write_str("Ended"),
            Fact::Malformed { .. } => f.write_str("Malformed"),
            Fact::Recovered { term, vote, entries, .. } => {
                let vote = vote.map_or("none".to_owned(), |vote| vote.to_string());
                write!(f, "Recovered {{ term: {term}, vote: {vote}, entries: {} }}", entries.len())
            }
            Fact::Log(fact) => fact.fmt(f),
            Fact::Printed(line) => line.fmt(f),
        }
    }
}

/// A fact of a replicated log, as a program prints it.
#[derive(Deserialize)]
#[serde(tag = "name")]
enum Printed {
    Elected { term: u64 },
    TermAdopted { term: u64 },
    Voted { term: u64, candidate: NodeId },
    Appended { index: Position, entry: PrintedEntry },
    Truncated { last: Position },
    Committed { index: Position, entry_term: u64, term: u64 },
    Applied { index: Position, state: Value },
    Accepted { index: Position, entry: PrintedEntry },
    Decided { index: Position, entry: PrintedEntry },
    Compacted { index: Position, entry_term: u64, state: Value },
    Installed { index: Position, entry_term: u64, state: Value, kept: bool },
    Recovered { term: u64, vote: Option<String>, first: Option<Position>, entries: Option<Vec<PrintedEntry>> },
}

/// An index that is small enough for the tables of the checks.
#[derive(Deserialize)]
#[serde(try_from = "u64")]
struct Position(Index);

impl TryFrom<u64> for Position {
    type Error = String;
    fn try_from(index: u64) -> Result<Self, String> {
        let small = Some(Position(Index(index))).filter(|_| index <= 1_000_000);
        small.ok_or_else(|| format!("an index must be at most 1,000,000, found {index}"))
    }
}

#[derive(Deserialize)]
struct PrintedEntry {
    term: u64,
    command: Value,
}

impl From<PrintedEntry> for Entry {
    fn from(PrintedEntry { term, command }: PrintedEntry) -> Self {
        let command = if command.is_null() { Command::Noop } else { Command::Opaque(Digest::fingerprint(&command)) };
        Entry { term: Term(term), command }
    }
}

impl Fact {
    /// Reads the body of a message to `checker`.
    pub fn of_log(body: &Value) -> Result<Fact, String> {
        let (hash, members) = (|state: Value| Digest::fingerprint(&state), None);
        Ok(Fact::Log(match Printed::deserialize(body).map_err(|error| error.to_string())? {
            Printed::Elected { term } => LogFact::Elected { term: Term(term) },
            Printed::TermAdopted { term } => LogFact::TermAdopted { term: Term(term) },
            Printed::Voted { term, candidate } => LogFact::Voted { term: Term(term), candidate },
            Printed::Appended { index, entry } => LogFact::Appended { index: index.0, entry: entry.into() },
            Printed::Truncated { last } => LogFact::Truncated { last: last.0 },
            Printed::Committed { index, entry_term, term } => {
                LogFact::Committed { index: index.0, entry_term: Term(entry_term), term: Term(term) }
            }
            Printed::Applied { index, state } => LogFact::Applied { index: index.0, state: hash(state) },
            Printed::Accepted { index, entry } => LogFact::Accepted { index: index.0, entry: entry.into() },
            Printed::Decided { index, entry } => LogFact::Decided { index: index.0, entry: entry.into() },
            Printed::Compacted { index, entry_term, state } => {
                LogFact::Compacted { index: index.0, entry_term: Term(entry_term), state: hash(state), members }
            }
            Printed::Installed { index, entry_term, state, kept } => {
                LogFact::Installed { index: index.0, entry_term: Term(entry_term), state: hash(state), members, kept }
            }
            Printed::Recovered { term, vote, first, entries } => {
                return Ok(Fact::Recovered {
                    term: Term(term),
                    vote: vote.filter(|vote| !vote.is_empty()).map(|vote| vote.parse()).transpose()?,
                    first: first.map_or(Index(1), |first| first.0),
                    entries: entries.into_iter().flatten().map(Entry::from).collect(),
                });
            }
        }))
    }
}

impl From<Assertion> for Fact {
    fn from(Assertion { name, is_true, must_occur, failure, .. }: Assertion) -> Fact {
        Fact::Asserted { name, is_true, must_occur, details: failure }
    }
}

//! Creates events from their fields, which are the same in EDN, in JSON and in Jepsen's logs.

use crate::format::times::{Stamp, stamp};
use crate::history::{BadLine, Event, Kind, Value, WRITES};
use crate::workloads::FINAL_READ;
use std::collections::{BTreeMap, BTreeSet};

/// The number of the first process that has a name instead of a number.
const FIRST_NAMED: u64 = 1_000_000;

/// The fields of Jepsen and splitbrain that no checker needs.
const UNNEEDED: [&str; 4] = ["node", "exception", "request", "consistency"];
/// The maximum number of other fields that are noted.
const IGNORED_MAX: usize = 10;

/// What a reader has noticed besides the events.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notes {
    /// The numbers of the processes that have names.
    pub names: BTreeMap<String, u64>,
    /// The number of lines that are neither events nor other messages of a log.
    pub unknown: u64,
    /// The first of these lines.
    pub first_unknown: Option<u32>,
    /// The number of lines of a log that were understood.
    pub(super) known: u64,
    /// The consistency model that the history declares.
    pub promised: Option<String>,
    /// Some names of unknown fields. One of them may contain a key or a result.
    pub ignored: BTreeSet<String>,
    /// The first line with bytes that are not UTF-8. They were read as Latin-1.
    pub first_foreign: Option<u32>,
    /// The first line whose time is earlier than one above it.
    pub first_early: Option<u32>,
    /// The time of each event of the current chunk, unless the format has no other times than those in its events.
    pub(super) stamps: Vec<Option<Stamp>>,
    pub(super) has_calls: bool,
    /// Whether a logger of Jepsen has written an event, and whether the next line may continue an error.
    pub(super) has_logger: bool,
    pub(super) is_in_error: bool,
}

/// The fields of an event. A missing process is 0, and a missing `f` is `txn`, as in Elle.
#[derive(Default)]
pub(super) struct Fields {
    process: Option<Value>,
    kind: Option<Value>,
    f: Option<Value>,
    key: Option<Value>,
    value: Option<Value>,
    error: Option<Value>,
    time: Option<Value>,
    is_final: Option<Value>,
    /// A time that is compared with other times, but has no known unit.
    timestamp: Option<Value>,
    index: Option<Value>,
}

impl Fields {
    /// Returns the place for a field, or `None` if no checker needs it.
    pub fn named(&mut self, name: &str, notes: &mut Notes) -> Option<&mut Option<Value>> {
        Some(match name {
            "process" => &mut self.process,
            "type" => &mut self.kind,
            "f" => &mut self.f,
            "key" => &mut self.key,
            "value" => &mut self.value,
            "error" => &mut self.error,
            "time" | "time_ns" => &mut self.time,
            "index" => &mut self.index,
            "final?" => &mut self.is_final,
            _ if is_time(name) => &mut self.timestamp,
            _ => {
                if notes.ignored.len() < IGNORED_MAX && !UNNEEDED.contains(&name) && !notes.ignored.contains(name) {
                    notes.ignored.insert(name.to_owned());
                }
                return None;
            }
        })
    }

    /// Takes the process, the type, the name, the value and perhaps an error, in this order.
    pub fn of_tuple(values: impl IntoIterator<Item = Value>) -> Fields {
        let mut values = values.into_iter();
        let [process, kind, f, value, error] = std::array::from_fn(|_| values.next());
        Fields { process, kind, f, value, error, ..Fields::default() }
    }

    /// Returns the event, or `None` if it does not belong to a client. `names` lists all its fields for an error.
    pub fn event(
        self,
        line: u32,
        notes: &mut Notes,
        names: &dyn Fn() -> Vec<String>,
    ) -> Result<Option<Event>, BadLine> {
        let bad = |field: &str, found: Option<&Value>, expected: &str| {
            let found = found.map_or("missing".to_owned(), |found| quoted(&found.to_string()));
            BadLine { line, message: format!("`:{field}` is {found}: expected {expected}") }
        };
        let kind = self.kind.as_ref().and_then(Value::word).and_then(kind);
        let process = match self.process {
            None | Some(Value::Nil) => 0,
            Some(Value::Int(process @ 0..)) => process as u64,
            Some(Value::Word(name) | Value::Text(name)) => {
                // Processes that inject faults only ever report `info`.
                let f = self.f.as_ref().and_then(Value::word).unwrap_or("txn");
                let is_client =
                    notes.names.contains_key(&name) || WRITES.contains(&f) || matches!(f, "txn" | "cas" | "add");
                if name.contains("nemesis") || (kind == Some(Kind::Info) && !is_client) {
                    return Ok(None);
                }
                let next = FIRST_NAMED + notes.names.len() as u64;
                *notes.names.entry(name).or_insert(next)
            }
            Some(other) => return Err(bad("process", Some(&other), "a number from 0, or a name")),
        };
        let kind = kind.ok_or_else(|| bad("type", self.kind.as_ref(), "`:invoke`, `:ok`, `:fail` or `:info`"))?;
        let f = match self.f {
            None | Some(Value::Nil) => "txn".to_owned(),
            Some(f) if f.word() == Some("read") && self.is_final == Some(Value::Bool(true)) => FINAL_READ.to_owned(),
            Some(Value::Word(f) | Value::Text(f)) => f,
            Some(other) => return Err(bad("f", Some(&other), "a keyword such as `:read`")),
        };

        // Jepsen leaves out a value that says nothing. If it is needed, nil in its place would hide every mistake.
        notes.has_calls |= kind == Kind::Invoke;
        if self.value.is_none() && needs_value(&f, kind, notes.has_calls) {
            let message = format!(
                "`:value` is missing: expected it in the `{}` of a `{f}`, even if it is nil; found {}",
                kind.word(),
                quoted(&names().join(", "))
            );
            return Err(BadLine { line, message });
        }

        notes.stamps.push([&self.time, &self.timestamp, &self.index].into_iter().flatten().find_map(stamp));
        let (value, time) = (self.value.unwrap_or(Value::Nil), self.time.as_ref().and_then(Value::int));
        Ok(Some(Event { line, process, kind, f, key: self.key, value, error: self.error, time }))
    }
}

/// Returns whether a field has the time of its event, such as `ts`, `@timestamp` or `time_ms`.
fn is_time(name: &str) -> bool {
    let name = name.trim_start_matches('@');
    let (word, unit) = name.split_once(['_', '-']).unwrap_or((name, "s"));
    ["t", "ts", "time", "timestamp"].iter().any(|known| word.eq_ignore_ascii_case(known))
        && ["s", "ms", "us", "ns"].contains(&unit)
}

/// Returns whether the value of an event is the argument or the result of its operation.
pub(super) fn needs_value(f: &str, kind: Kind, has_calls: bool) -> bool {
    let has_argument = WRITES.contains(&f) || matches!(f, "cas" | "txn" | "add" | "broadcast" | "propose");
    let has_result = matches!(f, "read" | FINAL_READ | "get" | "txn" | "dequeue" | "drain" | "generate" | "learn");
    match kind {
        Kind::Invoke => has_argument,
        Kind::Ok => has_result || (has_argument && !has_calls),
        Kind::Fail | Kind::Info => false,
    }
}

/// Parses the type of an event.
pub(super) fn kind(word: &str) -> Option<Kind> {
    [Kind::Invoke, Kind::Ok, Kind::Fail, Kind::Info].into_iter().find(|kind| kind.word() == word)
}

/// Quotes the first 60 characters of a text.
pub(super) fn quoted(text: &str) -> String {
    text.char_indices().nth(60).map_or_else(|| format!("`{text}`"), |(end, _)| format!("`{}…`", &text[..end]))
}

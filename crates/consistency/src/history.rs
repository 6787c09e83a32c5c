//! Histories as all checkers read them: operations with a call and a return, paired from events.
//!
//! Time is the order of events: an operation precedes another one if it returned before the other was called. An
//! operation that ended with [`Kind::Info`], or never ended, may have taken effect at any time after its call. It may
//! also take effect after the end of the history, or never.

use crate::pairing::Pairing;
use splitbrain_core::compact::Lookup;
use std::fmt;

/// A value without the notation of a particular format.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Value {
    /// No value: `nil` in EDN, `null` in JSON.
    Nil,
    /// A boolean.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A string.
    Text(String),
    /// A keyword or symbol, without its colon.
    Word(String),
    /// A list, vector or set.
    List(Vec<Value>),
    /// A map as pairs of keys and values.
    Map(Vec<(Value, Value)>),
    /// Any other value as written, such as a fraction or a character.
    Other(String),
}

impl Value {
    /// Returns the elements of a list; `None` for other values.
    pub fn list(&self) -> Option<&[Value]> {
        match self {
            Value::List(elements) => Some(elements),
            Value::Nil
            | Value::Bool(_)
            | Value::Int(_)
            | Value::Text(_)
            | Value::Word(_)
            | Value::Map(_)
            | Value::Other(_) => None,
        }
    }

    /// Returns the value of an integer; `None` for other values.
    pub fn int(&self) -> Option<i64> {
        if let Value::Int(number) = self { Some(*number) } else { None }
    }

    /// Returns the text of a keyword or a string; `None` for other values. JSON writes keywords as strings.
    pub fn word(&self) -> Option<&str> {
        if let Value::Word(word) | Value::Text(word) = self { Some(word) } else { None }
    }

    /// Returns the pairs of a map; `None` for other values.
    pub fn pairs(&self) -> Option<&[(Value, Value)]> {
        if let Value::Map(pairs) = self { Some(pairs) } else { None }
    }

    /// Returns the value that a map has for a keyword or a string.
    pub fn get(&self, name: &str) -> Option<&Value> {
        self.pairs()?.iter().find(|(key, _)| key.word() == Some(name)).map(|(_, value)| value)
    }

    /// Returns the approximate number of bytes that the value takes on the heap.
    pub fn bytes(&self) -> u64 {
        let inner = |value: &Value| size_of::<Value>() as u64 + value.bytes();
        match self {
            Value::Nil | Value::Bool(_) | Value::Int(_) => 0,
            Value::Text(text) | Value::Word(text) | Value::Other(text) => 32 + text.len() as u64,
            Value::List(elements) => 16 + elements.iter().map(inner).sum::<u64>(),
            Value::Map(pairs) => 16 + pairs.iter().map(|(key, value)| inner(key) + inner(value)).sum::<u64>(),
        }
    }

    /// Returns a readable name for a key: a string without quotes, a keyword without its colon.
    pub fn name(&self) -> String {
        match self {
            Value::Text(text) | Value::Word(text) => text.clone(),
            Value::Nil | Value::Bool(_) | Value::Int(_) | Value::List(_) | Value::Map(_) | Value::Other(_) => {
                self.to_string()
            }
        }
    }
}

impl From<&serde_json::Value> for Value {
    fn from(json: &serde_json::Value) -> Self {
        use serde_json::Value as Json;
        match json {
            Json::Null => Value::Nil,
            Json::Bool(yes) => Value::Bool(*yes),
            Json::Number(number) => number.as_i64().map_or_else(|| Value::Other(number.to_string()), Value::Int),
            Json::String(text) => Value::Text(text.clone()),
            Json::Array(elements) => Value::List(elements.iter().map(Value::from).collect()),
            Json::Object(map) => {
                Value::Map(map.iter().map(|(key, one)| (Value::Text(key.clone()), one.into())).collect())
            }
        }
    }
}

/// Formats the value as EDN.
impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Nil => f.write_str("nil"),
            Value::Bool(value) => write!(f, "{value}"),
            Value::Int(number) => write!(f, "{number}"),
            Value::Text(text) => write!(f, "{text:?}"),
            Value::Word(word) => write!(f, ":{word}"),
            Value::List(elements) => {
                let elements: Vec<String> = elements.iter().map(Value::to_string).collect();
                write!(f, "[{}]", elements.join(" "))
            }
            Value::Map(pairs) => {
                let pairs: Vec<String> = pairs.iter().map(|(key, value)| format!("{key} {value}")).collect();
                write!(f, "{{{}}}", pairs.join(", "))
            }
            Value::Other(written) => f.write_str(written),
        }
    }
}

/// The type of an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// The process calls the operation.
    Invoke,
    /// The operation succeeded.
    Ok,
    /// The operation failed and had no effect.
    Fail,
    /// The outcome is unknown: the operation may or may not have taken effect.
    Info,
}

impl Kind {
    /// Returns the name in Jepsen's histories.
    pub fn word(self) -> &'static str {
        match self {
            Kind::Invoke => "invoke",
            Kind::Ok => "ok",
            Kind::Fail => "fail",
            Kind::Info => "info",
        }
    }
}

/// The error of a compare-and-set that had no effect because it found another value. Unlike most failures, it is an
/// observation of the object.
pub const MISMATCH: &str = "did-not-match";

/// An event of a client as recorded in a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event {
    /// The line in the file, from 1.
    pub line: u32,
    /// The number of the process. A process has at most one open operation.
    pub process: u64,
    /// The type of the event.
    pub kind: Kind,
    /// The name of the operation, such as `read`, `put` or `txn`.
    pub f: String,
    /// The object, if the format stores it separately from the value.
    pub key: Option<Value>,
    /// The argument of the operation, or its result.
    pub value: Value,
    /// The reason for a failure or an unknown outcome.
    pub error: Option<Value>,
    /// The time in nanoseconds, if the format has one. Most checkers use only the order of events.
    pub time: Option<i64>,
}

/// The outcome of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    /// The operation succeeded with this result.
    Done(Value),
    /// The operation had no effect. The reason is included if it is known.
    Failed(Option<Value>),
    /// The operation may have taken effect at any time after its call, may still do so later, or never.
    Unknown,
}

/// An operation of a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The number of the process that called it.
    pub process: u64,
    /// The name of the operation, such as `read`, `put` or `txn`.
    pub f: String,
    /// The object, if the format stores it separately from the value.
    pub key: Option<Value>,
    /// The argument of the operation.
    pub asked: Value,
    /// The outcome.
    pub end: End,
    /// The index of its call among all events, from 0.
    pub call: u32,
    /// The index of its return among all events; `None` if the outcome is unknown.
    pub ret: Option<u32>,
    /// The line of its call, from 1.
    pub line: u32,
    /// The line of its last event; `None` if it never ended.
    pub end_line: Option<u32>,
    /// The time of its call in nanoseconds, if the format has one.
    pub time: Option<i64>,
    /// The time of its end in nanoseconds, if it ended and the format has times.
    pub end_time: Option<i64>,
}

impl Operation {
    /// Returns the result of a successful operation.
    pub fn result(&self) -> Option<&Value> {
        if let End::Done(result) = &self.end { Some(result) } else { None }
    }

    /// Returns whether the operation certainly had no effect.
    pub fn has_failed(&self) -> bool {
        matches!(self.end, End::Failed(_))
    }

    /// Returns whether the operation ended before the other one was called.
    pub fn precedes(&self, other: &Operation) -> bool {
        self.ret.is_some_and(|ret| ret < other.call)
    }

    /// Returns whether the result could contradict some order of the operations. A successful write observes nothing.
    /// Most failed operations and all operations without an outcome observe nothing either.
    fn observes(&self) -> bool {
        const LEARNED_BY_FAILING: [&str; 3] = [MISMATCH, "empty", "exhausted"];
        match &self.end {
            End::Unknown | End::Failed(None) => false,
            End::Failed(Some(why)) => why.word().is_some_and(|why| LEARNED_BY_FAILING.contains(&why)),
            End::Done(_) => !WRITES.contains(&self.f.as_str()) && self.f != "delete",
        }
    }
}

/// A recorded history.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// All events of the clients, in their order.
    pub events: Vec<Event>,
    /// The operations that these events describe, in the order of their calls.
    pub operations: Vec<Operation>,
    /// Whether the file has only returns, so that the calls had to be added.
    pub lacks_calls: bool,
}

/// An error in a line of a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadLine {
    /// The line, from 1.
    pub line: u32,
    /// A description of what was found and what is allowed.
    pub message: String,
}

impl fmt::Display for BadLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}", self.line, self.message)
    }
}

impl History {
    /// Returns whether any operation observed something. If none did, every consistency model holds, however the system
    /// behaved.
    pub fn observes(&self) -> bool {
        self.operations.iter().any(Operation::observes)
    }

    /// Returns the first value that was read from a register, although no operation could have written it.
    pub fn unwritten_value(&self) -> Option<&Value> {
        let is_read = |one: &&Operation| matches!(one.f.as_str(), "read" | "get");
        let mut written = Lookup::new();
        for operation in self.operations.iter().filter(|one| one.asked != Value::Nil) {
            let swapped = operation.asked.list().and_then(<[Value]>::last).filter(|_| operation.f == "cas");
            written.insert((&operation.key, swapped.unwrap_or(&operation.asked)), ());
        }
        let mut reads = self.operations.iter().filter(is_read);
        reads.find_map(|read| {
            read.result().filter(|value| **value != Value::Nil && !written.contains_key(&(&read.key, *value)))
        })
    }

    /// Pairs events into operations.
    ///
    /// # Errors
    /// Returns an error if a process calls an operation while it has an open one, or ends an operation that it has not
    /// called. Also returns an error if an operation ends under another name, before its call, or as a write of another
    /// value.
    pub fn of_events(events: Vec<Event>) -> Result<Self, BadLine> {
        let (mut operations, mut pairing) = (Vec::with_capacity(events.len() / 2), Pairing::default());
        for event in &events {
            operations.extend(pairing.add(event)?);
        }
        operations.extend(pairing.unfinished());
        operations.sort_by_cached_key(|operation| operation.call);
        Ok(History { events, operations, lacks_calls: false })
    }

    /// Exchanges a value and nil in all reads and writes. The checkers of registers begin with nil, so they then check
    /// registers that begin with this value. A second call restores the history.
    pub fn exchange_with_nil(&mut self, initial: &Value) {
        let exchange = |value: &mut Value| match value {
            Value::Nil => *value = initial.clone(),
            _ if value == initial => *value = Value::Nil,
            _ => {}
        };
        for operation in &mut self.operations {
            match (operation.f.as_str(), &mut operation.asked, &mut operation.end) {
                ("read" | "get", _, End::Done(value)) | ("write" | "put" | "set", value, _) => exchange(value),
                ("cas", Value::List(both), _) => both.iter_mut().for_each(exchange),
                _ => {}
            }
        }
    }
}

/// Operations that write a value and return only a confirmation.
pub(super) const WRITES: [&str; 5] = ["write", "put", "set", "append", "enqueue"];

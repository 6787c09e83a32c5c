//! Writes events as EDN maps, one per line, as Jepsen stores them. [`crate::format::edn`] can read them.
//!
//! If operations have keys, each value is a pair of a key and a value (`["k1" 5]`), as in `jepsen.independent`. A store
//! becomes one register per key with the operations that Knossos supports (`read`, `write`, `cas`): `get` becomes a
//! read, `put` a write, `delete` a write of nil, and a list with one element becomes that element. If the history
//! contains an append, all values are lists, and `append` is an additional operation. Transactions are written in
//! Elle's format.

use crate::history::{Event, Kind, MISMATCH, Value};
use splitbrain_core::node::SortedMap;
use std::fmt::Write;

/// Returns a history as EDN. As in Jepsen, a compare-and-set that found another value has failed. `promised` is the
/// consistency model that the history declares.
pub fn edn(events: &[Event], promised: Option<&str>) -> String {
    let mut text = String::new();
    let mut asked: SortedMap<u64, Value> = SortedMap::new();
    let shape = Shape::of(events);
    for (index, event) in events.iter().enumerate() {
        if event.kind == Kind::Invoke {
            asked.insert(event.process, shape.asked(event));
        }
        let asked = asked.get(&event.process).cloned().unwrap_or(Value::Nil);
        let mismatch = Value::Word(MISMATCH.to_owned());
        let (kind, value, error) = match (&event.kind, &event.value) {
            (Kind::Ok, Value::Bool(false)) if event.f == "cas" => (Kind::Fail, asked, Some(&mismatch)),
            (Kind::Ok, Value::Bool(true)) if event.f == "cas" => (Kind::Ok, asked, None),
            // Jepsen repeats the written value in the answer.
            (Kind::Ok, Value::Nil) => (Kind::Ok, asked, None),
            (Kind::Ok, value) => (Kind::Ok, shape.result(event, value), event.error.as_ref()),
            (Kind::Invoke | Kind::Fail | Kind::Info, _) => (event.kind, asked, event.error.as_ref()),
        };
        let word = kind.word();
        let _ = write!(text, "{{:index {index}");
        if let Some(time) = event.time {
            let _ = write!(text, ", :time {time}");
        }
        let _ = write!(text, ", :process {}, :type :{word}, :f :{}", event.process, shape.f(event));
        if let Some(key) = event.key.as_ref().filter(|_| shape == Shape::Other) {
            let _ = write!(text, ", :key {key}");
        }
        let _ = write!(text, ", :value {}", shape.keyed(event, value));
        if let Some(error) = error {
            let _ = write!(text, ", :error {error}");
        }
        if let Some(model) = promised.filter(|_| index == 0) {
            let _ = write!(text, ", :consistency :{model}");
        }
        text.push_str("}\n");
    }
    text
}

/// The type of object in a history.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shape {
    /// A store without appends. Each value is a single element.
    Registers,
    /// A store with appends. Each value is a list.
    Lists,
    /// Other objects with keys. Their values are written unchanged.
    Keyed,
    /// Any other history, such as one of transactions.
    Other,
}

impl Shape {
    fn of(events: &[Event]) -> Shape {
        let all = |known: &[&str]| {
            let fits = |event: &Event| event.key.is_some() && known.contains(&event.f.as_str());
            !events.is_empty() && events.iter().all(fits)
        };
        if all(&["get", "put", "delete", "cas"]) {
            Shape::Registers
        } else if all(&["get", "put", "delete", "cas", "append"]) {
            Shape::Lists
        } else if all(&["propose", "learn"]) || all(&["read", "write", "cas"]) {
            Shape::Keyed
        } else {
            Shape::Other
        }
    }

    fn f(self, event: &Event) -> &str {
        match (self, event.f.as_str()) {
            (Shape::Registers | Shape::Lists, "get") => "read",
            (Shape::Registers | Shape::Lists, "put" | "delete") => "write",
            (_, f) => f,
        }
    }

    /// Returns the value that an operation asks for, in the notation of this shape.
    fn asked(self, event: &Event) -> Value {
        let one = |value: &Value| Value::List(vec![value.clone()]);
        match (self, event.f.as_str(), &event.value) {
            (Shape::Lists, "put", value) => one(value),
            (Shape::Lists, "delete", _) => Value::List(Vec::new()),
            (Shape::Lists, "cas", Value::List(both)) => Value::List(both.iter().map(one).collect()),
            (_, _, value) => value.clone(),
        }
    }

    /// Returns the answer to an operation, in the notation of this shape.
    fn result(self, event: &Event, value: &Value) -> Value {
        match (self, event.f.as_str(), value.list()) {
            (Shape::Registers, "get", Some([])) => Value::Nil,
            (Shape::Registers, "get", Some([one])) => one.clone(),
            (_, _, _) => value.clone(),
        }
    }

    /// Combines a value with its key, unless the shape has no keys.
    fn keyed(self, event: &Event, value: Value) -> Value {
        match (self, &event.key) {
            (Shape::Registers | Shape::Lists | Shape::Keyed, Some(key)) => Value::List(vec![key.clone(), value]),
            (Shape::Registers | Shape::Lists | Shape::Keyed, None) | (Shape::Other, _) => value,
        }
    }
}

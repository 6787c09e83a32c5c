//! Converts a history in any format to reads and writes of registers.
//!
//! `read` and `get` are reads; `write`, `put` and `set` are writes; `delete` writes the initial value. A list with one
//! element is treated as this element, because clients of `spec::store` write single elements but read lists.
//! Nil, the empty list and the empty string are the initial value. If operations have no key, there is one register.
//!
//! These models do not cover operations that both read and write, such as compare-and-set and append. An operation of
//! this type is left out if it had no effect and observed nothing. Otherwise the history cannot be checked. This
//! includes a compare-and-set that found another value, because it has observed something.

use super::registers::{Action, Ending, Record, Registers, Timestamp};
use crate::history::{End, History, MISMATCH, Operation, Value};
use splitbrain_core::compact::Lookup;

/// Converts a history.
///
/// # Errors
/// Returns a message if an operation is neither a read nor a write, or if two keys have the same name.
pub fn registers(history: &History) -> Result<Registers, String> {
    let mut records = Vec::with_capacity(history.operations.len());
    let mut named: Lookup<String, Option<&Value>> = Lookup::new();
    for operation in &history.operations {
        let key = operation.key.as_ref();
        let name = name(key);
        if *named.entry(name.clone()).or_insert(key) != key {
            let line = operation.line;
            return Err(format!("two keys are called {name}, one of them on line {line}: which is meant is unknown"));
        }
        records.extend(record(operation)?);
    }
    Ok(Registers::of(&records, true))
}

fn name(key: Option<&Value>) -> String {
    key.map_or_else(|| "the register".to_owned(), Value::name)
}

fn record(operation: &Operation) -> Result<Option<Record>, String> {
    // Only a store (`get`, `put`) returns a value as a list of one element.
    let is_register = matches!(operation.f.as_str(), "read" | "write");
    let text = |value: &Value| if is_register && *value != Value::Nil { Some(value.to_string()) } else { text(value) };
    let action = match (operation.f.as_str(), &operation.end) {
        ("read" | "get", End::Done(seen)) => Action::Read(text(seen)),
        // The read returned nothing, whatever it asked for.
        ("read" | "get", End::Failed(_) | End::Unknown) => Action::Read(None),
        ("write" | "put" | "set", _) => Action::Write(text(&operation.asked)),
        ("delete", _) => Action::Write(None),
        (_, End::Failed(why)) if !is_observation(why.as_ref()) => return Ok(None),
        (name, _) => {
            return Err(format!(
                "`{name}` on line {} is neither a read nor a write: of models weaker than linearizability, only what \
                 follows from that can be said",
                operation.line
            ));
        }
    };
    let time = |time: Option<i64>, place: u32| Timestamp { place: u64::from(place), time };
    Ok(Some(Record {
        process: operation.process,
        key: name(operation.key.as_ref()),
        action,
        call: time(operation.time, operation.call),
        end: match (&operation.end, operation.ret) {
            (End::Done(_), Some(ret)) => Ending::Returned(time(operation.end_time, ret)),
            (End::Failed(_), _) => Ending::Failed,
            (End::Unknown | End::Done(_), _) => Ending::Open,
        },
        line: operation.line,
    }))
}

/// Returns whether an operation failed because it observed another value.
fn is_observation(why: Option<&Value>) -> bool {
    why.and_then(Value::word) == Some(MISMATCH)
}

/// Returns a value as text; `None` is the initial value.
fn text(value: &Value) -> Option<String> {
    match value {
        Value::Nil => None,
        Value::List(elements) => match elements.as_slice() {
            [] => None,
            [one] => text(one),
            _ => Some(value.to_string()),
        },
        Value::Text(words) if words.is_empty() => None,
        Value::Text(_) | Value::Bool(_) | Value::Int(_) | Value::Word(_) | Value::Map(_) | Value::Other(_) => {
            Some(value.to_string())
        }
    }
}

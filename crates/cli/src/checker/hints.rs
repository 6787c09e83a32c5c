//! Explains a value in a register that no write can have put there. It often comes from how a test records its history.

use super::guesses::{self, Unwritten};
use splitbrain_consistency::history::{History, Operation, Value};
use splitbrain_core::compact::Lookup;
use splitbrain_report::history::linearizability::Checked;

/// Adds hints about the first such value. `initial` is the value with which registers begin.
pub(super) fn of_registers(checked: &mut Checked, history: &History, initial: Option<&Value>) {
    let Some(read) = first_unexplained(history, initial) else { return };
    let value = observed(read).expect("it has observed a value");

    let writes = || history.operations.iter().filter(|write| write.key == read.key && written(write).is_some());
    let earlier = || writes().filter(|write| !read.precedes(write));

    let is_lookalike = |other: &&Value| *other != value && other.name() == value.name();
    if let Some(other) = earlier().filter_map(written).find(is_lookalike) {
        let (seen, wrote) = (with_type(value), with_type(other));
        return guesses::add(checked, "hint", format!("{seen} was read, but {wrote} was written: record both alike"));
    }

    let mut parts = value.pairs().into_iter().flatten();
    if let Some((name, _)) = parts.find(|(_, part)| earlier().any(|write| written(write) == Some(part))) {
        let option = format!("--field result=FIELD.{} --ignore-field FIELD", name.name());
        return guesses::add(checked, "hint", format!("only a part of {value} was written: `{option}` selects it"));
    }

    if let Some(write) = earlier().rfind(|write| write.has_failed() && written(write) == Some(value)) {
        let line = write.end_line.unwrap_or(write.line);
        let sentence = format!(
            "the {} of {value} ended as `:fail` on line {line}, which promises that it had no effect: record an \
             unknown outcome, such as a timeout, as `:info`",
            write.f
        );
        guesses::add(checked, "hint", sentence);
    }

    let is_overwritten = writes().any(|write| write.precedes(read) && !write.has_failed());
    match initial {
        None if writes().all(|write| written(write) != Some(value)) => {
            guesses::of_initial(checked, &value.to_string(), Unwritten::Ever);
        }
        None if !is_overwritten => guesses::of_initial(checked, &value.to_string(), Unwritten::Yet),
        _ => {}
    }
}

fn first_unexplained<'h>(history: &'h History, initial: Option<&Value>) -> Option<&'h Operation> {
    // The earliest call of a write of each value. Operations are in the order of their calls.
    let mut earliest = Lookup::new();
    for write in history.operations.iter().rev().filter(|write| !write.has_failed()) {
        earliest.insert((&write.key, written(write)), write);
    }

    history.operations.iter().find(|read| {
        let value = observed(read).filter(|value| **value != Value::Nil && Some(*value) != initial);
        value.is_some() && earliest.get(&(&read.key, value)).is_none_or(|write| read.precedes(write))
    })
}

fn written(operation: &Operation) -> Option<&Value> {
    match operation.f.as_str() {
        "read" | "get" => None,
        "cas" => {
            operation.asked.list()?.last().filter(|new| operation.asked.list().and_then(<[_]>::first) != Some(new))
        }
        _ => Some(&operation.asked),
    }
}

fn observed(operation: &Operation) -> Option<&Value> {
    match (operation.f.as_str(), operation.result()?) {
        ("read" | "get", value) => Some(value),
        ("cas", swapped) if *swapped != Value::Bool(false) => operation.asked.list()?.first(),
        _ => None,
    }
}

fn with_type(value: &Value) -> String {
    let name = match value {
        Value::Int(_) | Value::Other(_) => "number",
        Value::Text(_) => "text",
        Value::Word(_) => "keyword",
        Value::Bool(_) => "boolean",
        Value::Nil | Value::List(_) | Value::Map(_) => "value",
    };
    format!("the {name} {value}")
}

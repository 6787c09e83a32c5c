//! Transactions in our own JSON lines: `"op":"append k1 5; read k2"`, with the values that were read as the answer.
//!
//! They are converted to Elle's format: `:txn` with `[:append "k1" 5]` and `[:r "k2" [1 2]]`. Steps on accounts (`a1`)
//! and rings (`r1/8`) become `[:add "a1" -5]` and `[:relink "r1/8" 2 3]`, which Elle does not know.

use crate::format::fields::kind;
use crate::format::json_lines::Line;
use crate::history::{BadLine, Event, Kind, Value};
use serde_json::{Value as Json, json};
use splitbrain_core::node::SortedMap;

/// Returns whether the lines describe transactions. One line is sufficient if it has several steps, a step that no
/// store has, or the answer of a transaction.
pub fn are_transactions<'a>(mut lines: impl Iterator<Item = &'a Line>) -> bool {
    lines.any(|line| {
        let mut words = line.op.split_whitespace();
        let (f, key) = (words.next().unwrap_or_default(), words.next().unwrap_or_default());
        let answers = match (f, &line.value) {
            ("append", Json::Array(read)) => read.is_empty(),
            ("read", Json::Array(read)) => matches!(read.as_slice(), [one] if one.is_array() || !is_list(key)),
            ("append" | "read", Json::String(word)) => word == ABORTED,
            _ => false,
        };
        line.op.contains(';') || f == "relink" || (f == "add" && !is_list(key)) || answers
    })
}

/// The answer of an aborted transaction, which had no effect.
const ABORTED: &str = "aborted";

fn is_list(key: &str) -> bool {
    key.starts_with('k')
}

/// Converts a step. The flag is true for reads, which have an answer.
fn step(text: &str, line: u32) -> Result<(bool, Value), BadLine> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let number = |word: &str| {
        let wrong = |_| BadLine { line, message: format!("`{word}` in `{}` is not a whole number", text.trim()) };
        word.parse().map(Value::Int).map_err(wrong)
    };
    let step = |f: &str, key: &str, values: Vec<Value>| {
        let start = [Value::Word(f.to_owned()), Value::Text(key.to_owned())];
        Value::List(start.into_iter().chain(values).collect())
    };
    match words.as_slice() {
        ["read", key] => Ok((true, step("r", key, vec![Value::Nil]))),
        ["append", key, element] => Ok((false, step("append", key, vec![number(element)?]))),
        ["add", key, amount] => Ok((false, step("add", key, vec![number(amount)?]))),
        ["relink", key, expected, next] => Ok((false, step("relink", key, vec![number(expected)?, number(next)?]))),
        _ => {
            let text = text.trim();
            let message = format!(
                "`{text}` is not a step of a transaction: expected `read k1`, `append k1 5`, `add a1 -5` or \
                 `relink r1/8 2 3`, joined by `; `"
            );
            Err(BadLine { line, message })
        }
    }
}

/// Converts one line to an event.
pub fn event(read: &Line, line: u32) -> Result<Event, BadLine> {
    let bad = |message: String| BadLine { line, message };
    let kind = kind(&read.kind)
        .ok_or_else(|| bad(format!("`\"type\":{:?}`: expected invoke, ok, fail or info", read.kind)))?;
    let answers = match (&kind, &read.value) {
        (Kind::Ok, Json::String(word)) if word == ABORTED => None,
        (Kind::Ok, Json::Array(answers)) => Some(answers.as_slice()),
        (Kind::Ok, other) => {
            return Err(bad(format!("the transaction answers {other}: expected what it read, or \"{ABORTED}\"")));
        }
        (Kind::Invoke | Kind::Fail | Kind::Info, _) => None,
    };
    let mut steps = read.op.split(';').map(|text| step(text, line)).collect::<Result<Vec<_>, _>>()?;
    let reads = steps.iter().filter(|(reads, _)| *reads).count();
    let (kind, error) = match answers {
        // A faulty protocol may lose a part of a transaction and commit it with too few answers. It is unclear which
        // reads the remaining answers belong to, and Elle treats a read without an answer as a read of nothing.
        Some(answers) if answers.len() != reads => {
            (Kind::Info, Some(Value::Text(format!("{} answers to {reads} reads", answers.len()))))
        }
        None if kind == Kind::Ok => (Kind::Fail, None),
        Some(_) | None => (kind, None),
    };
    let answers = answers.filter(|_| kind == Kind::Ok).unwrap_or_default();
    for ((_, step), answer) in steps.iter_mut().filter(|(reads, _)| *reads).zip(answers) {
        if let Value::List(words) = step {
            let wanted = if is_list(&words[1].name()) { "an array" } else { "a number" };
            let key = words[1].name();
            words[2] =
                value(answer, &key).ok_or_else(|| bad(format!("{key} was read as {answer}: expected {wanted}")))?;
        }
    }
    let value = Value::List(steps.into_iter().map(|(_, step)| step).collect());
    Ok(Event { line, process: read.process, kind, f: "txn".to_owned(), key: None, value, error, time: read.time_ns })
}

fn value(answer: &Json, key: &str) -> Option<Value> {
    if !is_list(key) {
        return answer.as_i64().map(Value::Int);
    }
    answer.as_array()?.iter().map(|element| element.as_i64().map(Value::Int)).collect::<Option<_>>().map(Value::List)
}

/// Removes all steps that are not on lists, and the transactions without other steps. Elle understands the rest. If
/// nothing would be left, returns the events unchanged.
pub fn only_lists(events: &[Event]) -> Vec<Event> {
    let on_list = |step: &Value| step.list().and_then(|words| words.get(1)).is_some_and(|key| is_list(&key.name()));
    let lists = |event: &Event| {
        let steps: Vec<Value> = event.value.list()?.iter().filter(|step| on_list(step)).cloned().collect();
        (!steps.is_empty()).then(|| Event { value: Value::List(steps), ..event.clone() })
    };
    if events.iter().any(|event| event.f != "txn") {
        return events.to_vec();
    }
    let lists: Vec<Event> = events.iter().filter_map(lists).collect();
    if lists.is_empty() { events.to_vec() } else { lists }
}

/// Repairs transactions in EDN that version 0.1 split at spaces: `:f :append, :key "k1", :value ["5;" "read" "k2"]`.
/// Returns `None` if the history contains no such transactions.
///
/// # Errors
/// Returns the first event that is not a valid transaction.
pub fn uncut(events: &[Event]) -> Result<Option<Vec<Event>>, BadLine> {
    let mut asked: SortedMap<u64, String> = SortedMap::new();
    let mut lines = Vec::with_capacity(events.len());
    for event in events {
        let Some(key) = event.key.as_ref().filter(|_| matches!(event.f.as_str(), "read" | "append" | "add" | "relink"))
        else {
            return Ok(None);
        };
        if event.kind == Kind::Invoke {
            let further = match &event.value {
                Value::Nil => Vec::new(),
                Value::List(words) => words.iter().map(Value::name).collect(),
                one => vec![one.name()],
            };
            asked.insert(event.process, [vec![event.f.clone(), key.name()], further].concat().join(" "));
        }
        let (kind, value) = match event.kind {
            Kind::Invoke => ("invoke", Json::Null),
            Kind::Ok => ("ok", as_json(&event.value)),
            Kind::Fail => ("fail", Json::Null),
            Kind::Info => ("info", Json::Null),
        };
        let op = asked.get(&event.process).cloned().unwrap_or_default();
        lines.push((
            Line { time_ns: event.time, process: event.process, kind: kind.to_owned(), op, value, error: None },
            event.line,
        ));
    }
    if !lines.iter().any(|(line, _)| line.op.contains(';')) {
        return Ok(None);
    }
    let events = lines.iter().map(|(line, number)| self::event(line, *number));
    events.collect::<Result<Vec<_>, _>>().map(Some)
}

fn as_json(value: &Value) -> Json {
    match value {
        Value::List(elements) => elements.iter().map(as_json).collect(),
        Value::Int(number) => json!(number),
        // Version 0.1 wrote numbers as strings if any transaction in the history had returned a string.
        Value::Text(text) => text.parse::<i64>().map_or_else(|_| json!(text), |number| json!(number)),
        _ => Json::Null,
    }
}

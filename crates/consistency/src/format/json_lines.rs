//! Our own JSON lines, as `run --out` writes them:
//! `{"time_ns":…,"process":…,"request":"c1#1","type":"ok","op":"get k1","value":[5]}`.
//!
//! `op` contains the name of the operation, the key and the arguments, separated by spaces. These words do not show
//! whether they are numbers or strings, but answers do. If any answer in the history is a string, all words and values
//! become strings, because a store may concatenate `12` and `34`. Otherwise every word that is a valid JSON number
//! becomes a number. So `put k1 5` matches both a read of `"value":5` and a read of `"value":"5"`. The module
//! `own_transactions` reads transactions.

use crate::format::fields::{kind, needs_value};
use crate::format::own_transactions;
use crate::history::{BadLine, Event, Kind, Value};
use serde::Deserialize;

#[derive(Deserialize)]
pub(super) struct Line {
    #[serde(default)]
    pub time_ns: Option<i64>,
    pub process: u64,
    #[serde(rename = "type")]
    pub kind: String,
    pub op: String,
    #[serde(default)]
    pub value: serde_json::Value,
    #[serde(default)]
    pub error: Option<serde_json::Value>,
}

/// How words and answers are converted to comparable values.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Words {
    /// Words that are valid numbers become numbers.
    Numbers,
    /// All words and numbers become strings.
    Strings,
}

/// Returns the events of a text.
///
/// # Errors
/// Returns the first line that is not an event.
pub fn events(text: &str) -> Result<Vec<Event>, BadLine> {
    let lines = text.lines().zip(1..).filter(|(line, _)| !line.trim().is_empty());
    let lines: Vec<(Line, u32)> =
        lines.map(|(line, number)| Ok((read(line, number)?, number))).collect::<Result<_, _>>()?;
    if own_transactions::are_transactions(lines.iter().map(|(line, _)| line)) {
        return lines.iter().map(|(line, number)| own_transactions::event(line, *number)).collect();
    }
    let words = match lines.iter().any(|(line, _)| shows_string(&line.value)) {
        true => Words::Strings,
        false => Words::Numbers,
    };
    lines.iter().map(|(line, number)| event(line, *number, words)).collect()
}

/// Returns whether a text begins with such lines. Other tools have only the name of the operation in `op`.
pub(super) fn are_own(head: &str) -> bool {
    let events = head.lines().take(100).filter_map(|line| serde_json::from_str::<serde_json::Value>(line).ok());
    let is_name = |op: &str| op.starts_with(char::is_alphabetic) && !op.contains(' ');
    let mut with_op = events.take_while(|event| event["op"].is_string());
    with_op.any(|event| !event["op"].as_str().is_some_and(is_name) || event["request"].is_string())
}

const SHAPE: &str = r#"expected `{"process":0,"type":"invoke","op":"get k1"}`"#;

fn read(text: &str, line: u32) -> Result<Line, BadLine> {
    let read: Line = serde_json::from_str(text).map_err(|error| {
        let what = error.to_string();
        let what = what.split(" at line ").next().unwrap_or_default();
        BadLine { line, message: format!("column {}: {what}: {SHAPE}", error.column()) }
    })?;
    let f = read.op.split_whitespace().next().unwrap_or_default();
    if read.kind == "ok" && read.value.is_null() && needs_value(f, Kind::Ok, true) && !text.contains("\"value\"") {
        return Err(BadLine { line, message: format!("`value` is missing: expected the result of `{f}`, or null") });
    }
    Ok(read)
}

fn shows_string(answer: &serde_json::Value) -> bool {
    match answer {
        serde_json::Value::String(_) => true,
        serde_json::Value::Array(elements) => elements.iter().any(shows_string),
        _ => false,
    }
}

fn event(read: &Line, line: u32, how: Words) -> Result<Event, BadLine> {
    let bad = |message: String| BadLine { line, message };
    let kind = kind(&read.kind)
        .ok_or_else(|| bad(format!("`\"type\":{:?}`: expected invoke, ok, fail or info", read.kind)))?;
    let mut words = read.op.split_whitespace();
    let Some(f) = words.next() else { return Err(bad(format!("`op` is empty: {SHAPE}"))) };
    // The `op` of an echo is only a number, without the name of an operation.
    let says = f.parse::<u64>().is_ok();
    let key = words.next().map(|key| Value::Text(key.to_owned()));
    let f = if says { "say" } else { f };
    let words = says.then_some(read.op.as_str()).into_iter().chain(words);
    let mut asked: Vec<Value> = words.map(|word| how.word(word)).collect();
    let asked = match asked.len() {
        0 => Value::Nil,
        1 => asked.remove(0),
        _ => Value::List(asked),
    };
    // For reads, a boolean is data that must equal a written word. For other operations, it says whether they
    // succeeded.
    let value = match (&read.value, f) {
        (serde_json::Value::Bool(yes), "get" | "read" | "dequeue") => how.word(&yes.to_string()),
        (answer, _) => how.answer(answer),
    };
    let value = if kind == Kind::Ok { value } else { asked };
    let error = read.error.as_ref().map(|error| Words::Strings.answer(error));
    Ok(Event { line, process: read.process, kind, f: f.to_owned(), key, value, error, time: read.time_ns })
}

impl Words {
    fn word(self, word: &str) -> Value {
        match (self, serde_json::from_str::<serde_json::Number>(word)) {
            (Words::Numbers, Ok(number)) => self.number(&number),
            (Words::Numbers, Err(_)) | (Words::Strings, _) => Value::Text(word.to_owned()),
        }
    }

    fn number(self, number: &serde_json::Number) -> Value {
        match number.as_i64().filter(|_| self == Words::Numbers) {
            Some(number) => Value::Int(number),
            None => Value::Text(number.to_string()),
        }
    }

    /// Converts an answer. The recursion is safe because `serde_json` accepts at most 128 nested levels.
    fn answer(self, json: &serde_json::Value) -> Value {
        match json {
            serde_json::Value::Null => Value::Nil,
            serde_json::Value::Bool(yes) => Value::Bool(*yes),
            serde_json::Value::Number(number) => self.number(number),
            serde_json::Value::String(text) => Value::Text(text.clone()),
            serde_json::Value::Array(elements) => {
                Value::List(elements.iter().map(|element| self.answer(element)).collect())
            }
            serde_json::Value::Object(map) => {
                Value::Map(map.iter().map(|(key, inner)| (Value::Text(key.clone()), self.answer(inner))).collect())
            }
        }
    }
}

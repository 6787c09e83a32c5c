//! Formats that list the transactions of each session, without any times.
//!
//! - Plume and PolySI: one step per line, `r(key,value,session,transaction)` or `w(…)`. Transaction -1 is aborted.
//! - AWDIT: one step per line, `r key value` or `w …`, with `-----` between transactions and `=====` between sessions.
//! - dbcop's text: `[x:=1 y==2 z==?]`, with `!` after an aborted transaction and `---` between sessions.
//! - dbcop's JSON: `[[{"events":[{"Write":{"variable":0,"version":1}}],"committed":true}]]`, perhaps in a field `data`.
//! - dbcop's older `history.bincode`.
//!
//! In the last two, the "line" of a transaction is its number in the file.

use crate::format::fields::quoted;
use crate::format::json::invalid;
use crate::history::{BadLine, Event, Kind, Value};
use serde::Deserialize;
use splitbrain_core::compact::{Lookup, LookupSet};

fn step(writes: bool, key: Value, value: Value) -> Value {
    Value::List(vec![Value::Word(if writes { "w" } else { "r" }.to_owned()), key, value])
}

fn transaction(process: u64, line: u32, is_committed: bool, steps: Vec<Value>) -> Event {
    let kind = if is_committed { Kind::Ok } else { Kind::Fail };
    Event { line, process, kind, f: "txn".to_owned(), key: None, value: Value::List(steps), error: None, time: None }
}

fn number(text: &str) -> Option<Value> {
    let number: i128 = text.trim().parse().ok()?;
    Some(i64::try_from(number).map_or_else(|_| Value::Other(number.to_string()), Value::Int))
}

/// Interleaves the sessions evenly, because the search begins with the order of the events.
fn interleaved(mut events: Vec<Event>) -> Vec<Event> {
    let mut counts: Lookup<u64, (u64, u64)> = Lookup::new();
    events.iter().for_each(|event| counts.entry(event.process).or_default().1 += 1);
    let mut ranked = Vec::with_capacity(events.len());
    for event in events.drain(..) {
        let (done, all) = counts.entry(event.process).or_default();
        ranked.push(((*done << 32) / *all, event));
        *done += 1;
    }
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.into_iter().map(|(_, event)| event).collect()
}

pub(super) fn plume(text: &str) -> Result<Vec<Event>, BadLine> {
    let parse = |text: &str| {
        let (kind @ ("r" | "w"), fields) = text.trim().strip_suffix(')')?.split_once('(')? else { return None };
        let [key, value, session, id] = fields.split(',').map(str::trim).collect::<Vec<_>>()[..] else { return None };
        Some((step(kind == "w", number(key)?, number(value)?), session.parse::<u64>().ok()?, id.parse::<i128>().ok()?))
    };
    let (mut found, mut places) = (Vec::new(), Lookup::new());
    for (text, line) in text.lines().zip(1..).filter(|(text, _)| !text.trim().is_empty()) {
        let message =
            || format!("{} is not a step: expected `r(key,value,session,transaction)` or `w(…)`", quoted(text));
        let (step, session, id) = parse(text).ok_or_else(|| BadLine { line, message: message() })?;
        let place = if id == -1 { found.len() } else { *places.entry((session, id)).or_insert(found.len()) };
        found.resize(found.len().max(place + 1), (session, line, id != -1, Vec::new()));
        found[place].3.push(step);
    }
    // A first transaction that sets every key to 0 is the initial state, which precedes all sessions.
    let sets_zero = |step: &Value| matches!(step.list(), Some([f, _, Value::Int(0)]) if f.word() == Some("w"));
    if found.len() > 1 && found[0].3.iter().all(sets_zero) {
        found.remove(0);
    }
    Ok(interleaved(found.into_iter().map(|(session, line, ok, steps)| transaction(session, line, ok, steps)).collect()))
}

/// Reads a line of AWDIT's format.
pub(super) fn awdit_step(text: &str) -> Option<Value> {
    let [kind @ ("r" | "w"), key, value] = text.split_whitespace().collect::<Vec<_>>()[..] else { return None };
    Some(step(kind == "w", number(key)?, number(value)?))
}

pub(super) fn awdit(text: &str) -> Result<Vec<Event>, BadLine> {
    let (mut events, mut session, mut steps, mut begin) = (Vec::new(), 1, Vec::new(), 0);
    for (text, line) in text.lines().map(str::trim).chain(["="]).zip(1..).filter(|(text, _)| !text.is_empty()) {
        let ends_session = text.bytes().all(|byte| byte == b'=');
        if ends_session || text.bytes().all(|byte| byte == b'-') {
            events.extend((!steps.is_empty()).then(|| transaction(session, begin, true, std::mem::take(&mut steps))));
            session += u64::from(ends_session);
            continue;
        }

        let expected = "`r KEY VALUE` or `w KEY VALUE` with integers, `-----` or `=====`";
        let message = || format!("{} is not a step: expected {expected}", quoted(text));
        begin = if steps.is_empty() { line } else { begin };
        steps.push(awdit_step(text).ok_or_else(|| BadLine { line, message: message() })?);
    }
    Ok(interleaved(events))
}

/// In dbcop, version 0 of a key is its initial value, unless somebody writes that version.
fn with_initial_zeros(mut events: Vec<Event>) -> Vec<Event> {
    let mut written = LookupSet::new();
    for step in events.iter().filter_map(|event| event.value.list()).flatten() {
        if let Some([f, key, Value::Int(0)]) = step.list() {
            written.extend((f.word() == Some("w")).then(|| key.clone()));
        }
    }
    for event in &mut events {
        let Value::List(steps) = &mut event.value else { continue };
        for step in steps {
            if let Value::List(words) = step
                && let [_, key, value @ Value::Int(0)] = &mut words[..]
                && !written.contains(key)
            {
                *value = Value::Nil;
            }
        }
    }
    events
}

pub(super) fn dbcop_text(text: &str) -> Result<Vec<Event>, BadLine> {
    let parse = |word: &str| {
        let (key, value) = word.split_once(":=").or_else(|| word.split_once("=="))?;
        let value = if word.ends_with("==?") { Value::Nil } else { number(value)? };
        let is_name = !key.is_empty() && key.chars().all(|c| c.is_alphanumeric() || c == '_');
        is_name.then(|| step(word.contains(":="), Value::Word(key.to_owned()), value))
    };
    let (mut events, mut session) = (Vec::new(), 1);
    for (text, line) in text.lines().zip(1..) {
        let mut rest = text.split("//").next().unwrap_or_default().trim();
        if !rest.is_empty() && rest.bytes().all(|byte| byte == b'-') {
            (session, rest) = (session + 1, "");
        }
        while !rest.is_empty() {
            let message = || format!("{} is not a transaction: expected one such as `[x:=1 y==2 z==?]`", quoted(rest));
            let bad = || BadLine { line, message: message() };
            let (inner, after) = rest.strip_prefix('[').and_then(|rest| rest.split_once(']')).ok_or_else(bad)?;
            let steps = inner.split_whitespace().map(parse).collect::<Option<_>>().ok_or_else(bad)?;
            events.push(transaction(session, line, !after.starts_with('!'), steps));
            rest = after.strip_prefix('!').unwrap_or(after).trim_start();
        }
    }
    Ok(interleaved(with_initial_zeros(events)))
}

#[derive(Deserialize)]
struct Wrapped {
    data: Vec<Vec<Transaction>>,
}

#[derive(Deserialize)]
struct Transaction {
    events: Vec<Step>,
    #[serde(alias = "success")]
    committed: bool,
}

#[derive(Deserialize)]
enum Step {
    Read {
        variable: serde_json::Value,
        version: serde_json::Value,
    },
    Write {
        variable: serde_json::Value,
        version: serde_json::Value,
    },
    #[serde(untagged)]
    Old {
        write: bool,
        variable: u64,
        value: u64,
        success: bool,
    },
}

fn of_dbcop(sessions: Vec<Vec<Transaction>>) -> Vec<Event> {
    let convert = |one: Step| match one {
        Step::Read { variable, version } => Some(step(false, (&variable).into(), (&version).into())),
        Step::Write { variable, version } => Some(step(true, (&variable).into(), (&version).into())),
        Step::Old { write, variable, value, success } => {
            success.then(|| step(write, Value::Int(variable as i64), Value::Int(value as i64)))
        }
    };
    let mut events = Vec::new();
    for (transactions, session) in sessions.into_iter().zip(1..) {
        for one in transactions {
            let steps = one.events.into_iter().filter_map(convert).collect();
            events.push(transaction(session, events.len() as u32 + 1, one.committed, steps));
        }
    }
    interleaved(with_initial_zeros(events))
}

pub(super) fn dbcop_json(text: &str) -> Result<Vec<Event>, BadLine> {
    let sessions = match text.trim_start().starts_with('{') {
        true => serde_json::from_str(text).map(|wrapped: Wrapped| wrapped.data),
        false => serde_json::from_str(text),
    };
    sessions.map(of_dbcop).map_err(|error| invalid(&error, 1, "dbcop's sessions, each a list of transactions"))
}

/// Bincode with little-endian integers of a fixed size. The file has only these, booleans and lists.
struct Bytes<'b>(&'b [u8]);

impl Bytes<'_> {
    fn number(&mut self) -> Option<u64> {
        Some(u64::from_le_bytes(self.0.split_off(..8)?.try_into().ok()?))
    }

    fn flag(&mut self) -> Option<bool> {
        self.0.split_off_first().filter(|byte| **byte < 2).map(|byte| *byte == 1)
    }

    fn list<T>(&mut self, element: impl Fn(&mut Self) -> Option<T>) -> Option<Vec<T>> {
        (0..self.number()?).map(|_| element(self)).collect()
    }

    /// Skips five parameters, a description and two dates.
    fn header(&mut self) -> Option<()> {
        self.0.split_off(..40)?;
        let mut text = || self.list(|bytes| bytes.0.split_off_first().copied());
        [text()?, text()?, text()?][1..].iter().all(|date| date.get(4) == Some(&b'-')).then_some(())
    }

    fn transaction(&mut self) -> Option<Transaction> {
        let events = self.list(|from| {
            Some(Step::Old {
                write: from.flag()?,
                variable: from.number()?,
                value: from.number()?,
                success: from.flag()?,
            })
        })?;
        Some(Transaction { events, committed: self.flag()? })
    }
}

pub(super) fn is_bincode(bytes: &[u8]) -> bool {
    bytes.get(47) == Some(&0) && Bytes(bytes).header().is_some()
}

pub(super) fn dbcop_bincode(bytes: &[u8]) -> Result<Vec<Event>, BadLine> {
    let mut rest = Bytes(bytes);
    let sessions = rest.header().and_then(|()| rest.list(|session| session.list(Bytes::transaction)));
    let message = format!("byte {}: expected a complete history of dbcop in bincode", bytes.len() - rest.0.len());
    sessions.filter(|_| rest.0.is_empty()).map(of_dbcop).ok_or(BadLine { line: 1, message })
}

//! Creates events from their fields, which are the same in EDN, in JSON and in Jepsen's logs.

use crate::format::layout::{Layout, OtherField};
use crate::format::meaning::{Meaning, letters};
use crate::format::stamp::{self, HALF_A_DAY, Scale, Stamp};
use crate::format::whole::Call;
use crate::history::{BadLine, Event, Kind, Value, WRITES};
use crate::linearizable::translate::Model;
use crate::workloads::{FINAL_READ, Workload};
use std::collections::{BTreeMap, BTreeSet};

/// The number of the first process that has a name instead of a number.
const FIRST_NAMED: u64 = 1_000_000;

/// The fields of Jepsen and splitbrain that no checker needs.
pub(super) const UNNEEDED: [&str; 5] = ["node", "exception", "request", "consistency", "simulator"];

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
    /// The first line whose time is earlier than one above it.
    pub first_early: Option<u32>,
    /// The last line, if it was skipped because it ends in the middle of an event.
    pub cut_line: Option<u32>,
    /// The meanings of the fields.
    pub layout: Layout,
    /// Whether each line is a whole operation. The first one decides.
    pub(super) has_whole_operations: Option<bool>,
    /// The calls of those in the current chunk.
    pub(super) calls: Vec<Call>,
    pub(super) is_json: bool,
    /// The time of each event of the current chunk, unless the format has no other times than those in its events.
    pub(super) stamps: Vec<Option<Stamp>>,
    /// The first time in a field, with its line.
    pub(super) first_time: Option<(Stamp, Scale, u32)>,
    pub(super) has_calls: bool,
    /// Whether a logger of Jepsen has written an event, and whether the next line may continue an error.
    pub(super) has_logger: bool,
    pub(super) is_in_error: bool,
}

/// The fields of an event. A missing process is 0, and a missing `f` is `txn`, as in Elle.
#[derive(Default)]
pub(super) struct Fields {
    pub process: Option<Value>,
    kind: Option<Value>,
    pub f: Option<Value>,
    pub key: Option<Value>,
    pub value: Option<Value>,
    error: Option<Value>,
    time: Option<Value>,
    is_final: Option<Value>,
    /// A time that is compared with other times, but has no known unit.
    timestamp: Option<Value>,
    index: Option<Value>,
    result: Option<Value>,
    start: Option<Value>,
    end: Option<Value>,
    pub others: Vec<OtherField>,
    /// Whether the event has a map as its input or output.
    pub is_of_porcupine: bool,
}

impl Fields {
    /// Returns the place for a field, or `None` if no checker needs it.
    pub fn named(&mut self, name: &str, notes: &Notes) -> Option<&mut Option<Value>> {
        Some(match name {
            _ if !notes.layout.given.is_empty() && notes.layout.explains(name) => self.other(name),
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
            // A whole operation may have no type that shows its failure.
            "exception" if notes.has_whole_operations != Some(false) => self.other(name),
            // Without a process, the node may be the client.
            _ if UNNEEDED.contains(&name) && (notes.layout.has_process || name != "node") => return None,
            _ => self.other(name),
        })
    }

    /// Stores a field. One that cannot be parsed is an error only if its name has a meaning.
    pub fn set<E>(&mut self, name: &str, notes: &Notes, parse: impl FnOnce() -> Result<Value, E>) -> Result<(), E> {
        let Some(field) = self.named(name, notes) else { return Ok(()) };
        match parse() {
            Err(error) if Meaning::of(name).is_some() || notes.layout.explains(name) => return Err(error),
            parsed => *field = parsed.ok(),
        }
        Ok(())
    }

    fn other(&mut self, name: &str) -> &mut Option<Value> {
        let place = self.others.iter().position(|other| other.name == name).unwrap_or(self.others.len());
        if place == self.others.len() {
            self.others.push(OtherField { name: name.to_owned(), value: None });
        }
        &mut self.others[place].value
    }

    pub fn place_of(&mut self, meaning: Meaning) -> &mut Option<Value> {
        match meaning {
            Meaning::Process => &mut self.process,
            Meaning::Type => &mut self.kind,
            Meaning::F => &mut self.f,
            Meaning::Key => &mut self.key,
            Meaning::Value => &mut self.value,
            Meaning::Result => &mut self.result,
            Meaning::Error => &mut self.error,
            Meaning::Time if self.time.is_some() => &mut self.time,
            Meaning::Time => &mut self.timestamp,
            Meaning::Start => &mut self.start,
            Meaning::End => &mut self.end,
        }
    }

    pub fn lacks(&mut self, meaning: Meaning) -> bool {
        self.place_of(meaning).is_none()
    }

    /// Takes the process, the type, the name, the value and perhaps an error, in this order.
    pub fn of_tuple(values: impl IntoIterator<Item = Value>) -> Fields {
        let mut values = values.into_iter();
        let [process, kind, f, value, error] = std::array::from_fn(|_| values.next());
        Fields { process, kind, f, value, error, ..Fields::default() }
    }

    /// Returns the event, or `None` if it does not belong to a client. `names` lists all its fields for an error.
    pub fn event(
        &mut self,
        line: u32,
        notes: &mut Notes,
        names: &dyn Fn() -> Vec<String>,
    ) -> Result<Option<Event>, BadLine> {
        let place = Place { line, colon: if notes.is_json { "" } else { ":" }, names };
        if !self.others.is_empty() {
            self.place_others(&mut notes.layout).map_err(|message| BadLine { line, message })?;
        }

        if self.kind.is_none() && self.misses_key() {
            self.error = None;
            self.result = Some(Value::Nil);
            self.value = None;
        }

        let kind = self.kind();
        let f = self.take_name(&place);
        let Some(process) = self.client(kind, f.as_deref().unwrap_or("txn"), notes, &place)? else { return Ok(None) };
        let kind = kind.ok_or_else(|| {
            let expected = "`:invoke`, `:ok`, `:fail` or `:info`, or else the fields `:start` and `:end`"
                .replace(':', place.colon);
            place.wrong(Meaning::Type, self.kind.as_ref(), &expected)
        })?;
        let f = f?;
        notes.has_calls |= kind == Kind::Invoke;

        if matches!(self.value, Some(Value::Map(_))) && Model::KeyValue.operations().contains(&f.as_str()) {
            self.take_key_from_value(&mut notes.layout);
        }
        let has_span = self.start.is_some() && !notes.has_calls && !notes.layout.keeps_lines;
        let is_whole = *notes.has_whole_operations.get_or_insert(has_span);
        let call = is_whole.then(|| self.call(&f, kind, notes, &place)).transpose()?;
        if self.result.is_some() && kind == Kind::Ok {
            self.take_result(&f);
        }

        // Jepsen leaves out a value that says nothing. If it is needed, nil in its place would hide every mistake.
        if self.value.is_none() && needs_value(&f, kind, notes.has_calls) {
            let expected = format!("it in the `{}` of a `{f}`, even if it is nil", kind.word());
            return Err(place.wrong(Meaning::Value, None, &expected));
        }

        let stamp = if is_whole { None } else { self.stamp(kind, notes, &place)? };
        notes.stamps.push(stamp);
        notes.calls.extend(call);
        if !self.others.is_empty() {
            self.note_unknown(process, kind, notes);
        }

        let (value, time) = (self.value.take().unwrap_or(Value::Nil), self.time.as_ref().and_then(Value::int));
        Ok(Some(Event { line, process, kind, f, key: self.key.take(), value, error: self.error.take(), time }))
    }

    /// Returns the time of an event, or else its index. With `--order lines`, a time may be anything.
    fn stamp(&self, kind: Kind, notes: &mut Notes, place: &Place) -> Result<Option<Stamp>, BadLine> {
        let own_end = if kind == Kind::Invoke { (Meaning::Start, &self.start) } else { (Meaning::End, &self.end) };
        let times = [(Meaning::Time, &self.time), (Meaning::Time, &self.timestamp), own_end];
        match times.into_iter().find(|(_, time)| !matches!(time, None | Some(Value::Nil))) {
            Some((_, time)) if notes.layout.keeps_lines => Ok(time.as_ref().and_then(stamp::stamp)),
            Some((meaning, time)) => place.time(meaning, time.as_ref(), notes).map(Some),
            None => Ok(self.index.as_ref().and_then(stamp::stamp)),
        }
    }

    /// Returns whether a read reports a missing key as its error. As an unknown outcome, that would hide a lost write.
    fn misses_key(&self) -> bool {
        let says = |field: &Option<Value>, words: &[&str]| {
            field.as_ref().and_then(Value::word).is_some_and(|word| words.contains(&letters(word).as_str()))
        };
        says(&self.f, &["read", "get"])
            && says(&self.error, &["notfound", "keynotfound", "nosuchkey", "keydoesnotexist", "errnokey"])
    }

    /// Returns the type. A whole operation needs none: its outcome is unknown if it has an error or never ended.
    fn kind(&self) -> Option<Kind> {
        if let Some(written) = &self.kind {
            return written.word().and_then(kind).or_else(|| foreign_kind(written));
        }

        // Go prints a missing error as `<nil>`, Python as `None`, and C as 0.
        let is_error = |error: &Value| match error {
            Value::Nil | Value::Bool(false) | Value::Int(0) => false,
            Value::List(items) => !items.is_empty(),
            _ => !error.word().is_some_and(|word| {
                word.is_empty() || ["nil", "none", "null", "ok", "0", "success"].contains(&letters(word).as_str())
            }),
        };
        let is_open = matches!(self.end, None | Some(Value::Nil | Value::Int(-1)));
        self.start.as_ref().map(|_| if is_open || self.error.iter().any(is_error) { Kind::Info } else { Kind::Ok })
    }

    fn take_name(&mut self, place: &Place) -> Result<String, BadLine> {
        const PORCUPINE: &str = "`Op`, `Key` and `Value` in `Input`; of Porcupine's operations, only those of a \
                                 key-value store are known";
        match self.f.take() {
            Some(f) if f.word() == Some("read") && self.is_final == Some(Value::Bool(true)) => Ok(FINAL_READ.into()),
            Some(Value::Word(f) | Value::Text(f)) => Ok(in_usual_case(f)),
            other if self.is_of_porcupine => Err(place.wrong(Meaning::F, other.as_ref(), PORCUPINE)),
            None | Some(Value::Nil) => Ok("txn".to_owned()),
            other if place.colon.is_empty() => Err(place.wrong(Meaning::F, other.as_ref(), "a name such as `read`")),
            other => Err(place.wrong(Meaning::F, other.as_ref(), "a keyword such as `:read`")),
        }
    }

    /// Returns the number of the process, or `None` if it is no client.
    fn client(&self, kind: Option<Kind>, f: &str, notes: &mut Notes, place: &Place) -> Result<Option<u64>, BadLine> {
        notes.layout.has_process = self.process.is_some();
        let name = match &self.process {
            None | Some(Value::Nil) => return Ok(Some(0)),
            Some(Value::Int(process @ 0..)) => return Ok(Some(*process as u64)),
            Some(Value::Word(name) | Value::Text(name)) => name,
            other => return Err(place.wrong(Meaning::Process, other.as_ref(), "a number from 0, or a name")),
        };
        if let Some(number) =
            name.parse::<u64>().ok().filter(|number| *number < FIRST_NAMED && number.to_string() == *name)
        {
            return Ok(Some(number));
        }

        // Processes that inject faults only ever report `info`.
        let changes = WRITES.contains(&f) || matches!(f, "txn" | "cas" | "add");
        let is_client = notes.names.contains_key(name) || changes || self.start.is_some();
        if name.contains("nemesis") || (kind == Some(Kind::Info) && !is_client) {
            return Ok(None);
        }
        let next = FIRST_NAMED + notes.names.len() as u64;
        Ok(Some(*notes.names.entry(name.clone()).or_insert(next)))
    }

    /// Returns the call of a line that is a whole operation.
    fn call(&self, f: &str, kind: Kind, notes: &mut Notes, place: &Place) -> Result<Call, BadLine> {
        if kind == Kind::Invoke {
            return Err(place.wrong(Meaning::Type, self.kind.as_ref(), "a whole operation, like the first one"));
        }

        if let Some(units) = notes.layout.different_units().filter(|_| notes.first_time.is_none()) {
            return Err(BadLine {
                line: place.line,
                message: format!("{units} have different units: expected times in one unit"),
            });
        }

        let start = place.time(Meaning::Start, self.start.as_ref(), notes)?;
        // An operation with an unknown outcome can take effect at any later time, so its end says nothing.
        let end = if kind == Kind::Info { start } else { place.time(Meaning::End, self.end.as_ref(), notes)? };
        if end < start {
            return Err(place.wrong(Meaning::End, self.end.as_ref(), "a time from the start on"));
        }

        let asked = self.value.clone().filter(|_| !matches!(f, "read" | "get")).unwrap_or(Value::Nil);
        // Porcupine writes the number 0 for a client that nobody has set.
        let has_client = notes.layout.has_process && !self.is_of_porcupine;
        Ok(Call { asked, start, end, has_client })
    }

    /// Replaces the argument of a successful operation by its result. That of a write only confirms it.
    fn take_result(&mut self, f: &str) {
        let is_open = matches!(self.value, None | Some(Value::Nil)) || self.is_of_porcupine;
        let is_answer = match &self.result {
            Some(Value::Bool(_)) => f == "cas",
            Some(Value::List(_)) => f == "txn" && self.start.is_some(),
            _ => false,
        };
        let is_plain = |result: &Value| ["", "nil", "ok", "true"].contains(&result.name().to_lowercase().as_str());
        let confirms = self.kind.is_some() || self.result == self.value || self.result.iter().all(is_plain);

        if !WRITES.contains(&f) && (is_answer || is_open) {
            self.value = self.result.take();
        } else if !WRITES.contains(&f) || !confirms {
            *self.other(Meaning::Result.word()) = self.result.take();
        }
    }
}

/// What an error in an event needs.
struct Place<'p> {
    line: u32,
    /// What stands before the name of a field.
    colon: &'static str,
    names: &'p dyn Fn() -> Vec<String>,
}

impl Place<'_> {
    /// Reads a time that can be compared with the others of the file.
    fn time(&self, meaning: Meaning, time: Option<&Value>, notes: &mut Notes) -> Result<Stamp, BadLine> {
        const FORMS: &str = "a number or a date such as `2025-01-31 23:59:58.5 +0100`, with UTC or an offset as zone";
        let (stamp, scale) = time.and_then(stamp::read).ok_or_else(|| self.wrong(meaning, time, FORMS))?;

        let (first, usual, line) = *notes.first_time.get_or_insert((stamp, scale, self.line));
        if scale != usual {
            return Err(self.wrong(meaning, time, &format!("{}, as on line {line}", usual.words())));
        }
        if scale == Scale::OfDay && (stamp - first).abs() > HALF_A_DAY {
            return Err(self.wrong(meaning, time, &format!("a date too: midnight may have passed since line {line}")));
        }
        Ok(stamp)
    }

    fn wrong(&self, meaning: Meaning, found: Option<&Value>, expected: &str) -> BadLine {
        let (colon, field) = (self.colon, meaning.word());
        let message = match found {
            Some(found) => format!("`{colon}{field}` is {}: expected {expected}", quoted(&found.to_string())),
            None => format!(
                "`{colon}{field}` is missing: expected {expected}; found {}. `--field {field}=NAME` reads it from \
                 another field",
                quoted(&(self.names)().join(", "))
            ),
        };
        BadLine { line: self.line, message }
    }
}

/// Turns `Put` into `put`. A name that no model has stays as it is.
fn in_usual_case(f: String) -> String {
    if !f.bytes().any(|byte| byte.is_ascii_uppercase()) {
        return f;
    }
    let objects = Model::ALL.iter().flat_map(|(_, model)| model.operations());
    let mut known = objects.chain(Workload::ALL.iter().flat_map(|(_, workload)| workload.operations()));
    known.find(|known| known.eq_ignore_ascii_case(&f)).map_or(f, |known| (*known).to_owned())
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

/// Parses the types of other tools. `error` is none, because it does not say whether the operation had an effect.
fn foreign_kind(written: &Value) -> Option<Kind> {
    match written.name().to_ascii_lowercase().as_str() {
        "call" => Some(Kind::Invoke),
        "true" | "success" => Some(Kind::Ok),
        "false" | "failed" => Some(Kind::Fail),
        "timeout" | "unknown" => Some(Kind::Info),
        other => kind(other),
    }
}

/// Quotes the first 60 characters of a text.
pub(super) fn quoted(text: &str) -> String {
    text.char_indices().nth(60).map_or_else(|| format!("`{text}`"), |(end, _)| format!("`{}…`", &text[..end]))
}

//! Detects the format of a history and reads it.

use crate::format::chunks::{Chunks, Cut, count_lines, last_event};
use crate::format::fields::{Notes, quoted};
use crate::format::stamp::Stamp;
use crate::format::times::Timeline;
use crate::format::{
    edn, independent, jepsen_log, json, json_lines, own_transactions, promised, sessions, ties, whole,
};
use crate::history::{BadLine, Event, History, Kind, Operation, Value, WRITES};
use crate::workloads::FINAL_READ;
use splitbrain_core::compact::Lookup;
use std::io::Read;

/// A format of recorded histories.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Jepsen's `jepsen.log` or `history.txt`: `0 :invoke :read nil`.
    JepsenLog,
    /// EDN maps or tuples, as Jepsen, Knossos and Elle store them: `{:process 0, :type :invoke, :f :read}`.
    Edn,
    /// One JSON object per line, with Jepsen's fields or with those of `run --out`.
    JsonLines,
    /// A JSON array of objects with Jepsen's fields.
    Json,
    /// The text of Plume and PolySI: `w(1,2,0,0)`.
    Plume,
    /// dbcop's text, JSON or bincode.
    Dbcop,
    /// The text of AWDIT's tests: `w 1 2`.
    Awdit,
}

impl Format {
    /// All formats with their names on the command line.
    pub const ALL: &'static [(&'static str, Format)] = &[
        ("jepsen-log", Format::JepsenLog),
        ("edn", Format::Edn),
        ("jsonl", Format::JsonLines),
        ("json", Format::Json),
        ("plume", Format::Plume),
        ("polysi", Format::Plume),
        ("dbcop", Format::Dbcop),
        ("awdit", Format::Awdit),
    ];

    /// Returns the name on the command line.
    pub fn word(self) -> &'static str {
        Format::ALL.iter().find(|(_, format)| *format == self).map_or("", |(word, _)| word)
    }

    /// Detects the format of a text by its beginning.
    ///
    /// # Errors
    /// Returns an error if the text is empty or matches none of the formats.
    pub fn of(text: &str) -> Result<Format, BadLine> {
        let text = &*jepsen_log::without_colours(text);
        let Some((first, line)) = content(text).next() else {
            return Err(BadLine { line: 1, message: "the file is empty: expected a history".to_owned() });
        };
        let start = squeezed(text);
        let begins = |all: &[&str]| all.iter().any(|one| start.starts_with(one));
        let name = start.trim_start_matches('-').strip_prefix('[').unwrap_or_default();
        let operator = name.trim_start_matches(|c: char| c.is_alphanumeric() || c == '_').get(..2);
        let step = content(text).find(|(line, _)| !line.trim_matches(['-', '=']).is_empty());
        // A log may begin with a date or a level in brackets.
        let has_prefix = first.starts_with(['[', '(', '#']) && !first.contains('{') && !first.ends_with([']', ')']);
        let has_events = || text.lines().any(jepsen_log::is_event);
        let is_log = first.contains(" jepsen.") || (has_prefix && has_events()) || jepsen_log::is_event(first);
        Ok(match operator {
            Some(":=" | "==") => Format::Dbcop,
            _ if begins(&["[[{\"", "[[]", "{\"params\"", "{\"data\":[["]) => Format::Dbcop,
            _ if begins(&["[{\""]) => Format::Json,
            _ if begins(&["{\""]) => Format::JsonLines,
            _ if begins(&["r(", "w("]) => Format::Plume,
            _ if begins(&["{", "[", "(", "#"]) && !is_log => Format::Edn,
            _ if step.is_some_and(|(line, _)| sessions::awdit_step(line).is_some()) => Format::Awdit,
            _ if text.lines().any(jepsen_log::is_known) => Format::JepsenLog,
            _ => {
                let message = format!(
                    "{} is in an unknown format: expected EDN such as `{{:process 0, :type :invoke, :f :read}}`, the \
                     same in JSON, Jepsen's log or history.txt, or a history of Plume, PolySI, AWDIT or dbcop",
                    quoted(first)
                );
                return Err(BadLine { line, message });
            }
        })
    }

    /// Returns the events of a text in this format.
    ///
    /// # Errors
    /// Returns the first line that cannot be understood.
    pub fn events(self, text: &str) -> Result<Vec<Event>, BadLine> {
        Reader::new(text.as_bytes(), Some(self))?.all()
    }
}

/// Returns the lines that are neither blank nor comments, with their numbers.
fn content(text: &str) -> impl Iterator<Item = (&str, u32)> {
    let is_content = |line: &str| !line.is_empty() && !line.starts_with(';') && !line.starts_with("//");
    text.lines().map(str::trim).zip(1..).filter(move |(line, _)| is_content(line))
}

/// Returns the beginning of a text without whitespace and comments.
fn squeezed(text: &str) -> String {
    content(text).flat_map(|(line, _)| line.chars()).filter(|c| !c.is_whitespace()).take(100).collect()
}

type Parse = fn(&str, &mut Notes) -> Result<Vec<Event>, BadLine>;

/// Reads the events of a stream in batches.
pub struct Reader<R> {
    /// The format of the stream.
    pub format: Format,
    /// What the reader has noticed so far.
    pub notes: Notes,
    /// Whether times may contradict the order of the lines. See [`Reader::sorted`].
    pub allows_any_times: bool,
    /// Whether to skip a last line that ends in the middle of an event, as after a kill.
    pub skips_cut_line: bool,
    timeline: Timeline,
    /// The times of the events, if the lines are whole operations.
    sorted_times: Vec<Stamp>,
    chunks: Chunks<R>,
    /// The parser for a chunk of text, and where chunks may end. `None` for bincode.
    parser: Option<(Parse, Cut)>,
}

impl<R: Read> Reader<R> {
    /// Reads the beginning, and detects the format if none is given.
    ///
    /// # Errors
    /// Returns an error if the stream cannot be read or has an unknown format.
    pub fn new(input: R, format: Option<Format>) -> Result<Self, BadLine> {
        let (chunks, timeline, allows_any_times) = (Chunks::new(input)?, Timeline::default(), false);
        if format.is_none_or(|format| format == Format::Dbcop) && sessions::is_bincode(&chunks.buffer) {
            let (format, notes) = (Format::Dbcop, Notes::default());
            return Ok(Reader {
                format,
                notes,
                allows_any_times,
                skips_cut_line: false,
                timeline,
                sorted_times: Vec::new(),
                chunks,
                parser: None,
            });
        }
        let head = chunks.head()?;
        let (format, start) = (format.map_or_else(|| Format::of(&head), Ok)?, squeezed(&head));
        let parser: (Parse, Cut) = match format {
            Format::JepsenLog => (jepsen_log::parse_events, Cut::Lines),
            Format::Edn => (edn::parse_events, Cut::Brackets(edn::is_enclosed(&start))),
            Format::JsonLines if json_lines::are_own(&head) => (|text, _| json_lines::events(text), Cut::Never),
            Format::JsonLines | Format::Json => (json::events, Cut::Brackets(start.starts_with('['))),
            Format::Plume => (|text, _| sessions::plume(text), Cut::Never),
            Format::Awdit => (|text, _| sessions::awdit(text), Cut::Never),
            Format::Dbcop if start.contains('{') => (|text, _| sessions::dbcop_json(text), Cut::Never),
            Format::Dbcop => (|text, _| sessions::dbcop_text(text), Cut::Never),
        };
        let is_json = matches!(format, Format::Json | Format::JsonLines);
        let notes = Notes { promised: promised(&head, format), is_json, ..Notes::default() };
        Ok(Reader {
            format,
            notes,
            allows_any_times,
            skips_cut_line: false,
            timeline,
            sorted_times: Vec::new(),
            chunks,
            parser: Some(parser),
        })
    }

    /// Returns the next events, or `None` at the end.
    ///
    /// # Errors
    /// Returns the first line that cannot be understood, or the first unknown line of a log in which most are unknown.
    /// Also returns an error if the times contradict the order of the lines.
    pub fn batch(&mut self) -> Result<Option<Vec<Event>>, BadLine> {
        let Some((parse, cut)) = self.parser else {
            let bytes = self.chunks.rest()?;
            let events = (!bytes.is_empty()).then(|| sessions::dbcop_bincode(&bytes)).transpose()?;
            self.add_times(events.as_deref().unwrap_or_default())?;
            return Ok(events);
        };
        let Some(mut events) = self.next_chunk(parse, cut)? else { return Ok(None) };

        // Any later line can have the earliest call.
        if self.notes.has_whole_operations == Some(true) {
            let mut calls = std::mem::take(&mut self.notes.calls);
            while let Some(more) = self.next_chunk(parse, cut)? {
                events.extend(more);
                calls.append(&mut self.notes.calls);
                self.notes.stamps.clear();
            }
            (events, self.sorted_times) = whole::in_order(calls, events)?;
            self.notes.stamps = (0..).map(Some).take(events.len()).collect();
        }

        self.add_times(&events)?;
        Ok(Some(events))
    }

    fn next_chunk(&mut self, parse: Parse, cut: Cut) -> Result<Option<Vec<Event>>, BadLine> {
        let Notes { known, unknown, first_unknown, .. } = self.notes;
        let Some((text, before)) = self.chunks.next(cut)? else {
            let message = format!("{unknown} of {} lines are unknown, like this one: expected a log", known + unknown);
            return first_unknown.filter(|_| unknown > known).map_or(Ok(None), |line| Err(BadLine { line, message }));
        };
        let complete = without_cut_line(&text, self.format, cut).filter(|_| self.skips_cut_line);
        self.notes.cut_line = complete.map(|text| before + count_lines(text.as_bytes()) + 1);

        let text = complete.unwrap_or(&text);
        let mut events = parse(text, &mut self.notes).map_err(|bad| BadLine { line: bad.line + before, ..bad })?;
        move_down(&mut events, before);
        self.notes.first_unknown = first_unknown.or(self.notes.first_unknown.map(|line| line + before));
        Ok(Some(events))
    }

    fn add_times(&mut self, events: &[Event]) -> Result<(), BadLine> {
        self.timeline.add_all(events, std::mem::take(&mut self.notes.stamps), self.allows_any_times)?;
        // A logger notes when it writes a line, so only a contradiction counts.
        self.notes.first_early = self.timeline.first_early.filter(|_| !self.notes.has_logger);
        Ok(())
    }

    /// Sorts all events of the stream by their times.
    ///
    /// # Errors
    /// Returns the first event that has no time.
    ///
    /// # Panics
    /// Panics if some of the events are missing, or after [`Reader::forget_times`].
    pub fn sorted(&self, events: Vec<Event>) -> Result<Vec<Event>, BadLine> {
        self.timeline.sorted(events).map(|(events, _)| events)
    }

    /// Creates the history in which only the times order the operations of different clients.
    ///
    /// # Errors
    /// See [`Reader::sorted`] and [`Reader::history`].
    pub fn history_by_time(&self, events: Vec<Event>) -> Result<History, BadLine> {
        if !self.sorted_times.is_empty() {
            return self.history(events);
        }
        let (events, times) = self.timeline.sorted(events)?;
        history_of(events, self.format, &times)
    }

    /// Frees the memory that [`Reader::sorted`] would need for the events so far.
    pub fn forget_times(&mut self) {
        self.timeline.stamps.clear();
    }

    fn all(&mut self) -> Result<Vec<Event>, BadLine> {
        let mut events = Vec::new();
        while let Some(batch) = self.batch()? {
            events.extend(batch);
        }
        Ok(events)
    }

    /// Creates the history from all events.
    ///
    /// # Errors
    /// Returns an error if there are no events, or if calls and returns do not fit together.
    pub fn history(&self, events: Vec<Event>) -> Result<History, BadLine> {
        history_of(events, self.format, &self.sorted_times)
    }
}

/// Returns the complete lines of a text whose last one ends in the middle of an event.
fn without_cut_line(text: &str, format: Format, cut: Cut) -> Option<&str> {
    let (complete, last) = text.split_at(text.rfind('\n')? + 1);
    let is_cut = match (format, cut) {
        (Format::JepsenLog, _) => jepsen_log::parse_events(last, &mut Notes::default()).is_err(),
        (_, Cut::Brackets(false)) | (Format::JsonLines, Cut::Never) => {
            last.starts_with(['{', '[', '#']) && last_event(last.as_bytes(), false).is_none()
        }
        _ => false,
    };
    is_cut.then_some(complete)
}

// The loops over events are outside of `Reader`, for the reason that `chunks` gives.
fn move_down(events: &mut [Event], lines: u32) {
    events.iter_mut().for_each(|event| event.line += lines);
}

/// `times` is empty unless they have given the events their order.
fn history_of(mut events: Vec<Event>, format: Format, times: &[Stamp]) -> Result<History, BadLine> {
    if events.is_empty() {
        return Err(BadLine { line: 1, message: "the file has no operation of a client".to_owned() });
    }
    if format == Format::Edn {
        events = own_transactions::uncut(&events)?.unwrap_or(events);
    }
    // Only sets, counters, reads of a whole store and reads that name their node treat final reads differently.
    let reads_all = |event: &Event| event.f == FINAL_READ && event.value.pairs().is_some();
    let is_store = events.iter().any(reads_all) && events.iter().any(|event| matches!(event.f.as_str(), "put" | "get"));
    let names_node =
        |event: &Event| event.f == FINAL_READ && event.kind == Kind::Invoke && event.value.word().is_some();
    let is_of_register = |event: &Event| matches!(event.f.as_str(), "write" | "put" | "cas" | "append");
    let names_nodes = events.iter().any(names_node) && !events.iter().any(is_of_register);
    if !is_store && !names_nodes && !events.iter().any(|event| matches!(event.f.as_str(), "add" | "broadcast")) {
        events.iter_mut().filter(|event| event.f == FINAL_READ).for_each(|event| event.f = "read".to_owned());
    }
    let lacks_calls = events.iter().all(|event| event.kind != Kind::Invoke);
    if lacks_calls {
        events = with_calls(events);
    }
    independent::take_apart(&mut events);
    let mut history = History { lacks_calls, ..History::of_events(events)? };
    require_keys(&history)?;
    if times.len() == history.events.len() {
        ties::loosen(&mut history, times);
    }
    Ok(history)
}

/// Rejects an operation without a key among others that have one. It would get an object of its own.
pub(super) fn require_keys(history: &History) -> Result<(), BadLine> {
    let is_read = |one: &Operation| matches!(one.f.as_str(), "read" | "get");
    let changes = |one: &Operation| WRITES.contains(&one.f.as_str()) || matches!(&*one.f, "cas" | "delete" | "add");
    let on_objects = || history.operations.iter().filter(|one| is_read(one) || changes(one) || one.f == "dequeue");

    // A read of a map is about all keys.
    let counts = |one: &&Operation| match one.result() {
        Some(result) => !is_read(one) || !matches!(result, Value::Map(_)),
        None => !one.has_failed() && changes(one),
    };
    match (on_objects().find(|one| one.key.is_some()), on_objects().filter(counts).find(|one| one.key.is_none())) {
        (Some(with), Some(Operation { f, line, .. })) => {
            let message = format!("this `{f}` has no key: expected one, as on line {}", with.line);
            Err(BadLine { line: *line, message })
        }
        _ => Ok(()),
    }
}

/// Adds a call for each return. An operation can have begun as soon as the previous one of its process had ended.
/// Transactions keep their order instead, because their checker then ignores real time.
fn with_calls(returns: Vec<Event>) -> Vec<Event> {
    let (mut placed, mut previous) = (Vec::with_capacity(returns.len() * 2), Lookup::new());
    for (event, place) in returns.into_iter().zip(1_u64..) {
        let earliest = previous.insert(event.process, place).unwrap_or(0);
        let after = if event.f == "txn" { place - 1 } else { earliest };
        let value = if matches!(event.f.as_str(), "read" | "get") { Value::Nil } else { event.value.clone() };
        placed.push((2 * after + 1, Event { kind: Kind::Invoke, value, error: None, time: None, ..event.clone() }));
        placed.push((2 * place, event));
    }
    placed.sort_by_key(|(place, _)| *place);
    placed.into_iter().map(|(_, event)| event).collect()
}

/// Reads the history that a run has written. The site calls only this, and so does without the other formats.
///
/// # Errors
/// Returns the first wrong line.
pub fn read_own(text: &str) -> Result<History, BadLine> {
    history_of(json_lines::events(text)?, Format::JsonLines, &[])
}

/// Reads a history in the given format. Detects the format if none is given.
///
/// # Errors
/// Returns the first wrong line, with a description of what was found and what is allowed.
pub fn read(text: &str, format: Option<Format>) -> Result<History, BadLine> {
    let mut reader = Reader::new(text.as_bytes(), format)?;
    let events = reader.all()?;
    reader.history(events)
}

//! Jepsen's `history.txt` and `jepsen.log`. An event is `PROCESS :TYPE :F VALUE`, and perhaps a tab and an error. In a
//! log, one of these prefixes comes first:
//!
//! ```text
//! INFO  jepsen.util -
//! INFO [2020-04-17 14:28:24,413] jepsen worker 3 - jepsen.util
//! 2024-08-10 07:24:27,635{GMT} INFO [jepsen worker 3] jepsen.util:
//! ```
//!
//! Other log messages are skipped and unknown lines are counted, but a malformed event is an error. The oldest form has
//! no errors after the value. There, a keyword (`:timed-out`) replaces the value. A `cas` that fails without one has
//! found another value.

use crate::format::edn::parse_value;
use crate::format::fields::{Fields, Notes, kind, quoted};
use crate::history::{BadLine, Event, Kind, MISMATCH, Value};

const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];

pub(super) fn parse_events(text: &str, notes: &mut Notes) -> Result<Vec<Event>, BadLine> {
    let mut events = Vec::new();
    for (text, line) in text.lines().zip(1..).filter(|(text, _)| !text.trim().is_empty()) {
        if let Some(said) = without_prefix(text) {
            events.extend(event(said, text.contains("jepsen.util - "), line, notes)?);
        } else if !is_message(text) {
            notes.unknown += 1;
            notes.first_unknown.get_or_insert(line);
            continue;
        }
        notes.known += 1;
    }
    Ok(events)
}

/// Returns whether a line is an event or another message of Jepsen.
pub(super) fn is_known(line: &str) -> bool {
    without_prefix(line).is_some() || (line.contains("jepsen") && is_message(line))
}

/// Returns whether a line begins a log message, or continues one with a stack trace or with printed data.
fn is_message(line: &str) -> bool {
    let has_level = line.split_whitespace().take(4).any(|word| ["INFO", "WARN", "ERROR", "DEBUG"].contains(&word));
    has_level || (line.starts_with([' ', '\t']) && !line.contains("\t:"))
}

/// Returns the event in a line, if it has one.
fn without_prefix(line: &str) -> Option<&str> {
    let second = |text: &str| text.split_whitespace().nth(1)?.strip_prefix(':').map(kind);
    // The results at the end of a log contain indented lines such as ` :type :ok`.
    if matches!(second(line), Some(Some(_))) && !line.starts_with([' ', '\t', '{', '[']) {
        return Some(line);
    }
    let (_, said) = LOGGERS.iter().find_map(|logger| line.split_once(logger))?;
    let said = said.strip_prefix([' ', ':'])?.trim_start_matches([' ', '-']);
    let has_process = said.starts_with(|c: char| c.is_ascii_digit());
    second(said).is_some_and(|kind| kind.is_some() || has_process).then_some(said)
}

fn event(said: &str, is_oldest: bool, line: u32, notes: &mut Notes) -> Result<Option<Event>, BadLine> {
    let mut rest = said.trim();
    let mut word = || {
        let (word, after) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
        rest = after.trim_start();
        word.parse().map_or_else(|_| Value::Word(word.trim_matches([':', '"']).to_owned()), Value::Int)
    };
    let Some(mut event) = Fields::of_tuple([word(), word(), word()]).event(line, notes)? else { return Ok(None) };
    if rest.is_empty() {
        return Err(BadLine {
            line,
            message: format!("{} has no value: expected `PROCESS :TYPE :F VALUE`", quoted(said)),
        });
    }
    let padded = || rest.split_once("  ").filter(|(value, _)| parse_value(value, line).is_ok());
    let (value, error) =
        rest.split_once('\t').or_else(padded).map_or((rest, None), |(value, error)| (value, Some(error.trim())));
    let error = error.map(|error| parse_value(error, line).unwrap_or_else(|_| Value::Text(error.to_owned())));
    (event.value, event.error) = match (event.kind, parse_value(value, line)?, error) {
        (Kind::Fail | Kind::Info, error @ Value::Word(_), None) => (Value::Nil, Some(error)),
        (Kind::Fail, value, None) if is_oldest && event.f == "cas" => (value, Some(Value::Word(MISMATCH.to_owned()))),
        (_, value, error) => (value, error),
    };
    Ok(Some(event))
}

#[deprecated = "use `Format::events`"]
#[doc(hidden)]
pub fn events(text: &str) -> Result<Vec<Event>, BadLine> {
    super::Format::JepsenLog.events(text)
}

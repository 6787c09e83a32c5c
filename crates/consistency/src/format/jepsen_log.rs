//! Jepsen's `history.txt` and `jepsen.log`. An event is `PROCESS :TYPE :F VALUE`, and perhaps a tab and an error. In a
//! log, one of these prefixes comes first:
//!
//! ```text
//! INFO  jepsen.util -
//! INFO [2020-04-17 14:28:24,413] jepsen worker 3 - jepsen.util
//! 2024-08-10 07:24:27,635{GMT} INFO [jepsen worker 3] jepsen.util:
//! ```
//!
//! In a file without these loggers, any other fields may come first. Other log messages and the further lines of an
//! error are skipped, and unknown lines are counted, but a malformed event is an error.
//!
//! The oldest form has no errors after the value. There, a keyword (`:timed-out`) replaces the value. A `cas` that
//! fails without one has found another value.

use crate::format::edn::parse_value;
use crate::format::fields::{Fields, Notes, kind, quoted};
use crate::format::stamp;
use crate::history::{BadLine, Event, Kind, MISMATCH, Value};
use std::borrow::Cow;

const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];

pub(super) fn parse_events(text: &str, notes: &mut Notes) -> Result<Vec<Event>, BadLine> {
    let mut events = Vec::new();
    for (text, line) in without_colours(text).lines().zip(1..).filter(|(text, _)| !text.trim().is_empty()) {
        // Where a logger writes the events, other messages only quote them.
        let usual = without_prefix(text);
        notes.has_logger |= usual.is_some_and(|said| said.len() < text.len());
        if let Some(said) = usual.or_else(|| without_fields(text).filter(|_| !notes.has_logger)) {
            let event = event(said, text.contains("jepsen.util - "), line, notes)?;
            if let (Some(_), Some(stamp)) = (&event, notes.stamps.last_mut()) {
                *stamp = stamp::within(&text[..text.len() - said.len()]);
            }
            notes.is_in_error = event.as_ref().is_none_or(|event| matches!(event.kind, Kind::Fail | Kind::Info));
            events.extend(event);
        } else if is_message(text) && !is_damaged(text) {
            notes.is_in_error |= text.contains("WARN") || text.contains("ERROR");
        } else if !notes.is_in_error || is_damaged(text) || text.split_whitespace().any(is_type) {
            notes.unknown += 1;
            notes.first_unknown.get_or_insert(line);
            continue;
        }
        notes.known += 1;
    }
    Ok(events)
}

/// Removes the sequences that colour a terminal or clear its line, such as `ESC[1;31m`.
pub(super) fn without_colours(text: &str) -> Cow<'_, str> {
    let Some((first, rest)) = text.split_once("\x1b[") else { return Cow::Borrowed(text) };
    let mut plain = first.to_owned();
    for part in rest.split("\x1b[") {
        match part.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';').strip_prefix(['m', 'K']) {
            Some(after) => plain += after,
            None => plain.extend(["\x1b[", part]),
        }
    }
    // `tput sgr0` also selects the usual characters.
    Cow::Owned(plain.replace("\x1b(B", ""))
}

/// Returns whether a line is certainly an event of a log, and not a tuple of EDN.
pub(super) fn is_event(line: &str) -> bool {
    without_prefix(line).is_some_and(|said| said.len() < line.len()) || without_fields(line).is_some()
}

/// Returns whether a line is an event or another message of Jepsen.
pub(super) fn is_known(line: &str) -> bool {
    without_prefix(line).or_else(|| without_fields(line)).is_some() || (line.contains("jepsen") && is_message(line))
}

fn is_type(word: &str) -> bool {
    word.strip_prefix(':').and_then(kind).is_some()
}

/// Returns the event in a line that begins with unknown fields, such as an index or a time.
fn without_fields(line: &str) -> Option<&str> {
    let mut rest = line.trim_start();
    loop {
        let (process, after) = rest.split_once(char::is_whitespace)?;
        let mut words = after.split_whitespace();
        if is_type(words.next()?) {
            // Within open brackets, it is printed data.
            let count = |brackets: [char; 3]| line[..line.len() - rest.len()].matches(brackets).count();
            let is_outside = count(['{', '[', '(']) == count(['}', ']', ')']);
            let is_process = process.parse::<u64>().is_ok() || process == ":nemesis";
            return (is_outside && is_process && words.next()?.starts_with(':')).then_some(rest);
        }
        rest = after.trim_start();
    }
}

/// Returns whether a line begins a log message, or continues one with a stack trace or with printed data.
fn is_message(line: &str) -> bool {
    let has_level = line.split_whitespace().take(4).any(|word| ["INFO", "WARN", "ERROR", "DEBUG"].contains(&word));
    has_level || (line.starts_with([' ', '\t']) && !line.contains("\t:"))
}

/// Returns what one of the loggers of events has written in a line.
fn logged(line: &str) -> Option<&str> {
    let (_, said) = LOGGERS.iter().find_map(|logger| line.split_once(logger))?;
    Some(said.strip_prefix([' ', ':'])?.trim_start_matches([' ', '-']))
}

/// Returns whether a message that is no event begins like one, with the number of a process.
fn is_damaged(line: &str) -> bool {
    logged(line).and_then(|said| said.split_whitespace().next()).is_some_and(|word| word.parse::<u64>().is_ok())
}

/// Returns the event in a line, if it has one.
fn without_prefix(line: &str) -> Option<&str> {
    let second = |text: &str| text.split_whitespace().nth(1)?.strip_prefix(':').map(kind);
    // The results at the end of a log contain indented lines such as ` :type :ok`.
    if matches!(second(line), Some(Some(_))) && !line.starts_with([' ', '\t', '{', '[']) {
        return Some(line);
    }
    let said = logged(line)?;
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
    let mut fields = Fields::of_tuple([word(), word(), word(), Value::Nil]);
    let Some(mut event) = fields.event(line, notes, &Vec::new)? else { return Ok(None) };
    if rest.is_empty() {
        return Err(BadLine {
            line,
            message: format!("{} has no value: expected `PROCESS :TYPE :F VALUE`", quoted(said)),
        });
    }
    let padded = || rest.split_once("  ").filter(|(value, _)| parse_value(value, line).is_ok());
    let pasted = || first_value(rest).filter(|_| matches!(event.kind, Kind::Fail | Kind::Info));
    let parts = rest.split_once('\t').or_else(padded).or_else(pasted);
    let (value, error) = parts.map_or((rest, None), |(value, error)| (value, Some(error.trim())));
    let error = error.map(|error| parse_value(error, line).unwrap_or_else(|_| Value::Text(error.to_owned())));
    (event.value, event.error) = match (event.kind, parse_value(value, line)?, error) {
        (Kind::Fail | Kind::Info, error @ Value::Word(_), None) => (Value::Nil, Some(error)),
        (Kind::Fail, value, None) if is_oldest && event.f == "cas" => (value, Some(Value::Word(MISMATCH.to_owned()))),
        (_, value, error) => (value, error),
    };
    Ok(Some(event))
}

/// Splits a text at the first space after a value. Returns `None` if nothing follows the value.
fn first_value(text: &str) -> Option<(&str, &str)> {
    let (mut depth, mut is_in_string, mut word) = (0_usize, false, 0);
    let mut chars = text.char_indices();
    while let Some((at, next)) = chars.next() {
        match next {
            '\\' => _ = chars.next(),
            '"' => is_in_string = !is_in_string,
            _ if is_in_string => {}
            '[' | '{' | '(' => depth += 1,
            ']' | '}' | ')' => depth = depth.saturating_sub(1),
            // A tag such as `#inst` belongs to the value after it.
            ' ' if text[word..].starts_with('#') && text[..at].ends_with(char::is_alphanumeric) => word = at,
            ' ' if depth == 0 => return Some(text.split_at(at)),
            _ => {}
        }
    }
    None
}

//! EDN maps, one per event, as Jepsen and Elle store them.
//!
//! An example is `{:index 0, :time 12, :process 0, :type :invoke, :f :txn, :value [[:append 3 1] [:r 3 nil]]}`. The
//! maps follow each other or are inside one vector, with or without a tag (`#jepsen.history.Op{…}`). Knossos also
//! writes tuples: `[0 :invoke :write 4]`.

use crate::format::brackets::look;
use crate::format::chunks::count_lines;
use crate::format::fields::{Fields, Notes, quoted};
use crate::format::plain::{Plain, Syntax};
use crate::history::{BadLine, Event, Value};
use clojure_reader::edn::{Edn, read};
use clojure_reader::error::Code;

/// The maximum depth of nested values.
const DEPTH_MAX: usize = 32;

/// Returns whether a text begins with brackets around all its events, and not with a tuple.
pub(super) fn is_enclosed(text: &str) -> bool {
    text.strip_prefix(['[', '('])
        .is_some_and(|inner| !inner.trim_start().starts_with(|c: char| c.is_alphanumeric() || c == ':' || c == '"'))
}

pub(super) fn parse_events(text: &str, notes: &mut Notes) -> Result<Vec<Event>, BadLine> {
    let before = notes.clone();
    strict_events(text, notes).or_else(|_| {
        *notes = before;
        strict_events(&without_clojure(text), notes)
    })
}

/// Replaces what Clojure prints, mostly in exceptions, but what is not EDN: `##NaN`, `#'var`, `#"regex"` and escapes.
fn without_clojure(text: &str) -> String {
    let (mut plain, mut chars) = (String::with_capacity(text.len()), text.chars().peekable());
    let (mut until, mut is_regex) = (None, false);
    while let Some(next) = chars.next() {
        match (until, next, chars.peek().copied()) {
            (Some('"'), '\\', Some(c)) if "ufb".contains(c) || (is_regex && c != '"' && c != '\\') => plain += "\\\\",
            (None | Some('"'), '\\', _) => plain.extend([next].into_iter().chain(chars.next())),
            (None, '#', Some('#' | '\'')) => plain.extend(chars.next().map(|_| ':')),
            (None, '#', Some('"')) => is_regex = true,
            _ => {
                plain.push(next);
                until = match (until, next) {
                    (None, '"') => Some('"'),
                    (None, ';') => Some('\n'),
                    _ => until.filter(|end| *end != next),
                };
                is_regex &= until.is_some();
            }
        }
    }
    plain
}

fn strict_events(text: &str, notes: &mut Notes) -> Result<Vec<Event>, BadLine> {
    let mut forms = Forms { text, rest: text, line: 1, is_checked: false };
    // A wrong bracket explains an error best.
    events_of(&mut forms, notes).map_err(|bad| forms.check_brackets().err().unwrap_or(bad))
}

fn events_of(forms: &mut Forms, notes: &mut Notes) -> Result<Vec<Event>, BadLine> {
    let closing = match forms.next()?.filter(|_| is_enclosed(forms.rest)) {
        Some('[') => Some(']'),
        Some('(') => Some(')'),
        Some(_) | None => None,
    };
    if closing.is_some() {
        forms.rest = &forms.rest[1..];
    }

    let (mut events, mut plain) = (Vec::new(), Plain::new(Syntax::Edn));
    while let Some(next) = forms.next()? {
        if Some(next) == closing {
            forms.rest = &forms.rest[1..];
            if forms.next()?.is_some() {
                return Err(bad(forms.line, "unexpected text after the vector of events".to_owned()));
            }
            return Ok(events);
        }

        let (line, mut fields) = (forms.line, Fields::default());
        if let Some(rest) = plain.event(forms.rest, &mut fields, notes)
            && let Ok(event) = fields.event(line, notes, &Vec::new)
        {
            forms.rest = rest;
            events.extend(event);
            continue;
        }
        events.extend(event(&forms.form()?, line, notes)?);
    }

    if closing.is_some() {
        forms.check_brackets()?;
    }
    Ok(events)
}

fn bad(line: u32, message: String) -> BadLine {
    BadLine { line, message }
}

/// Converts a byte offset to a line and a column for an error message.
fn at(text: &str, byte: usize, message: &str) -> BadLine {
    let before = &text[..byte];
    let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
    bad(newlines(before) + 1, format!("column {column}: {message}"))
}

fn newlines(text: &str) -> u32 {
    count_lines(text.as_bytes())
}

/// A reader that returns the forms of a text one by one.
struct Forms<'a> {
    text: &'a str,
    /// The unread text, and the number of its first line.
    rest: &'a str,
    line: u32,
    /// Whether the brackets of the whole text have been checked. Plain events need no check.
    is_checked: bool,
}

impl<'a> Forms<'a> {
    fn check_brackets(&mut self) -> Result<(), BadLine> {
        if !self.is_checked {
            look(self.text).map_err(|wrong| at(self.text, wrong.at, &wrong.message))?;
            self.is_checked = true;
        }
        Ok(())
    }

    /// Skips whitespace, commas, comments and discarded forms. Returns the next character without consuming it.
    fn next(&mut self) -> Result<Option<char>, BadLine> {
        if self.rest.as_bytes().starts_with(b"\n{") {
            (self.rest, self.line) = (&self.rest[1..], self.line + 1);
            return Ok(Some('{'));
        }
        loop {
            let next = self.rest.trim_start_matches(|c: char| c.is_whitespace() || c == ',');
            self.go_to(next);
            if next.starts_with(';') {
                self.go_to(next.find('\n').map_or("", |end| &next[end..]));
            } else if let Some(left_out) = next.strip_prefix("#_") {
                self.go_to(left_out);
                self.form()?;
            } else {
                return Ok(next.chars().next());
            }
        }
    }

    /// Reads one form.
    fn form(&mut self) -> Result<Edn<'a>, BadLine> {
        self.check_brackets()?;
        let (form, behind) = read(self.rest).map_err(|error| {
            let here = self.text.len() - self.rest.len();
            at(self.text, here + error.ptr.unwrap_or(0), &format!("this is not valid EDN: {}", said(&error.code)))
        })?;
        self.go_to(behind);
        Ok(form)
    }

    fn go_to(&mut self, rest: &'a str) {
        self.line += newlines(&self.rest[..self.rest.len() - rest.len()]);
        self.rest = rest;
    }
}

/// Describes an error of the EDN reader.
fn said(code: &Code) -> String {
    let words = match code {
        Code::UnexpectedEOF => "it ends where a form is expected",
        Code::InvalidNumber | Code::InvalidRadix(_) => "invalid number",
        Code::InvalidChar => "invalid character, expected one such as `\\a` or `\\newline`",
        Code::InvalidEscape => "invalid escape in a string: expected `\\t`, `\\r`, `\\n`, `\\\\` or `\\\"`",
        Code::InvalidKeyword => "invalid keyword, expected one such as `:read`",
        Code::InvalidTag => "invalid tag, expected one such as `#inst`",
        other => match format!("{other:?}") {
            name if name.ends_with("DuplicateKey") => "a map has a duplicate key, or a set has a duplicate element",
            name if name.starts_with("UnmatchedDelimiter") => "a value is missing before this bracket",
            name => return name,
        },
    };
    words.to_owned()
}

/// Converts a form to an event. Returns `None` if the event does not belong to a client.
fn event(form: &Edn<'_>, line: u32, notes: &mut Notes) -> Result<Option<Event>, BadLine> {
    let mut fields = Fields::default();
    match form {
        Edn::Tagged(_, inner) if matches!(**inner, Edn::Map(_)) => return event(inner, line, notes),
        Edn::Map(map) => {
            for (name, inner) in map {
                if let Edn::Key(name) = name {
                    fields.set(name, notes, || value(inner, line, 0))?;
                }
            }
        }
        Edn::Vector(tuple) if matches!(tuple.len(), 4 | 5) => {
            fields = Fields::of_tuple(tuple.iter().map(|inner| value(inner, line, 0)).collect::<Result<Vec<_>, _>>()?);
        }
        other => {
            let found = quoted(&other.to_string());
            return Err(bad(line, format!("{found} is not an event: expected a map, or `[process type f value]`")));
        }
    }
    let names = || if let Edn::Map(map) = form { map.keys().map(Edn::to_string).collect() } else { Vec::new() };
    fields.event(line, notes, &names)
}

/// Reads one value. The reader of Jepsen's log lines uses this function, too.
///
/// # Errors
/// Returns an error if the text is not exactly one EDN value, or if the value is nested too deeply.
pub fn parse_value(text: &str, line: u32) -> Result<Value, BadLine> {
    if let Some(value) = Plain::new(Syntax::Edn).whole(text) {
        return Ok(value);
    }

    let no_value = |why: &str| bad(line, format!("{} is not a value: {why}", quoted(text)));
    look(text).map_err(|wrong| no_value(&wrong.message))?;
    let (form, behind) = read(text).map_err(|error| no_value(&said(&error.code)))?;
    if !behind.trim().is_empty() {
        return Err(bad(line, format!("{} is more than one value", quoted(text))));
    }
    value(&form, line, 0)
}

fn value(form: &Edn<'_>, line: u32, depth: usize) -> Result<Value, BadLine> {
    if depth > DEPTH_MAX {
        return Err(bad(line, format!("a value is nested more than {DEPTH_MAX} deep")));
    }
    let all = |forms: &mut dyn Iterator<Item = &Edn<'_>>| -> Result<Value, BadLine> {
        forms.map(|form| value(form, line, depth + 1)).collect::<Result<_, _>>().map(Value::List)
    };
    Ok(match form {
        Edn::Nil => Value::Nil,
        Edn::Bool(yes) => Value::Bool(*yes),
        Edn::Int(number) => Value::Int(*number),
        Edn::BigInt(number) => i64::try_from(number).map_or_else(|_| Value::Other(number.to_string()), Value::Int),
        Edn::Str(text) => Value::Text(text.to_string()),
        Edn::Key(word) | Edn::Symbol(word) => Value::Word(word.to_string()),
        Edn::Vector(forms) | Edn::List(forms) => all(&mut forms.iter())?,
        Edn::Set(forms) => all(&mut forms.iter())?,
        Edn::Map(map) => {
            let pair = |(key, inner)| Ok((value(key, line, depth + 1)?, value(inner, line, depth + 1)?));
            Value::Map(map.iter().map(pair).collect::<Result<_, _>>()?)
        }
        Edn::Tagged(_, inner) => value(inner, line, depth + 1)?,
        // Drivers of SQL databases return integers as decimals.
        other => {
            let text = other.to_string();
            let (whole, fraction) = text.split_once(['.', 'M']).unwrap_or((&text, ""));
            let number = whole.parse().ok().filter(|_| fraction.trim_matches(['0', 'M']).is_empty());
            number.map_or(Value::Other(text), Value::Int)
        }
    })
}

//! Reads YAML into the same values and positions as JSON.
//!
//! Only `true`, `false`, `null`, `~` and the numbers of JSON are no text, so `no`, `010` and `1:30` stay as written.

use super::place::{DuplicateKey, Inside, Tree};
use super::verbatim::reaches_program;
use crate::{Problem, ProblemKind};
use saphyr_parser::{Event, Parser, ScalarStyle, Span, StrInput};
use serde_json::{Map, Number, Value};
use splitbrain_core::node::SortedMap;
use std::ops::Range;

/// Only a schedule is longer, and programs write those as JSON.
const BYTES_MAX: usize = 1 << 20;
/// The same as for JSON.
const DEPTH_MAX: usize = 127;
/// Anchors and aliases copy their values. A few lines of them could otherwise fill the memory.
const COPIED_BYTES_MAX: usize = 1 << 22;
/// What a value costs besides its text.
const BYTES_PER_VALUE: usize = 32;

pub(super) struct Document {
    pub value: Value,
    pub tree: Tree,
    pub twice: Vec<DuplicateKey>,
}

/// Reads a text with one document.
pub(super) fn read(text: &str) -> Result<Document, Problem> {
    if text.len() > BYTES_MAX {
        return Err(Problem::at("", format!("found {} bytes of YAML, expected at most {BYTES_MAX}", text.len())));
    }

    let start = text.len() - text.trim_start_matches('\u{feff}').len();
    let offsets = text[start..].char_indices().map(|(at, _)| start + at).chain([text.len()]).collect();
    let events = Parser::new_from_str(&text[start..]);
    let mut reader = Reader { events, offsets, anchors: SortedMap::new(), copied: 0, twice: Vec::new() };

    let mut first = None;
    loop {
        match reader.next()? {
            (Event::StreamEnd, _) => break,
            (Event::StreamStart | Event::DocumentStart(_) | Event::DocumentEnd, _) => {}
            (_, at) if first.is_some() => return Err(wrong(at, "found a second document, expected one in each file")),
            (event, at) => first = Some(reader.value(event, at, "", 0)?),
        }
    }
    let Parsed { value, tree, .. } = first.ok_or_else(|| wrong(0..1, "the file is empty"))?;
    Ok(Document { value, tree, twice: reader.twice })
}

#[derive(Clone)]
struct Parsed {
    value: Value,
    tree: Tree,
    /// An estimate of its memory.
    bytes: usize,
    /// The levels of lists and objects in it.
    height: usize,
}

struct Reader<'t> {
    events: Parser<'t, StrInput<'t>>,
    /// The position in bytes of each character, and of the end.
    offsets: Vec<usize>,
    anchors: SortedMap<usize, Parsed>,
    copied: usize,
    twice: Vec<DuplicateKey>,
}

impl<'t> Reader<'t> {
    fn next(&mut self) -> Result<(Event<'t>, Range<usize>), Problem> {
        match self.events.next() {
            Some(Ok((event, Span { start, end, .. }))) => Ok((event, self.byte(start.index())..self.byte(end.index()))),
            Some(Err(error)) => {
                let at = self.byte(error.marker().index());
                Err(wrong(at..at + 1, &format!("this is not valid YAML: {}", error.info())))
            }
            None => Ok((Event::StreamEnd, 0..0)),
        }
    }

    fn byte(&self, character: usize) -> usize {
        self.offsets[character.min(self.offsets.len() - 1)]
    }

    /// Reads the value that begins with this event.
    fn value(&mut self, event: Event, at: Range<usize>, path: &str, depth: usize) -> Result<Parsed, Problem> {
        let (parsed, anchor) = match event {
            Event::Scalar(.., Some(_)) | Event::SequenceStart(_, Some(_)) | Event::MappingStart(_, Some(_)) => {
                return Err(wrong(at, "found a tag, expected a plain value: quotes make it a text"));
            }
            Event::SequenceStart(..) | Event::MappingStart(..) if depth >= DEPTH_MAX => return Err(too_deep(at)),
            Event::Alias(anchor) => return self.alias(anchor, at, depth),

            Event::Scalar(text, style, anchor, None) => {
                let value = if style == ScalarStyle::Plain { plain(&text, path) } else { text.as_ref().into() };
                let tree = Tree { at: at.clone(), inside: Inside::Plain };
                (Parsed { value, tree, bytes: BYTES_PER_VALUE + text.len(), height: 0 }, anchor)
            }
            Event::SequenceStart(anchor, None) => (self.list(at.start, path, depth)?, anchor),
            Event::MappingStart(anchor, None) => (self.object(at.start, path, depth)?, anchor),
            _ => return Err(wrong(at, "the file ends too early")),
        };

        // The parser numbers anchors from 1.
        if anchor > 0 {
            self.count_copy(parsed.bytes, at)?;
            self.anchors.insert(anchor, parsed.clone());
        }
        Ok(parsed)
    }

    fn alias(&mut self, anchor: usize, at: Range<usize>, depth: usize) -> Result<Parsed, Problem> {
        let Some(&Parsed { bytes, height, .. }) = self.anchors.get(&anchor) else {
            return Err(wrong(at, "this alias is inside the value that it names"));
        };
        if depth + height > DEPTH_MAX {
            return Err(too_deep(at));
        }

        self.count_copy(bytes, at)?;
        Ok(self.anchors[&anchor].clone())
    }

    fn count_copy(&mut self, bytes: usize, at: Range<usize>) -> Result<(), Problem> {
        self.copied += bytes;
        if self.copied > COPIED_BYTES_MAX {
            return Err(wrong(at, &format!("anchors and aliases copy more than {COPIED_BYTES_MAX} bytes")));
        }
        Ok(())
    }

    fn list(&mut self, start: usize, path: &str, depth: usize) -> Result<Parsed, Problem> {
        let (mut values, mut trees) = (Vec::new(), Vec::<Tree>::new());
        let (mut bytes, mut height) = (BYTES_PER_VALUE, 0);
        loop {
            let (event, at) = self.next()?;
            if event == Event::SequenceEnd {
                break;
            }

            let item = self.value(event, at, &format!("{path}[{}]", values.len()), depth + 1)?;
            (bytes, height) = (bytes + item.bytes, height.max(item.height));
            values.push(item.value);
            trees.push(item.tree);
        }

        let at = start..trees.last().map_or(start, |last| last.at.end).max(start + 1);
        Ok(Parsed { value: values.into(), tree: Tree { at, inside: Inside::List(trees) }, bytes, height: height + 1 })
    }

    fn object(&mut self, start: usize, path: &str, depth: usize) -> Result<Parsed, Problem> {
        let (mut values, mut trees) = (Map::new(), SortedMap::new());
        let (mut bytes, mut height, mut end) = (BYTES_PER_VALUE, 0, start + 1);
        loop {
            let (key, key_at) = match self.next()? {
                (Event::MappingEnd, _) => break,
                (Event::Scalar(key, ..), at) => (key.into_owned(), at),
                (_, at) => return Err(wrong(at, "expected a name as the key")),
            };
            let path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };

            let (event, at) = self.next()?;
            let entry = self.value(event, at, &path, depth + 1)?;
            (bytes, height) = (bytes + key.len() + entry.bytes, height.max(entry.height));
            end = end.max(entry.tree.at.end);

            values.insert(key.clone(), entry.value);
            if let Some((first, _)) = trees.insert(key, (key_at.clone(), entry.tree)) {
                self.twice.push(DuplicateKey { key: path, first: first.start, second: key_at });
            }
        }

        let tree = Tree { at: start..end, inside: Inside::Object(trees) };
        Ok(Parsed { value: values.into(), tree, bytes, height: height + 1 })
    }
}

/// Returns the meaning of a value without quotes.
fn plain(text: &str, path: &str) -> Value {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        "true" | "True" | "TRUE" => true.into(),
        "false" | "False" | "FALSE" => false.into(),
        _ => match text.parse::<Number>() {
            // For a program, `3.20` is another version than `3.2`.
            Ok(number) if number.to_string() == text || !reaches_program(path) => number.into(),
            _ => text.into(),
        },
    }
}

fn wrong(at: Range<usize>, message: &str) -> Problem {
    Problem { at: Some(at), ..Problem::at("", message) }
}

fn too_deep(at: Range<usize>) -> Problem {
    Problem { kind: ProblemKind::TooDeep, ..wrong(at, &format!("nested too deeply: the limit is {DEPTH_MAX} levels")) }
}

//! Reads YAML into the same values and positions as JSON.
//!
//! Only `true`, `false`, `null`, `~` and decimal numbers are no text, so `no`, `010` and `1:30` stay as written.

use crate::text::document::Document;
use crate::text::place::{Cursor, DEPTH_MAX, Inside, Tree};
use crate::text::problem::{Problem, ProblemKind};
use crate::text::verbatim::reaches_program;
use saphyr_parser::{Event, Parser, ScalarStyle, Span, StrInput};
use serde_json::{Map, Number, Value};
use splitbrain_core::node::SortedMap;
use std::ops::Range;

/// Only a schedule is longer, and programs write those as JSON.
const BYTES_MAX: usize = 1 << 20;
/// Anchors and aliases copy their values. A few lines of them could otherwise fill the memory.
const COPIED_BYTES_MAX: usize = 1 << 22;
/// What a value costs besides its text.
const BYTES_PER_VALUE: usize = 32;

/// Reads a text with one document.
pub(crate) fn read(text: &str) -> Result<Document, Problem> {
    if text.len() > BYTES_MAX {
        return Err(Problem::at("", format!("found {} bytes of YAML, expected at most {BYTES_MAX}", text.len())));
    }

    let offsets = text.char_indices().map(|(at, _)| at).chain([text.len()]).collect();
    let events = Parser::new_from_str(text);
    let mut reader = Reader { events, offsets, anchors: SortedMap::new(), copied: 0, cursor: Cursor::new(text) };

    let mut first = None;
    loop {
        match reader.next()? {
            (Event::StreamEnd, _) => break,
            (Event::StreamStart | Event::DocumentStart(_) | Event::DocumentEnd, _) => {}
            // A last line `---` begins a document without content.
            (Event::Scalar(text, ScalarStyle::Plain, ..), at) if first.is_some() && is_empty(&text, &at) => {}
            (_, at) if first.is_some() => return Err(wrong(at, "found a second document, expected one in each file")),
            (event, at) => first = Some(reader.value(event, at, Context::default())?),
        }
    }
    let Parsed { value, tree, .. } = first.ok_or_else(|| wrong(0..1, "the file is empty"))?;
    Ok(Document { value, tree, duplicates: reader.cursor.duplicates })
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

/// What the keys above a value say about it.
#[derive(Clone, Copy, Default)]
struct Context {
    depth: usize,
    /// Whether a program gets it as text.
    is_for_program: bool,
    /// Whether it is in `expect`.
    is_expected: bool,
    /// Whether an empty value would silently remove a limit or a time.
    needs_value: bool,
}

impl Context {
    fn within(self, key: &str) -> Context {
        const TIMES: [&str; 7] = ["at", "for", "until", "every", "after", "at_most", "at_least"];
        Context {
            depth: self.depth + 1,
            is_for_program: self.is_for_program || reaches_program(key),
            is_expected: self.is_expected || key == "expect",
            needs_value: self.is_expected || TIMES.contains(&key) && !self.is_for_program,
        }
    }
}

struct Reader<'t> {
    events: Parser<'t, StrInput<'t>>,
    /// The position in bytes of each character, and of the end.
    offsets: Vec<usize>,
    anchors: SortedMap<usize, Parsed>,
    copied: usize,
    cursor: Cursor<'t>,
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
    fn value(&mut self, event: Event, at: Range<usize>, context: Context) -> Result<Parsed, Problem> {
        let depth = context.depth;
        let (parsed, anchor) = match event {
            Event::Scalar(.., Some(_)) | Event::SequenceStart(_, Some(_)) | Event::MappingStart(_, Some(_)) => {
                return Err(wrong(at, "found a tag, expected a plain value: quotes make it a text"));
            }
            Event::SequenceStart(..) | Event::MappingStart(..) if depth >= DEPTH_MAX => return Err(too_deep(at)),
            Event::Alias(anchor) => return self.alias(anchor, at, depth),

            Event::Scalar(text, ScalarStyle::Plain, ..) if context.needs_value && is_empty(&text, &at) => {
                let why = "the value is empty: write one, or remove the key";
                return Err(Problem {
                    at: Some(at.start.saturating_sub(1)..at.start),
                    ..Problem::at(&self.cursor.path, why)
                });
            }
            Event::Scalar(text, style, anchor, None) => {
                let value = if style == ScalarStyle::Plain { plain(&text, context) } else { text.as_ref().into() };
                let tree = Tree { at: at.clone(), inside: Inside::Plain };
                (Parsed { value, tree, bytes: BYTES_PER_VALUE + text.len(), height: 0 }, anchor)
            }
            Event::SequenceStart(anchor, None) => (self.list(at.start, context)?, anchor),
            Event::MappingStart(anchor, None) => (self.object(at.start, context)?, anchor),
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

    fn list(&mut self, start: usize, context: Context) -> Result<Parsed, Problem> {
        let (mut values, mut trees) = (Vec::new(), Vec::<Tree>::new());
        let (mut bytes, mut height) = (BYTES_PER_VALUE, 0);
        loop {
            let (event, at) = self.next()?;
            if event == Event::SequenceEnd {
                break;
            }

            let outer = self.cursor.enter(&format!("[{}]", values.len()), false);
            let item = self.value(event, at, Context { depth: context.depth + 1, ..context })?;
            self.cursor.path.truncate(outer);
            (bytes, height) = (bytes + item.bytes, height.max(item.height));
            values.push(item.value);
            trees.push(item.tree);
        }

        let at = start..trees.last().map_or(start, |last| last.at.end).max(start + 1);
        Ok(Parsed { value: values.into(), tree: Tree { at, inside: Inside::List(trees) }, bytes, height: height + 1 })
    }

    fn object(&mut self, start: usize, context: Context) -> Result<Parsed, Problem> {
        let (mut values, mut trees) = (Map::new(), SortedMap::new());
        let (mut bytes, mut height, mut end) = (BYTES_PER_VALUE, 0, start + 1);
        let mut merged = Vec::new();
        loop {
            let (key, key_at, is_merge) = match self.next()? {
                (Event::MappingEnd, _) => break,
                (Event::Scalar(key, style, ..), at) => {
                    (key.to_string(), at, key == "<<" && style == ScalarStyle::Plain)
                }
                (_, at) => return Err(wrong(at, "expected a name as the key")),
            };
            let outer = self.cursor.enter(&key, true);
            let (event, at) = self.next()?;
            let entry = self.value(event, at, context.within(&key))?;
            (bytes, height) = (bytes + key.len() + entry.bytes, height.max(entry.height));
            end = end.max(entry.tree.at.end);

            if is_merge {
                merged.extend(
                    mappings(entry).ok_or_else(|| wrong(key_at, "expected a mapping after `<<`, or a list of them"))?,
                );
            } else {
                values.insert(key.clone(), entry.value);
                if let Some((first, _)) = trees.insert(key, (key_at.clone(), entry.tree)) {
                    self.cursor.duplicate(first.start, key_at);
                }
            }
            self.cursor.path.truncate(outer);
        }

        // The mapping's own keys win, and then the first of the merged ones.
        for (keys, positions) in merged {
            keys.into_iter().for_each(|(key, value)| _ = values.entry(key).or_insert(value));
            positions.into_iter().for_each(|(key, position)| _ = trees.entry(key).or_insert(position));
        }

        let tree = Tree { at: start..end, inside: Inside::Object(trees) };
        Ok(Parsed { value: values.into(), tree, bytes, height: height + 1 })
    }
}

type Mapping = (Map<String, Value>, SortedMap<String, (Range<usize>, Tree)>);

/// Returns what the merge key `<<` adds.
fn mappings(Parsed { value, tree, .. }: Parsed) -> Option<Vec<Mapping>> {
    let mapping = |(value, tree): (Value, Tree)| match (value, tree.inside) {
        (Value::Object(keys), Inside::Object(positions)) => Some((keys, positions)),
        _ => None,
    };
    match (value, &tree.inside) {
        (Value::Array(values), Inside::List(trees)) => values.into_iter().zip(trees.clone()).map(mapping).collect(),
        (value, _) => Some(vec![mapping((value, tree))?]),
    }
}

/// The parser reports a missing value as `~` or as nothing, without a position of its own.
fn is_empty(text: &str, at: &Range<usize>) -> bool {
    text.is_empty() || text == "~" && at.is_empty()
}

/// Returns the meaning of a value without quotes. For a program, `3.20` is not `3.2`, and `True` is not `true`.
fn plain(text: &str, context: Context) -> Value {
    let value = plain_scalar(text);
    if context.is_for_program && !value.is_null() && !value.is_string() && value.to_string().as_str() != text {
        text.into()
    } else {
        value
    }
}

/// Returns the meaning that YAML gives to a text without quotes.
pub(crate) fn plain_scalar(text: &str) -> Value {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        "true" | "True" | "TRUE" => true.into(),
        "false" | "False" | "FALSE" => false.into(),
        _ => {
            // Unlike JSON, YAML allows a plus sign, and a point without a digit on one side.
            let (sign, digits) =
                text.strip_prefix('-').map_or(("", text.strip_prefix('+').unwrap_or(text)), |rest| ("-", rest));
            let has_digit = digits.trim_start_matches('.').starts_with(|c: char| c.is_ascii_digit());
            let (before, after) =
                (if digits.starts_with('.') { "0" } else { "" }, if digits.ends_with('.') { "0" } else { "" });
            let number = has_digit.then(|| format!("{sign}{before}{digits}{after}").parse::<Number>().ok()).flatten();
            number.map_or_else(|| text.into(), Value::Number)
        }
    }
}

fn wrong(at: Range<usize>, message: &str) -> Problem {
    Problem { at: Some(at), ..Problem::at("", message) }
}

fn too_deep(at: Range<usize>) -> Problem {
    Problem { kind: ProblemKind::TooDeep, ..wrong(at, &format!("nested too deeply: the limit is {DEPTH_MAX} levels")) }
}

//! Packs a run for the page, whose `packed.js` reads it. The page decodes only the texts that it shows.
//!
//! Only the page that comes with a packed run ever reads it, so the format has no version. It has four sections, and
//! then their lengths. All numbers are little-endian, with 32 bits unless noted. A string follows its length.
//!
//! 1. Each event: its time as a float of 64 bits, its step, the number in its name, the index of its `Form`, and the
//!    distance back to its text. Then come two strings: the form as JSON if it is new, and the text if the distance
//!    is 0.
//! 2. Each state of a node as a line: the number of earlier events, the node, and its JSON.
//! 3. The edits of the picture, as the elements of a JSON array, one on each line.
//! 4. A JSON object with the caller's header and the story.
//!
//! The bytes of an event depend only on earlier events, so two runs have the same bytes up to their first difference.

use super::row::{Name, Row, number};
use super::words::Words;
use crate::observe::trace::{Line, Recording};
use serde_json::{Value, json};
use splitbrain_core::compact::Lookup;
use splitbrain_core::spec::evidence::phrase;
use splitbrain_core::spec::story::Sentence;
use std::fmt::Write as _;
use std::io::{self, BufWriter, Write};

/// The page can scroll, so it has more of the story than a report.
const STORY_LINES_MAX: usize = 60;
/// A text returns soon or never: at the receiver of a message, and at the other replicas.
const RECENT_TEXTS_MAX: usize = 4096;
const BUFFER: usize = 1 << 16;

struct Event<'e> {
    time: f64,
    step: u32,
    /// A name such as `Vote#3` or `c1#7` consists of the form's label and this number.
    number: u32,
    form: Form<'e>,
    text: &'e str,
}

/// What many events have in common. Nodes count from 1, and 0 is none.
#[derive(Default)]
struct Form<'e> {
    kind: &'e str,
    node: u32,
    peer: u32,
    label: &'e str,
    detail: Vec<Value>,
    /// If this is set, the page puts it and the name before the text.
    head: Option<&'e str>,
}

/// Packs one run. It takes the events in parts, so they need not all be in memory.
#[derive(Default)]
pub struct Packer {
    /// The lengths of the complete sections, and of the current one.
    lengths: Vec<usize>,
    length: usize,
    index_of_form: Lookup<Vec<u8>, u32>,
    offset_of_text: Lookup<String, usize>,
    form_buffer: Vec<u8>,
}

type Out<'o> = BufWriter<&'o mut dyn Write>;

impl Packer {
    /// Packs the next lines of a trace, and writes what is complete.
    pub fn add_lines(&mut self, lines: &[Line], out: &mut dyn Write) -> io::Result<()> {
        let (mut out, mut words) = (BufWriter::with_capacity(BUFFER, out), String::new());
        for line in lines {
            words.clear();
            write!(words, "{}", Words(&line.what)).map_err(io::Error::other)?;
            self.add_line(line, words.trim_start(), &mut out)?;
        }
        out.flush()
    }

    /// Adds the lines that a recording still has, and everything else of it. `header` must be an object.
    pub fn finish(mut self, header: &Value, recording: &Recording, out: &mut dyn Write) -> io::Result<()> {
        self.add_lines(&recording.lines, out)?;
        self.end_section();

        let mut out = BufWriter::with_capacity(BUFFER, out);
        for viewed in &recording.views {
            self.add_state(viewed.line as u32, number(viewed.node), &viewed.view, &mut out)?;
        }
        self.end_section();

        let mut header = header.clone();
        header["story"] = story_of(recording);
        self.end(recording.picture.edits(), &header, &mut out)
    }

    fn add_line(&mut self, line: &Line, text: &str, out: &mut Out) -> io::Result<()> {
        let Row { kind, peer, name, detail } = Row::of(&line.what);
        let (node, peer) = (line.node.map_or(0, number), peer.map_or(0, number));
        let form = Form { kind, node, peer, detail: detail.values(), ..Form::default() };

        let client;
        let mut event = Event { time: line.time.0 as f64, step: line.step as u32, number: 0, form, text };
        match name {
            Some(Name::Message(name)) => {
                (event.form.label, event.number) = (&name.kind, name.number as u32);
                event.split_at_name();
            }
            Some(Name::Request(request)) => {
                client = request.client.to_string();
                (event.form.label, event.number) = (&client, request.sequence);
            }
            None => {}
        }
        self.add_event(&event, out)
    }

    fn add_event(&mut self, event: &Event, out: &mut Out) -> io::Result<()> {
        let Form { kind, node, peer, label, detail, head } = &event.form;
        self.form_buffer.clear();
        serde_json::to_writer(&mut self.form_buffer, &(kind, node, peer, label, detail, head))?;

        let known_form = self.index_of_form.get(&self.form_buffer).copied();
        let index = known_form.unwrap_or(self.index_of_form.len() as u32);
        let distance = self.offset_of_text.get(event.text).map_or(0, |offset| self.length - offset);
        self.write(&event.time.to_le_bytes(), out)?;
        self.write([event.step, event.number, index, distance as u32].map(u32::to_le_bytes).as_flattened(), out)?;

        if known_form.is_none() {
            let form = self.form_buffer.clone();
            self.write_string(&form, out)?;
            self.index_of_form.insert(form, index);
        }
        if distance == 0 {
            if self.offset_of_text.len() == RECENT_TEXTS_MAX {
                self.offset_of_text = Lookup::new();
            }
            self.offset_of_text.insert(event.text.to_owned(), self.length);
            self.write_string(event.text.as_bytes(), out)?;
        }
        Ok(())
    }

    fn add_state(&mut self, line: u32, node: u32, state: &str, out: &mut Out) -> io::Result<()> {
        [&format!("{line} {node} "), state, "\n"].into_iter().try_for_each(|part| self.write(part.as_bytes(), out))
    }

    fn write(&mut self, bytes: &[u8], out: &mut Out) -> io::Result<()> {
        self.length += bytes.len();
        out.write_all(bytes)
    }

    fn write_string(&mut self, bytes: &[u8], out: &mut Out) -> io::Result<()> {
        self.write(&(bytes.len() as u32).to_le_bytes(), out)?;
        self.write(bytes, out)
    }

    fn end_section(&mut self) {
        self.lengths.push(std::mem::take(&mut self.length));
    }

    fn end(mut self, edits: &[u8], header: &Value, out: &mut Out) -> io::Result<()> {
        for section in [edits, header.to_string().as_bytes()] {
            self.write(section, out)?;
            self.end_section();
        }

        for length in self.lengths {
            let length = u32::try_from(length).map_err(|_| io::Error::other("the run is too long for a page"))?;
            out.write_all(&length.to_le_bytes())?;
        }
        out.flush()
    }
}

impl Event<'_> {
    /// Keeps only what follows the name in the text. That part of a message is the same at all its nodes.
    fn split_at_name(&mut self) {
        let Some((before, after)) = self.text.split_once('#') else { return };
        let (digits, rest) = after.split_at(after.bytes().take_while(u8::is_ascii_digit).count());

        if let Some(head) = before.strip_suffix(self.form.label).filter(|_| digits.parse() == Ok(self.number)) {
            (self.form.head, self.text) = (Some(head), rest);
        }
    }
}

fn story_of(recording: &Recording) -> Value {
    let placed = |Sentence { at, text, .. }| {
        let at = at.map(|at| json!({ "time": at.time.0, "step": at.step, "words": phrase!("{at}") }));
        json!({ "at": at, "text": text })
    };
    recording.story.lines_within(STORY_LINES_MAX).into_iter().map(placed).collect()
}

/// Packs the result of `page::of_run` or `page::of_history`.
pub fn write_json(shown: &Value, out: &mut dyn Write) -> io::Result<()> {
    let items = |key: &str| shown[key].as_array().into_iter().flatten();
    let (mut packer, mut out) = (Packer::default(), BufWriter::with_capacity(BUFFER, out));

    for row in items("rows") {
        packer.add_event(&event_of(row), &mut out)?;
    }
    packer.end_section();

    for view in items("views") {
        let state = view[2].as_str().unwrap_or("null").replace('\n', " ");
        packer.add_state(whole(&view[0]), whole(&view[1]), &state, &mut out)?;
    }
    packer.end_section();

    let mut header = json!({ "story": [] });
    for key in ["run", "why", "moments", "conflicting"] {
        header[key] = shown[key].clone();
    }
    packer.end(&[], &header, &mut out)
}

/// Reads what [`to_json`](super::row::to_json) writes.
fn event_of(row: &Value) -> Event<'_> {
    let mut event = Event {
        time: row[1].as_f64().unwrap_or_default(),
        step: whole(&row[2]),
        number: 0,
        form: Form { kind: row[0].as_str().unwrap_or_default(), node: whole(&row[3]), ..Form::default() },
        text: row[4].as_str().unwrap_or_default(),
    };

    for value in row.as_array().into_iter().flatten().skip(5) {
        match value.as_str().and_then(|name| name.rsplit_once('#')) {
            Some((label, ordinal)) => (event.form.label, event.number) = (label, ordinal.parse().unwrap_or_default()),
            None if value.is_number() => event.form.peer = whole(value),
            None => event.form.detail.push(value.clone()),
        }
    }
    event
}

fn whole(value: &Value) -> u32 {
    value.as_u64().unwrap_or_default() as u32
}

//! Packs a run for the page, whose `packed.js` reads it. The page decodes only the texts that it shows.
//!
//! Only the page that comes with a packed run ever reads it, so the format has no version. It has four sections, and
//! then their lengths. All numbers are little-endian, with 32 bits unless noted.
//!
//! 1. Each event: its time as a float of 64 bits, the other fields of `Record`, and its text after the text's length.
//! 2. Each state of a node as a line: the number of earlier events, the node, and its JSON.
//! 3. The edits of the picture, as the elements of a JSON array, one on each line.
//! 4. A JSON object with the caller's header, the story, and the tables `labels` and `details`.

use crate::row::{Detail, Name, Row, number};
use crate::words::Words;
use serde_json::{Value, json};
use splitbrain_core::compact::Lookup;
use splitbrain_core::spec::story::Sentence;
use splitbrain_engine::observe::trace::Recording;
use std::fmt::Write as _;
use std::io::{self, BufWriter, Write};

/// The page can scroll, so it has more of the story than a report.
const STORY_LINES_MAX: usize = 60;
/// Nearly all events have one of so many details. A search among all of them would be slow.
const RECENT_DETAILS: usize = 8;

/// An event. Nodes count from 1, and 0 is none.
struct Record {
    time: f64,
    step: u32,
    node: u32,
    /// An index into `labels`.
    kind: u32,
    peer: u32,
    /// A name such as `Vote#3` or `c1#7` is an index into `labels`, and a number.
    label: u32,
    number: u32,
    /// An index into `details`.
    detail: u32,
}

struct Packer<'o> {
    out: BufWriter<&'o mut dyn Write>,
    /// The lengths of the sections so far.
    lengths: Vec<usize>,
    labels: Vec<String>,
    index_of_label: Lookup<String, u32>,
}

impl<'o> Packer<'o> {
    fn new(out: &'o mut dyn Write) -> Self {
        let out = BufWriter::with_capacity(1 << 16, out);
        Packer { out, lengths: vec![0], labels: Vec::new(), index_of_label: Lookup::new() }
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        *self.lengths.last_mut().expect("a section has begun") += bytes.len();
        self.out.write_all(bytes)
    }

    fn next_section(&mut self) {
        self.lengths.push(0);
    }

    fn label(&mut self, text: &str) -> u32 {
        if let Some(index) = self.index_of_label.get(text) {
            return *index;
        }
        self.labels.push(text.to_owned());
        *self.index_of_label.entry(text.to_owned()).or_insert(self.labels.len() as u32 - 1)
    }

    fn event(&mut self, record: &Record, text: &str) -> io::Result<()> {
        let Record { time, step, node, kind, peer, label, number, detail } = *record;
        let fields = [step, node, kind, peer, label, number, detail, text.len() as u32].map(u32::to_le_bytes);

        self.write(&time.to_le_bytes())?;
        self.write(fields.as_flattened())?;
        self.write(text.as_bytes())
    }

    fn finish(mut self, edits: &[u8], mut header: Value) -> io::Result<()> {
        self.next_section();
        self.write(edits)?;

        header["labels"] = json!(self.labels);
        self.next_section();
        self.write(header.to_string().as_bytes())?;

        for length in self.lengths {
            let length = u32::try_from(length).map_err(|_| io::Error::other("the run is too long for a page"))?;
            self.out.write_all(&length.to_le_bytes())?;
        }
        self.out.flush()
    }
}

/// Packs a recorded run. `header` must be an object.
pub fn write_run(header: &Value, recording: &Recording, out: &mut dyn Write) -> io::Result<()> {
    let (mut packer, mut text, mut details) = (Packer::new(out), String::new(), Vec::new());
    for line in &recording.lines {
        let row = Row::of(&line.what);
        let (label, ordinal) = match row.name {
            Some(Name::Message(name)) => (packer.label(&name.kind), name.number as u32),
            Some(Name::Request(request)) => (packer.label(&request.client.to_string()), request.sequence),
            None => (0, 0),
        };
        let record = Record {
            time: line.time.0 as f64,
            step: line.step as u32,
            node: line.node.map_or(0, number),
            kind: packer.label(row.kind),
            peer: row.peer.map_or(0, number),
            label,
            number: ordinal,
            detail: index_of(row.detail, &mut details),
        };

        text.clear();
        write!(text, "{}", Words(&line.what)).map_err(io::Error::other)?;
        packer.event(&record, text.trim_start())?;
    }

    packer.next_section();
    for viewed in &recording.views {
        text.clear();
        writeln!(text, "{} {} {}", viewed.line, number(viewed.node), viewed.view).map_err(io::Error::other)?;
        packer.write(text.as_bytes())?;
    }

    let mut header = header.clone();
    header["details"] = details.into_iter().map(Detail::values).collect();
    header["story"] = story_of(recording);
    packer.finish(recording.picture.edits(), header)
}

fn index_of<'e>(detail: Detail<'e>, known: &mut Vec<Detail<'e>>) -> u32 {
    let mut recent = known.len().saturating_sub(RECENT_DETAILS)..known.len();
    let index = recent.find(|index| known[*index] == detail).unwrap_or_else(|| {
        known.push(detail);
        known.len() - 1
    });
    index as u32
}

fn story_of(recording: &Recording) -> Value {
    let placed = |Sentence { at, text, .. }| {
        let line = at.map(|at| recording.lines.partition_point(|line| (line.time, line.step) < (at.time, at.step)));
        json!({ "line": line, "when": at.map(|at| at.to_string()), "text": text })
    };
    recording.story.lines_within(STORY_LINES_MAX).into_iter().map(placed).collect()
}

/// Packs the result of `page::of_run` or `page::of_history`.
pub fn write_json(shown: &Value, out: &mut dyn Write) -> io::Result<()> {
    let items = |key: &str| shown[key].as_array().into_iter().flatten();
    let whole = |value: &Value| value.as_u64().unwrap_or_default() as u32;

    let (mut packer, mut details) = (Packer::new(out), vec![Vec::new()]);
    for row in items("rows") {
        let (time, kind) = (row[1].as_f64().unwrap_or_default(), packer.label(row[0].as_str().unwrap_or_default()));
        let (step, node) = (whole(&row[2]), whole(&row[3]));
        let mut record = Record { time, step, node, kind, peer: 0, label: 0, number: 0, detail: 0 };

        let mut detail = Vec::new();
        for value in row.as_array().into_iter().flatten().skip(5) {
            match value.as_str().and_then(|name| name.rsplit_once('#')) {
                Some((label, ordinal)) => {
                    (record.label, record.number) = (packer.label(label), ordinal.parse().unwrap_or_default());
                }
                None if value.is_number() => record.peer = whole(value),
                None => detail.push(value),
            }
        }
        if !detail.is_empty() {
            record.detail = details.len() as u32;
            details.push(detail);
        }
        packer.event(&record, row[4].as_str().unwrap_or_default())?;
    }

    packer.next_section();
    for view in items("views") {
        let state = view[2].as_str().unwrap_or("null").replace('\n', " ");
        packer.write(format!("{} {} {state}\n", view[0], view[1]).as_bytes())?;
    }

    let mut header = json!({ "details": details, "story": [] });
    for key in ["run", "why", "moments", "conflicting"] {
        header[key] = shown[key].clone();
    }
    packer.finish(&[], header)
}

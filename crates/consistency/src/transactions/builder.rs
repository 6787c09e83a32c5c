//! Builds a history from single transactions, with a number for each key and each value.

use super::history::{Ending, History, Seen, Shape, Span, Step, Stored, Transaction};
use crate::history::{BadLine, Value};
use splitbrain_core::compact::Lookup;

/// Builds a history from single transactions.
#[derive(Default)]
pub struct Builder {
    /// The initial value of all registers, such as `0` or `nil`. The default is nil.
    pub initial: Option<String>,
    /// Whether a register may instead begin with the only value that is read from it but never written.
    pub has_unknown_initial: bool,
    /// Whether the order of events says nothing about real time.
    pub lacks_real_time: bool,
    /// Whether a transaction that reads a register and then writes it has overwritten what it read, even under
    /// `read-uncommitted`. Elle calls this `wfr-keys`.
    pub writes_follow_reads: bool,
    transactions: Vec<Transaction>,
    stored: Vec<Stored>,
    pub(super) keys: Names,
    known: Vec<Known>,
    pub(super) values: Names,
}

/// A step on a list of numbers, with the name of its key.
pub enum ListStep<'a> {
    /// An append of this number.
    Append(&'a str, u64),
    /// A read, with its result if that is known.
    Read(&'a str, Option<Vec<u64>>),
}

/// What is known about a key.
#[derive(Default)]
struct Known {
    /// Its type, and the line that showed it.
    shape: Option<(Shape, u32)>,
    /// The results of its reads, and where the last one begins that did not continue the one before.
    results: Vec<u32>,
    last: usize,
}

/// Numbers for texts, in the order of their first use.
#[derive(Default)]
pub(super) struct Names {
    texts: Vec<String>,
    numbers: Lookup<String, u32>,
    /// The numbers of texts that are integers. Most are, and they need not be formatted.
    integers: Lookup<i64, u32>,
}

impl Names {
    pub fn of_text(&mut self, text: &str) -> u32 {
        let is_plain = |text: &str| !text.starts_with(['+', '0']) && !text.starts_with("-0") || text == "0";
        if let Some(integer) = text.parse().ok().filter(|_| is_plain(text)) {
            return self.of_integer(integer);
        }
        if let Some(number) = self.numbers.get(text) {
            return *number;
        }
        self.texts.push(text.to_owned());
        *self.numbers.entry(text.to_owned()).or_insert(self.texts.len() as u32 - 1)
    }

    fn of_integer(&mut self, integer: i64) -> u32 {
        *self.integers.entry(integer).or_insert_with(|| {
            self.texts.push(integer.to_string());
            self.texts.len() as u32 - 1
        })
    }

    fn of_number(&mut self, number: u64) -> u32 {
        match number.try_into() {
            Ok(integer) => self.of_integer(integer),
            Err(_) => self.of_text(&number.to_string()),
        }
    }

    pub fn of_value(&mut self, value: &Value) -> u32 {
        match value {
            Value::Int(integer) => self.of_integer(*integer),
            _ => self.of_text(&value.to_string()),
        }
    }
}

impl Builder {
    /// Adds a transaction. Ignores the reads of a transaction that did not commit.
    ///
    /// # Errors
    ///
    /// Returns an error if a key is used both as a list and as a register.
    pub fn add(&mut self, process: u64, span: Span, ending: Ending, steps: &[Step]) -> Result<(), BadLine> {
        self.add_with(process, span, ending, &mut |builder, line| {
            for step in steps {
                let (Step::Append(key, _) | Step::Write(key, _) | Step::Read(key, _)) = step;
                let key = builder.keys.of_text(key);
                let (shape, seen) = match step {
                    Step::Append(_, value) | Step::Write(_, value) => {
                        let shape = if let Step::Append(..) = step { Shape::List } else { Shape::Register };
                        let value = builder.values.of_text(value);
                        builder.write(key, shape, value, line)?;
                        continue;
                    }
                    Step::Read(_, Seen::Unknown) => (None, None),
                    Step::Read(_, Seen::Nil) => (None, Some(&[][..])),
                    Step::Read(_, Seen::Value(value)) => (Some(Shape::Register), Some(std::slice::from_ref(value))),
                    Step::Read(_, Seen::List(values)) => (Some(Shape::List), Some(&values[..])),
                };
                let seen: Option<Vec<u32>> = seen
                    .filter(|_| ending == Ending::Committed)
                    .map(|seen| seen.iter().map(|value| builder.values.of_text(value)).collect());
                builder.read(key, shape, seen.as_deref(), line)?;
            }
            Ok(())
        })
    }

    /// Adds a transaction on lists of numbers, which need not be formatted.
    pub fn add_on_lists(
        &mut self,
        process: u64,
        span: Span,
        ending: Ending,
        steps: &mut dyn Iterator<Item = ListStep<'_>>,
    ) -> Result<(), BadLine> {
        self.add_with(process, span, ending, &mut |builder, line| {
            for step in &mut *steps {
                let (ListStep::Append(key, _) | ListStep::Read(key, _)) = step;
                let key = builder.keys.of_text(key);
                match step {
                    ListStep::Append(_, value) => {
                        let value = builder.values.of_number(value);
                        builder.write(key, Shape::List, value, line)?;
                    }
                    ListStep::Read(_, seen) => {
                        let shape = seen.is_some().then_some(Shape::List);
                        let seen: Option<Vec<u32>> = seen
                            .filter(|_| ending == Ending::Committed)
                            .map(|seen| seen.iter().map(|value| builder.values.of_number(*value)).collect());
                        builder.read(key, shape, seen.as_deref(), line)?;
                    }
                }
            }
            Ok(())
        })
    }

    /// Adds a transaction whose reads and writes `steps` adds. It gets the line for errors.
    pub(super) fn add_with(
        &mut self,
        process: u64,
        span: Span,
        ending: Ending,
        steps: &mut dyn FnMut(&mut Self, u32) -> Result<(), BadLine>,
    ) -> Result<(), BadLine> {
        let first = self.stored.len();
        steps(self, span.end_line.unwrap_or(span.begin_line)).inspect_err(|_| self.stored.truncate(first))?;

        let end = u32::try_from(self.stored.len()).expect("a history in memory has fewer than 2^32 steps");
        self.transactions.push(Transaction { process, ending, span, actions: first as u32..end });
        Ok(())
    }

    pub(super) fn write(&mut self, key: u32, shape: Shape, value: u32, line: u32) -> Result<(), BadLine> {
        self.note_shape(key, Some(shape), line)?;
        self.stored.push(Stored { key, start: value, length: Stored::WRITE });
        Ok(())
    }

    pub(super) fn read(
        &mut self,
        key: u32,
        shape: Option<Shape>,
        seen: Option<&[u32]>,
        line: u32,
    ) -> Result<(), BadLine> {
        self.note_shape(key, shape, line)?;
        let stored = match seen {
            Some(seen) => Stored { key, start: self.known[key as usize].keep(seen), length: seen.len() as u32 },
            None => Stored { key, start: 0, length: Stored::UNKNOWN },
        };
        self.stored.push(stored);
        Ok(())
    }

    fn note_shape(&mut self, key: u32, shape: Option<Shape>, line: u32) -> Result<(), BadLine> {
        if key as usize == self.known.len() {
            self.known.push(Known::default());
        }
        let known = &mut self.known[key as usize].shape;
        match (*known, shape) {
            (Some((before, at)), Some(now)) if before != now => {
                let word = |shape| if shape == Shape::List { "a list" } else { "a register" };
                let (name, now, before) = (&self.keys.texts[key as usize], word(now), word(before));
                let message = format!("key {name} is used as {now} here and as {before} in line {at}");
                return Err(BadLine { line, message });
            }
            (None, Some(now)) => *known = Some((now, line)),
            (Some(_), _) | (None, None) => {}
        }
        Ok(())
    }

    /// Returns the history, with the transactions in the order in which they began.
    pub fn finish(mut self) -> History {
        self.transactions.sort_by_cached_key(|transaction| transaction.span.begin);

        // A written nil must not be mistaken for the initial one.
        let initial = self.initial.take().map(|initial| self.values.of_text(&initial));
        let initial = initial.or(self.values.numbers.get("nil").copied());
        if initial.is_some() {
            let nil = self.values.of_text("nil");
            for read in self.stored.iter_mut().filter(|stored| stored.length == 0) {
                let known = &mut self.known[read.key as usize];
                if !matches!(known.shape, Some((Shape::List, _))) {
                    (read.start, read.length) = (known.keep(&[nil]), 1);
                }
            }
        }

        History {
            transactions: self.transactions,
            stored: self.stored,
            keys: self.keys.texts,
            // If a key was only ever read as nil, its type makes no difference.
            shapes: self.known.iter().map(|known| known.shape.map_or(Shape::Register, |(shape, _)| shape)).collect(),
            results: self.known.into_iter().map(|known| known.results).collect(),
            values: self.values.texts,
            initial,
            has_unknown_initial: self.has_unknown_initial,
            lacks_real_time: self.lacks_real_time,
            writes_follow_reads: self.writes_follow_reads,
        }
    }
}

impl Known {
    /// Stores the result of a read, and returns where it begins. Lists only grow, so a result usually needs space only
    /// for its new elements.
    fn keep(&mut self, seen: &[u32]) -> u32 {
        let before = &self.results[self.last..];
        if let Some(new) = seen.strip_prefix(before) {
            self.results.extend_from_slice(new);
        } else if !before.starts_with(seen) {
            self.last = self.results.len();
            self.results.extend_from_slice(seen);
        }
        u32::try_from(self.last).expect("the results of one key have fewer than 2^32 elements")
    }
}

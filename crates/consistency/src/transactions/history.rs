//! Transactions as clients observed them: their reads, writes, outcomes and times.

use crate::history::BadLine;
use splitbrain_core::compact::{CompactSort, Lookup};
use std::collections::BTreeMap;

/// The outcome of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// It took effect, and its client received the results of its reads.
    Committed,
    /// It had no effect.
    Aborted,
    /// The client received no answer. The transaction may have taken effect at any time after it began, or never.
    Unknown,
}

/// The type of a key's values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// A list that grows only at its end and is empty at first. A read returns the whole list, and thus all earlier
    /// appends.
    List,
    /// A register that contains the last written value, and nil at first.
    Register,
}

/// One step of a transaction, as a caller passes it to [`Builder::add`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// An append to a list: `[:append key element]`.
    Append(String, String),
    /// A write to a register: `[:w key value]`.
    Write(String, String),
    /// A read: `[:r key …]`.
    Read(String, Seen),
}

/// The result of a read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Seen {
    /// The result is unknown.
    Unknown,
    /// `nil`: an empty list, or a register that was never written.
    Nil,
    /// The value of a register.
    Value(String),
    /// The elements of a list.
    List(Vec<String>),
}

/// The beginning and the end of a transaction, by the order of events and by line.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    /// The index of its first event among all events.
    pub begin: u32,
    /// The index of its last event; `None` if the outcome is unknown.
    pub end: Option<u32>,
    /// The line of its first event, from 1.
    pub begin_line: u32,
    /// The line of its last event, if there is one.
    pub end_line: Option<u32>,
}

/// The operation of a transaction on one key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Action {
    pub key: u32,
    pub deed: Deed,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Deed {
    /// An append to a list, or a write to a register.
    Write(u32),
    /// The elements of a list, or the value of a register, which is empty for nil. `None` if the result is unknown.
    Read(Option<Vec<u32>>),
}

/// A transaction with its outcome, its times and its operations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Transaction {
    pub process: u64,
    pub ending: Ending,
    pub span: Span,
    pub actions: Vec<Action>,
}

impl Transaction {
    /// Returns a key that it has read twice with different results, without writing it in between.
    pub fn unrepeatable(&self) -> Option<u32> {
        let mut last = Lookup::new();
        self.actions.iter().find_map(|Action { key, deed }| match (last.insert(key, deed), deed) {
            (Some(Deed::Read(Some(one))), Deed::Read(Some(other))) if one != other => Some(*key),
            _ => None,
        })
    }
}

/// All transactions, in the order in which they began.
#[derive(Clone, Debug, Default)]
pub struct History {
    pub(super) transactions: Vec<Transaction>,
    pub(super) keys: Vec<String>,
    pub(super) shapes: Vec<Shape>,
    pub(super) values: Vec<String>,
    /// The initial value of all registers, if it is known. Reads of nil then return a value like any other.
    pub(super) initial: Option<u32>,
    pub(super) has_unknown_initial: bool,
    lacks_real_time: bool,
}

impl History {
    /// Returns the first value that was read from a register, although it was neither written nor the initial one.
    pub fn unwritten_value(&self) -> Option<&str> {
        let actions = || self.transactions.iter().flat_map(|one| &one.actions);
        let mut written = Lookup::new();
        for action in actions() {
            if let Deed::Write(value) = action.deed {
                written.insert((action.key, value), ());
            }
        }
        actions().filter(|action| self.shapes[action.key as usize] == Shape::Register).find_map(|action| {
            let Deed::Read(Some(seen)) = &action.deed else { return None };
            let value = seen.first().filter(|value| Some(**value) != self.initial)?;
            (!written.contains_key(&(action.key, *value))).then(|| self.values[*value as usize].as_str())
        })
    }

    /// Returns whether the order of events shows which transactions ended before others began.
    pub fn has_real_time(&self) -> bool {
        !self.lacks_real_time
    }

    /// Returns whether any read has a result. If none has, every model holds.
    pub fn observes(&self) -> bool {
        self.transactions.iter().flat_map(|one| &one.actions).any(|action| matches!(action.deed, Deed::Read(Some(_))))
    }

    /// Returns the number of transactions with this outcome.
    pub fn count(&self, ending: Ending) -> usize {
        self.transactions.iter().filter(|one| one.ending == ending).count()
    }

    /// Returns the number of keys that were read or written.
    pub fn keys(&self) -> usize {
        self.keys.len()
    }

    /// Returns the number of transactions.
    pub fn len(&self) -> usize {
        self.transactions.len()
    }

    /// Returns whether there are no transactions.
    pub fn is_empty(&self) -> bool {
        self.transactions.is_empty()
    }

    /// Returns the index of a transaction's last event among all events; `None` if its outcome is unknown.
    pub fn end_of(&self, transaction: u32) -> Option<u32> {
        self.transactions[transaction as usize].span.end
    }

    /// Returns the line that shows the results of a transaction: the line of its end, or of its beginning if it never
    /// ended.
    pub fn line(&self, transaction: u32) -> u32 {
        let span = self.transactions[transaction as usize].span;
        span.end_line.unwrap_or(span.begin_line)
    }
}

/// Builds a history from single transactions.
#[derive(Default)]
pub struct Builder {
    /// The initial value of all registers, such as `0` or `nil`. The default is nil.
    pub initial: Option<String>,
    /// Whether a register may instead begin with the only value that is read from it but never written.
    pub has_unknown_initial: bool,
    /// Whether the order of events says nothing about real time.
    pub lacks_real_time: bool,
    transactions: Vec<Transaction>,
    keys: BTreeMap<String, u32>,
    /// For each key, its type and the line that showed it.
    shapes: Vec<Option<(Shape, u32)>>,
    values: BTreeMap<String, u32>,
}

impl Builder {
    /// Adds a transaction. Ignores the reads of a transaction that did not commit.
    ///
    /// # Errors
    ///
    /// Returns an error if a key is used both as a list and as a register.
    pub fn add(&mut self, process: u64, span: Span, ending: Ending, steps: &[Step]) -> Result<(), BadLine> {
        let line = span.end_line.unwrap_or(span.begin_line);
        let mut actions = Vec::with_capacity(steps.len());
        for step in steps {
            let action = match step {
                Step::Append(key, value) => {
                    let key = self.key(key, Some(Shape::List), line)?;
                    Action { key, deed: Deed::Write(self.value(value)) }
                }
                Step::Write(key, value) => {
                    let key = self.key(key, Some(Shape::Register), line)?;
                    Action { key, deed: Deed::Write(self.value(value)) }
                }
                Step::Read(key, seen) => {
                    let key = self.key(key, shape_of(seen), line)?;
                    let seen = if ending == Ending::Committed { self.seen(seen) } else { None };
                    Action { key, deed: Deed::Read(seen) }
                }
            };
            actions.push(action);
        }
        self.transactions.push(Transaction { process, ending, span, actions });
        Ok(())
    }

    /// Returns the history, with the transactions in the order in which they began.
    pub fn finish(mut self) -> History {
        self.transactions.compact_sort_by_key(|transaction| transaction.span.begin);
        // A written nil must not be mistaken for the initial one.
        let initial = self.initial.take().map(|initial| self.value(&initial)).or(self.values.get("nil").copied());
        if initial.is_some() {
            let nil = self.value("nil");
            for Action { key, deed } in self.transactions.iter_mut().flat_map(|one| &mut one.actions) {
                let is_list = matches!(self.shapes[*key as usize], Some((Shape::List, _)));
                if !is_list && *deed == Deed::Read(Some(Vec::new())) {
                    *deed = Deed::Read(Some(vec![nil]));
                }
            }
        }
        let names = |map: BTreeMap<String, u32>| {
            let mut names = vec![String::new(); map.len()];
            map.into_iter().for_each(|(name, id)| names[id as usize] = name);
            names
        };
        History {
            transactions: self.transactions,
            keys: names(self.keys),
            // If a key was only ever read as nil, its type makes no difference.
            shapes: self.shapes.into_iter().map(|shape| shape.map_or(Shape::Register, |(shape, _)| shape)).collect(),
            values: names(self.values),
            initial,
            has_unknown_initial: self.has_unknown_initial,
            lacks_real_time: self.lacks_real_time,
        }
    }

    fn key(&mut self, name: &str, shape: Option<Shape>, line: u32) -> Result<u32, BadLine> {
        let key = intern(&mut self.keys, name);
        if key as usize == self.shapes.len() {
            self.shapes.push(None);
        }
        let known = &mut self.shapes[key as usize];
        match (*known, shape) {
            (Some((before, at)), Some(now)) if before != now => {
                let word = |shape| if shape == Shape::List { "a list" } else { "a register" };
                let (now, before) = (word(now), word(before));
                let message = format!("key {name} is used as {now} here and as {before} in line {at}");
                return Err(BadLine { line, message });
            }
            (None, Some(now)) => *known = Some((now, line)),
            (Some(_), _) | (None, None) => {}
        }
        Ok(key)
    }

    fn value(&mut self, text: &str) -> u32 {
        intern(&mut self.values, text)
    }

    fn seen(&mut self, seen: &Seen) -> Option<Vec<u32>> {
        match seen {
            Seen::Unknown => None,
            Seen::Nil => Some(Vec::new()),
            Seen::Value(value) => Some(vec![self.value(value)]),
            Seen::List(values) => Some(values.iter().map(|value| self.value(value)).collect()),
        }
    }
}

fn shape_of(seen: &Seen) -> Option<Shape> {
    match seen {
        Seen::Unknown | Seen::Nil => None,
        Seen::Value(_) => Some(Shape::Register),
        Seen::List(_) => Some(Shape::List),
    }
}

fn intern(names: &mut BTreeMap<String, u32>, name: &str) -> u32 {
    if let Some(id) = names.get(name) {
        return *id;
    }
    let id = names.len() as u32;
    names.insert(name.to_owned(), id);
    id
}

//! Transactions as clients observed them: their reads, writes, outcomes and times.

use splitbrain_core::compact::Lookup;
use splitbrain_core::node::SortedMap;
use std::ops::Range;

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

/// One step of a transaction, as a caller passes it to [`Builder::add`](super::Builder::add).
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
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Action<'h> {
    pub key: u32,
    pub deed: Deed<'h>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Deed<'h> {
    /// An append to a list, or a write to a register.
    Write(u32),
    /// The elements of a list, or the value of a register, which is empty for nil. `None` if the result is unknown.
    Read(Option<&'h [u32]>),
}

/// An [`Action`] as it is stored.
#[derive(Clone, Copy, Debug)]
pub(super) struct Stored {
    pub key: u32,
    /// The value of a write, or where the result of a read begins in [`History::results`].
    pub start: u32,
    /// The length of the result, or one of the two constants.
    pub length: u32,
}

impl Stored {
    pub const WRITE: u32 = u32::MAX;
    pub const UNKNOWN: u32 = u32::MAX - 1;
}

/// A transaction with its outcome, its times and its operations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Transaction {
    pub process: u64,
    pub ending: Ending,
    pub span: Span,
    /// Its places in [`History::stored`].
    pub actions: Range<u32>,
}

/// All transactions, in the order in which they began.
#[derive(Clone, Debug, Default)]
pub struct History {
    pub(super) transactions: Vec<Transaction>,
    /// The operations of all transactions.
    pub(super) stored: Vec<Stored>,
    /// For each key, the results of its reads. Results that begin alike share their elements.
    pub(super) results: Vec<Vec<u32>>,
    pub(super) keys: Vec<String>,
    pub(super) shapes: Vec<Shape>,
    pub(super) values: Vec<String>,
    /// The initial value of all registers, if it is known. Reads of nil then return a value like any other.
    pub(super) initial: Option<u32>,
    pub(super) has_unknown_initial: bool,
    pub(super) lacks_real_time: bool,
    pub(super) writes_follow_reads: bool,
}

impl History {
    #[inline]
    fn action(&self, &Stored { key, start, length }: &Stored) -> Action<'_> {
        let deed = match length {
            Stored::WRITE => Deed::Write(start),
            Stored::UNKNOWN => Deed::Read(None),
            _ => Deed::Read(Some(&self.results[key as usize][start as usize..][..length as usize])),
        };
        Action { key, deed }
    }

    /// Iterates over the operations of a transaction.
    pub(super) fn actions(&self, transaction: u32) -> impl Iterator<Item = Action<'_>> {
        let Range { start, end } = self.transactions[transaction as usize].actions;
        self.stored[start as usize..end as usize].iter().map(|stored| self.action(stored))
    }

    /// Returns a key that a transaction has read twice with different results, without writing it in between.
    pub(super) fn unrepeatable(&self, transaction: u32) -> Option<u32> {
        let mut last = SortedMap::new();
        self.actions(transaction).find_map(|Action { key, deed }| match (last.insert(key, deed), deed) {
            (Some(Deed::Read(Some(one))), Deed::Read(Some(other))) if one != other => Some(key),
            _ => None,
        })
    }

    /// Returns the first value that was read from a register, although it was neither written nor the initial one.
    pub fn unwritten_value(&self) -> Option<&str> {
        let all = || (0..self.len() as u32).flat_map(|transaction| self.actions(transaction));
        let actions = || all().filter(|action| self.shapes[action.key as usize] == Shape::Register);
        let mut written = Lookup::new();
        for action in actions() {
            if let Deed::Write(value) = action.deed {
                written.insert((action.key, value), ());
            }
        }
        actions().find_map(|action| {
            let Deed::Read(Some(seen)) = action.deed else { return None };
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
        self.stored.iter().any(|stored| matches!(self.action(stored).deed, Deed::Read(Some(_))))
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

//! An index of a history: the writer and the readers of each value, and the transactions that took effect.

use super::history::{Deed, Ending, History, Shape};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::SortedMap;
use std::collections::BTreeMap;

/// Marks a missing transaction or write.
pub(super) const NONE: u32 = u32::MAX;

/// A write of a transaction.
pub(super) struct Write {
    pub transaction: u32,
    pub key: u32,
    pub value: u32,
    /// The position among the steps of its transaction.
    pub place: u32,
    /// Whether this is the transaction's last write to the key.
    pub last: bool,
}

/// A read of a committed transaction.
#[derive(Clone, Copy)]
pub(super) struct Read<'a> {
    pub transaction: u32,
    pub key: u32,
    /// The position among the steps of its transaction.
    pub place: u32,
    /// The result, without the transaction's own appends at the end.
    pub seen: &'a [u32],
    /// Whether this is the transaction's first read of the key and agrees with its earlier writes.
    pub external: bool,
    /// Whether the result contains the transaction's own appends among those of others. This is a contradiction, so
    /// only the elements are checked, and no order follows from them.
    pub mixed: bool,
}

/// The origin of a value that was read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Source {
    /// The state before any write.
    Initial,
    /// This write.
    Write(u32),
    /// The origin is unknown.
    Unknown,
}

/// A value that several transactions wrote to one key. A read does not show which of these writes it saw.
pub(super) struct Ambiguity {
    pub value: u32,
    pub writers: [u32; 2],
}

pub(super) struct Index<'a> {
    pub history: &'a History,
    /// All writes, in the order of the history.
    pub writes: Vec<Write>,
    /// For each transaction, the index of its first write. The last entry is the number of writes.
    first_writes: Vec<u32>,
    /// All reads, sorted by key.
    pub reads: Vec<Read<'a>>,
    /// For each key, the index of its first read. The last entry is the number of reads.
    starts: Vec<usize>,
    /// All writes sorted by key, in the order of the history. `to_starts` contains the index of each key's first write.
    to: Vec<u32>,
    to_starts: Vec<usize>,
    /// All writes as (value, write), sorted by key and value. They have the same `to_starts`.
    names: Vec<(u32, u32)>,
    /// An example for each key with ambiguous values.
    pub ambiguous: BTreeMap<u32, Ambiguity>,
    /// The initial value of each register that was not nil at first.
    initial: Lookup<u32, u32>,
    /// For each transaction, whether it took effect. Those of unknown outcome did if a committed transaction read their
    /// writes.
    pub committed: Vec<bool>,
}

impl<'a> Index<'a> {
    pub fn new(history: &'a History) -> Self {
        let (writes, reads, starts) = deeds(history);
        let (to, to_starts) = by_key(history.keys.len(), writes.iter().map(|write| write.key));
        let mut first_writes = Vec::with_capacity(history.len() + 1);
        for (write, place) in writes.iter().zip(0..) {
            first_writes.resize(write.transaction as usize + 1, place);
        }
        first_writes.resize(history.len() + 1, writes.len() as u32);

        let mut index = Index {
            history,
            writes,
            first_writes,
            reads,
            starts,
            to,
            to_starts,
            names: Vec::new(),
            ambiguous: BTreeMap::new(),
            initial: Lookup::new(),
            committed: history.transactions.iter().map(|one| one.ending == Ending::Committed).collect(),
        };
        index.name_writes();
        index.find_initial_values();
        index.find_committed();
        index
    }

    pub fn shape(&self, key: u32) -> Shape {
        self.history.shapes[key as usize]
    }

    pub fn keys(&self) -> u32 {
        self.history.keys.len() as u32
    }

    /// Returns all reads of a key.
    pub fn reads_of(&self, key: u32) -> &[Read<'a>] {
        &self.reads[self.starts[key as usize]..self.starts[key as usize + 1]]
    }

    /// Returns the writes to a key, in the order of the history.
    pub fn writes_to(&self, key: u32) -> &[u32] {
        &self.to[self.to_starts[key as usize]..self.to_starts[key as usize + 1]]
    }

    /// Returns the writes of a transaction.
    pub fn writes_by(&self, transaction: u32) -> &[Write] {
        let [start, end] = [0, 1].map(|next| self.first_writes[transaction as usize + next] as usize);
        &self.writes[start..end]
    }

    /// Returns the write of a value to a key.
    pub fn write_of(&self, key: u32, value: u32) -> Option<u32> {
        let names = &self.names[self.to_starts[key as usize]..self.to_starts[key as usize + 1]];
        let place = names.partition_point(|(other, _)| *other < value);
        names.get(place).filter(|(other, _)| *other == value).map(|(_, write)| *write)
    }

    /// Returns the origin of a result. For a list, this is the origin of its last element.
    pub fn source(&self, key: u32, seen: &[u32]) -> Source {
        let Some(value) = seen.last() else { return Source::Initial };
        if self.ambiguous.contains_key(&key) {
            return Source::Unknown;
        }
        match self.write_of(key, *value) {
            Some(write) => Source::Write(write),
            None if self.initial.get(&key) == Some(value) => Source::Initial,
            None => Source::Unknown,
        }
    }

    /// Returns the initial value of a key; `None` for nil or an empty list.
    pub fn initial(&self, key: u32) -> Option<u32> {
        self.initial.get(&key).copied()
    }

    /// Returns a result up to the last element that another transaction has appended. Even if the read contradicts its
    /// own transaction, this part shows a version of the list.
    pub fn of_others(&self, read: &Read<'a>) -> &'a [u32] {
        let own = if read.mixed { self.writes_by(read.transaction) } else { &[] };
        let is_own = |value: &u32| own.iter().any(|write| (write.key, write.value) == (read.key, *value));
        &read.seen[..read.seen.iter().rposition(|value| !is_own(value)).map_or(0, |last| last + 1)]
    }

    /// Returns the outcome of the transaction that made a write.
    pub fn ending(&self, write: u32) -> Ending {
        self.history.transactions[self.writes[write as usize].transaction as usize].ending
    }

    /// Sorts the writes by key and value. If an aborted transaction and another one wrote the same value, the other one
    /// is recorded as its writer. This way no read is wrongly reported as a read of an aborted write.
    fn name_writes(&mut self) {
        self.names.reserve_exact(self.writes.len());
        for key in 0..self.keys() {
            let name =
                |write: &u32| (self.writes[*write as usize].value, self.ending(*write) == Ending::Aborted, *write);
            let mut names: Vec<(u32, bool, u32)> = self.writes_to(key).iter().map(name).collect();
            names.sort_unstable();

            for pair in names.windows(2) {
                let [(value, _, first), (same_value, aborted, second)] = pair else { continue };
                if value == same_value && !aborted {
                    let writers = [first, second].map(|write| self.writes[*write as usize].transaction);
                    self.ambiguous.entry(key).or_insert(Ambiguity { value: *value, writers });
                }
            }
            self.names.extend(names.into_iter().map(|(value, _, write)| (value, write)));
        }
    }

    /// Finds the values that registers had before the history began. An unknown one requires that all reads of
    /// values that the history did not write returned the same value, and that no read returned nil.
    fn find_initial_values(&mut self) {
        for key in 0..self.keys() {
            if self.shape(key) == Shape::List {
                continue;
            }
            if let Some(value) = self.history.initial {
                self.initial.insert(key, value);
                let writer = self.write_of(key, value).map(|write| self.writes[write as usize].transaction);
                self.ambiguous.extend(writer.map(|writer| (key, Ambiguity { value, writers: [writer; 2] })));
                continue;
            }
            if !self.history.has_unknown_initial {
                continue;
            }
            let foreign = |read: &Read| read.seen.last().is_none_or(|value| self.write_of(key, *value).is_none());
            let mut values = self.reads_of(key).iter().filter(|read| foreign(read)).map(|read| read.seen);
            if let Some(first @ [value]) = values.next()
                && values.all(|other| other == first)
            {
                self.initial.insert(key, *value);
            }
        }
    }

    /// Marks a transaction of unknown outcome as committed if a committed one has read a write of it.
    fn find_committed(&mut self) {
        if self.history.count(Ending::Unknown) == 0 {
            return;
        }

        let mut seen = Vec::new();
        for key in (0..self.keys()).filter(|key| !self.ambiguous.contains_key(key)) {
            let mut longest: &[u32] = &[];
            for read in self.reads_of(key) {
                // If several lists start alike, it is enough to look at the longest one.
                if read.seen.len() > longest.len() && read.seen.starts_with(longest) {
                    seen.extend(read.seen[longest.len()..].iter().map(|value| (key, *value)));
                    longest = read.seen;
                } else if !longest.starts_with(read.seen) {
                    seen.extend(read.seen.iter().map(|value| (key, *value)));
                }
            }
        }
        for (key, value) in seen {
            let Some(write) = self.write_of(key, value) else { continue };
            if self.ending(write) == Ending::Unknown {
                let transaction = self.writes[write as usize].transaction;
                self.committed[transaction as usize] = true;
            }
        }
    }
}

/// The operations of a transaction on one key so far.
#[derive(Default)]
struct Touched {
    /// The indices of its writes, in order.
    writes: Vec<u32>,
    read: bool,
}

/// Returns all writes in order, all reads of committed transactions sorted by key, and the index of each key's first
/// read.
///
/// If a transaction reads a list after its own appends, the result ends with these appends. They are removed, because
/// other transactions may still append before them. If it reads a register that it has written, the result shows
/// nothing of other transactions, and the read is left out.
///
/// A read that contradicts its own transaction is kept. It still shows writes of other transactions, which may have
/// been aborted or may close a cycle.
fn deeds(history: &History) -> (Vec<Write>, Vec<Read<'_>>, Vec<usize>) {
    let mut writes: Vec<Write> = Vec::new();
    let mut reads = Vec::new();
    let mut touched: SortedMap<u32, Touched> = SortedMap::new();
    for id in 0..history.len() as u32 {
        touched.clear();
        for (action, place) in history.actions(id).zip(0..) {
            let known = touched.entry(action.key).or_default();
            match &action.deed {
                Deed::Write(value) => {
                    if let Some(before) = known.writes.last() {
                        writes[*before as usize].last = false;
                    }
                    known.writes.push(writes.len() as u32);
                    writes.push(Write { transaction: id, key: action.key, value: *value, place, last: true });
                }
                Deed::Read(seen) => {
                    let first = !std::mem::replace(&mut known.read, true);
                    let own: Vec<u32> = known.writes.iter().map(|write| writes[*write as usize].value).collect();
                    let list = history.shapes[action.key as usize] == Shape::List;
                    let Some(seen) = *seen else { continue };
                    reads.extend(found(seen, list, &own).map(|(seen, sound, mixed)| Read {
                        transaction: id,
                        key: action.key,
                        place,
                        seen,
                        external: first && sound,
                        mixed,
                    }));
                }
            }
        }
    }
    let (order, starts) = by_key(history.keys.len(), reads.iter().map(|read| read.key));
    (writes, order.into_iter().map(|place| reads[place as usize]).collect(), starts)
}

/// Sorts the places of some keys by these keys, and keeps the order of equal ones. Also returns the index at which each
/// key begins, and the number of places.
pub(super) fn by_key(count: usize, keys: impl Iterator<Item = u32> + Clone) -> (Vec<u32>, Vec<usize>) {
    let mut starts = vec![0; count + 1];
    keys.clone().for_each(|key| starts[key as usize + 1] += 1);
    for key in 0..count {
        starts[key + 1] += starts[key];
    }

    let (mut order, mut next) = (vec![0; starts[count]], starts.clone());
    for (key, place) in keys.zip(0..) {
        order[next[key as usize]] = place;
        next[key as usize] += 1;
    }
    (order, starts)
}

/// Returns the part of a result that other transactions wrote. The first flag says whether the transaction's own writes
/// are where they should be, the second whether they are among those of others. `None` if a register shows its own
/// write.
fn found<'a>(seen: &'a [u32], list: bool, own: &[u32]) -> Option<(&'a [u32], bool, bool)> {
    let is_own = |value: &u32| own.contains(value);
    if list {
        if let Some(others) = seen.strip_suffix(own) {
            return Some((others, true, false));
        }
        return Some((seen, false, seen.iter().any(is_own)));
    }
    (!seen.iter().any(is_own)).then_some((seen, own.is_empty(), false))
}

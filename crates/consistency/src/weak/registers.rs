//! A history of reads and writes, prepared for the checkers: it shows which write each read returned.

use splitbrain_core::compact::Lookup;
use splitbrain_core::node::SortedSet;

/// The time of a call or a return.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timestamp {
    /// The index among all calls and returns of the history. Each index is unique.
    pub place: u64,
    /// The time in nanoseconds, if the history has times.
    pub time: Option<i64>,
}

/// An operation with its value as text. `None` is the initial value of a register.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// A read that returned this value.
    Read(Option<String>),
    /// An attempt to write this value.
    Write(Option<String>),
}

/// The outcome of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// It succeeded and returned at this moment.
    Returned(Timestamp),
    /// It had no effect.
    Failed,
    /// It may have taken effect at any time after its call, or never. The result of an open read is ignored.
    Open,
}

/// An operation of a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Record {
    /// The process, which is a session.
    pub process: u64,
    /// The register.
    pub key: String,
    /// The operation and its value.
    pub action: Action,
    /// The time of its call.
    pub call: Timestamp,
    /// The outcome.
    pub end: Ending,
    /// Its line in the history, for messages.
    pub line: u32,
}

/// An operation that the checkers consider.
#[derive(Clone, Debug)]
pub(super) struct Op {
    pub session: u32,
    /// Its index in its session.
    pub place: u32,
    pub key: u32,
    pub is_write: bool,
    /// The value written or returned; `None` is the initial value.
    pub value: Option<String>,
    pub call: Timestamp,
    /// The time of its return; `None` if it is open.
    pub ret: Option<Timestamp>,
    pub line: u32,
}

/// The origin of the value that a read returned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Source {
    /// The write with this number.
    Write(usize),
    /// The initial value.
    Initial,
    /// Nobody wrote the value. If a failed write would have, its line is included.
    ThinAir(Option<u32>),
    /// Several writes are possible, or the operation itself is a write.
    None,
}

/// The writes of one session to one key, in their order.
#[derive(Clone, Debug)]
pub(super) struct Writer {
    pub session: u32,
    pub writes: Vec<usize>,
}

/// A history of reads and writes of registers. [The module](super) explains which operations it contains.
#[derive(Clone, Debug)]
pub struct Registers {
    /// All operations, in the order of their calls.
    pub(super) ops: Vec<Op>,
    /// The operations of each session, in its order.
    pub(super) sessions: Vec<Vec<usize>>,
    /// The process of each session.
    pub(super) processes: Vec<u64>,
    pub(super) keys: Vec<String>,
    /// For each operation, the origin of its value.
    pub(super) source: Vec<Source>,
    /// For each operation, the reads that returned its value, in the order of their calls.
    pub(super) readers: Vec<Vec<usize>>,
    /// For each key, the reads of its initial value, in the order of their calls.
    pub(super) initial_readers: Vec<Vec<usize>>,
    /// For each key, its writes by session.
    pub(super) writers: Vec<Vec<Writer>>,
    /// For each key, whether an open write was left out because nobody read its value.
    pub(super) has_unread_open: Vec<bool>,
    /// The reason why a session has no order, if there is one.
    pub(super) overlap: Option<String>,
    /// Whether a process has waited for each result, even where equal times make its operations overlap.
    is_sequential: bool,
    /// The reason why the origin of a value is unknown, if there is one.
    pub(super) ambiguous: Option<String>,
}

/// The possible writes of a value.
#[derive(Default)]
struct Origins {
    /// The indices of their records. Failed writes are separate.
    writes: Vec<usize>,
    failed: Option<u32>,
    is_read: bool,
}

type Origin<'a> = Lookup<(&'a str, Option<&'a str>), Origins>;

impl Registers {
    /// Prepares a history. The records can be in any order.
    pub fn new(records: &[Record]) -> Self {
        Registers::of(records, false)
    }

    pub(super) fn of(records: &[Record], is_sequential: bool) -> Self {
        let origins = origins(records);
        let mut kept: Vec<usize> = (0..records.len()).filter(|place| takes_part(&records[*place], &origins)).collect();
        kept.sort_by_key(|place| (records[*place].call.place, *place));
        let mut registers = Registers {
            ops: Vec::with_capacity(kept.len()),
            sessions: Vec::new(),
            processes: Vec::new(),
            keys: Vec::new(),
            source: vec![Source::None; kept.len()],
            readers: vec![Vec::new(); kept.len()],
            initial_readers: Vec::new(),
            writers: Vec::new(),
            has_unread_open: Vec::new(),
            overlap: None,
            is_sequential,
            ambiguous: ambiguous(&origins, records),
        };
        let mut number_of = vec![usize::MAX; records.len()];
        let (mut keys, mut sessions) = (Lookup::new(), Lookup::new());
        for (number, place) in kept.iter().enumerate() {
            number_of[*place] = number;
            registers.add(&records[*place], &mut keys, &mut sessions);
        }
        registers.find_sources(&origins, &number_of);
        let is_open_write = |record: &&Record| matches!((&record.action, record.end), (Action::Write(_), Ending::Open));
        let left_out = records.iter().filter(is_open_write).filter(|record| !takes_part(record, &origins));
        let left_out: SortedSet<&str> = left_out.map(|record| record.key.as_str()).collect();
        registers.has_unread_open = registers.keys.iter().map(|key| left_out.contains(key.as_str())).collect();
        registers
    }

    fn add<'a>(&mut self, record: &'a Record, keys: &mut Lookup<&'a str, u32>, sessions: &mut Lookup<u64, u32>) {
        let number = self.ops.len();
        let key = *keys.entry(&record.key).or_insert_with(|| {
            self.keys.push(record.key.clone());
            self.writers.push(Vec::new());
            self.initial_readers.push(Vec::new());
            self.keys.len() as u32 - 1
        });
        let session = *sessions.entry(record.process).or_insert_with(|| {
            self.processes.push(record.process);
            self.sessions.push(Vec::new());
            self.processes.len() as u32 - 1
        });
        let own = &mut self.sessions[session as usize];
        if let Some(before) = own.last().map(|before| &self.ops[*before])
            && before.ret.is_none_or(|ret| ret.place >= record.call.place && !self.is_sequential)
            && self.overlap.is_none()
        {
            self.overlap = Some(format!(
                "process {} goes on (line {}) while what it asked on line {} is open: its operations have no order",
                record.process, record.line, before.line
            ));
        }
        let place = own.len() as u32;
        own.push(number);
        let (is_write, value) = match &record.action {
            Action::Read(value) => (false, value.clone()),
            Action::Write(value) => (true, value.clone()),
        };
        if is_write {
            let writers = &mut self.writers[key as usize];
            match writers.iter_mut().find(|writer| writer.session == session) {
                Some(writer) => writer.writes.push(number),
                None => writers.push(Writer { session, writes: vec![number] }),
            }
        }
        let ret = match record.end {
            Ending::Returned(moment) => Some(moment),
            Ending::Open | Ending::Failed => None,
        };
        self.ops.push(Op { session, place, key, is_write, value, call: record.call, ret, line: record.line });
    }

    fn find_sources(&mut self, origins: &Origin<'_>, number_of: &[usize]) {
        for read in 0..self.ops.len() {
            let op = &self.ops[read];
            if op.is_write {
                continue;
            }
            let name = (self.keys[op.key as usize].as_str(), op.value.as_deref());
            let origin = &origins[&name];
            self.source[read] = match (origin.writes.as_slice(), &op.value) {
                ([], None) => Source::Initial,
                ([], Some(_)) => Source::ThinAir(origin.failed),
                ([write], Some(_)) => Source::Write(number_of[*write]),
                _ => Source::None,
            };
            match self.source[read] {
                Source::Write(write) => self.readers[write].push(read),
                Source::Initial => self.initial_readers[op.key as usize].push(read),
                Source::ThinAir(_) | Source::None => {}
            }
        }
    }

    /// Returns the number of operations that the checkers consider.
    pub fn len(&self) -> usize {
        self.ops.len()
    }

    /// Returns whether there are no such operations.
    pub fn is_empty(&self) -> bool {
        self.ops.is_empty()
    }

    pub(super) fn reads(&self) -> impl Iterator<Item = usize> {
        (0..self.ops.len()).filter(|op| !self.ops[*op].is_write)
    }

    /// Returns the operations of a session, with all writes of the sessions from which it reads. Also returns the
    /// number of the session in this part of the history.
    pub(super) fn seen_by(&self, session: usize) -> (Registers, usize) {
        let mut writers = SortedSet::new();
        for op in &self.sessions[session] {
            if let Source::Write(write) = self.source[*op] {
                writers.insert(self.ops[write].session as usize);
            }
        }
        writers.remove(&session);

        let mut records: Vec<Record> = self.sessions[session].iter().map(|op| self.record(*op)).collect();
        for writer in writers.iter() {
            let writes = self.sessions[*writer].iter().filter(|op| self.ops[**op].is_write);
            records.extend(writes.map(|write| self.record(*write)));
        }
        let part = Registers::of(&records, self.is_sequential);
        let own = part.processes.iter().position(|process| *process == self.processes[session]);
        (part, own.unwrap_or_default())
    }

    fn record(&self, op: usize) -> Record {
        let op = &self.ops[op];
        Record {
            process: self.processes[op.session as usize],
            key: self.keys[op.key as usize].clone(),
            action: if op.is_write { Action::Write(op.value.clone()) } else { Action::Read(op.value.clone()) },
            call: op.call,
            end: op.ret.map_or(Ending::Open, Ending::Returned),
            line: op.line,
        }
    }

    /// Returns whether `b` follows `a` in the same session.
    pub(super) fn is_later(&self, a: usize, b: usize) -> bool {
        let (a, b) = (&self.ops[a], &self.ops[b]);
        a.session == b.session && a.place < b.place
    }
}

fn origins(records: &[Record]) -> Origin<'_> {
    let mut origins = Origin::new();
    for (place, record) in records.iter().enumerate() {
        match (&record.action, record.end) {
            (Action::Read(value), Ending::Returned(_)) => {
                origins.entry((&record.key, value.as_deref())).or_default().is_read = true;
            }
            (Action::Read(_), Ending::Failed | Ending::Open) => {}
            (Action::Write(value), end) => {
                let origin = origins.entry((&record.key, value.as_deref())).or_default();
                match end {
                    Ending::Failed => origin.failed = Some(record.line),
                    Ending::Returned(_) | Ending::Open => origin.writes.push(place),
                }
            }
        }
    }
    origins
}

fn takes_part(record: &Record, origins: &Origin<'_>) -> bool {
    match (&record.action, record.end) {
        (_, Ending::Returned(_)) => true,
        (_, Ending::Failed) | (Action::Read(_), Ending::Open) => false,
        (Action::Write(value), Ending::Open) => origins[&(record.key.as_str(), value.as_deref())].is_read,
    }
}

/// Describes the first value that was read and may come from more than one write. Keys and values are tried in their
/// order.
fn ambiguous(origins: &Origin<'_>, records: &[Record]) -> Option<String> {
    let is_ambiguous = |(_, value): &(&str, Option<&str>), origin: &Origins| {
        origin.is_read && origin.writes.len() > usize::from(value.is_some())
    };
    origins.sorted_where(is_ambiguous).into_iter().find_map(|((key, value), origin)| {
        let line = |place: &usize| records[*place].line;
        match (value, origin.writes.as_slice()) {
            (None, [write, ..]) => Some(format!(
                "{key} was read as having its initial value, which line {} also writes: \
                 which of the two a read saw is unknown",
                line(write)
            )),
            (Some(value), [one, other, ..]) => Some(format!(
                "the value {value} of {key} was read and is written twice, on lines {} and {}: \
                 which of the two a read saw is unknown",
                line(one),
                line(other)
            )),
            _ => None,
        }
    })
}

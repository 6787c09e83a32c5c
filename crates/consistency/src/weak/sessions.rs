//! The session guarantees: read your writes, monotonic reads, monotonic writes, writes follow reads.
//!
//! They come from Terry, Demers, Petersen, Spreitzer, Theimer & Welch, *Session guarantees for weakly consistent
//! replicated data* (PDIS 1994). In this paper, a server has received some writes in some order, and a read returns the
//! last of them to its key. The guarantees refer to these sets of writes, which clients cannot see. A history therefore
//! satisfies a guarantee if *there are* sets *V(r)* for all reads *r*, with an order, such that each read returned the
//! last write to its key in *V(r)*, and
//!
//! - read your writes: *V(r)* contains all writes of the session before *r*;
//! - monotonic reads: *V(r)* contains *V(r')* for each earlier read *r'* of the session;
//! - monotonic writes: if *V(r)* contains a write, it also contains all earlier writes of the same session, in their
//!   order;
//! - writes follow reads: if *V(r)* contains a write, then for each earlier read *r'* of the writing session, it also
//!   contains *V(r')*, before the write.
//!
//! There are two assumptions. First, a server never replaces a newer write of a client by an older one, because clients
//! number their writes. (Otherwise a session could read its own older write again, and would still have read its
//! writes.) Second, only sessions with monotonic reads can see whether writes arrive in order. If a session may always
//! switch to an older server, every order looks right to it, and the last two guarantees would have no meaning of their
//! own. **Monotonic writes and writes follow reads therefore include monotonic reads.**
//!
//! Each guarantee is checked separately, with the smallest sets that it allows: smaller sets make no read wrong. All
//! four together, with the same sets, are exactly causal consistency, where *V(r)* contains the writes *co*-before *r*
//! (Brzezinski, Sobaniec & Wawrzyniak 2004). Separately they are weaker, because a causal chain may need two of them in
//! turn.

use super::judge::{Pattern, Verdict};
use super::order::{Counted, Order, Why};
use super::registers::{Registers, Source};
use super::saturate::last_before;
use super::story::Story;
use splitbrain_core::node::SortedMap;

fn old(history: &Registers, read: usize, newer: usize, why: &str) -> Verdict {
    let mut story = Story::new(history);
    let (newer, read_clause) = (story.clause(newer), story.clause(read));
    let pattern = match history.source[read] {
        Source::Write(source) => {
            let source = story.clause(source);
            story.say(format!("{source}; later came this: {newer}"));
            Pattern::OldRead
        }
        Source::Initial | Source::ThinAir(_) | Source::None => {
            story.say(newer);
            Pattern::InitialRead
        }
    };
    story.say(format!("{why}; but {read_clause}"));
    Verdict::Violated(story.end(pattern))
}

/// Checks read your writes: after a session has written a key, it reads neither the initial value nor one of its own
/// older writes.
pub(super) fn read_your_writes(history: &Registers) -> Verdict {
    for read in history.reads() {
        let own = &history.ops[read];
        let writer = history.writers[own.key as usize].iter().find(|writer| writer.session == own.session);
        let Some(last) = writer.and_then(|writer| last_before(history, writer, own.place)) else { continue };
        let is_older = match history.source[read] {
            Source::Write(source) => history.is_later(source, last),
            Source::Initial => true,
            Source::ThinAir(_) | Source::None => false,
        };
        if is_older {
            return old(history, read, last, "the session must read what it wrote");
        }
    }
    Verdict::Holds
}

/// Checks monotonic reads: after a session has read a write, it reads neither the initial value of the key nor an older
/// write of the same writer.
pub(super) fn monotonic_reads(history: &Registers) -> Verdict {
    for ops in &history.sessions {
        // For each key and writer, the newest write that the session has read.
        let mut seen = std::collections::BTreeMap::new();
        for read in ops.iter().copied() {
            let key = history.ops[read].key;
            match history.source[read] {
                Source::Write(source) => {
                    let newest = seen.entry((key, history.ops[source].session)).or_insert(source);
                    if history.is_later(source, *newest) {
                        return old(history, read, *newest, "the session had read that before");
                    }
                    *newest = source;
                }
                Source::Initial => {
                    if let Some((_, newest)) = seen.range((key, 0)..=(key, u32::MAX)).next() {
                        return old(history, read, *newest, "the session had read that before");
                    }
                }
                Source::ThinAir(_) | Source::None => {}
            }
        }
    }
    Verdict::Holds
}

/// Checks monotonic writes: after a session has read a write, it has seen all earlier writes of the same writer.
pub(super) fn monotonic_writes(history: &Registers) -> Verdict {
    for ops in &history.sessions {
        // How far the writes of each session have been seen, as a number of its operations.
        let mut seen = vec![0_u32; history.sessions.len()];
        for read in ops.iter().copied() {
            if let Source::Write(source) = history.source[read] {
                let (writer, place) = (history.ops[source].session, history.ops[source].place);
                seen[writer as usize] = seen[writer as usize].max(place + 1);
            }
            let why = "the session had seen that write, or a later one of the same process";
            let newest_of = |session: u32| {
                let writers = &history.writers[history.ops[read].key as usize];
                let writer = writers.iter().find(|writer| writer.session == session)?;
                last_before(history, writer, seen[session as usize])
            };
            match history.source[read] {
                Source::Write(source) => {
                    if let Some(newest) =
                        newest_of(history.ops[source].session).filter(|n| history.is_later(source, *n))
                    {
                        return old(history, read, newest, why);
                    }
                }
                Source::Initial => {
                    let writers = &history.writers[history.ops[read].key as usize];
                    if let Some(newest) = writers.iter().find_map(|writer| newest_of(writer.session)) {
                        return old(history, read, newest, why);
                    }
                }
                Source::ThinAir(_) | Source::None => {}
            }
        }
    }
    Verdict::Holds
}

/// Checks writes follow reads.
///
/// The check uses an order of reads: *r'* precedes *r* if *V(r)* must contain *V(r')*. This order connects the reads of
/// each session. It also connects a session's last read before a write to all reads that returned the write. *V(r)*
/// contains the writes that *r* and the reads before it returned.
///
/// A read of *w* is wrong if *V(r)* contains another write *w'* to the key that must come after *w*. This is the case
/// if the writer of *w'* had written *w* itself, or had previously read something that implies *w*. Longer chains need
/// no separate check. Two such steps are equivalent to one, and so is a step to a write followed by a step to a later
/// write of the same session.
pub(super) fn writes_follow_reads(history: &Registers) -> Verdict {
    let mut order = Order::new(history, Counted::Reads);
    for ops in &history.sessions {
        let mut last_read = None;
        for op in ops.iter().copied() {
            if let Some(before) = last_read {
                order.add(before, op, Why::Session);
            }
            if !history.ops[op].is_write {
                order.add_source(history, op);
                last_read = Some(op);
            }
        }
    }
    if let Err(cycle) = order.settle(history) {
        let mut story = Story::new(history);
        story.cycle(&order, &cycle);
        return Verdict::Violated(story.end(Pattern::CyclicCo));
    }
    let newest = NewestRead::new(history);
    for read in history.reads() {
        for write in newest.among(history, &order, read) {
            let must_follow = match history.source[read] {
                Source::Write(source) => source != write && follows(history, &order, source, write),
                Source::Initial => true,
                Source::ThinAir(_) | Source::None => false,
            };
            if must_follow {
                return violated_by(history, &order, write, read);
            }
        }
    }
    Verdict::Holds
}

fn violated_by(history: &Registers, order: &Order, write: usize, read: usize) -> Verdict {
    let mut story = Story::new(history);
    let all = order.edges.len();
    if let Source::Write(source) = history.source[read] {
        let path = order.path(source, write, all);
        if path.is_empty() {
            let clauses = (story.clause(source), story.clause(write));
            story.say(format!("{}, then {}", clauses.0, clauses.1));
        }
        story.path(order, &path);
    }
    story.path(order, &order.path(write, read, all));
    story.say("so what that read returned had been overwritten before it");
    Verdict::Violated(story.end(Pattern::OldRead))
}

/// Returns whether `write` must come after `source` in every set that contains both.
fn follows(history: &Registers, order: &Order, source: usize, write: usize) -> bool {
    let brought = || history.readers[source].iter().any(|reader| order.precedes(history, *reader, write));
    history.is_later(source, write) || brought()
}

/// For each read, the newest write of each session that the reading session has read from the same key so far.
struct NewestRead {
    /// Rows of writes, ordered by their sessions. Every timeout begins a new session, so most sessions have no entry.
    newest: Vec<u32>,
    /// For each key and each session that reads it, the places of these reads and their rows.
    reads: Vec<SortedMap<u32, Vec<(u32, Row)>>>,
}

type Row = std::ops::Range<usize>;

impl NewestRead {
    fn new(history: &Registers) -> Self {
        let mut newest = Vec::new();
        let mut reads: Vec<SortedMap<u32, Vec<(u32, Row)>>> = vec![SortedMap::new(); history.keys.len()];
        for (session, ops) in (0..).zip(&history.sessions) {
            for read in ops.iter().copied().filter(|op| !history.ops[*op].is_write) {
                let (key, place) = (history.ops[read].key, history.ops[read].place);
                let own = reads[key as usize].entry(session).or_default();
                let mut row = own.last().map_or(0..0, |(_, before)| before.clone());
                if let Source::Write(source) = history.source[read] {
                    row = Self::with_write(history, &mut newest, row, source as u32);
                }
                own.push((place, row));
            }
        }
        NewestRead { newest, reads }
    }

    /// Returns a row that also covers `write`. If that changes it, a copy is appended to `newest`.
    fn with_write(history: &Registers, newest: &mut Vec<u32>, row: Row, write: u32) -> Row {
        let session = |write: &u32| history.ops[*write as usize].session;
        let column = newest[row.clone()].binary_search_by_key(&session(&write), session);
        // Operations are numbered in the order of their calls, so a later write of a session has a greater number.
        if column.is_ok_and(|column| newest[row.start + column] >= write) {
            return row;
        }

        let start = newest.len();
        newest.extend_from_within(row);
        match column {
            Ok(column) => newest[start + column] = write,
            Err(column) => newest.insert(start + column, write),
        }
        start..newest.len()
    }

    /// Returns the newest writes of each session to the key of `read` that *V(read)* contains. A session may appear
    /// several times if different readers have read its writes.
    fn among(&self, history: &Registers, order: &Order, read: usize) -> Vec<usize> {
        let (key, clock) = (history.ops[read].key, order.clock(read));
        let mut writes = Vec::new();
        for (session, reads) in &self.reads[key as usize] {
            let seen = reads.partition_point(|(place, _)| *place < clock[*session as usize]);
            let Some((_, row)) = reads[..seen].last() else { continue };
            writes.extend(self.newest[row.clone()].iter().map(|write| *write as usize));
        }
        writes
    }
}

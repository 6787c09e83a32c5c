//! The check `regular`: a read returns the last write that was complete before it began, or a concurrent write.
//!
//! Leslie Lamport, *On Interprocess Communication, part II* (1986), section 2, defines this for a single writer. With
//! several writers there are several definitions. This is the weakest one of Cheng Shao, Jennifer Welch, Evelyn Pierce
//! & Hyunyoung Lee, *Multiwriter Consistency Conditions for Shared Memory Registers* (2011), section 3. For each single
//! read, there must be an order of all writes and this read that respects real time, and in which the read returns the
//! write immediately before it. Two reads may need different orders, so the first may return the newer value and the
//! second the older one. This *new/old inversion* distinguishes regular registers from linearizable ones.
//!
//! **Algorithm.** A write *w* explains a read *r* except in two cases: *w* began after *r* returned, or another write
//! began after *w* returned and itself returned before *r* began. For the second case, only one write matters: the one
//! that began last among those that returned before *r* began. The check therefore looks at the writes of the returned
//! value only. A write with an unknown result may take effect at any time after it began, and does not reliably
//! overwrite anything. If a value was written several times, or deleted several times, one explanation is enough.
//!
//! [`splitbrain_consistency::weak`] checks the same condition for histories without repeated values, as staleness of 0
//! versions.

use crate::store::linearizable::end_of;
use crate::store::{Element, Key, Op, Reply};
use splitbrain_core::node::{Family, SortedMap};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::family::Invariant;
use splitbrain_core::spec::history::{Event, Stage};
use splitbrain_core::spec::history_check::{Checked, Failure, HistoryCheck};
type StoreEvent = Event<Op, Reply>;

/// Creates the check `regular` for a family whose clients use a store without compare-and-set and append.
pub const fn regular_check<F: Family<Op = Op, Reply = Reply>>(guaranteed: bool) -> HistoryCheck<F> {
    HistoryCheck {
        invariant: Invariant {
            name: "regular",
            meaning: "no read returns a value that was certainly overwritten before the read began",
            source: "Lamport 1986, part II, section 2; Shao et al. 2011, section 3 (many writers, weak); checked at \
                     the end of the run",
        },
        guaranteed,
        check: |history| {
            let regularity = regular(history);
            Checked { count: regularity.reads, verdict: regularity.verdict() }
        },
    }
}

/// The result of the check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Regularity {
    /// The number of reads checked.
    pub reads: u64,
    /// The reads that no write explains, as indexes of the events in which they were requested, in ascending order.
    pub stale: Vec<usize>,
    /// Why the first of them is stale, and the index of the event that shows it.
    evidence: Option<(Evidence, usize)>,
}

impl Regularity {
    /// Returns whether the history is regular.
    ///
    /// # Errors
    /// Returns evidence about the first stale read, and the index of the event that shows it.
    pub fn verdict(self) -> Result<(), Failure> {
        let Some((why, last)) = self.evidence else { return Ok(()) };
        let (stale, reads) = (self.stale.len(), self.reads);
        let others = if stale > 1 { format!("; {stale} of {reads} reads are stale") } else { String::new() };
        Err(Failure::Refuted(phrase!("{why}{others}"), last))
    }
}

/// A write, with the indexes of its events in the history.
#[derive(Clone, Copy)]
struct Write {
    call: usize,
    /// The event with the result. `None` if the result is unknown.
    ret: Option<usize>,
    /// The written element. `None` for a deletion.
    value: Option<Element>,
}

/// The writes to a key.
#[derive(Default)]
struct Writes {
    all: Vec<Write>,
    /// The same writes, grouped by value.
    by_value: SortedMap<Option<Element>, Vec<Write>>,
    /// For each completed write, ordered by its return: the index of the return, and the write that began last among
    /// all up to here.
    last_called: Vec<(usize, Write)>,
}

impl Writes {
    fn finish(&mut self) {
        for write in &self.all {
            self.by_value.entry(write.value).or_default().push(*write);
        }
        let mut done: Vec<(usize, Write)> = self.all.iter().filter_map(|write| Some((write.ret?, *write))).collect();
        done.sort_by_key(|(ret, _)| *ret);
        for (ret, write) in done {
            let last = self.last_called.last().map(|(_, last)| *last);
            let last = last.filter(|last| last.call > write.call).unwrap_or(write);
            self.last_called.push((ret, last));
        }
    }

    /// Returns the write that began last among those that were complete before this index.
    fn last_before(&self, place: usize) -> Option<Write> {
        let done = self.last_called.partition_point(|(ret, _)| *ret < place);
        self.last_called[..done].last().map(|(_, write)| *write)
    }

    /// Returns whether a write of this value explains a read that took place from `call` to `ret`.
    fn explain(&self, value: Option<Element>, call: usize, ret: usize) -> bool {
        let last = self.last_before(call);
        let overwritten = |write: &Write| match (write.ret, last) {
            (Some(done), Some(last)) => done < last.call,
            (None, _) | (_, None) => false,
        };
        let mut of_value = self.by_value.get(&value).into_iter().flatten();
        value.is_none() && last.is_none() || of_value.any(|write| write.call < ret && !overwritten(write))
    }
}

/// Maps the first event of each operation to its last one, by index.
fn endings(history: &[StoreEvent]) -> SortedMap<usize, usize> {
    let mut open: SortedMap<u32, usize> = SortedMap::new();
    let mut ends = SortedMap::new();
    for (place, event) in history.iter().enumerate() {
        match event.stage {
            Stage::Invoke => drop(open.insert(event.process, place)),
            Stage::Ok(_) | Stage::Fail | Stage::Info => {
                ends.extend(open.remove(&event.process).map(|invoked| (invoked, place)));
            }
        }
    }
    ends
}

/// Checks whether each read returned a value that a regular register allows.
///
/// # Panics
/// Panics if the history contains an append or a compare-and-set. Regularity is not defined for them.
pub fn regular(history: &[StoreEvent]) -> Regularity {
    let ends = endings(history);
    let mut keys: SortedMap<Key, Writes> = SortedMap::new();
    let mut reads: Vec<(usize, usize, Option<Element>)> = Vec::new();
    for (call, event) in history.iter().enumerate().filter(|(_, event)| event.stage == Stage::Invoke) {
        let end = ends.get(&call).map(|end| (*end, &history[*end].stage));
        let ret = match end {
            Some((_, Stage::Fail)) => continue,
            Some((ret, Stage::Ok(_))) => Some(ret),
            Some((_, Stage::Info | Stage::Invoke)) | None => None,
        };
        let mut write = |value| keys.entry(event.op.key()).or_default().all.push(Write { call, ret, value });
        match (&event.op, end) {
            (Op::Get(_), Some((ret, Stage::Ok(Reply::Value(seen))))) => reads.push((call, ret, seen.first().copied())),
            (Op::Get(_), _) => {}
            (Op::Put(_, element), _) => write(Some(*element)),
            (Op::Delete(_), _) => write(None),
            (Op::Append(..) | Op::Cas(..), _) => panic!("{} is neither a read nor a write", event.op),
        }
    }
    keys.values_mut().for_each(Writes::finish);
    let nothing = Writes::default();
    let of = |call: usize| keys.get(&history[call].op.key()).unwrap_or(&nothing);
    let is_stale = |(call, ret, value): &&(usize, usize, Option<Element>)| !of(*call).explain(*value, *call, *ret);
    let stale: Vec<(usize, usize, Option<Element>)> = reads.iter().filter(is_stale).copied().collect();
    let evidence = stale.iter().min_by_key(|(_, ret, _)| *ret).map(|(call, ret, value)| {
        let last = of(*call).last_before(*call);
        (evidence_of(history, (*call, *ret), *value, of(*call), last), end_of(history, *call).unwrap_or(*ret))
    });
    Regularity { reads: reads.len() as u64, stale: stale.iter().map(|(call, ..)| *call).collect(), evidence }
}

/// Explains why no write fits a read that took place from `call` to `ret`.
fn evidence_of(
    history: &[StoreEvent],
    (call, ret): (usize, usize),
    value: Option<Element>,
    writes: &Writes,
    last: Option<Write>,
) -> Evidence {
    let (request, key) = (history[call].request, history[call].op.key());
    let read = format!("{request} read {} from {key}", value.map_or("nothing".to_owned(), |value| value.to_string()));
    let writer = |write: &Write| history[write.call].request;
    let done = |write: &Write| match write.value {
        Some(value) => format!("{} had written {value}", writer(write)),
        None => format!("{} had deleted it", writer(write)),
    };

    let of_value = writes.by_value.get(&value).map_or(&[][..], Vec::as_slice);
    let before = of_value.iter().rfind(|write| write.call < ret);
    let later = of_value.first().filter(|_| value.is_some());
    match (before, later, last) {
        (Some(write), _, Some(last)) => {
            evidence!(
                "stale-read",
                "{read}, but {} before the read began; the old value is from {}",
                done(&last),
                writer(write)
            )
        }
        (Some(_), _, None) => unreachable!("a write that nothing overwrote explains the read"),
        (None, Some(write), _) => {
            evidence!("stale-read", "{read}, but {} began to write that only later", writer(write))
        }
        (None, None, Some(last)) if value.is_none() => {
            evidence!("stale-read", "{read}, but {} before the read began", done(&last))
        }
        (None, None, _) => evidence!("stale-read", "{read}, but no client has written that value"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::store::linearizable::linearizable;
    use splitbrain_consistency::weak::{
        self, Action, Bound, Budget, Ending, Model, Record, Registers, Timestamp, Verdict,
    };
    use splitbrain_core::node::{ClientId, Nanos, Purpose, RequestId, Stream};

    const K: Key = Key(0);

    /// Builds a history from `(process, operation, result)`. An event without a result is a request.
    fn history(lines: &[(u32, Op, Option<Stage<Reply>>)]) -> Vec<StoreEvent> {
        let mut sequences = SortedMap::new();
        let event = |(place, (process, op, end)): (usize, &(u32, Op, Option<Stage<Reply>>))| {
            let sequence = sequences.entry(*process).or_insert(0);
            *sequence += u32::from(end.is_none());
            let request = RequestId { client: ClientId::new(*process), sequence: *sequence };
            let stage = end.clone().unwrap_or(Stage::Invoke);
            Event { time: Nanos(place as u64), process: *process, request, op: *op, stage, rank: None }
        };
        lines.iter().enumerate().map(event).collect()
    }

    fn put(element: u64) -> Op {
        Op::Put(K, Element(element))
    }

    fn read(elements: &[u64]) -> Option<Stage<Reply>> {
        Some(Stage::Ok(Reply::Value(elements.iter().map(|element| Element(*element)).collect())))
    }

    fn written() -> Option<Stage<Reply>> {
        Some(Stage::Ok(Reply::Written))
    }

    fn is_regular(lines: &[(u32, Op, Option<Stage<Reply>>)]) -> bool {
        regular(&history(lines)).verdict().is_ok()
    }

    #[test]
    fn new_then_old_is_regular_and_not_linearizable() {
        let get = Op::Get(K);
        let inversion = [
            (0, put(1), None),
            (1, get, None),
            (1, get, read(&[1])),
            (2, get, None),
            (2, get, read(&[])),
            (0, put(1), written()),
        ];
        assert!(is_regular(&inversion));
        assert!(linearizable(&history(&inversion)).verdict.is_err());
    }

    #[test]
    fn what_was_overwritten_before_the_read_is_stale() {
        let get = Op::Get(K);
        let twice = [(0, put(1), None), (0, put(1), written()), (1, put(2), None), (1, put(2), written())];
        let with = |seen: &[u64]| [&twice[..], &[(2, get, None), (2, get, read(seen))]].concat();
        assert!(is_regular(&with(&[2])));
        for stale in [&[1][..], &[]] {
            let judged = regular(&history(&with(stale)));
            assert_eq!((judged.reads, judged.stale.as_slice()), (1, &[4][..]));
            let Err(Failure::Refuted(evidence, 5)) = judged.verdict() else { panic!("{stale:?} is stale") };
            assert!(evidence.contains("had written 2 before the read began"), "{evidence}");
        }
        assert!(!is_regular(&with(&[3])), "nobody wrote that");
    }

    #[test]
    fn writes_of_unknown_outcome_may_have_happened_at_any_time_or_never() {
        let get = Op::Get(K);
        let open = [(0, put(1), None), (0, put(1), Some(Stage::Info)), (3, put(2), None), (3, put(2), written())];
        for seen in [1, 2] {
            assert!(is_regular(&[&open[..], &[(2, get, None), (2, get, read(&[seen]))]].concat()));
        }
        let failed = [(0, put(1), None), (0, put(1), Some(Stage::Fail)), (2, get, None), (2, get, read(&[1]))];
        assert!(!is_regular(&failed));
        let later = [(2, get, None), (2, get, read(&[1])), (0, put(1), None), (0, put(1), written())];
        assert!(!is_regular(&later), "a read knows no future");
        let first = [(1, put(2), None), (1, put(2), written())];
        let Err(Failure::Refuted(evidence, _)) = regular(&history(&[&first[..], &later].concat())).verdict() else {
            panic!("neither beside another write")
        };
        assert!(evidence.contains("began to write that only later"), "{evidence}");
    }

    #[test]
    fn a_deletion_explains_an_empty_read() {
        let (get, delete) = (Op::Get(K), Op::Delete(K));
        let deleted = [(0, put(1), None), (0, put(1), written()), (1, delete, None), (1, delete, written())];
        assert!(is_regular(&[&deleted[..], &[(2, get, None), (2, get, read(&[]))]].concat()));
        assert!(!is_regular(&[&deleted[..], &[(2, get, None), (2, get, read(&[1]))]].concat()));
    }

    /// The module `weak` checks the same condition with different code.
    #[test]
    fn the_same_as_staleness_of_no_versions_on_random_histories() {
        let (mut good, mut bad) = (0, 0);
        for seed in 0..3000 {
            let lines = random(&mut Stream::new(seed, Purpose::Client, 0));
            let events = history(&lines);
            let ours = regular(&events).verdict().is_ok();
            let model = Model::BoundedStaleness(Bound::Versions(0));
            let theirs = weak::check(model, &as_registers(&events), &Budget::default());
            assert_eq!(ours, theirs == Verdict::Holds, "seed {seed}: {lines:?}");
            if ours { good += 1 } else { bad += 1 }
        }
        assert!(good > 300 && bad > 300, "{good} good and {bad} bad histories are no test");
    }

    /// Draws operations of three processes. A read returns any element that has been written so far, or nothing.
    fn random(draws: &mut Stream) -> Vec<(u32, Op, Option<Stage<Reply>>)> {
        let mut lines = Vec::new();
        let mut open: [Option<Op>; 3] = [None; 3];
        let mut element = 0;
        for _ in 0..4 + draws.below(12) {
            let process = draws.below(3) as usize;
            let Some(op) = open[process].take() else {
                element += 1;
                let op = if draws.below(2) == 0 { Op::Get(K) } else { put(element) };
                open[process] = Some(op);
                lines.push((process as u32, op, None));
                continue;
            };
            let seen = draws.below(element + 1);
            let end = match op {
                Op::Get(_) if seen == 0 => read(&[]),
                Op::Get(_) => read(&[seen]),
                Op::Put(..) | Op::Delete(_) | Op::Append(..) | Op::Cas(..) => written(),
            };
            lines.push((process as u32, op, end));
        }
        lines
    }

    fn as_registers(events: &[StoreEvent]) -> Registers {
        let ends = endings(events);
        let moment = |place: usize| Timestamp { place: place as u64, time: None };
        let record = |(call, event): (usize, &StoreEvent)| {
            let end = ends.get(&call);
            let text = |element: Element| Some(element.to_string());
            let action = match (&event.op, end.map(|end| &events[*end].stage)) {
                (Op::Put(_, element), _) => Action::Write(text(*element)),
                (_, Some(Stage::Ok(Reply::Value(seen)))) => Action::Read(seen.first().copied().and_then(text)),
                (..) => Action::Read(None),
            };
            Record {
                process: u64::from(event.process),
                key: "k1".to_owned(),
                action,
                call: moment(call),
                end: end.map_or(Ending::Open, |end| Ending::Returned(moment(*end))),
                line: call as u32 + 1,
            }
        };
        let invoked = events.iter().enumerate().filter(|(_, event)| event.stage == Stage::Invoke);
        Registers::new(&invoked.map(record).collect::<Vec<_>>())
    }
}

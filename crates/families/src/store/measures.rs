//! Measures for charts of a store's clients: stale reads and lost writes.

use crate::store::regular::regular;
use crate::store::{Element, Key, Op, Reply};
use splitbrain_core::node::{Family, Nanos, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::history::{Event, Stage};
use splitbrain_core::spec::measure::{Measure, MeasureInfo, Sample, Unit};
/// The description of [`stale_reads`].
pub const STALE_READS: MeasureInfo = MeasureInfo {
    name: "stale-reads",
    about: "The share of the reads that missed a write that was complete before they began. With \
            `written_before`, only reads that begin after that time count, of keys last written before it",
    title: "stale reads",
    unit: Unit::Share,
    is_root: false,
    times: &["written_before"],
};

/// Creates the measure `stale-reads` for a family whose clients use a store.
pub const fn stale_reads_measure<F: Family<Op = Op, Reply = Reply>>() -> Measure<F> {
    Measure { info: STALE_READS, sample: |history, arguments| stale_reads(history, arguments.time("written_before")) }
}

/// Creates the measure `lost-writes` for a family whose clients use a store.
pub const fn lost_writes_measure<F: Family<Op = Op, Reply = Reply>>() -> Measure<F> {
    Measure {
        info: MeasureInfo {
            name: "lost-writes",
            about: "The share of the acknowledged writes that nothing overwrote and that the last read of their key \
                    missed",
            title: "acknowledged writes lost",
            unit: Unit::Share,
            is_root: false,
            times: &[],
        },
        sample: |history, _| lost_writes(history),
    }
}

/// Creates the measure `lost-appends` for a family whose clients use a store.
pub const fn lost_appends_measure<F: Family<Op = Op, Reply = Reply>>() -> Measure<F> {
    Measure {
        info: MeasureInfo {
            name: "lost-appends",
            about: "The number of acknowledged `append` operations that the last read of their key missed, in \
                    workloads of `append` and `get`",
            title: "acknowledged writes lost",
            unit: Unit::Number,
            is_root: false,
            times: &[],
        },
        sample: |history, _| lost_appends(history),
    }
}

type StoreEvent = Event<Op, Reply>;

/// Returns whether the history contains only reads, writes and deletions. The other operations read and write in one
/// step, so these measures do not apply to them.
fn is_plain(history: &[StoreEvent]) -> bool {
    history.iter().all(|event| matches!(event.op, Op::Get(_) | Op::Put(..) | Op::Delete(_)))
}

/// Measures the share of completed reads that missed a write which was complete before they began.
///
/// With `written_before`, a read counts only if it began after that time, and if the last write to its key was complete
/// before it.
pub fn stale_reads(history: &[StoreEvent], written_before: Option<Nanos>) -> Sample {
    if !is_plain(history) {
        return Sample::Nothing;
    }
    let stale = regular(history).stale;
    let done: SortedMap<_, _> = history
        .iter()
        .filter(|event| matches!(event.stage, Stage::Ok(_)))
        .map(|event| (event.request, event.time))
        .collect();
    // For each key with a write: whether the last write was complete before the given time.
    let mut in_time: SortedMap<Key, bool> = SortedMap::new();
    for event in history.iter().filter(|event| event.stage == Stage::Invoke && !matches!(event.op, Op::Get(_))) {
        let before = done.get(&event.request).is_some_and(|done| written_before.is_none_or(|end| *done < end));
        in_time.insert(event.op.key(), before);
    }
    let counts = |event: &StoreEvent| match written_before {
        None => true,
        Some(end) => event.time >= end && in_time.get(&event.op.key()) == Some(&true),
    };
    let (mut missed, mut reads) = (0, 0);
    for (place, event) in history.iter().enumerate() {
        let is_read = event.stage == Stage::Invoke && matches!(event.op, Op::Get(_));
        if is_read && done.contains_key(&event.request) && counts(event) {
            missed += u64::from(stale.binary_search(&place).is_ok());
            reads += 1;
        }
    }
    if reads == 0 { Sample::Nothing } else { Sample::Share(missed, reads) }
}

/// The state of the last write to a key.
#[derive(Default)]
struct Last {
    /// The request and the written element. `None` if there has been no write yet.
    write: Option<(RequestId, Option<Element>)>,
    /// The number of writes that are not complete. Writes with unknown results count forever, because they may still
    /// overwrite this one.
    open: u32,
    /// Whether no other write was in progress when this one began.
    alone: bool,
    /// Whether the write was acknowledged, so later reads must return it.
    acknowledged: bool,
    /// The reads in progress that began after the acknowledgement.
    reads: SortedSet<RequestId>,
    /// Whether the last such read returned the write.
    found: Option<bool>,
}

impl Last {
    fn see(&mut self, event: &StoreEvent) {
        let written = match event.op {
            Op::Get(_) => return self.see_read(event),
            Op::Put(_, element) => Some(element),
            Op::Delete(_) | Op::Append(..) | Op::Cas(..) => None,
        };
        match event.stage {
            Stage::Invoke => {
                let (alone, open) = (self.open == 0, self.open + 1);
                *self = Last { write: Some((event.request, written)), open, alone, ..Last::default() };
            }
            Stage::Ok(_) => {
                let last = self.write.is_some_and(|(request, _)| request == event.request);
                self.acknowledged |= last && self.alone;
                self.open -= 1;
            }
            Stage::Fail => self.open -= 1,
            Stage::Info => {}
        }
    }

    fn see_read(&mut self, event: &StoreEvent) {
        match &event.stage {
            Stage::Invoke if self.acknowledged => drop(self.reads.insert(event.request)),
            Stage::Ok(Reply::Value(read)) if self.reads.remove(&event.request) => {
                let written = self.write.and_then(|(_, value)| value);
                self.found = Some(read.as_slice() == written.as_slice());
            }
            Stage::Invoke | Stage::Ok(_) | Stage::Fail | Stage::Info => {}
        }
    }
}

/// Measures the share of acknowledged writes that the last later read of the key did not return. A write counts only if
/// nothing could have overwritten it and its key was read afterwards.
fn lost_writes(history: &[StoreEvent]) -> Sample {
    if !is_plain(history) {
        return Sample::Nothing;
    }
    let mut keys: SortedMap<Key, Last> = SortedMap::new();
    for event in history {
        keys.entry(event.op.key()).or_default().see(event);
    }
    let found: Vec<bool> = keys.values().filter_map(|last| last.found).collect();
    let lost = found.iter().filter(|found| !**found).count() as u64;
    if found.is_empty() { Sample::Nothing } else { Sample::Share(lost, found.len() as u64) }
}

/// Counts the acknowledged appends that are missing from the last read of their key. An append counts only if it was
/// acknowledged before that read began.
fn lost_appends(history: &[StoreEvent]) -> Sample {
    if !history.iter().all(|event| matches!(event.op, Op::Get(_) | Op::Append(..))) {
        return Sample::Nothing;
    }
    let mut invoked: SortedMap<RequestId, usize> = SortedMap::new();
    let mut last_reads: SortedMap<Key, (usize, &[Element])> = SortedMap::new();
    for (place, event) in history.iter().enumerate() {
        match (&event.op, &event.stage) {
            (Op::Get(_), Stage::Invoke) => drop(invoked.insert(event.request, place)),
            (Op::Get(key), Stage::Ok(Reply::Value(value))) => {
                last_reads.insert(*key, (invoked[&event.request], value));
            }
            _ => {}
        }
    }
    let is_lost = |(place, event): &(usize, &StoreEvent)| match (event.op, &event.stage) {
        (Op::Append(key, element), Stage::Ok(_)) => {
            last_reads.get(&key).is_some_and(|(began, value)| place < began && !value.contains(&element))
        }
        _ => false,
    };
    let lost = history.iter().enumerate().filter(is_lost).count() as u64;
    if last_reads.is_empty() { Sample::Nothing } else { Sample::Amount(lost) }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::ClientId;

    /// Builds a history of consecutive operations that take one millisecond each: `r` reads the given element, `w`
    /// writes it, and `?` writes it with an unknown result.
    fn history(steps: &[(char, u32, u64)]) -> Vec<StoreEvent> {
        let mut events = Vec::new();
        for (number, (kind, key, element)) in (1..).zip(steps) {
            let (key, element) = (Key(*key), Element(*element));
            let read = Reply::Value(if element.0 > 0 { vec![element] } else { Vec::new() });
            let (op, reply) = if *kind == 'r' { (Op::Get(key), read) } else { (Op::Put(key, element), Reply::Written) };
            let request = RequestId { client: ClientId::new(0), sequence: number };
            let stage = if *kind == '?' { Stage::Info } else { Stage::Ok(reply) };
            for (time, stage) in [(number * 2, Stage::Invoke), (number * 2 + 1, stage)] {
                let time = Nanos::from_millis(u64::from(time));
                events.push(Event { time, process: number, request, op, stage, rank: None });
            }
        }
        events
    }

    #[test]
    fn stale_is_what_misses_a_write_that_was_done() {
        let seen = history(&[('w', 0, 1), ('r', 0, 1), ('w', 0, 2), ('r', 0, 1), ('r', 0, 2), ('r', 1, 0)]);
        assert_eq!(stale_reads(&seen, None), Sample::Share(1, 4));
        // The last write is complete at 7 ms, and the key without a write does not count.
        assert_eq!(stale_reads(&seen, Some(Nanos::from_millis(8))), Sample::Share(1, 2));
        assert_eq!(stale_reads(&seen, Some(Nanos::from_millis(5))), Sample::Nothing, "it was written to since");
        assert_eq!(stale_reads(&[], None), Sample::Nothing);
    }

    #[test]
    fn lost_is_what_the_last_read_does_not_find() {
        let found = |steps: &[(char, u32, u64)]| lost_writes(&history(steps));
        assert_eq!(found(&[('w', 0, 1), ('r', 0, 0), ('r', 0, 1)]), Sample::Share(0, 1), "it was late, not lost");
        assert_eq!(found(&[('w', 0, 1), ('r', 0, 1), ('r', 0, 0), ('w', 1, 2), ('r', 1, 2)]), Sample::Share(1, 2));
        assert_eq!(found(&[('w', 0, 1)]), Sample::Nothing, "nobody looked");
        assert_eq!(found(&[('?', 0, 1), ('r', 0, 0)]), Sample::Nothing, "it was not acknowledged");
        assert_eq!(found(&[('?', 0, 1), ('w', 0, 2), ('r', 0, 1)]), Sample::Nothing, "the other may have come later");
    }

    #[test]
    fn lost_appends_are_missing_from_the_last_read() {
        let (request, key) = (|sequence| RequestId { client: ClientId::new(0), sequence }, Key(0));
        let read = |elements: &[u64]| Reply::Value(elements.iter().copied().map(Element).collect());
        let steps = [
            (Op::Append(key, Element(1)), Reply::Written),
            (Op::Get(key), read(&[])),
            (Op::Append(key, Element(2)), Reply::Written),
            (Op::Append(key, Element(3)), Reply::Written),
            (Op::Get(key), read(&[1, 3])),
            (Op::Append(key, Element(4)), Reply::Written),
        ];
        let mut events = Vec::new();
        for (number, (op, reply)) in (1..).zip(steps) {
            for stage in [Stage::Invoke, Stage::Ok(reply)] {
                let time = Nanos::from_millis(events.len() as u64);
                events.push(Event { time, process: 0, request: request(number), op, stage, rank: None });
            }
        }
        assert_eq!(lost_appends(&events), Sample::Amount(1), "only 2 is missing; nobody has looked for 4");
        assert_eq!(lost_appends(&events[..2]), Sample::Nothing, "nobody has read");
        assert_eq!(lost_appends(&history(&[('w', 0, 1), ('r', 0, 0)])), Sample::Nothing, "`put` overwrites");
    }
}

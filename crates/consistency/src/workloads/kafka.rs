//! Append-only logs with offsets, as in Jepsen's and Maelstrom's Kafka workloads.
//!
//! `send`, `poll` and `txn` are lists of steps. `[:send k v]` returns `[:send k [offset v]]`, and `[:poll]` returns
//! `[:poll {k [[offset v] …]}]`. A poll continues where the last one of its process ended, until `assign`, `subscribe`
//! or `crash`. It can also name its first offsets: `[:poll {k offset}]`. `commit {k offset}` stores offsets, and
//! `committed` returns them. Each value is sent to a key only once. Offsets may have gaps, and polls may lag behind.
//!
//! Cycles between transactions are not checked.

use super::report::{Operations, Report, expected};
use crate::history::{BadLine, Operation, Value};
use splitbrain_core::compact::{Lookup, LookupSet};
use splitbrain_core::node::SortedMap;
use std::collections::BTreeMap;

pub(super) const OPERATIONS: &[&str] =
    &["send", "poll", "txn", "assign", "subscribe", "crash", "commit", "committed", "debug-topic-partitions"];

pub(super) fn sends_or_polls(operation: &Operation) -> bool {
    let name = operation.asked.list().and_then(|steps| steps.first()?.list()?.first()?.word());
    matches!(name, Some("send" | "poll"))
}

/// What an operation did with one log.
enum Step<'h> {
    Send { value: &'h Value, offset: Option<i64> },
    Poll { from: Option<i64>, records: Vec<(i64, &'h Value)> },
}

/// Returns the steps of an operation with their keys, or `None` if they have the wrong form.
fn steps(operation: &Operation) -> Option<Vec<(String, Step<'_>)>> {
    let mut steps = Vec::new();
    let asked = operation.asked.list()?;
    for (asked, done) in asked.iter().zip(operation.result().map_or(Some(asked), Value::list)?) {
        let ([name, asked @ ..], [_, done @ ..]) = (asked.list()?, done.list()?) else { return None };
        match (name.word()?, asked, done) {
            ("send", [key, value], [_, done]) => {
                let offset = record(done).filter(|_| done != value).map(|(offset, _)| offset);
                steps.push((key.name(), Step::Send { value, offset }));
            }
            ("poll", _, [logs]) if operation.result().is_some() && *logs != Value::Nil => {
                for (key, records) in logs.pairs()? {
                    let from = asked.first().and_then(|from| from.pairs()?.iter().find(|(of, _)| of == key)?.1.int());
                    let records = if *records == Value::Nil { &[] } else { records.list()? };
                    let records = records.iter().map(record).collect::<Option<_>>()?;
                    steps.push((key.name(), Step::Poll { from, records }));
                }
            }
            ("poll", ..) => {}
            _ => return None,
        }
    }
    Some(steps)
}

fn record(pair: &Value) -> Option<(i64, &Value)> {
    let [Value::Int(offset), value] = pair.list()? else { return None };
    Some((*offset, value))
}

/// What all operations together have seen of one log. Each entry has the index of the operation that shows it.
#[derive(Default)]
struct Log<'h> {
    sent: Lookup<&'h Value, Vec<(usize, &'h Operation)>>,
    values: BTreeMap<i64, (&'h Value, usize)>,
    offsets: Lookup<&'h Value, (i64, usize)>,
    polled: BTreeMap<i64, usize>,
}

impl<'h> Log<'h> {
    fn see(&mut self, key: &str, (offset, value): (i64, &'h Value), index: usize, report: &mut Report) {
        let (other, by) = *self.values.entry(offset).or_insert((value, index));
        if other != value {
            let sentence = || format!("offset {offset} of log {key} contains both {other} and {value}");
            report.note("inconsistent-offset", &[by, index], sentence);
        }
        let (other, by) = *self.offsets.entry(value).or_insert((offset, index));
        if other != offset && self.sent.get(value).is_none_or(|sends| sends.len() < 2) {
            let sentence = || format!("log {key} contains {value} twice, at offsets {other} and {offset}");
            report.note("duplicate", &[by, index], sentence);
        }
    }

    fn poll(&mut self, key: &str, record: (i64, &'h Value), (index, poll): (usize, &Operation), report: &mut Report) {
        report.checked += 1;
        self.see(key, record, index, report);
        let (offset, value) = record;
        self.polled.entry(offset).or_insert(index);
        let sends = self.sent.get(value).map_or(&[][..], Vec::as_slice);
        if sends.iter().all(|(_, send)| poll.precedes(send)) {
            report.note("unexpected", &[index], || format!("log {key} contains {value}, but no client has sent it"));
        } else if sends.iter().all(|(_, send)| send.has_failed()) {
            let sentence = || format!("log {key} contains {value}, but sending it has failed");
            report.note("aborted-read", &[sends[0].0, index], sentence);
        }
    }
}

pub(super) fn check(all: &Operations, report: &mut Report) -> Result<(), BadLine> {
    let mut parsed = Vec::with_capacity(all.len());
    let mut logs: Lookup<String, Log> = Lookup::new();
    for &(index, operation) in all {
        let form = "steps such as [[:send k [offset v]]] or [[:poll {k [[offset v]]}]]";
        let wrong = || expected(operation, operation.result().unwrap_or(&operation.asked), form);
        let has_steps = matches!(operation.f.as_str(), "send" | "poll" | "txn");
        let steps = if has_steps { steps(operation).ok_or_else(wrong)? } else { Vec::new() };
        for (key, step) in &steps {
            let log = logs.entry(key.clone()).or_default();
            if let Step::Send { value, offset } = step {
                log.sent.entry(value).or_default().push((index, operation));
                offset.iter().for_each(|offset| log.see(key, (*offset, value), index, report));
            }
        }
        parsed.push(steps);
    }
    for (poll, steps) in all.iter().zip(&parsed) {
        for (key, step) in steps {
            if let (Step::Poll { records, .. }, Some(log)) = (step, logs.get_mut(key)) {
                records.iter().for_each(|record| log.poll(key, *record, *poll, report));
            }
        }
    }
    for (key, log) in logs.sorted() {
        report.count("records", log.values.len());
        report.count("never polled", log.values.len() - log.polled.len());
        for (offset, (value, by)) in log.values.iter().filter(|(offset, _)| !log.polled.contains_key(offset)) {
            if let Some((later, poll)) = log.polled.range(offset..).next() {
                let sentence =
                    || format!("{value} at offset {offset} of log {key} was never polled, unlike offset {later}");
                report.note("lost", &[*by, *poll], sentence);
            }
        }
    }
    check_order(all, &parsed, &logs, report);
    check_commits(all, report);
    Ok(())
}

/// Checks that the offsets of each process increase, and that its polls skip no record.
fn check_order(all: &Operations, parsed: &[Vec<(String, Step)>], logs: &Lookup<String, Log>, report: &mut Report) {
    let mut sent: Lookup<(u64, &str), (i64, usize)> = Lookup::new();
    let mut next: SortedMap<u64, SortedMap<&str, (i64, usize)>> = SortedMap::new();
    // A rebalance of a consumer group can move a subscriber between any two polls.
    let subscribes = all.iter().any(|(_, operation)| operation.f == "subscribe");
    let mut has_assigned = Lookup::new();
    for (&(index, operation), steps) in all.iter().zip(parsed) {
        if matches!(operation.f.as_str(), "assign" | "subscribe") {
            has_assigned.insert(operation.process, operation.f == "assign" && operation.result().is_some());
        }
        let next = next.entry(operation.process).or_default();
        if operation.result().is_none() || matches!(operation.f.as_str(), "assign" | "crash") {
            next.clear();
        }
        for (key, step) in steps {
            match step {
                Step::Send { offset: None, .. } => {}
                Step::Send { offset: Some(offset), .. } => {
                    let before = sent.insert((operation.process, key), (*offset, index));
                    if let Some((before, by)) = before.filter(|(before, _)| before > offset) {
                        let sentence =
                            || format!("a client sent to offset {before} of log {key}, and then to {offset}");
                        report.note("reordered-send", &[by, index], sentence);
                    }
                }
                Step::Poll { from, records } => {
                    if subscribes && has_assigned.get(&operation.process) != Some(&true) {
                        next.clear();
                    }
                    next.extend(from.map(|from| (key.as_str(), (from, index))));
                    for (offset, _) in records {
                        let Some((due, by)) = next.insert(key, (offset.saturating_add(1), index)) else { continue };
                        if *offset < due {
                            let sentence = || format!("a poll of log {key} went back from offset {due} to {offset}");
                            report.note("reordered-poll", &[by, index], sentence);
                        } else if let Some((skipped, (_, shown))) = logs[key].values.range(due..*offset).next() {
                            let sentence = || format!("a poll of log {key} skipped offset {skipped}");
                            report.note("skipped", &[*shown, by, index], sentence);
                        }
                    }
                }
            }
        }
    }
}

/// Checks that some client has committed each offset that is listed as committed. 0 or less can mean "none", and the
/// offset after a committed one is where a consumer continues.
fn check_commits(all: &Operations, report: &mut Report) {
    let commits = all.iter().filter(|(_, operation)| operation.f == "commit" && !operation.has_failed());
    let committed: LookupSet<_> = commits.filter_map(|(_, commit)| commit.asked.pairs()).flatten().collect();
    for (index, list) in all.iter().filter(|(_, operation)| operation.f == "committed") {
        for pair @ (key, offset) in list.result().and_then(Value::pairs).unwrap_or_default() {
            let before = offset.int().filter(|offset| *offset > 0).map(|offset| (key.clone(), Value::Int(offset - 1)));
            if before.is_some_and(|before| !committed.contains(&pair) && !committed.contains(&&before)) {
                let sentence =
                    || format!("offset {offset} of log {} is listed, but no client committed it", key.name());
                report.note("unexpected-commit", &[*index], sentence);
            }
        }
    }
}

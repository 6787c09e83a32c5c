//! An eventually consistent store. A read of a key returns a list of written values, or the sum of some additions.
//! A `final-read` has no key and returns a map of all keys. Final reads must agree, except about keys with a write of
//! unknown outcome, which may arrive at any time.

use super::report::{Operations, Report, expected, moments};
use super::workload::FINAL_READ;
use crate::history::{BadLine, End, History, Value};
use splitbrain_core::compact::LookupSet;
use splitbrain_core::node::{SortedMap, SortedSet};

pub(super) const OPERATIONS: &[&str] =
    &["get", "read", "put", "write", "delete", "add", "remove", "inc", "test-and-set", FINAL_READ];

pub(super) fn check(all: &Operations, history: &History, report: &mut Report) -> Result<(), BadLine> {
    let (mut written, mut sum) = (LookupSet::new(), 0i64);
    for (place, is_return) in moments(all) {
        let (index, operation) = all[place];
        match (operation.f.as_str(), &operation.end, is_return) {
            (_, End::Failed(_), _) => {}
            ("inc", _, false) => sum = sum.saturating_add(operation.asked.int().unwrap_or(1)),
            ("put" | "write" | "add" | "test-and-set", _, false) => {
                written.extend(elements(&operation.asked));
            }
            ("get" | "read" | "test-and-set", End::Done(read), true) => {
                report.checked += 1;
                let is_sum = |value: &Value| value.int().is_some_and(|value| (1..=sum).contains(&value));
                if let Some(value) = elements(read).find(|value| !written.contains(value) && !is_sum(value)) {
                    report
                        .note("unexpected", &[index], || format!("a read returned {value}, which nobody had written"));
                }
            }
            _ => {}
        }
    }
    compare_final_reads(all, history, report)
}

fn elements(value: &Value) -> impl Iterator<Item = &Value> {
    value.list().unwrap_or(std::slice::from_ref(value)).iter().filter(|value| **value != Value::Nil)
}

fn compare_final_reads(all: &Operations, history: &History, report: &mut Report) -> Result<(), BadLine> {
    let mut reads = Vec::new();
    for (index, operation) in all.iter().filter(|(_, operation)| operation.f == FINAL_READ) {
        let Some(result) = operation.result() else { continue };
        let pairs = result.pairs().ok_or_else(|| expected(operation, result, "a map from keys to values"))?;
        reads.push((*index, pairs.iter().map(|(key, value)| (key.name(), value)).collect::<SortedMap<_, _>>()));
    }
    let Some(((first, one), others)) = reads.split_first() else { return Ok(()) };
    let unknown =
        history.operations.iter().filter(|one| one.end == End::Unknown && !matches!(one.f.as_str(), "get" | "read"));
    let open: SortedSet<String> = unknown.filter_map(|one| one.key.as_ref().map(Value::name)).collect();
    for (index, other) in others {
        report.checked += 1;
        let differs = |key: &&String| one.get(*key) != other.get(*key) && !open.contains(*key);
        if let Some(key) = one.keys().chain(other.keys()).find(differs) {
            report.note("diverged", &[*first, *index], || format!("two final reads disagree about {key}"));
        }
    }
    Ok(())
}

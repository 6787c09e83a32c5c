//! A queue without an order: `enqueue 5`, `dequeue`, and `drain`, which returns all remaining elements.
//!
//! Every acknowledged element must come out, and nothing may come out that never went in. As in Jepsen, an element may
//! come out twice; such duplicates are only counted.

use super::report::{Operations, Report, expected};
use crate::history::{BadLine, End, Operation, Value};
use splitbrain_core::compact::Lookup;

/// The operations on equal elements.
#[derive(Default)]
struct Element {
    attempts: usize,
    acknowledged: usize,
    /// The enqueues that were acknowledged before the queue was found empty for the last time.
    due: Vec<usize>,
    dequeues: Vec<usize>,
}

/// Returns whether an operation has left the queue empty.
fn empties(operation: &Operation) -> bool {
    match (operation.f.as_str(), &operation.end) {
        ("drain", End::Done(_)) | ("dequeue", End::Done(Value::Nil)) => true,
        ("dequeue", End::Done(why) | End::Failed(Some(why))) => matches!(why.word(), Some("empty" | "exhausted")),
        _ => false,
    }
}

pub(super) fn check(all: &Operations, report: &mut Report) -> Result<(), BadLine> {
    let last = all.iter().rfind(|(_, operation)| empties(operation));
    let mut elements: Lookup<&Value, Element> = Lookup::new();
    // The number of elements that operations of unknown outcome may have taken.
    let mut unknown = 0_usize;
    for &(index, operation) in all {
        match (operation.f.as_str(), &operation.end) {
            (_, End::Failed(_)) => {}
            ("enqueue", _) => {
                let element = elements.entry(&operation.asked).or_default();
                element.attempts += 1;
                element.acknowledged += usize::from(operation.ret.is_some());
                let is_due = last.is_some_and(|(_, last)| operation.precedes(last));
                element.due.extend(is_due.then_some(index));
            }
            ("drain", End::Unknown) => unknown = usize::MAX,
            (_, End::Unknown) => unknown = unknown.saturating_add(1),
            ("drain", End::Done(result)) => {
                let values = result.list().ok_or_else(|| expected(operation, result, "a list of elements"))?;
                values.iter().for_each(|value| elements.entry(value).or_default().dequeues.push(index));
            }
            (_, End::Done(_)) if empties(operation) => {}
            (_, End::Done(value)) => elements.entry(value).or_default().dequeues.push(index),
        }
    }

    let elements = elements.sorted();
    let missing: usize = elements.iter().map(|(_, one)| one.due.len().saturating_sub(one.dequeues.len())).sum();
    for (value, element) in elements {
        report.checked += element.due.len().max(element.dequeues.len()) as u64;
        report.count("enqueued", element.attempts);
        report.count("duplicated", element.dequeues.len().saturating_sub(element.attempts.max(1)));
        if element.attempts == 0 {
            report.note("unexpected", &element.dequeues[..1], || format!("{value} came out, but it never went in"));
        }
        match element.due.get(element.dequeues.len()).zip(last) {
            None if element.acknowledged <= element.dequeues.len() => {}
            None => report.undecided = Some(format!("{value} never came out, but the queue was not drained after it")),
            Some(_) if missing <= unknown => {
                report.undecided =
                    Some(format!("{value} never came out, but an operation without a result may have it"));
            }
            Some((enqueue, (drain, _))) => {
                report.note("lost", &[*enqueue, *drain], || format!("{value} was acknowledged, but it never came out"));
            }
        }
    }
    Ok(())
}

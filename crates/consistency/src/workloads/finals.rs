//! Final reads at every node. The value of their call names the node, as in `{:f :final-read, :value "n2"}`.
//!
//! Clients repeat them until the system has converged, so only the last one of each node and key is really final.

use super::report::Report;
use super::workload::FINAL_READ;
use crate::history::{End, History, Operation, Value};
use std::collections::BTreeMap;

/// What a final read returns.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Object {
    /// A list or a register that transactions write.
    Transactional,
    /// The rest of a queue.
    Queue,
    /// A set, a counter or a bank.
    Other,
}

impl Object {
    fn of(history: &History) -> Object {
        match history.operations.iter().find(|one| one.f != FINAL_READ).map(|one| one.f.as_str()) {
            Some("txn") => Object::Transactional,
            Some("enqueue" | "dequeue" | "drain") => Object::Queue,
            _ => Object::Other,
        }
    }
}

fn node_of(operation: &Operation) -> Option<&str> {
    operation.asked.word().filter(|_| operation.f == FINAL_READ)
}

/// Returns whether a history has such reads.
pub fn are_in(history: &History) -> bool {
    history.operations.iter().any(|operation| node_of(operation).is_some())
}

/// Returns the index of the last final read by key and node.
fn last_reads(history: &History) -> BTreeMap<Option<&Value>, BTreeMap<&str, usize>> {
    let mut last: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
    for (index, read) in history.operations.iter().enumerate() {
        if let Some(node) = node_of(read) {
            last.entry(read.key.as_ref()).or_default().insert(node, index);
        }
    }
    last
}

/// Returns the same operations in the form that the checker of their workload expects.
pub fn resolved(history: &History) -> History {
    let (object, last, mut resolved) = (Object::of(history), last_reads(history), history.clone());
    for (index, (given, read)) in history.operations.iter().zip(&mut resolved.operations).enumerate() {
        let Some(node) = node_of(given) else { continue };
        read.asked = Value::Nil;
        match object {
            Object::Queue => read.f = "drain".to_owned(),
            Object::Other if last[&given.key.as_ref()][node] != index => read.f = "read".to_owned(),
            Object::Other => {}
            Object::Transactional => {
                let key = read.key.take().unwrap_or(Value::Nil);
                let step = |value| Value::List(vec![Value::List(vec![Value::Word("r".into()), key.clone(), value])]);
                (read.f, read.asked) = ("txn".to_owned(), step(Value::Nil));
                if let End::Done(value) = &mut read.end {
                    *value = step(value.clone());
                }
            }
        }
    }
    resolved
}

/// Checks that the nodes agree, and that they have all committed transactions. Most isolation levels let a read be
/// stale forever.
pub fn check(history: &History) -> Report {
    let (object, writes, mut report) = (Object::of(history), writes(history), Report::default());
    let is_set = history.operations.iter().any(|operation| operation.f == "add");
    let state = |index: usize| match history.operations[index].result()?.clone() {
        Value::List(elements) if elements.is_empty() => Some(Value::Nil),
        Value::List(mut elements) if is_set => {
            elements.sort_unstable();
            Some(Value::List(elements))
        }
        other => Some(other),
    };

    // A drain leaves nothing for the next node.
    for (key, nodes) in last_reads(history).into_iter().filter(|_| object != Object::Queue) {
        let reads: Vec<_> = nodes.into_iter().filter_map(|(node, index)| Some((node, index, state(index)?))).collect();
        for (node, index, value) in &reads {
            report.checked += 1;
            let writes = key.and_then(|key| writes.get(key)).map_or(&[][..], Vec::as_slice);
            if let Some(lost) = lost_write(writes, &history.operations[*index], value) {
                let sentence = || format!("a committed write is lost: {node} lacks {}", lost.value);
                report.note("commits-survive", &[lost.index, *index], sentence);
            }

            let (first, first_index, first_value) = &reads[0];
            if value != first_value {
                report.note("replicas-agree", &[*first_index, *index], || {
                    format!("{first} and {node} disagree in the end")
                });
            }
        }
    }
    report
}

struct Write<'h> {
    index: usize,
    by: &'h Operation,
    is_append: bool,
    value: &'h Value,
}

/// Returns the writes of the committed transactions by key.
fn writes(history: &History) -> BTreeMap<&Value, Vec<Write<'_>>> {
    let mut writes: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (index, by) in history.operations.iter().enumerate().filter(|(_, one)| one.f == "txn") {
        for step in by.result().and_then(Value::list).into_iter().flatten() {
            if let Some([verb, key, value]) = step.list()
                && let Some(verb @ ("append" | "w")) = verb.word()
            {
                writes.entry(key).or_default().push(Write { index, by, is_append: verb == "append", value });
            }
        }
    }
    writes
}

fn lost_write<'w>(writes: &'w [Write<'w>], read: &Operation, value: &Value) -> Option<&'w Write<'w>> {
    // A register may have the value of a transaction of unknown outcome, which can commit at any time.
    let source = writes.iter().find(|write| write.value == value);
    writes.iter().filter(|write| write.by.precedes(read)).find(|write| match value {
        Value::Nil => true,
        Value::List(elements) if write.is_append => !elements.contains(write.value),
        _ => source.is_some_and(|source| source.by.precedes(write.by)),
    })
}

//! Converts recorded histories of any format into histories of the store, to check whether they are regular.

use crate::store::regular::{Regularity, regular};
use crate::store::{Element, Key, Op, Reply};
use splitbrain_consistency::history::{BadLine, End, History, Operation, Value};
use splitbrain_core::node::{ClientId, Nanos, RequestId, SortedMap};
use splitbrain_core::spec::history::{Event, Stage};
/// Checks whether each read of a recorded history returned a value that a regular register allows.
///
/// # Errors
/// Returns the first operation that is neither a read nor a write, or that uses a value which the store does not
/// support.
pub fn regular_history(history: &History) -> Result<Regularity, BadLine> {
    let mut keys: SortedMap<Option<&Value>, u32> = SortedMap::new();
    let mut moments: SortedMap<u32, Event<Op, Reply>> = SortedMap::new();
    for (place, operation) in history.operations.iter().enumerate() {
        let fresh = keys.len() as u32;
        let key = Key(*keys.entry(operation.key.as_ref()).or_insert_with(|| numbered(operation).unwrap_or(fresh)));
        let op = op(operation, key)?;
        let stage = stage(operation)?;
        // Each operation becomes a separate process, because the check does not use sessions.
        let client = ClientId::new(operation.process as u32);
        let request = RequestId { client, sequence: place as u32 + 1 };
        let event = |stage, time: Option<i64>| Event {
            time: Nanos(time.unwrap_or(0).max(0) as u64),
            process: place as u32,
            request,
            op,
            stage,
            rank: None,
        };
        moments.insert(operation.call, event(Stage::Invoke, operation.time));
        if let Some(ret) = operation.ret {
            moments.insert(ret, event(stage, operation.end_time));
        }
    }
    Ok(regular(&moments.into_values().collect::<Vec<_>>()))
}

/// Returns the number of a key that is named like the keys of the store.
fn numbered(operation: &Operation) -> Option<u32> {
    operation.key.as_ref()?.name().strip_prefix('k')?.parse::<u32>().ok()?.checked_sub(1)
}

fn bad(operation: &Operation, message: String) -> BadLine {
    BadLine { line: operation.line, message }
}

fn op(operation: &Operation, key: Key) -> Result<Op, BadLine> {
    Ok(match operation.f.as_str() {
        "read" | "get" => Op::Get(key),
        "write" | "put" | "set" => match element(operation, &operation.asked)? {
            Some(element) => Op::Put(key, element),
            None => Op::Delete(key),
        },
        "delete" => Op::Delete(key),
        other => {
            let message = format!("`{other}` is neither a read nor a write: regular registers have no others");
            return Err(bad(operation, message));
        }
    })
}

fn stage(operation: &Operation) -> Result<Stage<Reply>, BadLine> {
    Ok(match &operation.end {
        End::Done(seen) if matches!(operation.f.as_str(), "read" | "get") => {
            Stage::Ok(Reply::Value(element(operation, seen)?.into_iter().collect()))
        }
        End::Done(_) => Stage::Ok(Reply::Written),
        End::Failed(_) => Stage::Fail,
        End::Unknown => Stage::Info,
    })
}

/// Returns the value of a register. `None` is the initial value.
fn element(operation: &Operation, value: &Value) -> Result<Option<Element>, BadLine> {
    match value {
        Value::Nil => Ok(None),
        Value::Int(number) if *number >= 0 => Ok(Some(Element(*number as u64))),
        Value::List(elements) => match elements.as_slice() {
            [] => Ok(None),
            [one] => element(operation, one),
            _ => Err(bad(operation, format!("{value} is a list: a regular register holds one whole number"))),
        },
        _ => Err(bad(operation, format!("{value} is not a whole number from 0: regularity of others is not decided"))),
    }
}

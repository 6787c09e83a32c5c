//! Operations as JSON: for drivers, and as the events of a history in Jepsen's notation.

use super::{Batch, Call, Lease, Op, Reply, Step};
use serde_json::{Map, Value, json};
use splitbrain_consistency::workloads::FINAL_READ;
use splitbrain_families::store;

impl Step {
    pub fn to_json(self) -> Value {
        json!([self.verb(), self.key(), self.written()])
    }
}

impl Call {
    /// Returns the name in `f`, and the arguments.
    pub fn to_json(&self) -> Value {
        let lease = |f, Lease { key, holder, ttl }: &Lease| {
            let ttl_ms = ttl.0 / 1_000_000;
            json!({ "f": f, "key": key, "holder": holder, "ttl_ms": ttl_ms })
        };
        match self {
            Call::Store(store::Op::Get(key)) => json!({ "f": "get", "key": key }),
            Call::Store(store::Op::Put(key, value)) => json!({ "f": "put", "key": key, "value": value }),
            Call::Store(store::Op::Delete(key)) => json!({ "f": "delete", "key": key }),
            Call::Store(store::Op::Append(key, value)) => json!({ "f": "append", "key": key, "value": value }),
            Call::Store(store::Op::Cas(key, expected, value)) => {
                json!({ "f": "cas", "key": key, "expected": expected, "value": value })
            }
            Call::Txn(steps) => json!({ "f": "txn", "value": Value::from_iter(steps.iter().map(|one| one.to_json())) }),
            Call::Read(None) => json!({ "f": "read" }),
            Call::Read(Some(key)) => json!({ "f": "read", "key": key }),
            Call::Add(key, value) => json!({ "f": "add", "key": key, "value": value }),
            Call::Enqueue(key, value) => json!({ "f": "enqueue", "key": key, "value": value }),
            Call::Dequeue(key) => json!({ "f": "dequeue", "key": key }),
            Call::Drain(key) => json!({ "f": "drain", "key": key }),
            Call::Transfer { from, to, amount } => json!({ "f": "transfer", "from": from, "to": to, "amount": amount }),
            Call::Acquire(own) => lease("acquire", own),
            Call::Renew(own) => lease("renew", own),
            Call::Release(Lease { key, holder, .. }) => json!({ "f": "release", "key": key, "holder": holder }),
            Call::Write(key, value) => json!({ "f": "write", "key": key, "value": value }),
            Call::Remove(key) => json!({ "f": "remove", "key": key }),
            Call::Watch(_) | Call::Resume { .. } => json!({ "f": "watch" }),
            Call::List => json!({ "f": "list" }),
            Call::Run { name, .. } => json!({ "f": "run", "value": name }),
            Call::Wait => json!({ "f": "wait" }),
            Call::Finish => json!({ "f": "finish" }),
        }
    }
}

/// Returns the fields of an event. Those of a store keep their released form, with the text of the operation.
pub fn exported(op: &Op, reply: Option<&Reply>) -> Map<String, Value> {
    let mut event = match &op.call {
        Call::Store(op) => json!({ "op": op }),
        _ => in_jepsens_notation(op, reply),
    };
    if reply == Some(&Reply::Excused) {
        event["type"] = json!("fail");
    }
    event.as_object_mut().map(std::mem::take).unwrap_or_default()
}

fn in_jepsens_notation(op: &Op, reply: Option<&Reply>) -> Value {
    let mut arguments = op.call.to_json().as_object_mut().map(std::mem::take).unwrap_or_default();
    let mut event: Value = ["f", "key"].iter().filter_map(|name| arguments.remove_entry(*name)).collect();
    event["value"] = match (reply, op.finally_at, op.call.watcher()) {
        (Some(Reply::Value(result)), ..) => result.clone(),
        (Some(Reply::Events(batch)), ..) => of_batch(batch),
        (_, _, Some(watcher)) => json!(watcher.to_string()),
        (_, Some(node), None) => json!(node),
        _ if arguments.is_empty() => Value::Null,
        _ => arguments.remove("value").unwrap_or(Value::Object(arguments)),
    };

    // In Jepsen's notation, a `write` returns its value instead of a revision.
    if matches!(op.call, Call::Write(..) | Call::Remove(_)) {
        event["f"] = json!("change");
    }
    if op.finally_at.is_some() {
        event["f"] = json!(FINAL_READ);
    }
    if let (Call::Txn(steps), Some(_)) = (&op.call, op.finally_at) {
        event["key"] = json!(steps[0].key());
        if let Some(Reply::Value(result)) = reply {
            event["value"] = result[0][2].clone();
        }
    }
    event
}

fn of_batch(Batch { from, is_resumed, compacted, events, .. }: &Batch) -> Value {
    let events: Value = events.iter().map(|event| json!([event.revision, event.key, event.value])).collect();
    json!({ "from": from, "resumed": is_resumed, "compacted": compacted, "events": events })
}

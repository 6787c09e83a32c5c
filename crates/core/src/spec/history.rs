//! The history of a run: everything that the clients have seen, in simulated time.

use crate::node::{Family, Nanos, RequestId, SortedMap};
use crate::spec::family::FamilySpec;
use serde_json::{Map, Value, json};
use std::fmt::Display;

/// What an event says about its operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stage<R> {
    /// The client has requested the operation.
    Invoke,
    /// The operation was executed, with this result.
    Ok(R),
    /// The operation was not executed: every attempt was refused.
    Fail,
    /// The operation may have been executed, or may still be. The process that requested it makes no further requests.
    Info,
}

/// An event in a history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Event<O, R> {
    /// The time of the event.
    pub time: Nanos,
    /// The process that requested the operation. A client whose operation ends without a known result continues as a
    /// new process.
    pub process: u32,
    /// The id of the operation. All attempts at it have the same id.
    pub request: RequestId,
    /// The operation.
    pub op: O,
    /// What has happened to the operation.
    pub stage: Stage<R>,
    /// The number of results that all nodes had sent to clients when a node first sent the result of this operation.
    /// `None` if no node did so before the end of the operation, or for [`Stage::Invoke`].
    ///
    /// Operations take effect in about this order. Checkers may use it to find a valid order quickly, but never as
    /// evidence.
    pub rank: Option<u32>,
}

/// Everything that the clients of a run have seen, in chronological order.
pub type History<F> = Vec<Event<<F as Family>::Op, <F as Family>::Reply>>;

/// Returns an event as a line of `history.jsonl`, such as
/// `{"time_ns":…,"process":…,"request":"c1#1","type":"ok","op":"get k1","value":[5]}`.
pub fn json_line<F: FamilySpec>(event: &Event<F::Op, F::Reply>) -> String {
    let (kind, value) = match &event.stage {
        Stage::Invoke => ("invoke", None),
        Stage::Ok(reply) => ("ok", Some(reply)),
        Stage::Fail => ("fail", None),
        Stage::Info => ("info", None),
    };
    let (reply, exported) = (value.map(|value| json!(value)), F::exported(&event.op, value));
    line_of((event.time, event.process, event.request), kind, &event.op, reply, exported)
}

fn line_of(
    (time, process, request): (Nanos, u32, RequestId),
    kind: &str,
    op: &dyn Display,
    reply: Option<Value>,
    exported: Option<Map<String, Value>>,
) -> String {
    let mut line =
        json!({ "time_ns": time.0, "process": process, "request": request, "type": kind, "op": op.to_string() });
    if let Some(reply) = reply {
        line["value"] = reply;
    }
    if let (Some(exported), Some(fields)) = (exported, line.as_object_mut()) {
        fields.remove("op");
        fields.extend(exported);
    }
    line.to_string()
}

/// The times at which an operation began and ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Operation {
    /// The time of the client's first attempt.
    pub begun: Nanos,
    /// The time when the client received the result. `None` if the operation was refused or its result is unknown.
    pub done: Option<Nanos>,
}

/// Returns the operations of a history, ordered by their start. `unknown_reads` contains the start times of the reads
/// that were removed from the history because their results are unknown.
pub fn operations<O, R>(history: &[Event<O, R>], unknown_reads: &[Nanos]) -> Vec<Operation> {
    let mut operations: Vec<Operation> = Vec::new();
    let mut open = SortedMap::new();
    for event in history {
        match event.stage {
            Stage::Invoke => {
                open.insert(event.request, operations.len());
                operations.push(Operation { begun: event.time, done: None });
            }
            Stage::Ok(_) => {
                if let Some(place) = open.remove(&event.request) {
                    operations[place].done = Some(event.time);
                }
            }
            Stage::Fail | Stage::Info => {
                open.remove(&event.request);
            }
        }
    }
    operations.extend(unknown_reads.iter().map(|begun| Operation { begun: *begun, done: None }));
    operations.sort_by_key(|operation| operation.begun);
    operations
}

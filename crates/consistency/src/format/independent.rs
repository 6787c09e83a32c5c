//! Histories of several objects as `jepsen.independent` writes them: the value of each event is a pair of a key and a
//! value.
//!
//! Nothing marks these pairs, so the requests decide. If there are reads, one that asks for `[key nil]` is enough.
//! Otherwise every request must have a key, such as `[key [old new]]` for a compare-and-set.

use crate::history::{Event, Kind, Value};
use crate::workloads::FINAL_READ;

/// The operations without an argument. Their request can only be a pair if it has a key.
const QUERIES: [&str; 7] = ["read", FINAL_READ, "get", "dequeue", "drain", "acquire", "inc"];

/// The other operations whose values can be such pairs.
const KEYED: [&str; 12] =
    ["write", "put", "delete", "cas", "append", "propose", "learn", "add", "transfer", "enqueue", "release", "txn"];

/// Splits values into keys and values if the history has such pairs.
pub fn take_apart(events: &mut [Event]) {
    let plain = |event: &Event| {
        let f = event.f.as_str();
        event.key.is_none() && (QUERIES.contains(&f) || KEYED.contains(&f))
    };
    let asks_of_key = |event: &Event| match (event.f.as_str(), event.value.list()) {
        ("read" | "txn", Some([key, Value::List(steps)])) => {
            key.list().is_none() && steps.first().is_some_and(|step| step.list().is_some())
        }
        (f, Some([_, inner])) if f == "learn" || QUERIES.contains(&f) => *inner == Value::Nil,
        ("write" | "append" | "propose", Some([key, _])) => key.list().is_none(),
        ("cas", Some([key, Value::List(inner)])) => key.list().is_none() && inner.len() == 2,
        _ => false,
    };
    let asked = || events.iter().filter(|event| event.kind == Kind::Invoke && plain(event));
    let decides = |event: &Event| matches!(event.f.as_str(), "propose" | "learn" | "txn");
    let mut queries = asked().filter(|event| QUERIES.contains(&event.f.as_str())).peekable();
    let apart = match queries.peek().is_some() {
        true => queries.any(asks_of_key),
        false => asked().any(|event| event.f == "cas" || decides(event)) && asked().all(asks_of_key),
    };
    if !apart {
        return;
    }
    for event in events.iter_mut().filter(|event| plain(event)) {
        if let Value::List(pair) = &event.value
            && let [key, inner] = pair.as_slice()
        {
            (event.key, event.value) = (Some(key.clone()), inner.clone());
        }
    }
}

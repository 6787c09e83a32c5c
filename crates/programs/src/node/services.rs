//! Maelstrom's services (doc/services.md): three key-value stores and a timestamp oracle.
//!
//! - `lin-kv` is linearizable.
//! - `seq-kv` is sequentially consistent. A read sees one of the last states, but none older than its node has seen.
//! - `lww-kv` has two replicas that sometimes exchange a key. The write with the higher local timestamp wins.
//! - `lin-tso` returns increasing numbers.

use crate::family::Body;
use serde_json::{Value, json};
use splitbrain_core::node::NodeId;
use std::collections::BTreeMap;

pub const NAMES: [&str; 4] = ["lin-kv", "seq-kv", "lww-kv", "lin-tso"];

/// The number of states that a read of `seq-kv` can choose from.
const STATES: u64 = 32;

/// A request to a service, or its answer.
#[derive(Clone, Hash)]
pub struct Call {
    /// A random number, by which the service recognizes a repeated request.
    pub id: u64,
    pub service: &'static str,
    pub body: Body,
}

/// A store that keeps every version of each key.
#[derive(Clone, Default)]
struct Store {
    /// The number of writes so far.
    time: u64,
    versions: BTreeMap<String, Vec<(u64, Value)>>,
}

impl Store {
    /// Returns whether a request would leave the state at `time` as it is.
    fn ignores(&self, request: &Body, time: u64) -> bool {
        let (fields, key) = (&request.0, request.0["key"].to_string());
        let current = self.versions.get(&key).into_iter().flatten().rfind(|(written, _)| *written <= time);
        match (request.kind(), current.map(|(_, value)| value)) {
            ("write", current) => current == Some(&fields["value"]),
            ("cas", Some(value)) => *value != fields["from"] || *value == fields["to"],
            ("cas", None) => fields["create_if_not_exists"] != true,
            _ => true,
        }
    }

    /// Executes a request on the state at `time`. Only a request that changes nothing may use an old state.
    fn execute(&mut self, request: &Body, time: u64) -> Value {
        let fields = &request.0;
        let versions = self.versions.entry(fields["key"].to_string()).or_default();
        let current = versions.iter().rfind(|(written, _)| *written <= time).map(|(_, value)| value);
        let new = match (request.kind(), current) {
            ("read", Some(value)) => return json!({ "type": "read_ok", "value": value }),
            ("write", _) => &fields["value"],
            ("cas", Some(value)) if *value == fields["from"] => &fields["to"],
            ("cas", Some(value)) => return error(22, &format!("current value {value} is not {}", fields["from"])),
            ("cas", None) if fields["create_if_not_exists"] == true => &fields["to"],
            ("read" | "cas", None) => return error(20, "key does not exist"),
            _ => return error(10, "expected read, write or cas"),
        };
        if time >= self.time {
            self.time += 1;
            versions.push((self.time, new.clone()));
        }
        json!({ "type": format!("{}_ok", request.kind()) })
    }
}

fn error(code: u32, text: &str) -> Value {
    json!({ "type": "error", "code": code, "text": text })
}

#[derive(Clone, Default)]
pub struct Services {
    linearizable: Store,
    sequential: Store,
    /// The latest state of `seq-kv` that each node has seen.
    seen: BTreeMap<NodeId, u64>,
    replicas: [Store; 2],
    timestamp: u64,
    answers: BTreeMap<(NodeId, u64), Body>,
}

impl Services {
    /// Returns the answer to a call that has been executed.
    pub fn answer(&self, node: NodeId, call: &Call) -> Option<&Body> {
        self.answers.get(&(node, call.id))
    }

    pub fn execute(&mut self, node: NodeId, call: &Call, random: u64, is_lax: bool) {
        let request = &call.body;
        let mut answer = match call.service {
            "lin-kv" => self.linearizable.execute(request, u64::MAX),
            "seq-kv" => self.sequentially(node, request, random, is_lax),
            "lww-kv" => {
                if random & 2 == 0 {
                    self.exchange(&request.0["key"].to_string());
                }
                self.replicas[random as usize & 1].execute(request, u64::MAX)
            }
            _ if request.kind() == "ts" => {
                self.timestamp += 1;
                json!({ "type": "ts_ok", "ts": self.timestamp - 1 })
            }
            _ => error(10, "expected ts"),
        };
        answer["in_reply_to"] = request.0["msg_id"].clone();
        self.answers.insert((node, call.id), Body(answer));
    }

    fn sequentially(&mut self, node: NodeId, request: &Body, random: u64, is_lax: bool) -> Value {
        let (store, seen) = (&mut self.sequential, self.seen.entry(node).or_default());
        let choices = (store.time - *seen + 1).min(STATES);
        let may_be_stale =
            request.kind() == "read" || (is_lax && store.ignores(request, store.time - random % choices));
        let age = if may_be_stale { random % choices } else { 0 };
        let answer = store.execute(request, store.time - age);
        *seen = store.time - age;
        answer
    }

    /// Gives both replicas of `lww-kv` the later of their values.
    fn exchange(&mut self, key: &str) {
        let versions = self.replicas.iter().filter_map(|replica| replica.versions.get(key)?.last());
        let Some(latest) = versions.max_by_key(|(time, _)| *time).cloned() else { return };
        for replica in &mut self.replicas {
            replica.time = replica.time.max(latest.0);
            replica.versions.insert(key.to_owned(), vec![latest.clone()]);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::mix;

    /// One node writes 1, 2, 3, … Returns what another one reads after each write.
    fn reads(service: &'static str) -> Vec<u64> {
        let mut services = Services::default();
        let mut ask = |node: u32, id: u64, body: Value| {
            let call = Call { id, service, body: Body(body) };
            services.execute(NodeId::new(node), &call, mix(id * 2 + u64::from(node)), false);
            services.answer(NodeId::new(node), &call).unwrap().0["value"].as_u64().unwrap_or(0)
        };
        let round = |value| {
            ask(0, value, json!({ "type": "write", "key": "k", "value": value }));
            ask(1, value, json!({ "type": "read", "key": "k" }))
        };
        (1..=200).map(round).collect()
    }

    #[test]
    fn a_write_that_changes_nothing_may_leave_its_node_behind() {
        let reads = |is_lax| -> std::collections::BTreeSet<u64> {
            let one = |seed: u64| {
                let mut services = Services::default();
                let write = |key, value| json!({ "type": "write", "key": key, "value": value });
                let requests = [
                    (1, write("own", 0)),
                    (0, write("k", 1)),
                    (1, write("own", 0)),
                    (1, json!({ "type": "read", "key": "k" })),
                ];
                let mut answer = Value::Null;
                for ((node, body), id) in requests.into_iter().zip(0..) {
                    let (node, call) = (NodeId::new(node), Call { id, service: "seq-kv", body: Body(body) });
                    services.execute(node, &call, mix(seed * 4 + id), is_lax);
                    answer = services.answer(node, &call).unwrap().0["value"].clone();
                }
                answer.as_u64().unwrap_or(0)
            };
            (0..50).map(one).collect()
        };
        assert_eq!((reads(false), reads(true)), ([1].into(), [0, 1].into()));
    }

    #[test]
    fn each_store_is_as_weak_as_its_model() {
        let fresh: Vec<u64> = (1..=200).collect();
        assert_eq!(reads("lin-kv"), fresh);
        assert!(reads("seq-kv") != fresh && reads("seq-kv").is_sorted());
        assert!(!reads("lww-kv").is_sorted() && reads("lww-kv")[199] > 150);
    }
}

//! Draws the requests of each workload.

use super::{Body, Maelstrom, Request};
use crate::config::{Config, Workload};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use splitbrain_core::node::{ClientId, NodeId, Stream};
use splitbrain_core::spec::family::{Generator, ReadBack};
use std::collections::BTreeMap;

/// The kinds of operations in `workload.mix`. `other` is compare-and-set, or a request about committed offsets. In the
/// remaining workloads, it is a write.
pub const OPERATIONS: &[&str] = &["read", "write", "other"];
const READ: usize = 0;
const WRITE: usize = 1;

/// The number of writes with unknown outcome after which a register is replaced. More make it too hard to check.
const UNKNOWN_MAX: u32 = 8;

/// The maximum number of logs in one request.
const LOGS_MAX: u64 = 4;

/// A key that is in use.
#[derive(Default)]
struct Key {
    number: u64,
    /// The writes that count towards its replacement.
    writes: u32,
    /// The last value that a client has seen in a register.
    value: u64,
    /// The offsets of a log that polls have returned, ascending.
    polled: Vec<i64>,
}

pub struct Requests {
    config: Config,
    keys: Vec<Key>,
    /// The last written value. Each is written only once.
    value: u64,
    /// All logs, including those that are no longer in use.
    logs: BTreeMap<String, Log>,
}

/// How far a log has been written and read.
#[derive(Default)]
struct Log {
    /// The highest acknowledged offset.
    sent: Option<i64>,
    /// The offset after the highest one that a poll has returned.
    unread: i64,
    /// The offset at which its last final poll began.
    polled_from: Option<i64>,
}

impl Requests {
    fn fresh(&mut self) -> u64 {
        // In these workloads, Maelstrom also writes 0, which some programs mistake for none.
        let has_zero = matches!(self.config.workload(), Workload::Broadcast | Workload::GSet | Workload::LinKv);
        self.value += 1;
        self.value - u64::from(self.config.as_maelstrom && has_zero)
    }

    /// Adds more logs to a request that names one, as Maelstrom's clients do.
    fn with_more_logs(&self, mut request: Value, draws: &mut Stream) -> Value {
        for _ in 0..draws.below(LOGS_MAX) {
            let key = &self.keys[draws.below(self.keys.len() as u64) as usize];
            let (name, polled) = (key.number.to_string(), key.polled.last());
            match (request["type"].as_str(), polled) {
                (Some("poll"), _) => request["offsets"][name] = json!(polled.map_or(0, |last| last.saturating_add(1))),
                (Some("commit_offsets"), Some(offset)) => request["offsets"][name] = json!(offset),
                _ => {
                    let keys = request.get_mut("keys").and_then(Value::as_array_mut);
                    keys.filter(|keys| !keys.contains(&json!(name)))
                        .into_iter()
                        .for_each(|keys| keys.push(json!(name)));
                }
            }
        }
        request
    }

    fn learn_offsets(&mut self, request: &Request, reply: &Body) {
        if let (Some(name), Some(offset)) = (request.body.0["key"].as_str(), reply.0["offset"].as_i64()) {
            let log = self.logs.entry(name.to_owned()).or_default();
            log.sent = log.sent.max(Some(offset));
        }
        for (name, records) in reply.0["msgs"].as_object().into_iter().flatten() {
            let log = self.logs.entry(name.clone()).or_default();
            let offsets = records.as_array().into_iter().flatten().filter_map(|record| record[0].as_i64());
            log.unread = offsets.fold(log.unread, |unread, offset| unread.max(offset.saturating_add(1)));
        }
    }

    /// Draws a key, and replaces it first if it has had `limit` writes.
    fn key(&mut self, limit: u32, draws: &mut Stream) -> &mut Key {
        let count = self.keys.len() as u64;
        let key = &mut self.keys[draws.below(count) as usize];
        if key.writes >= limit {
            *key = Key { number: key.number + count, ..Key::default() };
        }
        key
    }

    fn register(&mut self, kind: usize, draws: &mut Stream) -> Value {
        let (value, key) = (self.fresh(), self.key(UNKNOWN_MAX, draws));
        match kind {
            READ => json!({ "type": "read", "key": key.number }),
            WRITE => json!({ "type": "write", "key": key.number, "value": value }),
            _ => json!({ "type": "cas", "key": key.number, "from": key.value, "to": value }),
        }
    }

    /// Draws a transaction. Its last step is of the given kind.
    fn transaction(&mut self, kind: usize, write: &str, draws: &mut Stream) -> Value {
        let last = draws.below(self.config.max_txn_length.into());
        let step = |place| {
            let reads = if place == last { kind == READ } else { draws.below(2) == 0 };
            let (value, key) = ((!reads).then(|| self.fresh()), self.key(self.config.max_writes_per_key, draws));
            key.writes += u32::from(!reads);
            json!([if reads { "r" } else { write }, key.number, value])
        };
        json!({ "type": "txn", "txn": (0..=last).map(step).collect::<Vec<_>>() })
    }

    /// Draws a request for a log. Polls begin at its start or after a polled record, so that they leave no gap.
    fn log(&mut self, kind: usize, draws: &mut Stream) -> Value {
        let (value, key) = (self.fresh(), self.key(self.config.max_writes_per_key, draws));
        let (name, polled) = (key.number.to_string(), key.polled.iter().rev().nth(draws.below(4) as usize));
        key.writes += u32::from(kind == WRITE);
        match (kind, polled) {
            (READ, _) => {
                json!({ "type": "poll", "offsets": { name: polled.map_or(0, |last| last.saturating_add(1)) } })
            }
            (WRITE, _) => json!({ "type": "send", "key": name, "msg": value }),
            (_, Some(offset)) if draws.below(2) == 0 => {
                json!({ "type": "commit_offsets", "offsets": { name: offset } })
            }
            _ => json!({ "type": "list_committed_offsets", "keys": [name] }),
        }
    }
}

impl<const LOG: bool> Generator<Maelstrom<LOG>> for Requests {
    fn new(keys: u32) -> Self {
        let keys = (0..keys.max(1).into()).map(|number| Key { number, ..Key::default() }).collect();
        Requests { config: Config::default(), keys, value: 0, logs: BTreeMap::new() }
    }

    fn configured(&mut self, config: &Value) {
        self.config = Config::deserialize(config).expect("the node has written it");
    }

    fn draw(&mut self, kind: usize, _: ClientId, draws: &mut Stream) -> Request {
        Request::new(match self.config.workload() {
            workload if workload.is_eventual() && kind == READ => json!({ "type": "read" }),
            Workload::Echo => json!({ "type": "echo", "echo": format!("Please echo {}", self.fresh()) }),
            Workload::UniqueIds => json!({ "type": "generate" }),
            Workload::Broadcast => json!({ "type": "broadcast", "message": self.fresh() }),
            Workload::GSet => json!({ "type": "add", "element": self.fresh() }),
            Workload::GCounter => {
                json!({ "type": "add", "delta": draws.below(5) + u64::from(!self.config.as_maelstrom) })
            }
            Workload::PnCounter => json!({ "type": "add", "delta": draws.below(11) as i64 - 5 }),
            Workload::Kafka if self.config.as_maelstrom => {
                let request = self.log(kind, draws);
                self.with_more_logs(request, draws)
            }
            Workload::Kafka => self.log(kind, draws),
            Workload::LinKv => self.register(kind, draws),
            Workload::TxnListAppend => self.transaction(kind, "append", draws),
            Workload::TxnRwRegister => self.transaction(kind, "w", draws),
        })
    }

    fn final_read(&mut self, node: NodeId) -> Option<Request> {
        Some(Request::final_read(node))
    }

    /// Polls each log until it has returned all acknowledged records, or returns no more.
    fn read_back(&mut self, _: &[bool]) -> Vec<ReadBack<Request>> {
        let mut starts = Vec::new();
        for (name, log) in self.logs.iter_mut().filter(|(_, log)| log.sent >= Some(log.unread)) {
            if log.polled_from.replace(log.unread) != Some(log.unread) {
                starts.push((name.clone(), json!(log.unread)));
            }
        }
        let poll = |starts: &[(String, Value)]| json!({ "type": "poll", "offsets": Map::from_iter(starts.to_vec()) });
        starts.chunks(LOGS_MAX as usize).map(|starts| ReadBack::anywhere(Request::new(poll(starts)))).collect()
    }

    fn learn(&mut self, request: &Request, reply: Option<&Body>) {
        if let Some(reply) = reply.filter(|_| self.config.as_maelstrom) {
            self.learn_offsets(request, reply);
        }

        let asked = &request.body.0;
        for key in &mut self.keys {
            match reply {
                Some(reply) if reply.kind() == "poll_ok" => {
                    let records = reply.0["msgs"][key.number.to_string()].as_array().into_iter().flatten();
                    let last = key.polled.last().copied();
                    key.polled.extend(records.filter_map(|one| one[0].as_i64()).filter(|offset| Some(*offset) > last));
                }
                _ if asked["key"] != key.number => {}
                None => key.writes += u32::from(!request.reads_only()),
                Some(reply) if reply.kind() == "error" => {}
                Some(reply) => {
                    let values = [&reply.0["value"], &asked["value"], &asked["to"]];
                    key.value = values.into_iter().find_map(Value::as_u64).unwrap_or(0);
                }
            }
        }
    }
}

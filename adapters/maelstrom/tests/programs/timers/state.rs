//! The part of a broadcast that the two Rust programs share.

use serde_json::{Value, json};
use std::hash::{BuildHasher, RandomState};
use std::time::Duration;

#[derive(Default)]
pub struct State {
    me: Value,
    nodes: Vec<Value>,
    known: std::collections::BTreeSet<u64>,
}

fn random(bound: usize) -> usize {
    RandomState::new().hash_one(()) as usize % bound
}

/// Returns the time until the next gossip. With `gives-up`, there is none after two seconds.
pub fn pause(elapsed: Duration) -> Duration {
    let has_given_up = std::env::args().len() > 1 && elapsed.as_secs() >= 2;
    Duration::from_millis(if has_given_up { 1 << 30 } else { 100 + random(200) as u64 })
}

impl State {
    pub fn gossip(&self) {
        if !self.nodes.is_empty() {
            let body = json!({ "type": "gossip", "all": self.known });
            println!("{}", json!({ "src": self.me, "dest": self.nodes[random(self.nodes.len())], "body": body }));
        }
    }

    pub fn handle(&mut self, line: &str) {
        let message: Value = serde_json::from_str(line).unwrap();
        let (body, kind) = (&message["body"], message["body"]["type"].as_str().unwrap());
        let mut reply = json!({ "type": format!("{kind}_ok"), "in_reply_to": body["msg_id"] });
        match kind {
            "init" => (self.me, self.nodes) = (body["node_id"].clone(), body["node_ids"].as_array().unwrap().clone()),
            "broadcast" => self.known.extend(body["message"].as_u64()),
            "read" => reply["messages"] = json!(self.known),
            "gossip" => return self.known.extend(body["all"].as_array().unwrap().iter().filter_map(Value::as_u64)),
            _ => {}
        }
        println!("{}", json!({ "src": self.me, "dest": message["src"], "body": reply }));
    }
}

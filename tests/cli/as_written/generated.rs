//! Scenarios that a seed generates, with each fault as a sentence and in its nested form.

use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::{Value, json};

/// The faults of a generated scenario begin before this time, in milliseconds.
pub const LATER: u64 = 2000;

#[derive(Clone, Debug)]
pub struct Fault {
    /// The sentence without its times.
    words: String,
    kind: &'static str,
    keys: Value,
    /// In milliseconds.
    pub at: u64,
    length: Option<u64>,
}

impl Fault {
    pub fn sentence(&self) -> Value {
        let length = self.length.map_or(String::new(), |length| format!(" for {length}ms"));
        json!(format!("{} at {}ms{length}", self.words, self.at))
    }

    pub fn nested(&self) -> Value {
        let mut keys = self.keys.clone();
        keys["at"] = json!(format!("{}ms", self.at));
        if let Some(length) = self.length {
            keys["for"] = json!(format!("{length}ms"));
        }
        json!({ self.kind: keys })
    }

    pub fn changes_members(&self) -> bool {
        ["join", "leave"].contains(&self.kind)
    }
}

#[derive(Clone, Debug)]
pub struct Scenario {
    pub protocol: &'static str,
    pub nodes: u32,
    pub latency: u64,
    pub faults: Vec<Fault>,
}

impl Scenario {
    pub fn with(&self, spelling: fn(&Fault) -> Value) -> Value {
        json!({
            "protocol": self.protocol, "nodes": self.nodes, "duration": "3s", "workload": { "think": "50ms" },
            "network": { "latency": format!("1ms..{}ms", self.latency), "zones": { "a": ["n1"], "b": ["n2"] } },
            "faults": Vec::from_iter(self.faults.iter().map(spelling)),
        })
    }
}

pub struct Generator(ChaCha8Rng);

impl Generator {
    pub fn new(seed: u64) -> Self {
        Generator(ChaCha8Rng::seed_from_u64(seed))
    }

    pub fn below(&mut self, bound: u64) -> u64 {
        self.0.random_range(0..bound)
    }

    pub fn one_of<T: Clone>(&mut self, all: &[T]) -> T {
        all[self.below(all.len() as u64) as usize].clone()
    }

    pub fn scenario(&mut self) -> Scenario {
        let faults = Vec::from_iter((0..=self.below(4)).map(|_| self.fault(0)));
        let protocol = self.one_of(&["raft", "multi-paxos"]);
        Scenario { protocol, nodes: 5, latency: 2 + self.below(10), faults }
    }

    pub fn fault_of(&mut self, kind: &str, from: u64) -> Fault {
        std::iter::repeat_with(|| self.fault(from)).find(|fault| fault.kind == kind).unwrap()
    }

    /// Returns a fault that begins after `from`. There are few times, so that faults often share one.
    pub fn fault(&mut self, from: u64) -> Fault {
        let node = format!("n{}", 1 + self.below(4));
        let (nodes, target) = self.one_of(&[
            (node.clone(), json!(node)),
            ("the leader".to_owned(), json!("leader")),
            ("follower".to_owned(), json!("follower")),
            ("n2 and n3".to_owned(), json!(["n2", "n3"])),
            ("a and b".to_owned(), json!(["n1", "n2"])),
        ]);
        let percent = 10 * (1 + self.below(9));
        let loss = json!({ "loss": format!("{percent}%") });
        let link = json!({ "links": [{ "from": node, "to": "n5" }] });

        let lasting = [
            (format!("crash {nodes}"), "crash", json!({ "target": target })),
            (format!("pause {nodes}"), "pause", json!({ "target": target })),
            (format!("slow {nodes} 20ms"), "slow", json!({ "target": target, "takes": "20ms" })),
            (format!("isolate {nodes}"), "partition", json!({ "shape": { "isolate": target } })),
            (format!("partition {node} from n5"), "partition", json!({ "shape": { "groups": [[node], ["n5"]] } })),
            (format!("cut {node} -> n5"), "partition", json!({ "shape": link })),
            (format!("loss {percent}%"), "degrade", json!({ "network": loss })),
            (format!("drop {percent}% from {node} to n5"), "degrade", json!({ "network": loss, "shape": link })),
            ("latency 30ms".to_owned(), "degrade", json!({ "network": { "latency": "30ms" } })),
        ];
        let momentary = [
            ("heal".to_owned(), "heal", json!({})),
            (format!("heal {node}"), "heal", json!({ "target": node })),
            (format!("restart {nodes}"), "restart", json!({ "target": target })),
            (format!("resume {nodes}"), "resume", json!({ "target": target })),
            (format!("leave {node}"), "leave", json!({ "target": node })),
            ("join n6".to_owned(), "join", json!({ "target": "n6" })),
        ];

        let lasts = self.below(2) == 0;
        let (words, kind, keys) = self.one_of(if lasts { &lasting } else { &momentary[..] });
        let length = (lasts && self.below(2) == 0).then(|| 100 * (1 + self.below(8)));
        Fault { words, kind, keys, at: from + 300 * (1 + self.below(if from == 0 { 6 } else { 3 })), length }
    }
}

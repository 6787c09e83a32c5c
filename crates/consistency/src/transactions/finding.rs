//! Anomalies with their explanations.

use super::anomaly::{Anomaly, Kind, Scope};
use super::history::{Deed, History};
use splitbrain_core::node::SortedMap;

/// An anomaly of a history, with an explanation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The anomaly.
    pub anomaly: Anomaly,
    /// The indices of the transactions that take part. Those of a cycle are in its order.
    pub transactions: Vec<u32>,
    /// The explanation, with one sentence per step.
    pub sentences: Vec<String>,
    /// The dependencies that the explanation uses. Empty if the anomaly is not about an order.
    pub edges: Vec<Edge>,
    /// The number of further anomalies of this type. It is 0 for cycles, because the search reports one of each type.
    pub more: usize,
}

/// A reason why one transaction came before another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Edge {
    /// The index of the earlier transaction.
    pub from: u32,
    /// The index of the later transaction.
    pub to: u32,
    /// `ww`, `wr`, `rw`, `process`, `realtime` or `visible`.
    pub label: &'static str,
    /// Whether it must hold. Otherwise it is one of several alternatives.
    pub is_certain: bool,
}

/// The first finding of each anomaly, with the number of further ones.
#[derive(Default)]
pub(super) struct CheckResults {
    pub list: SortedMap<Anomaly, Finding>,
}

impl CheckResults {
    /// Records an anomaly that is not a cycle. Calls `sentences` only for the first one of each type.
    pub fn note(&mut self, kind: Kind, transactions: &[u32], sentences: impl FnOnce() -> Vec<String>) {
        let anomaly = Anomaly { scope: Scope::Data, kind };
        match self.list.get_mut(&anomaly) {
            Some(finding) => finding.more += 1,
            None => {
                let transactions = transactions.to_vec();
                self.list.insert(
                    anomaly,
                    Finding { anomaly, transactions, sentences: sentences(), edges: Vec::new(), more: 0 },
                );
            }
        }
    }
}

/// The maximum number of list elements in a sentence. Longer lists are cut in the middle.
const SHOWN: usize = 8;

impl History {
    /// Formats a list as `[1 2 3]`, or as `[1 2 3 … 97 98 99]` if it is long.
    pub(super) fn list(&self, values: &[u32]) -> String {
        let word = |value: &u32| self.values[*value as usize].as_str();
        let words: Vec<&str> = if values.len() <= SHOWN {
            values.iter().map(word).collect()
        } else {
            let (head, tail) = (&values[..3], &values[values.len() - 3..]);
            head.iter().map(word).chain(["…"]).chain(tail.iter().map(word)).collect()
        };
        format!("[{}]", words.join(" "))
    }

    /// Returns the value that a read of a register returned.
    pub(super) fn shown(&self, seen: &[u32]) -> &str {
        seen.last().map_or("nil", |value| &self.values[*value as usize])
    }

    pub(super) fn value(&self, value: u32) -> &str {
        &self.values[value as usize]
    }

    pub(super) fn key(&self, key: u32) -> &str {
        &self.keys[key as usize]
    }

    /// Describes a transaction in one line: its name, process, lines and operations.
    pub fn describe(&self, transaction: u32) -> String {
        let one = &self.transactions[transaction as usize];
        let lines = match one.span.end_line {
            Some(end) if end != one.span.begin_line => format!("lines {} and {end}", one.span.begin_line),
            Some(_) | None => format!("line {}", one.span.begin_line),
        };
        let actions = self.actions(transaction).map(|action| {
            let key = self.key(action.key);
            let list = self.shapes[action.key as usize] == super::history::Shape::List;
            match action.deed {
                Deed::Write(value) if list => format!("append {key} {}", self.value(value)),
                Deed::Write(value) => format!("write {key} {}", self.value(value)),
                Deed::Read(None) => format!("read {key}"),
                Deed::Read(Some(seen)) if list => format!("read {key} {}", self.list(seen)),
                Deed::Read(Some(seen)) => format!("read {key} {}", self.shown(seen)),
            }
        });
        let actions: Vec<String> = actions.collect();
        let ending = match one.ending {
            super::history::Ending::Committed => "",
            super::history::Ending::Aborted => ", aborted",
            super::history::Ending::Unknown => ", outcome unknown",
        };
        format!("T{} (process {}, {lines}{ending}): {}", transaction + 1, one.process, actions.join("; "))
    }
}

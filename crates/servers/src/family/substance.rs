//! What clients must get at least once. A system that does nothing violates few checks, and must not pass for that.

use super::{Call, Reply};
use serde_json::Value;
use splitbrain_core::node::{Outcome, SortedMap};
use splitbrain_core::spec::sometimes::Sometimes;
use splitbrain_families::store;

/// An outage begins with one failure that follows a success. This many show a fault of the operation itself.
const FAILURES_MIN: u32 = 3;

#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Substance {
    /// Whether the latest answer to any operation was a result.
    has_just_served: bool,
    /// For each kind of operation, the failures that have followed such an answer.
    failures: SortedMap<String, u32>,
    /// Whether a store has acknowledged a value.
    has_written: bool,
}

impl Substance {
    pub fn answered(&mut self, call: &Call, outcome: &Outcome<Reply>, needed: &mut Sometimes) {
        // Each test command has an assertion of its own.
        if matches!(call, Call::List | Call::Run { .. } | Call::Wait | Call::Finish) {
            return;
        }

        let name = call.to_json()["f"].as_str().expect("a driver gets a name").to_owned();
        let succeeds = format!("the operation {name} succeeds");
        match outcome {
            Outcome::Done(Reply::Excused) | Outcome::Redirect(_) => return,
            Outcome::Done(reply) => {
                needed.note(&succeeds, true);
                self.served(call, reply, needed);
            }
            Outcome::Refused(_) | Outcome::Unknown => {
                let failures = self.failures.entry(name).or_default();
                *failures += u32::from(self.has_just_served);
                if *failures >= FAILURES_MIN {
                    needed.note(&succeeds, false);
                }
            }
        }
        self.has_just_served = matches!(outcome, Outcome::Done(_));
    }

    fn served(&mut self, call: &Call, reply: &Reply, needed: &mut Sometimes) {
        match (call, reply) {
            (Call::Acquire(_), Reply::Value(token)) => needed.note("a client gets a lock", token.is_number()),
            // A bank that ignores all transfers keeps its total too.
            (Call::Read(None), Reply::Value(Value::Array(balances))) => {
                needed.note("a read shows a transfer", balances.iter().any(|balance| *balance != balances[0]));
            }
            (_, Reply::Events(batch)) => needed.note("a watch delivers an event", !batch.events.is_empty()),
            (Call::Store(store::Op::Put(..) | store::Op::Append(..)), _) => self.has_written = true,
            (_, Reply::Store(store::Reply::Value(value))) if self.has_written => {
                needed.note("a read returns a value", !value.is_empty());
            }
            _ => {}
        }
    }
}

//! The workloads, and the names of their operations.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::programs::external::Operations;
use splitbrain_families::store::OPERATIONS;

/// What clients do, and which checks apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Workload {
    /// Reads and writes of single keys, which must be linearizable.
    KeyValue,
    /// Transactions that read lists and append to them.
    ListAppend,
    /// Transactions that read and write registers.
    RwRegister,
    /// Sets that must keep every element.
    Set,
    /// Queues that must deliver every element, in any order and at least once.
    Queue,
    /// Counters whose reads must include every earlier addition.
    Counter,
    /// Counters of which only the final reads must do so.
    EventualCounter,
    /// Transfers between accounts, whose total must stay the same.
    Bank,
    /// Locks with leases and fencing tokens.
    Lock,
    /// Writes with revisions, and streams of these changes.
    Watch,
    /// The commands in `tests`.
    Tests,
}

impl Workload {
    pub fn has_transactions(self) -> bool {
        matches!(self, Workload::ListAppend | Workload::RwRegister)
    }

    pub fn operations(self) -> Operations {
        let plain = |mixed: &'static [&str]| Operations { mixed, proving: &mixed[1..], scripted: mixed };
        match self {
            Workload::KeyValue => plain(OPERATIONS),
            Workload::ListAppend | Workload::RwRegister => {
                Operations { scripted: &["txn"], ..plain(&["read", "write"]) }
            }
            Workload::Set | Workload::Counter | Workload::EventualCounter => plain(&["read", "add"]),
            Workload::Queue => {
                Operations { scripted: &["dequeue", "enqueue", "drain"], ..plain(&["dequeue", "enqueue"]) }
            }
            Workload::Bank => plain(&["read", "transfer"]),
            Workload::Lock => {
                const ALL: &[&str] = &["renew", "acquire", "release"];
                Operations { proving: ALL, ..plain(ALL) }
            }
            Workload::Watch => Operations { proving: &["write"], ..plain(&["watch", "write", "remove", "resume"]) },
            Workload::Tests => {
                const ALL: &[&str] = &["parallel", "serial", "anytime"];
                Operations { mixed: ALL, proving: ALL, scripted: &["list", "run", "wait", "finish"] }
            }
        }
    }
}

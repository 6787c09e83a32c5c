//! The section `workload` of a scenario, without the keys of the open load.

use super::convert::{Released, convert_struct};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Chance, Nanos, Span};
use splitbrain_engine::config::{self as inner, Arrivals};
use std::collections::BTreeMap;

/// The behavior of the clients. Each client has one open operation at a time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct WorkloadConfig {
    /// The number of clients.
    pub clients: u32,
    /// The maximum number of operations that all clients together start before the faults end.
    pub operations: u64,
    /// The number of keys in use at a time.
    pub keys: u32,
    /// The relative weight of each operation. Default: the same weight for every operation of the family.
    pub mix: BTreeMap<String, u32>,
    /// The time that a client waits for a reply before it asks another node, with the same request ID.
    pub timeout: Nanos,
    /// The pause after a refusal.
    pub backoff: Span,
    /// The time after which a client gives up on an operation. The operation is refused if every attempt was refused.
    /// Otherwise its outcome is unknown.
    pub deadline: Nanos,
    /// The pause between two operations of a client.
    pub think: Span,
    /// The probability that a client begins an operation at a random node. Otherwise the client stays with the node
    /// that answered last, so it rarely reaches a node that other clients avoid.
    #[serde(skip_serializing_if = "Chance::is_never")]
    pub roam: Chance,
    /// The number of clients that ask only one node until the faults end, even if that node redirects them. The first
    /// client asks n1, the second asks n2, and so on.
    #[serde(skip_serializing_if = "none")]
    pub bound: u32,
    /// Makes the workload open: operations arrive on their own, and an idle client takes each. `think` is not used.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub arrivals: Option<Arrivals>,
    /// Replaces all operations of the run, including those after the faults, with exactly these. A line has the time,
    /// the client, the node that it asks first, and the operation: `1500ms c1 n2 put k1 5`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub script: Option<Vec<String>>,
}

convert_struct!(WorkloadConfig = inner::WorkloadConfig {
    clients, operations, keys, mix, timeout, backoff, deadline, think, roam, bound, arrivals, script; ;
    rate, warm_up, zones, once, quiet
});

impl Default for WorkloadConfig {
    fn default() -> Self {
        Released::from_inner(inner::WorkloadConfig::default())
    }
}

fn none(clients: &u32) -> bool {
    *clients == 0
}

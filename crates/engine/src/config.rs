//! Properties of the network, the disks and the clients in the absence of faults. Scenario files, the library and the
//! command-line options use the same types.

mod link_change;

pub use link_change::LinkChange;

use crate::network::latency::Delay;
use crate::per_second::PerSecond;
use crate::units::{Rate, Size};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Chance, Nanos, NodeId, Span};
use std::collections::BTreeMap;

/// Whether a message can overtake another one on the same directed link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Order {
    /// A message with a shorter latency overtakes earlier ones, as with UDP.
    Reordering,
    /// Messages arrive in the order in which they were sent, as on a TCP connection.
    Fifo,
}

/// What the links carry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Transport {
    /// Each message arrives or is lost on its own, as with UDP and in most papers.
    #[default]
    Messages,
    /// The messages of a link form a stream. A lost packet delays all later messages, and only a broken connection
    /// loses any.
    Tcp,
}

impl Transport {
    fn is_default(&self) -> bool {
        *self == Transport::Messages
    }
}

/// A much longer delay for some messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Straggle {
    /// The share of messages with the longer delay, from 0 to 1.
    pub chance: Chance,
    /// The additional delay.
    #[serde(rename = "for")]
    pub length: Span,
}

/// A late second delivery of some messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Replay {
    /// The share of messages that are delivered again, from 0 to 1.
    pub chance: Chance,
    /// The time between the first and the second delivery.
    pub after: Span,
}

/// The network between the nodes, and between clients and nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct NetworkConfig {
    /// What the links carry, and so what they lose: whole `messages`, or the packets of `tcp`. Default: `messages`.
    #[serde(skip_serializing_if = "Transport::is_default")]
    pub transport: Transport,
    /// With `tcp`, the time without an acknowledgement after which a sender gives up its connection and the messages in
    /// it. Default: that of Linux, about 15 minutes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user_timeout: Option<Nanos>,
    /// With `tcp`, whether two nodes use one connection for both directions, so that data carries acknowledgements.
    /// That resists loss much better. Default: each direction has its own.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub duplex: bool,
    /// With `tcp`, the kinds of messages that use a second connection, so that the others do not wait behind them:
    /// `["AppendEntries"]`. `trace` shows the kinds.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub second_connection: Vec<String>,
    /// Whether a node forwards a request to the leader and passes the reply on, where it would redirect the client.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub forward: bool,
    /// The time that a node takes for each message or request that it receives. It handles one at a time, so this
    /// limits its throughput. Default: none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub processing: Option<Span>,
    /// The one-way delay of a message.
    pub latency: Delay,
    /// The share of messages that are lost, from 0 to 1.
    pub loss: Chance,
    /// The share of messages that arrive twice, from 0 to 1. Requests from clients are never duplicated.
    pub duplication: Chance,
    /// The share of messages that arrive damaged, from 0 to 1. The receiver detects them by their checksum and drops
    /// them.
    pub corruption: Chance,
    /// Whether messages can overtake each other.
    pub order: Order,
    /// The capacity of each link per second. Default: unlimited.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bandwidth: Option<Rate>,
    /// The amount of data that can wait on a link with limited bandwidth. Messages that do not fit are dropped.
    pub queue: Size,
    /// A much longer delay for some messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub straggle: Option<Straggle>,
    /// A late second delivery of some messages.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub replay: Option<Replay>,
    /// Named groups of nodes, for use in `overrides`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub zones: BTreeMap<String, Vec<NodeId>>,
    /// The round-trip time between each two zones: `{ "eu": { "us": "80ms" } }`. A message takes half of it. Within a
    /// zone, `latency` applies unless the table has that time too.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub rtt: BTreeMap<String, BTreeMap<String, Span>>,
    /// Links with different properties. If several entries set the same property of a link, the last one applies.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub overrides: Vec<Override>,
}

impl Default for NetworkConfig {
    fn default() -> Self {
        NetworkConfig {
            transport: Transport::Messages,
            user_timeout: None,
            duplex: false,
            second_connection: Vec::new(),
            forward: false,
            processing: None,
            latency: Delay::Uniform(Span::new(Nanos::from_millis(1), Nanos::from_millis(10))),
            loss: Chance::NEVER,
            duplication: Chance::NEVER,
            corruption: Chance::NEVER,
            order: Order::Reordering,
            bandwidth: None,
            queue: Size::DEFAULT_QUEUE,
            straggle: None,
            replay: None,
            zones: BTreeMap::new(),
            rtt: BTreeMap::new(),
            overrides: Vec::new(),
        }
    }
}

/// Different properties for some links: in both directions `between` two sides, or in one direction `from` one side
/// `to` the other. A side is a zone, a node or `all`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Override {
    /// Two sides, for both directions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub between: Option<[String; 2]>,
    /// The sending side, for one direction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// The receiving side, for one direction.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// The properties that differ.
    pub network: LinkChange,
}

/// Returns a share in per cent, with up to four decimals.
pub(crate) fn percent(chance: Chance) -> String {
    let ppm = (chance.parts() * 1_000_000 + (1 << 31)) >> 32;
    let digits = format!("{}.{:04}", ppm / 10_000, ppm % 10_000);
    format!("{} %", digits.trim_end_matches('0').trim_end_matches('.'))
}

/// The disk of every node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct DiskConfig {
    /// The duration of a sync. With `0s`, a record is durable as soon as it is written.
    pub sync: Span,
    /// The maximum number of nodes whose disks may lose synced data because of `disk-lie`, `disk-corrupt`,
    /// `bit-rot` and empty disks, in each group of nodes that hold the same data. Default: as many as the group
    /// tolerates, which is floor((n-1)/2) for n nodes that use majorities. The default does not limit a fault whose
    /// target is `all` or names its nodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub budget: Option<u32>,
}

impl Default for DiskConfig {
    fn default() -> Self {
        DiskConfig { sync: Nanos::ZERO.into(), budget: None }
    }
}

/// The behavior of the clients. Each client has one open operation at a time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct WorkloadConfig {
    /// The number of clients.
    pub clients: u32,
    /// The maximum number of operations that all clients together start before the faults end. Default: no limit.
    #[serde(skip_serializing_if = "is_unlimited")]
    pub operations: u64,
    /// Whether each client stops after its first success. c1 begins at n1, c2 at n2, and so on. A fault that finds the
    /// clients idle makes them work until it has had an effect. An open load or a script replaces this.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub once: bool,
    /// The number of keys in use at a time.
    pub keys: u32,
    /// The relative weight of each operation. `{}` is the demanding workload, with the same weight for every
    /// operation. Default: the protocol's plain workload, if it has one and the scenario is no test.
    pub mix: BTreeMap<String, u32>,
    /// The time that a client waits for a reply before it asks another node, with the same request ID.
    pub timeout: Nanos,
    /// The pause after a refusal.
    pub backoff: Span,
    /// The time after which a client gives up on an operation. The operation is refused if every attempt was refused.
    /// Otherwise its outcome is unknown. Default: 5s for clients that wait, and 1s for the requests of an open load.
    pub deadline: Nanos,
    /// The pause between two operations of a client.
    pub think: Span,
    /// Lets the clients go quiet after eight operations without a fault or an election: they pause for up to this time,
    /// again and again, and begin an operation after one pause in eight. They wake just before a planned fault.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quiet: Option<Nanos>,
    /// The probability that a client begins an operation at a random node. Otherwise the client stays with the node
    /// that answered last, so it rarely reaches a node that other clients avoid.
    #[serde(skip_serializing_if = "Chance::is_never")]
    pub roam: Chance,
    /// The number of clients that ask only one node until the faults end, even if that node redirects them. The first
    /// client asks n1, the second asks n2, and so on.
    #[serde(skip_serializing_if = "none")]
    pub bound: u32,
    /// The zones in which the clients live, in turn. They have the latencies of their zone, and first ask a nearest
    /// node. Each entry gets an equal share of an open load.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub zones: Vec<String>,
    /// Replaces the clients with an open load: this many requests arrive in each second, whatever the cluster does.
    /// Each must succeed within `deadline`, and the faults stay until the last one is due. Without a `mix`, all
    /// requests need more than one node.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate: Option<PerSecond>,
    /// The time from which the figures about requests count. Default: 0s; with a `rate`, a fifth of the run, or the
    /// time of the first fault if that is earlier.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub warm_up: Option<Nanos>,
    /// Lets operations arrive at random times. An idle client takes each, or else it is dropped. `think` is not used.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub arrivals: Option<Arrivals>,
    /// Replaces all operations of the run, including those after the faults, with exactly these. A line has the time,
    /// the client, the node that it asks first, and the operation: `1500ms c1 n2 put k1 5`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub script: Option<Vec<String>>,
}

impl WorkloadConfig {
    /// The value of `operations` with which clients work until the faults end.
    pub const UNLIMITED: u64 = u64::MAX;

    /// Returns whether operations arrive whatever has become of the earlier ones.
    #[inline]
    pub fn is_open(&self) -> bool {
        self.rate.is_some() || self.arrivals.is_some()
    }

    /// Returns whether the clients decide when their operations begin.
    pub fn has_pauses(&self) -> bool {
        !self.is_open() && !self.once && self.script.is_none()
    }
}

/// A Poisson process of operations, or of bursts of them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Arrivals {
    /// The mean time between two bursts.
    pub every: Nanos,
    /// The number of operations that arrive together.
    #[serde(default = "one")]
    pub burst: u32,
}

fn one() -> u32 {
    1
}

fn is_unlimited(operations: &u64) -> bool {
    *operations == WorkloadConfig::UNLIMITED
}

fn none(clients: &u32) -> bool {
    *clients == 0
}

impl Default for WorkloadConfig {
    fn default() -> Self {
        WorkloadConfig {
            clients: 4,
            operations: WorkloadConfig::UNLIMITED,
            once: false,
            keys: 8,
            mix: BTreeMap::new(),
            timeout: Nanos::from_millis(500),
            backoff: Span::new(Nanos::from_millis(10), Nanos::from_millis(50)),
            deadline: Nanos::from_secs(5),
            think: Nanos::ZERO.into(),
            quiet: None,
            roam: Chance::NEVER,
            bound: 0,
            zones: Vec::new(),
            rate: None,
            warm_up: None,
            arrivals: None,
            script: None,
        }
    }
}

//! The section `network` of a scenario, with the keys and the latencies of 39550568.

use super::convert::{Released, convert_struct};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Chance, NodeId};
use splitbrain_engine::config::{self as inner, DiskConfig, LinkChange, LinkSettings, Order, Replay, Straggle};
use splitbrain_engine::network::latency::{Delay, Latency};
use splitbrain_engine::units::{Rate, Size};
use splitbrain_scenario::{DiskSettings, SyncTime, nearest_formula};
use std::collections::BTreeMap;

/// The network between the nodes, and between clients and nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct NetworkConfig {
    /// The one-way delay of a message.
    pub latency: Latency,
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
    /// Links with different properties. If several entries set the same property of a link, the last one applies.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub overrides: Vec<Override>,
}

convert_struct!(NetworkConfig = inner::NetworkConfig {
    loss, duplication, corruption, order, bandwidth, queue, straggle, replay, zones; latency, overrides;
    rtt, transport, user_timeout, duplex, second_connection, forward, processing
});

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

convert_struct!(Override = inner::Override { between, from, to; network });

convert_struct!(LinkChange = LinkSettings {
    loss, duplication, corruption, order, bandwidth, queue, straggle, replay; latency
});

impl Released for Latency {
    type Inner = Delay;

    fn from_inner(inner: Delay) -> Self {
        nearest_formula(&inner)
    }

    fn to_inner(&self) -> Delay {
        Delay::from(*self)
    }
}

impl Released for DiskConfig {
    type Inner = DiskSettings;

    fn from_inner(inner: DiskSettings) -> Self {
        DiskConfig { sync: inner.sync.span(), budget: inner.budget }
    }

    fn to_inner(&self) -> DiskSettings {
        DiskSettings { sync: SyncTime::Within(self.sync), budget: self.budget }
    }
}

/// Gives a network from released types what only its `former` value can have, unless the user has changed that.
pub(super) fn restore_later_keys(network: &mut inner::NetworkConfig, former: &inner::NetworkConfig) {
    let inner::NetworkConfig { transport, user_timeout, duplex, forward, processing, .. } = *former;
    (network.transport, network.user_timeout, network.duplex) = (transport, user_timeout, duplex);
    (network.forward, network.processing) = (forward, processing);
    network.rtt.clone_from(&former.rtt);
    network.second_connection.clone_from(&former.second_connection);

    let unchanged = NetworkConfig::from_inner(former.clone()).to_inner();
    if network.latency == unchanged.latency {
        network.latency.clone_from(&former.latency);
    }
    for (links, (unchanged, former)) in
        network.overrides.iter_mut().zip(unchanged.overrides.iter().zip(&former.overrides))
    {
        if links.network.latency == unchanged.network.latency {
            links.network.latency.clone_from(&former.network.latency);
        }
    }
}

impl Default for NetworkConfig {
    fn default() -> Self {
        Released::from_inner(inner::NetworkConfig::default())
    }
}

//! The configuration, the durable and the volatile state, and the view of a node.

use crate::families::placement::{Rules, Scheme, Standing, View};
use crate::hash_ring::turns::Turns;
use crate::hash_ring::{Beat, Bug};
use crate::parts::placement::{Member, Placed};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::compact::Cached;
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Bugs, Nanos, NodeId, SortedMap, Stable};
use std::collections::BTreeMap;
use std::fmt;

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The scheme that assigns keys to nodes.
    pub placement: Scheme,
    /// The number of points on the ring for a member with weight 1.
    pub virtual_nodes: u32,
    /// The size of the ring: it has 2^`hash_bits` positions. From 1 to 64.
    pub hash_bits: u32,
    /// The number of keys, up to 2^20. A survey lists the owner of each, and bounded loads are shares of this number.
    pub keys: u32,
    /// With bounded loads: how far a member's load may exceed its fair share, in percent.
    #[serde(deserialize_with = "crate::percent::required")]
    pub slack: u32,
    /// The number of nodes that store a key.
    pub replicas: u32,
    /// The members at the start; by default all nodes.
    pub members: Option<Vec<NodeId>>,
    /// The share of keys that a node gets relative to the others. The default is 1.
    pub weights: BTreeMap<NodeId, u32>,
    /// Groups of nodes that fail together, by name. All nodes without a zone form one more group.
    pub zones: BTreeMap<String, Vec<NodeId>>,
    /// The interval at which a node gossips.
    pub gossip: Nanos,
    /// How long a member may be silent before it is evicted. Without a value, crashes do not change the membership.
    pub evict_after: Option<Nanos>,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

impl Default for Config {
    fn default() -> Self {
        Config {
            placement: Scheme::Ring,
            virtual_nodes: 64,
            hash_bits: 64,
            keys: 1024,
            slack: 25,
            replicas: 3,
            members: None,
            weights: BTreeMap::new(),
            zones: BTreeMap::new(),
            gossip: Nanos::from_millis(50),
            evict_after: None,
            bugs: Bugs::default(),
        }
    }
}

impl Config {
    /// Whether the node is a member at the start.
    pub fn begins_with(&self, node: NodeId) -> bool {
        self.members.as_ref().is_none_or(|members| members.contains(&node))
    }

    /// Returns the node with its weight and its zone.
    pub fn member(&self, node: NodeId) -> Member {
        let weight = self.weights.get(&node).copied().unwrap_or(1);
        planted!(self.bugs, Bug::WeightsIgnored => let weight = 1);

        // All nodes without a zone form one more.
        let zone = self.zones.values().position(|zone| zone.contains(&node)).unwrap_or(self.zones.len()) as u32;
        planted!(self.bugs, Bug::ZonesIgnored => let zone = 0);

        Member { node, weight, zone }
    }

    /// Returns the rules of placement in the terms of the family.
    pub fn rules(&self) -> Rules {
        Rules {
            scheme: self.placement,
            virtual_nodes: self.virtual_nodes,
            hash_bits: self.hash_bits,
            keys: self.keys,
            slack: self.slack,
            replicas: self.replicas,
            evicts: self.evict_after.is_some(),
        }
    }
}

/// The durable state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The view: the last change of each node.
    pub view: View,
    /// How many times the node has started, with `evict_after`.
    pub generation: u64,
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Counts a start of the node.
    Boot {
        /// The number of starts, including this one.
        generation: u64,
    },
    /// Records a membership change that this node has started.
    Order {
        /// The node that the change concerns.
        about: NodeId,
        /// The new status and incarnation of that node.
        standing: Standing,
    },
    /// Records a membership change from another node's view.
    Note {
        /// The node that the change concerns.
        about: NodeId,
        /// The new status and incarnation of that node.
        standing: Standing,
    },
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Boot { generation } => self.generation = generation,
            Change::Order { about, standing } | Change::Note { about, standing } => {
                self.view.0.insert(about, standing);
            }
        }
    }
}

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Sends the view to the next peer.
    Gossip,
    /// Evicts a member that has been silent for too long.
    Silence(NodeId),
}

/// The volatile state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct HashRing {
    /// The view, which is the same as on disk.
    pub(super) view: View,
    /// The placement for the members in the view. `None` before the first lookup.
    pub(super) placed: Option<Placed>,
    /// The owner of each key in this placement. Empty before its first survey.
    pub(super) owners: Cached<Vec<Option<NodeId>>>,
    /// The highest known heartbeat of each node. Empty without `evict_after`.
    pub(super) beats: SortedMap<NodeId, Beat>,
    /// The peers that this node has not contacted in the current round of gossip.
    pub(super) turns: Turns,
}

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Look {
    /// The node's view of the membership.
    pub view: View,
    /// The number of peers that the node has not contacted in the current round of gossip.
    pub to_tell: usize,
}

impl fmt::Display for Look {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.view, f)
    }
}

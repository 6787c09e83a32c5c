//! Reads the placement rules and the properties of the nodes from the configuration of the scenario.
//!
//! The oracle does not take them from the nodes. If a node computed the wrong zone or weight, it would also report the
//! wrong one, and the checks would agree with it.

use crate::families::placement::expected::Traits;
use crate::families::placement::{Rules, Scheme};
use splitbrain_core::node::NodeId;
use splitbrain_core::spec::oracle::read_setting;
use std::collections::BTreeMap;

/// The relevant part of the configuration.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Configured {
    pub rules: Rules,
    /// The properties of each node.
    pub traits: Vec<Traits>,
    /// Whether each node is a member at the start of the run.
    pub members: Vec<bool>,
}

impl Configured {
    /// Reads a configuration. Returns `None` if it lacks a required key, because the nodes then state the rules.
    ///
    /// # Panics
    /// Panics if a key has the wrong type.
    pub fn read(config: &serde_json::Value, nodes: u32) -> Option<Self> {
        let number = |key| read_setting::<Option<u32>>(config, key);
        let rules = Rules {
            scheme: read_setting::<Option<Scheme>>(config, "placement")?,
            virtual_nodes: number("virtual_nodes")?,
            hash_bits: number("hash_bits")?,
            keys: number("keys")?,
            slack: number("slack")?,
            replicas: number("replicas")?,
            evicts: !config["evict_after"].is_null(),
        };

        // Zones become numbers. Nodes without a zone share the next free number.
        let zones = read_setting::<Option<BTreeMap<String, Vec<NodeId>>>>(config, "zones").unwrap_or_default();
        let mut traits = vec![Traits { weight: 1, zone: zones.len() as u32 }; nodes as usize];
        for (zone, inside) in (0..).zip(zones.values()) {
            for node in inside {
                traits[node.index()].zone = zone;
            }
        }
        for (node, weight) in read_setting::<Option<BTreeMap<NodeId, u32>>>(config, "weights").unwrap_or_default() {
            traits[node.index()].weight = weight;
        }

        let members: Option<Vec<NodeId>> = read_setting(config, "members");
        let member = |node: NodeId| members.as_ref().is_none_or(|members| members.contains(&node));
        Some(Configured { rules, traits, members: NodeId::all(nodes).map(member).collect() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_configuration_says_what_each_node_is() {
        let mut config = json!({
            "placement": "ring", "virtual_nodes": 8, "hash_bits": 64, "keys": 100, "slack": 25, "replicas": 2,
            "members": ["n1", "n3"], "weights": { "n2": 5 }, "zones": { "a": ["n1"], "b": ["n3", "n2"] }, "gossip": 1,
        });
        let configured = Configured::read(&config, 4).unwrap();
        let traits: Vec<(u32, u32)> = configured.traits.iter().map(|of| (of.weight, of.zone)).collect();
        assert_eq!(traits, [(1, 0), (5, 1), (1, 1), (1, 2)]);
        assert_eq!(configured.members, [true, false, true, false]);
        assert_eq!(
            (configured.rules.scheme, configured.rules.replicas, configured.rules.evicts),
            (Scheme::Ring, 2, false)
        );
        config["evict_after"] = json!("1s");
        assert!(Configured::read(&config, 4).unwrap().rules.evicts);
        assert_eq!(Configured::read(&json!({ "placement": "ring" }), 4), None);
    }
}

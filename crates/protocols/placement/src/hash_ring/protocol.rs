//! What splitbrain needs to know about the ring to run it: its options, its quorums and its limits on time.

use crate::families::placement::Scheme;
use crate::hash_ring::workload::{MEASURE_NEEDS, PLAIN_WORKLOAD};
use crate::hash_ring::{Config, HashRing, bugs, features};
use splitbrain_core::node::sign::Sign;
use splitbrain_core::node::{
    BugCount, Delays, Feature, Harness, MemberKeys, Nanos, NodeId, NodeRole, PlantedBug, Protocol, SortedMap,
    StateConstraint, schema_of,
};
use splitbrain_parts::settings::check_times;

/// The maximum number of points on a ring. All of them are hashed and sorted, so more would make runs slow.
const POINTS_MAX: u64 = 4_000_000;
/// The maximum number of keys. A survey lists the owners of all keys.
const KEYS_MAX: u32 = 1 << 20;

impl Protocol for HashRing {
    const ABOUT: &'static str =
        "consistent hashing and four other placement schemes: lookups while nodes have outdated views";
    const SOURCE: &'static str =
        "Karger et al. 1997, sections 3 and 4; DeCandia et al. 2007 (Dynamo), sections 4.2, 4.3 and 4.8.1";
    const BUGS: &'static [PlantedBug] = bugs::BUGS;
    const USES_SALT: bool = true;
    const MEMBERS: Option<MemberKeys> = Some(MemberKeys::requested("members"));
    const NODE_OPTIONS: Option<&'static [&'static str]> = Some(&["bugs"]);
    /// From eleven nodes on, the name of one is the beginning of another's.
    const SIZES: &'static [u32] = &[5, 4, 7, 11];
    const FEATURE_SIGNS: &'static [(&'static str, &'static [&'static str])] = features::SIGNS;
    const EXPLORED_SIZE: Option<u32> = Some(3);
    const STATE_CONSTRAINTS: &'static [StateConstraint<Self>] = &[StateConstraint {
        name: "two-changes",
        text: "up to 2 changes of each member; with `evict_after`, 2 starts and 1 heartbeat after each",
        within: |node, disk| {
            let changes = disk.view.0.values().all(|standing| standing.incarnation <= 2);
            changes && disk.generation <= 2 && node.beats.values().all(|beat| beat.count <= 1)
        },
    }];

    fn features() -> Vec<Feature> {
        features::features()
    }

    fn signs(config: &Config) -> Vec<Sign<Self>> {
        super::signs::signs(config)
    }

    fn bugs(config: &Config) -> Vec<BugCount> {
        config.bugs.counts()
    }

    fn harness(_: &Config, _: u32) -> Harness {
        let mut harness = Harness::default();
        harness.notation = Some(&[('v', "view")]);
        harness.plain_workload = Some(PLAIN_WORKLOAD);
        harness.measure_needs = MEASURE_NEEDS;
        harness
    }

    fn named_nodes(config: &Config, _: u32) -> Vec<NodeRole> {
        config.zones.iter().map(|(zone, members)| NodeRole::of(zone, members.iter().copied())).collect()
    }

    fn check_config(config: &Config, nodes: u32) -> Result<(), (&'static str, String)> {
        let wrong = |key, text: &str| Err((key, text.to_owned()));
        if !(1..=64).contains(&config.hash_bits) {
            return wrong("hash_bits", &format!("found {}, expected 1 to 64", config.hash_bits));
        }
        if !(1..=KEYS_MAX).contains(&config.keys) {
            return wrong("keys", &format!("{} keys: expected 1 to {KEYS_MAX}", config.keys));
        }
        if config.virtual_nodes == 0 {
            return wrong("virtual_nodes", "found 0, expected at least 1: each member needs a point on the ring");
        }
        if config.replicas == 0 {
            return wrong("replicas", "found 0, expected at least 1");
        }
        config.check_nodes(nodes)?;
        let weight = NodeId::all(nodes).map(|node| u64::from(config.member(node).weight)).sum::<u64>();
        let points = weight.saturating_mul(u64::from(config.virtual_nodes));
        if points > POINTS_MAX {
            return Err(("virtual_nodes", format!("the ring would have {points} points: the limit is {POINTS_MAX}")));
        }
        check_times(&[("gossip", config.gossip)])?;
        let enough = config.gossip * u64::from(2 * nodes);
        match config.evict_after {
            Some(time) if time < enough => {
                let text = format!("{time} is too short: two rounds of gossip among {nodes} nodes take {enough}");
                Err(("evict_after", text))
            }
            Some(_) | None => Ok(()),
        }
    }

    fn unused_options(config: &Config) -> Vec<(&'static str, &'static str)> {
        let mut unused = Vec::new();
        if !matches!(config.placement, Scheme::Ring | Scheme::BoundedLoad) {
            unused.push(("virtual_nodes", "`placement` uses no ring"));
            unused.push(("hash_bits", "`placement` uses no ring"));
        }
        if config.placement != Scheme::BoundedLoad {
            unused.push(("slack", "`placement` is not `bounded-load`"));
        }
        if config.replicas == 1 {
            unused.push(("zones", "`replicas` is 1"));
        }
        unused
    }

    fn config_schema() -> Option<serde_json::Value> {
        Some(schema_of::<Config>())
    }

    fn base_timeout(config: &Config) -> Nanos {
        config.evict_after.unwrap_or(config.gossip * 4)
    }

    /// After two rounds of gossip, all nodes have the same view. Before that, crashed members must be evicted. A member
    /// that was evicted by mistake learns this within two rounds, and within two more rounds all nodes know that it is
    /// back. Meanwhile, each client tries the nodes until it finds a survivor.
    fn liveness_bound(config: &Config, nodes: u32, delays: &Delays) -> Nanos {
        let exchange = delays.message_max * 2 + delays.sync_max * 2;
        let two_rounds = (config.gossip + exchange) * u64::from(2 * nodes);
        let eviction = config.evict_after.unwrap_or(Nanos::ZERO) * 2;
        let search = delays.retry_max * u64::from(nodes + 1);
        (two_rounds * 3 + eviction).max(search) + exchange
    }

    /// Each node answers from its own view.
    fn steady_bound(_: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        Some((delays.message_max + delays.sync_max) * 8 + delays.refusal_max * 2)
    }

    fn average_bound(_: &Config, _: u32, delays: &Delays) -> Option<Nanos> {
        Some((delays.message_max + delays.sync_max) * 4 + delays.refusal_max)
    }

    fn message_kinds(_: &Self::Config) -> Vec<&'static str> {
        super::message::message_kinds()
    }
}

impl Config {
    /// Checks that all settings for nodes refer to existing nodes, and that no node is in two zones.
    fn check_nodes(&self, nodes: u32) -> Result<(), (&'static str, String)> {
        let missing = |key: &'static str, node: &NodeId| {
            let there = node.index() < nodes as usize;
            if there { Ok(()) } else { Err((key, format!("unknown node {node}, expected n1 to n{nodes}"))) }
        };
        match &self.members {
            Some(members) if members.is_empty() => {
                return Err(("members", "the list is empty: expected at least one node".to_owned()));
            }
            Some(members) => members.iter().try_for_each(|node| missing("members", node))?,
            None => {}
        }
        for (node, weight) in &self.weights {
            missing("weights", node)?;
            if *weight == 0 {
                return Err((
                    "weights",
                    format!("{node} has the weight 0: expected at least 1, or leave the node out"),
                ));
            }
        }
        let mut placed: SortedMap<NodeId, &str> = SortedMap::new();
        for (name, zone) in &self.zones {
            for node in zone {
                missing("zones", node)?;
                if let Some(other) = placed.insert(*node, name) {
                    return Err((
                        "zones",
                        format!("{node} is in both `{other}` and `{name}`: a node can be in one zone only"),
                    ));
                }
            }
        }
        if self.placement != Scheme::Ring && !self.bugs.is_empty() {
            return Err(("bugs", "these bugs exist only with the placement `ring`".to_owned()));
        }
        Ok(())
    }
}

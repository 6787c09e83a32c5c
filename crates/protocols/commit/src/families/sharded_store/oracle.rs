//! The oracle: it passes facts to the checks of each group's log, and new events to the checks of ownership.

use super::facts::Check;
use super::ownership::Ownership;
use super::{Assignment, Group, Placement, ShardFact, ShardedStore};
use serde::Deserialize;
use splitbrain_core::node::{Digest, NodeId, SortedMap};
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain_families::replicated_log::{LogOracle, ReplicatedLog};
use std::collections::BTreeMap;

/// What the family reads from the configuration of a protocol.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize)]
struct Rules {
    groups: u32,
    spare_groups: u32,
    replicas: u32,
    shards: u32,
    placement: Placement,
}

/// The memory of the checks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ShardOracle {
    nodes: u32,
    rules: Rules,
    logs: SortedMap<Group, LogOracle>,
    /// For each event, the node that reported it first, and its hash.
    events: BTreeMap<(Group, u64), (NodeId, u64)>,
    ownership: Ownership,
}

impl ShardOracle {
    fn with(nodes: u32, rules: Rules) -> Self {
        let ownership = Ownership::new(Assignment::first(rules.shards, rules.groups - rules.spare_groups));
        ShardOracle { nodes, rules, logs: SortedMap::new(), events: BTreeMap::new(), ownership }
    }

    /// Adds the group to a sentence about its log, and replaces positions in the group by the names of the nodes.
    fn in_group(&self, group: Group, text: &str) -> String {
        let is_separator = |c: char| !c.is_alphanumeric();
        let renamed = |piece: &str| {
            let word = piece.trim_end_matches(is_separator);
            let node = word
                .parse::<NodeId>()
                .ok()
                .and_then(|place| group.members(self.rules.replicas, self.nodes).nth(place.index()));
            node.map_or_else(|| piece.to_owned(), |node| piece.replace(word, &node.to_string()))
        };
        format!("in {group}: {}", text.split_inclusive(is_separator).map(renamed).collect::<String>())
    }

    fn in_log<'f>(
        &mut self,
        group: Group,
        node: NodeId,
        seen: impl Fn(NodeId) -> Observed<'f, ReplicatedLog>,
        results: &mut CheckResults,
    ) {
        let replicas = self.rules.replicas;
        let place = node.counted_from(group.first_node(replicas, self.nodes), self.nodes);
        if place.index() < replicas as usize && results.violated.is_none() {
            self.logs.entry(group).or_insert_with(|| LogOracle::new(replicas)).observe(&seen(place), results);
            if let Some((_, evidence)) = &mut results.violated {
                *evidence = self.in_group(group, evidence);
            }
        }
    }

    fn event(&mut self, node: NodeId, fact: &ShardFact, results: &mut CheckResults) {
        use ShardFact::*;
        let (Published { group, event, .. }
        | Adopted { group, event, .. }
        | Frozen { group, event, .. }
        | Received { group, event, .. }
        | Deleted { group, event, .. }
        | Decided { group, event, .. }
        | Served { group, event, .. }) = *fact
        else {
            return;
        };
        let hash = Digest::fingerprint(fact);
        if let Some((first, other)) = self.events.get(&(group, event)) {
            return results.require(Check::Deterministic as usize, *other == hash, || {
                format!("event {event} of {group} differs between {first} and {node}, which has {fact:?}")
            });
        }
        self.events.insert((group, event), (node, hash));
        match *fact {
            Published { ref assignment, change, .. } => self.ownership.published(assignment, change, results),
            Adopted { config, .. } => self.ownership.adopted(group, config, results),
            Frozen { shard, digest, .. } => self.ownership.frozen(group, shard, digest, results),
            Received { shard, digest, .. } => self.ownership.received(group, shard, digest, results),
            Deleted { shard, .. } => self.ownership.deleted(group, shard, results),
            Served { key, config, .. } => {
                self.ownership.served(
                    group,
                    (key, self.rules.placement.position(key, self.rules.shards)),
                    config,
                    results,
                );
            }
            Decided { .. } | Logged { .. } | Elected { .. } => {}
        }
    }

    /// Iterates over the logs, each with the survivors among its replicas.
    fn among(&self, survivors: &[bool]) -> impl Iterator<Item = (Group, &LogOracle, Vec<bool>)> {
        self.logs.iter().map(|(group, log)| {
            (*group, log, group.members(self.rules.replicas, self.nodes).map(|node| survivors[node.index()]).collect())
        })
    }
}

impl Oracle<ShardedStore> for ShardOracle {
    fn new(nodes: u32) -> Self {
        Self::with(nodes, Rules { groups: 2, spare_groups: 0, replicas: nodes, shards: 2, placement: Placement::Range })
    }

    fn configured(&mut self, config: &serde_json::Value) {
        if let Ok(rules) = Rules::deserialize(config) {
            *self = Self::with(self.nodes, rules);
        }
    }

    fn observe(&mut self, seen: &Observed<ShardedStore>, results: &mut CheckResults) {
        let groups = (0..=self.rules.groups).map(Group);
        match *seen {
            Observed::Fact(node, fact) => match fact.in_log() {
                Some((group, fact)) => self.in_log(group, node, |place| Observed::Fact(place, &fact), results),
                None => self.event(node, fact, results),
            },
            Observed::Holds(node, fact) => {
                if let Some((group, fact)) = fact.in_log() {
                    self.in_log(group, node, |place| Observed::Holds(place, &fact), results);
                }
            }
            Observed::Crashed(node) => groups.for_each(|group| self.in_log(group, node, Observed::Crashed, results)),
            Observed::Lost(node) => groups.for_each(|group| self.in_log(group, node, Observed::Lost, results)),
            Observed::Restarted(_) | Observed::Asked(..) | Observed::Answered(..) => {}
        }
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        self.ownership.counted()
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        self.ownership.is_quiescent()?;
        self.among(survivors)
            .try_for_each(|(group, log, among)| log.is_quiescent(&among).map_err(|why| self.in_group(group, &why)))
    }

    fn begin_bound(&mut self) {
        self.logs.values_mut().for_each(LogOracle::begin_bound);
    }

    fn known(&self, survivors: &[bool]) -> u64 {
        self.ownership.progress() + self.among(survivors).map(|(_, log, among)| log.known(&among)).sum::<u64>()
    }
}

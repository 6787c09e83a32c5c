//! Everything that the oracle knows about one key.

use super::Version;
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_families::store::Element;
use splitbrain_families::version_vector::{Dot, VersionVector};
use std::collections::BTreeMap;

/// What a read must reflect: the writes that were acknowledged before it began.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Acknowledged {
    pub writes: VersionVector,
    /// The versions that these writes have replaced.
    pub replaced: VersionVector,
    /// The one with the highest timestamp.
    pub latest: Option<Version>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Versions {
    pub replicas: Vec<NodeId>,
    pub issued: BTreeMap<Dot, Version>,
    /// The version of each written value.
    pub by_value: BTreeMap<Element, Version>,
    /// The versions that no write has replaced, with the nodes that have ever stored them.
    pub live: SortedMap<Version, SortedSet<NodeId>>,
    pub acknowledged: Acknowledged,
    pub copies: SortedMap<NodeId, Vec<Version>>,
    /// The hints, by their holder and their target.
    pub hints: SortedMap<(NodeId, NodeId), Vec<Version>>,
    /// The latest tombstone that each node has removed.
    pub purged: SortedMap<NodeId, Version>,
}

impl Versions {
    pub fn copy(&self, node: NodeId) -> &[Version] {
        self.copies.get(&node).map_or(&[], Vec::as_slice)
    }

    pub fn held_by(&mut self, node: NodeId, versions: &[Version]) {
        for version in versions {
            if let Some(holders) = self.live.get_mut(version) {
                holders.insert(node);
            }
        }
    }

    /// Checks that a context and the values of the same reply fit together.
    pub fn check_context(&self, values: &[Element], context: &VersionVector, has_siblings: bool) -> Result<(), String> {
        let is_covered =
            |value: &&Element| self.by_value.get(value).is_some_and(|version| context.contains(version.dot));
        if let Some(value) = values.iter().find(|value| !is_covered(value)) {
            return Err(format!("its context {context} contains no write of {value}"));
        }
        let is_hidden = |version: &&Version| {
            has_siblings && context.contains(version.dot) && version.value.is_some_and(|value| !values.contains(&value))
        };
        self.live
            .keys()
            .find(is_hidden)
            .map_or(Ok(()), |hidden| Err(format!("its context {context} would also replace {hidden}")))
    }

    /// Checks a read against the writes that were acknowledged before it.
    pub fn check_fresh(
        &self,
        due: &Acknowledged,
        values: &[Element],
        context: &VersionVector,
        has_siblings: bool,
    ) -> Result<(), String> {
        let missed = if has_siblings {
            let mut returned = values.iter().filter_map(|value| self.by_value.get(value));
            if let Some(old) = returned.find(|version| due.replaced.contains(version.dot)) {
                return Err(format!("an acknowledged write had replaced {old}"));
            }
            due.writes.dots().find(|dot| !context.contains(*dot)).and_then(|dot| self.issued.get(&dot))
        } else {
            let returned = context.dots().find_map(|dot| self.issued.get(&dot));
            let removed = self.purged.values().max().filter(|_| values.is_empty());
            due.latest.as_ref().filter(|latest| returned.max(removed) < Some(latest))
        };
        missed.map_or(Ok(()), |version| Err(format!("{version} was acknowledged before the read began")))
    }

    /// Iterates over the surviving replicas that lack a value which another one has, or a live acknowledged one.
    pub fn missing(&self, survivors: &[bool], has_siblings: bool) -> impl Iterator<Item = (NodeId, Version)> {
        let replicas = self.replicas.iter().copied().filter(|node| survivors[node.index()]);
        let is_acknowledged = move |version: Version| {
            if has_siblings {
                self.acknowledged.writes.contains(version.dot)
            } else {
                self.acknowledged.latest == Some(version)
            }
        };
        let due = self.live.iter().filter(move |(version, holders)| {
            is_acknowledged(**version) && holders.iter().all(|node| survivors[node.index()])
        });
        let all = replicas.clone().flat_map(|node| self.copy(node)).chain(due.map(|(version, _)| version));
        let pairs = all
            .filter(|version| version.value.is_some())
            .flat_map(move |version| replicas.clone().map(|node| (node, *version)));
        pairs.filter(|(node, version)| !self.copy(*node).contains(version))
    }
}

//! Everything that the oracle knows about one key.

use super::Version;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, phrase};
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
    /// All nodes in the order of the preference list, or only the replicas if the ring is unknown.
    pub order: Vec<NodeId>,
    pub issued: BTreeMap<Dot, Version>,
    /// For each write, the contexts of it and of all earlier writes of its coordinator.
    pub contexts: BTreeMap<Dot, VersionVector>,
    /// The versions of each written value. Only a script or a `request` can write one twice.
    pub by_value: Lookup<Element, Vec<Version>>,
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

    pub fn hint(&self, holder: NodeId, target: NodeId) -> &[Version] {
        self.hints.get(&(holder, target)).map_or(&[], Vec::as_slice)
    }

    /// Returns the versions in the copy and the hints of a node.
    pub fn held(&self, node: NodeId) -> Vec<Version> {
        let hints = self.hints.iter().filter(|((holder, _), _)| *holder == node).flat_map(|(_, hint)| hint);
        self.copy(node).iter().chain(hints).copied().collect()
    }

    /// Returns whether a node has ever stored a version, or need not because a write has replaced it.
    pub fn has_reached(&self, version: &Version, node: NodeId) -> bool {
        self.live.get(version).is_none_or(|holders| holders.contains(&node))
    }

    pub fn issue(&mut self, version: Version, context: &VersionVector) {
        let earlier = self.contexts.range(Dot { counter: 0, ..version.dot }..version.dot).next_back();
        let mut replaced = earlier.map(|(_, replaced)| replaced.clone()).unwrap_or_default();
        replaced.join(context);

        self.contexts.insert(version.dot, replaced);
        self.issued.insert(version.dot, version);
        if let Some(value) = version.value {
            self.by_value.entry(value).or_default().push(version);
        }
    }

    /// Returns the versions that these writes, or earlier ones of their coordinators, have replaced.
    pub fn replaced_by(&self, writes: impl Iterator<Item = Dot>) -> VersionVector {
        let mut replaced = VersionVector::default();
        for context in writes.filter_map(|dot| self.contexts.get(&dot)) {
            replaced.join(context);
        }
        replaced
    }

    pub fn held_by(&mut self, node: NodeId, versions: &[Version]) {
        for version in versions {
            if let Some(holders) = self.live.get_mut(version) {
                holders.insert(node);
            }
        }
    }

    /// Checks that a context and the values of the same reply fit together.
    pub fn check_context(
        &self,
        values: &[Element],
        context: &VersionVector,
        has_siblings: bool,
    ) -> Result<(), Evidence> {
        let is_covered = |value: &&Element| {
            self.by_value.get(value).into_iter().flatten().any(|version| context.contains(version.dot))
        };
        if let Some(value) = values.iter().find(|value| !is_covered(value)) {
            return Err(phrase!("its context {context} contains no write of {value}"));
        }
        let is_hidden = |version: &&Version| {
            has_siblings && context.contains(version.dot) && version.value.is_some_and(|value| !values.contains(&value))
        };
        self.live
            .keys()
            .find(is_hidden)
            .map_or(Ok(()), |hidden| Err(phrase!("its context {context} would also replace {hidden}")))
    }

    /// Checks a read against the writes that were acknowledged before it.
    pub fn check_fresh(
        &self,
        due: &Acknowledged,
        values: &[Element],
        context: &VersionVector,
        has_siblings: bool,
    ) -> Result<(), Evidence> {
        let missed = if has_siblings {
            let is_replaced = |version: &Version| due.replaced.contains(version.dot);
            let mut returned = values.iter().filter_map(|value| self.by_value.get(value));
            if let Some([old, ..]) = returned.find(|versions| versions.iter().all(is_replaced)).map(Vec::as_slice) {
                return Err(phrase!("an acknowledged write had replaced {old}"));
            }
            due.writes.dots().find(|dot| !context.contains(*dot)).and_then(|dot| self.issued.get(&dot))
        } else {
            let returned = context.dots().find_map(|dot| self.issued.get(&dot));
            let removed = self.purged.values().max().filter(|_| values.is_empty());
            due.latest.as_ref().filter(|latest| returned.max(removed) < Some(latest))
        };
        missed.map_or(Ok(()), |version| Err(phrase!("{version} was acknowledged before the read began")))
    }

    /// Iterates over the live versions that clients can rely on.
    pub fn acknowledged_live(&self, has_siblings: bool) -> impl Iterator<Item = &Version> {
        self.live.keys().filter(move |version| {
            if has_siblings {
                self.acknowledged.writes.contains(version.dot)
            } else {
                self.acknowledged.latest == Some(**version)
            }
        })
    }

    /// Returns the number of such values that are on no disk.
    pub fn vanished(&self, has_siblings: bool) -> usize {
        let is_stored = |version| self.copies.values().chain(self.hints.values()).any(|copy| copy.contains(version));
        self.acknowledged_live(has_siblings).filter(|version| version.value.is_some() && !is_stored(*version)).count()
    }
}

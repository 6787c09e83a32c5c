//! The checks of what replicas keep on their disks: copies, hints and tombstones.

use super::checks::Check;
use super::facts::Version;
use super::oracle::VersionOracle;
use super::versions::Versions;
use splitbrain_core::node::{Digest, Nanos, NodeId};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::CheckResults;
use splitbrain_families::store::Key;

impl VersionOracle {
    pub(super) fn stored(&mut self, node: NodeId, key: Key, versions: &[Version], results: &mut CheckResults) {
        self.counts.siblings_max = self.counts.siblings_max.max(versions.len());
        let old = self.key(key).copy(node).to_vec();
        self.check_merge(node, key, &old, versions, results);

        let known = self.keys.entry(key).or_default();
        if let Some(tombstone) = known.purged.get(&node) {
            for version in versions {
                let is_deleted = version.value.is_some() && version <= tombstone;
                self.counts.resurrected += u64::from(is_deleted);
                results.require(Check::NoResurrection as usize, !is_deleted, || {
                    evidence!(
                        "resurrected",
                        "{node} stored {version} for {key} after it had removed the later {tombstone}"
                    )
                });
            }
        }

        if self.rules.steps.is_some() {
            results.require(Check::OnePreferenceList as usize, self.rings.owns(node, node, known), || {
                evidence!(
                    "not-a-replica",
                    "{node} stored a copy of {key}, although its ring gives this key to other nodes"
                )
            });
        }
        known.held_by(node, versions);
        known.copies.insert(node, versions.to_vec());
    }

    /// Checks the step from the old versions of a copy or a hint to the new ones.
    fn check_merge(&self, node: NodeId, key: Key, old: &[Version], new: &[Version], results: &mut CheckResults) {
        let known = &self.keys[&key];
        for version in new.iter().filter(|version| !old.contains(version)) {
            results.require(Check::UniqueVersions as usize, known.issued.get(&version.dot) == Some(version), || {
                evidence!(
                    "unwritten-version",
                    "{node} stored {version} for {key}, but no client's write has this version"
                )
            });
        }

        let has_siblings = self.rules.has_siblings();
        for dropped in old.iter().filter(|version| !new.contains(version)) {
            let is_replaced =
                if has_siblings { !known.live.contains_key(dropped) } else { new.first() > Some(dropped) };
            results.require(Check::NoLostUpdate as usize, is_replaced, || {
                evidence!(
                    "version-dropped",
                    "{node} dropped {dropped} from {key} and kept {new:?}, but no write has replaced it"
                )
            });
        }

        if self.rules.steps.is_some() && new.len() > 1 {
            let replaced = known.replaced_by(new.iter().map(|version| version.dot));
            let outdated = new.iter().find(|version| !has_siblings || replaced.contains(version.dot));
            let evidence = |version: &Version| {
                evidence!(
                    "replaced-version-kept",
                    "{node} keeps {version} among {new:?} for {key}, although it is replaced"
                )
            };
            results.check(Check::NoFalseSiblings as usize, outdated.map(evidence).map_or(Ok(()), Err));
        }
    }

    pub(super) fn hinted(
        &mut self,
        node: NodeId,
        key: Key,
        target: NodeId,
        versions: &[Version],
        results: &mut CheckResults,
    ) {
        let old = self.key(key).hints.insert((node, target), versions.to_vec()).unwrap_or_default();
        results.require(Check::OnePreferenceList as usize, self.rings.owns(target, node, &self.keys[&key]), || {
            evidence!("wrong-hint", "{node} keeps a hint for {target}, which is not a replica of {key}")
        });

        if self.rules.steps.is_some() {
            self.check_merge(node, key, &old, versions, results);
        }
        self.key(key).held_by(node, versions);
    }

    pub(super) fn handed_off(&mut self, node: NodeId, key: Key, target: NodeId, results: &mut CheckResults) {
        let hint = self.key(key).hints.remove(&(node, target)).unwrap_or_default();
        let known = &self.keys[&key];

        // If the target has lost the key in a change of the ring, the hint belongs to the current replicas.
        let mut targets = vec![target];
        if !self.rings.owns(target, node, known) {
            targets = self.rings.replicas(node, known).collect();
        }

        for version in &hint {
            let has_arrived = |replica: &NodeId| known.has_reached(version, *replica);
            let is_kept = |replica: &NodeId| known.hint(node, *replica).contains(version);
            let is_safe = has_arrived(&target) || targets.iter().all(|other| has_arrived(other) || is_kept(other));
            results.require(Check::HintDelivered as usize, is_safe, || {
                evidence!(
                    "hint-deleted-early",
                    "{node} deleted its hint with {version} for {key} before {target} had stored it"
                )
            });
        }
    }

    pub(super) fn sweep_began(&mut self, node: NodeId, clock: Nanos, results: &mut CheckResults) {
        self.swept.insert(node, clock);
        if let Some(time) = results.time().filter(|time| time.clocks_are_true) {
            results.require(Check::TrueTimestamps as usize, clock <= time.now, || {
                evidence!("false-clock", "{node} read {} on its clock at {}", clock.rounded(), time.now.rounded())
            });
        }
    }

    /// Returns whether a version is a tombstone whose grace period was over at the latest sweep of a node.
    fn has_expired(&self, version: &Version, node: NodeId) -> bool {
        let Some(grace) = self.rules.steps.and_then(|steps| steps.grace) else { return false };
        version.value.is_none() && self.swept.get(&node).is_some_and(|clock| version.time + grace < *clock)
    }

    pub(super) fn purged(&mut self, node: NodeId, key: Key, results: &mut CheckResults) {
        for version in self.key(key).copies.remove(&node).unwrap_or_default() {
            results.require(Check::NoLostUpdate as usize, version.value.is_none(), || {
                evidence!("not-a-tombstone", "{node} removed {version} from {key} as if it were a tombstone")
            });
            if self.rules.steps.is_some() && version.value.is_none() {
                results.require(Check::TombstonesExpire as usize, self.has_expired(&version, node), || {
                    evidence!("purged-early", "{node} removed {version} from {key} before its grace period was over")
                });
            }

            let latest = self.key(key).purged.entry(node).or_insert(version);
            *latest = version.max(*latest);
        }
    }

    /// Checks that the sweep before a comparison has removed all old tombstones.
    fn check_swept(&self, node: NodeId, results: &mut CheckResults) {
        if self.rules.steps.is_none_or(|steps| steps.grace.is_none()) {
            return;
        }
        results.require(Check::TombstonesExpire as usize, self.swept.contains_key(&node), || {
            evidence!("never-swept", "{node} compares its keys, but has never searched them for old tombstones")
        });

        for (key, known) in &self.keys {
            let Some(version) = known.copy(node).first() else { continue };
            results.require(Check::TombstonesExpire as usize, !self.has_expired(version, node), || {
                evidence!("purged-late", "{node} keeps {version} for {key} after its grace period")
            });
        }
    }

    pub(super) fn compared(&mut self, node: NodeId, peer: NodeId, root: u64, results: &mut CheckResults) {
        self.check_swept(node, results);

        let mut data = 0;
        for (key, known) in &self.keys {
            if !known.copy(node).is_empty() && self.rings.owns(peer, node, known) {
                data = Digest::of(&(data, key, known.copy(node)));
            }
        }

        let known_data = *self.data_of_root.entry(root).or_insert(data);
        let known_root = *self.root_of_data.entry(data).or_insert(root);
        results.require(Check::TreeMatchesData as usize, known_data == data && known_root == root, || {
            evidence!(
                "wrong-tree",
                "the Merkle tree that {node} shows to {peer} does not match the versions on its disk"
            )
        });
    }

    /// Checks that the hints of a key are delivered, and that its surviving replicas have the same versions.
    pub(super) fn check_converged(&self, key: Key, known: &Versions, survivors: &[bool]) -> Result<(), Evidence> {
        for (holder, target) in known.hints.keys() {
            if survivors[holder.index()] && survivors[target.index()] {
                return Err(phrase!("{holder} still has a hint about {key} for {target}"));
            }
        }

        let replicas = self.rings.latest_replicas(known).filter(|node| survivors[node.index()]);
        let stored = replicas.clone().flat_map(|node| known.copy(node));
        let acknowledged = known.acknowledged_live(self.rules.has_siblings());
        // A version is not due if a failed node may have been the last one to hold it.
        let due = acknowledged.filter(|version| known.live[*version].iter().all(|node| survivors[node.index()]));

        for version in stored.chain(due) {
            for node in replicas.clone().filter(|node| !known.copy(*node).contains(version)) {
                // Replicas remove a tombstone at different times, and one that is too old need not spread.
                let is_purged = version.value.is_none() && known.purged.values().any(|purged| purged >= version);
                let is_too_old = known.copy(node).is_empty() && self.has_expired(version, node);
                if !is_purged && !is_too_old {
                    return Err(phrase!("the replicas of {key} have not converged: {node} lacks {version}"));
                }
            }
        }
        Ok(())
    }
}

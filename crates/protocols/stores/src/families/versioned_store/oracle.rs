//! The oracle of the family.

use super::facts::{Check, Rules, Version, VersionFact, VersionedStore, Versioning};
use super::versions::{Acknowledged, Versions};
use splitbrain_core::node::{Digest, NodeId, Outcome, RequestId, SortedMap, SortedSet};
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};
use splitbrain_families::store::Key;
use splitbrain_families::store::sessions::{Op, Reply};
use splitbrain_families::version_vector::Dot;
use std::collections::BTreeMap;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Request {
    key: Key,
    op: Op,
    due: Acknowledged,
    version: Option<Version>,
}

/// The memory of the checks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct VersionOracle {
    rules: Rules,
    requests: BTreeMap<RequestId, Request>,
    keys: SortedMap<Key, Versions>,
    /// For each root of a Merkle tree, the oracle's own hash of the data, and the other way round.
    data_of_root: BTreeMap<u64, u128>,
    root_of_data: BTreeMap<u128, u64>,
    writes: u64,
    /// Writes that lost against an earlier one, because of their timestamps.
    discarded: u64,
    /// Writes that lost against a later one whose client had not read them.
    overwritten: u64,
    siblings_max: usize,
}

impl VersionOracle {
    fn has_siblings(&self) -> bool {
        self.rules.versioning == Versioning::VectorClocks
    }

    fn issued(
        &mut self,
        node: NodeId,
        request: RequestId,
        version: Version,
        replicas: &[NodeId],
        results: &mut CheckResults,
    ) {
        let has_siblings = self.has_siblings();
        let Some(Request { key, op, version: issued, .. }) = self.requests.get_mut(&request) else { return };
        let known = self.keys.entry(*key).or_default();
        if known.replicas.is_empty() {
            known.replicas = replicas.to_vec();
        }
        let is_same =
            known.replicas == replicas && replicas.iter().collect::<SortedSet<_>>().len() >= self.rules.copies;
        results.require(Check::OnePreferenceList as usize, is_same, || {
            format!("{node} stores {key} on {replicas:?}, expected {} nodes: {:?}", self.rules.copies, known.replicas)
        });
        let later = known.issued.range(version.dot..=Dot { counter: u64::MAX, ..version.dot }).next();
        let reused =
            later.map_or(Ok(()), |(_, other)| Err(format!("{node} created {version} for {key} after {other}")));
        results.check(Check::UniqueVersions as usize, reused);
        results.require(Check::UniqueVersions as usize, version.value == op.action.element(), || {
            format!("{node} created {version} for `{op}`")
        });
        *issued = Some(version);
        known.issued.insert(version.dot, version);
        known.by_value.extend(version.value.map(|value| (value, version)));
        self.writes += 1;
        if has_siblings {
            known.live.retain(|other, _| !op.token.read.contains(other.dot));
        } else if known.live.keys().any(|winner| *winner > version) {
            self.discarded += 1;
            return;
        } else {
            self.overwritten += known.live.keys().filter(|other| !op.token.read.contains(other.dot)).count() as u64;
            known.live.clear();
        }
        known.live.insert(version, SortedSet::new());
    }

    fn stored(&mut self, node: NodeId, key: Key, versions: &[Version], results: &mut CheckResults) {
        let has_siblings = self.has_siblings();
        let known = self.keys.entry(key).or_default();
        self.siblings_max = self.siblings_max.max(versions.len());
        for version in versions {
            results.require(Check::UniqueVersions as usize, known.issued.get(&version.dot) == Some(version), || {
                format!("{node} stored {version} for {key}, but no client's write has this version")
            });
            if let Some(tombstone) = known.purged.get(&node) {
                results.require(Check::NoResurrection as usize, version.value.is_none() || version > tombstone, || {
                    format!("{node} stored {version} for {key} after it had removed the later {tombstone}")
                });
            }
        }
        for old in known.copy(node).iter().filter(|old| !versions.contains(old)) {
            let is_replaced = if has_siblings { !known.live.contains_key(old) } else { versions.first() > Some(old) };
            results.require(Check::NoLostUpdate as usize, is_replaced, || {
                format!("{node} dropped {old} from {key} and kept {versions:?}, but no write has replaced it")
            });
        }
        known.held_by(node, versions);
        known.copies.insert(node, versions.to_vec());
    }

    fn answered(&mut self, node: NodeId, request: RequestId, reply: &Reply, results: &mut CheckResults) {
        let (has_siblings, values) = (self.has_siblings(), reply.values());
        let (Some(Request { key, op, due, version }), Reply::One(_, token)) = (self.requests.remove(&request), reply)
        else {
            return;
        };
        let known = self.keys.entry(key).or_default();
        let but = |why| format!("{node} returned {values:?} for {request} ({}), but {why}", op.action);
        results
            .check(Check::ExactContext as usize, known.check_context(values, &token.read, has_siblings).map_err(but));
        if op.action.reads_only() {
            return results.check(
                Check::StrictQuorum as usize,
                known.check_fresh(&due, values, &token.read, has_siblings).map_err(but),
            );
        }
        let Some(version) = version else {
            return results
                .check(Check::AcknowledgedIsDurable as usize, Err(but("it has created no version".to_owned())));
        };
        if let Some(holders) = known.live.get(&version) {
            let copies = holders.iter().filter(|holder| self.rules.sloppy || known.replicas.contains(holder)).count();
            results.require(Check::AcknowledgedIsDurable as usize, copies >= self.rules.writes, || {
                format!("{node} acknowledged {request} with {copies} of {} copies of {key}", self.rules.writes)
            });
        }
        known.acknowledged.writes.add(version.dot);
        known.acknowledged.replaced.join(&op.token.read);
        known.acknowledged.latest = known.acknowledged.latest.max(Some(version));
    }

    fn compared(&mut self, node: NodeId, peer: NodeId, root: u64, results: &mut CheckResults) {
        let common =
            self.keys.iter().filter(|(_, known)| known.replicas.contains(&peer) && !known.copy(node).is_empty());
        let data = common.fold(0, |hash, (key, known)| Digest::of(&(hash, key, known.copy(node))));
        let fits = *self.data_of_root.entry(root).or_insert(data) == data
            && *self.root_of_data.entry(data).or_insert(root) == root;
        results.require(Check::TreeMatchesData as usize, fits, || {
            format!("the Merkle tree that {node} shows to {peer} does not match the versions on its disk")
        });
    }

    fn fact(&mut self, node: NodeId, fact: &VersionFact, results: &mut CheckResults) {
        match fact {
            VersionFact::Issued { request, version, replicas } => {
                self.issued(node, *request, *version, replicas, results)
            }
            VersionFact::Stored { key, versions } => self.stored(node, *key, versions, results),
            VersionFact::Compared { peer, root } => self.compared(node, *peer, *root, results),
            VersionFact::Hinted { key, target, versions } => {
                let known = self.keys.entry(*key).or_default();
                results.require(Check::OnePreferenceList as usize, known.replicas.contains(target), || {
                    format!("{node} keeps a hint for {target}, which is not a replica of {key}")
                });
                known.held_by(node, versions);
                known.hints.insert((node, *target), versions.clone());
            }
            VersionFact::HandedOff { key, target } => {
                let known = self.keys.entry(*key).or_default();
                for version in known.hints.remove(&(node, *target)).unwrap_or_default() {
                    let has_arrived = known.live.get(&version).is_none_or(|holders| holders.contains(target));
                    results.require(Check::HintDelivered as usize, has_arrived, || {
                        format!("{node} deleted its hint with {version} for {key} before {target} had stored it")
                    });
                }
            }
            VersionFact::Purged { key } => {
                let known = self.keys.entry(*key).or_default();
                for version in known.copies.remove(&node).unwrap_or_default() {
                    results.require(Check::NoLostUpdate as usize, version.value.is_none(), || {
                        format!("{node} removed {version} from {key} as if it were a tombstone")
                    });
                    let latest = known.purged.entry(node).or_insert(version);
                    *latest = version.max(*latest);
                }
            }
            VersionFact::Repaired { .. } | VersionFact::Accepted { .. } => {}
        }
    }
}

impl Oracle<VersionedStore> for VersionOracle {
    fn new(_: u32) -> Self {
        Self::default()
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.rules = Rules::of(Some(config));
    }

    fn observe(&mut self, seen: &Observed<VersionedStore>, results: &mut CheckResults) {
        match *seen {
            // The history check decides about transactions.
            _ if self.rules.versioning == Versioning::Paxos => {}
            Observed::Fact(node, fact) => self.fact(node, fact, results),
            Observed::Asked(request, op) => {
                let Some(key) = op.action.key() else { return };
                let due = self.keys.entry(key).or_default().acknowledged.clone();
                self.requests.entry(request).or_insert(Request { key, op: op.clone(), due, version: None });
            }
            Observed::Answered(node, request, Outcome::Done(reply)) => self.answered(node, request, reply, results),
            Observed::Lost(node) => self.keys.values_mut().for_each(|known| {
                known.copies.remove(&node);
                known.hints.retain(|(holder, _), _| *holder != node);
            }),
            Observed::Holds(node, VersionFact::Stored { key, versions }) => {
                self.keys.entry(*key).or_default().copies.insert(node, versions.clone());
            }
            Observed::Holds(node, VersionFact::Purged { key }) => {
                self.keys.entry(*key).or_default().copies.remove(&node);
            }
            _ => {}
        }
    }

    fn counted(&self) -> Vec<(&'static str, u64)> {
        if self.rules.versioning == Versioning::Paxos {
            return Vec::new();
        }
        vec![
            ("writes", self.writes),
            ("discarded for an earlier write", self.discarded),
            ("overwritten without being read", self.overwritten),
            ("most siblings", self.siblings_max as u64),
        ]
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        self.keys.iter().try_for_each(|(key, known)| {
            let mut hints =
                known.hints.keys().filter(|(holder, target)| survivors[holder.index()] && survivors[target.index()]);
            hints
                .try_for_each(|(holder, target)| Err(format!("{holder} still has a hint about {key} for {target}")))?;
            known.missing(survivors, self.has_siblings()).try_for_each(|(node, version)| {
                Err(format!("the replicas of {key} have not converged: {node} lacks {version}"))
            })
        })
    }
}

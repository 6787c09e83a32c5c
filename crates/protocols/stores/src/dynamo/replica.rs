//! The replica: copies, hints (section 4.6) and tombstones.

use super::membership::send;
use super::state::{Change, Message, Siblings};
use super::{Bug, Config, Dynamo};
use crate::families::versioned_store::{Version, VersionFact, Versioning};
use splitbrain_core::node::{Context, Digest, NodeId, RequestId};
use splitbrain_families::store::Key;

/// Returns a copy with a single version.
pub fn only(version: Version) -> Siblings {
    Siblings { seen: [version.dot].into_iter().collect(), values: [(version.dot, version)].into() }
}

/// Adds the versions of another copy, and drops those that are replaced.
pub fn merge(own: &mut Siblings, other: &Siblings, config: &Config) {
    if config.versioning == Versioning::LastWriteWins {
        if other.values.values().max() > own.values.values().max() {
            own.clone_from(other);
        }
    } else {
        own.merge(other);
    }
}

fn is_tombstone(copy: &Siblings) -> bool {
    copy.values.values().all(|version| version.value.is_none())
}

/// Returns whether a copy is a tombstone whose grace period is over.
fn is_expired(copy: &Siblings, cx: &Context<Dynamo>) -> bool {
    let Some(grace) = cx.config().grace else { return false };
    is_tombstone(copy) && copy.values.values().all(|version| version.time + grace < cx.now())
}

impl Dynamo {
    /// Answers with what this node has of a key, as a replica or in hints.
    pub(super) fn on_get(&self, coordinator: NodeId, request: RequestId, key: Key, cx: &mut Context<Self>) {
        // The answer would count for the old owner, without the writes that the old owner has acknowledged.
        if self.awaits(key, cx) {
            return;
        }

        let mut copy = cx.stable().copies.get(&key).cloned().unwrap_or_default();
        for (_, hint) in cx.stable().hints.range((key, NodeId::new(0))..(key, NodeId::new(cx.nodes()))) {
            merge(&mut copy, hint, cx.config());
        }

        cx.fact(VersionFact::Served { request, coordinator, key });
        send(coordinator, Message::Copy { request, copy }, cx);
    }

    /// Confirms a write that this node has stored.
    pub(super) fn acknowledge(&self, coordinator: NodeId, request: RequestId, key: Key, cx: &mut Context<Self>) {
        // The old owner may not know of the change yet, and may still answer reads without this write.
        if self.awaits(key, cx) {
            return;
        }
        send(coordinator, Message::Stored { request }, cx);
    }

    /// Merges versions into this node's copy, or into its hint for another replica.
    pub(super) fn store(&mut self, key: Key, replica: NodeId, other: &Siblings, cx: &mut Context<Self>) {
        let disk = cx.stable();
        let old = if replica == cx.id() { disk.copies.get(&key) } else { disk.hints.get(&(key, replica)) };
        let mut copy = old.cloned().unwrap_or_default();
        merge(&mut copy, other, cx.config());
        if old == Some(&copy) {
            return;
        }

        if replica != cx.id() {
            return cx.write(Change::Hint(key, replica, copy));
        }

        let bugs = &cx.config().bugs;
        if copy.values.len() > 1 && bugs.makes(Bug::LatestSiblingWins) {
            let latest = copy.values.values().max().copied();
            copy.values.retain(|_, version| Some(*version) == latest);
        }
        if !(is_tombstone(&copy) && bugs.makes(Bug::DeleteSkipsTree)) {
            self.hashes.insert(key, Digest::fingerprint(&copy.values));
        }
        cx.write(Change::Store(key, copy));
    }

    pub(super) fn deliver_hints(&mut self, cx: &mut Context<Self>) {
        let hints = cx.stable().hints.clone();
        if !hints.is_empty() {
            cx.fact(VersionFact::Offered { hints: hints.len() as u64 });
        }

        for ((key, target), copy) in hints {
            let replicas = self.preferred(key, cx.config().copies);
            if !replicas.contains(&target) {
                self.redirect_hint(key, target, &replicas, &copy, cx);
                continue;
            }

            send(target, Message::Handoff { key, copy }, cx);
            if cx.config().bugs.makes(Bug::HintDeletedOnSend) {
                cx.write(Change::DeleteHint(key, target));
            }
        }
    }

    /// Replaces a hint for a former replica with hints for the current ones. The ring may have changed several times,
    /// so any of them may have taken its place.
    fn redirect_hint(
        &mut self,
        key: Key,
        former: NodeId,
        replicas: &[NodeId],
        copy: &Siblings,
        cx: &mut Context<Self>,
    ) {
        for replica in replicas {
            self.store(key, *replica, copy, cx);
        }
        cx.write(Change::DeleteHint(key, former));
    }

    /// Deletes a hint, unless it has received another write since it was sent.
    pub(super) fn on_handed_off(target: NodeId, key: Key, copy: &Siblings, cx: &mut Context<Self>) {
        if cx.stable().hints.get(&(key, target)) == Some(copy) {
            cx.write(Change::DeleteHint(key, target));
        }
    }

    pub(super) fn purge_tombstones(&mut self, cx: &mut Context<Self>) {
        if cx.config().grace.is_none() {
            return;
        }
        cx.fact(VersionFact::Swept { clock: cx.now() });

        let mut expired = Vec::new();
        for (key, copy) in &cx.stable().copies {
            if is_expired(copy, cx) || is_tombstone(copy) && cx.config().bugs.makes(Bug::GraceIgnored) {
                expired.push(*key);
            }
        }

        for key in expired {
            self.hashes.remove(&key);
            cx.write(Change::Purge(key));
        }
    }
}

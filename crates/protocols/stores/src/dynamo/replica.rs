//! The replica: copies, hints (section 4.6) and tombstones.

use super::state::{Change, Message, Siblings, Timer};
use super::{Bug, Config, Dynamo};
use crate::families::versioned_store::{Version, Versioning};
use splitbrain_core::node::{Context, Digest, NodeId};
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

impl Dynamo {
    /// Returns what this node has of a key, as a replica or in hints.
    pub(super) fn read(key: Key, cx: &Context<Self>) -> Siblings {
        let mut copy = cx.stable().copies.get(&key).cloned().unwrap_or_default();
        for (_, hint) in cx.stable().hints.range((key, NodeId::new(0))..(key, NodeId::new(cx.nodes()))) {
            merge(&mut copy, hint, cx.config());
        }
        copy
    }

    /// Merges versions into this node's copy, or into its hint for another replica.
    pub(super) fn store(&mut self, key: Key, replica: NodeId, other: &Siblings, cx: &mut Context<Self>) {
        let (disk, bugs) = (cx.stable(), &cx.config().bugs);
        let old = if replica == cx.id() { disk.copies.get(&key) } else { disk.hints.get(&(key, replica)) };
        let mut copy = old.cloned().unwrap_or_default();
        merge(&mut copy, other, cx.config());
        if old == Some(&copy) {
            return;
        }
        if replica != cx.id() {
            return cx.write(Change::Hint(key, replica, copy));
        }
        if copy.values.len() > 1 && bugs.makes(Bug::LatestSiblingWins) {
            let latest = copy.values.values().max().copied();
            copy.values.retain(|_, version| Some(*version) == latest);
        }
        if !(is_tombstone(&copy) && bugs.makes(Bug::DeleteSkipsTree)) {
            self.hashes.insert(key, Digest::fingerprint(&copy.values));
        }
        cx.write(Change::Store(key, copy));
    }

    pub(super) fn deliver_hints(cx: &mut Context<Self>) {
        cx.set_timer(Timer::Handoff, cx.config().timeout);
        for ((key, target), copy) in cx.stable().hints.clone() {
            cx.send(target, Message::Handoff { key, copy });
            if cx.config().bugs.makes(Bug::HintDeletedOnSend) {
                cx.write(Change::DeleteHint(key, target));
            }
        }
    }

    /// Deletes a hint, unless it has received another write since it was sent.
    pub(super) fn on_handed_off(target: NodeId, key: Key, copy: &Siblings, cx: &mut Context<Self>) {
        if cx.stable().hints.get(&(key, target)) == Some(copy) {
            cx.write(Change::DeleteHint(key, target));
        }
    }

    pub(super) fn purge_tombstones(&mut self, cx: &mut Context<Self>) {
        let Some(grace) = cx.config().grace else { return };
        let is_old = |version: &Version| version.time + grace < cx.now() || cx.config().bugs.makes(Bug::GraceIgnored);
        let expired =
            cx.stable().copies.iter().filter(|(_, copy)| is_tombstone(copy) && copy.values.values().all(is_old));
        for key in expired.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.hashes.remove(&key);
            cx.write(Change::Purge(key));
        }
    }
}

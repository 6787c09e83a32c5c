//! The owner: it stores copies of keys, answers coordinators, and compares its copies with other owners (Dynamo,
//! sections 4.5 and 4.7).

use crate::families::replicated_store::{RingVersion, StoreFact};
use crate::hash_table::{Change, HashTable, Message, RingView, Timer, Value};
use crate::parts::register::Register;
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, Digest, NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_families::store::Key;

impl RingView {
    /// Returns the other nodes that own a partition together with this one, now or after the current change.
    pub(super) fn partners_of(&self, node: NodeId) -> SortedSet<NodeId> {
        let own = self.table.iter().filter(|(_, placement)| placement.has(node));
        own.flat_map(|(_, placement)| placement.all()).filter(|other| *other != node).collect()
    }
}

impl HashTable {
    /// Whether the node uses this version of the ring. Otherwise, the node with the older version gets the newer ring.
    pub(super) fn has_same_ring(&self, ring: RingVersion, from: NodeId, cx: &mut Context<Self>) -> bool {
        // After this owner has handed its data on, a write under the old ring would never reach the new owners.
        let is_same = ring == self.view.ring;
        planted!(cx, Bug::AnyVersionServed => let is_same = ring <= self.view.ring);
        if !is_same {
            self.compare_rings(from, ring, cx);
        }
        is_same
    }

    /// Answers a read with this owner's copy. A new owner answers too, even if it is still fetching its data: the
    /// coordinator also asks the old owners, and they have the missing writes.
    pub(super) fn on_read(
        &mut self,
        from: NodeId,
        request: RequestId,
        ring: RingVersion,
        key: Key,
        cx: &mut Context<Self>,
    ) {
        if !self.has_same_ring(ring, from, cx) {
            return;
        }
        let copy = cx.stable().copy(key).cloned().unwrap_or_default();
        cx.fact(StoreFact::Served { key, partition: cx.config().partition_of(key), ring });
        self.send_or_handle(from, Message::ReadReply { request, ring, key, copy }, cx);
    }

    /// Merges a copy into this owner's copy. The coordinator gets the answer when the result is on disk.
    pub(super) fn on_write(
        &mut self,
        from: NodeId,
        request: RequestId,
        ring: RingVersion,
        key: Key,
        copy: &Register<Value>,
        cx: &mut Context<Self>,
    ) {
        if !self.has_same_ring(ring, from, cx) {
            return;
        }
        self.merge_copy(key, copy, cx);
        cx.fact(StoreFact::Served { key, partition: cx.config().partition_of(key), ring });
        let writes = copy.writes().collect();
        self.send_or_handle(from, Message::Written { request, ring, key, writes }, cx);
    }

    /// Merges a copy of a key into this node's own copy, if the node is an owner of the key.
    pub(super) fn merge_copy(&mut self, key: Key, other: &Register<Value>, cx: &mut Context<Self>) {
        if !self.placement_of(key, cx.config()).has(cx.id()) || other.is_empty() {
            return;
        }

        // Merging is commutative and idempotent, so copies may arrive in any order, and more than once.
        let own = cx.stable().copy(key);
        if own.is_some_and(|own| own.covers(other)) {
            return;
        }

        let copy = own.map_or_else(|| other.clone(), |own| own.merged(other));
        cx.write(Change::Store { key, partition: cx.config().partition_of(key), copy });
        planted!(cx, Bug::AcknowledgedBeforeDurable => cx.skip_sync());
    }

    /// Iterates over the copies of all keys that both this node and `other` own, now or after the current change.
    fn shared_with<'a>(
        &'a self,
        other: NodeId,
        cx: &'a Context<Self>,
    ) -> impl Iterator<Item = (Key, &'a Register<Value>)> {
        cx.stable().copies().filter(move |(key, _)| {
            let placement = self.placement_of(*key, cx.config());
            placement.has(cx.id()) && placement.has(other)
        })
    }

    fn hashes_shared_with<'a>(&'a self, other: NodeId, cx: &'a Context<Self>) -> impl Iterator<Item = (Key, u64)> {
        self.shared_with(other, cx).map(|(key, copy)| (key, Digest::fingerprint(copy)))
    }

    /// Compares this node's copies with the next owner in turn. (Dynamo compares hashes in a Merkle tree, section 4.7.
    /// This protocol sends all hashes.)
    pub(super) fn compare_copies(&mut self, cx: &mut Context<Self>) {
        let Some(interval) = cx.config().anti_entropy else { return };
        cx.set_timer(Timer::AntiEntropy, interval);
        cx.fact(StoreFact::Comparing { ring: self.view.ring });

        let partners = self.partners.0.get_or_insert_with(|| self.view.partners_of(cx.id()));
        let after = partners.iter().find(|other| **other > self.partner);
        let Some(partner) = after.or(partners.first()).copied() else { return };
        self.partner = partner;
        let hashes = self.hashes_shared_with(partner, cx).collect();
        cx.send(partner, Message::Digest { ring: self.view.ring, hashes });
    }

    /// Sends all copies that differ, and asks for the copies that this node lacks or has in a different state.
    pub(super) fn on_digest(&mut self, from: NodeId, ring: RingVersion, hashes: &[(Key, u64)], cx: &mut Context<Self>) {
        if !self.has_same_ring(ring, from, cx) {
            return;
        }

        // Most comparisons find nothing.
        if self.hashes_shared_with(from, cx).eq(hashes.iter().copied()) {
            return;
        }

        let theirs: SortedMap<Key, u64> = hashes.iter().copied().collect();
        let differ = |(key, copy): &(Key, &Register<Value>)| theirs.get(key) != Some(&Digest::fingerprint(*copy));
        let copies: Vec<(Key, Register<Value>)> =
            self.shared_with(from, cx).filter(differ).map(|(key, copy)| (key, copy.clone())).collect();
        let same = |key: &Key, hash: &u64| cx.stable().copy(*key).is_some_and(|own| Digest::fingerprint(own) == *hash);
        let wants: Vec<Key> = theirs.iter().filter(|(key, hash)| !same(key, hash)).map(|(key, _)| *key).collect();
        if !copies.is_empty() || !wants.is_empty() {
            cx.send(from, Message::Sync { ring, copies, wants });
        }
    }

    pub(super) fn on_sync(
        &mut self,
        from: NodeId,
        ring: RingVersion,
        copies: &[(Key, Register<Value>)],
        wants: &[Key],
        cx: &mut Context<Self>,
    ) {
        if !self.has_same_ring(ring, from, cx) {
            return;
        }
        copies.iter().for_each(|(key, copy)| self.merge_copy(*key, copy, cx));
        let own = |key: &Key| Some((*key, cx.stable().copy(*key)?.clone()));
        let copies: Vec<(Key, Register<Value>)> = wants.iter().filter_map(own).collect();
        if !copies.is_empty() {
            cx.send(from, Message::Sync { ring, copies, wants: Vec::new() });
        }
    }

    pub(super) fn on_repair(&mut self, ring: RingVersion, key: Key, copy: &Register<Value>, cx: &mut Context<Self>) {
        if ring == self.view.ring {
            self.merge_copy(key, copy, cx);
        }
    }
}

//! Transfers: new owners fetch the data of their partitions, and old owners delete it afterwards.
//!
//! "When a node X is added to the system, some existing nodes no longer have to store some of their keys, and these
//! nodes transfer those keys to X. By adding a confirmation round between the source and the destination, it is made
//! sure that the destination node does not receive any duplicate transfers." (Dynamo, section 4.9)

use crate::families::replicated_store::{Partition, Placement, RingVersion, StoreFact};
use crate::hash_table::{Change, HashTable, Message, Timer, Value};
use crate::parts::register::Register;
use splitbrain_core::marks::planted;
use splitbrain_core::node::{Context, NodeId, SortedMap};
use splitbrain_families::store::Key;
use splitbrain_parts::quorum::Tally;

impl HashTable {
    /// Starts to fetch all partitions that the node gains, after a start or a change of the ring.
    pub(super) fn begin_pulls(&mut self, cx: &mut Context<Self>) {
        let me = cx.id();
        let gained = self.view.table.iter().filter(|(_, placement)| placement.gains(me));
        self.pulled = gained.map(|(partition, _)| (partition, Tally::default())).collect();
        if self.pulled.is_empty() {
            return cx.cancel_timer(Timer::Pull);
        }
        self.pull(cx);
    }

    /// Asks all old owners that have not answered, or reports to the master that this node is complete. The timer
    /// repeats this.
    pub(super) fn pull(&mut self, cx: &mut Context<Self>) {
        cx.set_timer(Timer::Pull, cx.config().patience);
        cx.fact(StoreFact::Pulling { ring: self.view.ring });

        if self.has_pulled(cx) {
            return self.report_complete(cx);
        }

        let mut asked: SortedMap<NodeId, Vec<Partition>> = SortedMap::new();
        for (partition, from) in &self.pulled {
            let owners = &self.placement(*partition).owners;
            for owner in owners.iter().filter(|owner| !from.has(**owner)) {
                asked.entry(*owner).or_default().push(*partition);
            }
        }
        let ring = self.view.ring;
        asked.into_iter().for_each(|(owner, partitions)| cx.send(owner, Message::Pull { ring, partitions }));
    }

    fn placement(&self, partition: Partition) -> &Placement {
        self.view.table.get(partition).expect("a partition that is gained is in the table")
    }

    /// Whether enough old owners of each partition have sent their copies. All of them use this version of the ring. At
    /// least one of them has each write completed under an earlier version, and the others are too few for a quorum.
    fn has_pulled(&self, cx: &Context<Self>) -> bool {
        let from = |(partition, from): (&Partition, &Tally)| from.count_among(&self.placement(*partition).owners);
        let reached = |fence: u32| self.pulled.iter().all(|pulled| from(pulled) >= fence);

        let has_pulled = reached(cx.config().fence());
        planted!(cx, Bug::OneSourceSuffices => let has_pulled = has_pulled || reached(1));
        planted!(cx, Bug::FenceForgetsReaders => let has_pulled =
            has_pulled || reached(cx.config().copies - cx.config().writes + 1));
        planted!(cx, Bug::ServesBeforeTransfer => let has_pulled = true);
        has_pulled
    }

    fn report_complete(&mut self, cx: &mut Context<Self>) {
        let ring = self.view.ring;
        if cx.stable().transferred != ring {
            cx.write(Change::Transferred { ring });
        }
        self.send_or_handle(cx.config().master, Message::Complete { ring }, cx);
    }

    /// Sends all copies of the partitions to a new owner.
    pub(super) fn on_pull(
        &mut self,
        from: NodeId,
        ring: RingVersion,
        partitions: Vec<Partition>,
        cx: &mut Context<Self>,
    ) {
        if !self.has_same_ring(ring, from, cx) {
            return;
        }

        // The old owner keeps its copies. The message may be lost, or the new owner may crash.
        let wanted = |key: &Key| partitions.contains(&cx.config().partition_of(*key));
        let copies = cx.stable().copies().filter(|(key, _)| wanted(key));
        let copies = copies.map(|(key, copy)| (key, copy.clone())).collect();
        cx.send(from, Message::Transfer { ring, partitions, copies });
        planted!(cx, Bug::DropsBeforeHandover if !self.copies_where(Self::is_leaving, cx).is_empty() =>
            self.drop_copies(Self::is_leaving, cx));
    }

    /// Merges the copies from an old owner.
    pub(super) fn on_transfer(
        &mut self,
        from: NodeId,
        ring: RingVersion,
        partitions: &[Partition],
        copies: &[(Key, Register<Value>)],
        cx: &mut Context<Self>,
    ) {
        // A transfer for an earlier ring lacks the writes since then.
        let is_current = ring == self.view.ring;
        planted!(cx, Bug::EarlierTransferCounted => let is_current = true);
        if !is_current || self.pulled.is_empty() {
            return;
        }

        copies.iter().for_each(|(key, copy)| self.merge_copy(*key, copy, cx));
        for partition in partitions {
            if let Some(heard) = self.pulled.get_mut(partition) {
                heard.add(from);
            }
        }
        if self.has_pulled(cx) {
            self.report_complete(cx);
        }
    }

    /// Deletes the copies of partitions that this node no longer owns. The master removes an owner from the ring only
    /// after enough other owners have every write.
    pub(super) fn drop_unowned_copies(&mut self, cx: &mut Context<Self>) {
        planted!(cx, Bug::EvictedKeepsCopies
            if !self.view.members.contains(&cx.id()) && cx.stable().copies().count() > 0 => return);
        self.drop_copies(|placement, me| !placement.moves() && !placement.has(me), cx);
    }

    /// Returns the keys that this node stores in partitions whose placement satisfies `is_meant`, by partition.
    fn copies_where(
        &self,
        is_meant: impl Fn(&Placement, NodeId) -> bool,
        cx: &Context<Self>,
    ) -> SortedMap<Partition, Vec<Key>> {
        let mut meant: SortedMap<Partition, Vec<Key>> = SortedMap::new();
        for (key, _) in cx.stable().copies() {
            let partition = cx.config().partition_of(key);
            if is_meant(self.placement(partition), cx.id()) {
                meant.entry(partition).or_default().push(key);
            }
        }
        meant
    }

    fn drop_copies(&mut self, is_dropped: impl Fn(&Placement, NodeId) -> bool, cx: &mut Context<Self>) {
        let dropped = self.copies_where(is_dropped, cx);
        dropped.into_iter().for_each(|(partition, keys)| cx.write(Change::Drop { partition, keys }));
    }
}

//! The master, which alone decides about the ring and numbers its versions.
//!
//! "An auxiliary configuration master" keeps the configurations in one order (Lamport, Malkhi & Zhou 2009, section 3).
//! It takes no part in reads and writes, so they continue while it is down. As in Riak, the ring is a table of
//! partitions with their owners. While it changes, the table also contains the next owners.
//!
//! A change takes two versions. In the first one, both lists of owners count for each partition that moves. After all
//! new owners have their data, the second version contains only the new lists. If new owners crash in the meantime, the
//! master replaces the change by another one.

use crate::families::replicated_store::{Partition, Placement, RingVersion, StoreFact, Table};
use crate::hash_table::{Change, Config, HashTable, RingView, Timer};
use splitbrain_core::node::{Context, NodeId, SortedSet};
use splitbrain_parts::quorum::Tally;
use std::sync::Arc;

impl RingView {
    /// Returns the ring at the start.
    pub(super) fn first(config: &Config, nodes: u32, salt: u64) -> Self {
        let members = config.first_members(nodes);
        let ring = config.ring(&members, salt);
        let owners = |partition: u32| ring.preference_list(u64::from(partition), config.copies);
        let placements = (0..config.partitions).map(|p| Placement { owners: owners(p), next: Vec::new() });
        let table = Table::new(placements.collect());
        RingView { ring: RingVersion::FIRST, members, joining: None, table }
    }

    /// Returns the next version on the way to the given members. If no partition moves, the change is complete at once.
    fn towards(&self, target: SortedSet<NodeId>, config: &Config, salt: u64) -> Self {
        let ring = config.ring(&target, salt);
        let placement = |(partition, placement): (Partition, &Placement)| {
            let owners = placement.owners.clone();
            let next = ring.preference_list(u64::from(partition.0), config.copies);
            let moves = next.iter().any(|node| !owners.contains(node));
            Placement { owners, next: if moves { next } else { Vec::new() } }
        };
        let table = Table::new(self.table.iter().map(placement).collect());
        let (members, joining) = if table.moves() { (self.members.clone(), Some(target)) } else { (target, None) };
        RingView { ring: self.ring.next(), members, joining, table }
    }

    /// Returns the version that completes a change to the given members.
    fn completed(&self, target: SortedSet<NodeId>) -> Self {
        let placement = |(_, placement): (Partition, &Placement)| {
            let owners = if placement.moves() { &placement.next } else { &placement.owners };
            Placement { owners: owners.clone(), next: Vec::new() }
        };
        let table = Table::new(self.table.iter().map(placement).collect());
        RingView { ring: self.ring.next(), members: target, joining: None, table }
    }

    /// Whether all nodes that gain a partition have reported that they are complete.
    fn all_gained(&self, complete: &Tally) -> bool {
        self.table
            .iter()
            .filter(|(_, placement)| placement.moves())
            .flat_map(|(_, placement)| placement.next.iter().map(move |node| (node, placement)))
            .all(|(node, placement)| !placement.gains(*node) || complete.has(*node))
    }
}

impl HashTable {
    /// Runs at the master after each round of gossip: checks which nodes are alive, and decides about the ring.
    pub(super) fn review_ring(&mut self, cx: &mut Context<Self>) {
        if cx.id() != cx.config().master {
            return;
        }

        cx.fact(StoreFact::Reviewed { ring: self.view.ring });
        self.review_dead(cx);

        if self.is_as_wanted(cx) {
            return;
        }

        let target = self.target(cx);
        let view = self.view.clone();
        match &view.joining {
            None if self.may_not_know(&target, cx) => {}
            None if target != view.members => self.decide(view.towards(target, cx.config(), cx.salt()), cx),
            None => {}
            Some(joining) if view.all_gained(&self.complete) => self.decide(view.completed(joining.clone()), cx),
            // Waiting for a crashed node could take forever. If it returns, it joins again later.
            Some(joining) if target != *joining && joining.iter().any(|node| self.dead.contains(node)) => {
                self.decide(view.towards(target, cx.config(), cx.salt()), cx);
            }
            Some(_) => {}
        }
    }

    /// Returns whether the target has a new node that may be long dead. After a restart, the master takes the last
    /// heartbeat of such a node for news, and suspects it only later.
    fn may_not_know(&self, target: &SortedSet<NodeId>, cx: &Context<Self>) -> bool {
        let rounds = self.heard[cx.id().index()].beat as u32;
        let has_restarted = cx.stable().generation > 1 && rounds <= cx.config().suspect_after.saturating_mul(2);
        has_restarted && target.iter().any(|node| !self.view.members.contains(node))
    }

    fn review_dead(&mut self, cx: &mut Context<Self>) {
        for node in NodeId::all(cx.nodes()) {
            let dead = self.heard[node.index()].silent > cx.config().suspect_after;
            if dead == self.dead.contains(&node) {
                continue;
            }
            if dead {
                self.dead.insert(node)
            } else {
                self.dead.remove(&node)
            };
            cx.fact(StoreFact::Suspected { node, dead });
        }
    }

    /// Returns whether the ring is at rest, and consists of the wanted nodes, which are all alive. It usually is.
    fn is_as_wanted(&self, cx: &Context<Self>) -> bool {
        let members = &self.view.members;
        let are_wanted = match &cx.stable().wanted {
            Some(wanted) => wanted == members,
            None => cx.config().members.is_none() && members.len() == cx.nodes() as usize,
        };
        let are_enough = members.len() >= cx.config().copies as usize;
        are_wanted && are_enough && self.view.joining.is_none() && !self.dead.iter().any(|node| members.contains(node))
    }

    /// Returns the members that the ring should have: the wanted nodes that are alive. If they are too few for all
    /// copies, other running nodes join. If these are still too few, crashed nodes remain, because they may return.
    fn target(&self, cx: &Context<Self>) -> SortedSet<NodeId> {
        let first = || cx.config().first_members(cx.nodes());
        let wanted = cx.stable().wanted.clone().unwrap_or_else(first);
        let alive = |node: &NodeId| !self.dead.contains(node);
        let mut target: SortedSet<NodeId> = wanted.iter().copied().filter(alive).collect();
        let present = self.view.members.iter().copied();
        let spare = NodeId::all(cx.nodes()).filter(alive).chain(present).chain(wanted);
        for node in spare {
            if target.len() >= cx.config().copies as usize {
                break;
            }
            target.insert(node);
        }
        target
    }

    fn decide(&mut self, view: RingView, cx: &mut Context<Self>) {
        assert_eq!(cx.id(), cx.config().master, "only the master numbers the versions of the ring");

        // Reports of complete transfers are about the previous version.
        let view = Arc::new(view);
        self.complete = Tally::default();
        cx.write(Change::Adopt(view.clone()));
        self.switch_ring(view, cx);
    }

    /// Records at the master that a node has received all data that it gains.
    pub(super) fn on_complete(&mut self, from: NodeId, ring: RingVersion) {
        if ring == self.view.ring {
            self.complete.add(from);
        }
    }

    /// Sets the timer for the next membership change of the administrator.
    pub(super) fn set_administrator_timer(&self, cx: &mut Context<Self>) {
        if let Some(administrator) = &cx.config().administrator
            && cx.id() == cx.config().master
        {
            cx.set_timer(Timer::Administrator, administrator.every);
        }
    }

    pub(super) fn choose_members(&mut self, cx: &mut Context<Self>) {
        let Some(administrator) = &cx.config().administrator else { return };
        let chosen = cx.choose(administrator.sets.len() as u64) as usize;
        cx.write(Change::Want(administrator.sets[chosen].iter().copied().collect()));
        self.set_administrator_timer(cx);
    }
}

//! The epochs of a master and its asynchronous replica.

use crate::families::mutual_exclusion::invariants::place;
use crate::families::mutual_exclusion::{Fence, Lock};
use splitbrain_core::node::{Nanos, NodeId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// What the checks know about the roles of the servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Failover {
    /// The time for which a master must be silent before a replica takes over.
    silence: Nanos,
    /// The epoch on each server's disk, if it is not 0.
    epochs: SortedMap<NodeId, u64>,
    /// The master of each epoch. The first node is that of epoch 0.
    masters: SortedMap<u64, NodeId>,
    /// For each replica, a time at or after which it has heard from a master.
    heard: SortedMap<NodeId, Nanos>,
    /// The highest token of each lock, and the epoch of its grant.
    highest: SortedMap<Lock, (Fence, u64)>,
}

impl Failover {
    pub(super) fn new(silence: Nanos) -> Self {
        Failover {
            silence,
            epochs: SortedMap::new(),
            masters: [(0, NodeId::new(0))].into_iter().collect(),
            heard: SortedMap::new(),
            highest: SortedMap::new(),
        }
    }

    fn epoch_of(&self, server: NodeId) -> u64 {
        self.epochs.get(&server).copied().unwrap_or(0)
    }

    pub(super) fn promoted(&mut self, server: NodeId, epoch: u64, results: &mut CheckResults) {
        let is_new = epoch > self.epoch_of(server) && !self.masters.contains_key(&epoch);
        results.require(place::ORDERLY_FAILOVER, is_new, || {
            evidence!("epoch-reused", "{server} became the master of epoch {epoch}, which is not a new one")
        });
        self.epochs.insert(server, epoch);
        self.masters.insert(epoch, server);

        if let Some(now) = results.true_time()
            && let Some(heard) = self.heard.get(&server)
        {
            results.require(place::ORDERLY_FAILOVER, now >= *heard + self.silence, || {
                evidence!(
                    "took-over-early",
                    "{server} took over at {now}, but it has heard from the master since {heard}"
                )
            });
        }
    }

    pub(super) fn followed(&mut self, server: NodeId, epoch: u64, results: &mut CheckResults) {
        let own = self.epoch_of(server);
        results.require(place::ORDERLY_FAILOVER, epoch >= own, || {
            evidence!("old-epoch", "{server} copied the keys of epoch {epoch}, but it was already in epoch {own}")
        });
        self.epochs.insert(server, epoch);
    }

    /// Notes that a replica has copied the key of an attempt that began at this time.
    pub(super) fn inherited(&mut self, server: NodeId, began: Nanos) {
        let heard = self.heard.entry(server).or_default();
        *heard = began.max(*heard);
    }

    pub(super) fn granted(&mut self, server: NodeId, lock: Lock, fence: Fence, results: &mut CheckResults) {
        let epoch = self.epoch_of(server);
        results.require(place::ORDERLY_FAILOVER, self.masters.get(&epoch) == Some(&server), || {
            evidence!("not-master", "{server} granted {lock}, but it is not the master of its epoch {epoch}")
        });

        // A former master may still grant locks. Its tokens must stay below those of its successor.
        let (highest, of_epoch) = self.highest.get(&lock).copied().unwrap_or_default();
        results.require(
            place::ORDERLY_FAILOVER,
            epoch == of_epoch || epoch.cmp(&of_epoch) == fence.cmp(&highest),
            || {
                evidence!(
                    "token-reused",
                    "{server} granted {lock} with {fence} in epoch {epoch}, but epoch {of_epoch} has used {highest}"
                )
            },
        );
        self.highest.insert(lock, (fence, epoch).max((highest, of_epoch)));
    }
}

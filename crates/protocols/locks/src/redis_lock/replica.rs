//! Asynchronous replication and failover: a replica copies the keys of the master and takes over if it is silent.
//!
//! Redis Sentinel does the same with more processes. The master answers before the replica knows of a lock, so a
//! failover can forget the last locks. "There is a race condition with this model: Client A acquires the lock in the
//! master. The master crashes before the write to the key is transmitted to the replica." (Redis documentation)

use crate::families::mutual_exclusion::{Fence, Lock, Owner};
use crate::parts::critical_section::{Change, Cx, Key, KeyChange, Locking, Server, Timer as At};
use crate::redis_lock::{Message, Redis, Timer};
use splitbrain_core::node::{NodeId, SortedMap};

/// Returns the master of an epoch. The two servers take turns, and the first one begins.
pub(super) fn master_of(epoch: u64) -> NodeId {
    NodeId::new((epoch % 2) as u32)
}

/// Returns the other one of the two servers.
pub(super) fn other(server: NodeId) -> NodeId {
    master_of(server.index() as u64 + 1)
}

impl Redis {
    /// Returns whether this server believes that it is the master.
    pub(super) fn is_master(cx: Cx<'_, '_, Self>) -> bool {
        master_of(cx.stable().lock.epoch()) == cx.id()
    }

    /// Steps down if a crash has come between the tokens of a new master and its epoch. As a master, this server would
    /// count on from these tokens, and grant the same ones as the new master.
    pub(super) fn finish_demotion(cx: Cx<'_, '_, Self>) {
        if Self::is_master(cx) && Self::has_later_tokens(cx) {
            let disk = &cx.stable().lock;
            let (epoch, keys) = (disk.epoch() + 1, disk.keys().collect());
            cx.write(Change::Lock(KeyChange::Copied { epoch, keys, dropped: Vec::new() }));
        }
    }

    /// Steps down if the resource has rejected the latest token of a lock. Only a successor can have granted a higher
    /// one. If that is lost before any of its copies arrives, this server takes over again, with higher tokens still.
    pub(super) fn step_down_if_fenced(owner: Owner, cx: Cx<'_, '_, Self>) {
        if !Self::is_master(cx) {
            return;
        }

        // An inherited key proves nothing: the former master may have granted the lock again.
        let disk = &cx.stable().lock;
        let is_own_grant = |key: &Key| key.owner == owner && key.fence > Fence::before(disk.epoch());
        let Some((lock, _)) = disk.keys().find(|(_, key)| is_own_grant(key)) else { return };

        let (epoch, keys) = (disk.epoch() + 1, disk.keys().filter(|(other, _)| *other != lock).collect());
        cx.write(Change::Lock(KeyChange::Copied { epoch, keys, dropped: vec![(lock, owner)] }));
        Self::start_replication(cx);
    }

    /// Returns whether this server has stored a token of a later epoch than its own.
    fn has_later_tokens(cx: Cx<'_, '_, Self>) -> bool {
        let disk = &cx.stable().lock;
        disk.fences().any(|(_, fence)| fence > Fence::before(disk.epoch() + 1))
    }

    /// Starts to send copies, or to wait for them.
    pub(super) fn start_replication(cx: Cx<'_, '_, Self>) {
        let Some(failover) = cx.config().failover else { return };
        if !Self::shared(cx.config()).is_server(cx.id()) {
            return;
        }
        if Self::is_master(cx) {
            assert!(!Self::has_later_tokens(cx), "a master would count on from the tokens of its successor");
            Self::copy(cx);
            cx.set_timer(At::Lock(Timer::Copy), cx.config().copy_interval());
        } else {
            cx.set_timer(At::Lock(Timer::Failover), failover);
        }
    }

    /// Sends all keys to the replica. The master does not wait for an answer.
    pub(super) fn copy(cx: Cx<'_, '_, Self>) {
        if cx.config().failover.is_none() {
            return;
        }
        let disk = &cx.stable().lock;
        let (epoch, keys, fences) = (disk.epoch(), disk.keys().collect(), disk.fences().collect());
        Self::tell(other(cx.id()), Message::Copy { epoch, keys, fences }, cx);
    }

    /// The master is alive, and sends its keys again in case a message was lost.
    pub(super) fn on_copy_timer(cx: Cx<'_, '_, Self>) {
        if Self::is_master(cx) {
            Self::start_replication(cx);
        }
    }

    /// The master has been silent for too long.
    pub(super) fn on_failover(cx: Cx<'_, '_, Self>) {
        if !Self::is_master(cx) {
            let epoch = cx.stable().lock.epoch() + 1;
            cx.write(Change::Lock(KeyChange::Promoted { epoch }));
            Server::recover(cx);
            Self::start_replication(cx);
        }
    }

    /// Replaces the keys with those of the master. A master that is replaced learns it in this way.
    pub(super) fn on_copy(epoch: u64, keys: Vec<(Lock, Key)>, fences: &[(Lock, Fence)], cx: Cx<'_, '_, Self>) {
        let disk = &cx.stable().lock;
        let known: SortedMap<Lock, Fence> = disk.fences().collect();
        let is_old = epoch < disk.epoch();
        let is_new = |(lock, fence): &&(Lock, Fence)| known.get(lock).is_none_or(|known| known < fence);
        let raised: Vec<(Lock, Fence)> = fences.iter().filter(is_new).copied().collect();
        let dropped: Vec<(Lock, Owner)> = disk
            .keys()
            .filter(|(lock, key)| !keys.iter().any(|(copied, new)| copied == lock && new.owner == key.owner))
            .map(|(lock, key)| (lock, key.owner))
            .collect();
        let same = disk.keys().eq(keys.iter().copied());
        for (lock, fence) in raised {
            cx.write(Change::Lock(KeyChange::Raised { lock, fence }));
        }
        if Self::is_master(cx) && epoch <= cx.stable().lock.epoch() {
            // An earlier master does not know yet that it was replaced.
            return Self::copy(cx);
        }
        if is_old {
            return;
        }
        if !same || epoch > cx.stable().lock.epoch() {
            cx.write(Change::Lock(KeyChange::Copied { epoch, keys, dropped }));
        }
        Self::start_replication(cx);
    }
}

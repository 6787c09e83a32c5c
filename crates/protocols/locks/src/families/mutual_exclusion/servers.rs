//! The locks as their servers have given them.

use crate::families::mutual_exclusion::invariants::place;
use crate::families::mutual_exclusion::snapshots::{Snapshots, snapshot_in};
use crate::families::mutual_exclusion::{Fence, Lock, LockFact, Owner};
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::{Evidence, evidence, phrase};
use splitbrain_core::spec::oracle::CheckResults;

/// What the checks know about the lock servers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Servers {
    pub(super) kind: Kind,
    /// Each lock at each server.
    locks: SortedMap<(NodeId, Lock), Served>,
    /// Replicas: the last grant of each lock at any of them.
    latest: SortedMap<Lock, (Fence, Owner)>,
    /// Replicas: the locks in each snapshot.
    snapshots: Snapshots<Vec<(Lock, Served)>>,
    /// The clients that have been given a lock, until they leave it.
    entitled: SortedSet<Owner>,
    /// For each lock, the last client that has gone, and the one that was woken.
    woken: SortedMap<Lock, (Owner, Owner)>,
}

/// What kind of servers a protocol has.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Kind {
    /// Whether the servers are replicas of one service. Each of them repeats its history after a restart.
    pub(super) replicated: bool,
    /// Whether a server ends a lock whose time has run out. Otherwise, the next client does.
    pub(super) servers_expire_locks: bool,
}

/// What the checks know about a lock at one server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Served {
    /// The owner to which this server has granted the lock.
    held: Option<Owner>,
    /// The owner that this server has copied from a master.
    inherited: Option<Owner>,
    /// The clients that wait for the lock, in the order in which they came.
    queue: Vec<Owner>,
    /// The highest fencing token so far.
    fence: Fence,
}

impl Served {
    fn free(&mut self) {
        self.held = None;
        self.inherited = None;
    }

    /// Removes a client from the queue, once.
    fn leave_queue(&mut self, owner: Owner) {
        if let Some(place) = self.queue.iter().position(|waiter| *waiter == owner) {
            self.queue.remove(place);
        }
    }
}

impl Servers {
    /// Checks a fact of a lock server.
    pub(super) fn check(&mut self, node: NodeId, fact: &LockFact, results: &mut CheckResults) {
        match *fact {
            LockFact::Queued { lock, owner } => self.served(node, lock).queue.push(owner),
            LockFact::Dequeued { lock, owner } => self.served(node, lock).leave_queue(owner),
            LockFact::Woken { lock, owner, gone } => self.wake(lock, owner, gone, results),
            LockFact::Granted { lock, owner, fence, expires } => {
                let lasting = || evidence!("no-expiry", "{node} gave {lock} to {owner} forever: it has no expiry time");
                results.check(place::LOCKS_EXPIRE, expires.then_some(()).ok_or_else(lasting));
                self.grant(node, lock, (fence, owner), results);
            }
            LockFact::Released { lock, owner, by } => {
                self.served(node, lock).free();
                let foreign = || {
                    evidence!("released-by-other", "{node} released {lock}, which {owner} held, at the request of {by}")
                };
                results.check(place::OWNER_ONLY_RELEASE, (owner == by).then_some(()).ok_or_else(foreign));
            }
            LockFact::Expired { lock, .. } | LockFact::Dropped { lock, .. } => self.served(node, lock).free(),
            LockFact::Acquired { lock, owner, .. } => {
                let unfounded =
                    || evidence!("not-granted", "{owner} uses {lock}, but no server has given it to {owner}");
                let is_entitled = self.entitled.contains(&owner);
                results.check(place::GRANTED_BEFORE_USE, is_entitled.then_some(()).ok_or_else(unfounded));
            }
            LockFact::Left { owner, .. } => drop(self.entitled.remove(&owner)),
            LockFact::Inherited { lock, owner } => self.served(node, lock).inherited = Some(owner),
            LockFact::Raised { lock, fence } => {
                let served = self.served(node, lock);
                served.fence = served.fence.max(fence);
            }
            LockFact::Logged { ref fact } => {
                if let Some(index) = snapshot_in(fact) {
                    self.snapshots.store(node, index, self.locks_of(node));
                    self.load_snapshot(node);
                }
            }
            _ => {}
        }
    }

    /// Returns the owner of a lock at a server.
    pub(super) fn holder(&self, server: NodeId, lock: Lock) -> Option<Owner> {
        self.locks.get(&(server, lock)).and_then(|served| served.held.or(served.inherited))
    }

    /// Returns the number of servers that have stored this token of a lock, or a higher one.
    pub(super) fn knowing(&self, servers: u32, lock: Lock, fence: Fence) -> usize {
        let knows = |server: &NodeId| self.locks.get(&(*server, lock)).is_some_and(|served| served.fence >= fence);
        NodeId::all(servers).filter(knows).count()
    }

    fn served(&mut self, server: NodeId, lock: Lock) -> &mut Served {
        self.locks.entry((server, lock)).or_default()
    }

    fn grant(&mut self, node: NodeId, lock: Lock, (fence, owner): (Fence, Owner), results: &mut CheckResults) {
        let served = self.served(node, lock);
        results.check(place::NO_GRANT_WHILE_HELD, vacant(node, lock, owner, served.held.or(served.inherited)));
        served.held = Some(owner);

        if let Some(first) = served.queue.first().copied() {
            let unfair = || evidence!("out-of-turn", "{node} gave {lock} to {owner}, but {first} has waited longer");
            results.check(place::FIRST_COME_FIRST_SERVED, (first == owner).then_some(()).ok_or_else(unfair));
            served.leave_queue(owner);
        }

        let before = served.fence;
        served.fence = fence.max(before);
        let low = || {
            evidence!("token-reused", "{node} gave {lock} to {owner} with the token {fence}, but {before} came before")
        };
        results.check(place::FENCES_INCREASE, (fence > before).then_some(()).ok_or_else(low));

        if self.kind.replicated {
            let (last, other) = self.latest.get(&lock).copied().unwrap_or((Fence::default(), owner));
            let twice = || {
                evidence!("token-reused", "{node} gave {lock} to {owner} with the token {fence}, but {other} has it")
            };
            let is_unique = fence != last || owner == other;
            results.check(place::FENCES_INCREASE, is_unique.then_some(()).ok_or_else(twice));
            if fence <= last {
                // Another replica has executed this grant before.
                return;
            }
            self.latest.insert(lock, (fence, owner));
        }
        self.entitled.insert(owner);
    }

    fn wake(&mut self, lock: Lock, owner: Owner, gone: Owner, results: &mut CheckResults) {
        let before = self.woken.insert(lock, (gone, owner));
        let result = match before {
            Some((last, other)) if last == gone && other != owner => {
                Err(evidence!("herd", "{gone} has left the queue of {lock}, and this woke both {other} and {owner}"))
            }
            Some(_) | None => Ok(()),
        };
        results.check(place::ONE_WAKE_UP, result);
    }

    fn locks_of(&self, node: NodeId) -> Vec<(Lock, Served)> {
        let own = self.locks.iter().filter(|((server, _), _)| *server == node);
        own.map(|((_, lock), served)| (*lock, served.clone())).collect()
    }

    /// Replaces what a server knows by its snapshot, or by an empty state.
    fn load_snapshot(&mut self, node: NodeId) {
        self.locks.retain(|(server, _), _| *server != node);
        for (lock, served) in self.snapshots.of(node).into_iter().flatten() {
            self.locks.insert((node, *lock), served.clone());
        }
    }

    /// Forgets what a replica had only in memory.
    pub(super) fn restart(&mut self, node: NodeId) {
        if self.kind.replicated {
            self.load_snapshot(node);
        }
    }

    /// Forgets what a server's disk may have lost.
    pub(super) fn lose(&mut self, node: NodeId) {
        self.snapshots.lose(node);
        self.load_snapshot(node);
    }

    /// Every lock must be released or expire, and nobody may be left in a queue.
    pub(super) fn is_quiescent(&self, survivors: &[bool]) -> Result<(), Evidence> {
        for ((server, lock), served) in self.locks.iter().filter(|((server, _), _)| survivors[server.index()]) {
            if let Some(owner) = served.queue.first() {
                return Err(phrase!("{owner} still waits for {lock} at {server}"));
            }
            if let Some(owner) = served.held.filter(|_| self.kind.servers_expire_locks) {
                return Err(phrase!("{owner} still holds {lock} at {server}"));
            }
        }
        Ok(())
    }
}

/// Checks that a lock had no owner.
fn vacant(server: NodeId, lock: Lock, owner: Owner, held: Option<Owner>) -> Result<(), Evidence> {
    match held {
        Some(other) if other != owner => {
            Err(evidence!("two-holders", "{server} gave {lock} to {owner} while {other} held it"))
        }
        Some(_) | None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::families::mutual_exclusion::MutualExclusion;
    use splitbrain_core::spec::family::FamilySpec;

    const LOCK: Lock = Lock(0);

    fn owner(number: u32) -> Owner {
        Owner { node: NodeId::new(3), life: 1, number }
    }

    /// Lets each node give the lock with a fencing token, and returns the evidence of a violation.
    fn grants(steps: &[(u32, u32, u64)], restart: Option<u32>) -> Option<Evidence> {
        let kind = Kind { replicated: true, servers_expire_locks: true };
        let mut servers = Servers { kind, ..Servers::default() };
        let mut results = CheckResults::new(MutualExclusion::INVARIANTS, &[]);
        for (node, to, fence) in steps {
            let (lock, node, owner) = (LOCK, NodeId::new(*node), owner(*to));
            servers.check(node, &LockFact::Granted { lock, owner, fence: Fence(*fence), expires: true }, &mut results);
            servers.check(node, &LockFact::Released { lock, owner, by: owner }, &mut results);
            restart.into_iter().for_each(|node| servers.restart(NodeId::new(node)));
        }
        results.violated.map(|(_, evidence)| evidence)
    }

    #[test]
    fn replicas_must_agree_on_every_grant() {
        assert_eq!(grants(&[(0, 1, 1), (0, 2, 2), (1, 1, 1), (1, 2, 2)], None), None);
        let split = grants(&[(0, 1, 1), (1, 2, 1)], None).unwrap();
        assert_eq!(split, "n2 gave l1 to o4.1.2 with the token f1, but o4.1.1 has it");
    }

    #[test]
    fn a_replica_repeats_its_history_after_a_restart() {
        let again = [(0, 1, 1), (0, 2, 2), (0, 1, 1)];
        assert_eq!(grants(&again, Some(0)), None);
        assert!(grants(&again, None).unwrap().contains("f2 came before"));
    }
}

//! Locks on the keys of a site: two-phase locking that prevents deadlocks.
//!
//! **Wait-die.** Rosenkrantz, Stearns & Lewis, *System Level Concurrency Control for Distributed Database Systems*
//! (1978). A transaction waits only for younger ones. If an older transaction is in the way, it aborts ("dies"). There
//! is therefore never a circle of waiting transactions, not even across sites. An aborted transaction keeps its age
//! when it is tried again, so at some point it is the oldest.
//!
//! The same paper describes wound-wait, where an older transaction aborts the younger one that holds the lock. A
//! transaction that has voted for a commit cannot be aborted, and here nearly all lock holders have. This is why we use
//! wait-die.
//!
//! A transaction requests all locks at a site together, and gets either all of them or none. Conflicting transactions
//! cannot overtake one that waits.

use splitbrain_core::node::SortedMap;
use splitbrain_families::atomic_commit::{Key, Step, Txn};
/// The result of a request for locks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Asked {
    /// The transaction now holds the locks.
    Granted,
    /// The transaction waits until younger ones release their locks. [`Locks::release`] then returns it.
    Waits,
    /// An older transaction is in the way.
    Dies,
}

/// The locks that a transaction requests.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Claim {
    age: Txn,
    /// The keys, and whether the lock is exclusive.
    keys: SortedMap<Key, bool>,
}

impl Claim {
    fn new(age: Txn, steps: &[Step]) -> Self {
        let mut keys = SortedMap::new();
        for step in steps {
            *keys.entry(step.key()).or_insert(false) |= !step.only_reads();
        }
        Claim { age, keys }
    }

    fn conflicts(&self, other: &Claim) -> bool {
        self.keys.iter().any(|(key, alone)| other.keys.get(key).is_some_and(|theirs| *alone || *theirs))
    }
}

/// The locks of a site. They are lost in a crash. After a restart, prepared transactions lock their keys again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Locks {
    held: SortedMap<Txn, Claim>,
    /// The waiting transactions, in the order of their requests.
    queue: Vec<(Txn, Claim)>,
}

impl Locks {
    /// Requests the locks for these steps. `age` is the id that determines the age of the transaction.
    pub fn acquire(&mut self, txn: Txn, age: Txn, steps: &[Step]) -> Asked {
        let claim = Claim::new(age, steps);
        let waiting = self.queue.iter().map(|(_, other)| other);
        let mut in_the_way = self.held.values().chain(waiting).filter(|other| claim.conflicts(other)).peekable();
        if in_the_way.peek().is_none() {
            self.held.insert(txn, claim);
            return Asked::Granted;
        }
        if in_the_way.any(|other| other.age <= age) {
            return Asked::Dies;
        }
        self.queue.push((txn, claim));
        Asked::Waits
    }

    /// Locks the keys of a transaction again that was prepared before a restart.
    pub fn restore(&mut self, txn: Txn, age: Txn, steps: &[Step]) {
        self.held.insert(txn, Claim::new(age, steps));
    }

    /// Releases the locks of a transaction, or ends its wait. Returns the transactions that get their locks as a
    /// result, in order.
    pub fn release(&mut self, txn: Txn) -> Vec<Txn> {
        self.held.remove(&txn);
        if self.queue.is_empty() {
            return Vec::new();
        }
        self.queue.retain(|(waiting, _)| *waiting != txn);
        let mut granted = Vec::new();
        for (waiting, claim) in std::mem::take(&mut self.queue) {
            let ahead = self.queue.iter().map(|(_, other)| other);
            if self.held.values().chain(ahead).any(|other| claim.conflicts(other)) {
                self.queue.push((waiting, claim));
            } else {
                self.held.insert(waiting, claim);
                granted.push(waiting);
            }
        }
        granted
    }

    /// Returns the number of transactions that hold locks.
    pub fn holders(&self) -> usize {
        self.held.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::spec::family::FamilySpec;
    use splitbrain_families::atomic_commit::{AtomicCommit, Element};

    fn txn(number: u32) -> Txn {
        Txn { epoch: 1, number }
    }

    fn ask(locks: &mut Locks, number: u32, op: &str) -> Asked {
        locks.acquire(txn(number), txn(number), &AtomicCommit::parse_op(op).unwrap().steps)
    }

    #[test]
    fn the_older_waits_and_the_younger_dies() {
        let mut locks = Locks::default();
        assert_eq!(ask(&mut locks, 5, "append k1 1"), Asked::Granted);
        assert_eq!(ask(&mut locks, 7, "read k1"), Asked::Dies);
        assert_eq!(ask(&mut locks, 3, "read k1; append k2 1"), Asked::Waits);
        assert_eq!(ask(&mut locks, 4, "read k2"), Asked::Dies, "behind an older one that waits");
        assert_eq!(ask(&mut locks, 2, "read k2"), Asked::Waits, "behind a younger one that waits");
        assert_eq!(ask(&mut locks, 9, "read k3"), Asked::Granted);
        assert_eq!(locks.release(txn(5)), [txn(3)]);
        assert_eq!(locks.release(txn(3)), [txn(2)]);
        assert_eq!(locks.release(txn(2)), []);
        assert_eq!(locks.holders(), 1);
    }

    #[test]
    fn readers_share_and_are_not_starved_of() {
        let mut locks = Locks::default();
        assert_eq!(ask(&mut locks, 5, "read k1"), Asked::Granted);
        assert_eq!(ask(&mut locks, 6, "read k1"), Asked::Granted);
        assert_eq!(ask(&mut locks, 3, "append k1 1"), Asked::Waits);
        assert_eq!(ask(&mut locks, 7, "read k1"), Asked::Dies, "it would overtake a writer that waits");
        assert_eq!(locks.release(txn(5)), []);
        assert_eq!(locks.release(txn(6)), [txn(3)]);
    }

    #[test]
    fn who_comes_back_keeps_its_age() {
        let mut locks = Locks::default();
        let steps = [Step::Append(Key::List(0), Element(1))];
        assert_eq!(locks.acquire(txn(8), txn(2), &steps), Asked::Granted);
        assert_eq!(locks.acquire(txn(9), txn(1), &steps), Asked::Waits);
        assert_eq!(locks.acquire(txn(10), txn(2), &steps), Asked::Dies, "another attempt of the holder");
        assert_eq!(locks.release(txn(9)), [], "who waited is gone");
        locks.restore(txn(8), txn(2), &steps);
        assert_eq!(locks.release(txn(8)), []);
    }
}

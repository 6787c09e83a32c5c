//! A Redis server: keys that expire, each with the owner of a lock as its value.

use crate::families::mutual_exclusion::{Fence, Lock, LockFact, Owner};
use crate::parts::critical_section::{Change, Cx, Locking, Timer};
use splitbrain_core::node::{NotDurable, SortedMap, Stable};

/// A key with its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Key {
    /// The value: who holds the lock.
    pub owner: Owner,
    /// The fencing token of the grant.
    pub fence: Fence,
    /// Whether the key expires.
    pub expires: bool,
}

/// The keys on a server's disk.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Keys {
    keys: SortedMap<Lock, Key>,
    /// The last fencing token of each lock.
    fences: SortedMap<Lock, Fence>,
    /// How often the master has changed, with failover.
    epoch: u64,
}

/// A record of the disk: a change of one key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum KeyChange {
    /// The key is set.
    Set {
        /// The lock.
        lock: Lock,
        /// The value.
        key: Key,
    },
    /// The key gets an expiry time after it was set without one.
    Expires {
        /// The lock.
        lock: Lock,
    },
    /// The time to live has run out.
    Expired {
        /// The lock.
        lock: Lock,
        /// The last owner.
        owner: Owner,
    },
    /// The server learns of a higher fencing token.
    Raised {
        /// The lock.
        lock: Lock,
        /// The token.
        fence: Fence,
    },
    /// A server without a disk has forgotten all keys.
    Emptied,
    /// A replica becomes the master.
    Promoted {
        /// The new epoch.
        epoch: u64,
    },
    /// A replica has copied the keys of the master.
    Copied {
        /// The epoch of the master.
        epoch: u64,
        /// The keys.
        keys: Vec<(Lock, Key)>,
        /// The locks that were held here and no longer are, with their owners.
        dropped: Vec<(Lock, Owner)>,
    },
    /// The key is deleted.
    Deleted {
        /// The lock.
        lock: Lock,
        /// The last owner.
        owner: Owner,
        /// The client that asked for it.
        by: Owner,
    },
}

impl Stable for Keys {
    type Record = KeyChange;

    fn apply(&mut self, change: KeyChange) {
        match change {
            KeyChange::Set { lock, key } => {
                self.keys.insert(lock, key);
                self.fences.insert(lock, key.fence);
            }
            KeyChange::Expires { lock } => {
                if let Some(key) = self.keys.get_mut(&lock) {
                    key.expires = true;
                }
            }
            KeyChange::Raised { lock, fence } => {
                let known = self.fences.entry(lock).or_default();
                *known = fence.max(*known);
            }
            KeyChange::Emptied => self.keys.clear(),
            KeyChange::Promoted { epoch } => self.epoch = epoch,
            KeyChange::Copied { epoch, keys, .. } => {
                self.epoch = epoch;
                self.keys = keys.into_iter().collect();
            }
            KeyChange::Expired { lock, .. } | KeyChange::Deleted { lock, .. } => {
                self.keys.remove(&lock);
            }
        }
    }
}

impl Keys {
    /// Returns the key of a lock that is held.
    pub fn key(&self, lock: Lock) -> Option<Key> {
        self.keys.get(&lock).copied()
    }

    /// Returns how often the master has changed.
    pub fn epoch(&self) -> u64 {
        self.epoch
    }

    /// Iterates over the last fencing token of each lock.
    pub fn fences(&self) -> impl Iterator<Item = (Lock, Fence)> {
        self.fences.iter().map(|(lock, fence)| (*lock, *fence))
    }

    /// Returns how often the server has granted a lock: the highest number of all locks.
    pub fn highest_fence(&self) -> u64 {
        self.fences.values().map(|fence| fence.number()).max().unwrap_or(0)
    }

    /// Checks that the disk contains the grant that a server announces.
    ///
    /// # Errors
    /// If another owner has the lock, or none.
    pub fn check_grant(&self, lock: Lock, owner: Owner) -> Result<(), NotDurable> {
        let is_set = self.key(lock).is_some_and(|key| key.owner == owner);
        is_set.then_some(()).ok_or("the key is not on its disk")
    }

    /// Describes the locks that are held, with their owners.
    pub fn held(&self) -> Vec<String> {
        self.keys().map(|(lock, key)| format!("{lock} to {}", key.owner)).collect()
    }

    /// Iterates over all locks that are held.
    pub fn keys(&self) -> impl Iterator<Item = (Lock, Key)> {
        self.keys.iter().map(|(lock, key)| (*lock, *key))
    }
}

/// A mistake at the server or in its commands that a scenario can plant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyBug {
    /// `SET` without `NX`.
    SetWithoutNx,
    /// `DEL` without a look at the value.
    DeleteWithoutOwnerCheck,
    /// `GET` and then `DEL`, as two commands.
    GetThenDelete,
    /// `SET` without `PX`, followed by `PEXPIRE`.
    ExpirySetSeparately,
    /// The fencing tokens are only in memory.
    FenceNotPersisted,
}

/// A lock protocol whose servers are Redis servers.
pub trait KeyServer: Locking<Disk = Keys> {
    /// Returns the timer that ends the time to live of a key.
    fn expiry(lock: Lock) -> Self::Timer;
    /// Returns whether a mistake is planted, and counts that it acts now.
    fn makes_at_server(config: &Self::Config, bug: KeyBug) -> bool;
}

/// The volatile state of a Redis server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// The last fencing tokens since the server has started. Only a planted bug uses them.
    fences: SortedMap<Lock, Fence>,
}

impl Server {
    /// Sets the timers of the keys that expire. Each gets its full time to live again.
    pub fn recover<L: KeyServer>(cx: Cx<'_, '_, L>) {
        let locks: Vec<Lock> = cx.stable().lock.keys().filter(|(_, key)| key.expires).map(|(lock, _)| lock).collect();
        locks.into_iter().for_each(|lock| Self::expires::<L>(lock, cx));
    }

    fn expires<L: KeyServer>(lock: Lock, cx: Cx<'_, '_, L>) {
        cx.set_timer(Timer::Lock(L::expiry(lock)), L::time_to_live(cx.config()));
    }

    /// `SET lock owner NX PX ttl`, and counts the grant. Returns the fencing token, or `None` if another owner holds
    /// the lock.
    pub fn set<L: KeyServer>(&mut self, lock: Lock, owner: Owner, cx: Cx<'_, '_, L>) -> Option<Fence> {
        match cx.stable().lock.key(lock) {
            // The answer to an earlier attempt of the same owner was lost.
            Some(key) if key.owner == owner => Some(key.fence),
            Some(_) if !L::makes_at_server(cx.config(), KeyBug::SetWithoutNx) => {
                cx.fact(LockFact::Refused { lock, owner, renews: false });
                None
            }
            Some(_) | None => Some(self.grant::<L>(lock, owner, cx)),
        }
    }

    fn grant<L: KeyServer>(&mut self, lock: Lock, owner: Owner, cx: Cx<'_, '_, L>) -> Fence {
        let disk = &cx.stable().lock;
        // A new master may not know the last tokens of the old one, so it starts above all of them.
        let counted = disk.fences.get(&lock).copied().unwrap_or_default().max(Fence::before(disk.epoch));
        let in_memory = self.fences.get(&lock).copied().unwrap_or_default();
        let forgets = in_memory < counted && L::makes_at_server(cx.config(), KeyBug::FenceNotPersisted);
        let fence = if forgets { in_memory.next() } else { counted.next() };
        self.fences.insert(lock, fence);
        let expires = !L::makes_at_server(cx.config(), KeyBug::ExpirySetSeparately);
        cx.write(Change::Lock(KeyChange::Set { lock, key: Key { owner, fence, expires } }));
        if expires {
            Self::expires::<L>(lock, cx);
        }
        fence
    }

    /// Extends the time to live if the key still has this value. Returns whether it has.
    pub fn extend<L: KeyServer>(&mut self, lock: Lock, owner: Owner, cx: Cx<'_, '_, L>) -> bool {
        let Some(key) = cx.stable().lock.key(lock).filter(|key| key.owner == owner) else {
            cx.fact(LockFact::Refused { lock, owner, renews: true });
            return false;
        };

        if !key.expires {
            cx.write(Change::Lock(KeyChange::Expires { lock }));
        }
        Self::expires::<L>(lock, cx);
        true
    }

    /// Deletes the key if it still has the value of `by`, or in any case.
    pub fn delete<L: KeyServer>(&mut self, lock: Lock, by: Owner, in_any_case: bool, cx: Cx<'_, '_, L>) {
        let Some(Key { owner, .. }) = cx.stable().lock.key(lock) else { return };
        let makes = |bug| L::makes_at_server(cx.config(), bug);
        if owner == by || in_any_case && makes(KeyBug::GetThenDelete) || makes(KeyBug::DeleteWithoutOwnerCheck) {
            cx.write(Change::Lock(KeyChange::Deleted { lock, owner, by }));
            cx.cancel_timer(Timer::Lock(L::expiry(lock)));
        }
    }

    /// Returns whether clients release a lock with two commands, `GET` and `DEL`. This is a planted bug.
    pub fn takes_two_commands<L: KeyServer>(config: &L::Config) -> bool {
        L::makes_at_server(config, KeyBug::GetThenDelete)
    }

    /// Deletes a key whose time to live has run out.
    pub fn expire<L: KeyServer>(&mut self, lock: Lock, cx: Cx<'_, '_, L>) {
        if let Some(Key { owner, .. }) = cx.stable().lock.key(lock) {
            cx.write(Change::Lock(KeyChange::Expired { lock, owner }));
        }
    }
}

/// Emits the fact of a record.
pub fn fact_of_key(change: &KeyChange, emit: &mut impl FnMut(LockFact)) {
    match change {
        KeyChange::Set { lock, key: Key { owner, fence, expires } } => {
            emit(LockFact::Granted { lock: *lock, owner: *owner, fence: *fence, expires: *expires });
        }
        KeyChange::Expires { .. } | KeyChange::Emptied => {}
        KeyChange::Raised { lock, fence } => emit(LockFact::Raised { lock: *lock, fence: *fence }),
        KeyChange::Promoted { epoch } => emit(LockFact::Promoted { epoch: *epoch }),
        KeyChange::Copied { epoch, keys, dropped } => {
            emit(LockFact::Followed { epoch: *epoch });
            for (lock, owner) in dropped {
                emit(LockFact::Dropped { lock: *lock, owner: *owner });
            }
            for (lock, key) in keys {
                emit(LockFact::Inherited { lock: *lock, owner: key.owner });
            }
        }
        KeyChange::Expired { lock, owner } => emit(LockFact::Expired { lock: *lock, owner: *owner }),
        KeyChange::Deleted { lock, owner, by } => {
            emit(LockFact::Released { lock: *lock, owner: *owner, by: *by });
        }
    }
}

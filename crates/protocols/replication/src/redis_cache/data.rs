//! The data of a server: a store with keys that can expire.

use crate::families::asynchronous_replication::Write;
use splitbrain_core::node::{Digest, Nanos, RequestId, SortedMap};
use splitbrain_families::replicated_log::Command;
use splitbrain_families::store::{Element, Key, Reply};
use splitbrain_parts::machine::{Answer, Machine};
use splitbrain_parts::session::Standing;
use std::fmt;

/// All keys with their values and times, and the last request of each client.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Data {
    machine: Machine,
    /// The keys that have a value, each with the time at which it expires.
    keys: SortedMap<Key, Option<Nanos>>,
    /// The sum of the hashes of these times.
    times: u64,
}

/// Shows only the size, because traces contain copies of the data.
impl fmt::Debug for Data {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let count = self.keys.len();
        write!(f, "{count} {}", if count == 1 { "key" } else { "keys" })
    }
}

impl Data {
    /// Returns a hash of everything.
    pub(super) fn hash(&self) -> u64 {
        self.machine.hash().wrapping_add(self.times)
    }

    pub(super) fn standing(&self, request: RequestId) -> Standing<'_, Reply> {
        self.machine.standing(request)
    }

    pub(super) fn value(&self, key: Key) -> Vec<Element> {
        self.machine.value(key)
    }

    /// Returns the number of keys with a value.
    pub(super) fn len(&self) -> u32 {
        self.keys.len() as u32
    }

    /// Returns the key at this place among all keys with a value.
    pub(super) fn key(&self, place: usize) -> Option<Key> {
        self.keys.keys().nth(place).copied()
    }

    /// Iterates over the keys that expire, with their times.
    pub(super) fn expiring(&self) -> impl Iterator<Item = (Key, Nanos)> {
        self.keys.iter().filter_map(|(key, time)| Some((*key, (*time)?)))
    }

    /// Returns the time at which a key expires.
    pub(super) fn expires(&self, key: Key) -> Option<Nanos> {
        self.keys.get(&key).copied().flatten()
    }

    /// Executes a write. Returns the answer to the client, if there is one.
    pub(super) fn apply(&mut self, write: &Write) -> Option<Reply> {
        match write {
            Write::Execute { request, op, expires } => {
                let Answer::Reply(_, reply) = self.machine.apply(&Command::Apply(*request, *op)) else { return None };
                if reply != Reply::Swapped(false) {
                    self.set_time(op.key(), *expires);
                }
                Some(reply)
            }
            Write::Expire { key, .. } | Write::Evict(key) | Write::Invalidate { key, .. } => {
                self.machine.replace(*key, Vec::new());
                self.set_time(*key, None);
                None
            }
            Write::Fill { key, value, expires, .. } => {
                self.machine.replace(*key, value.clone());
                self.set_time(*key, *expires);
                None
            }
        }
    }

    /// Notes when a key expires, after its value has changed.
    fn set_time(&mut self, key: Key, expires: Option<Nanos>) {
        let hash = |time: Nanos| Digest::fingerprint(&(key, time));
        let is_there = !self.machine.value(key).is_empty();
        let before = if is_there { self.keys.insert(key, expires) } else { self.keys.remove(&key) };
        let after = expires.filter(|_| is_there).map_or(0, hash);
        self.times = self.times.wrapping_sub(before.flatten().map_or(0, hash)).wrapping_add(after);
    }
}

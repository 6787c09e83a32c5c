//! A register with several writers, built from a table with one entry per writer.
//!
//! Each copy of the register contains the last known write of every client, with a *version*. The value of the register
//! is the write with the highest version. A writer first collects copies, and then chooses a version above all that
//! they contain. The idea comes from Paul Vitányi & Baruch Awerbuch, *Atomic Shared Register Access by Asynchronous
//! Hardware* (1986). The variant with messages and quorums is from Hagit Attiya, Amotz Bar-Noy & Danny Dolev, *Sharing
//! Memory Robustly in Message-Passing Systems* (1995), and Nancy Lynch & Alexander Shvartsman, *Robust Emulation of
//! Shared Memory Using Dynamic Quorum-Acknowledged Broadcasts* (1997).
//!
//! **Repeated requests.** If a client gets no reply, it asks another node. The same write can therefore get two
//! versions. Where both are known, the lower one counts. Otherwise, a late attempt could get a version above that of a
//! newer write and bring back an overwritten value. The table is also a session table: a request that it contains does
//! not get a new version.
//!
//! **Why an overwritten value does not return.** Copies are always merged as a whole. If a copy contains a write *w*
//! with some version, it also contains everything that was collected for *w* when it got this version. Assume that a
//! write *r* was complete before *w* was requested. Then *r*, or a later write of its client, was among the collected
//! writes. Every copy that contains *w* therefore has *r* with a lower version than *w*, or does not have it at all.
//! After *w* is complete, every read finds *w*, because quorums intersect, or finds a later write of the same client,
//! for which the same is true. So *r* is not the value.
//!
//! The result of merging does not depend on the order or grouping of the copies, or on how often a copy is merged.

use splitbrain_core::node::{ClientId, RequestId, SortedMap};
/// The last write of a client, as a copy knows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Write<V> {
    /// The number of the request in the client's session.
    pub sequence: u32,
    /// The lowest known version of the write.
    pub version: u64,
    /// The written value.
    pub value: V,
}

impl<V> Write<V> {
    /// Keeps the later of two writes of a client, or the lower version of the same write.
    fn take_in(&mut self, other: Write<V>) {
        if other.sequence > self.sequence {
            *self = other;
        } else if other.sequence == self.sequence {
            self.version = self.version.min(other.version);
        }
    }
}

/// A copy of the register.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Register<V> {
    last: SortedMap<ClientId, Write<V>>,
}

impl<V> Default for Register<V> {
    fn default() -> Self {
        Register { last: SortedMap::new() }
    }
}

impl<V: Copy + Eq> Register<V> {
    /// Returns whether nothing has been written yet.
    pub fn is_empty(&self) -> bool {
        self.last.is_empty()
    }

    /// Returns whether the copy contains the request, or a later one of the same client.
    pub fn has(&self, request: RequestId) -> bool {
        self.last.get(&request.client).is_some_and(|write| write.sequence >= request.sequence)
    }

    /// Returns whether the copy contains a later request of the same client. Nobody waits for a reply to this one then.
    pub fn has_later(&self, request: RequestId) -> bool {
        self.last.get(&request.client).is_some_and(|write| write.sequence > request.sequence)
    }

    /// Returns the value with the highest version. If versions are equal, the client with the higher id wins.
    pub fn value(&self) -> Option<V> {
        self.last.iter().max_by_key(|(client, write)| (write.version, **client)).map(|(_, write)| write.value)
    }

    /// Returns a version above all versions in the copy.
    pub fn next_version(&self) -> u64 {
        self.last.values().map(|write| write.version).max().unwrap_or(0) + 1
    }

    /// Adds a write.
    pub fn write(&mut self, request: RequestId, version: u64, value: V) {
        self.take_in(request.client, Write { sequence: request.sequence, version, value });
    }

    /// Adds all writes of another copy.
    pub fn merge(&mut self, other: &Register<V>) {
        if self.is_empty() {
            *self = other.clone();
        } else if self.last.keys().eq(other.last.keys()) {
            // Most copies of a key have the same clients, so nothing has to be searched.
            self.last.values_mut().zip(other.last.values()).for_each(|(own, write)| own.take_in(*write));
        } else {
            other.last.iter().for_each(|(client, write)| self.take_in(*client, *write));
        }
    }

    /// Returns whether merging another copy would change nothing.
    pub(crate) fn covers(&self, other: &Register<V>) -> bool {
        other.last.iter().all(|(client, write)| {
            self.last.get(client).is_some_and(|own| {
                let mut merged = *own;
                merged.take_in(*write);
                merged == *own
            })
        })
    }

    /// Returns this copy with another one merged into it.
    #[must_use]
    pub fn merged(&self, other: &Register<V>) -> Self {
        let mut merged = self.clone();
        merged.merge(other);
        merged
    }

    fn take_in(&mut self, client: ClientId, write: Write<V>) {
        self.last.entry(client).or_insert(write).take_in(write);
    }

    /// Iterates over the last write of each client in the copy.
    pub fn writes(&self) -> impl Iterator<Item = RequestId> + '_ {
        self.last.iter().map(|(client, write)| RequestId { client: *client, sequence: write.sequence })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(client: u32, sequence: u32) -> RequestId {
        RequestId { client: ClientId::new(client), sequence }
    }

    fn with(base: &Register<u32>, client: u32, sequence: u32, version: u64) -> Register<u32> {
        let mut copy = base.clone();
        copy.write(request(client, sequence), version, client * 10 + sequence);
        copy
    }

    #[test]
    fn the_highest_version_is_the_value() {
        let first = with(&Register::default(), 1, 1, 1);
        let second = with(&first, 2, 1, first.next_version());
        assert_eq!((second.value(), second.next_version()), (Some(21), 3));
        assert!(second.has(request(1, 1)) && !second.has(request(1, 2)));
        let third = with(&second, 1, 2, 3);
        assert_eq!((third.value(), third.has_later(request(1, 1))), (Some(12), true));
        assert_eq!(third.merged(&first), third, "what it has taken in already changes nothing");
        assert_eq!(with(&first, 2, 1, 1).value(), Some(21), "of equal versions the later client's");
    }

    /// A write gets two versions, completes with the first one and is overwritten. Then the second attempt arrives.
    #[test]
    fn an_attempt_that_comes_late_brings_nothing_back() {
        let done = with(&Register::default(), 1, 1, 7);
        let over = with(&done, 2, 1, 8);
        let late = with(&Register::default(), 1, 1, 9);
        assert_eq!(late.merged(&over).value(), Some(21));
        assert_eq!(late.merged(&done), done);
    }

    #[test]
    fn merging_is_a_join() {
        let empty = Register::default();
        let mut copies = vec![empty.clone()];
        for (client, sequence, version) in [(1, 1, 1), (1, 1, 3), (1, 2, 2), (2, 1, 1), (2, 1, 4), (3, 1, 2)] {
            let more: Vec<_> = copies.iter().map(|copy| with(copy, client, sequence, version)).collect();
            copies.extend(more);
        }
        for a in &copies {
            for b in &copies {
                let both = a.merged(b);
                assert_eq!(both, b.merged(a));
                assert_eq!(both.merged(a), both);
                for c in copies.iter().step_by(5) {
                    assert_eq!(both.merged(c), a.merged(&b.merged(c)));
                }
            }
        }
    }
}

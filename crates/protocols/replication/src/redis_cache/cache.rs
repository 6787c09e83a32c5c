//! The server as a cache in front of a database.
//!
//! An application that misses a key reads it from the database. If the key changes in the meantime, the old value must
//! not enter the cache. The cache therefore gives a lease to the first request that misses a key, and takes it back
//! when the key is deleted. The others wait, so that the database does not receive the same question from everyone.

use crate::families::asynchronous_replication::{ReplicationFact, Write};
use crate::redis_cache::node::Cx;
use crate::redis_cache::server::{Role, Server};
use crate::redis_cache::wait::{Answer, Waiting};
use crate::redis_cache::{Bug, Lease, Message, Timer};
use splitbrain_core::node::{NodeId, RequestId, SortedMap};
use splitbrain_families::store::{Element, Key};

/// The leases that the master has given since it became the master.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Leases {
    open: SortedMap<Key, Lease>,
    count: u32,
}

impl Server {
    pub(super) fn on_lookup(&mut self, from: NodeId, request: RequestId, key: Key, cx: Cx<'_, '_>) {
        let Some(position) = self.history.position().filter(|_| self.role == Role::Master) else { return };
        let value = self.data.value(key);
        if !value.is_empty() {
            self.touch(key, cx);
            return cx.send(from, Message::Found { request, value });
        }

        // Another request is already reading the database.
        if cx.config().leases && self.leases.open.contains_key(&key) {
            return Self::report_miss(from, request, key, None, cx);
        }

        self.leases.count += 1;
        let lease = Lease { id: position.id, number: self.leases.count };
        self.leases.open.insert(key, lease);
        // The application may never return.
        cx.set_timer(Timer::Lease(key), cx.config().retry * 4);
        Self::report_miss(from, request, key, Some(lease), cx);
    }

    fn report_miss(to: NodeId, request: RequestId, key: Key, lease: Option<Lease>, cx: Cx<'_, '_>) {
        cx.fact(ReplicationFact::Missed { key, lease: lease.map(|lease| lease.number) });
        cx.send(to, Message::Missed { request, lease });
    }

    pub(super) fn on_lease_end(&mut self, key: Key) {
        self.leases.open.remove(&key);
    }

    /// Stores a value from the database, if the key has not changed since the application missed it.
    pub(super) fn on_fill(&mut self, (key, value, version): (Key, Vec<Element>, u64), lease: Lease, cx: Cx<'_, '_>) {
        let is_valid = self.leases.open.get(&key) == Some(&lease);
        if is_valid {
            self.leases.open.remove(&key);
        }
        let accepts = is_valid || !cx.config().leases || cx.config().bugs.makes(Bug::LeaseIgnored);
        if self.role == Role::Master && accepts && !value.is_empty() && self.accepts_writes(cx) {
            let expires = self.expires(cx);
            self.append(Write::Fill { key, value, version, expires }, cx);
            self.touch(key, cx);
            self.evict(cx);
        }
    }

    pub(super) fn on_invalidate(
        &mut self,
        from: NodeId,
        request: RequestId,
        (key, version): (Key, u64),
        cx: Cx<'_, '_>,
    ) {
        if self.role == Role::Master && self.accepts_writes(cx) && !self.waiting.contains_key(&request) {
            self.leases.open.remove(&key);
            self.append(Write::Invalidate { key, version }, cx);
            let offset = self.history.position().map_or(0, |position| position.offset);
            self.answer(request, Waiting { offset, answer: Answer::Application(from) }, cx);
        }
    }
}

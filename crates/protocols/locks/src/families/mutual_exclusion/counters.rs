//! The counters at the guarded resource, and the replies that clients get from them.

use crate::families::mutual_exclusion::invariants::place;
use crate::families::mutual_exclusion::{Fence, Lock, Owner};
use splitbrain_core::node::{ClientId, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// The number of clients that the oracle remembers as inside a critical section. Crashed ones never leave. If one of
/// them returns after so many others, its write still shows as a lost update.
const INSIDE_MAX: usize = 100;

/// What the checks know about the guarded resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Counters {
    /// Whether the resource must reject old tokens. `None` if the protocol does not say.
    pub(super) fencing: Option<bool>,
    counters: SortedMap<Lock, Counter>,
    /// The number of the last request of each client, and its lock.
    asked: SortedMap<ClientId, (u32, Lock)>,
    /// The number of the last request of each client that the resource has executed, and its count.
    executed: SortedMap<ClientId, (u32, u64)>,
    /// The node with the counters, once it has emitted a fact about them.
    resource: Option<NodeId>,
    /// Whether the resource has lost records, so that the checks do not know its counters.
    has_lost: bool,
    /// The number of accepted increments that the counters no longer contain.
    lost_increments: u64,
}

/// What the checks know about one counter.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Counter {
    /// The number of writes that the resource has accepted.
    writes: u64,
    /// The count of the last write.
    count: u64,
    /// How many clients have entered.
    entries: u64,
    /// For each client that has entered but not written, the number of entries at that time, including its own.
    inside: SortedMap<Owner, u64>,
    /// The last client that entered.
    last: Option<Owner>,
    /// The highest token that has entered, and its owner.
    highest: Option<(Fence, Owner)>,
}

impl Counter {
    /// Returns whether fencing lets a client in.
    fn is_open_to(&self, fence: Fence, owner: Owner) -> bool {
        self.highest.is_none_or(|highest| fence > highest.0 || highest == (fence, owner))
    }
}

impl Counters {
    pub(super) fn asked(&mut self, request: RequestId, lock: Lock) {
        let last = self.asked.entry(request.client).or_insert((request.sequence, lock));
        if request.sequence > last.0 {
            *last = (request.sequence, lock);
        }
    }

    pub(super) fn entered(&mut self, node: NodeId, lock: Lock, owner: Owner, fence: Fence, results: &mut CheckResults) {
        self.resource = Some(node);
        let counter = self.counters.entry(lock).or_default();

        if self.fencing == Some(true) && !self.has_lost {
            results.require(place::TOKENS_ENFORCED, counter.is_open_to(fence, owner), || {
                let (highest, other) = counter.highest.unwrap_or((fence, owner));
                evidence!(
                    "old-token-admitted",
                    "{node} admitted {owner} to {lock} with the token {fence}, after {other} with {highest}"
                )
            });
        }
        if counter.is_open_to(fence, owner) {
            counter.highest = Some((fence, owner));
        }

        if counter.inside.get(&owner).is_none() {
            counter.entries += 1;
            counter.inside.insert(owner, counter.entries);
            counter.last = Some(owner);
        }
        if counter.inside.len() > INSIDE_MAX {
            let oldest = counter.entries - INSIDE_MAX as u64;
            counter.inside.retain(|_, entry| *entry > oldest);
        }
    }

    /// Checks that the resource had a reason to reject a client.
    pub(super) fn fenced(&mut self, lock: Lock, owner: Owner, fence: Fence, results: &mut CheckResults) {
        let Some(fencing) = self.fencing.filter(|_| !self.has_lost) else { return };
        let is_old = self.counters.get(&lock).is_some_and(|counter| !counter.is_open_to(fence, owner));
        results.require(place::TOKENS_ENFORCED, fencing && is_old, || {
            let why = if fencing { "no other client has entered with one as high" } else { "fencing is off" };
            evidence!("wrongly-rejected", "the resource rejected the token {fence} of {owner} for {lock}, but {why}")
        });
    }

    /// Checks that a client has asked for this increment, and that the resource executes it for the first time.
    pub(super) fn executed(&mut self, request: RequestId, lock: Lock, count: u64, results: &mut CheckResults) {
        // After the resource has lost records, it can no longer know what it has executed.
        let last = self.executed.insert(request.client, (request.sequence, count)).filter(|_| !self.has_lost);
        let repeated = last.filter(|(last, _)| *last >= request.sequence);
        results.require(place::COUNTED_ONCE, repeated.is_none(), || {
            let (last, _) = repeated.unwrap_or_default();
            evidence!("old-request", "{request} was executed after {} had executed request {last}", request.client)
        });

        // A schedule of bare facts has no requests to compare with.
        if self.asked.is_empty() {
            return;
        }
        let is_asked = match self.asked.get(&request.client) {
            Some(&(last, asked)) => request.sequence < last || (request.sequence == last && lock == asked),
            None => false,
        };
        results.require(place::REPLIES_MATCH_COUNTER, is_asked, || {
            evidence!("unrequested", "the resource incremented {lock} for {request}, but no client has asked for that")
        });
    }

    pub(super) fn contradicts_refusal(&self, request: RequestId) -> Option<usize> {
        let (last, _) = self.executed.get(&request.client)?;
        (*last == request.sequence).then_some(place::REPLIES_MATCH_COUNTER)
    }

    pub(super) fn counted(&mut self, lock: Lock, owner: Owner, count: u64, results: &mut CheckResults) {
        let counter = self.counters.entry(lock).or_default();
        let entry = counter.inside.remove(&owner);
        counter.writes += 1;
        self.lost_increments += counter.count.saturating_add(1).saturating_sub(count);
        counter.count = count;
        if self.has_lost {
            return;
        }

        results.require(place::EXCLUSIVE_SECTIONS, entry == Some(counter.entries), || {
            let other = counter.last.map_or_else(|| "nobody".to_owned(), |other| other.to_string());
            evidence!("two-holders", "{owner} wrote the counter of {lock}, but {other} has entered since {owner} did")
        });
        results.require(place::NO_LOST_UPDATE, count == counter.writes, || {
            evidence!("wrong-count", "{owner} set the counter of {lock} to {count}, in write number {}", counter.writes)
        });
    }

    /// Compares a reply with what the resource has stored for its request.
    pub(super) fn answered(&self, node: NodeId, request: RequestId, reply: u64, results: &mut CheckResults) {
        let (last, count) = self.executed.get(&request.client).copied().unwrap_or_default();
        // A client that has made a later request ignores the reply.
        if last > request.sequence || self.has_lost {
            return;
        }

        results.require(place::REPLIES_MATCH_COUNTER, last == request.sequence && count == reply, || {
            let stored = if last == request.sequence { count.to_string() } else { "nothing".to_owned() };
            evidence!(
                "wrong-reply",
                "{node} answered {request} with {reply}, but the resource has stored {stored} for it"
            )
        });
    }

    /// Notes that a node's disk has lost records.
    pub(super) fn lose(&mut self, node: NodeId) {
        self.has_lost |= self.resource == Some(node);
    }

    pub(super) fn lost_increments(&self) -> u64 {
        self.lost_increments
    }
}

//! The oracle of mutual exclusion.

use crate::families::mutual_exclusion::facts::place;
use crate::families::mutual_exclusion::servers::{Kind, Servers};
use crate::families::mutual_exclusion::{Lock, LockFact, MutualExclusion, Owner};
use serde::Deserialize;
use splitbrain_core::node::{ClientId, NodeId, RequestId, SortedMap};
use splitbrain_core::spec::family::FamilySpec;
use splitbrain_core::spec::oracle::{CheckResults, Observed, Oracle};

/// Follows the locks at their servers and the accesses to the guarded resource.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LockOracle {
    servers: Servers,
    /// The counter of each lock at the guarded resource.
    counters: SortedMap<Lock, Counter>,
    /// The last request of each client that the resource has executed.
    executed: SortedMap<ClientId, u32>,
    /// The node with the counters, once it has emitted a fact about them.
    resource: Option<NodeId>,
    /// Whether the resource has lost records, so that the checks do not know its counters.
    has_lost: bool,
}

/// The number of clients that the oracle remembers as inside a critical section. Crashed ones never leave. If one of
/// them returns after so many others, its write still shows as a lost update.
const INSIDE_MAX: usize = 100;

/// What the oracle knows about a counter at the guarded resource.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Counter {
    /// The number of writes that the resource has accepted.
    writes: u64,
    /// How many clients have entered.
    entries: u64,
    /// For each client that has entered but not written, the number of entries at that time, including its own.
    inside: SortedMap<Owner, u64>,
    /// The last client that entered.
    last: Option<Owner>,
}

impl Oracle<MutualExclusion> for LockOracle {
    fn new(_nodes: u32) -> Self {
        LockOracle {
            servers: Servers::default(),
            counters: SortedMap::new(),
            executed: SortedMap::new(),
            resource: None,
            has_lost: false,
        }
    }

    fn configured(&mut self, config: &serde_json::Value) {
        self.servers.kind = Kind::deserialize(config).unwrap_or_default();
    }

    fn observe(&mut self, seen: &Observed<MutualExclusion>, results: &mut CheckResults) {
        match seen {
            Observed::Fact(node, fact) => self.check(*node, fact, results),
            Observed::Holds(node, fact) => {
                self.check(*node, fact, &mut CheckResults::new(MutualExclusion::INVARIANTS, &[]))
            }
            Observed::Lost(node) => self.lose(*node),
            Observed::Restarted(node) => self.servers.restart(*node),
            Observed::Asked(..) | Observed::Answered(..) | Observed::Crashed(_) => {}
        }
    }

    fn is_quiescent(&self, survivors: &[bool]) -> Result<(), String> {
        self.servers.is_quiescent(survivors)
    }
}

impl LockOracle {
    fn check(&mut self, node: NodeId, fact: &LockFact, results: &mut CheckResults) {
        match *fact {
            LockFact::Entered { lock, owner, .. } => {
                self.resource = Some(node);
                self.enter(lock, owner);
            }
            LockFact::Counted { lock, owner, request, count } => {
                results.check(place::COUNTED_ONCE, self.execute(request));
                self.count(lock, owner, count, results);
            }
            LockFact::Queued { .. }
            | LockFact::Dequeued { .. }
            | LockFact::Woken { .. }
            | LockFact::Granted { .. }
            | LockFact::Expired { .. }
            | LockFact::Dropped { .. }
            | LockFact::Released { .. }
            | LockFact::Acquired { .. }
            | LockFact::Left { .. }
            | LockFact::Fenced { .. } => self.servers.check(node, fact, results),
        }
    }

    fn enter(&mut self, lock: Lock, owner: Owner) {
        let counter = self.counters.entry(lock).or_default();
        if counter.inside.get(&owner).is_none() {
            counter.entries += 1;
            counter.inside.insert(owner, counter.entries);
            if counter.inside.len() > INSIDE_MAX {
                let oldest = counter.entries - INSIDE_MAX as u64;
                counter.inside.retain(|_, entry| *entry > oldest);
            }
            counter.last = Some(owner);
        }
    }

    /// Checks that the client of a request has not made this or a later one before. After the resource has lost
    /// records, it can no longer know.
    fn execute(&mut self, request: RequestId) -> Result<(), String> {
        let before = self.executed.insert(request.client, request.sequence);
        match before {
            Some(last) if last >= request.sequence && !self.has_lost => {
                Err(format!("{request} was executed after {} had executed request {last}", request.client))
            }
            Some(_) | None => Ok(()),
        }
    }

    fn count(&mut self, lock: Lock, owner: Owner, count: u64, results: &mut CheckResults) {
        let lost = self.has_lost;
        let counter = self.counters.entry(lock).or_default();
        let (entry, last) = (counter.inside.remove(&owner), counter.last);
        let disturbed = || {
            let other = last.map_or_else(|| "nobody".to_owned(), |other| other.to_string());
            format!("{owner} wrote the counter of {lock}, but {other} has entered since {owner} did")
        };
        if !lost {
            let alone = entry == Some(counter.entries);
            results.check(place::EXCLUSIVE_SECTIONS, alone.then_some(()).ok_or_else(disturbed));
        }
        counter.writes += 1;
        let writes = counter.writes;
        let wrong = || format!("{owner} set the counter of {lock} to {count}, in write number {writes}");
        if lost {
            // The resource has forgotten some writes, and says itself where it continues.
            counter.writes = count;
        } else {
            results.check(place::NO_LOST_UPDATE, (count == writes).then_some(()).ok_or_else(wrong));
        }
    }

    /// Forgets what a node's disk may have lost.
    fn lose(&mut self, node: NodeId) {
        self.servers.lose(node);
        self.has_lost |= self.resource == Some(node);
    }
}

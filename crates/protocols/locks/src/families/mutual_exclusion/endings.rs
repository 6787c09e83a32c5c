//! How attempts end when their clients have not finished.
//!
//! A client that gives up too early, or leaves a lock behind, breaks no other rule: the next attempt or the end of the
//! lease repairs it. But all clients wait for that, and limits of time are too coarse to notice it.

use crate::families::mutual_exclusion::invariants::place;
use crate::families::mutual_exclusion::servers::Servers;
use crate::families::mutual_exclusion::sessions::Sessions;
use crate::families::mutual_exclusion::{LeaseTerms, Lock, LockFact, Owner};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, SortedSet};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// What the checks know about the ends of attempts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Endings {
    terms: LeaseTerms,
    attempts: Lookup<Owner, Attempt>,
}

/// What the checks know about an attempt.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Attempt {
    /// The servers that have refused it.
    refusals: SortedSet<NodeId>,
    /// Whether the last event has given it the lock or a place in the queue.
    is_present: bool,
    /// Whether the servers have let its lock expire.
    has_expired: bool,
    is_withdrawn: bool,
    /// The time at which its client has last asked the servers to delete its keys.
    unlocked: Option<Nanos>,
}

impl Endings {
    pub(super) fn new(terms: LeaseTerms) -> Self {
        Endings { terms, attempts: Lookup::new() }
    }

    pub(super) fn check(
        &mut self,
        node: NodeId,
        fact: &LockFact,
        servers: &Servers,
        sessions: &Sessions,
        results: &mut CheckResults,
    ) {
        match *fact {
            LockFact::Began { owner, .. } => {
                self.attempts.remove(&owner.displaces());
                self.attempts.insert(owner, Attempt::default());
            }
            LockFact::Queued { lock, owner } | LockFact::Granted { lock, owner, .. } => {
                self.arrived(node, lock, owner, results);
            }
            LockFact::Dequeued { owner, .. } | LockFact::Released { owner, .. } => self.departed(owner, false),
            LockFact::Expired { owner, .. } => self.departed(owner, true),
            LockFact::Refused { lock, owner, renews } => self.refused(node, lock, owner, renews, servers, results),
            LockFact::GaveUp { owner } => self.gave_up(owner, sessions, results),
            LockFact::Withdrawn { owner } => self.withdrawn(owner, results),
            LockFact::Unlocked { owner } => self.unlocked(owner, results),
            LockFact::Ended { owner } => self.ended(owner, results),
            _ => {}
        }
    }

    fn arrived(&mut self, server: NodeId, lock: Lock, owner: Owner, results: &mut CheckResults) {
        let Some(attempt) = self.attempts.get_mut(&owner) else { return };
        attempt.is_present = true;
        if attempt.is_withdrawn {
            let evidence = evidence!(
                "after-withdrawal",
                "{server} accepted a request of {owner} for {lock}, but its client has withdrawn"
            );
            results.check(place::ATTEMPTS_END_CLEANLY, Err(evidence));
        }
    }

    fn departed(&mut self, owner: Owner, has_expired: bool) {
        if let Some(attempt) = self.attempts.get_mut(&owner) {
            attempt.is_present = false;
            attempt.has_expired |= has_expired;
        }
    }

    /// Checks that a server refuses a lock only if another client has it, and a renewal only if the lock is lost.
    fn refused(
        &mut self,
        server: NodeId,
        lock: Lock,
        owner: Owner,
        renews: bool,
        servers: &Servers,
        results: &mut CheckResults,
    ) {
        let holder = servers.holder(server, lock);
        results.require(place::ATTEMPTS_END_CLEANLY, holder != Some(owner) && (renews || holder.is_some()), || {
            evidence!("wrong-refusal", "{server} refused {lock} to {owner}, but no other client holds it there")
        });

        if let Some(attempt) = self.attempts.get_mut(&owner) {
            attempt.refusals.insert(server);
        }
    }

    /// Checks that an attempt could no longer succeed.
    fn gave_up(&self, owner: Owner, sessions: &Sessions, results: &mut CheckResults) {
        let Some(attempt) = self.attempts.get(&owner) else { return };

        // Servers that are not independent speak with one voice, so a single refusal is final.
        let dispensable = if self.terms.independent { self.terms.servers as usize - self.terms.quorum() } else { 0 };
        let refusals = attempt.refusals.len();
        let is_cut_off = sessions.is_cut_off(owner, self.terms.grace, results.true_time().unwrap_or_default());
        let is_hopeless = refusals > dispensable || attempt.has_expired || is_cut_off;

        results.require(place::ATTEMPTS_END_CLEANLY, is_hopeless, || {
            let servers = self.terms.servers;
            evidence!(
                "gave-up-early",
                "{owner} gave up, but nothing has expired, and only {refusals} of {servers} servers refused it"
            )
        });
    }

    fn unlocked(&mut self, owner: Owner, results: &CheckResults) {
        if let Some(attempt) = self.attempts.get_mut(&owner) {
            attempt.unlocked = results.true_time();
        }
    }

    /// Checks that a client deletes its keys when it ends an attempt. An earlier request to delete them is not enough,
    /// because it may have overtaken the request that sets them.
    fn ended(&self, owner: Owner, results: &mut CheckResults) {
        let Some(attempt) = self.attempts.get(&owner) else { return };
        results.require(place::ATTEMPTS_END_CLEANLY, attempt.unlocked == results.true_time(), || {
            evidence!("keys-left", "{owner} has ended without asking the servers to delete its keys")
        });
    }

    fn withdrawn(&mut self, owner: Owner, results: &mut CheckResults) {
        let Some(attempt) = self.attempts.get_mut(&owner) else { return };
        attempt.is_withdrawn = true;
        results.require(place::ATTEMPTS_END_CLEANLY, !attempt.is_present, || {
            evidence!("not-withdrawn", "{owner} has withdrawn, but it still has its lock or its place in the queue")
        });
    }
}

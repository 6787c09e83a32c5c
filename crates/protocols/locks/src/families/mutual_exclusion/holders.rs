//! The attempts of clients: the tokens that they use, and when they give their locks back.

use crate::families::mutual_exclusion::invariants::place;
use crate::families::mutual_exclusion::{Fence, LeaseTerms, Lock, Owner};
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{NodeId, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// What the checks know about the clients.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Holders {
    attempts: Lookup<Owner, Attempt>,
    /// The highest token of each lock that a client has acquired.
    highest: SortedMap<Lock, Fence>,
    /// The nodes that run, each with the life in which it has last begun an attempt.
    lives: SortedMap<NodeId, u32>,
}

/// What the checks know about an attempt.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Attempt {
    lock: Lock,
    /// The highest token that a client had acquired when the attempt began. `None` in a run without time.
    floor: Option<Fence>,
    /// The grants that the client has not given back, until it acquires the lock.
    grants: SortedSet<(NodeId, Fence)>,
    /// The token with which the client has acquired the lock.
    token: Option<Fence>,
    has_left: bool,
    /// How far the client has gone with the resource, and how far the resource has answered.
    asked: Access,
    answered: Access,
}

/// A stage of the exchange with the resource.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Access {
    Nothing,
    Read,
    Write,
}

impl Holders {
    pub(super) fn began(&mut self, lock: Lock, owner: Owner, results: &CheckResults) {
        // The exhaustive search would have to tell apart all orders in which clients begin and others acquire. It loses
        // nothing without them: tokens rise if the grants do, and if a quorum knows each token before its use.
        let floor = results.time().map(|_| self.highest.get(&lock).copied().unwrap_or_default());

        let attempt = Attempt {
            lock,
            floor,
            grants: SortedSet::new(),
            token: None,
            has_left: false,
            asked: Access::Nothing,
            answered: Access::Nothing,
        };
        self.attempts.remove(&owner.displaces());
        self.attempts.insert(owner, attempt);
        self.lives.insert(owner.node, owner.life);
    }

    pub(super) fn crashed(&mut self, node: NodeId) {
        self.lives.remove(&node);
    }

    /// Returns the lock of an attempt, unless the checks have forgotten it.
    pub(super) fn lock_of(&self, owner: Owner) -> Option<Lock> {
        self.attempts.get(&owner).map(|attempt| attempt.lock)
    }

    pub(super) fn granted(&mut self, server: NodeId, lock: Lock, owner: Owner, fence: Fence) {
        if let Some(attempt) = self.attempts.get_mut(&owner)
            && attempt.lock == lock
            && attempt.token.is_none()
        {
            attempt.grants.insert((server, fence));
        }
    }

    /// Checks the token that a client claims to have.
    pub(super) fn acquired(&mut self, owner: Owner, token: Fence, terms: &LeaseTerms, results: &mut CheckResults) {
        let Some(attempt) = self.attempts.get_mut(&owner) else { return };
        let Attempt { lock, floor, .. } = *attempt;
        let grants = std::mem::take(&mut attempt.grants);
        attempt.token = Some(token);

        // The client may have heard any quorum of the servers that have granted the lock, and must take its highest
        // token. So the token is a granted one, and a whole quorum has granted none above it.
        let is_granted = grants.iter().any(|(_, fence)| *fence == token);
        let not_above: SortedSet<NodeId> =
            grants.iter().filter(|(_, fence)| *fence <= token).map(|(server, _)| *server).collect();
        results.require(place::TOKEN_GRANTED, is_granted && not_above.len() >= terms.quorum(), || {
            let grants: Vec<String> = grants.iter().map(|(server, fence)| format!("{fence} at {server}")).collect();
            evidence!(
                "low-token",
                "{owner} uses {lock} with the token {token}, but it needs the highest token of {} of its grants, which \
                 are [{}]",
                terms.quorum(),
                grants.join(", ")
            )
        });

        if let Some(floor) = floor.filter(|_| terms.orders_tokens()) {
            results.require(place::HOLDER_TOKENS_RISE, token > floor, || {
                evidence!(
                    "low-token",
                    "{owner} uses {lock} with the token {token}, but a client had used {floor} before it asked"
                )
            });
        }
        let highest = self.highest.entry(lock).or_default();
        *highest = token.max(*highest);
    }

    /// Checks that a client shows the resource the lock and the token that it has acquired.
    pub(super) fn entered(&self, lock: Lock, owner: Owner, fence: Fence, results: &mut CheckResults) {
        let Some(attempt) = self.attempts.get(&owner) else { return };
        results.require(place::TOKEN_GRANTED, attempt.lock == lock && attempt.token == Some(fence), || {
            evidence!("not-acquired", "{owner} entered {lock} with the token {fence}, which it has not acquired")
        });
    }

    pub(super) fn accessed(&mut self, owner: Owner, writes: bool) {
        if let Some(attempt) = self.attempts.get_mut(&owner) {
            attempt.asked = attempt.asked.max(if writes { Access::Write } else { Access::Read });
        }
    }

    pub(super) fn served(&mut self, owner: Owner, is_final: bool) {
        if let Some(attempt) = self.attempts.get_mut(&owner) {
            attempt.answered = attempt.answered.max(if is_final { Access::Write } else { Access::Read });
        }
    }

    pub(super) fn left(&mut self, owner: Owner) {
        if let Some(attempt) = self.attempts.get_mut(&owner) {
            attempt.has_left = true;
        }
    }

    /// Returns whether a message of an attempt may still reach the resource.
    pub(super) fn may_access(&self, owner: Owner) -> bool {
        let may_access = |attempt: &Attempt| !attempt.has_left || attempt.answered < attempt.asked;
        self.attempts.get(&owner).is_some_and(|attempt| attempt.token.is_some() && may_access(attempt))
    }

    /// Checks that a client was finished when a server released its lock. `lease_runs` says whether the lease is known
    /// to last beyond this moment.
    pub(super) fn released(&mut self, server: NodeId, owner: Owner, lease_runs: bool, results: &mut CheckResults) {
        let Some(attempt) = self.attempts.get_mut(&owner) else { return };
        attempt.grants.retain(|(granter, _)| *granter != server);
        let lock = attempt.lock;

        // A client returns a late grant for an attempt that it no longer remembers: after a crash, or after the lease.
        if self.lives.get(&owner.node) != Some(&owner.life) {
            return;
        }
        results.require(place::RELEASE_AFTER_ANSWER, attempt.token.is_none() || attempt.has_left, || {
            evidence!("released-early", "{server} released {lock} for {owner}, which is still in its critical section")
        });
        if lease_runs {
            results.require(place::RELEASE_AFTER_ANSWER, attempt.answered >= attempt.asked, || {
                evidence!(
                    "released-early",
                    "{server} released {lock} for {owner}, whose last message has not reached the resource"
                )
            });
        }
    }
}

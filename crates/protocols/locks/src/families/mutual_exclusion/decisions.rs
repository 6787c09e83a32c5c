//! The checks of single decisions: to use a lock, to rely on a lease, to renew it or to end it.
//!
//! A wrong decision seldom does harm, because other mechanisms cover it up. These checks need no such luck.

use crate::families::mutual_exclusion::endings::Endings;
use crate::families::mutual_exclusion::failover::Failover;
use crate::families::mutual_exclusion::holders::Holders;
use crate::families::mutual_exclusion::invariants::place;
use crate::families::mutual_exclusion::leases::Leases;
use crate::families::mutual_exclusion::replicas::Replicas;
use crate::families::mutual_exclusion::servers::Servers;
use crate::families::mutual_exclusion::sessions::Sessions;
use crate::families::mutual_exclusion::{Fence, LeaseTerms, Lessee, Lock, LockFact, Owner};
use splitbrain_core::node::{Nanos, NodeId};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::oracle::CheckResults;

/// The memory of these checks.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Decisions {
    pub(super) terms: LeaseTerms,
    /// Whether the servers are replicas of one service.
    replicated: bool,
    holders: Holders,
    leases: Leases,
    sessions: Sessions,
    endings: Endings,
    replicas: Replicas,
    failover: Option<Failover>,
}

impl Decisions {
    pub(super) fn new(terms: LeaseTerms, replicated: bool) -> Self {
        Decisions {
            terms,
            replicated,
            holders: Holders::default(),
            leases: Leases::new(terms),
            sessions: Sessions::default(),
            endings: Endings::new(terms),
            replicas: Replicas::new(terms.servers),
            failover: terms.failover.map(Failover::new),
        }
    }

    pub(super) fn crashed(&mut self, node: NodeId, results: &mut CheckResults) {
        self.holders.crashed(node);
        self.replicas.crashed(node, results);
    }

    pub(super) fn at_end(&self, results: &mut CheckResults) {
        self.leases.at_end(results);
    }

    pub(super) fn check(&mut self, node: NodeId, fact: &LockFact, servers: &Servers, results: &mut CheckResults) {
        // An event of a replicated service happens once: when the first replica executes it.
        if self.replicated && Replicas::is_event(fact) {
            let is_first = self.replicas.execute(node, fact, results);
            if !is_first {
                return;
            }
        }

        // The exhaustive search has no time, and each thing that the checks remember multiplies its states. So they
        // remember what concerns delays only while they know the time. A run that has lost it never gets it back.
        let is_timed = results.true_time().is_some();
        if is_timed {
            self.endings.check(node, fact, servers, &self.sessions, results);
        }

        match *fact {
            LockFact::Began { lock, owner } => {
                self.holders.began(lock, owner, results);
                self.leases.began(owner, results);
            }
            LockFact::Granted { lock, owner, fence, .. } => self.holders.granted(node, lock, owner, fence),
            LockFact::Acquired { lock, owner, fence } => self.acquired(lock, owner, fence, servers, results),
            LockFact::Accessed { owner, writes, .. } => {
                if is_timed {
                    self.holders.accessed(owner, writes);
                }
                self.sessions.accessed(owner, results);
                self.leases.accessed(owner, self.sessions.lessee_of(owner), results);
            }
            LockFact::Entered { lock, owner, fence } => self.holders.entered(lock, owner, fence, results),
            LockFact::Served { owner, is_final, .. } if is_timed => self.holders.served(owner, is_final),
            LockFact::Left { owner, .. } => self.holders.left(owner),
            LockFact::Released { owner, by, .. } if owner == by => {
                let lease_runs = self.leases.runs(self.sessions.lessee_of(owner), results);
                self.holders.released(node, owner, lease_runs, results);
            }
            LockFact::Expired { owner, .. } => self.expired(node, owner, results),
            LockFact::Renewing { lessee, number } => self.renewing(lessee, number, results),
            LockFact::Renewed { lessee, number } => self.renewed(node, lessee, number, servers, results),
            LockFact::Trusted { lessee, length } => self.trusted(lessee, length, results),
            LockFact::Swapped { lock, by, expected, holder } => {
                self.replicas.swapped(lock, by, expected, results);
                if let Some(holder) = holder {
                    self.kept_in_register(node, lock, holder, by, expected);
                }
            }
            LockFact::Logged { fact } => self.replicas.logged(node, fact, results),
            _ => self.check_session(node, fact, results),
        }
        self.check_failover(node, fact, results);
    }

    fn acquired(&mut self, lock: Lock, owner: Owner, fence: Fence, servers: &Servers, results: &mut CheckResults) {
        self.holders.acquired(owner, fence, &self.terms, results);

        // The next holder may ask any quorum, and one server of it must know this token.
        if self.terms.independent && self.terms.fencing {
            let knowing = servers.knowing(self.terms.servers, lock, fence);
            results.require(place::HOLDER_TOKENS_RISE, knowing >= self.terms.quorum(), || {
                let servers = self.terms.servers;
                evidence!(
                    "token-unknown",
                    "{owner} uses {lock} with the token {fence}, which only {knowing} of {servers} servers know"
                )
            });
        }
    }

    fn expired(&self, server: NodeId, owner: Owner, results: &mut CheckResults) {
        self.sessions.expired(server, owner, results);

        // A client that has finished may end the lock delay early, by deleting its node.
        let delay = if self.holders.may_access(owner) { self.terms.lock_delay } else { Nanos::ZERO };
        self.leases.ended(server, Lessee::Attempt(owner), self.sessions.lessee_of(owner), delay, results);
    }

    fn renewing(&mut self, lessee: Lessee, number: u64, results: &CheckResults) {
        self.leases.renewing(lessee, number, results);
        if let Lessee::Session(session) = lessee {
            self.sessions.renewing(session, number, &self.replicas);
        }
    }

    fn renewed(&mut self, server: NodeId, lessee: Lessee, number: u64, servers: &Servers, results: &mut CheckResults) {
        self.leases.renewed(server, lessee, number);

        match lessee {
            Lessee::Session(session) => self.sessions.renewed(server, session, number, &self.replicas, results),
            Lessee::Attempt(owner) => {
                let Some(lock) = self.holders.lock_of(owner) else { return };
                results.require(place::RENEWAL_AUTHORIZED, servers.holder(server, lock) == Some(owner), || {
                    evidence!("renewed-for-other", "{server} renewed {lock} for {owner}, which does not hold it there")
                });
            }
        }
    }

    fn trusted(&mut self, lessee: Lessee, length: Nanos, results: &mut CheckResults) {
        self.leases.trusted(lessee, length, results);
        if let Lessee::Session(session) = lessee {
            self.sessions.set_lapsed(session, None);
        }
    }

    /// Each new version of a register is a token of its holder, and starts the time of the waiting clients again.
    fn kept_in_register(&mut self, server: NodeId, lock: Lock, holder: Owner, by: Owner, expected: u64) {
        self.holders.granted(server, lock, holder, Fence(expected.saturating_add(1)));
        if holder == by {
            self.leases.renewed(server, Lessee::Attempt(holder), expected);
        } else {
            self.leases.prolonged(Lessee::Attempt(holder));
        }
    }

    fn check_session(&mut self, node: NodeId, fact: &LockFact, results: &mut CheckResults) {
        match *fact {
            LockFact::Attached { owner, session } => self.sessions.attached(owner, session),
            LockFact::SessionOpened { session } => self.sessions.opened(node, session, results),
            LockFact::Queued { owner, .. } => self.sessions.queued(node, owner, results),
            LockFact::Lapsed { session } => {
                self.sessions.set_lapsed(session, Some(results.true_time().unwrap_or_default()))
            }
            LockFact::SessionEnded { session } => {
                let lessee = Lessee::Session(session);
                self.sessions.ended(node, session, &self.replicas);
                self.leases.ended(node, lessee, lessee, Nanos::ZERO, results);
            }
            _ => {}
        }
    }

    fn check_failover(&mut self, node: NodeId, fact: &LockFact, results: &mut CheckResults) {
        let Some(failover) = &mut self.failover else { return };
        match *fact {
            LockFact::Promoted { epoch } => failover.promoted(node, epoch, results),
            LockFact::Followed { epoch } => failover.followed(node, epoch, results),
            LockFact::Granted { lock, fence, .. } => failover.granted(node, lock, fence, results),
            LockFact::Inherited { owner, .. } => {
                if let Some(began) = self.leases.start_of(owner) {
                    failover.inherited(node, began);
                }
            }
            _ => {}
        }
    }
}

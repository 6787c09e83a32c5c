//! The facts of the family and its description.

use crate::families::mutual_exclusion::words::parse_op;
use crate::families::mutual_exclusion::{Fence, Lock, LockOracle, Op, Owner, Sections, counts};
use serde::Serialize;
use splitbrain_core::node::{Family, RequestId};
use splitbrain_core::spec::family::{FactRoles, FactShape, FamilySpec, Invariant, Leadership, facts, invariant};
use splitbrain_core::spec::history_check::HistoryCheck;

/// The problem: at most one client at a time changes what a lock protects.
#[derive(Clone, Copy, Debug)]
pub struct MutualExclusion;

impl Family for MutualExclusion {
    type Op = Op;
    /// The counter after the client has added 1.
    type Reply = u64;
    type Fact = LockFact;
}

facts! {
    /// The facts of the family.
    #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
    pub enum LockFact {
        /// A client has joined the queue of a lock at a lock server.
        Queued {
            /// The lock.
            lock: Lock,
            /// The client.
            owner: Owner,
        },
        /// A client has left the queue without getting the lock.
        Dequeued {
            /// The lock.
            lock: Lock,
            /// The client.
            owner: Owner,
        },
        /// A lock server has told a client in the queue that another one has gone.
        Woken {
            /// The lock.
            lock: Lock,
            /// The client.
            owner: Owner,
            /// The client that has gone.
            gone: Owner,
        },
        /// A lock server has given a free lock to an owner.
        Granted {
            /// The lock.
            lock: Lock,
            /// The new owner.
            owner: Owner,
            /// The fencing token of this grant.
            fence: Fence,
            /// Whether the lock expires if its owner does nothing.
            expires: bool,
        },
        /// The time of a lock has run out, so its owner has lost it.
        Expired {
            /// The lock.
            lock: Lock,
            /// The last owner.
            owner: Owner,
        },
        /// A replica no longer has a lock, because the master does not have it.
        Dropped {
            /// The lock.
            lock: Lock,
            /// The last owner.
            owner: Owner,
        },
        /// A lock server has released a lock on request.
        Released {
            /// The lock.
            lock: Lock,
            /// The last owner.
            owner: Owner,
            /// The owner that requested it.
            by: Owner,
        },
        /// A client believes that it has got the lock.
        Acquired {
            /// The lock.
            lock: Lock,
            /// The owner.
            owner: Owner,
            /// The fencing token.
            fence: Fence,
        },
        /// A client no longer believes that it holds the lock.
        Left {
            /// The lock.
            lock: Lock,
            /// The owner.
            owner: Owner,
        },
        /// The guarded resource has told the counter to a client that enters its critical section.
        Entered {
            /// The lock that the client claims to hold.
            lock: Lock,
            /// The owner.
            owner: Owner,
            /// The fencing token of the client.
            fence: Fence,
        },
        /// The guarded resource has accepted a new count.
        Counted {
            /// The lock that the client claims to hold.
            lock: Lock,
            /// The owner.
            owner: Owner,
            /// The request of the client.
            request: RequestId,
            /// The new count.
            count: u64,
        },
        /// The guarded resource has rejected a client, because another one has used a higher fencing token, or the
        /// same.
        Fenced {
            /// The lock that the client claims to hold.
            lock: Lock,
            /// The owner.
            owner: Owner,
            /// The fencing token of the client.
            fence: Fence,
        },
    }
}

/// Indexes into [`FamilySpec::INVARIANTS`].
pub(super) mod place {
    pub const NO_GRANT_WHILE_HELD: usize = 0;
    pub const OWNER_ONLY_RELEASE: usize = 1;
    pub const LOCKS_EXPIRE: usize = 2;
    pub const FENCES_INCREASE: usize = 3;
    pub const EXCLUSIVE_SECTIONS: usize = 4;
    pub const NO_LOST_UPDATE: usize = 5;
    pub const COUNTED_ONCE: usize = 6;
    pub const GRANTED_BEFORE_USE: usize = 7;
    pub const FIRST_COME_FIRST_SERVED: usize = 8;
    pub const ONE_WAKE_UP: usize = 9;
}

impl FamilySpec for MutualExclusion {
    const NAME: &'static str = "mutual-exclusion";
    const ABOUT: &'static str = "at most one client at a time changes what a lock protects";
    const INVARIANTS: &'static [Invariant] = &[
        invariant(
            "no-grant-while-held",
            "a lock server gives a lock to a new owner only after the last one has released it or its time has run out",
            "Redis documentation, SET with NX; Burrows 2006 (Chubby), section 2.4",
        ),
        invariant(
            "owner-only-release",
            "only its owner releases a lock before its time has run out",
            "Redis documentation, Distributed Locks: delete the key only if it still has the expected value",
        ),
        invariant(
            "locks-expire",
            "every lock has an expiry time, so a crashed owner cannot keep it forever",
            "Gray & Cheriton 1989 (Leases), section 2; Redis documentation, SET with PX",
        ),
        invariant(
            "fences-increase",
            "a lock server gives each grant of a lock a higher fencing token than the one before",
            "Burrows 2006 (Chubby), section 2.4: the lock generation number; Kleppmann 2016: fencing tokens",
        ),
        invariant(
            "exclusive-sections",
            "nobody else has access to the resource between the first access of a client and its write",
            "Dijkstra 1965; Lamport 1974: no two processes are in their critical sections at the same time",
        ),
        invariant(
            "no-lost-update",
            "the count of the guarded resource equals the number of writes that it has accepted",
            "Gray & Reuter 1993, section 7.6.1 (lost updates)",
        ),
        invariant(
            "counted-once",
            "each request increments its counter at most once, however often it is repeated",
            "Birrell & Nelson 1984, Implementing Remote Procedure Calls; Ongaro's thesis 2014, section 6.3",
        ),
        invariant(
            "granted-before-use",
            "a client uses a lock only after a lock server has given it to that client",
            "Burrows 2006 (Chubby), section 2.4: locks are advisory, so nothing else stops a client without one",
        ),
        invariant(
            "first-come-first-served",
            "a lock service with a queue gives a lock to the client that has waited longest",
            "Hunt et al. 2010 (ZooKeeper), section 2.4: simple locks without herd effect",
        ),
        invariant(
            "one-wake-up",
            "when a client releases a lock or leaves its queue, the lock service wakes at most one other client",
            "Hunt et al. 2010 (ZooKeeper), section 2.4: simple locks without herd effect",
        ),
    ];
    const FACTS: &'static [FactShape] = LockFact::SHAPES;
    const OPERATIONS: &'static [&'static str] = &["increment"];
    const HAS_LEADERS: bool = false;
    const FACT_ROLES: FactRoles =
        FactRoles { append: Some("Entered"), promise: Some("Granted"), lead: None, suspect: Some("Expired") };
    const HISTORY_CHECKS: &'static [HistoryCheck<Self>] = &[HistoryCheck {
        invariant: invariant(
            "counts-rise",
            "every client gets a count of its own, and it is higher than all that clients had received before it asked",
            "Herlihy & Wing 1990: an atomic counter",
        ),
        guaranteed: true,
        check: counts::rise,
    }];
    type Oracle = LockOracle;
    type Generator = Sections;

    fn fact_kind(fact: &LockFact) -> usize {
        fact.kind()
    }
    fn can_be_required(_: &LockFact) -> bool {
        false
    }
    fn leads(_: &LockFact) -> Option<Leadership> {
        None
    }
    fn reads_only(_: &Op) -> bool {
        false
    }
    fn parse_op(text: &str) -> Result<Op, String> {
        parse_op(text)
    }
}

//! The invariants of the family.

use splitbrain_core::spec::family::{Invariant, invariant};

/// Indexes into [`INVARIANTS`].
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
    pub const REPLIES_MATCH_COUNTER: usize = 10;
    pub const TOKENS_ENFORCED: usize = 11;
    pub const TOKEN_GRANTED: usize = 12;
    pub const HOLDER_TOKENS_RISE: usize = 13;
    pub const RELEASE_AFTER_ANSWER: usize = 14;
    pub const LEASE_KEPT: usize = 15;
    pub const LEASE_NOT_OVERRUN: usize = 16;
    pub const RENEWAL_AUTHORIZED: usize = 17;
    pub const SESSION_BOUND: usize = 18;
    pub const VERSIONS_COMPARED: usize = 19;
    pub const ATTEMPTS_END_CLEANLY: usize = 20;
    pub const ORDERLY_FAILOVER: usize = 21;
    pub const REPLICAS_AGREE: usize = 22;
    pub const LOG_IS_SAFE: usize = 23;
}

/// Returns the names of the checks that judge a single decision, before it has done any harm.
pub(crate) fn checks_of_decisions() -> Vec<&'static str> {
    INVARIANTS[place::TOKENS_ENFORCED..=place::ATTEMPTS_END_CLEANLY].iter().map(|invariant| invariant.name).collect()
}

pub(super) const INVARIANTS: &[Invariant] = &[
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
    invariant(
        "replies-match-counter",
        "a client gets the count that the resource has stored for its request, at the counter that it asked for",
        "Birrell & Nelson 1984, Implementing Remote Procedure Calls",
    ),
    invariant(
        "tokens-enforced",
        "with fencing, the resource admits a new client if and only if its token is higher than all that it has seen",
        "Kleppmann 2016: the storage server rejects a token that has gone backwards",
    ),
    invariant(
        "token-granted",
        "a client uses the highest of the tokens that enough servers have granted to it and that it has not given back",
        "Redis documentation, the Redlock algorithm, step 3; Burrows 2006 (Chubby), section 2.4",
    ),
    invariant(
        "holder-tokens-rise",
        "a client gets a higher token than all clients that had the lock before it asked",
        "Kleppmann 2016: fencing tokens; Attiya, Bar-Noy & Dolev 1995",
    ),
    invariant(
        "release-after-answer",
        "a client releases its lock only after it has left, and after the resource has answered its last message",
        "Burrows 2006 (Chubby), section 2.4: a late request can arrive under the lock of the next owner",
    ),
    invariant(
        "lease-kept",
        "while clocks are right, a lock or a session lasts its full time from the last request that renewed it",
        "Gray & Cheriton 1989 (Leases), section 2; Burrows 2006 (Chubby), sections 2.4 and 2.9",
    ),
    invariant(
        "lease-not-overrun",
        "a client that runs without delay relies on a lease no longer than the servers have promised, less its margin",
        "Gray & Cheriton 1989 (Leases), section 3.1; Redis documentation, the Redlock algorithm, step 4",
    ),
    invariant(
        "renewal-authorized",
        "a server renews only a lock that the client still has, and only the current leader renews an open session",
        "Redis documentation, Distributed Locks: extending the lock; Burrows 2006 (Chubby), section 2.8",
    ),
    invariant(
        "session-bound",
        "a session opens once, an attempt queues once and in an open session, and its lock lasts until that ends",
        "Hunt et al. 2010 (ZooKeeper), section 2.1: ephemeral nodes and sessions",
    ),
    invariant(
        "versions-compared",
        "a swap succeeds only if the register has the version that the client expects",
        "Herlihy 1991, Wait-Free Synchronization: compare-and-swap",
    ),
    invariant(
        "attempts-end-cleanly",
        "servers refuse and clients give up only with a reason, and a client that withdraws leaves no lock behind",
        "Redis documentation, the Redlock algorithm, step 5; Hunt et al. 2010 (ZooKeeper), section 2.4",
    ),
    invariant(
        "orderly-failover",
        "only a master grants locks, a replica waits before it takes over, and later masters give higher tokens",
        "Redis documentation, Sentinel: configuration epochs; Kleppmann 2016",
    ),
    invariant(
        "replicas-agree",
        "all replicas of a lock service derive the same events from their log",
        "Schneider 1990, Implementing Fault-Tolerant Services Using the State Machine Approach",
    ),
    invariant(
        "log-is-safe",
        "the log of a replicated lock service passes all checks of replicated logs",
        "Ongaro & Ousterhout 2014, figure 3",
    ),
];

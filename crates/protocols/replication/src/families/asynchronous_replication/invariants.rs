//! The invariants of the family, and their indexes.

use splitbrain_core::spec::family::{Invariant, invariant};

/// Indexes into [`INVARIANTS`].
pub(super) mod place {
    pub const ONE_VOTE_PER_EPOCH: usize = 0;
    pub const ONE_MASTER_PER_EPOCH: usize = 1;
    pub const MOST_RECENT_PROMOTED: usize = 2;
    pub const SAME_DATA: usize = 3;
    pub const LOST_ONLY_BY_FAILOVER: usize = 4;
    pub const REPLIES_MATCH_DATA: usize = 5;
    pub const CONFIRMED_BY_REPLICAS: usize = 6;
    pub const NO_LATE_FILL: usize = 7;
    pub const REMOVED_FOR_A_REASON: usize = 8;
    pub const DOWN_AFTER_SILENCE: usize = 9;
    pub const FAILOVER_BY_QUORUM: usize = 10;
    pub const FOLLOWS_LATEST_MASTER: usize = 11;
    pub const KEPT_ON_DISK: usize = 12;
    pub const PARTIAL_RESYNC: usize = 13;
    pub const ENOUGH_REPLICAS_TO_WRITE: usize = 14;
    pub const EXPIRES_AFTER_TTL: usize = 15;
    pub const EVICTS_LEAST_USED: usize = 16;
    pub const ONE_LEASE_PER_KEY: usize = 17;
    pub const INVALIDATED_BEFORE_ANSWER: usize = 18;
    pub const TIMERS_ON_TIME: usize = 19;
}

/// The invariants, in the order of their indexes.
pub(super) const INVARIANTS: &[Invariant] = &[
    invariant(
        "one-vote-per-epoch",
        "a sentinel votes for at most one candidate in each epoch",
        "Redis documentation, High availability with Redis Sentinel: configuration epochs",
    ),
    invariant(
        "one-master-per-epoch",
        "each epoch has at most one master",
        "Redis documentation, High availability with Redis Sentinel: configuration epochs",
    ),
    invariant(
        "most-recent-promoted",
        "a failover promotes the server with the most recent data among those that answer",
        "Redis documentation, High availability with Redis Sentinel: replica selection and priority",
    ),
    invariant(
        "same-data-at-position",
        "two servers at the same position have the same data",
        "Redis documentation, Redis replication: how Redis replication works",
    ),
    invariant(
        "lost-only-by-failover",
        "a master that restarts without a failover still has every acknowledged write",
        "Redis documentation, Redis replication: safety when the master has persistence turned off",
    ),
    invariant(
        "replies-match-data",
        "the master answers as a single store with its data would, and an application returns a value that the \
         database or a cache had during the request",
        "Schneider 1990, section 2: the outputs of a state machine",
    ),
    invariant(
        "confirmed-by-replicas",
        "with WAIT, a write is acknowledged only after the configured number of replicas have received it",
        "Redis documentation of WAIT: the number of replicas that acknowledged the writes",
    ),
    invariant(
        "no-late-fill",
        "a value enters the cache only with a valid lease, and never after a later change has deleted its key",
        "Nishtala et al. 2013 (Scaling Memcache at Facebook), section 3.2.1: stale sets",
    ),
    invariant(
        "removed-for-a-reason",
        "the master removes a key without a request only if the key has expired, or if there are too many keys",
        "Redis documentation of EXPIRE; Redis documentation, Key eviction",
    ),
    invariant(
        "down-after-silence",
        "a sentinel considers its master down exactly when the master has not answered for `down_after`",
        "Redis documentation, High availability with Redis Sentinel: SDOWN and ODOWN",
    ),
    invariant(
        "failover-by-quorum",
        "a failover starts only if a quorum of sentinels agrees, and promotes a server only with the votes of a \
         majority",
        "Redis documentation, High availability with Redis Sentinel: quorum",
    ),
    invariant(
        "follows-latest-master",
        "a node only moves on to later masters, acts in the role that it has there, and takes data only from its \
         master",
        "Redis documentation, High availability with Redis Sentinel: configuration propagation",
    ),
    invariant(
        "kept-on-disk",
        "a server restarts with the data that its kind of persistence guarantees",
        "Redis documentation, Redis persistence: appendfsync",
    ),
    invariant(
        "partial-resync",
        "a replica receives only the missing writes if the backlog has them, and otherwise all data",
        "Redis documentation, Redis replication: partial resynchronization",
    ),
    invariant(
        "enough-replicas-to-write",
        "a master accepts a write only if it has heard from `min_replicas` replicas within `max_lag`",
        "Redis documentation, Redis replication: allow writes only with N attached replicas",
    ),
    invariant(
        "expires-after-ttl",
        "the expiry time of a key is one `ttl` after its last write, and the key stays until then in true time",
        "Redis documentation of EXPIRE",
    ),
    invariant(
        "evicts-least-used",
        "a master with too many keys evicts the least recently used one of a sample, until the keys fit",
        "Redis documentation, Key eviction: approximated LRU algorithm",
    ),
    invariant(
        "one-lease-per-key",
        "a miss gets a lease exactly if no other one is open, and a value with a valid lease enters the cache",
        "Nishtala et al. 2013 (Scaling Memcache at Facebook), section 3.2.1: leases",
    ),
    invariant(
        "invalidated-before-answer",
        "an application acknowledges a write only after a master has deleted the key from the cache",
        "Nishtala et al. 2013 (Scaling Memcache at Facebook), section 2: look-aside cache",
    ),
    invariant(
        "timers-on-time",
        "heartbeats, failovers, expiry, leases and WAIT keep the configured times",
        "Redis documentation of Sentinel, EXPIRE and WAIT",
    ),
];

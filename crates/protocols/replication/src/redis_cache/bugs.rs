//! The planted bugs.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    FirstReplicaPromoted = "first-replica-promoted" {
        about: "the sentinel promotes the first replica that answers, even if another one has more recent data",
        caught_by: "most-recent-promoted",
        source: "Redis documentation of Sentinel, replica selection; Kingsbury 2013, Jepsen: Redis",
    }
    OldMasterKept = "old-master-kept" {
        about: "the sentinels leave an old master alone after its return, so it continues to serve clients",
        caught_by: "stalls",
        source: "Kingsbury 2013, Jepsen: Redis (the old master after a partition)",
    }
    DivergedReplicaContinued = "diverged-replica-continued" {
        about: "the master sends only later writes, and not a full copy, to a replica whose data has diverged",
        caught_by: "same-data-at-position",
        source: "Redis 4.0, PSYNC2: the second replication ID is valid only up to the offset of the failover",
    }
    ReplicaExpiresKeys = "replica-expires-keys" {
        about: "a replica removes expired keys by its own clock, instead of waiting for the master",
        caught_by: "same-data-at-position",
        source: "Redis documentation, Redis replication: how Redis replication deals with expires on keys",
    }
    OldExpiryKept = "old-expiry-kept" {
        about: "a key that is set again still expires when its old value would have",
        caught_by: "removed-for-a-reason",
        source: "Redis documentation of SET: any previous time to live is discarded",
    }
    VoteNotPersisted = "vote-not-persisted" {
        about: "a sentinel keeps its vote only in memory, and votes again after a restart",
        caught_by: "durable-before-send",
        source: "Redis documentation of Sentinel: the state is persisted in the configuration file",
    }
    SentIsConfirmed = "sent-is-confirmed" {
        about: "WAIT counts the replicas to which the write was sent, not those that have confirmed it",
        caught_by: "confirmed-by-replicas",
        source: "Redis documentation of WAIT: replicas acknowledge offsets with REPLCONF ACK",
    }
    EmptyMasterReturns = "empty-master-returns" {
        about: "a master without its data continues after a quick restart, and the replicas copy the empty data",
        caught_by: "lost-only-by-failover",
        source: "Redis documentation, Redis replication: safety when the master has persistence turned off",
    }
    LeaseIgnored = "lease-ignored" {
        about: "the cache accepts a value that was read from the database before the key changed",
        caught_by: "no-late-fill",
        source: "Nishtala et al. 2013 (Scaling Memcache at Facebook), section 3.2.1: stale sets",
    }
    ReplicaEvictsKeys = "replica-evicts-keys" {
        about: "each replica chooses at random which keys to evict, so it removes other keys than the master does",
        caught_by: "same-data-at-position",
        source: "Redis 5.0, replica-ignore-maxmemory; effects, not random commands, must be replicated",
    }
    OffsetsComparedAlone = "offsets-compared-alone" {
        about: "the sentinel compares only offsets, so a longer but abandoned history can win",
        caught_by: "most-recent-promoted",
        source: "redis/redis, sentinel.c: compareSlavesForPromotion",
    }
}

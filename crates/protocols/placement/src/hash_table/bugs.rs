//! Planted bugs: mistakes that implementers have made or could make. Each is one mark `planted!` in the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    ServesBeforeTransfer = "serves-before-transfer" {
        about: "a new owner claims to have all its data before it has fetched any",
        caught_by: "handed-over-whole",
        source: "DeCandia et al. 2007, section 4.9; Lamport, Malkhi & Zhou 2009, section 4: transfer, then activation",
    }
    DropsBeforeHandover = "drops-before-handover" {
        about: "an old owner drops its copies as soon as it has sent them, without waiting for an acknowledgement",
        caught_by: "no-lost-key",
        source: "DeCandia et al. 2007, section 4.9: a confirmation round between source and destination",
    }
    EvictedKeepsCopies = "evicted-keeps-copies" {
        about: "a node that was removed from the ring keeps its copies, so there is always one copy too many",
        caught_by: "stalls",
        source: "re-replication after a false suspicion; cassandra's nodetool cleanup exists for what is left behind",
    }
    OldOwnersOnly = "old-owners-only" {
        about: "while a partition moves, writes go only to its old owners, so the new owners miss them",
        caught_by: "handed-over-whole",
        source: "Cassandra, pending ranges: writes during a bootstrap go to the newcomer too",
    }
    OneSourceSuffices = "one-source-suffices" {
        about: "a new owner copies its data from one old owner, which may lack a write that others have",
        caught_by: "handed-over-whole",
        source: "CASSANDRA-2434: a range must be streamed from the replica that gives it up, or from a quorum",
    }
    RingNotPersisted = "ring-not-persisted" {
        about: "a node keeps a newer ring only in memory, and serves under the previous one after a crash",
        caught_by: "durable-before-send",
        source: "Lamport, Malkhi & Zhou 2009, section 3; Lynch & Shvartsman 2002 (RAMBO), section 5",
    }
    VersionFromClock = "version-from-clock" {
        about: "a write takes its version from the coordinator's clock, so it can lose to an earlier write",
        caught_by: "regular",
        source: "Kingsbury 2013, 'Call me maybe: Cassandra': last write wins by timestamp drops acknowledged writes",
    }
    AnyVersionServed = "any-version-served" {
        about: "an owner answers requests for older versions of the ring, so two sets of owners can be active",
        caught_by: "owners-serve",
        source: "CASSANDRA-15538 and CEP-21: coordinators with different views of the ring break quorums",
    }
    FirstAnswerTaken = "first-answer-taken" {
        about: "a read waits for R answers but returns the first instead of the newest",
        caught_by: "regular",
        source: "Attiya, Bar-Noy & Dolev 1995, section 3: the value with the largest label",
    }
    AcknowledgedBeforeDurable = "acknowledged-before-durable" {
        about: "an owner acknowledges a write before it is on disk",
        caught_by: "durable-before-send",
        source: "Cassandra's commitlog_sync: periodic, the default, acknowledges before the sync",
    }
    FenceForgetsReaders = "fence-forgets-readers" {
        about: "a new owner waits for too few old owners, so the others can still answer reads on their own",
        caught_by: "regular",
        source: "Lynch & Shvartsman 2002 (RAMBO), section 5: phase 1 contacts a read quorum and a write quorum of the \
            old ring",
    }
    EarlierTransferCounted = "earlier-transfer-counted" {
        about: "a new owner accepts a transfer for an earlier version of the ring, which may lack later writes",
        caught_by: "handed-over-whole",
        source: "DeCandia et al. 2007, section 4.9: a confirmation round between source and destination",
    }
}

//! Planted bugs. Each changes one line of the protocol.

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    QuorumsOnlyAddUp = "quorums-only-add-up" {
        about: "a read waits for N - W answers, so it can miss every copy of a write",
        caught_by: "strict-quorum",
        source: "Gifford 1979: R + W must exceed N",
    }
    HintsCountedAsStrict = "hints-counted-as-strict" {
        about: "a hint counts for W although the quorum is meant to be strict",
        caught_by: "acknowledged-is-durable",
        source: "Kingsbury 2013, Jepsen: Riak",
    }
    LatestSiblingWins = "latest-sibling-wins" {
        about: "a replica keeps only the sibling with the highest timestamp",
        caught_by: "no-lost-update",
        source: "Kingsbury 2013, Jepsen: Riak, and Jepsen: Cassandra",
    }
    CounterNotDurable = "counter-not-durable" {
        about: "after a restart, a coordinator numbers its versions from 1 again",
        caught_by: "unique-versions",
        source: "riak_kv issue 679",
    }
    RepairGetsNewTimestamp = "repair-gets-new-timestamp" {
        about: "read repair writes an old value with a new timestamp, which can hide a later write",
        caught_by: "unique-versions",
        source: "Cassandra documentation, Read repair",
    }
    RepairPicksOneSibling = "repair-picks-one-sibling" {
        about: "read repair sends the whole vector clock, but only one of the siblings",
        caught_by: "no-lost-update",
        source: "DeCandia et al. 2007, section 4.4",
    }
    HintDeletedOnSend = "hint-deleted-on-send" {
        about: "a node deletes a hint as soon as it has sent it",
        caught_by: "hint-delivered",
        source: "DeCandia et al. 2007, section 4.6",
    }
    GraceIgnored = "grace-ignored" {
        about: "a replica removes a tombstone before its grace period is over",
        caught_by: "no-resurrection",
        source: "Cassandra documentation, Tombstones: gc_grace_seconds",
    }
    DeleteSkipsTree = "delete-skips-tree" {
        about: "a deletion does not update the Merkle tree",
        caught_by: "tree-matches-data",
        source: "DeCandia et al. 2007, section 4.7",
    }
    SuspectsLeaveRing = "suspects-leave-ring" {
        about: "reads and writes treat the first N healthy nodes as the replicas, so coordinators disagree about them",
        caught_by: "one-preference-list",
        source: "DeCandia et al. 2007, section 4.8.1: an outage must not change the ring",
    }
    ClockTruncated = "clock-truncated" {
        about: "a context keeps only two entries, so later writes leave false siblings",
        caught_by: "exact-context",
        source: "DeCandia et al. 2007, section 4.4: clock truncation",
    }
    FirstAnswerReturned = "first-answer-returned" {
        about: "a read waits for R answers, but returns only the first one",
        caught_by: "strict-quorum",
        source: "DeCandia et al. 2007, section 4.5",
    }
    SerialReadProposesNothing = "serial-read-proposes-nothing" {
        about: "a transaction that only reads ends after the promises, so an open proposal stays undecided",
        caught_by: "linearizable",
        source: "CASSANDRA-12126",
    }
    EarlierRoundCounted = "earlier-round-counted" {
        about: "a coordinator counts a late `Accepted` of an earlier round for its current proposal",
        caught_by: "answer-is-chosen",
        source: "Lamport 2001 (Paxos Made Simple), section 2.3: a majority must accept the same proposal",
    }
    NewOwnerAnswersEarly = "new-owner-answers-early" {
        about: "the new owner of a key answers coordinators before the old owner has handed the key over",
        caught_by: "range-handed-over",
        source: "DeCandia et al. 2007, section 4.9",
    }
    EarlierRingServed = "earlier-ring-served" {
        about: "a node accepts writes from an earlier ring, so they reach an owner that has given its keys away",
        caught_by: "one-preference-list",
        source: "DeCandia et al. 2007, section 4.9",
    }
}

/// Returns the checks of single steps that would end a run before this bug does the harm that its scenario shows. With
/// the bug, they count only if a scenario names them.
pub(super) fn checks_before_harm(bug: &str) -> &'static [&'static str] {
    const CHECKS: [(&str, &[&str]); 7] = [
        ("clock-truncated", &["quorum-heard"]),
        ("first-answer-returned", &["quorum-heard", "read-repair"]),
        ("grace-ignored", &["tombstones-expire"]),
        ("hints-counted-as-strict", &["quorum-heard"]),
        ("latest-sibling-wins", &["quorum-heard"]),
        ("quorums-only-add-up", &["quorum-heard"]),
        ("serial-read-proposes-nothing", &["answer-is-chosen"]),
    ];
    CHECKS.iter().find(|(name, _)| *name == bug).map_or(&[], |(_, checks)| checks)
}

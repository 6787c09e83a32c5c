//! The names and meanings of the checks.

use splitbrain_core::spec::family::{Invariant, invariant};

/// The checks, in the order of [`INVARIANTS`].
#[derive(Clone, Copy)]
pub(super) enum Check {
    UniqueVersions,
    OnePreferenceList,
    AcknowledgedIsDurable,
    NoLostUpdate,
    ExactContext,
    StrictQuorum,
    HintDelivered,
    NoResurrection,
    TreeMatchesData,
    QuorumHeard,
    NoFalseSiblings,
    SubstitutesAsked,
    ReadRepair,
    TombstonesExpire,
    TrueTimestamps,
    TimersOnTime,
    PromisesKept,
    SafeProposals,
    AnswerIsChosen,
    RingChanges,
    RangeHandedOver,
    BallotsIncrease,
}

pub(super) const INVARIANTS: &[Invariant] = &[
    invariant(
        "unique-versions",
        "a coordinator's counter only grows, and a version never changes its value or timestamp",
        "DeCandia et al. 2007 (Dynamo), section 4.4",
    ),
    invariant(
        "one-preference-list",
        "all nodes choose the same N distinct replicas for a key, and keep hints only for them",
        "DeCandia et al. 2007 (Dynamo), section 4.3",
    ),
    invariant(
        "acknowledged-is-durable",
        "W nodes have stored an acknowledged write; hints count only in sloppy quorums",
        "DeCandia et al. 2007 (Dynamo), sections 4.5 and 4.6",
    ),
    invariant(
        "no-lost-update",
        "a replica drops a version only if another write has replaced it",
        "DeCandia et al. 2007 (Dynamo), section 4.4",
    ),
    invariant(
        "exact-context",
        "a client's context includes the versions that it receives, and no other live value",
        "Preguiça et al. 2010 (Dotted Version Vectors)",
    ),
    invariant(
        "strict-quorum",
        "a read returns each write that was acknowledged before it began, or a version that replaces it",
        "Gifford 1979; Bailis et al. 2012 (PBS), section 2",
    ),
    invariant(
        "hint-delivered",
        "a node deletes a hint only after the replica has stored it",
        "DeCandia et al. 2007 (Dynamo), section 4.6",
    ),
    invariant(
        "no-resurrection",
        "a deleted value does not return after its tombstone is removed",
        "Cassandra documentation, Tombstones",
    ),
    invariant(
        "tree-matches-data",
        "two Merkle trees have the same root if and only if they cover the same versions",
        "DeCandia et al. 2007 (Dynamo), section 4.7",
    ),
    invariant(
        "quorum-heard",
        "a coordinator replies when R or W nodes have read or stored the key, and a read merges what they had",
        "DeCandia et al. 2007 (Dynamo), section 4.5",
    ),
    invariant(
        "no-false-siblings",
        "a copy or a hint keeps no version together with a write that has replaced it",
        "DeCandia et al. 2007 (Dynamo), section 4.4",
    ),
    invariant(
        "substitutes-asked",
        "a coordinator asks the next node of the preference list for each silent replica, and for no other",
        "DeCandia et al. 2007 (Dynamo), sections 4.6 and 4.8.3",
    ),
    invariant(
        "read-repair",
        "with `read_repair`, and only then, a read sends its result to the replicas that have lacked it",
        "DeCandia et al. 2007 (Dynamo), section 5",
    ),
    invariant(
        "tombstones-expire",
        "a replica removes a tombstone in its first sweep after the grace period, and no earlier",
        "Cassandra documentation, Tombstones",
    ),
    invariant(
        "true-timestamps",
        "while the clocks are right, a timestamp lies between the request and the creation of its version",
        "Kingsbury 2013, The trouble with timestamps",
    ),
    invariant(
        "timers-on-time",
        "timeouts, retries, hinted hand-off and anti-entropy keep their configured times",
        "the protocol's own configuration",
    ),
    invariant(
        "promises-kept",
        "a replica neither promises nor accepts a ballot below one that it has promised or accepted",
        "Lamport 2001 (Paxos Made Simple), section 2.2",
    ),
    invariant(
        "safe-proposals",
        "a ballot has one proposal: its request, applied to the latest state that a majority has reported",
        "Lamport 2001 (Paxos Made Simple), section 2.2; Rystsov 2018 (CASPaxos)",
    ),
    invariant(
        "answer-is-chosen",
        "a transaction returns the result of a proposal that a majority has accepted in one ballot",
        "Lamport 2001 (Paxos Made Simple), section 2.3; Rystsov 2018 (CASPaxos)",
    ),
    invariant(
        "ring-changes",
        "all nodes see the same rings; each adds or removes one node, after the previous hand-over and a pause",
        "DeCandia et al. 2007 (Dynamo), section 4.8.1",
    ),
    invariant(
        "range-handed-over",
        "a new owner has the old owner's versions before it counts for a quorum and before the old owner drops them",
        "DeCandia et al. 2007 (Dynamo), section 4.9",
    ),
    invariant(
        "ballots-increase",
        "a coordinator's next round is higher than its earlier ones, and than each that a rejection has named",
        "Lamport 2001 (Paxos Made Simple), section 2.4",
    ),
];

//! The released options and planted bugs.

use crate::raft as inner;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use splitbrain_core::node::{Bugs, Nanos, NodeId, Span};
use splitbrain_parts::membership::Membership;
use splitbrain_parts::sometimes::Sometimes;
use splitbrain_registry::{convert_config, convert_enum, released_bugs};

/// The configuration, which is the same for all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// A follower that hears from no leader for this long becomes a candidate. Each timeout is drawn at random from
    /// this range (5.2).
    pub election_timeout: Span,
    /// The interval between a leader's heartbeats. It must be shorter than the election timeout.
    pub heartbeat: Nanos,
    /// The maximum number of entries in one `AppendEntries`.
    pub batch: u32,
    /// The maximum number of `AppendEntries` with entries in flight to one follower. The count restarts at each
    /// heartbeat. With 1, new entries wait and are sent as one batch. With more, each entry is sent once, unless the
    /// follower reports a gap (pipelining; thesis, 10.2.2). Without a value, each message repeats all entries that are
    /// not acknowledged.
    pub max_inflight: Option<u32>,
    /// Before a node starts an election in a new term, it asks the others whether it would win (thesis, 9.6).
    pub pre_vote: bool,
    /// A leader steps down if a majority has not answered for an election timeout (thesis, 6.2). Nodes that have heard
    /// from a leader within the shortest election timeout ignore candidates (thesis, 4.2.3).
    pub check_quorum: bool,
    /// A follower that rejects `AppendEntries` reports the conflicting term and its first index (the end of 5.3).
    pub fast_backtracking: bool,
    /// A leader sends new entries before they are on its own disk. It counts itself once they are (thesis, 10.2.1).
    pub lazy_append: bool,
    /// The number of applied entries after which a node takes a snapshot and shortens its log (7). Without a value, it
    /// takes none.
    pub snapshot_every: Option<u64>,
    /// How the leader answers reads.
    pub reads: Reads,
    /// The maximum drift of a clock, in parts per million. Leases are shortened accordingly.
    pub clock_drift: u32,
    /// The first voters; by default all nodes. The other nodes wait until they are added.
    pub voters: Option<Vec<NodeId>>,
    /// The membership changes of the run. Without a value, the members stay the same.
    pub membership: Option<Membership>,
    /// The interval after which a leader transfers its leadership (thesis, 3.10). Without a value, it never does.
    pub transfer: Option<Span>,
    /// The probabilities of rare branches. By default, none is taken.
    #[serde(skip_serializing_if = "Sometimes::is_never")]
    pub sometimes: Sometimes,
    /// The planted bugs that are switched on.
    pub bugs: Bugs<Bug>,
}

convert_config!(inner::Config {
    election_timeout, heartbeat, batch, max_inflight, pre_vote, check_quorum, fast_backtracking, lazy_append,
    snapshot_every, clock_drift, voters, membership, transfer, sometimes;
    reads: Reads
});

/// How the leader answers reads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Reads {
    /// Reads go through the log, like writes (8).
    Log,
    /// The leader reads its store after a majority has confirmed its leadership (thesis, 6.4).
    ReadIndex,
    /// The leader reads its store at once while it holds a lease, and otherwise as with `read-index` (thesis, 6.4.1).
    Lease,
}

convert_enum!(Reads = inner::Reads { Log, ReadIndex, Lease });

released_bugs!(inner::Bug, inner::Raft:
    VoteNotPersisted VoteClearedOnStepDown StaleVotesCounted NoUpToDateCheck UpToDateByLength
    OldTermCommittedByCounting AppendNotSynced TruncatesToPrevIndex CommitPastNewEntries AcknowledgesOwnLastIndex
    PrevTermUnchecked LowerTermAppendAccepted ConflictKeepsTheTail HalfIsAMajority IdenticalTimeouts
    TimerResetOnDeniedVote LazyAppendCounted SnapshotOmitsSessions OldSnapshotAccepted SuffixKeptBehindSnapshot
    ChangeBeforeOwnCommit TwoChangesAtOnce DirectSwitch PreVoteIgnoresLeader NoCheckQuorum ReadsLocally
    ReadIndexBeforeOwnCommit LeaseIgnoresDrift SuffixDroppedOnStepDown RemovedLeaderCountsItself RemovedLeaderStays
    PreVoteAnswerResetsTimer SnapshotHoldsUncommittedMembers TimeoutNowRunsPreVote TransferNeverGivenUp
    LeaseKeptWhileHandingOver LeadsOnAfterRestart FirstTermNotPersisted RestartForgetsLeader EarlierRoundCounted
    JointElectionByNewMajority NewcomersNotAwaited AnswersNeverCleared TransferIgnored HeartbeatResetsNoTimer
    EntriesWaitForHeartbeat
);

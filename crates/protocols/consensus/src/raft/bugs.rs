//! Planted bugs: mistakes that implementers have made or could make. Each is one mark `planted!` in the protocol.
//!
//! `caught_by` names the check that must fail first: an invariant or, for bugs that only prevent progress, an
//! expectation of the scenario (`stalls`, `leader-within`, …).

use splitbrain_core::node::planted_bugs;

planted_bugs! {
    VoteNotPersisted = "vote-not-persisted" {
        about: "a voter keeps its vote only in memory, and can vote again in the same term after a crash",
        caught_by: "durable-before-send",
        source: "ktoso/akka-raft issue 56, found by DEMi; Stateright's Raft example keeps the vote volatile",
    }
    VoteClearedOnStepDown = "vote-cleared-on-step-down" {
        about: "a node that becomes a follower forgets its vote, although the term is the same",
        caught_by: "one-vote-per-term",
        source: "hazelcast PR 16643; microsoft/CCF PR 8094",
    }
    StaleVotesCounted = "stale-votes-counted" {
        about: "a candidate counts votes from earlier terms",
        caught_by: "election-safety",
        source: "andreev-io/little-raft issue 44",
    }
    NoUpToDateCheck = "no-up-to-date-check" {
        about: "a voter grants its vote even if the candidate's log lacks entries",
        caught_by: "leader-completeness",
        source: "Ongaro & Ousterhout 2014, section 5.4.1",
    }
    UpToDateByLength = "up-to-date-by-length" {
        about: "the longer log is considered more up to date, whatever the term of its last entry",
        caught_by: "leader-completeness",
        source: "Ongaro & Ousterhout 2014, section 5.4.1",
    }
    OldTermCommittedByCounting = "old-term-committed-by-counting" {
        about: "a leader commits entries of earlier terms by counting their replicas",
        caught_by: "leader-completeness",
        source: "Ongaro & Ousterhout 2014, section 5.4.2 and figure 8",
    }
    AppendNotSynced = "append-not-synced" {
        about: "a follower acknowledges entries before they are on its disk",
        caught_by: "durable-before-send",
        source: "Ongaro & Ousterhout 2014, figure 2 (updated on stable storage before responding); etcd-io/raft doc.go",
    }
    TruncatesToPrevIndex = "truncates-to-prev-index" {
        about: "a follower truncates its log at every AppendEntries, so a late message deletes committed entries",
        caught_by: "committed-never-truncated",
        source: "etcd-io/raft, TestLogReplicationWithReorderedMessage",
    }
    CommitPastNewEntries = "commit-past-new-entries" {
        about: "a follower commits up to the end of its log, which may still contain another leader's entries",
        caught_by: "state-machine-safety",
        source: "Ongaro & Ousterhout 2014, figure 2 (step 5: index of last new entry); etcd-io/raft 76f1249",
    }
    AcknowledgesOwnLastIndex = "acknowledges-own-last-index" {
        about: "a follower acknowledges its whole log, although the leader has matched only a part of it",
        caught_by: "committed-is-durable",
        source: "Ongaro & Ousterhout 2014, figure 2 (matchIndex: known to be replicated)",
    }
    PrevTermUnchecked = "prev-term-unchecked" {
        about: "the consistency check tests only whether an entry exists at prevLogIndex, not its term",
        caught_by: "log-matching",
        source: "Ongaro & Ousterhout 2014, section 5.3 (the consistency check)",
    }
    LowerTermAppendAccepted = "lower-term-append-accepted" {
        about: "a node accepts an AppendEntries from an earlier term and truncates the current leader's entries",
        caught_by: "leader-append-only",
        source: "Ongaro & Ousterhout 2014, figure 2 (AppendEntries, step 1)",
    }
    ConflictKeepsTheTail = "conflict-keeps-the-tail" {
        about: "a follower overwrites a conflicting entry but keeps the entries after it",
        caught_by: "log-terms-monotone",
        source: "Ongaro & Ousterhout 2014, figure 2 (AppendEntries, step 3: and all that follow it), partly \
            implemented",
    }
    HalfIsAMajority = "half-is-a-majority" {
        about: "a candidate treats half of the nodes, rounded down, as a majority",
        caught_by: "election-safety",
        source: "Ongaro & Ousterhout 2014, section 5.2; the most common arithmetic mistake with quorums",
    }
    IdenticalTimeouts = "identical-timeouts" {
        about: "all nodes use the shortest election timeout, so they keep campaigning at the same time",
        caught_by: "stalls",
        source: "Ongaro & Ousterhout 2014, sections 5.2 and 9.3 (without randomness, elections did not end)",
    }
    TimerResetOnDeniedVote = "timer-reset-on-denied-vote" {
        about: "denying a vote resets the election timer, so one hopeless candidate keeps the others from campaigning",
        caught_by: "leader-within",
        source: "Ongaro & Ousterhout 2014, figure 2 (rules for followers: granting vote to candidate)",
    }
    LazyAppendCounted = "lazy-append-counted" {
        about: "a leader with lazy appends counts itself before its disk has the entry",
        caught_by: "committed-is-durable",
        source: "Ongaro's thesis 2014, section 10.2.1",
    }
    SnapshotOmitsSessions = "snapshot-omits-sessions" {
        about: "a snapshot lacks the client sessions, so a node that installs it executes requests again",
        caught_by: "equal-state",
        source: "Ongaro's thesis 2014, section 6.3 (the session table is part of the replicated state)",
    }
    OldSnapshotAccepted = "old-snapshot-accepted" {
        about: "a node accepts a late snapshot that is older than its own state and log",
        caught_by: "committed-never-truncated",
        source: "Ongaro & Ousterhout 2014, figure 13, without section 7's rule for old snapshots",
    }
    SuffixKeptBehindSnapshot = "suffix-kept-behind-snapshot" {
        about: "a node keeps its entries after a snapshot even if its log conflicts with the snapshot",
        caught_by: "log-matching",
        source: "Ongaro & Ousterhout 2014, figure 13 (step 6: existing log entry has same index and term), partly \
            implemented",
    }
    ChangeBeforeOwnCommit = "change-before-own-commit" {
        about: "a leader adds or removes a server before it has committed an entry of its own term",
        caught_by: "leader-completeness",
        source: "Ongaro 2015, raft-dev, 'bug in single-server membership changes'; AxonIQ PR 120; openraft PR 2051",
    }
    TwoChangesAtOnce = "two-changes-at-once" {
        about: "a leader starts a membership change before the previous one is committed",
        caught_by: "one-change-at-a-time",
        source: "valkey issue 3926; Ongaro's thesis 2014, section 4.1",
    }
    DirectSwitch = "direct-switch" {
        about: "the cluster switches to new members in one step, so old and new majorities need not overlap",
        caught_by: "election-safety",
        source: "Ongaro & Ousterhout 2014, section 6 and figure 10",
    }
    PreVoteIgnoresLeader = "pre-vote-ignores-leader" {
        about: "a node grants pre-votes although it has just heard from a leader, so a returning node deposes the \
            leader",
        caught_by: "term-bumps-at-most",
        source: "Ongaro's thesis 2014, section 9.6",
    }
    NoCheckQuorum = "no-check-quorum" {
        about: "a leader that hears from no follower keeps leading, and its followers and clients wait",
        caught_by: "unavailable-at-most",
        source: "Ongaro's thesis 2014, section 6.2; Cloudflare 2020, 'A Byzantine failure in the real world'",
    }
    ReadsLocally = "reads-locally" {
        about: "a leader serves reads from its store without checking that it still leads",
        caught_by: "replies-match-model",
        source: "etcd 0.4.1 (Kingsbury 2014, Jepsen); d-engine issue 381; Xline issue 870",
    }
    ReadIndexBeforeOwnCommit = "read-index-before-own-commit" {
        about: "a leader takes a read index before it has committed an entry of its own term",
        caught_by: "replies-match-model",
        source: "etcd issue 7331; tikv issue 9208; RedisRaft PR 22",
    }
    LeaseIgnoresDrift = "lease-ignores-drift" {
        about: "a lease lasts a full election timeout, although clocks may run at different speeds",
        caught_by: "replies-match-model",
        source: "Ongaro's thesis 2014, section 6.4.1; raft-rs issue 141",
    }
    SuffixDroppedOnStepDown = "suffix-dropped-on-step-down" {
        about: "a leader that steps down deletes all entries after its commit index, although some may be committed",
        caught_by: "leader-completeness",
        source: "Ongaro & Ousterhout 2014, section 5.3: only a conflict with the leader's log deletes entries",
    }
    RemovedLeaderCountsItself = "removed-leader-counts-itself" {
        about: "a leader that is not in the new configuration still counts its own log towards the majority",
        caught_by: "committed-is-durable",
        source: "Ongaro & Ousterhout 2014, section 6: it replicates log entries but does not count itself in \
            majorities",
    }
    RemovedLeaderStays = "removed-leader-stays" {
        about: "a leader keeps leading after it has committed a configuration that does not include it",
        caught_by: "removed-leader-resigns",
        source: "Ongaro & Ousterhout 2014, section 6; tikv/raft-rs leaves the removed leader leading",
    }
    PreVoteAnswerResetsTimer = "pre-vote-answer-resets-timer" {
        about: "answering a pre-vote resets the election timer, so a node that receives nothing \
                keeps the others from starting an election",
        caught_by: "leader-within",
        source: "Ongaro's thesis 2014, section 9.6; figure 2 resets the timer for a vote only",
    }
    SnapshotHoldsUncommittedMembers = "snapshot-holds-uncommitted-members" {
        about: "a snapshot contains the latest configuration in the log, even one that is newer than the snapshot",
        caught_by: "snapshot-is-committed",
        source: "Ongaro & Ousterhout 2014, section 7: the latest configuration in the log as of last included index",
    }
    TimeoutNowRunsPreVote = "timeout-now-runs-pre-vote" {
        about: "TimeoutNow starts a pre-vote. Nodes that hear from the leader refuse it, so every transfer fails",
        caught_by: "done-at-least",
        source: "Ongaro's thesis 2014, sections 3.10 and 9.6: a transfer skips the pre-vote",
    }
    TransferNeverGivenUp = "transfer-never-given-up" {
        about: "a leader refuses requests until its successor has caught up, however long that takes",
        caught_by: "unavailable-at-most",
        source: "Ongaro's thesis 2014, section 3.10: after about an election timeout the leader aborts the transfer",
    }
    LeaseKeptWhileHandingOver = "lease-kept-while-handing-over" {
        about: "a leader trusts its lease after it has told its successor to campaign, although \
                voters no longer respect it",
        caught_by: "replies-match-model",
        source: "Ongaro's thesis 2014, sections 3.10 and 6.4.1",
    }
    LeadsOnAfterRestart = "leads-on-after-restart" {
        about: "a restarted leader keeps leading in its term, although its disk may lack entries that it has sent",
        caught_by: "log-matching",
        source: "Apache Kafka, KIP-595: a leader that restarts resigns, because it may have lost unflushed data",
    }
    FirstTermNotPersisted = "first-term-not-persisted" {
        about: "a node that has never seen a term replies before its first term is on disk",
        caught_by: "durable-before-send",
        source: "Ongaro & Ousterhout 2014, figure 2: currentTerm is updated on stable storage before responding to \
            RPCs",
    }
    RestartForgetsLeader = "restart-forgets-leader" {
        about: "a restarted voter forgets that it has just heard from a leader, and can help to break the leader's \
            lease",
        caught_by: "replies-match-model",
        source: "Ongaro's thesis 2014, sections 4.2.3 and 6.4.1; Gray & Cheriton 1989, section 5: recovery waits for \
            leases",
    }
    EarlierRoundCounted = "earlier-round-counted" {
        about: "a leader counts replies to an earlier heartbeat round as replies to the current one",
        caught_by: "replies-match-model",
        source: "etcd issue 20418; Ongaro's thesis 2014, section 6.4: a new round of heartbeats",
    }
    JointElectionByNewMajority = "joint-election-by-new-majority" {
        about: "in a joint configuration, a majority of the new voters is enough to elect a leader",
        caught_by: "election-safety",
        source: "Ongaro & Ousterhout 2014, section 6: agreement requires separate majorities from both, partly \
            implemented",
    }
    NewcomersNotAwaited = "newcomers-not-awaited" {
        about: "new nodes become voters at once, although their logs are empty and they may be down",
        caught_by: "newcomers-caught-up",
        source: "Ongaro's thesis 2014, section 4.2.1",
    }
    AnswersNeverCleared = "answers-never-cleared" {
        about: "a leader counts all followers that have ever replied, so it never notices that it has lost its \
            majority",
        caught_by: "unavailable-at-most",
        source: "Ongaro's thesis 2014, section 6.2 (an election timeout without a successful round), partly \
            implemented",
    }
    TransferIgnored = "transfer-ignored" {
        about: "a voter that has just heard from the leader ignores the successor that the leader has chosen",
        caught_by: "in-due-time",
        source: "Ongaro's thesis 2014, sections 3.10 and 4.2.3 (the flag that permits disruption)",
    }
    HeartbeatResetsNoTimer = "heartbeat-resets-no-timer" {
        about: "a follower does not restart its election timer when it hears from the leader, so \
                it deposes the leader within an election timeout",
        caught_by: "leader-kept",
        source: "Ongaro & Ousterhout 2014, section 5.2 and figure 2 (rules for followers)",
    }
    EntriesWaitForHeartbeat = "entries-wait-for-heartbeat" {
        about: "a leader holds new entries back until its next heartbeat, so every operation waits for a heartbeat",
        caught_by: "throughput",
        source: "MIT 6.5840, lab 4, TestSpeed: operations must be faster than heartbeats",
    }
    OldRoundConfirmed = "old-round-confirmed" {
        about: "a follower confirms a round of an earlier term with its own term, so a leader that leads again takes \
            the answer for one to a new round",
        caught_by: "replies-match-model",
        source: "Ongaro & Ousterhout 2014, section 5.1: a request with a stale term is rejected; splitbrain's own Raft \
            up to 39550568",
    }
    RoundNotCountedAgain = "round-not-counted-again" {
        about: "a leader counts the answers to a round only when one arrives, so reads hang if the voters shrink to \
            those that have answered",
        caught_by: "stalls",
        source: "raft-rs issue 345; splitbrain's own Raft up to 9de6826a",
    }
    LearnerGetsUncommitted = "learner-gets-uncommitted" {
        about: "a learner gets entries that are not committed, and then refuses the only candidate that could win",
        caught_by: "stalls",
        source: "etcd issue 12359; splitbrain's own Raft up to 9de6826a",
    }
    OldRejectionRestartsLog = "old-rejection-restarts-log" {
        about: "a follower rejects a message of an earlier term as if its log were empty, so a leader that leads again \
            sends the whole log",
        caught_by: "unavailable-at-most",
        source: "splitbrain's own Raft up to 9de6826a",
    }
    RemovedNodeHeeded = "removed-node-heeded" {
        about: "nodes that hear from a leader take the term of a removed candidate, which deposes one leader after \
            another",
        caught_by: "at-most",
        source: "Ongaro's thesis 2014, section 4.2.3; splitbrain's own Raft up to 9de6826a",
    }
    NewDiskFoundsCluster = "new-disk-founds-cluster" {
        about: "a first voter that has lost its disk writes the first configuration again, and founds a second cluster",
        caught_by: "linearizable",
        source: "etcd's `initial-cluster-state`; splitbrain's own Raft up to 9de6826a",
    }
    LatestCommitAwaited = "latest-commit-awaited" {
        about: "a change waits until the new voters have every committed entry, which a learner or a distant voter \
            never has while clients write",
        caught_by: "in-due-time",
        source: "Ongaro's thesis 2014, section 4.2.1; splitbrain's own Raft up to 9de6826a",
    }
    LearnerStays = "learner-stays" {
        about: "a learner that is no longer wanted stays for ever",
        caught_by: "in-due-time",
        source: "splitbrain's own Raft up to 9de6826a",
    }
}

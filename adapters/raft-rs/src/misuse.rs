//! Planted bugs: wrong uses of the library. Most contradict its documentation; the others are pitfalls.

use splitbrain::node::planted_bugs;

planted_bugs! {
    SendsBeforePersist = "sends-before-persist" {
        about: "the messages that must wait for the disk are sent at once",
        caught_by: "durable-before-send",
        source: "raft-rs, Ready::persisted_messages: sent AFTER the HardState, Entries and Snapshot are persisted",
    }
    HardStateNotSaved = "hard-state-not-saved" {
        about: "the term and the vote are not saved",
        caught_by: "durable-before-send",
        source: "raft-rs, Ready::hs: the current state of a Node to be saved to stable storage",
    }
    CommitNotSaved = "commit-not-saved" {
        about: "the commit index is not saved, so a restarted node uses outdated members",
        caught_by: "committed-is-durable",
        source: "raft-rs, Processing the Ready State: persisting commit index with or before applying entries",
    }
    NotSynced = "not-synced" {
        about: "the node writes everything, but never waits for its disk",
        caught_by: "durable-before-send",
        source: "raft-rs, Ready::must_sync; RawNode::advance_append_async: persisted updates should not be lost",
    }
    OnlyVoterSendsEarly = "only-voter-sends-early" {
        about: "the only voter sends messages as a leader before its term is saved, as the library suggests",
        caught_by: "durable-before-send",
        source: "raft-rs, Ready::messages: outbound messages to be sent; compare etcd-io/etcd issue 14370",
    }
    SnapshotLacksMembers = "snapshot-lacks-members" {
        about: "a snapshot contains the first configuration instead of the current one",
        caught_by: "snapshot-is-committed",
        source: "raft-rs, eraftpb.proto: SnapshotMetadata contains the current ConfState",
    }
    StoreLostAtRestart = "store-lost-at-restart" {
        about: "a restarted node continues after its snapshot, but with an empty store",
        caught_by: "equal-state",
        source: "raft-rs, Config::applied: raft will not return entries to the application smaller or equal to applied",
    }
    ReadNotApplied = "read-not-applied" {
        about: "a node answers a read before it has applied the log up to the read index",
        caught_by: "replies-match-model",
        source: "raft-rs, RawNode::read_index: once the application advances further than the read index",
    }
    SnapshotNotReported = "snapshot-not-reported" {
        about: "the node does not report a lost snapshot, so it sends the follower nothing more",
        caught_by: "stalls",
        source: "raft-rs, Ready::messages: the application MUST report back by calling ReportSnapshot",
    }
    RemovedLeaderContinues = "removed-leader-continues" {
        about: "a leader that is no longer a member is not stopped",
        caught_by: "no-panic",
        source: "raft-rs, Raft::apply_conf_change: the leader stays in its role",
    }
}

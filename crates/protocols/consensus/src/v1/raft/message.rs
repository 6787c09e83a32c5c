//! The released messages.

use crate::raft as inner;
use splitbrain_families::replicated_log::{Entry, Index, Term};
use splitbrain_parts::snapshot::Snapshot;
use splitbrain_registry::convert_enum;
use std::sync::Arc;

/// The messages between nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Message {
    /// Candidate to all voters: asks for their vote.
    RequestVote {
        /// The candidate's term.
        term: Term,
        /// The index of the last entry in the candidate's log.
        last_index: Index,
        /// The term of that entry.
        last_term: Term,
    },
    /// Voter to candidate: the answer to `RequestVote`.
    Vote {
        /// The voter's term; the candidate adopts it if it is higher.
        term: Term,
        /// Whether the candidate gets the vote.
        granted: bool,
    },
    /// Leader to follower: entries to append, or none as a heartbeat.
    AppendEntries {
        /// The leader's term.
        term: Term,
        /// The index of the entry before the new ones.
        prev_index: Index,
        /// The term of that entry.
        prev_term: Term,
        /// The new entries, in the order of the log.
        entries: Vec<Entry>,
        /// The leader's commit index.
        leader_commit: Index,
    },
    /// Follower to leader: the answer to `AppendEntries` and `InstallSnapshot`.
    AppendResponse {
        /// The follower's term; the leader adopts it if it is higher.
        term: Term,
        /// Whether the follower's log had the entry at `prev_index`.
        success: bool,
        /// On success, the follower's durable log matches the leader's up to this index. On failure, it cannot match
        /// beyond it.
        index: Index,
    },
    /// Follower to leader: replaces a failed `AppendResponse` with `fast_backtracking`, and describes the conflict (the
    /// end of 5.3).
    Conflict {
        /// The follower's term.
        term: Term,
        /// The term of the follower's entry at `prev_index`, or 0 if its log is too short.
        conflict_term: Term,
        /// The first index of that term in the follower's log, or the index after the log.
        index: Index,
    },
    /// Leader to follower: a snapshot instead of entries that the leader no longer has (7).
    InstallSnapshot {
        /// The leader's term.
        term: Term,
        /// The leader's snapshot, in one piece.
        snapshot: Arc<Snapshot>,
    },
    /// Pre-candidate to all voters: asks whether they would vote for it in the next term (thesis, 9.6).
    PreVote {
        /// The sender's current term, not the one it would campaign in. The rule about higher terms needs no exception
        /// this way.
        term: Term,
        /// The index of the last entry in the sender's log.
        last_index: Index,
        /// The term of that entry.
        last_term: Term,
    },
    /// Voter to pre-candidate: the answer to `PreVote`.
    PreVoteResponse {
        /// The voter's term.
        term: Term,
        /// Whether the voter would grant its vote.
        granted: bool,
    },
    /// Leader to follower: start an election at once (thesis, 3.10).
    TimeoutNow {
        /// The leader's term.
        term: Term,
    },
    /// `RequestVote` during a leadership transfer. Nodes that have just heard from the leader do not ignore it (thesis,
    /// 4.2.3).
    RequestVoteNow {
        /// The candidate's term.
        term: Term,
        /// The index of the last entry in the candidate's log.
        last_index: Index,
        /// The term of that entry.
        last_term: Term,
    },
    /// Leader to all voters: a numbered heartbeat that confirms the leadership for reads (thesis, 6.4). With
    /// pipelining, each heartbeat repeats the last one.
    Confirm {
        /// The leader's term.
        term: Term,
        /// The number of the round.
        round: u64,
    },
    /// Follower to leader: the answer to `Confirm`.
    Confirmed {
        /// The follower's term.
        term: Term,
        /// The number of the round, or 0 if it belongs to an earlier term.
        round: u64,
    },
}

convert_enum!(Message = inner::Message {
    RequestVote { term, last_index, last_term },
    Vote { term, granted },
    AppendEntries { term, prev_index, prev_term, entries, leader_commit },
    AppendResponse { term, success, index },
    Conflict { term, conflict_term, index },
    InstallSnapshot { term, snapshot },
    PreVote { term, last_index, last_term },
    PreVoteResponse { term, granted },
    TimeoutNow { term },
    RequestVoteNow { term, last_index, last_term },
    Confirm { term, round },
    Confirmed { term, round },
} later { Inner::Heartbeat { .. }, Inner::HeartbeatResponse { .. } });

impl Message {
    /// Returns the entries of an `AppendEntries`, and an empty slice for all other messages.
    pub fn entries(&self) -> &[Entry] {
        match self {
            Message::AppendEntries { entries, .. } => entries,
            Message::RequestVote { .. }
            | Message::Vote { .. }
            | Message::AppendResponse { .. }
            | Message::Conflict { .. }
            | Message::InstallSnapshot { .. }
            | Message::PreVote { .. }
            | Message::PreVoteResponse { .. }
            | Message::TimeoutNow { .. }
            | Message::RequestVoteNow { .. }
            | Message::Confirm { .. }
            | Message::Confirmed { .. } => &[],
        }
    }

    /// Returns the sender's term, which every message contains (5.1).
    pub fn term(&self) -> Term {
        match self {
            Message::RequestVote { term, .. }
            | Message::Vote { term, .. }
            | Message::AppendEntries { term, .. }
            | Message::AppendResponse { term, .. }
            | Message::Conflict { term, .. }
            | Message::InstallSnapshot { term, .. }
            | Message::PreVote { term, .. }
            | Message::PreVoteResponse { term, .. }
            | Message::TimeoutNow { term }
            | Message::RequestVoteNow { term, .. }
            | Message::Confirm { term, .. }
            | Message::Confirmed { term, .. } => *term,
        }
    }
}

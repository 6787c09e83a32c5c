//! The messages of figure 2 and of the thesis.

use splitbrain_core::kinds_of;
use splitbrain_families::replicated_log::{Entry, Index, Term};
use splitbrain_parts::snapshot::Snapshot;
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
    /// Leader to all voters: a numbered heartbeat that confirms the leadership for reads (thesis, 6.4).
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
    /// Leader to all voters: with pipelining, a heartbeat that a transport can keep apart from the entries.
    Heartbeat {
        /// The leader's term.
        term: Term,
        /// The leader's commit index.
        commit_index: Index,
        /// The term of that entry.
        commit_term: Term,
    },
    /// Follower to leader: the answer to `Heartbeat`.
    HeartbeatResponse {
        /// The follower's term.
        term: Term,
        /// Whether the follower lacks a committed entry.
        lags: bool,
    },
}

impl Message {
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
            | Message::Confirmed { term, .. }
            | Message::Heartbeat { term, .. }
            | Message::HeartbeatResponse { term, .. } => *term,
        }
    }
}

/// Returns the kinds of messages as a trace names them.
pub fn message_kinds() -> Vec<&'static str> {
    kinds_of! {
        Message: RequestVote Vote AppendEntries AppendResponse Conflict InstallSnapshot PreVote PreVoteResponse
        TimeoutNow RequestVoteNow Confirm Confirmed Heartbeat HeartbeatResponse
    }
}

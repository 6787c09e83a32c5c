//! The released timers and view. No function takes or returns the other types, so they need no conversion.

use crate::raft as inner;
use serde::Serialize;
use splitbrain_core::node::{NodeId, RequestId, SortedSet};
use splitbrain_families::replicated_log::{Index, NodeSet, Term};
use splitbrain_parts::quorum::Tally;
use splitbrain_parts::reads::PendingReads;
use splitbrain_registry::convert_enum;
use std::fmt;

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Starts an election.
    Election,
    /// Sends the next heartbeats.
    Heartbeat,
    /// Runs for the shortest election timeout after a message from a leader. Until it ends, the node ignores candidates
    /// (thesis, 4.2.3).
    Recency,
    /// Checks whether a majority has answered the leader (thesis, 6.2).
    Quorum,
    /// Starts the next membership change.
    Administrator,
    /// Starts a leadership transfer, or gives up the current one.
    Transfer,
}

convert_enum!(
    Timer = inner::Timer { Election, Heartbeat, Recency, Quorum, Administrator, Transfer }
    later { inner::Timer::TransferTo(_) }
);

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// The role: `follower`, `pre-candidate`, `candidate` or `leader`.
    pub role: &'static str,
    /// The current term.
    pub term: Term,
    /// The candidate that has this node's vote in the current term.
    pub voted_for: Option<NodeId>,
    /// The leader of the current term, if known.
    pub leader: Option<NodeId>,
    /// The index of the last entry in the log.
    pub last_index: Index,
    /// The index of the last entry that the snapshot covers.
    pub snapshot: Index,
    /// The commit index.
    pub commit: Index,
    /// The index of the last applied entry.
    pub applied: Index,
    /// The latest configuration, if the members can change.
    pub members: Option<String>,
}

impl View {
    pub(super) fn from_inner(inner: inner::View) -> View {
        let inner::View { role, term, voted_for, leader, last_index, snapshot, commit, applied, members, .. } = inner;
        View { role, term, voted_for, leader, last_index, snapshot, commit, applied, members }
    }
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.role, self.term)
    }
}

/// The role of a node, with the state that belongs to it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Role {
    /// Responds to messages from leaders and candidates.
    Follower,
    /// Collects votes.
    Candidate {
        /// The nodes that have granted their vote.
        votes: Tally,
    },
    /// Serves clients and replicates its log.
    Leader {
        /// The progress of each node, including the leader, by node number.
        progress: Vec<Progress>,
        /// The pending requests: this leader has appended them, and not yet answered them.
        asked: SortedSet<RequestId>,
        /// The index of its no-op, the first entry of its term.
        begins: Index,
        /// State for the optional parts of the protocol.
        extras: Extras,
    },
    /// Asks whether it would win an election (thesis, 9.6).
    PreCandidate {
        /// The nodes that would grant their vote.
        votes: Tally,
    },
}

/// The state of a leader for the optional parts of the protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Extras {
    /// The nodes that have answered since the last check for a quorum (`check_quorum`).
    pub active: Tally,
    /// The pending reads and the lease.
    pub readings: PendingReads,
    /// The set of voters that the administrator wants.
    pub wanted: Option<NodeSet>,
    /// The node that will take over the leadership.
    pub successor: Option<NodeId>,
}

/// What a leader knows about the log of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Progress {
    /// `nextIndex`: the next entry to send to the node.
    pub next: Index,
    /// `matchIndex`: the node's log is known to match the leader's up to this index.
    pub matched: Index,
    /// The number of unanswered `AppendEntries` with entries, if `max_inflight` is set. Each answer reduces it by one.
    /// A heartbeat resets it to 0, because the messages may be lost.
    pub inflight: u32,
}

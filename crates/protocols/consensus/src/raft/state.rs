//! The volatile state of figure 2, and the view of a node. `disk` contains the durable state.

use crate::raft::Disk;
use serde::Serialize;
use splitbrain_core::compact::Cached;
use splitbrain_core::node::{Nanos, NodeId, RequestId, SortedSet};
use splitbrain_families::replicated_log::{Configuration, Index, NodeSet, Term};
use splitbrain_families::store::{Element, Key};
use splitbrain_parts::machine::Machine;
use splitbrain_parts::quorum::Tally;
use splitbrain_parts::reads::PendingReads;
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
    /// An administrator's order to transfer the leadership to this node. It fires without being set.
    TransferTo(NodeId),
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
    /// The evidence of which nodes keep up, if the members can change.
    pub round: CatchUpRound,
    /// The node that will take over the leadership.
    pub successor: Option<NodeId>,
    /// Whether the successor has been sent a `TimeoutNow`.
    pub is_successor_told: bool,
}

/// A node keeps up if it gets what was committed at the start of a round within an election timeout (thesis, 4.2.1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct CatchUpRound {
    /// The commit index at the start.
    pub target: Index,
    /// The nodes that have answered since. In an idle cluster, a dead node has all entries too.
    pub answered: NodeSet,
    /// The time since the start, in whole heartbeats.
    pub age: Nanos,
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

/// The latest configuration in a log, committed or not.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct LatestConfiguration {
    pub index: Index,
    pub members: Configuration,
}

/// "Volatile state on all servers."
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Raft {
    pub(super) role: Role,
    /// `votedFor`: the vote in the current term, as on disk.
    pub(super) voted_for: Option<NodeId>,
    /// The leader of the current term, if this node has heard from one.
    pub(super) leader: Option<NodeId>,
    /// Whether the node has heard from a leader within the shortest election timeout. Used by `pre_vote` and
    /// `check_quorum`.
    pub(super) has_recent_leader: bool,
    /// The commit index that the leader has last reported, if the members can change.
    pub(super) leader_commit: Index,
    /// `commitIndex`: the index of the last entry that is known to be committed.
    pub(super) commit_index: Index,
    /// `lastApplied`: the index of the last entry that the store has applied.
    pub(super) last_applied: Index,
    pub(super) state_machine: Machine,
    /// Whether a host must execute the entries before a snapshot may replace them.
    pub(super) is_hosted: bool,
    /// `None` if all nodes are permanent members.
    pub(super) configuration: Option<LatestConfiguration>,
    /// A leader can commit nothing before this many more nodes have entries beyond its commit index. Without this
    /// count, each acknowledgement would look at all nodes.
    pub(super) missing_acks: Cached<u32>,
}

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

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.role, self.term)
    }
}

impl Raft {
    /// Returns the index of the last applied entry. Protocols that run on top of Raft use it to execute new entries.
    pub fn applied(&self) -> Index {
        self.last_applied
    }

    /// Returns the value of a key after the applied entries. It may be outdated.
    pub fn value(&self, key: Key) -> Vec<Element> {
        self.state_machine.value(key)
    }

    /// Returns the leader of the current term, if known. It may be this node.
    pub fn leader(&self) -> Option<NodeId> {
        self.leader
    }

    /// Whether this node is the leader.
    pub fn leads(&self) -> bool {
        matches!(self.role, Role::Leader { .. })
    }

    /// Whether this node is the leader and has applied its no-op, and so all entries committed in earlier terms
    /// (thesis, 6.4).
    pub fn leads_up_to_date(&self) -> bool {
        matches!(self.role, Role::Leader { begins, .. } if begins <= self.last_applied)
    }

    /// Returns the view of the node.
    pub(super) fn to_view(&self, disk: &Disk) -> View {
        let role = match self.role {
            Role::Follower => "follower",
            Role::PreCandidate { .. } => "pre-candidate",
            Role::Candidate { .. } => "candidate",
            Role::Leader { .. } => "leader",
        };
        View {
            role,
            term: disk.term,
            voted_for: self.voted_for,
            leader: self.leader,
            last_index: disk.last_index(),
            snapshot: disk.snapshot_index(),
            commit: self.commit_index,
            applied: self.last_applied,
            members: self.members().map(Configuration::to_string),
        }
    }
}

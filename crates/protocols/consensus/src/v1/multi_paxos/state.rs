//! The released timers and view. No function takes or returns the other types, so they need no conversion.

use crate::multi_paxos as inner;
use serde::Serialize;
use splitbrain_core::node::{NodeId, RequestId, SortedMap, SortedSet};
use splitbrain_families::replicated_log::{Command, Entry, Index, Term};
use splitbrain_parts::quorum::Tally;
use splitbrain_parts::reads::PendingReads;
use splitbrain_registry::convert_enum;
use std::collections::VecDeque;
use std::fmt;

/// The timers of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Starts an election.
    Election,
    /// Sends the next heartbeats.
    Heartbeat,
    /// Ends the lease that this node has granted.
    Grant,
    /// Starts the next membership change.
    Administrator,
}

convert_enum!(Timer = inner::Timer { Election, Heartbeat, Grant, Administrator });

/// The state of a node as shown in traces.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct View {
    /// The role: `follower`, `candidate` or `leader`.
    pub role: &'static str,
    /// The promised term.
    pub term: Term,
    /// The leader of the current term, if known.
    pub leader: Option<NodeId>,
    /// The last slot with an accepted entry.
    pub last_index: Index,
    /// The commit index.
    pub commit: Index,
    /// The last slot that the store has applied.
    pub applied: Index,
    /// The members by slot, if they can change.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub members: Option<String>,
}

impl View {
    pub(super) fn from_inner(inner: inner::View) -> View {
        let inner::View { role, term, leader, last_index, commit, applied, members, .. } = inner;
        View { role, term, leader, last_index, commit, applied, members }
    }
}

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.role, self.term)
    }
}

/// The results of phase 1. A leader keeps them, because later slots may still need promises.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Phase1 {
    /// The nodes that have promised.
    pub promises: Tally,
    /// For each reported slot that is not proposed yet, the entry with the highest term.
    pub reported: SortedMap<Index, Entry>,
    /// The last slot that any of these nodes has compacted. All slots up to it are chosen.
    pub compacted: Index,
}

/// The role of a node, with the state that belongs to it. Every node is also an acceptor and a learner.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::large_enum_variant, reason = "a node has one role, so a box would save nothing")]
pub enum Role {
    /// Accepts the commands of a leader.
    Follower,
    /// Collects promises.
    Candidate {
        /// The promises so far.
        phase1: Phase1,
    },
    /// Proposes commands.
    Leader {
        /// The next slot to fill.
        next: Index,
        /// For each proposed slot that is not chosen yet, the nodes that have accepted it.
        votes: SortedMap<Index, Tally>,
        /// The requests of clients that are not answered yet.
        asked: SortedSet<RequestId>,
        /// The last slot that the leader proposed again after its election.
        begins: Index,
        /// The pending reads and the lease.
        readings: PendingReads,
        /// The results of phase 1. Without a limit on open slots, all reported commands are proposed at once.
        phase1: Phase1,
        /// The commands that wait for a slot.
        waiting: VecDeque<Command>,
        /// The nodes heard from since the last membership change, if the members can change.
        heard: Tally,
    },
}

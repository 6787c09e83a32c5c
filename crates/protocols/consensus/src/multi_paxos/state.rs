//! The durable and the volatile state, and the view of a node.

use crate::multi_paxos::Configurations;
use crate::multi_paxos::reconfiguration::Heard;
use serde::Serialize;
use splitbrain_core::node::{NodeId, RequestId, SortedMap, SortedSet, Stable};
use splitbrain_families::replicated_log::{Command, Entry, Index, Term};
use splitbrain_parts::machine::Machine;
use splitbrain_parts::quorum::Tally;
use splitbrain_parts::reads::PendingReads;
use splitbrain_parts::snapshot;
use std::collections::VecDeque;
use std::fmt;
use std::ops::Range;

/// A state of the store, with the members of the slots after it.
pub type Snapshot = snapshot::Snapshot<Configurations>;

/// The durable state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The promised term. The node accepts nothing in lower terms.
    pub promised: Term,
    /// The accepted entries. The first element is the slot after the snapshot.
    slots: Vec<Option<Entry>>,
    /// The latest snapshot, which replaces the slots before them.
    pub snapshot: Option<Snapshot>,
    /// The commit index as last written. It may be lower than the real one.
    pub commit: Index,
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Promises a term.
    Promise {
        /// The promised term. The node accepts nothing in lower terms.
        term: Term,
        /// The node that owns the term.
        leader: NodeId,
    },
    /// Accepts an entry.
    Accept {
        /// The slot.
        index: Index,
        /// The accepted entry, with the leader's term.
        entry: Entry,
    },
    /// Writes an entry that is known to be chosen.
    Decide {
        /// The slot.
        index: Index,
        /// The chosen entry, with the term in which it was chosen.
        entry: Entry,
    },
    /// Records the commit index. All slots up to it are on this disk.
    Commit {
        /// The last slot that is known to be chosen.
        index: Index,
    },
    /// Replaces slots by a snapshot of the node's own state.
    Compact {
        /// The snapshot.
        snapshot: Snapshot,
    },
    /// Replaces slots by a snapshot from another node.
    Install {
        /// The snapshot.
        snapshot: Snapshot,
    },
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        match change {
            Change::Promise { term, .. } => self.promised = term,
            Change::Accept { index, entry } => self.put(index, entry),
            Change::Decide { index, entry } => {
                if self.entry(index).is_none_or(|held| held.term <= entry.term) {
                    self.put(index, entry);
                }
            }
            Change::Commit { index } => self.commit = index,
            Change::Compact { snapshot } | Change::Install { snapshot } => {
                let gone = (snapshot.index.0 - self.compacted().0) as usize;
                self.slots.drain(..gone.min(self.slots.len()));
                self.commit = self.commit.max(snapshot.index);
                self.snapshot = Some(snapshot);
            }
        }
    }
}

impl Disk {
    fn put(&mut self, index: Index, entry: Entry) {
        assert!(index > self.compacted(), "{index} is compacted, and cannot change");
        let position = (index.0 - self.compacted().0) as usize;
        if self.slots.len() < position {
            self.slots.resize(position, None);
        }
        self.slots[position - 1] = Some(entry);
    }

    /// Returns the entry accepted in a slot, or `None` if the slot is empty or compacted.
    pub fn entry(&self, index: Index) -> Option<Entry> {
        let behind = index.0.checked_sub(self.compacted().0)?;
        *self.slots.get((behind as usize).checked_sub(1)?)?
    }

    /// Returns the last slot that the snapshot covers, or 0 without a snapshot.
    pub fn compacted(&self) -> Index {
        self.snapshot.as_ref().map_or(Index(0), |snapshot| snapshot.index)
    }

    /// Whether the disk contains exactly these entries in these slots.
    pub fn holds_all(&self, slots: &[(Index, Entry)]) -> bool {
        slots.iter().all(|(index, entry)| self.entry(*index) == Some(*entry))
    }

    /// Returns the last slot with an accepted entry, or the last one that the snapshot covers.
    pub fn last_index(&self) -> Index {
        Index(self.compacted().0 + self.slots.len() as u64)
    }

    /// Iterates over the accepted entries from slot `first`, with their slots.
    pub fn accepted_from(&self, first: Index) -> impl Iterator<Item = (Index, Entry)> {
        let positions = (first.0.max(self.compacted().0 + 1)..=self.last_index().0).map(Index);
        positions.filter_map(|index| Some((index, self.entry(index)?)))
    }
}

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
        /// The nodes that are alive, if the members can change.
        heard: Heard,
    },
}

/// The volatile state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MultiPaxos {
    pub(super) role: Role,
    /// The leader of the current term, if this node has heard from one.
    pub(super) leader: Option<NodeId>,
    /// The highest term in a `Preempted` that this node has received.
    pub(super) preempted_by: Term,
    /// For each peer, the open slots that did not fit into the last heartbeat, and that this leader must still repeat.
    pub(super) unrepeated: SortedMap<NodeId, Range<Index>>,
    /// Whether a lease that this node has granted is still valid.
    pub(super) has_granted_lease: bool,
    /// The commit index: all slots up to this one are known to be chosen.
    pub(super) commit_index: Index,
    /// The last slot that the store has applied.
    pub(super) last_applied: Index,
    pub(super) state_machine: Machine,
    /// Whether a host must execute the entries before a snapshot may replace them.
    pub(super) is_hosted: bool,
    /// The members of the slots after `commit_index`. `None` if all nodes are permanent members.
    pub(super) members: Option<Configurations>,
}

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

impl fmt::Display for View {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.role, self.term)
    }
}

impl MultiPaxos {
    /// Returns the view of the node.
    pub(super) fn to_view(&self, disk: &Disk) -> View {
        let role = match self.role {
            Role::Follower => "follower",
            Role::Candidate { .. } => "candidate",
            Role::Leader { .. } => "leader",
        };
        View {
            role,
            term: disk.promised,
            leader: self.leader,
            last_index: disk.last_index(),
            commit: self.commit_index,
            applied: self.last_applied,
            members: self.members.as_ref().map(|members| members.to_string()),
        }
    }
}

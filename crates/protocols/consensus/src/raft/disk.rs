//! "Persistent state on all servers" (figure 2): the term, the vote and the log; also the snapshot (7).

use splitbrain_core::node::{NodeId, Stable};
use splitbrain_families::replicated_log::{Entry, Index, Term};
use splitbrain_parts::log::EntryLog;
use splitbrain_parts::snapshot::Snapshot;
use std::ops::Deref;
use std::sync::Arc;

/// The durable state of a node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The latest term the node has seen.
    pub term: Term,
    /// The candidate that the node voted for in this term.
    pub voted_for: Option<NodeId>,
    /// The log, with the snapshot that replaces its start.
    log: EntryLog,
}

/// A record of the disk: one change of the durable state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// Starts a new term, without a vote.
    Term(Term),
    /// Records the vote in the current term.
    Vote {
        /// The current term on disk.
        term: Term,
        /// The candidate that gets the vote.
        candidate: NodeId,
    },
    /// Writes an entry, usually at the end of the log.
    Append {
        /// The index of the entry. An existing entry at this index is replaced.
        index: Index,
        /// The new entry.
        entry: Entry,
    },
    /// Deletes the end of the log.
    Truncate {
        /// The last entry to keep.
        last: Index,
    },
    /// Replaces the start of the log by a snapshot of the node's own state.
    Compact(Arc<Snapshot>),
    /// Replaces the log by a snapshot from the leader.
    Install {
        /// The leader's snapshot.
        snapshot: Arc<Snapshot>,
        /// Whether to keep the entries after the snapshot.
        keep: bool,
    },
}

/// The term and the index of an entry. Positions compare by term first, and then by index.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct LogPosition {
    pub term: Term,
    pub index: Index,
}

impl Disk {
    pub(super) fn last_position(&self) -> LogPosition {
        LogPosition { term: self.last_term(), index: self.last_index() }
    }
}

impl Stable for Disk {
    type Record = Change;

    #[inline]
    fn apply(&mut self, change: Change) {
        match change {
            Change::Term(term) => {
                self.term = term;
                self.voted_for = None;
            }
            Change::Vote { candidate, .. } => self.voted_for = Some(candidate),
            Change::Append { index, entry } => self.log.put(index, entry),
            Change::Truncate { last } => self.log.truncate(last),
            Change::Compact(snapshot) => self.log.replace_start(snapshot, true),
            Change::Install { snapshot, keep } => self.log.replace_start(snapshot, keep),
        }
    }
}

/// Most readers of the disk want the log.
impl Deref for Disk {
    type Target = EntryLog;

    fn deref(&self) -> &EntryLog {
        &self.log
    }
}

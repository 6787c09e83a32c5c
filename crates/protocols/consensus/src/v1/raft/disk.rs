//! The released disk, and its records.

use crate::raft as inner;
use splitbrain_core::node::{NodeId, Stable};
use splitbrain_families::replicated_log::{Entry, Index, Term};
use splitbrain_parts::log::EntryLog;
use splitbrain_parts::snapshot::Snapshot;
use splitbrain_registry::convert_enum;
use std::borrow::Cow;
use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

/// The durable state of a node.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The latest term the node has seen.
    pub term: Term,
    /// The candidate that the node voted for in this term.
    pub voted_for: Option<NodeId>,
    /// All of it. Users can change the fields above, so these win.
    inner: inner::Disk,
}

impl Disk {
    #[inline]
    pub(super) fn open(&mut self) -> &mut inner::Disk {
        (self.inner.term, self.inner.voted_for) = (self.term, self.voted_for);
        &mut self.inner
    }

    #[inline]
    pub(super) fn close(&mut self) {
        (self.term, self.voted_for) = (self.inner.term, self.inner.voted_for);
    }

    fn is_in_step(&self) -> bool {
        (self.term, self.voted_for) == (self.inner.term, self.inner.voted_for)
    }

    pub(super) fn inner(&self) -> Cow<'_, inner::Disk> {
        if self.is_in_step() {
            return Cow::Borrowed(&self.inner);
        }
        let mut changed = self.clone();
        changed.open();
        Cow::Owned(changed.inner)
    }
}

impl Stable for Disk {
    type Record = Change;

    fn apply(&mut self, change: Change) {
        self.open().apply(change.into_inner());
        self.close();
    }
}

impl fmt::Debug for Disk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.inner().fmt(f)
    }
}

/// Most readers of the disk want the log.
impl Deref for Disk {
    type Target = EntryLog;

    fn deref(&self) -> &EntryLog {
        &self.inner
    }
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

convert_enum!(Change = inner::Change {
    Term(term),
    Vote { term, candidate },
    Append { index, entry },
    Truncate { last },
    Compact(snapshot),
    Install { snapshot, keep },
});

//! The released disk, and its records.

use super::Snapshot;
use crate::multi_paxos as inner;
use splitbrain_core::node::{NodeId, Stable};
use splitbrain_families::replicated_log::{Entry, Index, Term};
use splitbrain_registry::convert_enum;
use std::borrow::Cow;
use std::fmt;

/// The durable state of a node.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The promised term. The node accepts nothing in lower terms.
    pub promised: Term,
    /// The latest snapshot, which replaces the slots before them.
    pub snapshot: Option<Snapshot>,
    /// The commit index as last written. It may be lower than the real one.
    pub commit: Index,
    /// All of it. Users can change the fields above, so these win.
    inner: inner::Disk,
}

impl Disk {
    /// Returns the entry accepted in a slot, or `None` if the slot is empty or compacted.
    pub fn entry(&self, index: Index) -> Option<Entry> {
        self.inner().entry(index)
    }

    /// Returns the last slot that the snapshot covers, or 0 without a snapshot.
    pub fn compacted(&self) -> Index {
        self.snapshot.as_ref().map_or(Index(0), |snapshot| snapshot.index)
    }

    /// Whether the disk contains exactly these entries in these slots.
    pub fn holds_all(&self, slots: &[(Index, Entry)]) -> bool {
        self.inner().holds_all(slots)
    }

    /// Returns the last slot with an accepted entry, or the last one that the snapshot covers.
    pub fn last_index(&self) -> Index {
        self.inner().last_index()
    }

    /// Iterates over the accepted entries from slot `first`, with their slots.
    pub fn accepted_from(&self, first: Index) -> impl Iterator<Item = (Index, Entry)> {
        Vec::from_iter(self.inner().accepted_from(first)).into_iter()
    }

    /// A snapshot is large, so it is copied only if it covers other slots.
    #[inline]
    pub(super) fn open(&mut self) -> &mut inner::Disk {
        (self.inner.promised, self.inner.commit) = (self.promised, self.commit);
        if self.compacted() != self.inner.compacted() {
            self.inner.snapshot.clone_from(&self.snapshot);
        }
        &mut self.inner
    }

    #[inline]
    pub(super) fn close(&mut self) {
        (self.promised, self.commit) = (self.inner.promised, self.inner.commit);
        if self.compacted() != self.inner.compacted() {
            self.snapshot.clone_from(&self.inner.snapshot);
        }
    }

    fn is_in_step(&self) -> bool {
        let inner = &self.inner;
        (self.promised, self.commit, self.compacted()) == (inner.promised, inner.commit, inner.compacted())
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

convert_enum!(Change = inner::Change {
    Promise { term, leader },
    Accept { index, entry },
    Decide { index, entry },
    Commit { index },
    Compact { snapshot },
    Install { snapshot },
});

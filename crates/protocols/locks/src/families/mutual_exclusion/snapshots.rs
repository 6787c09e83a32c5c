//! The snapshots of replicas. A replica that loads one skips the events that it covers.

use splitbrain_core::node::{NodeId, SortedMap};
use splitbrain_families::replicated_log::{Index, LogFact};

/// What a check knew about a replica at each index that has a snapshot.
///
/// The check derives it from the events of the first replica that has got there, and never from the snapshot itself. A
/// replica that restores something else thus fails the checks of its next events.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Snapshots<T> {
    known: SortedMap<Index, T>,
    /// The index of the snapshot on the disk of each replica.
    on_disk: SortedMap<NodeId, Index>,
}

/// Returns the last index of a snapshot that a replica has taken or received.
pub(super) fn snapshot_in(fact: &LogFact) -> Option<Index> {
    let (LogFact::Compacted { index, .. } | LogFact::Installed { index, .. }) = fact else { return None };
    Some(*index)
}

impl<T> Snapshots<T> {
    /// Notes that a replica has a snapshot. `current` is what the check knows about that replica.
    pub(super) fn store(&mut self, replica: NodeId, index: Index, current: T) {
        self.known.entry(index).or_insert(current);
        self.on_disk.insert(replica, index);
    }

    /// Returns the state from which a replica continues when it loads its snapshot.
    pub(super) fn of(&self, replica: NodeId) -> Option<&T> {
        self.known.get(self.on_disk.get(&replica)?)
    }

    /// Forgets the snapshot of a replica whose disk has lost records.
    pub(super) fn lose(&mut self, replica: NodeId) {
        self.on_disk.remove(&replica);
    }
}

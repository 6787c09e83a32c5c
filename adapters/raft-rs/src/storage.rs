//! How raft-rs reads its log. The library owns its storage, so this is a copy of the data on the node's disk.

use crate::convert::conf_state;
use crate::disk::Disk;
use protobuf::Message as _;
use raft::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft::{GetEntriesContext, RaftState, StorageError};
use std::cell::Cell;

/// The storage of one node.
pub(crate) struct Storage {
    /// The data on disk, with everything that the node has written.
    pub(crate) disk: Disk,
    /// The members at the start of the log.
    pub(crate) first: ConfState,
    /// Whether a follower needs a newer snapshot than the latest one.
    pub(crate) needs_snapshot: Cell<bool>,
}

impl raft::Storage for Storage {
    fn initial_state(&self) -> raft::Result<RaftState> {
        let mut state = HardState::default();
        (state.term, state.vote) = (self.disk.term, self.disk.vote);
        state.commit = self.disk.commit.max(self.disk.base.0);
        let members = self.disk.snapshot.as_ref().and_then(|snapshot| snapshot.configuration);
        Ok(RaftState::new(state, members.map_or_else(|| self.first.clone(), |members| conf_state(&members))))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> raft::Result<Vec<Entry>> {
        if low <= self.disk.base.0 {
            return Err(raft::Error::Store(StorageError::Compacted));
        }
        let place = |index: u64| (index - self.disk.base.0 - 1) as usize;
        let limit = max_size.into().unwrap_or(u64::MAX);
        let (mut entries, mut size) = (Vec::new(), 0);
        for logged in &self.disk.log[place(low)..place(high)] {
            size += u64::from(logged.0.0.compute_size());
            // The library expects at least one entry, even if it exceeds the limit.
            if size > limit && !entries.is_empty() {
                break;
            }
            entries.push((*logged.0.0).clone());
        }
        Ok(entries)
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        let why = if index < self.disk.base.0 { StorageError::Compacted } else { StorageError::Unavailable };
        self.disk.term_at(index).ok_or(raft::Error::Store(why))
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.disk.base.0 + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.disk.last_index())
    }

    /// A follower ignores a snapshot whose configuration does not contain it. The leader then has to take a new one.
    fn snapshot(&self, _: u64, to: u64) -> raft::Result<Snapshot> {
        let latest = self.disk.snapshot.as_ref();
        let members = |snapshot: &splitbrain::parts::snapshot::Snapshot| {
            snapshot.configuration.map_or_else(|| self.first.clone(), |members| conf_state(&members))
        };
        let contains = |members: &ConfState| {
            [&members.voters, &members.learners, &members.voters_outgoing].iter().any(|peers| peers.contains(&to))
        };
        let Some((latest, members)) = latest.map(|latest| (latest, members(latest))).filter(|(_, m)| contains(m))
        else {
            self.needs_snapshot.set(true);
            return Err(raft::Error::Store(StorageError::SnapshotTemporarilyUnavailable));
        };
        let mut snapshot = Snapshot { data: latest.machine.to_bytes().into(), ..Snapshot::default() };
        let metadata = snapshot.mut_metadata();
        (metadata.index, metadata.term) = (latest.index.0, latest.term.0);
        metadata.set_conf_state(members);
        Ok(snapshot)
    }
}

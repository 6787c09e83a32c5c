//! The storage of the library.
//!
//! The library owns its storage and writes to it at once. The node therefore shares the data with it, and passes the
//! changes on to its disk after each call (`Shared::written`).

use crate::convert::{ballot, stop_sign, term};
use crate::disk::{Batch, Change, Disk, Request, Saved};
use crate::workarounds::end_of_range;
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::storage::{StopSign, Storage, StorageOp, StorageResult};
use splitbrain::node::Stable;
use std::cell::RefCell;
use std::rc::Rc;

/// What the node and the library share.
pub(crate) struct Shared {
    /// The data as the library reads it.
    pub disk: Disk,
    /// The changes that the node has not passed on to its disk yet.
    pub written: Vec<Change>,
    /// The setting `workarounds.delta_snapshot`.
    pub workaround: bool,
}

impl Shared {
    fn write(&mut self, change: Change) {
        self.disk.apply(change.clone());
        self.written.push(change);
    }

    /// Writes a change of the log, with everything that the node accepts by it.
    fn write_log(&mut self, mut batch: Batch) {
        let first = if batch.round.is_some() { self.disk.decided } else { self.disk.accepted() };
        self.disk.apply(Change::Log(Box::new(batch.clone())));
        batch.accepted = self.disk.accepted_after(first);
        self.written.push(Change::Log(Box::new(batch)));
    }
}

/// The storage that the library owns.
pub(crate) struct Store(pub Rc<RefCell<Shared>>);

impl Store {
    fn write_ops(&self, ops: Vec<StorageOp<Request>>) -> StorageResult<()> {
        let mut shared = self.0.borrow_mut();
        let last = shared.disk.last();
        let mut batch = Batch::default();
        ops.into_iter().for_each(|op| batch.add(op, last));
        shared.write_log(batch);
        Ok(())
    }
}

impl Storage<Request> for Store {
    fn write_atomically(&mut self, ops: Vec<StorageOp<Request>>) -> StorageResult<()> {
        self.write_ops(ops)
    }

    fn append_entry(&mut self, entry: Request) -> StorageResult<()> {
        self.append_entries(vec![entry])
    }

    fn append_entries(&mut self, entries: Vec<Request>) -> StorageResult<()> {
        if entries.is_empty() { Ok(()) } else { self.write_ops(vec![StorageOp::AppendEntries(entries)]) }
    }

    fn append_on_prefix(&mut self, from: usize, entries: Vec<Request>) -> StorageResult<()> {
        self.write_ops(vec![StorageOp::AppendOnPrefix(from, entries)])
    }

    /// At its start, the library stores the promise that it has just read.
    fn set_promise(&mut self, promise: Ballot) -> StorageResult<()> {
        let mut shared = self.0.borrow_mut();
        if promise != Ballot::default() && shared.disk.promise != Some(term(promise)) {
            shared.write(Change::Promise(term(promise)));
        }
        Ok(())
    }

    fn set_decided_idx(&mut self, decided: usize) -> StorageResult<()> {
        self.0.borrow_mut().write(Change::Decided(decided as u64));
        Ok(())
    }

    fn get_decided_idx(&self) -> StorageResult<usize> {
        Ok(self.0.borrow().disk.decided as usize)
    }

    fn set_accepted_round(&mut self, round: Ballot) -> StorageResult<()> {
        self.write_ops(vec![StorageOp::SetAcceptedRound(round)])
    }

    fn get_accepted_round(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().disk.round.map(ballot))
    }

    /// Returns no entries at all if one of them is missing, as the documentation demands.
    fn get_entries(&self, from: usize, to: usize) -> StorageResult<Vec<Request>> {
        let shared = self.0.borrow();
        let disk = &shared.disk;
        let to = if shared.workaround { end_of_range(to as u64, disk.decided) as usize } else { to };
        let place = |index: usize| index.checked_sub(disk.snapshot.0 as usize);
        let found = place(from).zip(place(to)).and_then(|(from, to)| disk.log.get(from..to));
        Ok(found.map(<[Request]>::to_vec).unwrap_or_default())
    }

    fn get_log_len(&self) -> StorageResult<usize> {
        Ok(self.0.borrow().disk.log.len())
    }

    fn get_suffix(&self, from: usize) -> StorageResult<Vec<Request>> {
        let disk = &self.0.borrow().disk;
        let place = from.checked_sub(disk.snapshot.0 as usize);
        Ok(place.and_then(|place| disk.log.get(place..)).map(<[Request]>::to_vec).unwrap_or_default())
    }

    fn get_promise(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().disk.promise.map(ballot))
    }

    fn set_stopsign(&mut self, stop: Option<StopSign>) -> StorageResult<()> {
        self.write_ops(vec![StorageOp::SetStopsign(stop)])
    }

    fn get_stopsign(&self) -> StorageResult<Option<StopSign>> {
        let disk = &self.0.borrow().disk;
        Ok(disk.stop.map(|members| stop_sign(disk.configuration() + 1, members)))
    }

    fn trim(&mut self, upto: usize) -> StorageResult<()> {
        self.write_ops(vec![StorageOp::Trim(upto)])
    }

    fn set_compacted_idx(&mut self, upto: usize) -> StorageResult<()> {
        self.write_ops(vec![StorageOp::SetCompactedIdx(upto)])
    }

    fn get_compacted_idx(&self) -> StorageResult<usize> {
        Ok(self.0.borrow().disk.snapshot.0 as usize)
    }

    fn set_snapshot(&mut self, saved: Option<Saved>) -> StorageResult<()> {
        self.write_ops(vec![StorageOp::SetSnapshot(saved)])
    }

    /// There is always a snapshot: a configuration begins with the state at the end of the previous one.
    fn get_snapshot(&self) -> StorageResult<Option<Saved>> {
        Ok(Some(Saved::of((*self.0.borrow().disk.snapshot.1).clone())))
    }
}

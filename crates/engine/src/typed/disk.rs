//! The disk of one node: its durable image, the records that are not durable yet, and the effects that wait for them.
//!
//! If a fault can destroy synced records, the disk also keeps a list of all records, from which it can rebuild the
//! image.

use crate::cluster::disk::{AnyDisk, Loss};
use crate::faults::plan::Remains;
use splitbrain_core::node::{DurableShadow, Effect, Node, Record, Stable, below};
use std::collections::VecDeque;

/// A message, reply or fact that leaves the node as soon as all earlier barrier writes are durable.
struct Held<N: Node> {
    /// The number of the last barrier write before the effect. This record must be durable first.
    needs: u64,
    /// The number of records written before the effect, including lazy ones. The durability check must see an image
    /// without any later record.
    place: u64,
    what: Effect<N>,
}

/// A simulated disk. Records are numbered from 1 after each start of the node.
pub(crate) struct Disk<N: Node> {
    /// The image that a restart would find, if it can differ from what the node reads.
    pub shadow: DurableShadow<N::Stable>,
    tail: VecDeque<Record<N>>,
    held: VecDeque<Held<N>>,
    written: u64,
    barrier: u64,
    synced: u64,
    /// The last record that the running sync covers, if a sync is running.
    pub syncing: Option<u64>,
    /// Whether the node has written lazily and has not been notified yet that all of it is durable.
    pub lazy: bool,
    /// Whether the disk reports syncs as complete without performing them.
    pub lies: bool,
    /// Whether a fault has filled the disk.
    pub is_full: bool,
    persisted: Option<PersistedLog<N>>,
}

/// All records that the disk has ever reported as durable.
struct PersistedLog<N: Node> {
    records: Vec<Record<N>>,
    /// The number of records that would survive a crash.
    durable_len: usize,
    /// The index of a corrupted record that no start has found yet.
    corrupted: Option<usize>,
}

/// The next item that a completed sync releases.
pub(crate) enum Released<N: Node> {
    Record(Record<N>),
    Leaving(Effect<N>),
}

impl<N: Node> Disk<N> {
    /// Creates an empty disk. If `immediate` is set, each record is durable as soon as it is written, so the disk needs
    /// no separate image.
    pub fn new(immediate: bool) -> Self {
        Disk {
            shadow: DurableShadow { image: (!immediate).then(N::Stable::default), folded: 0 },
            tail: VecDeque::new(),
            held: VecDeque::new(),
            written: 0,
            barrier: 0,
            synced: 0,
            syncing: None,
            lazy: false,
            lies: false,
            is_full: false,
            persisted: None,
        }
    }

    /// Adds a record that is durable, or that the disk reports as durable.
    #[inline]
    pub fn persist(&mut self, record: Record<N>) {
        if let Some(persisted) = &mut self.persisted {
            persisted.records.push(record.clone());
            if !self.lies {
                // An honest sync also persists the records that earlier false syncs left behind.
                persisted.durable_len = persisted.records.len();
            }
        }
        let Some(image) = &mut self.shadow.image else { return };
        match self.shadow.folded.checked_sub(1) {
            // The image was copied from the node's state during this step, so it already contains this record.
            Some(rest) => self.shadow.folded = rest,
            None => image.apply(record),
        }
    }

    /// Returns the image that a restart would find. `stable` is the state that the node reads.
    #[inline(always)]
    pub fn durable<'a>(&'a self, stable: &'a N::Stable) -> &'a N::Stable {
        self.shadow.image.as_ref().unwrap_or(stable)
    }

    /// Adds a record that is not durable yet.
    pub fn write(&mut self, record: Record<N>, barrier: bool) {
        self.tail.push_back(record);
        self.written += 1;
        self.lazy |= !barrier;
        if barrier {
            self.barrier = self.written;
        }
    }

    /// Returns whether new effects must wait for a barrier write.
    #[inline]
    pub fn waits(&self) -> bool {
        self.barrier > self.synced
    }

    /// Holds an effect back until all earlier barrier writes are durable.
    pub fn hold(&mut self, what: Effect<N>) {
        self.held.push_back(Held { needs: self.barrier, place: self.written, what });
    }

    /// Returns the last record that a new sync would cover, or `None` if no sync is needed or one is already running.
    pub fn wants_sync(&self) -> Option<u64> {
        (self.syncing.is_none() && self.written > self.synced).then_some(self.written)
    }

    /// Returns the next item that a sync up to record `upto` releases, or `None` at the end of the sync. Records and
    /// effects come in their original order. If all records were applied first, the durability check would compare
    /// messages with an image that is too new, and reject correct messages.
    #[inline(always)]
    pub fn release(&mut self, upto: u64) -> Option<Released<N>> {
        if let Some(held) = self.held.front()
            && held.needs <= upto
            && held.place.min(upto) <= self.synced
        {
            return self.held.pop_front().map(|held| Released::Leaving(held.what));
        }
        if self.synced < upto {
            self.synced += 1;
            return self.tail.pop_front().map(Released::Record);
        }
        self.syncing = None;
        None
    }

    /// Returns whether to notify the node that lazy writes have become durable. The flag stays set while any record is
    /// unsynced, because that record may be lazy.
    pub fn take_lazy(&mut self) -> bool {
        let fact_emitted = self.lazy;
        self.lazy &= self.written > self.synced;
        fact_emitted
    }

    /// Determines the effect of a crash: the last record that reached the disk, and the losses after it.
    ///
    /// The caller passes this record to [`Disk::release`] to obtain the surviving records and the facts between them.
    /// It then calls [`Disk::lose_unsynced`] to drop the rest.
    pub fn crash(&self, remains: Remains) -> (u64, Loss) {
        let written = self.tail.len() as u64;
        let kept = match remains {
            Remains::Nothing => self.tail.iter().take_while(|record| N::Stable::is_of_cache(record)).count() as u64,
            Remains::Exactly(count) => count.min(written),
            Remains::First(word) => below(word, written + 1),
            Remains::Torn(word) => below(word, written.max(1)),
        };
        let unsynced = written - kept;
        let torn = matches!(remains, Remains::Torn(_)) && unsynced > 0;
        (self.synced + kept, Loss { unsynced, torn, claimed: 0 })
    }

    /// Drops all records that are not durable, and the effects that wait for them. The numbering of records starts
    /// again.
    pub fn lose_unsynced(&mut self) {
        self.tail.clear();
        self.held.clear();
        (self.written, self.barrier, self.synced, self.syncing, self.lazy) = (0, 0, 0, None, false);
    }

    /// Drops the records that the disk had falsely reported as durable. Returns their number.
    pub fn lose_claimed(&mut self) -> u64 {
        let Some(persisted) = &self.persisted else { return 0 };
        let (durable_len, claimed) = (persisted.durable_len, persisted.records.len() - persisted.durable_len);
        if claimed > 0 {
            self.cut(durable_len);
        }
        claimed as u64
    }

    /// Lets the node's data damage the corrupted record, or the next one that it can damage, so that a start does not
    /// notice it. Returns whether a record has changed.
    pub fn damage_silently(&mut self) -> bool {
        let Some(persisted) = &mut self.persisted else { return false };
        let Some(place) = persisted.corrupted else { return false };
        let (earlier, later) = persisted.records.split_at_mut(place);
        let is_damaged = later.iter_mut().chain(earlier).any(N::Stable::damage);
        if is_damaged {
            persisted.corrupted = None;
            self.shadow.image = Some(fold::<N>(&persisted.records));
        }
        is_damaged
    }

    /// Returns the corrupted record that a start finds: its number, from 1, and the image built from the records before
    /// it.
    pub fn find_corruption(&self) -> Option<(u64, N::Stable)> {
        let persisted = self.persisted.as_ref()?;
        let place = persisted.corrupted?;
        Some((place as u64 + 1, fold::<N>(&persisted.records[..place])))
    }

    /// Drops this record and all later ones, including corrupted ones. Returns their number.
    pub fn give_up_from(&mut self, record: u64) -> u64 {
        let lost = self.kept_records().len() as u64 + 1 - record;
        self.cut(record as usize - 1);
        lost
    }

    #[inline(never)]
    fn cut(&mut self, keep: usize) {
        let persisted = self.persisted.as_mut().expect("a disk that can lose records keeps them");
        persisted.records.truncate(keep);
        persisted.durable_len = keep;
        persisted.corrupted = persisted.corrupted.filter(|place| *place < keep);
        self.shadow.image = Some(fold::<N>(&persisted.records));
    }

    /// Drops all data. The node is down, so no record is on its way.
    pub fn empty(&mut self) {
        self.shadow.image.iter_mut().for_each(|image| *image = N::Stable::default());
        if self.persisted.is_some() {
            self.cut(0);
        }
    }

    /// Returns all records that the disk reports as durable. The list is empty if the disk does not keep one.
    pub fn kept_records(&self) -> &[Record<N>] {
        self.persisted.as_ref().map_or(&[], |persisted| &persisted.records)
    }
}

impl<N: Node> AnyDisk for Disk<N> {
    fn keep_persisted_log(&mut self) {
        self.persisted.get_or_insert(PersistedLog { records: Vec::new(), durable_len: 0, corrupted: None });
    }

    fn holds_effects(&self) -> bool {
        self.waits()
    }

    fn corrupt_record(&mut self, record: u64) {
        if let Some(persisted) = &mut self.persisted {
            let place = record as usize - 1;
            persisted.corrupted = Some(persisted.corrupted.map_or(place, |other| other.min(place)));
        }
    }

    fn records(&self) -> u64 {
        self.persisted.as_ref().map_or(0, |persisted| persisted.durable_len as u64)
    }

    fn waiting(&self) -> usize {
        self.tail.len() + self.held.len()
    }

    fn set_lying(&mut self, lies: bool) {
        self.lies = lies;
    }

    fn set_full(&mut self, is_full: bool) {
        self.is_full = is_full;
    }

    fn is_corrupted(&self) -> bool {
        self.persisted.as_ref().is_some_and(|persisted| persisted.corrupted.is_some())
    }

    fn syncing(&self) -> Option<u64> {
        self.syncing
    }
}

#[inline(never)]
fn fold<N: Node>(records: &[Record<N>]) -> N::Stable {
    let mut stable = N::Stable::default();
    records.iter().for_each(|record| stable.apply(record.clone()));
    stable
}

//! The axioms of reads from a snapshot, and the order of versions that follows from them without any search.

use super::axioms::Snapshot;
use super::problem::INITIAL;
use super::search::{ReadId, Search, Why};
use crate::order::{Clause, Stop};

/// The number of neighbouring writers that saturation compares with each read. The search handles the others.
const NEAR: usize = 64;

/// The maximum number of literals in the clauses of one round. A repeated value can have thousands of writers.
const LITERALS_MAX: usize = 1 << 21;

impl Search<'_> {
    /// Returns the node of a read's snapshot, if it has one.
    pub fn moment(&self, read @ (reader, place): ReadId) -> Option<u32> {
        let (transaction, read) = (self.transaction(reader), self.read(read));
        match self.snapshot {
            Snapshot::None => None,
            Snapshot::PerRead => Some(self.starts[reader as usize] + place as u32),
            Snapshot::PerTransaction | Snapshot::WithoutConflicts => Some(self.starts[reader as usize]),
            Snapshot::WrittenKeysAtCommit => (read.external && transaction.writes_to(read.key)).then_some(reader),
            Snapshot::UpdatesAtCommit => (!transaction.writes.is_empty()).then_some(reader),
            Snapshot::AtCommit => Some(reader),
        }
    }

    /// Returns the clause that `other` does not commit between the source of a read and its snapshot.
    fn overwrite(&self, read: ReadId, moment: u32, other: u32) -> Clause<Why> {
        let mut literals = Vec::from_iter((other != INITIAL).then_some((moment, other)));
        match self.source(read) {
            Some((source, unless)) => {
                literals.extend((source != INITIAL).then_some((other, source)).iter().chain(&unless))
            }
            // Some source must lie between the two. Of its two conditions, the one that fails now is enough.
            None => {
                for source in self.problem.sources(read.0, read.1).filter(|source| *source != INITIAL) {
                    literals.push(if self.solver.holds((source, moment)) { (other, source) } else { (source, moment) });
                }
            }
        }
        Clause { literals, why: Why::Overwrite(read, other) }
    }

    /// Returns the clause that one of two writers of a key commits before the snapshot of the other.
    fn conflict(&self, key: u32, one: u32, other: u32) -> Clause<Why> {
        let literals = vec![(one, self.starts[other as usize]), (other, self.starts[one as usize])];
        Clause { literals, why: Why::Conflict(key) }
    }

    pub fn wrong_snapshots(&self) -> Vec<Clause<Why>> {
        let (mut clauses, mut literals) = (Vec::new(), 0);
        for (read, moment) in self.reads().filter_map(|read| Some((read, self.moment(read)?))) {
            let (key, writers) = (self.read(read).key, &self.read(read).writers);
            if let Some((source, _)) = self.source(read) {
                let mut others = self.between(key, source, moment).iter();
                let ends = [others.next(), others.next_back()].into_iter().flatten();
                clauses.extend(ends.map(|other| self.overwrite(read, moment, *other)));
                continue;
            }
            let last = self.between(key, INITIAL, moment).last().copied().unwrap_or(INITIAL);
            if writers.binary_search(&last).is_err() && literals < LITERALS_MAX {
                literals += writers.len();
                clauses.push(self.overwrite(read, moment, last));
            }
        }
        for (writers, key) in self.writers.iter().zip(0..).filter(|_| self.snapshot == Snapshot::WithoutConflicts) {
            let concurrent =
                writers.windows(2).filter(|pair| !self.solver.holds((pair[0], self.starts[pair[1] as usize])));
            clauses.extend(concurrent.map(|pair| self.conflict(key, pair[0], pair[1])));
        }
        clauses
    }

    /// Adds the edges that follow from paths, until no more do. A writer that precedes a snapshot also precedes the
    /// version that was read from it. A writer that follows this version also follows the snapshot.
    pub fn saturate(&mut self) -> Result<(), Stop> {
        while self.snapshot != Snapshot::None && self.solver.close() {
            self.sort_writers();
            let mut clauses = Vec::new();
            self.reads().for_each(|read| self.infer_from(read, &mut clauses));
            for (writers, key) in self.writers.iter().zip(0..).filter(|_| self.snapshot == Snapshot::WithoutConflicts) {
                for (place, one) in writers.iter().enumerate() {
                    let certain = |first, second| self.solver.is_certain((first, second));
                    let start = |id: &u32| self.starts[*id as usize];
                    let follows = |other: &&u32| certain(start(one), **other) && !certain(*one, start(other));
                    let next = writers[place + 1..].iter().take(NEAR).filter(follows).take(2);
                    clauses.extend(next.map(|other| self.conflict(key, *one, *other)));
                }
            }
            self.solver.spend((self.reads().count() * NEAR) as u64)?;
            if clauses.is_empty() {
                break;
            }
            clauses.into_iter().try_for_each(|clause| self.solver.require(clause))?;
        }
        Ok(())
    }

    fn infer_from(&self, read: ReadId, clauses: &mut Vec<Clause<Why>>) {
        let key = self.read(read).key;
        let (Some(moment), Some(source)) = (self.moment(read), self.only_source(read)) else { return };
        let Some(writers) = self.writers.get(key as usize) else { return };
        let certain = |first: u32, second: u32| {
            first == second || first == INITIAL || (second != INITIAL && self.solver.is_certain((first, second)))
        };
        // An edge that follows from one of the others would only take up space.
        let (mut earlier, mut later) = (vec![source], vec![moment]);
        for other in self.between(key, INITIAL, moment).iter().rev().take(NEAR) {
            if certain(*other, moment) && !earlier.iter().any(|known| certain(*other, *known)) {
                earlier.push(*other);
            }
        }
        let first = writers.partition_point(|other| source != INITIAL && !self.solver.holds((source, *other)));
        for other in writers[first..].iter().take(NEAR) {
            if certain(source, *other) && !later.iter().any(|known| certain(*known, *other)) {
                later.push(*other);
            }
        }
        clauses.extend(earlier[1..].iter().chain(&later[1..]).map(|other| self.overwrite(read, moment, *other)));
    }
}

//! The axioms of models in which dependencies make transactions visible.
//!
//! All dependencies lead forward in the current order. A read can therefore miss only a write between its source and
//! its own transaction, and the search for a path from that write never has to look further back.

use super::axioms::sees;
use super::problem::INITIAL;
use super::search::{ReadId, Search, Why};
use crate::order::{Before, Clause};
use crate::transactions::index::NONE;
use splitbrain_core::compact::Lookup;

/// A dependency of the transaction `to` on `from`.
#[derive(Clone, Copy, Default)]
struct Dependency {
    from: u32,
    to: u32,
    /// The number of the step of `to` that depends on `from`.
    place: u32,
    /// The literals that would remove the dependency.
    unless: [Option<Before>; 2],
}

/// A backward search from one reader after another.
struct Walk<'s, 'p> {
    search: &'s Search<'p>,
    /// For each key and source, the reads of transactions that write.
    update_reads: Lookup<(u32, u32), Vec<ReadId>>,
    /// For each transaction, the last reader that has seen it, and the first dependency on the way there.
    seen: Vec<(u32, Dependency)>,
    /// The position of the first write that the current reader can have missed.
    floor: u32,
    steps: u64,
}

impl Search<'_> {
    /// Adds a clause for each read that misses a visible write. Returns the amount of work, and stops early if that
    /// exceeds the budget.
    pub fn missed_writes(&self, clauses: &mut Vec<Clause<Why>>) -> u64 {
        let seen = vec![(NONE, Dependency::default()); self.starts.len()];
        let mut walk = Walk { search: self, update_reads: Lookup::new(), seen, floor: 0, steps: 0 };
        for read in self.reads().filter(|read| self.sees & sees::UPDATES != 0 && self.moment(*read).is_some()) {
            walk.update_reads.entry((self.read(read).key, walk.source(read).0)).or_default().push(read);
        }
        for reader in 0..self.starts.len() as u32 {
            if walk.steps <= self.solver.steps_left() {
                walk.check(reader, clauses);
            }
        }
        walk.steps
    }
}

impl Walk<'_, '_> {
    fn has(&self, bit: u8) -> bool {
        self.search.sees & bit != 0
    }

    fn source(&self, read: ReadId) -> (u32, Option<Before>) {
        self.search.source(read).expect("sources are repaired first")
    }

    fn check(&mut self, reader: u32, clauses: &mut Vec<Clause<Why>>) {
        let search = self.search;
        let reads = (0..search.transaction(reader).reads.len()).map(|read| (reader, read));
        let missed = |read| (read, search.between(search.read(read).key, self.source(read).0, reader));
        let stale: Vec<(ReadId, &[u32])> = reads.map(missed).filter(|(_, missed)| !missed.is_empty()).collect();
        let Some(floor) = stale.iter().map(|(_, missed)| search.solver.position(missed[0])).min() else { return };
        self.floor = floor;
        let mut direct = Vec::new();
        self.dependencies(reader, &mut direct);
        for (read, missed) in stale {
            let place = if self.has(sees::FROM_THEN_ON) { search.read(read).place } else { NONE };
            self.follow(reader, direct.extract_if(.., |dependency| dependency.place <= place).collect());
            self.steps += missed.len() as u64;
            let Some(&writer) = missed.iter().rfind(|writer| self.seen[**writer as usize].0 == reader) else {
                continue;
            };
            let (source, unless) = self.source(read);
            let mut literals: Vec<Before> = (source != INITIAL).then_some((writer, source)).into_iter().collect();
            let next = |id: &u32| (*id != reader).then(|| self.seen[*id as usize].1.to);
            let path: Box<[u32]> = std::iter::successors(Some(writer), next).collect();
            let conditions = path[..path.len() - 1].iter().flat_map(|id| self.seen[*id as usize].1.unless);
            literals.extend(conditions.chain([unless]).flatten());
            clauses.push(Clause { literals, why: Why::Visible(read, path) });
        }
    }

    /// Marks the transactions that these dependencies make visible, breadth first.
    fn follow(&mut self, reader: u32, mut queue: Vec<Dependency>) {
        let mut done = 0;
        while let Some(&dependency) = queue.get(done) {
            done += 1;
            let seen = &mut self.seen[dependency.from as usize];
            if seen.0 != reader {
                *seen = (reader, dependency);
                if self.has(sees::TRANSITIVELY) {
                    self.dependencies(dependency.from, &mut queue);
                }
            }
        }
        self.steps += done as u64;
    }

    /// Adds the direct dependencies of a transaction. Those that hold in every order come first.
    fn dependencies(&mut self, to: u32, found: &mut Vec<Dependency>) {
        let (search, transaction) = (self.search, self.search.transaction(to));
        self.steps += 2 * transaction.reads.len() as u64 + 4 * transaction.writes.len() as u64;
        let matters = |from: &u32| *from != INITIAL && search.solver.position(*from) >= self.floor;
        let mut add =
            |from, place, unless| found.extend(matters(&from).then_some(Dependency { from, to, place, unless }));
        // With transitivity, the nearest transaction leads to the others.
        let count = if self.has(sees::TRANSITIVELY) { 1 } else { usize::MAX };
        if self.has(sees::SESSION) {
            let earlier = std::iter::successors(search.previous[to as usize], |id| search.previous[*id as usize]);
            earlier.take(count).take_while(matters).for_each(|from| add(from, 0, [None, None]));
        }
        for (number, read) in transaction.reads.iter().enumerate() {
            let (source, unless) = self.source((to, number));
            add(source, read.place, [unless, None]);
        }
        for (key, place) in transaction.writes.iter().filter(|_| self.has(sees::OVERWRITTEN)) {
            let earlier = search.between(*key, INITIAL, to).iter().rev().copied();
            earlier
                .clone()
                .take(count)
                .take_while(matters)
                .for_each(|from| add(from, *place, [Some((to, from)), None]));
            let replaced = earlier.clone().next();
            let reads = self.update_reads.get(&(*key, replaced.unwrap_or(INITIAL))).into_iter().flatten();
            for read in reads.filter(|read| read.0 != to) {
                add(read.0, *place, [replaced.map(|replaced| (to, replaced)), self.source(*read).1]);
            }
        }
    }
}

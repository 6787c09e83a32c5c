//! Looks for a strictly serializable order of a long history of registers, by replaying it from its start.
//!
//! The solver keeps the whole history as a graph. This search keeps only the transactions that may come next in real
//! time, so its cost grows in proportion to the history. It proves only that an order exists. If it gets stuck, the
//! solver decides.
//!
//! Each read has one source. A transaction can therefore come next if it reads the current versions, and nobody else
//! still has to read the versions that it overwrites. If nobody reads its writes, it cannot be wrong to take it at
//! once. The state depends only on the set of transactions so far (Biswas & Enea 2019, section 4.1).

use super::problem::{INITIAL, Problem, Transaction};
use super::search::{Outcome, decide};
use crate::order::Budget;
use crate::transactions::Model;
use splitbrain_core::compact::{Lookup, LookupSet};
use splitbrain_core::node::mix;

/// The number of transactions that the search may look at: without getting any further, and on average for each one.
const PATIENCE: u64 = 20_000_000;
const STEPS_EACH: u64 = 2_000;
/// The solver gets this many transactions before and after the place where the search is stuck.
const NEAR: u32 = 2_000;

/// A version of a key.
#[derive(Clone, Copy)]
struct Version {
    writer: u32,
    /// The number of its reads that are not in the order yet.
    reads: u32,
}

/// The reads of a write.
#[derive(Clone, Copy, Default)]
struct Reads {
    count: u32,
    /// The latest time at which one of them began.
    latest: u32,
}

/// A transaction that was chosen among several.
struct Choice {
    /// The length of the order, and the number of admitted transactions, before it.
    length: usize,
    admitted: u32,
    /// The place in the window of the next one to try.
    next: usize,
}

struct Replay<'p> {
    problem: &'p Problem,
    /// The reads of each write. `first_writes` has the index of each transaction's first one.
    reads: Vec<Reads>,
    first_writes: Vec<u32>,
    current: Vec<Version>,
    /// The transactions that may come next in real time, with their ends, in ascending order.
    window: Vec<(u32, u32)>,
    /// The number of transactions that have entered the window.
    admitted: u32,
    order: Vec<u32>,
    /// The writers of the versions that these transactions have overwritten.
    overwritten: Vec<u32>,
    /// The hash of the set of these transactions.
    hash: u64,
    steps: u64,
}

/// Decides strict serializability by a replay, or by a search near the place where the replay gets stuck.
pub(in crate::transactions) fn decide_long(problem: &Problem, budget: Budget) -> Outcome {
    let near = match replay(problem) {
        Ok(()) => return Outcome::Holds,
        Err(None) => return Outcome::GaveUp,
        Err(Some(stuck)) => problem.around(stuck, NEAR),
    };
    match decide(&problem.part(&near), Model::StrictSerializable, budget) {
        Outcome::Violated(involved) => Outcome::Violated(involved.iter().map(|id| near[*id as usize]).collect()),
        Outcome::Holds | Outcome::GaveUp => Outcome::GaveUp,
    }
}

/// Returns `Ok` if the transactions have a strictly serializable order. Otherwise returns the place of the latest
/// transaction that the search has reached, or `None` if the problem is not of the right kind.
fn replay(problem: &Problem) -> Result<(), Option<u32>> {
    let mut replay = Replay::new(problem).ok_or(None)?;
    let (mut choices, mut dead_ends) = (Vec::new(), LookupSet::new());
    let (mut furthest, mut limit) = (0, PATIENCE);

    loop {
        replay.take_unread();
        if replay.window.is_empty() {
            return Ok(());
        }
        if replay.admitted > furthest {
            furthest = replay.admitted;
            limit = PATIENCE + replay.steps.min(u64::from(furthest) * STEPS_EACH);
        }

        let mut next = if dead_ends.contains(&replay.hash) { replay.window.len() } else { 0 };
        let place = loop {
            if let Some(place) = replay.choose(next) {
                break place;
            }
            dead_ends.insert(replay.hash);
            let choice: Choice = choices.pop().filter(|_| replay.steps < limit).ok_or(Some(furthest - 1))?;
            replay.undo(&choice);
            next = choice.next;
        };
        choices.push(Choice { length: replay.order.len(), admitted: replay.admitted, next: place + 1 });
        replay.take(place);
    }
}

/// Returns the end of a transaction. One of unknown outcome can come at any time after its beginning.
fn end(transaction: &Transaction) -> u32 {
    transaction.end.unwrap_or(u32::MAX)
}

impl<'p> Replay<'p> {
    /// Returns `None` unless every read has one source, and sessions follow from real time.
    fn new(problem: &'p Problem) -> Option<Self> {
        let all = &problem.transactions;
        let (mut first_writes, mut writes, mut keys, mut sessions) = (Vec::new(), 0, 0, Lookup::new());
        for one in all {
            first_writes.push(writes);
            writes += one.writes.len() as u32;
            let used = one.reads.iter().map(|read| read.key).chain(one.writes.iter().map(|(key, _)| *key));
            keys = used.fold(keys, |keys, key| keys.max(key as usize + 1));

            let overlaps = sessions.get(&one.process).is_some_and(|end| *end >= one.begin);
            sessions.extend(one.end.map(|end| (one.process, end)));
            if overlaps || one.unrepeatable.is_some() {
                return None;
            }
        }

        let mut reads = vec![Reads::default(); writes as usize];
        let mut current = vec![Version { writer: INITIAL, reads: 0 }; keys];
        for (one, reader) in all.iter().zip(0..) {
            for read in &one.reads {
                match *read.writers {
                    [INITIAL] => current[read.key as usize].reads += 1,
                    [writer] if writer != reader => {
                        let place = all[writer as usize].writes.partition_point(|(key, _)| *key < read.key);
                        let Reads { count, latest } = &mut reads[first_writes[writer as usize] as usize + place];
                        (*count, *latest) = (*count + 1, one.begin);
                    }
                    _ => return None,
                }
            }
        }

        let (window, order, overwritten) = (Vec::new(), Vec::new(), Vec::new());
        let mut replay = Replay {
            problem,
            reads,
            first_writes,
            current,
            window,
            admitted: 0,
            order,
            overwritten,
            hash: 0,
            steps: 0,
        };
        replay.admit();
        (problem.is_exact && problem.chains.is_empty()).then_some(replay)
    }

    fn transaction(&self, id: u32) -> &'p Transaction {
        &self.problem.transactions[id as usize]
    }

    /// Returns the reads of each write of a transaction.
    fn reads_of(&self, id: u32) -> &[Reads] {
        &self.reads[self.first_writes[id as usize] as usize..][..self.transaction(id).writes.len()]
    }

    /// Adds the transactions to the window that began before the first one in it ended.
    fn admit(&mut self) {
        while let Some(next) = self.problem.transactions.get(self.admitted as usize)
            && self.window.first().is_none_or(|(end, _)| *end >= next.begin)
        {
            self.insert(self.admitted);
            self.admitted += 1;
        }
    }

    fn insert(&mut self, id: u32) {
        let entry = (end(self.transaction(id)), id);
        self.window.insert(self.window.partition_point(|other| *other < entry), entry);
    }

    fn can_be_next(&self, id: u32) -> bool {
        let Transaction { reads, writes, .. } = self.transaction(id);
        let own = |key: u32| reads.iter().filter(|read| read.key == key).count() as u32;
        reads.iter().all(|read| self.current[read.key as usize].writer == read.writers[0])
            && writes.iter().all(|(key, _)| self.current[*key as usize].reads == own(*key))
    }

    /// Takes the transactions whose writes nobody reads, as long as one can be next.
    fn take_unread(&mut self) {
        let is_safe =
            |replay: &Self, id| replay.reads_of(id).iter().all(|reads| reads.count == 0) && replay.can_be_next(id);
        while let Some(place) = self.window.iter().position(|(_, id)| is_safe(self, *id)) {
            self.take(place);
        }
    }

    /// Returns the first place in the window, from `first` on, whose transaction is worth trying.
    fn choose(&mut self, first: usize) -> Option<usize> {
        self.steps += self.window.len() as u64;
        (first..self.window.len()).find(|place| {
            let id = self.window[*place].1;
            self.can_be_next(id) && !self.is_too_early(id)
        })
    }

    /// Returns whether another transaction would have to overwrite one of these writes before its last read begins.
    fn is_too_early(&self, id: u32) -> bool {
        self.transaction(id).writes.iter().zip(self.reads_of(id)).any(|((key, _), reads)| {
            let mut earlier = self.window.iter().take_while(|(end, _)| *end < reads.latest);
            earlier.any(|(_, other)| *other != id && self.transaction(*other).writes_to(*key))
        })
    }

    fn take(&mut self, place: usize) {
        self.steps += self.window.len() as u64;
        let (_, id) = self.window.remove(place);
        let transaction = self.transaction(id);
        for read in &transaction.reads {
            self.current[read.key as usize].reads -= 1;
        }
        for (place, (key, _)) in transaction.writes.iter().enumerate() {
            let version = Version { writer: id, reads: self.reads_of(id)[place].count };
            self.overwritten.push(std::mem::replace(&mut self.current[*key as usize], version).writer);
        }

        self.order.push(id);
        self.hash ^= mix(u64::from(id) + 1);
        self.admit();
    }

    /// Returns to the state before a choice.
    fn undo(&mut self, choice: &Choice) {
        for id in self.order.split_off(choice.length).into_iter().rev() {
            let transaction = self.transaction(id);
            for (key, _) in transaction.writes.iter().rev() {
                let writer = self.overwritten.pop().expect("each write has overwritten a version");
                self.current[*key as usize] = Version { writer, reads: 0 };
            }
            for read in &transaction.reads {
                self.current[read.key as usize].reads += 1;
            }
            self.hash ^= mix(u64::from(id) + 1);
            self.insert(id);
        }
        self.admitted = choice.admitted;
        self.window.retain(|(_, id)| *id < choice.admitted);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::transactions::index::Index;
    use crate::transactions::orders::orders;
    use crate::transactions::{Assume, Builder, Ending, History, Seen, Span, Step};
    use splitbrain_core::node::{Purpose, Stream};

    /// Returns twelve overlapping transactions on two keys. Some reads return an older version.
    fn history(seed: u64) -> History {
        let (mut draws, mut builder) = (Stream::new(seed, Purpose::Choices, 0), Builder::default());
        let mut versions = [vec![Seen::Nil], vec![Seen::Nil]];
        for id in 0..12 {
            let mut steps = Vec::new();
            for (key, versions) in versions.iter_mut().enumerate() {
                if draws.below(2) == 0 {
                    let age = usize::from(draws.below(8) == 0 && versions.len() > 1);
                    steps.push(Step::Read(key.to_string(), versions[versions.len() - 1 - age].clone()));
                }
                if draws.below(2) == 0 {
                    steps.push(Step::Write(key.to_string(), id.to_string()));
                    versions.push(Seen::Value(id.to_string()));
                }
            }
            let (begin, end) = (id * 3 + 9 - draws.below(9) as u32, id * 3 + 10 + draws.below(9) as u32);
            let ending = if draws.below(10) == 0 { Ending::Unknown } else { Ending::Committed };
            let span = Span { begin, end: (ending == Ending::Committed).then_some(end), begin_line: 1, end_line: None };
            builder.add(id.into(), span, ending, &steps).unwrap();
        }
        builder.finish()
    }

    #[test]
    fn it_finds_an_order_exactly_if_the_solver_does() {
        let mut holding = 0;
        for seed in 0..3000 {
            let history = history(seed);
            let index = Index::new(&history);
            let problem = Problem::new(&index, &orders(&index, Assume::default(), &mut Default::default()));
            let holds = matches!(decide(&problem, Model::StrictSerializable, Budget::default()), Outcome::Holds);
            assert_eq!(replay(&problem).is_ok(), holds, "seed {seed}");
            holding += u32::from(holds);
        }
        assert!((600..2400).contains(&holding), "{holding}");
    }
}

//! Finds a small set of operations that proves that no valid order exists.
//!
//! A set *suffices* if its operations have no valid order, whatever the other operations did. The returns and answers
//! of the others are ignored, and their writes may take effect at any time after their calls, or never. In a queue, the
//! only assumption is that the others concern other elements. A proof would not convince a reader if it did not show
//! who wrote the values that were read. Each set therefore includes *suppliers*, the operations that lead to the states
//! it needs, even if it suffices without them.
//!
//! The shortest prefix without a valid order ends with the return of an operation, so every sufficient set contains
//! that operation. It is tried alone first, then with each other operation, because most conflicts have two or three
//! operations. If that fails, as many operations as possible are removed, in several orders. If the result is still
//! large, all pairs of operations near the last one are tried. A result of up to three operations is a smallest set.
//! From a larger one, no operation can be left out.

use crate::linearizable::part::Part;
use crate::linearizable::search::{Found, Preference};
use crate::linearizable::suppliers::{Set, Suppliers};
use splitbrain_core::compact::Lookup;

/// The step limit of one search for a valid order.
const QUESTION: u64 = 200_000;
/// The number of operations that are tried with the last one, and the number that are tried in pairs.
const SINGLES: usize = 50_000;
const PAIRED: usize = 150;
/// The size up to which a set is improved by removing single operations.
const THINNED: usize = 64;
/// The size at which the search for a smaller set stops.
const SMALL: usize = 3;

/// Returns whether the part certainly has no valid order. `None` if that is unknown, or if the total number of steps
/// would exceed `limit`. Reading all operations once also costs steps.
pub fn illegal(part: &Part, steps: &mut u64, limit: u64) -> Option<bool> {
    *steps += 1 + part.operations.len() as u64 / 4;
    if *steps >= limit {
        return None;
    }
    let mut search = part.search(Preference::Called);
    let found = search.run(QUESTION.min(limit - *steps));
    *steps += search.steps;
    match found {
        Found::NoOrder => Some(true),
        Found::Order => Some(false),
        Found::Unknown => None,
    }
}

/// A search for a small set of conflicting operations.
pub struct Conflicts<'a> {
    part: &'a Part,
    /// The place of the operation that every set contains.
    last: usize,
    suppliers: Suppliers,
    steps: &'a mut u64,
    limit: u64,
    best: Option<Set>,
}

impl<'a> Conflicts<'a> {
    /// Creates a search in a part that has no valid order, but would have one without the return of the operation
    /// `last`.
    pub fn new(part: &'a Part, last: usize, steps: &'a mut u64, limit: u64) -> Self {
        Conflicts { part, last, suppliers: Suppliers::of(part), steps, limit, best: None }
    }

    /// Returns the places of the smallest set found, or of all operations if the search found none.
    pub fn smallest(mut self) -> Set {
        self.try_with([]);
        if !self.is_small(2) {
            self.try_singles();
        }
        if !self.is_small(SMALL) {
            self.let_go();
        }
        if !self.is_small(SMALL) {
            self.try_pairs();
        }
        self.best.unwrap_or_else(|| (0..self.part.operations.len()).collect())
    }

    fn is_small(&self, size: usize) -> bool {
        self.best.as_ref().is_some_and(|best| best.len() <= size)
    }

    fn improves(&self, size: usize) -> bool {
        self.best.as_ref().is_none_or(|best| size < best.len())
    }

    /// Tries the last operation with these others and all their suppliers.
    fn try_with<const N: usize>(&mut self, others: [usize; N]) {
        let set: Set = others.into_iter().chain([self.last]).collect();
        let set = self.suppliers.supplied(&set);
        if self.improves(set.len()) && self.suffices(&set) {
            self.best = Some(self.thinned(set));
        }
    }

    fn try_singles(&mut self) {
        let from = self.part.operations.len().saturating_sub(SINGLES);
        for place in (from..self.part.operations.len()).rev().filter(|place| *place != self.last).collect::<Vec<_>>() {
            self.try_with([place]);
            if self.is_small(2) || *self.steps >= self.limit {
                return;
            }
        }
    }

    fn try_pairs(&mut self) {
        let all = self.part.operations.len();
        let near: Vec<usize> = (all.saturating_sub(PAIRED)..all).rev().filter(|place| *place != self.last).collect();
        for (count, one) in near.iter().enumerate() {
            for other in &near[..count] {
                self.try_with([*one, *other]);
                if self.is_small(SMALL) || *self.steps >= self.limit {
                    return;
                }
            }
        }
    }

    /// Returns whether these operations have no valid order, whatever the others did.
    fn suffices(&mut self, set: &Set) -> bool {
        let mut alone = Part::default();
        alone.operations.extend(set.iter().map(|place| self.part.operations[*place].clone()));
        // Without the other operations there are fewer orders to try, so this test rejects most sets quickly.
        if illegal(&alone, self.steps, self.limit) != Some(true) {
            return false;
        }
        self.suppliers.is_closed(set) || illegal(&self.loosened(set), self.steps, self.limit) == Some(true)
    }

    fn loosened(&self, set: &Set) -> Part {
        self.part.loosened(|place, _| (true, set.contains(&place)))
    }

    /// Removes operations from the set as long as the rest suffices.
    fn thinned(&mut self, mut set: Set) -> Set {
        loop {
            let without = |place: usize| set.iter().copied().filter(|other| *other != place).collect::<Set>();
            let tries: Vec<Set> =
                set.iter().filter(|place| **place != self.last).map(|place| without(*place)).collect();
            let smaller =
                tries.into_iter().find(|tried| self.suppliers.stays_supplied(&set, tried) && self.suffices(tried));
            match smaller {
                Some(smaller) => set = smaller,
                None => return set,
            }
        }
    }

    /// Removes operations in several orders and keeps the best result.
    fn let_go(&mut self) {
        let all = self.part.operations.len();
        let traits = self.part.traits();
        let forward: Vec<usize> = (0..all).collect();
        let backward: Vec<usize> = (0..all).rev().collect();
        let (reads, writes): (Vec<usize>, Vec<usize>) = forward.iter().partition(|place| traits[**place].pure);
        let reads_first: Vec<usize> = reads.iter().chain(&writes).copied().collect();
        let writes_first: Vec<usize> = writes.iter().chain(&reads).copied().collect();
        let limit = self.limit;
        let share = limit.saturating_sub(*self.steps) / 5;
        for order in [forward, reads_first, writes_first, backward] {
            self.limit = limit.min(*self.steps + share);
            let kept = self.kept(&order);
            self.limit = limit;
            let set = self.suppliers.supplied(&kept);
            // The returns of the added suppliers now count, which may make other operations unnecessary.
            let set = if set.len() <= THINNED { self.thinned(set) } else { set };
            if self.improves(set.len()) {
                self.best = Some(set);
            }
            if self.is_small(SMALL) {
                return;
            }
        }
    }

    /// Returns the operations that remain after removing as many as possible in this order. Large groups are tried
    /// first, then smaller ones.
    fn kept(&mut self, order: &[usize]) -> Set {
        // Operations of unknown outcome have no return that could be ignored.
        let returned = |place: &usize| self.part.operations[*place].span.ret.is_some() && *place != self.last;
        let mut order: Vec<usize> = order.iter().copied().filter(returned).collect();
        let mut kept: Set = order.iter().copied().chain([self.last]).collect();
        let mut part = self.part.clone();
        let mut size = order.len().div_ceil(2).max(1);
        let places: Lookup<u32, usize> =
            self.part.operations.iter().enumerate().map(|(place, placed)| (placed.operation, place)).collect();
        loop {
            let mut first = 0;
            while first < order.len() && *self.steps < self.limit {
                let group: Set = order[first..order.len().min(first + size)].iter().copied().collect();
                let rest = part.loosened(|_, placed| (true, !group.contains(&places[&placed.operation])));
                if illegal(&rest, self.steps, self.limit) == Some(true) {
                    order.retain(|place| !group.contains(place));
                    kept.retain(|place| !group.contains(place));
                    part = rest.without_idle();
                } else {
                    first += group.len();
                }
            }
            if size == 1 || *self.steps >= self.limit {
                return kept;
            }
            size = size.div_ceil(2);
        }
    }
}

//! Searches for a valid order of the operations on one object.
//!
//! A *configuration* is the set of operations that are already ordered, and the state after them. The *window* contains
//! the operations that may come next: those called before the first return of an operation that is not ordered yet. The
//! search visits each configuration once. Four rules reduce the number of attempts. They are sound: if a valid order
//! completes the current configuration, the search still tries such an order.
//!
//! 1. **Pure operations are ordered at once.** A pure operation never changes the state. Examples are a read and a
//!    compare-and-set that found another value. If one is legal now, the search takes it and tries nothing else. In any
//!    valid order it can move to the front: all operations that had to precede it are already ordered, and the others
//!    see the same states.
//! 2. **Among equal operations, the one that returns first comes first.** Of all operations of one class in the window,
//!    only the one with the earliest return is tried. If a valid order takes another one first, the two can change
//!    places, because the states stay the same. The operation that moves back returns later than the one that was
//!    there, so every operation called after its return already comes later. The operation that moves to the front is
//!    in the window.
//! 3. **After an operation of unknown outcome, another operation observes it.** Among all valid orders, consider one
//!    with the fewest operations of unknown outcome; the others never took effect. If such an operation came last, or
//!    just before a blind operation, it could be left out. (A blind operation is legal in every state and always leads
//!    to the same state.) The exchanges in rules 1 and 2 do not change the number of these operations. An operation of
//!    unknown outcome is *idle* if it leads to a state that no operation observes. Idle operations are never tried.
//! 4. **The search leaves a state that is still needed only if it can return to it.** If an operation that must be
//!    ordered is legal only in this state, and no remaining operation leads to the state, the order cannot be
//!    completed.
//!
//! The number of steps is proportional to the running time, even if many operations are open at once. Each attempt
//! counts as one step, and so do 64 entries of the window that are skipped to find the next operation.
//!
//! Visited configurations are stored as fingerprints of 128 bits. The probability that any two of the configurations
//! that fit in memory have the same fingerprint is below 2^-80.

use crate::linearizable::model::{Object, Span, Traits};
use crate::linearizable::timeline::in_order;
use hashbrown::HashTable;
use splitbrain_core::compact::LookupSet;
use splitbrain_core::node::mix;

/// The result of a search so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Found {
    /// A valid order exists.
    Order,
    /// No valid order exists.
    NoOrder,
    /// The search needs more steps.
    Unknown,
}

/// The order in which a search tries the operations that may come next. It affects only the number of steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Preference<'a> {
    /// The operation that was called first. Operations of unknown outcome come last.
    Called,
    /// The operation that returned first.
    Returned,
    /// The operation with the lowest rank. The slice contains the rank of each operation.
    Ranked(&'a [u32]),
}

impl Preference<'_> {
    /// Returns a number for each operation. The operation with the lowest number is tried first.
    fn keys(self, spans: &[Span]) -> Vec<u32> {
        match self {
            Preference::Called => spans.iter().map(|span| u32::from(span.ret.is_none())).collect(),
            Preference::Returned => spans.iter().map(|span| span.ret.unwrap_or(NONE)).collect(),
            Preference::Ranked(ranks) => ranks.to_vec(),
        }
    }
}

const NONE: u32 = u32::MAX;
/// The place before the first entry of the linked list.
const HEAD: u32 = 0;

/// A search for a valid order of the operations on one object. It can be paused and continued.
#[derive(Clone, Debug)]
pub struct Search<M> {
    object: M,
    traits: Vec<Traits>,
    spans: Vec<Span>,
    /// The operation with the lowest number is tried first.
    keys: Vec<u32>,
    /// A doubly linked list of calls and returns in their order, from place 1. The flag is true for returns.
    entries: Vec<(u32, bool)>,
    next: Vec<u32>,
    before: Vec<u32>,
    /// For each operation, the places of its call and its return in the list; `NONE` if the list does not contain them.
    places: Vec<(u32, u32)>,
    /// For each state, `wanted` counts the operations that must still be ordered and need it. `supply` counts the
    /// remaining operations that lead to it.
    wanted: Vec<u32>,
    supply: Vec<u32>,
    makers_of_any: u32,
    /// The number of operations that must still be ordered.
    left: u32,
    /// The operations ordered so far, kept for backtracking. `sum` combines their words.
    trail: Vec<u32>,
    sum: u128,
    frames: Vec<Frame>,
    candidates: Vec<u32>,
    /// For each class, its candidate. It is valid only if its stamp equals `stamp`.
    chosen: Vec<(u64, u32)>,
    stamp: u64,
    tried: HashTable<u128>,
    /// The number of steps taken so far.
    pub steps: u64,
    found: Found,
}

#[derive(Clone, Debug)]
struct Frame {
    state: u32,
    /// The length of the trail without this frame's operations.
    trail: usize,
    /// The index of its first candidate, and of the next one to try.
    first: usize,
    next: usize,
}

/// The number of skipped window entries that count as one step.
const ENTRIES_A_STEP: u64 = 64;

/// Returns which operations are idle by rule 3: they have an unknown outcome and lead to a state that no operation
/// observes.
pub fn idle(traits: &[Traits], spans: &[Span]) -> Vec<bool> {
    let looks_at = |traits: &Traits| traits.needs.or(traits.tries);
    let looks_anywhere = |traits: &Traits| !traits.blind && looks_at(traits).is_none();
    if spans.iter().all(|span| span.ret.is_some()) || traits.iter().any(looks_anywhere) {
        return vec![false; traits.len()];
    }
    let mut looked_at = LookupSet::new();
    looked_at.extend(traits.iter().filter_map(looks_at));
    let is_idle = |(traits, span): (&Traits, &Span)| {
        span.ret.is_none() && traits.makes.is_some_and(|state| !looked_at.contains(&state))
    };
    traits.iter().zip(spans).map(is_idle).collect()
}

/// Returns a pseudorandom word for an operation. The combined words of several operations identify a set.
fn word(operation: u32) -> u128 {
    let low = mix(u64::from(operation).wrapping_mul(2) + 1);
    u128::from(mix(low ^ 0x9E37_79B9_7F4A_7C15)) << 64 | u128::from(low)
}

impl<M: Object> Search<M> {
    /// Creates a search over the operations of `object`. `spans` contains their calls and returns.
    pub fn new(object: M, spans: &[Span], preference: Preference<'_>) -> Self {
        let traits = object.traits().to_vec();
        let mut entries = Vec::with_capacity(spans.len() * 2 + 1);
        entries.push((NONE, false));
        let mut places = vec![(NONE, NONE); spans.len()];
        in_order(spans, &idle(&traits, spans), |operation, returns| {
            let at = &mut places[operation as usize];
            *(if returns { &mut at.1 } else { &mut at.0 }) = entries.len() as u32;
            entries.push((operation, returns));
        });
        let count = entries.len() as u32 - 1;
        let classes = traits.iter().map(|traits| traits.class as usize + 1).max().unwrap_or(0);
        let above = |state: Option<u32>| state.map_or(0, |state| state + 1);
        let states = traits.iter().map(|traits| above(traits.needs).max(above(traits.makes))).max().unwrap_or(0);
        let mut search = Search {
            object,
            spans: spans.to_vec(),
            keys: preference.keys(spans),
            entries,
            next: (1..count + 1).chain([NONE]).collect(),
            before: [HEAD].into_iter().chain(0..count).collect(),
            places,
            wanted: vec![0; states as usize],
            supply: vec![0; states as usize],
            makers_of_any: 0,
            left: spans.iter().filter(|span| span.ret.is_some()).count() as u32,
            trail: Vec::with_capacity(spans.len()),
            sum: 0,
            frames: Vec::new(),
            candidates: Vec::new(),
            chosen: vec![(0, 0); classes],
            stamp: 0,
            tried: HashTable::new(),
            steps: 0,
            found: Found::Unknown,
            traits,
        };
        for operation in 0..spans.len() as u32 {
            search.count(operation, true);
        }
        let hopeless = |state: u32| search.hopeless(state);
        if (1..states).any(hopeless) {
            search.found = Found::NoOrder;
        } else if search.enter(0, 0, false) {
            search.found = Found::Order;
        }
        search
    }

    /// Returns the number of configurations and states in memory.
    pub fn size(&self) -> usize {
        self.tried.len() + self.object.size()
    }

    /// Returns the operations in the order that was found.
    pub fn order(&self) -> &[u32] {
        &self.trail
    }

    /// Continues for about `steps` steps, and returns the result so far.
    pub fn run(&mut self, steps: u64) -> Found {
        let end = self.steps.saturating_add(steps);
        while self.found == Found::Unknown && self.steps < end {
            self.step();
        }
        self.found
    }

    fn step(&mut self) {
        let Some(frame) = self.frames.last_mut() else {
            self.found = Found::NoOrder;
            return;
        };
        let state = frame.state;
        if frame.next == self.candidates.len() {
            let frame = self.frames.pop().expect("it was there");
            self.candidates.truncate(frame.first);
            self.undo(frame.trail);
            return;
        }
        let operation = self.candidates[frame.next];
        frame.next += 1;
        self.steps += 1;
        let Some(after) = self.object.step(state, operation) else { return };
        let mark = self.trail.len();
        self.take(operation);
        if after != state && self.hopeless(state) {
            self.undo(mark);
            return;
        }
        let open = self.spans[operation as usize].ret.is_none();
        if self.enter(after, mark, open) {
            self.found = Found::Order;
        }
    }

    /// Returns whether `state`, once left, makes the order impossible: an operation that must still be ordered needs
    /// it, and no remaining operation leads to it.
    fn hopeless(&self, state: u32) -> bool {
        let state = state as usize;
        self.makers_of_any == 0 && self.wanted.get(state).is_some_and(|wanted| *wanted > 0) && self.supply[state] == 0
    }

    /// Enters a configuration and returns whether all operations are ordered. `open` says whether an operation of
    /// unknown outcome led to it.
    fn enter(&mut self, state: u32, mark: usize, mut open: bool) -> bool {
        open &= !self.take_pure(state);
        if self.left == 0 {
            return true;
        }
        let configuration = self.sum ^ (word(state) << 2 | u128::from(open)).rotate_left(64);
        if self.tried.find(configuration as u64, |known| *known == configuration).is_some() {
            self.undo(mark);
            return false;
        }
        self.tried.insert_unique(configuration as u64, configuration, |known| *known as u64);
        let first = self.candidates.len();
        self.gather(open);
        self.frames.push(Frame { state, trail: mark, first, next: first });
        false
    }

    /// Orders all pure operations in the window that are legal now. Returns whether there were any.
    fn take_pure(&mut self, state: u32) -> bool {
        let mark = self.trail.len();
        let mut place = self.next[HEAD as usize];
        let mut passed = 0;
        while place != NONE {
            let (operation, returns) = self.entries[place as usize];
            if returns {
                break;
            }
            passed += 1;
            let behind = self.next[place as usize];
            if self.traits[operation as usize].pure && self.object.step(state, operation).is_some() {
                self.take(operation);
                // `take` has also removed the return. If the return was the next entry, the window now extends beyond
                // it.
                place = if behind != NONE && self.entries[behind as usize] == (operation, true) {
                    self.next[behind as usize]
                } else {
                    behind
                };
            } else {
                place = behind;
            }
        }
        self.steps += passed / ENTRIES_A_STEP;
        self.trail.len() > mark
    }

    /// Collects the operations that may come next: of each class, the one that returns first.
    fn gather(&mut self, open: bool) {
        self.stamp += 1;
        let first = self.candidates.len();
        let mut place = self.next[HEAD as usize];
        let mut passed = 0;
        while place != NONE {
            let (operation, returns) = self.entries[place as usize];
            if returns {
                break;
            }
            passed += 1;
            place = self.next[place as usize];
            let traits = &self.traits[operation as usize];
            if traits.pure || open && traits.blind {
                continue;
            }
            let chosen = &mut self.chosen[traits.class as usize];
            if chosen.0 != self.stamp {
                *chosen = (self.stamp, self.candidates.len() as u32);
                self.candidates.push(operation);
                continue;
            }
            let rival = &mut self.candidates[chosen.1 as usize];
            let ret = |operation: u32| self.spans[operation as usize].ret.unwrap_or(NONE);
            if ret(operation) < ret(*rival) {
                *rival = operation;
            }
        }
        self.steps += passed / ENTRIES_A_STEP;
        let keys = &self.keys;
        self.candidates[first..].sort_by_key(|operation| keys[*operation as usize]);
    }

    fn take(&mut self, operation: u32) {
        let (call, ret) = self.places[operation as usize];
        self.unlink(call);
        if ret != NONE {
            self.unlink(ret);
            self.left -= 1;
        }
        self.count(operation, false);
        self.sum ^= word(operation);
        self.trail.push(operation);
    }

    fn undo(&mut self, mark: usize) {
        while self.trail.len() > mark {
            let operation = self.trail.pop().expect("it is longer");
            let (call, ret) = self.places[operation as usize];
            if ret != NONE {
                self.relink(ret);
                self.left += 1;
            }
            self.relink(call);
            self.count(operation, true);
            self.sum ^= word(operation);
        }
    }

    /// Updates the counters of states when an operation is ordered (`there` is false) or available again.
    #[inline(always)]
    fn count(&mut self, operation: u32, there: bool) {
        let change = |count: &mut u32| *count = if there { *count + 1 } else { *count - 1 };
        let traits = &self.traits[operation as usize];
        if let (Some(state), Some(_)) = (traits.needs, self.spans[operation as usize].ret) {
            change(&mut self.wanted[state as usize]);
        }
        if let Some(state) = traits.makes {
            change(&mut self.supply[state as usize]);
        }
        if traits.makes_any {
            change(&mut self.makers_of_any);
        }
    }

    fn unlink(&mut self, place: u32) {
        let (before, next) = (self.before[place as usize], self.next[place as usize]);
        self.next[before as usize] = next;
        if next != NONE {
            self.before[next as usize] = before;
        }
    }

    fn relink(&mut self, place: u32) {
        let (before, next) = (self.before[place as usize], self.next[place as usize]);
        self.next[before as usize] = place;
        if next != NONE {
            self.before[next as usize] = place;
        }
    }
}

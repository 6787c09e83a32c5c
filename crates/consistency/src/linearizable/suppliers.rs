//! Finds the operations that can lead to the state that another operation needs.

use crate::linearizable::model::Traits;
use crate::linearizable::part::{Action, Part};
use crate::linearizable::queue;
use splitbrain_core::compact::Lookup;
use std::collections::BTreeSet;

/// A set of operations, given by their places in a part.
pub type Set = BTreeSet<usize>;

/// The states that the operations of a part need and lead to.
pub struct Suppliers {
    /// For each operation, the state that it needs. State 0 exists from the beginning.
    needs: Vec<Option<u64>>,
    /// For each state, the operations that lead to it.
    makers: Lookup<u64, Vec<usize>>,
    /// For each operation, whether it is legal in every state, or only in the state that it needs.
    plain: Vec<bool>,
    /// Whether an operation may lead to a state that cannot be named.
    any: bool,
    /// For each operation, the element that it added to a queue or took from it. `of_element` is the reverse.
    elements: Vec<Option<u64>>,
    of_element: Lookup<u64, Vec<usize>>,
    /// Whether an operation took an unknown element from a queue.
    takes_any: bool,
    calls: Vec<u32>,
    returns: Vec<u32>,
}

/// If more operations than this lead to a state, only the latest one is its supplier.
const ALL_UP_TO: usize = 4;
/// Suppliers need suppliers in turn. If they would add more operations than this, only the direct ones are used.
const CHAIN_MAX: usize = 16;

impl Suppliers {
    /// Finds the suppliers in a part.
    pub fn of(part: &Part) -> Self {
        let traits = part.traits();
        let mut suppliers = Suppliers {
            needs: Vec::new(),
            makers: Lookup::new(),
            plain: Vec::new(),
            any: traits.iter().any(|traits| traits.makes_any),
            elements: Vec::new(),
            of_element: Lookup::new(),
            takes_any: false,
            calls: part.operations.iter().map(|placed| placed.span.call).collect(),
            returns: part.operations.iter().map(|placed| placed.span.ret.unwrap_or(u32::MAX)).collect(),
        };
        for (place, (placed, traits)) in part.operations.iter().zip(&traits).enumerate() {
            let (needs, makes) = match &placed.action {
                Action::Queue(queue::Action::Dequeued(element)) => (Some(element.wrapping_add(1)), None),
                Action::Queue(queue::Action::Enqueue(element)) => (None, Some(element.wrapping_add(1))),
                Action::Queue(_) | Action::Lock(_) => (None, None),
                Action::Cell(_) => {
                    (traits.needs.or(traits.tries).map(u64::from), traits.makes.or(traits.could_make).map(u64::from))
                }
            };
            let element = match &placed.action {
                Action::Queue(queue::Action::Dequeued(element) | queue::Action::Enqueue(element)) => Some(*element),
                Action::Queue(_) | Action::Lock(_) | Action::Cell(_) => None,
            };
            suppliers.elements.push(element);
            if let Some(element) = element {
                suppliers.of_element.entry(element).or_default().push(place);
            }
            suppliers.takes_any |= placed.action == Action::Queue(queue::Action::Dequeue);
            suppliers.needs.push(needs);
            suppliers.plain.push(matches!(placed.action, Action::Cell(_)) && is_plain(traits));
            if let Some(state) = makes {
                suppliers.makers.entry(state).or_default().push(place);
            }
        }
        suppliers
    }

    fn makers(&self, state: u64) -> &[usize] {
        self.makers.get(&state).map_or(&[], Vec::as_slice)
    }

    /// Returns the operations that may have led to the state that this one needs. They were called before it returned.
    fn suppliers(&self, place: usize) -> impl Iterator<Item = usize> + '_ {
        let state = self.needs[place].filter(|state| *state != 0);
        let makers = state.map_or(&[][..], |state| self.makers(state));
        makers.iter().copied().filter(move |maker| *maker != place && self.calls[*maker] < self.returns[place])
    }

    /// Adds the suppliers of all operations in the set, and their suppliers in turn. If there are too many, adds only
    /// the direct ones.
    pub fn supplied(&self, set: &Set) -> Set {
        let direct = self.one_level(set);
        let mut all = direct.clone();
        loop {
            let more = self.one_level(&all);
            if more.len() > set.len() + CHAIN_MAX {
                return direct;
            }
            if more.len() == all.len() {
                return all;
            }
            all = more;
        }
    }

    fn one_level(&self, set: &Set) -> Set {
        let mut supplied = set.clone();
        for place in set {
            let all: Vec<usize> = self.suppliers(*place).collect();
            match all.as_slice() {
                [.., latest] if all.len() > ALL_UP_TO => {
                    if !all.iter().any(|maker| supplied.contains(maker)) {
                        supplied.insert(*latest);
                    }
                }
                few => supplied.extend(few),
            }
        }
        supplied
    }

    /// Returns whether every operation that has a supplier in the larger set also has one in the smaller set.
    pub fn stays_supplied(&self, larger: &Set, smaller: &Set) -> bool {
        let has = |set: &Set, place: usize| self.suppliers(place).any(|maker| set.contains(&maker));
        smaller.iter().all(|place| has(smaller, *place) || !has(larger, *place))
    }

    /// Returns whether no operation outside the set can help those in it. If so, any valid order of all operations
    /// contains a valid order of the set: the set contains the operation that led to each needed state, and none of its
    /// operations came between. For a queue, the set must contain all operations on some elements. Operations on other
    /// elements do not affect the order among them.
    pub fn is_closed(&self, set: &Set) -> bool {
        let supplied = |place: &usize| {
            let makers = self.needs[*place].map_or(&[][..], |state| self.makers(state));
            self.plain[*place] && makers.iter().all(|maker| set.contains(maker))
        };
        let of_element = |place: &usize| {
            let all = self.elements[*place].and_then(|element| self.of_element.get(&element));
            all.is_some_and(|all| all.iter().all(|place| set.contains(place)))
        };
        if !self.takes_any && set.iter().all(of_element) {
            return true;
        }
        !self.any && set.iter().all(supplied)
    }
}

/// Returns whether an operation is legal in every state, or only in the one state that it needs.
fn is_plain(traits: &Traits) -> bool {
    traits.needs.is_some() || traits.tries.is_some() || traits.blind
}

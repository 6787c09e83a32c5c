//! Explains why no valid order exists, with the shortest prefix of the history that has none and a small set of
//! conflicting operations.
//!
//! Every prefix of a linearizable history is linearizable. The shortest prefix that is not ends with a return, and a
//! binary search finds it. From its operations, [`smallest`](super::smallest) then selects as few as possible.

use crate::linearizable::part::Part;
use crate::linearizable::smallest::{Conflicts, illegal};

/// The reason why the operations on an object have no valid order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evidence {
    /// The name of the object in the history; `None` if there is only one object.
    pub key: Option<String>,
    /// The index of the operation whose return ends the shortest prefix that is not linearizable.
    pub last: u32,
    /// The indices of operations that have no valid order, whatever the other operations did. They are in the order of
    /// their calls, and none of them can be left out. Each value that they read comes with the operation that wrote it.
    pub conflicting: Vec<u32>,
    /// Whether every shorter prefix is known to be linearizable. If not, the search took too many steps.
    pub shortest: bool,
}

/// The step limit for finding the prefix. The search for conflicting operations can continue up to twice this total.
const ALL: u64 = 4_000_000;

/// Returns the evidence against a part that has no valid order, and the number of steps that it took.
pub fn blame(part: &Part) -> (Evidence, u64) {
    let mut steps = 0;
    let prefix = |end: u32| part.loosened(|_, p| (p.span.call <= end, p.span.ret.is_some_and(|ret| ret <= end)));
    let mut returns: Vec<(u32, u32)> =
        part.operations.iter().filter_map(|placed| Some((placed.span.ret?, placed.operation))).collect();
    returns.sort_unstable();
    // The prefix up to `returns[bad]` is illegal. Those before `good` are legal, or undecided if `shortest` is false.
    let (mut good, mut bad, mut shortest) = (0, returns.len() - 1, true);
    while good < bad {
        let middle = good + (bad - good) / 2;
        match illegal(&prefix(returns[middle].0), &mut steps, ALL) {
            Some(true) => bad = middle,
            Some(false) => good = middle + 1,
            None => (good, shortest) = (middle + 1, false),
        }
    }
    let (end, last) = returns[bad];
    let prefix = prefix(end);
    let place = prefix.operations.iter().position(|placed| placed.operation == last).expect("it returned");
    let set = Conflicts::new(&prefix, place, &mut steps, 2 * ALL).smallest();
    let conflicting = set.into_iter().map(|place| prefix.operations[place].operation).collect();
    (Evidence { key: part.key.clone(), last, conflicting, shortest }, steps)
}

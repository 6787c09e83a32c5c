//! Finds violations in a long history of a register by checking short windows of it.
//!
//! To prove that no order exists, the search must try all orders of everything before the violation. A window replaces
//! that past by the few writes that can still matter, and leaves the outcome of later operations open. Every valid
//! order of the history thus gives one of each window. A window without one shows a violation; the others show nothing.

use crate::linearizable::cell;
use crate::linearizable::evidence::{Evidence, blame};
use crate::linearizable::part::{Action, Part, Placed};
use crate::linearizable::smallest::illegal;
use std::collections::{BTreeMap, BTreeSet};

/// The number of operations in a window. Neighbouring windows share a third of them.
pub const SIZE: usize = 192;

/// The writes that were called before a window.
#[derive(Default)]
struct Past<'p> {
    /// The completed writes that may not have been overwritten when the window begins.
    current: Vec<usize>,
    /// The last completed write of each value. The evidence needs it to show where a stale value comes from.
    last: BTreeMap<&'p [u64], usize>,
    /// The writes of unknown outcome, by value.
    unknown: BTreeMap<&'p [u64], Vec<usize>>,
}

/// The value that an operation looks for or returns, and the one that it may write.
type Values<'p> = (Option<&'p [u64]>, Option<&'p [u64]>);

/// Returns `None` if the operation is not one of a register.
fn values(placed: &Placed) -> Option<Values<'_>> {
    match &placed.action {
        Action::Cell(cell::Action::Read(seen)) => Some((Some(seen), None)),
        Action::Cell(cell::Action::Put(new)) => Some((None, Some(new))),
        Action::Cell(cell::Action::Cas(old, new, swapped)) => {
            Some((Some(old), (*swapped != Some(false)).then_some(new)))
        }
        _ => None,
    }
}

/// Returns the evidence from the first window of `size` operations without a valid order. Stops at `limit` steps.
pub fn violation(part: &Part, size: usize, steps: &mut u64, limit: u64) -> Option<Evidence> {
    let all = &part.operations;
    let values: Vec<Values> = all.iter().map(values).collect::<Option<_>>()?;
    let (mut past, stride) = (Past::default(), size - size / 3);
    for first in (0..all.len()).step_by(stride) {
        let has_ended = |write: &usize, by: u32| all[*write].span.ret.is_some_and(|ret| ret < by);
        if let Some(latest) = past.current.iter().rfind(|write| has_ended(write, all[first].span.call)).copied() {
            past.current.retain(|write| !has_ended(write, all[latest].span.call));
        }
        let end = all.len().min(first + size);
        // What an earlier compare-and-set has found is no longer known.
        let blind = |write: usize| Action::Cell(cell::Action::Put(values[write].1.unwrap_or_default().to_vec()));
        let earlier = past.relevant(&values[first..end], &all[first..end]).into_iter();
        let earlier = earlier.map(|write| Placed { action: blind(write), ..all[write] });
        let operations = earlier.chain(all[first..end].iter().cloned()).collect();
        let horizon = all.get(end).map_or(u32::MAX, |next| next.span.call);
        let window = Part { key: part.key.clone(), operations, ranks: Vec::new() };
        let window = window.loosened(|_, placed| (true, placed.span.ret < Some(horizon)));
        if illegal(&window, steps, limit) == Some(true) {
            let (evidence, more) = blame(&window);
            *steps += more;
            return Some(Evidence { shortest: false, ..evidence });
        }
        for (write, value) in (first..end).take(stride).filter_map(|write| Some((write, values[write].1?))) {
            if all[write].span.ret.is_some() {
                past.current.push(write);
                past.last.insert(value, write);
            } else {
                past.unknown.entry(value).or_default().push(write);
            }
        }
    }
    None
}

impl Past<'_> {
    /// Returns the writes that the operations of a window can observe. Each needs at most one of unknown outcome.
    fn relevant(&self, values: &[Values], window: &[Placed]) -> BTreeSet<usize> {
        let fails = |placed: &&Placed| matches!(placed.action, Action::Cell(cell::Action::Cas(_, _, Some(false))));
        // A compare-and-set can fail because of any other value.
        let failures = window.iter().filter(fails).count();
        let mut wanted: BTreeMap<&[u64], usize> = BTreeMap::new();
        values.iter().filter_map(|(seen, _)| *seen).for_each(|value| *wanted.entry(value).or_insert(failures) += 1);
        let others =
            self.unknown.iter().filter(|(value, _)| !wanted.contains_key(*value)).flat_map(|(_, writes)| writes);
        let mut writes: BTreeSet<usize> = others.take(failures).chain(&self.current).copied().collect();
        for (value, count) in wanted {
            writes.extend(self.unknown.get(value).into_iter().flatten().take(count).chain(self.last.get(value)));
        }
        writes
    }
}

//! Finds violations in a long history of a register by checking short windows of it.
//!
//! To prove that no order exists, the search must try all orders of everything before the violation. A window replaces
//! that past by the few writes that can still matter, and leaves the outcome of later operations open. Every valid
//! order of the history thus gives one of each window. A window without one shows a violation; the others show nothing.

use crate::linearizable::cell;
use crate::linearizable::evidence::{Evidence, blame};
use crate::linearizable::model::Span;
use crate::linearizable::part::{Action, Part, Placed};
use crate::linearizable::smallest::illegal;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::Digest;
use std::collections::{BTreeMap, BTreeSet};

/// The number of operations in a window. Neighbouring windows share a third of them.
pub const SIZE: usize = 192;

/// The writes that were called before a window, each with its index.
#[derive(Default)]
struct Past {
    /// The completed writes that may not have been overwritten when the window begins.
    current: Vec<(usize, Span)>,
    /// The last completed write of each value. The evidence needs it to show where a stale value comes from. The
    /// hash of the value is enough, because a further write that has been overwritten does no harm.
    last: Lookup<u64, usize>,
    /// The writes of unknown outcome, by value.
    unknown: BTreeMap<Vec<u64>, Vec<usize>>,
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
    violation_among(&part.key, (all.len(), &|place| all[place].clone()), size, steps, limit)
}

/// Returns the evidence from the first window without a valid order among `count` operations, which `placed` returns by
/// their index.
pub(super) fn violation_among(
    key: &Option<String>,
    (count, placed): (usize, &dyn Fn(usize) -> Placed),
    size: usize,
    steps: &mut u64,
    limit: u64,
) -> Option<Evidence> {
    if (0..count).any(|place| values(&placed(place)).is_none()) {
        return None;
    }

    // What an earlier compare-and-set has found is no longer known.
    let blind = |write: usize| {
        let write = placed(write);
        let new = values(&write).and_then(|(_, new)| new).unwrap_or_default();
        Placed { action: Action::Cell(cell::Action::Put(new.to_vec())), ..write }
    };

    let (mut past, stride) = (Past::default(), size - size / 3);
    for first in (0..count).step_by(stride) {
        let end = count.min(first + size);
        let own: Vec<Placed> = (first..end).map(placed).collect();
        past.forget_overwritten(own[0].span.call);
        let mut operations: Vec<Placed> = past.relevant(&own).into_iter().map(blind).collect();
        (first..).zip(&own).take(stride).for_each(|(place, placed)| past.add(place, placed));

        let horizon = if end < count { placed(end).span.call } else { u32::MAX };
        operations.extend(own);
        let window = Part { key: key.clone(), operations, ranks: Vec::new() };
        let window = window.loosened(|_, placed| (true, placed.span.ret < Some(horizon)));
        if illegal(&window, steps, limit) == Some(true) {
            let (evidence, more) = blame(&window);
            *steps += more;
            return Some(Evidence { shortest: false, ..evidence });
        }
    }
    None
}

impl Past {
    fn add(&mut self, place: usize, placed: &Placed) {
        let Some((_, Some(value))) = values(placed) else { return };
        if placed.span.ret.is_some() {
            self.current.push((place, placed.span));
            self.last.insert(Digest::fingerprint(value), place);
        } else {
            self.unknown.entry(value.to_vec()).or_default().push(place);
        }
    }

    /// Forgets the writes that have certainly been overwritten by the time `now`.
    fn forget_overwritten(&mut self, now: u32) {
        let has_ended = |span: &Span, by: u32| span.ret.is_some_and(|ret| ret < by);
        if let Some((_, latest)) = self.current.iter().rfind(|(_, span)| has_ended(span, now)).copied() {
            self.current.retain(|(_, span)| !has_ended(span, latest.call));
        }
    }

    /// Returns the writes that the operations of a window can observe. Each needs at most one of unknown outcome.
    fn relevant(&self, window: &[Placed]) -> BTreeSet<usize> {
        let fails = |placed: &&Placed| matches!(placed.action, Action::Cell(cell::Action::Cas(_, _, Some(false))));
        // A compare-and-set can fail because of any other value.
        let failures = window.iter().filter(fails).count();
        let mut wanted: Lookup<&[u64], usize> = Lookup::new();
        for value in window.iter().filter_map(|placed| values(placed)?.0) {
            *wanted.entry(value).or_insert(failures) += 1;
        }

        let others = self.unknown.iter().filter(|(value, _)| !wanted.contains_key(value.as_slice()));
        let mut writes = BTreeSet::new();
        writes.extend(others.flat_map(|(_, writes)| writes).take(failures));
        writes.extend(self.current.iter().map(|(write, _)| write));
        for (&value, &count) in wanted.sorted() {
            writes.extend(self.unknown.get(value).into_iter().flatten().take(count));
            writes.extend(self.last.get(&Digest::fingerprint(value)));
        }
        writes
    }
}

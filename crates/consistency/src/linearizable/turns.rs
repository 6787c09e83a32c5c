//! Searches all objects of a history in turns. Each object gets a number of steps, and four times as many in the next
//! turn if it is still undecided. One hard key therefore cannot hide an illegal one, and memory stays limited.

use crate::history::{BadLine, History};
use crate::linearizable::evidence::{Evidence, blame};
use crate::linearizable::part::{Part, Placed, Thing};
use crate::linearizable::search::{Found, Preference, Search};
use crate::linearizable::translate::{Model, objects};
use crate::linearizable::windows;
use std::borrow::Cow;

/// The limits of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of steps of all searches together.
    pub steps: u64,
    /// The maximum number of configurations and states in memory at a time. Each takes at most 50 bytes.
    pub size: usize,
}

impl Limits {
    /// Limits for a user who waits for the result: less than a minute and less than 600 MB.
    pub const PATIENT: Limits = Limits { steps: 200_000_000, size: 12_000_000 };
    /// Limits for the end of each run, when there are many runs.
    pub const BRIEF: Limits = Limits { steps: 1_000_000, size: 1_000_000 };
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The operations on each object have a valid order.
    Holds,
    /// The operations on one object have no valid order.
    Violated(Box<Evidence>),
    /// These objects are undecided, because they need more steps or memory than the limits allow.
    Undecided(Vec<String>),
}

/// The result of a check and its cost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckedHistory {
    /// The result.
    pub verdict: Verdict,
    /// The number of steps taken.
    pub steps: u64,
}

const FIRST_TURN: u64 = 1000;
const GROWTH: u64 = 4;
/// The number of operations from which short windows of an object are checked first.
const LONG: usize = 20_000;

/// Checks all objects of a history.
///
/// A search that tries operations in an unlucky order can take millions of steps, where another order leads to the
/// result at once. After the first turn, each object therefore has two searches with different preferences. The first
/// one uses the ranks of the operations if they are known.
pub fn judge(parts: &[Part], limits: Limits) -> CheckedHistory {
    judge_and(parts, limits, |_, _| ())
}

/// Like [`judge`], and passes each object with a valid order of its operations to `found_order`.
pub fn judge_and(parts: &[Part], limits: Limits, mut found_order: impl FnMut(&Part, &[u32])) -> CheckedHistory {
    let mut steps = 0;
    for part in parts.iter().filter(|part| part.operations.len() >= LONG && part.ranks.is_empty()) {
        if let Some(evidence) = windows::violation(part, windows::SIZE, &mut steps, limits.steps / 4) {
            return CheckedHistory { verdict: Verdict::Violated(Box::new(evidence)), steps };
        }
    }
    in_turns(&mut parts.iter().map(Cow::Borrowed), limits, steps, &mut found_order)
}

/// Like [`judge`] for the parts of a history, with less memory: only undecided parts are kept. Also returns the number
/// of objects.
///
/// # Errors
/// Returns the errors of [`translate`](super::translate::translate).
pub fn judge_history(history: &History, model: Model, limits: Limits) -> Result<(usize, CheckedHistory), BadLine> {
    let (objects, mut steps) = (objects(history, model)?, 0);
    for object in objects.iter().filter(|object| object.places.len() >= LONG) {
        let all = (object.places.len(), &(|place| object.placed(place)) as &dyn Fn(usize) -> Placed);
        if let Some(evidence) = windows::violation_among(&object.key, all, windows::SIZE, &mut steps, limits.steps / 4)
        {
            return Ok((objects.len(), CheckedHistory { verdict: Verdict::Violated(Box::new(evidence)), steps }));
        }
    }
    let mut parts = objects.iter().map(|object| Cow::Owned(object.part()));
    Ok((objects.len(), in_turns(&mut parts, limits, steps, &mut |_, _| ())))
}

/// Searches the parts in turns. `steps` have been taken before.
fn in_turns(
    parts: &mut dyn Iterator<Item = Cow<'_, Part>>,
    limits: Limits,
    mut steps: u64,
    found_order: &mut dyn FnMut(&Part, &[u32]),
) -> CheckedHistory {
    let mut new = parts.enumerate().map(|(place, part)| (place, part, Vec::<Search<Thing>>::new()));
    let (mut open, mut given_up, mut turn) = (Vec::new(), Vec::new(), FIRST_TURN);
    let mut size = 0_usize;
    loop {
        for (place, part, mut searches) in new.by_ref().chain(std::mem::take(&mut open)) {
            match (searches.len(), part.ranks.is_empty()) {
                (0, false) => searches.push(part.search(Preference::Ranked(&part.ranks))),
                (0, true) | (1, false) => searches.push(part.search(Preference::Called)),
                (1, true) => searches.push(part.search(Preference::Returned)),
                _ => {}
            }
            let (mut found, mut is_limited) = (Found::Unknown, false);
            for search in &mut searches {
                let (size_before, steps_before) = (search.size(), search.steps);
                // Each step may add one configuration and one state.
                let room = limits.size.saturating_sub(size) as u64 / 2;
                found = search.run(turn.min(limits.steps.saturating_sub(steps)).min(room));
                steps += search.steps - steps_before;
                size += search.size() - size_before;
                is_limited |= found == Found::Unknown && (steps >= limits.steps || search.steps - steps_before < turn);
                if found == Found::Order {
                    found_order(&part, search.order());
                }
                if found != Found::Unknown {
                    break;
                }
            }
            match found {
                Found::NoOrder => {
                    let (evidence, more) = blame(&part);
                    return CheckedHistory { verdict: Verdict::Violated(Box::new(evidence)), steps: steps + more };
                }
                Found::Unknown if !is_limited => {
                    open.push((place, part, searches));
                    continue;
                }
                Found::Unknown => given_up.push((place, part.key.clone().unwrap_or_else(|| "the object".to_owned()))),
                Found::Order => {}
            }
            size = size.saturating_sub(searches.iter().map(Search::size).sum());
        }
        if open.is_empty() {
            break;
        }
        size = open.iter().flat_map(|(_, _, searches)| searches).map(Search::size).sum();
        turn *= GROWTH;
    }
    given_up.sort_unstable();
    let verdict = match given_up.is_empty() {
        true => Verdict::Holds,
        false => Verdict::Undecided(given_up.into_iter().map(|(_, key)| key).collect()),
    };
    CheckedHistory { verdict, steps }
}

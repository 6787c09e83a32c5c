//! The check `linearizable` for the clients of a store.

use crate::store::ranked::{Answered, explained_keys};
use crate::store::{Element, Key, Op, Reply};
use splitbrain_consistency::linearizable::cell;
use splitbrain_consistency::linearizable::model::Span;
use splitbrain_consistency::linearizable::part::{Action, Part, Placed};
use splitbrain_consistency::linearizable::turns::{CheckedHistory, Limits, Verdict, judge};
use splitbrain_core::node::{Family, SortedMap, SortedSet};
use splitbrain_core::spec::evidence::evidence;
use splitbrain_core::spec::family::Invariant;
use splitbrain_core::spec::history::{Event, Stage};
use splitbrain_core::spec::history_check::{Checked, Failure, HistoryCheck};
use std::num::NonZeroU32;

type StoreEvent = Event<Op, Reply>;

/// The description of the check.
pub const LINEARIZABLE: Invariant = Invariant {
    name: "linearizable",
    meaning: "one order of all operations explains all results, with each operation between its call and its \
              return",
    source: "Herlihy & Wing 1990, section 2; checked for each key, at the end of the run",
};

/// Creates the check `linearizable` for a family whose clients use a store.
pub const fn linearizable_check<F: Family<Op = Op, Reply = Reply>>(guaranteed: bool) -> HistoryCheck<F> {
    HistoryCheck {
        invariant: LINEARIZABLE,
        guaranteed,
        check: |history| {
            let OnStore { verdict, keys, .. } = linearizable(history);
            Checked { count: keys, verdict }
        },
    }
}

/// The result of the check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OnStore {
    /// Whether the history is linearizable, or why not.
    pub verdict: Result<(), Failure>,
    /// The number of keys checked.
    pub keys: u64,
    /// The number of operations that the search has tried.
    pub steps: u64,
}

fn symbols(elements: &[Element]) -> Vec<u64> {
    elements.iter().map(|element| element.0).collect()
}

/// Converts an operation without a result. Returns `None` for a read, because it shows nothing.
fn asked(op: &Op) -> Option<cell::Action> {
    match op {
        Op::Get(_) => None,
        Op::Put(_, element) => Some(cell::Action::Put(vec![element.0])),
        Op::Delete(_) => Some(cell::Action::Put(Vec::new())),
        Op::Append(_, element) => Some(cell::Action::Append(vec![element.0])),
        Op::Cas(_, expected, new) => Some(cell::Action::Cas(vec![expected.0], vec![new.0], None)),
    }
}

/// Converts an operation with its result.
fn answered(op: &Op, reply: &Reply) -> Option<cell::Action> {
    match (op, reply) {
        (Op::Get(_), Reply::Value(seen)) => Some(cell::Action::Read(symbols(seen))),
        (Op::Cas(_, expected, new), Reply::Swapped(swapped)) => {
            Some(cell::Action::Cas(vec![expected.0], vec![new.0], Some(*swapped)))
        }
        (Op::Get(_), Reply::Written | Reply::Swapped(_))
        | (Op::Put(..) | Op::Delete(_) | Op::Append(..), _)
        | (Op::Cas(..), Reply::Value(_) | Reply::Written) => asked(op),
    }
}

/// Returns, for each event in which an operation was requested, the place of its end.
fn ends(history: &[StoreEvent]) -> Vec<Option<NonZeroU32>> {
    let mut ends: Vec<Option<NonZeroU32>> = vec![None; history.len()];
    let mut open: SortedMap<u32, Option<usize>> = SortedMap::new();
    for (place, event) in history.iter().enumerate() {
        let open = open.entry(event.process).or_default();
        match event.stage {
            Stage::Invoke => *open = Some(place),
            Stage::Ok(_) | Stage::Fail | Stage::Info => {
                if let Some(invoked) = open.take() {
                    ends[invoked] = NonZeroU32::new(place as u32);
                }
            }
        }
    }
    ends
}

fn answered_operations<'h>(history: &'h [StoreEvent], ends: &[Option<NonZeroU32>]) -> Vec<Answered<'h>> {
    let mut answered = Vec::with_capacity(history.len() / 2);
    for ((event, end), call) in history.iter().zip(ends).zip(0..) {
        let Some(end) = end.map(NonZeroU32::get) else { continue };
        let (reply, ret, rank) = match &history[end as usize] {
            Event { stage: Stage::Ok(reply), rank, .. } => (Some(reply), end, rank.unwrap_or(u32::MAX)),
            Event { stage: Stage::Info, rank: Some(rank), .. } => (None, u32::MAX, *rank),
            Event { stage: Stage::Info | Stage::Fail | Stage::Invoke, .. } => continue,
        };
        answered.push(Answered { op: &event.op, reply, call, ret, rank });
    }
    answered
}

/// Groups the operations by key, except for those of the `explained` keys. The index of an operation is that of the
/// event in which it was requested.
fn parts(history: &[StoreEvent], ends: &[Option<NonZeroU32>], explained: &[Key]) -> Vec<Part> {
    let is_wanted =
        |event: &StoreEvent| matches!(event.stage, Stage::Invoke) && explained.binary_search(&event.op.key()).is_err();
    let mut parts: SortedMap<Key, Part> = SortedMap::new();
    for (place, event) in history.iter().enumerate().filter(|(_, event)| is_wanted(event)) {
        let end = ends[place].map(|end| (end.get(), &history[end.get() as usize]));
        let (action, ret) = match end.map(|(place, end)| (place, &end.stage)) {
            Some((end, Stage::Ok(reply))) => (answered(&event.op, reply), Some(end)),
            Some((_, Stage::Fail)) => continue,
            Some((_, Stage::Info | Stage::Invoke)) | None => (asked(&event.op), None),
        };
        let Some(action) = action else { continue };
        let span = Span { call: place as u32, ret };
        let placed = Placed { action: Action::Cell(action), span, operation: place as u32 };
        let part = parts.entry(event.op.key()).or_default();
        part.operations.push(placed);
        part.ranks.push(end.and_then(|(_, end)| end.rank).unwrap_or(u32::MAX));
    }
    parts.into_iter().map(|(key, part)| Part { key: Some(key.to_string()), ..part }).collect()
}

/// Returns whether the history is linearizable if no write of unknown outcome took effect unless a client saw its
/// element. An outage leaves hundreds of them, and their orders exhaust the search. `false` proves nothing.
fn holds_without_unseen(history: &[StoreEvent], ends: &[Option<NonZeroU32>], explained: &[Key]) -> bool {
    let mut seen: SortedSet<Element> = SortedSet::new();
    for event in history {
        match (&event.op, &event.stage) {
            (_, Stage::Ok(Reply::Value(elements))) => seen.extend(elements.iter().copied()),
            (Op::Cas(_, expected, _), _) => _ = seen.insert(*expected),
            _ => {}
        }
    }

    let mut parts = parts(history, ends, explained);
    for part in &mut parts {
        let may_matter = |(placed, _): &(Placed, u32)| match history[placed.operation as usize].op {
            Op::Put(_, new) | Op::Append(_, new) | Op::Cas(_, _, new) => {
                placed.span.ret.is_some() || seen.contains(&new)
            }
            Op::Get(_) | Op::Delete(_) => true,
        };
        let all = std::mem::take(&mut part.operations).into_iter().zip(std::mem::take(&mut part.ranks));
        (part.operations, part.ranks) = all.filter(may_matter).unzip();
    }
    matches!(judge(&parts, Limits::BRIEF).verdict, Verdict::Holds)
}

/// Checks whether the history of a store's clients is linearizable.
pub fn linearizable(history: &[StoreEvent]) -> OnStore {
    let ends = ends(history);
    let explained = explained_keys(&answered_operations(history, &ends));
    let parts = parts(history, &ends, &explained);
    let CheckedHistory { verdict, steps } = judge(&parts, Limits::BRIEF);
    let verdict = match verdict {
        Verdict::Holds => reads_have_values(history),
        Verdict::Undecided(_) if holds_without_unseen(history, &ends, &explained) => reads_have_values(history),
        Verdict::Undecided(keys) => {
            let keys = keys.join(", ");
            Err(Failure::Undecided(format!("the checker could not decide whether the history is linearizable: {keys}")))
        }
        Verdict::Violated(evidence) => {
            let by: Vec<String> = evidence.conflicting.iter().map(|place| words(history, *place as usize)).collect();
            let key = evidence.key.unwrap_or_default();
            let sentence = evidence!(
                "no-order",
                "{key}: no order of these operations agrees with their results: {}",
                by.join("; ")
            );
            let last = end_of(history, evidence.last as usize).unwrap_or(history.len() - 1);
            Err(Failure::Refuted(sentence, last))
        }
    };
    OnStore { verdict, keys: (explained.len() + parts.len()) as u64, steps }
}

/// A read with another kind of reply would fit into any order, so the search for an order leaves it out.
fn reads_have_values(history: &[StoreEvent]) -> Result<(), Failure> {
    for (place, Event { request, op, stage, .. }) in history.iter().enumerate() {
        if let (Op::Get(_), Stage::Ok(reply @ (Reply::Written | Reply::Swapped(_)))) = (op, stage) {
            return Err(Failure::Refuted(
                evidence!("no-value", "{request}: `{op}` has returned {reply:?}, expected a value"),
                place,
            ));
        }
    }
    Ok(())
}

pub(super) fn end_of(history: &[StoreEvent], invoked: usize) -> Option<usize> {
    let process = history[invoked].process;
    (invoked + 1..history.len()).find(|place| history[*place].process == process)
}

/// Describes an operation, as in `c1#4 get k2: [5] (1.25s to 1.26s)`. If no time passes in the history, as after
/// shrinking, the numbers of its calls and returns show their order instead: `(event 3 to event 4)`.
fn words(history: &[StoreEvent], invoked: usize) -> String {
    let has_times = history.first().map(|first| first.time) != history.last().map(|last| last.time);
    let when = |index: usize| match has_times {
        true => history[index].time.rounded().to_string(),
        false => format!("event {}", index + 1),
    };

    let event = &history[invoked];
    let (result, until) = match end_of(history, invoked).map(|end| (&history[end].stage, end)) {
        Some((Stage::Ok(Reply::Written), end)) => (String::new(), when(end)),
        Some((Stage::Ok(reply), end)) => (format!(": {reply}"), when(end)),
        Some(_) | None => (String::new(), "nobody knows when".to_owned()),
    };
    format!("{} {}{result} ({} to {until})", event.request, event.op, when(invoked))
}

#[cfg(test)]
mod tests {
    use super::*;
    use splitbrain_core::node::{ClientId, Nanos, Purpose, RequestId, Stream};

    /// Returns a short history of one key, with random results and ranks.
    fn random_history(draws: &mut Stream) -> Vec<StoreEvent> {
        let mut open: [Option<Op>; 3] = [None; 3];
        let mut history = Vec::new();
        for time in 0..2 + draws.below(9) {
            let process = draws.below(3) as u32;
            let [one, other] = [(); 2].map(|()| Element(draws.below(2)));
            let asked = [Op::Get(Key(0)), Op::Put(Key(0), one), Op::Append(Key(0), one), Op::Cas(Key(0), one, other)];
            let read = [vec![], vec![one], vec![one, other]][draws.below(3) as usize].clone();

            let (op, stage) = match open[process as usize].take() {
                None => (*open[process as usize].insert(asked[draws.below(4) as usize]), Stage::Invoke),
                Some(op) if draws.below(5) == 0 => (op, if one == other { Stage::Info } else { Stage::Fail }),
                Some(op @ Op::Get(_)) => (op, Stage::Ok(Reply::Value(read))),
                Some(op @ Op::Cas(..)) => (op, Stage::Ok(Reply::Swapped(one == other))),
                Some(op) => (op, Stage::Ok(Reply::Written)),
            };
            let request = RequestId { client: ClientId::new(process), sequence: 1 };
            history.push(Event { time: Nanos(time), process, request, op, stage, rank: Some(draws.below(4) as u32) });
        }
        history
    }

    #[test]
    fn no_ranks_explain_a_key_that_the_search_rejects() {
        let mut draws = Stream::new(1, Purpose::Choices, 0);
        let (mut explained, mut rejected) = (0, 0);
        for _ in 0..20_000 {
            let history = random_history(&mut draws);
            let ends = ends(&history);
            let is_explained = !explained_keys(&answered_operations(&history, &ends)).is_empty();
            let holds = matches!(judge(&parts(&history, &ends, &[]), Limits::BRIEF).verdict, Verdict::Holds);

            assert!(holds || !is_explained, "{history:?}");
            assert!(holds || !holds_without_unseen(&history, &ends, &[]), "{history:?}");
            explained += u32::from(is_explained);
            rejected += u32::from(!holds);
        }
        assert!(explained > 2_000 && rejected > 2_000, "{explained} explained, {rejected} rejected");
    }
}

//! Condenses a long run: leaves out the steps that only repeat an earlier one, and finds the cycle of a stall.
//!
//! Two steps are of one kind if they have the same kinds of messages, timers, records and facts, whatever their nodes
//! and numbers are.

use crate::happened_before::changes_of_role;
use splitbrain_core::compact::Lookup;
use splitbrain_core::node::{Nanos, NodeId, SortedMap, SortedSet};
use splitbrain_engine::observe::trace::{Line, Recording, TraceEvent};
use splitbrain_engine::transcript::words::{self, begins_step};
use splitbrain_search::shrink::{Words, plain_words};

/// The maximum number of faults that are listed although they repeat an earlier one.
const FAULTS_MAX: usize = 20;
/// The maximum number of changes of roles that are listed although they repeat an earlier one.
const ROLES_MAX: usize = 8;

/// Returns the steps of each kind, as the indexes of their first lines.
pub(crate) fn kinds(lines: &[Line]) -> Vec<Vec<usize>> {
    let (mut kinds, mut places) = (Vec::new(), Lookup::new());
    let mut begin = 0;
    for step in lines.chunk_by(|_, next| !begins_step(&next.what)) {
        let events: SortedSet<String> = step.iter().filter_map(|line| kind_of(&line.what)).collect();
        let place = *places.entry(events.into_iter().collect::<Vec<_>>()).or_insert(kinds.len());
        if place == kinds.len() {
            kinds.push(Vec::new());
        }
        kinds[place].push(begin);
        begin += step.len();
    }
    kinds
}

/// Returns the words of an event that matter. Returns `None` for an event that says nothing about its step.
pub(crate) fn kind_of(what: &TraceEvent) -> Option<String> {
    Some(match what {
        TraceEvent::Chose { .. } => return None,
        TraceEvent::Delivered { text, .. } => plain_words("receives", text, Words::Variants),
        TraceEvent::Sent { text, .. } => plain_words("sends", text, Words::Variants),
        TraceEvent::Wrote { record, .. } => plain_words("writes", record, Words::Variants),
        TraceEvent::Fact { fact, .. } => plain_words("fact", fact, Words::Variants),
        TraceEvent::Changed { after, .. } => {
            plain_words("becomes", after.split(' ').next().unwrap_or(after), Words::All)
        }
        TraceEvent::Begun { .. } => "begins".to_owned(),
        TraceEvent::Requested { .. } => "is asked".to_owned(),
        TraceEvent::Answered { .. } | TraceEvent::Replied { done: true, .. } => "done".to_owned(),
        TraceEvent::Undelivered { why, .. } => (*why).to_owned(),
        _ => plain_words("", &words::Words(what).to_string(), Words::All),
    })
}

/// Returns the latest faults, the last step of each kind, and the last one of each kind that `is_suspect` selects. Only
/// steps among `lines` count, and no kind with a step in `told`.
pub(crate) fn without_repeats(
    lines: &[Line],
    kinds: &[Vec<usize>],
    is_suspect: &dyn Fn(&Line) -> bool,
    told: &[usize],
) -> Vec<usize> {
    let faults = (0..lines.len()).rev().filter(|place| is_fault(&lines[*place].what));
    let mut chosen: SortedSet<usize> = faults.take(FAULTS_MAX).collect();
    for steps in kinds.iter().filter(|steps| told.iter().all(|step| steps.binary_search(step).is_err())) {
        let steps = &steps[..steps.partition_point(|step| *step < lines.len())];
        chosen.extend(steps.last().copied());
        chosen.extend(steps.iter().copied().rfind(|step| is_suspect(&lines[*step])));
    }
    chosen.into_iter().collect()
}

/// Returns the latest steps before the line `end` in which a node changes its role. If a timer causes the change, the
/// last message that the node has received comes too: the time between the two shows whether the timer fired too early.
pub(crate) fn turning_points(recording: &Recording, end: usize) -> Vec<usize> {
    let lines = &recording.lines;
    let mut steps = Vec::new();
    for change in changes_of_role(recording).into_iter().rev().filter(|change| *change < end).take(ROLES_MAX) {
        steps.push(change);
        if matches!(lines[change].what, TraceEvent::Fired { .. }) {
            let is_heard =
                |line: &Line| line.node == lines[change].node && matches!(line.what, TraceEvent::Delivered { .. });
            steps.extend(lines[..change].iter().rposition(is_heard));
        }
    }
    steps
}

/// Returns the last round of the steps that go on from the time `since` until the end: one step for each kind and each
/// node that causes it. A step goes on if it occurs in each of the last two thirds of that time.
pub(crate) fn cycle(lines: &[Line], kinds: &[Vec<usize>], since: Nanos) -> Vec<usize> {
    let end = lines.last().map_or(since, |line| line.time);
    let third = Nanos(end.saturating_sub(since).0 / 3);
    let is_in_middle = |step: &usize| (end - third * 2..end - third).contains(&lines[*step].time);

    let mut cycle = Vec::new();
    for steps in kinds {
        let mut by_cause: SortedMap<Option<NodeId>, Vec<usize>> = SortedMap::new();
        for step in steps.iter().copied() {
            let cause =
                if let TraceEvent::Delivered { from, .. } = lines[step].what { Some(from) } else { lines[step].node };
            by_cause.entry(cause).or_default().push(step);
        }
        for steps in by_cause.values().filter(|steps| steps.iter().any(is_in_middle)) {
            cycle.extend(steps.last().filter(|last| lines[**last].time >= end - third));
        }
    }
    cycle.sort();
    cycle
}

/// Returns whether an event begins or ends a fault.
pub fn is_fault(what: &TraceEvent) -> bool {
    matches!(
        what,
        TraceEvent::Started
            | TraceEvent::Crashed { .. }
            | TraceEvent::Links { .. }
            | TraceEvent::Fault { .. }
            | TraceEvent::DiskEmptied
            | TraceEvent::Configured { .. }
    )
}
